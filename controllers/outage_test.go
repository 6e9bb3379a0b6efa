package controllers_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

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
