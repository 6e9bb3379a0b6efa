package workpull_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/workpull"
)

func TestSealWaitsForTheQueueAndIgnoresWorkers(t *testing.T) {
	system := startSystem(t)
	q := &meddled{Queue: newQueue(t)}
	storing, store, finish := make(chan struct{}, 1), make(chan struct{}), make(chan struct{})
	q.set(func(batch workpull.WorkBatch, commit func() ([]workpull.StoreResult, error)) ([]workpull.StoreResult, error) {
		if len(batch.Confirms()) > 0 {
			storing <- struct{}{}
			<-store
		}
		return commit()
	})
	pid := spawnProducer(t, system, newDispatcher("heard", "unheard"), durable(q, workpull.WithReliableStoreAhead(9))...)
	awaitProducer(t, pid, "2 jobs wait", func(s workpull.Snapshot) bool { return s.Waiting == 2 })
	l := newLedger()
	w := spawnWorker(t, system, "w", &worker{ledger: l, handle: func(_ *actor.ReceiveContext, d *workpull.Delivery) bool {
		if d.MessageID() == "unheard" {
			<-finish
		}
		return true
	}})
	await.Value(t, "the first confirmation is being stored", storing)
	await.True(t, "the second job runs", func() bool { return l.distinct() == 2 })

	brief, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	require.ErrorIs(t, workpull.Seal(brief, pid), context.DeadlineExceeded)
	close(store)
	await.Until(t, "the confirmation is stored", func() error { return workpull.Seal(t.Context(), pid) })

	close(finish)
	await.True(t, "the worker has sent the second confirmation", func() bool {
		status, err := workpull.WorkerStatus(t.Context(), w)
		return err == nil && status.Confirmed == 2
	})
	snapshot, err := workpull.Inspect(t.Context(), pid)
	require.NoError(t, err)
	require.Equal(t, 1, snapshot.InFlight)
	require.Equal(t, 1, leftIn(t, q))
}

// selfStopping is a system that GoAkt has stopped by the time of its Stop.
type selfStopping struct{ actor.ActorSystem }

func (s selfStopping) Stop(ctx context.Context) error {
	return errors.Join(s.ActorSystem.Stop(ctx), s.ActorSystem.Stop(ctx))
}

func TestASystemMayStopByItselfDuringStop(t *testing.T) {
	system := startSystem(t)
	require.NoError(t, workpull.Stop(t.Context(), selfStopping{system}))
	require.Error(t, workpull.Stop(t.Context(), system), "it did not run")
}

// A system that is busy stops at once. GoAkt's own Stop sends its dead-letter
// actor into a recursion when a controller still ticks.
func TestABusySystemStops(t *testing.T) {
	for range 10 {
		system := startSystem(t)
		d := &endless{dispatcher: newDispatcher()}
		spawnProducer(t, system, d, workpull.WithReliableCredits(8), workpull.WithReliableRetryInterval(time.Millisecond))
		l := newLedger()
		for i := range 4 {
			spawnWorker(t, system, fmt.Sprintf("w%d", i), &worker{ledger: l}, workpull.WithReliableResendInterval(time.Millisecond))
		}
		await.True(t, "jobs are done", func() bool { return l.distinct() > 100 })
		ctx, cancel := context.WithTimeout(context.Background(), await.Patience)
		require.NoError(t, workpull.Stop(ctx, system))
		require.NoError(t, ctx.Err())
		cancel()
	}
	require.Error(t, workpull.Stop(context.Background(), nil))
}
