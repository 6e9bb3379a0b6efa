package controllers_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/control/controltest"
)

// failingProducer reports one more failed job in each answer, until it is mended.
type failingProducer struct {
	*controltest.Producer
	failed atomic.Int32
	mended atomic.Bool
}

func (p *failingProducer) Inspect(ctx context.Context) (*control.Snapshot, error) {
	s, err := p.Producer.Inspect(ctx)
	if err != nil {
		return nil, err
	}
	s.FailingJobs, s.Confirmed = 0, 1
	if !p.mended.Load() {
		s.FailingJobs, s.FailingFor = int(p.failed.Add(1)), time.Minute
		s.FailingReason, s.BreakerTripped = "100% down", true
	}
	return s, nil
}

func TestAProducerAndItsPoolsReportFailingJobs(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	p, pool := newProducer(ns, "jobs"), newPool(ns, "pool", "jobs", 0)
	create(t, p, pool)
	program := &failingProducer{Producer: controltest.New()}
	port, _ := controltest.Serve(t, program)
	activeProducer(t, ns, "jobs-producer-0", port)

	reason := "growth of pools; to see why, run: kubectl workpull top jobs -n " + ns
	require.Contains(t, waitForCondition(t, p, "JobsFailing", "True CircuitBreakerTripped"), reason)
	require.Contains(t, waitForCondition(t, pool, "JobsFailing", "True CircuitBreakerTripped"), reason)
	require.Contains(t, waitForEvent(t, p, "CircuitBreakerTripped"), reason)
	require.Contains(t, waitForEvent(t, pool, "CircuitBreakerTripped"), reason)
	waitForCondition(t, pool, "Ready", "True ScaledToZero")
	waitForCondition(t, pool, "Degraded", "False AsExpected")

	program.mended.Store(true)
	waitForCondition(t, pool, "JobsFailing", "False AsExpected")
}

// stuckProducer reports the stuck kinds that a test gives it.
type stuckProducer struct {
	*controltest.Producer
	stuck atomic.Pointer[[]job.Stuck]
}

func (p *stuckProducer) Inspect(ctx context.Context) (*control.Snapshot, error) {
	s, err := p.Producer.Inspect(ctx)
	if err == nil {
		s.Stuck, s.Confirmed = *p.stuck.Load(), 1
	}
	return s, err
}

func TestAProducerAndItsPoolsReportStuckKinds(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	p, pool := newProducer(ns, "jobs"), newPool(ns, "pool", "jobs", 0)
	create(t, p, pool)
	program := &stuckProducer{Producer: controltest.New()}
	program.stuck.Store(&[]job.Stuck{
		{Cause: job.Overdue, Lane: job.DefaultLane, Kind: "mail", Jobs: 4, Seconds: 130, UsualSeconds: 1.5},
		{Cause: job.OnlyFailing, Lane: job.DefaultLane, Kind: "invoice", Jobs: 2, Seconds: 61, Reason: "wrong password hunter2"},
	})
	port, _ := controltest.Serve(t, program)
	activeProducer(t, ns, "jobs-producer-0", port)

	overdue := "4 jobs of the kind mail have run for up to 2m without progress while others wait, and such jobs usually take at most 2s"
	failing := "2 jobs of the kind invoice failed in the last 60s, and no such job succeeded; to see why, run: "
	require.Contains(t, waitForCondition(t, p, "JobsStuck", "True JobsOverdue"), overdue)
	require.Contains(t, waitForCondition(t, pool, "JobsStuck", "True JobsOverdue"), overdue)
	require.Contains(t, waitForCondition(t, pool, "JobsFailing", "True KindOnlyFails"), failing)
	require.Contains(t, waitForEvent(t, p, "JobsOverdue"), overdue)
	require.Contains(t, waitForEvent(t, pool, "JobsOverdue"), overdue)
	require.Contains(t, waitForEvent(t, p, "KindOnlyFails"), failing)
	waitForCondition(t, pool, "Ready", "True ScaledToZero")

	program.stuck.Store(&[]job.Stuck{{Cause: job.Unjudged, Lane: job.DefaultLane, Jobs: 1, Seconds: 70}})
	waitForCondition(t, pool, "JobsStuck", "Unknown UsualTimeUnknown")
	waitForCondition(t, pool, "JobsFailing", "False AsExpected")
}
