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

// burdened is a queue whose progress is saved as a test wants it to be.
type burdened struct {
	*memory.Queue
	before atomic.Pointer[func() error]
	reload atomic.Pointer[func()]
}

func (q *burdened) Reload(ctx context.Context, epoch workpull.QueueEpoch) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	if reload := q.reload.Load(); reload != nil {
		(*reload)()
	}
	return q.Queue.Reload(ctx, epoch)
}

func (q *burdened) SaveProgress(ctx context.Context, epoch workpull.QueueEpoch, progress []workpull.JobProgress) error {
	if before := q.before.Load(); before != nil {
		if err := (*before)(); err != nil {
			return err
		}
	}
	return q.Queue.SaveProgress(ctx, epoch, progress)
}

// twoDeadLetters returns a producer whose jobs a and b are dead, and its queue, which
// knows that.
func twoDeadLetters(t *testing.T) (*actor.PID, *burdened) {
	t.Helper()
	system := startSystem(t)
	q := &burdened{Queue: newQueue(t)}
	pid := spawnProducer(t, system, newDispatcher("a", "b"), durable(q, workpull.WithReliableRetryPolicy(1, time.Millisecond))...)
	w := spawnWorker(t, system, "w", &reject{after: 2})
	awaitProducer(t, pid, "2 jobs are dead letters", func(s workpull.Snapshot) bool { return s.Dead == 2 })
	require.NoError(t, w.Shutdown(t.Context()))
	settled(t, pid)
	return pid, q
}

// judgeSuccessor holds what a successor finds to what was told: a is no dead letter any
// more, and b is gone.
func judgeSuccessor(t *testing.T, q *burdened) {
	t.Helper()
	state, _, err := q.Load(t.Context())
	require.NoError(t, err)
	require.Equal(t, 1, state.Len())
	a, _ := state.Messages()[0].Progress()
	require.Equal(t, "a", state.Messages()[0].MessageID())
	require.Equal(t, workpull.FateNone, a.Fate())
}

// Whoever redrives or drops a dead letter is answered when the queue has it, so that no
// restart undoes what was told. The controller goes on meanwhile (B3).
func TestAnOrderIsAnsweredWhenTheQueueHasIt(t *testing.T) {
	pid, q := twoDeadLetters(t)
	goOn := make(chan struct{})
	before := func() error { <-goOn; return nil }
	q.before.Store(&before)
	answered := make(chan error, 1)
	go func() { answered <- workpull.Redrive(t.Context(), pid, "a") }()
	awaitProducer(t, pid, "1 dead letter is left", func(s workpull.Snapshot) bool { return s.Dead == 1 })
	select {
	case err := <-answered:
		t.Fatalf("answered %v before the queue had it", err)
	default:
	}
	close(goOn)
	require.NoError(t, await.Value(t, "the order is answered", answered))
	require.NoError(t, workpull.Drop(t.Context(), pid, "b"))
	judgeSuccessor(t, q)
}

// A controller that has to begin anew with a queue that did not hear of an order gives
// the order again (rule 62).
func TestAnOrderOutlivesAQueueThatFails(t *testing.T) {
	pid, q := twoDeadLetters(t)
	var calls atomic.Int64
	before := func() error {
		if calls.Add(1) <= workpull.DefaultQueueAttempts+1 { // all attempts, and the first after the new beginning
			return errors.New("the connection was lost")
		}
		return nil
	}
	q.before.Store(&before)
	session := inspectProducer(t, pid).Session
	require.NoError(t, workpull.Redrive(t.Context(), pid, "a"))
	require.NotEqual(t, session, inspectProducer(t, pid).Session, "it began anew")
	require.NoError(t, workpull.Drop(t.Context(), pid, "b"))
	judgeSuccessor(t, q)
}

// While a controller loads its queue it does not know the jobs yet, and denies none.
func TestNoJobIsDeniedWhileTheQueueIsLoaded(t *testing.T) {
	pid, q := twoDeadLetters(t)
	loads, goOn := make(chan struct{}, 1), make(chan struct{})
	reload := func() { loads <- struct{}{}; <-goOn }
	q.reload.Store(&reload)
	var calls atomic.Int64
	before := func() error {
		if calls.Add(1) <= workpull.DefaultQueueAttempts {
			return errors.New("the connection was lost")
		}
		return nil
	}
	q.before.Store(&before)
	redriven := make(chan error, 1)
	go func() { redriven <- workpull.Redrive(t.Context(), pid, "a") }()
	await.Value(t, "the controller begins anew", loads)

	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	_, err := workpull.Explain(ctx, pid, "b")
	require.ErrorIs(t, err, context.DeadlineExceeded)
	ctx, cancel = context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	require.ErrorIs(t, workpull.Drop(ctx, pid, "b"), context.DeadlineExceeded)
	ctx, cancel = context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	_, err = workpull.RetirePods(ctx, pid, "pod-1")
	require.ErrorIs(t, err, context.DeadlineExceeded, "no worker can register, so nothing is known of the pod")

	close(goOn)
	require.NoError(t, await.Value(t, "the order is carried out", redriven))
	state, err := workpull.Explain(t.Context(), pid, "b")
	require.NoError(t, err)
	require.Equal(t, "dead", state.State, "an order that was given up meanwhile is not carried out")
}

func TestADeadLetterEventHasAPayloadThatWasFreed(t *testing.T) {
	system := startSystem(t)
	events, err := workpull.Subscribe(t.Context(), system)
	require.NoError(t, err)
	defer events.Close()
	pid := spawnProducer(t, system, newDispatcher("a"), durable(newQueue(t), workpull.WithReliableRetryPolicy(1, time.Millisecond))...)
	require.NoError(t, workpull.KeepNoPayloads(t.Context(), pid))
	spawnWorker(t, system, "w", &reject{after: 1})
	require.NotEmpty(t, await.Value(t, "the job is a dead letter", events.DeadLetters()).Job().Payload)
}
