package producer

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
)

const taken = "409 known different taken"

// verdict puts what an answer says about a resubmission into words.
func verdict(t *testing.T, code int, answer string) string {
	t.Helper()
	var told struct {
		Known, IDTaken bool
		SameBody       *bool
		State          string
	}
	require.NoError(t, json.Unmarshal([]byte(answer), &told))
	words := fmt.Sprint(code)
	if told.Known {
		words += " known"
	}
	if told.SameBody != nil {
		words += map[bool]string{true: " same", false: " different"}[*told.SameBody]
	}
	if told.IDTaken {
		words += " taken"
		require.Empty(t, told.State, "the answer shows the other job")
	}
	return words
}

// resubmits requires the same verdict of both routes. Other work is also sent as a combined submission.
func (r *running) resubmits(t *testing.T, id, body, want string) {
	t.Helper()
	a := r.call(t, "POST", "/v1/jobs?id="+id, body)
	require.Equal(t, want, verdict(t, a.code, a.body), id)
	headers := [][]string{nil}
	if want == taken {
		headers = append(headers, []string{joboption.CombineHeader, "true"})
	}
	for _, header := range headers {
		line, _, _ := strings.Cut(r.call(t, "POST", "/v1/batch", fmt.Sprintf(`{"id":%q,"text":%q}`, id, body), header...).body, "\n")
		var told struct{ Status int }
		require.NoError(t, json.Unmarshal([]byte(line), &told))
		require.Equal(t, want, verdict(t, told.Status, line), id)
	}
}

func TestOtherWorkUnderAKnownIDIsRefused(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxJobBytes: "10"})
	for id, body := range map[string]string{"a": "one", "dropped": "one", "empty": ""} {
		a := r.call(t, "POST", "/v1/jobs?id="+id, body)
		require.Equal(t, "202", verdict(t, a.code, a.body))
	}
	require.Equal(t, 200, r.call(t, "POST", "/v1/jobs/dropped/cancel", "").code)
	r.resubmits(t, "a", "two", taken)
	r.resubmits(t, "a", "one", "202 known same")
	r.resubmits(t, "empty", "", "202 known same")
	r.resubmits(t, "empty", "x", taken)
	r.resubmits(t, "dropped", "two", taken)
	r.resubmits(t, "dropped", "one", "409 known same")

	spawnRecorder(t, p, r)
	r.answers(t, 200, "POST", "/v1/jobs?id=a", "one")
	r.resubmits(t, "a", "two", taken)
	r.resubmits(t, "a", "one", "200 known same")
	r.resubmits(t, "a", "too large to be read", "413")
	a := r.call(t, "POST", "/v1/jobs?id=a&wait=5m", "two")
	require.Equal(t, taken, verdict(t, a.code, a.body))
}

func TestAJobForLaterRepeatsOnlyAnotherSuchJob(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		p, r := ready(t, set)
		submit := func(id string, header ...string) string {
			a := r.call(t, "POST", "/v1/jobs?id="+id, "x", header...)
			return verdict(t, a.code, a.body)
		}
		const otherTime, past = "409 known same taken", "2020-01-01T00:00:00Z"
		require.Equal(t, []string{"202", "202", "202"}, []string{submit("i8"), submit("moved", runAt, "24h"), submit("redriven", runAt, "24h")})
		require.Equal(t, otherTime, submit("i8", runAt, "24h"))
		r.resubmits(t, "moved", "x", otherTime)
		require.Equal(t, 200, r.call(t, "POST", "/v1/jobs/moved/reschedule", "", runAt, past).code)
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs/redriven/redrive", "").code)
		spawnRecorder(t, p, r)
		r.until(t, "the jobs are done", func(s Status) bool { return s.Confirmed == 3 })
		for restarted := range 2 {
			if restarted == 1 {
				require.NoError(t, r.stop())
				_, r = ready(t, set)
			}
			require.Equal(t, otherTime, submit("i8", runAt, "24h"))
			require.Equal(t, "200 known same", submit("i8", runAt, past))
			require.Equal(t, "200 known same", submit("moved", runAt, "24h"))
			require.Equal(t, "200 known same", submit("redriven", runAt, "24h"))
		}
	})
}

func TestOneOfManyBodiesGetsAnID(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		_, r := ready(t, set)
		answers := make([]answered, 16)
		var senders sync.WaitGroup
		for n := range answers {
			senders.Go(func() { answers[n] = r.call(t, "POST", "/v1/jobs?id=a", fmt.Sprint(n%4)) })
		}
		senders.Wait()
		verdicts := map[string]int{}
		for _, a := range answers {
			verdicts[verdict(t, a.code, a.body)]++
		}
		require.Equal(t, map[string]int{"202": 1, "202 known same": 3, taken: 12}, verdicts)
	})
}

func TestAResubmissionIsWarnedOfOtherOptions(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	at := time.Now().Add(time.Hour).Round(time.Second)
	first := []string{runAt, at.UTC().Format(time.RFC3339), "Workpull-Group", "acme"}
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x", first...).code)
	kept := r.job(t, "a")
	sameInstant := at.In(time.FixedZone("", 3600)).Format(time.RFC3339)
	require.NotContains(t, r.call(t, "POST", "/v1/jobs?id=a", "x", runAt, sameInstant, "Workpull-Group", "acme", "Workpull-Priority", "normal").body, "warnings")
	warns(t, r.call(t, "POST", "/v1/jobs?id=a", "x", runAt, "2h", "Workpull-Group", "acme").body, "/reschedule to move the job")
	line, _, _ := strings.Cut(r.batch(t, fmt.Sprintf(`{"id":"a","text":"x","group":"acme","priority":"low","runAt":%q}`, sameInstant)).body, "\n")
	warns(t, line, "the option priority differs")
	require.Equal(t, kept, r.job(t, "a"))
}

// eachDurableQueue runs a test with the settings of an empty queue of each kind.
func eachDurableQueue(t *testing.T, test func(t *testing.T, set map[string]string)) {
	t.Parallel()
	for name, queue := range map[string]func(*testing.T) map[string]string{podenv.QueueEmbedded: embedded, podenv.QueuePostgres: inPostgres} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			set := queue(t)
			set[podenv.DeduplicationWindow] = "1h"
			test(t, set)
		})
	}
}

func inPostgres(t *testing.T) map[string]string {
	return map[string]string{podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: pgtest.Shared(t).Database(t), podenv.DeduplicationWindow: "1h"}
}

func TestAHandlerRepeatsItsFanOutBeforeItsWorkerHasALink(t *testing.T) {
	t.Parallel()
	_, r := ready(t, embedded(t))
	submit := func(parent string) answered {
		return r.call(t, "POST", "/v1/jobs?id=child", "", "Workpull-Tag", "scan", "Worker-Job", parent)
	}
	submit("parent").hasCode(t, 202)
	r.dropsByCancel(t, "child")
	submit("parent").hasCode(t, 202)
	submit("-").hasCode(t, 409)
}

func TestANightlyJobWithAFixedIDRunsAgain(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		set[podenv.DeduplicationWindow], set[podenv.ResultRetention] = "0s", "0s"
		p, r, admin := withAdmin(t, set)
		spawnRecorder(t, p, r)
		for range 2 {
			await.True(t, "the id is free", func() bool { return r.call(t, "POST", "/v1/jobs?id=nightly", "report").code == 202 })
			r.becomes(t, "nightly", job.Confirmed)
		}
		require.Len(t, admin.lists(t, "state=confirmed").Jobs, 2)
	})
}

func TestARestartChangesNoAnswerToAResubmission(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		const kind, group = "Workpull-Header-Kind", "Workpull-Group"
		answers := func(r *running, id string, code int) (texts []string) {
			for _, c := range []struct {
				body, want string
				header     []string
			}{
				{"monday", fmt.Sprint(code, " known same"), []string{kind, "mail", group, "acme"}},
				{"monday", fmt.Sprint(code, " known same"), []string{kind, "mail", group, "acme", "Workpull-Header-Request-Id", "retry", "Content-Type", "text/csv"}},
				{"monday", "409 known same taken", []string{kind, "mail", group, "globex"}},
				{"monday", "409 known same taken", []string{kind, "mail"}},
				{"tuesday", taken, []string{kind, "mail", group, "acme"}},
				{"monday", taken, []string{kind, "invoice", group, "acme"}},
				{"mailmonday", taken, nil},
			} {
				a := r.call(t, "POST", "/v1/jobs?id="+id, c.body, c.header...)
				require.Equal(t, c.want, verdict(t, a.code, a.body), "%s %v", id, c)
				texts = append(texts, a.body)
			}
			return texts
		}
		_, r := ready(t, set)
		for _, id := range []string{"a", "dropped"} {
			require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id="+id, "monday", kind, "mail", group, "acme").code)
		}
		r.dropsByCancel(t, "dropped")
		waiting := answers(r, "a", 202)
		require.NoError(t, r.stop())

		p, r := ready(t, set)
		require.Equal(t, waiting, answers(r, "a", 202))
		answers(r, "dropped", 409)
		spawnRecorder(t, p, r)
		r.becomes(t, "a", job.Confirmed)
		confirmed := answers(r, "a", 200)
		require.NoError(t, r.stop())

		_, r = ready(t, set)
		require.Equal(t, confirmed, answers(r, "a", 200))
	})
}

// execute changes the queue of a producer that has stopped.
func execute(t *testing.T, set map[string]string, statement string) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), set[podenv.QueueURL])
	require.NoError(t, err)
	defer conn.Close(t.Context())
	_, err = conn.Exec(t.Context(), statement)
	require.NoError(t, err)
}

func TestTheIDOfAFinishedJobWithoutADigestIsRefused(t *testing.T) {
	t.Parallel()
	set := inPostgres(t)
	_, r := ready(t, set)
	require.Equal(t, 200, r.batch(t, jobLines(1, 2)).code)
	r.dropsByCancel(t, "job-1")
	require.NoError(t, r.stop())
	execute(t, set, "UPDATE workpull.jobs SET digest = NULL")

	_, r = ready(t, set)
	r.resubmits(t, "job-1", `{"n":1}`, "409 known taken")
	r.resubmits(t, "job-2", `{"n":2}`, "202 known same")
}
