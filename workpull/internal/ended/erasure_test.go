package ended

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func (r *rig) erase(jobs ...Trace) {
	e, err := r.Locate(r.t.Context(), jobs)
	for err == nil && !e.Done() {
		c := r.Plan(nil, nil, r.cursor, false)
		e, err = r.Erase(r.t.Context(), c, e)
		r.store(c)
	}
	require.NoError(r.t, err)
}

// eraseGroup returns the jobs that are left.
func (r *rig) eraseGroup(all []job.Info, group string) []job.Info {
	var jobs []Trace
	r.run(Search{Filter: &job.Filter{Group: group}, Visit: func(record *Record, position uint64) bool {
		jobs = append(jobs, record.Clone().Trace())
		jobs[len(jobs)-1].Position = position
		return true
	}})
	r.erase(jobs...)
	return slices.DeleteFunc(all, func(j job.Info) bool { return j.Group == group })
}

func (r *rig) fail(id string, sequence uint64, log string) {
	r.store(r.Plan(nil, []Run{{ID: id, Sequence: sequence, Failure: job.Failure{Attempt: 1, Time: time.Now()}, Log: log}}, r.cursor, false))
}

func (r *rig) logs(id string, sequence uint64) (logs []string) {
	runs, err := r.Runs(r.t.Context(), &Trace{ID: id, Sequence: sequence})
	require.NoError(r.t, err)
	for _, run := range runs {
		logs = append(logs, run.Log)
	}
	return logs
}

func TestAnErasureTellsTheJobsWithOneIDApart(t *testing.T) {
	for _, pause := range []time.Duration{0, 3 * time.Hour} { // in the open segment, and in closed ones
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t, week, 24*time.Hour, 1<<30)
			for sequence, text := range []string{"first", "second"} {
				e := done("a", text, []byte(text))
				e.Sequence = uint64(sequence + 1)
				r.fail("a", e.Sequence, text)
				r.commit(2, e, done(text, "other", nil))
				r.pass(pause)
			}
			r.erase(Trace{ID: "a", Sequence: 2, Finished: true, HasRuns: true})
			r.restart()
			require.Equal(t, job.Erased, r.find("a").Detail)
			require.NotEqual(t, "first", r.result("a"), "the earlier job's result must not stand in")
			require.NotContains(t, []string{"first", "second"}, string(r.body("a")))
			require.Equal(t, []string{"first"}, r.logs("a", 0))
			require.Equal(t, "other", r.result("second"))
			require.Equal(t, []string{"second", "first", "a"}, r.list(job.Confirmed, 10))

			r.erase(Trace{ID: "a", Finished: true, HasRuns: true})
			require.Empty(t, r.logs("a", 0))
			require.Equal(t, []string{"second", "first"}, r.list(job.Confirmed, 10))
			r.pass(week + 2*time.Hour)
			require.Equal(t, []string{sweptRow}, r.rows.Keys())
		})
	}
}

func TestAStormOfFailuresLeavesTheSummariesTheirRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const room, failures = 4 << 20, 4000
		r := newRig(t, week, time.Hour, room)
		r.many(0, 5000, "", 0)
		for n := range failures {
			r.fail(fmt.Sprint("failing-", n%10), 1, string(noise(job.MaxLogBytes)))
			time.Sleep(10 * time.Millisecond)
		}
		require.Less(t, r.stored(runRow+summaryRow+indexRow), room)
		require.NotNil(t, r.find("0"))
		require.NotEmpty(t, r.logs("failing-9", 1))
		require.LessOrEqual(t, len(r.logs("failing-9", 1)), job.MaxRuns)
	})
}
