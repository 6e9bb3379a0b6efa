package producer

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/workpull"
)

func TestNoJobDiesInAnOutage(t *testing.T) {
	t.Parallel()
	const jobs, attempts = 20, 3
	set := embedded(t)
	set[podenv.BreakerFailedJobs], set[podenv.MaxAttempts], set[podenv.Backoff] = "2", "25", "1ms"
	p, r := ready(t, set)
	require.NotContains(t, r.batch(t, strings.Repeat(`{"text":"x"}`+"\n", jobs)).statuses(), 503)
	var mended atomic.Bool
	spawnScripted(t, p, func(d *workpull.Delivery) (proto.Message, error) {
		if mended.Load() {
			return workpull.NewConfirmed(d)
		}
		return workpull.NewRejected(d, "the mail server is down")
	})

	s, _ := r.until(t, "each job has failed three times", func(s Status) bool { return s.Rejected >= jobs*attempts })
	require.Zero(t, s.Dead)
	require.True(t, s.BreakerTripped)
	_, metrics := r.get(t, podenv.MetricsPath)
	require.Contains(t, metrics, "\nworkpull_circuit_breaker_tripped 1\n")
	if !testing.Short() { // failing jobs are reported after 10 s
		s, _ = r.until(t, "the breaker opens", func(s Status) bool { return s.BreakerOpen && s.FailingJobs > 0 })
		require.Equal(t, jobs, s.FailingJobs)
		require.Positive(t, s.FailingSeconds)
		require.Equal(t, "the mail server is down", s.FailingReason)
		_, metrics = r.get(t, podenv.MetricsPath)
		require.Contains(t, metrics, "\nworkpull_jobs_failing 20\n")
		r.logged(t, `"breakerTripped":true}`)
	}

	mended.Store(true)
	s, _ = r.until(t, "all jobs succeed", func(s Status) bool { return s.Confirmed == jobs })
	require.False(t, s.BreakerTripped)
	require.Zero(t, s.FailingJobs)
}
