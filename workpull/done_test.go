package workpull_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/workpull"
)

// What a worker does while there is no producer is done (B15).
func TestJobsThatEndWithoutAProducerAreDone(t *testing.T) {
	system := startSystem(t)
	options := append(durable(newQueue(t)), workpull.WithReliableAdoption(time.Hour))
	l := newLedger()
	type running struct {
		delivery   *workpull.Delivery
		controller *actor.PID
	}
	runs := make(chan running, 1)
	w := spawnWorker(t, system, "w", &worker{ledger: l, handle: func(ctx *actor.ReceiveContext, d *workpull.Delivery) bool {
		runs <- running{d, ctx.Sender()}
		return false
	}}, workpull.WithReliableResendInterval(20*time.Millisecond), workpull.WithReliableFlowControlWindow(2))
	first := spawnProducer(t, system, newDispatcher("a", "b"), options...)
	a := await.Value(t, "the first job runs", runs)
	awaitProducer(t, first, "the worker has both", func(s workpull.Snapshot) bool { return s.InFlight == 2 })
	require.NoError(t, first.Shutdown(context.Background()))

	confirmed, err := workpull.NewConfirmed(a.delivery)
	require.NoError(t, err)
	require.NoError(t, w.Tell(context.Background(), a.controller, confirmed))
	d := newDispatcher()
	spawnProducer(t, system, d, options...)
	awaitConfirmations(t, d, 1)
	require.Equal(t, 1, l.ran("a"))
}
