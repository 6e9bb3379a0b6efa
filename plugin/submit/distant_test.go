package submit

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestOnlyALongPauseAfterAFailureIsDistant(t *testing.T) {
	failed := time.Date(2001, 1, 1, 0, 0, 0, 0, time.UTC) // this machine's clock does not count
	for _, c := range []struct {
		state  job.State
		detail job.Detail
		pause  time.Duration
		want   bool
	}{
		{job.Delayed, job.Backoff, time.Minute, false},
		{job.Delayed, job.Backoff, 64 * time.Second, true},
		{job.Delayed, job.CircuitOpen, 50 * time.Second, false},
		{job.Delayed, job.CircuitOpen, time.Hour, true},
		{job.Delayed, job.Snoozed, time.Hour, false},
		{job.Scheduled, "", time.Hour, false},
	} {
		j := job.Info{State: c.state, Detail: c.detail, Due: failed.Add(c.pause), Failures: []job.Failure{{Time: failed}}}
		require.Equal(t, c.want, Distant(&j), c)
	}
	require.False(t, Distant(&job.Info{State: job.Delayed, Detail: job.Backoff, Due: time.Now()}), "the failures are not known")
}
