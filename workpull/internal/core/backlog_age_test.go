package core

import (
	"slices"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// The reported age is within its documented error, in whatever order the jobs start (B12).
func TestAgeOfTheOldest(t *testing.T) {
	type unstarted struct {
		job          *Job
		since, error time.Duration
	}
	rapid.Check(t, func(t *rapid.T) {
		var now time.Duration
		var jobs []unstarted
		a := ages{removed: maxCohorts - 3} // the numbers wrap soon
		pause := rapid.SampledFrom([]time.Duration{0, time.Millisecond, ageStep, time.Second, time.Hour})
		for range rapid.IntRange(1, 300).Draw(t, "steps") {
			now += pause.Draw(t, "pause")
			if len(jobs) == 0 || rapid.Bool().Draw(t, "arrives") {
				jobs = append(jobs, unstarted{&Job{}, now, max(ageStep, a.highest(now)/ageParts)})
				a.add(now, jobs[len(jobs)-1].job)
			} else {
				i := rapid.IntRange(0, len(jobs)-1).Draw(t, "starts")
				a.remove(jobs[i].job)
				jobs = slices.Delete(jobs, i, i+1)
			}
			if len(jobs) == 0 {
				require.Zero(t, a.highest(now))
				continue
			}
			require.Equal(t, a.of(now, jobs[0].job), a.highest(now))
			for _, j := range jobs {
				if truth, told := now-j.since, a.of(now, j.job); told < truth || told >= truth+j.error {
					t.Fatalf("a job has waited for %v, and its age is %v", truth, told)
				}
			}
		}
	})
}

// A backlog that grows for centuries does not use up the numbers of cohorts.
func TestAgeOfALongBacklog(t *testing.T) {
	var a ages
	for now := time.Duration(0); now >= 0; now += max(ageStep, now/(ageParts-1)+1) { // until it overflows
		j := &Job{}
		a.add(now, j)
		require.Zero(t, a.of(now, j))
	}
	require.Less(t, len(a.cohorts), maxCohorts)
}

// One more byte would put each job into the allocator's next size class, of 128 bytes.
func TestJobStaysSmall(t *testing.T) {
	require.LessOrEqual(t, unsafe.Sizeof(Job{}), uintptr(112))
}
