package worker

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"
)

func TestWorkerIsNotReadyBetweenRepeatedPauses(t *testing.T) {
	clock := clocktesting.NewFakeClock(time.Now())
	g := newGate(&process{clock: clock, logger: slog.New(slog.DiscardHandler)}, nil)
	readyAfter := func(outcome error) error {
		_ = g.guard(func(context.Context, *Job) error { return outcome })(t.Context(), nil)
		clock.Step(time.Second)
		g.open(t.Context(), g.until)
		return g.notReady()
	}
	loading := Unavailable(time.Second)
	require.NoError(t, readyAfter(loading), "one pause")
	require.ErrorIs(t, readyAfter(loading), loading)
	clock.Step(trialTime)
	require.NoError(t, g.notReady(), "no job has come, or a long one runs")
	require.ErrorIs(t, readyAfter(loading), loading)
	require.NoError(t, readyAfter(nil))
	require.NoError(t, readyAfter(loading))
}
