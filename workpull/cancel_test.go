package workpull_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/queue/memory"
	"github.com/workpull/operator/workpull"
)

// cancelLater calls Cancel beside the test.
func cancelLater(t *testing.T, pid *actor.PID, id string) <-chan error {
	answered := make(chan error, 1)
	go func() {
		_, err := workpull.Cancel(t.Context(), pid, id)
		answered <- err
	}()
	return answered
}

func TestCancelReturnsWhenTheQueueHasStoredIt(t *testing.T) {
	pid, q := twoDeadLetters(t)
	saving, goOn := make(chan struct{}, 1), make(chan struct{})
	before := func() error { saving <- struct{}{}; <-goOn; return nil }
	q.before.Store(&before)
	answered := cancelLater(t, pid, "a")
	await.Value(t, "the cancellation is being stored", saving)
	state, err := workpull.Explain(t.Context(), pid, "a")
	require.NoError(t, err)
	require.True(t, state.Canceled)
	require.Empty(t, answered)
	close(goOn)
	require.NoError(t, await.Value(t, "Cancel returns", answered))

	_, err = workpull.Cancel(t.Context(), pid, "a")
	require.ErrorIs(t, err, workpull.ErrUnknownJob)
	stored, _, err := q.Load(t.Context())
	require.NoError(t, err)
	require.Equal(t, 1, stored.Len())
	require.Equal(t, "b", stored.Messages()[0].MessageID())
}

func TestCancelIsRepeatedAfterTheQueueIsReloaded(t *testing.T) {
	pid, q := twoDeadLetters(t)
	var calls atomic.Int64
	before := func() error {
		if calls.Add(1) <= workpull.DefaultQueueAttempts {
			return errors.New("the connection was lost")
		}
		return nil
	}
	q.before.Store(&before)
	session := inspectProducer(t, pid).Session
	require.NoError(t, await.Value(t, "Cancel returns", cancelLater(t, pid, "a")))
	s := inspectProducer(t, pid)
	require.NotEqual(t, session, s.Session)
	require.Equal(t, 1, s.Dead)
}

// The worker blocks in its actor, so it cannot receive Canceled before it confirms.
func TestACanceledJobThatCompletesIsConfirmed(t *testing.T) {
	system, q := startSystem(t), newQueue(t)
	d, dropped := newDispatcher("long", "buffered"), make(chan string, 2)
	d.onMessage = func(ctx *actor.ReceiveContext) bool {
		m, ok := ctx.Message().(*workpull.DeliveryCanceled)
		if ok && m.IsAuthorizedFor(ctx.Self(), ctx.Sender()) {
			dropped <- m.MessageID()
		}
		return ok
	}
	pid := spawnProducer(t, system, d, durable(q)...)
	l, started, release := newLedger(), make(chan struct{}, 1), make(chan struct{})
	spawnWorker(t, system, "w", blockOn(l, "long", started, release))
	awaitProducer(t, pid, "one job runs, and one is buffered", func(s workpull.Snapshot) bool { return s.Running == 1 && s.InFlight == 2 })

	running, err := workpull.Cancel(t.Context(), pid, "buffered")
	require.NoError(t, err)
	require.False(t, running)
	require.Equal(t, "buffered", await.Value(t, "the producer actor is told", dropped))
	running, err = workpull.Cancel(t.Context(), pid, "long")
	require.NoError(t, err)
	require.True(t, running)

	close(release)
	awaitConfirmations(t, d, 1)
	s := inspectProducer(t, pid)
	require.Equal(t, []uint64{1, 1}, []uint64{s.Confirmed, s.Canceled})
	require.Zero(t, l.ran("buffered"))
	require.Empty(t, dropped)
}

// stalling is a queue that never stores a confirmation.
type stalling struct {
	*memory.Queue
	confirming chan struct{}
}

func (q *stalling) Commit(ctx context.Context, epoch workpull.QueueEpoch, b workpull.WorkBatch) ([]workpull.StoreResult, error) {
	if len(b.Confirms()) == 0 {
		return q.Queue.Commit(ctx, epoch, b)
	}
	q.confirming <- struct{}{}
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestACanceledJobThatCompletedIsDoneAfterARestart(t *testing.T) {
	system, q := startSystem(t), &stalling{newQueue(t), make(chan struct{}, workpull.DefaultQueueAttempts+1)}
	pid := spawnProducer(t, system, newDispatcher("a"), durable(q)...)
	release := make(chan struct{})
	w := spawnWorker(t, system, "w", blockOn(nil, "a", make(chan struct{}, 1), release))
	awaitProducer(t, pid, "the job runs", func(s workpull.Snapshot) bool { return s.Running == 1 })
	require.NoError(t, await.Value(t, "Cancel returns", cancelLater(t, pid, "a")))
	close(release)
	await.Value(t, "the job is being confirmed", q.confirming)
	require.NoError(t, w.Shutdown(t.Context()))

	d := newDispatcher()
	again(t, pid, d, durable(q.Queue)...)
	awaitConfirmations(t, d, 1)
}

// listener is a worker that reports deliveries and cancellations, and answers none.
type listener struct {
	worker
	events chan string
}

func (l *listener) Receive(ctx *actor.ReceiveContext) {
	switch m := ctx.Message().(type) {
	case *workpull.Delivery:
		l.events <- "start " + m.MessageID()
	case *workpull.Canceled:
		l.events <- "stop " + m.MessageID()
	}
}

func TestCancelAfterARestartReachesTheWorker(t *testing.T) {
	for name, adopts := range map[string]bool{"the job is adopted": true, "the job is dropped first": false} {
		t.Run(name, func(t *testing.T) {
			system, options := startSystem(t), durable(newQueue(t))
			if adopts {
				options = append(options, workpull.WithReliableAdoption(time.Hour))
			}
			pid := spawnProducer(t, system, newDispatcher("a"), options...)
			l := &listener{events: make(chan string, 2)}
			spawnWorker(t, system, "w", l, workpull.WithReliableResendInterval(20*time.Millisecond))
			require.Equal(t, "start a", await.Value(t, "the job starts", l.events))
			running, err := workpull.Cancel(t.Context(), again(t, pid, newDispatcher(), options...), "a")
			require.NoError(t, err)
			require.Equal(t, adopts, running)
			require.Equal(t, "stop a", await.Value(t, "the worker is told", l.events))
		})
	}
}
