package workpull_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/workpull"
)

var tuning = workpull.Tuning{RetryInterval: time.Millisecond, StoreAhead: 3, MaxAttempts: 2, Backoff: time.Millisecond, MaxBackoff: time.Millisecond}

// A controller that takes nothing ahead, and looks at its backoffs once an hour, does
// both as soon as it is told, and so does the one after it.
func TestTuneHoldsForTheNextControllerToo(t *testing.T) {
	system := startSystem(t)
	events, err := workpull.Subscribe(context.Background(), system)
	require.NoError(t, err)
	defer events.Close()
	d := newDispatcher(jobNames(10)...)
	var violate atomic.Bool
	d.onMessage = func(ctx *actor.ReceiveContext) bool {
		m, ok := ctx.Message().(*workpull.RequestNext)
		if !ok || !violate.Swap(false) {
			return false
		}
		for _, id := range []string{"first", "second"} { // two answers to one request end the controller
			p, err := workpull.NewProduced(m, id, wrapperspb.String(id))
			if err != nil {
				panic(err)
			}
			ctx.Tell(ctx.Sender(), p)
		}
		return true
	}
	pid := spawnProducer(t, system, d, workpull.WithReliableRetryInterval(time.Hour))
	require.Zero(t, inspectProducer(t, pid).Accepted)
	require.NoError(t, workpull.Tune(context.Background(), pid, tuning))
	awaitProducer(t, pid, "jobs are taken ahead", func(s workpull.Snapshot) bool { return s.Waiting == 3 })

	violate.Store(true)
	more := tuning
	more.StoreAhead = 4 // it asks for one more, and gets two answers
	require.NoError(t, workpull.Tune(context.Background(), pid, more))
	await.Value(t, "the controller fails", events.C())
	_, err = workpull.ReSpawn(context.Background(), system, "dispatcher")
	require.NoError(t, err)
	awaitProducer(t, pid, "the next one takes as many", func(s workpull.Snapshot) bool { return s.Waiting == 4 })

	// Its ticks come often: a job that is rejected comes back, and is dead in the end.
	spawnWorker(t, system, "worker", &worker{ledger: newLedger(), handle: func(ctx *actor.ReceiveContext, d *workpull.Delivery) bool {
		rejected, err := workpull.NewRejected(d, "no")
		if err != nil {
			panic(err)
		}
		ctx.Tell(ctx.Sender(), rejected)
		return false
	}})
	letter := await.Value(t, "a job is dead", events.DeadLetters())
	require.Equal(t, 2, letter.Job().Attempts)
}

func TestTuneRefusesWhatTheOptionsRefuse(t *testing.T) {
	system := startSystem(t)
	pid := spawnProducer(t, system, newDispatcher())
	for option, change := range map[string]func(*workpull.Tuning){
		"WithReliableRetryInterval": func(t *workpull.Tuning) { t.RetryInterval = 0 },
		"WithReliableStoreAhead":    func(t *workpull.Tuning) { t.StoreAhead = -1 },
		"WithReliableRetryPolicy":   func(t *workpull.Tuning) { t.MaxAttempts = 0 },
		"WithReliableJobTimeout":    func(t *workpull.Tuning) { t.JobTimeout = -1 },
		"WithReliableMaxBackoff":    func(t *workpull.Tuning) { t.MaxBackoff = t.Backoff / 2 },
	} {
		t.Run(option, func(t *testing.T) {
			bad := tuning
			change(&bad)
			var refused *workpull.OptionError
			require.ErrorAs(t, workpull.Tune(t.Context(), pid, bad), &refused)
			require.Equal(t, option, refused.Option)
		})
	}
	worker := spawnWorker(t, system, "worker", &worker{ledger: newLedger()})
	require.ErrorIs(t, workpull.Tune(t.Context(), worker, tuning), workpull.ErrNotEndpoint)
}
