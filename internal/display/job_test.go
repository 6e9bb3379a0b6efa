package display

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
)

func TestJobNamesItsTimeout(t *testing.T) {
	settings := map[string]string{podenv.JobTimeout: "1m0s"}
	j := &job.Info{State: job.Running, Attempt: 1, Started: time.Now().Add(-time.Hour)}
	require.NotContains(t, Job(j, nil), "time")
	require.Contains(t, Job(j, settings), "It is past its time-out of 1m.")
	j.Timeout = job.Duration(24 * time.Hour)
	require.Contains(t, Job(j, settings), "An attempt times out after 24h.")
	j.State, j.Confirmed, j.Pod, j.Revision = job.Confirmed, j.Started.Add(time.Second), "mailers-0", "abc"
	require.Equal(t, "was done 60m ago. Its last attempt began 60m ago on mailers-0 with the revision abc, and took 1s.", Job(j, settings))
}

func TestJobNamesItsOptions(t *testing.T) {
	in := func(hours time.Duration) time.Time { return time.Now().Add(hours * time.Hour) }
	for want, j := range map[string]job.Info{
		"is scheduled.":                  {State: job.Scheduled},
		"was done. Its priority is low.": {State: job.Confirmed, Attempt: 1, Options: job.Options{Deadline: in(-10), Priority: job.Low}},
		"was done 9h ago, after 2 failed attempts. It was accepted 10h ago, and ended 60m later.": {
			State: job.Confirmed, Attempt: 3, Accepted: in(-10), Confirmed: in(-9),
		},
		"runs attempt 2 of 3. Its priority is low. Its deadline is in 9h.": {
			State: job.Running, Attempt: 2, Options: job.Options{MaxAttempts: 3, Priority: job.Low, Deadline: in(9)},
		},
		"waits for attempt 2 of 10, due in 10h. Its deadline is in 9h, so it expires before it is due.": {
			State: job.Delayed, Attempt: 2, Due: in(10), Options: job.Options{Deadline: in(9)},
		},
	} {
		require.Equal(t, want, Job(&j, map[string]string{podenv.MaxAttempts: "10"}))
	}
}

func TestAFailureThatUsedNoAttemptIsExplained(t *testing.T) {
	j := job.Info{State: job.Delayed, Detail: job.CircuitOpen, Attempt: 2, Failures: []job.Failure{{Attempt: 1}}}
	require.Equal(t, "waits for attempt 2, because no job succeeds and the circuit breaker holds back its retry.", Job(&j, nil))
	j.Failures = append(j.Failures, job.Failure{Attempt: 2})
	require.Contains(t, Job(&j, nil), "Its last failure used no attempt")
	j.State, j.Detail = job.Dead, ""
	require.Equal(t, "is dead after attempt 2.", Job(&j, nil))
}
