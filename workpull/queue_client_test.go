package workpull_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/queue/memory"
	"github.com/workpull/operator/workpull"
)

// meddled is a queue between which and its controller a test stands.
type meddled struct {
	*memory.Queue
	mu     sync.Mutex
	meddle func(batch workpull.WorkBatch, commit func() ([]workpull.StoreResult, error)) ([]workpull.StoreResult, error)
}

func (q *meddled) Commit(ctx context.Context, epoch workpull.QueueEpoch, batch workpull.WorkBatch) ([]workpull.StoreResult, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.meddle(batch, func() ([]workpull.StoreResult, error) { return q.Queue.Commit(ctx, epoch, batch) })
}

func (q *meddled) set(meddle func(workpull.WorkBatch, func() ([]workpull.StoreResult, error)) ([]workpull.StoreResult, error)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.meddle = meddle
}

// A job whose store was carried out, and the answer to it lost, is known when the
// store is tried again. It was never done all the same, and runs (rule 62, B10).
func TestAStoreWhoseAnswerIsLostRuns(t *testing.T) {
	system := startSystem(t)
	q := &meddled{Queue: newQueue(t)}
	lost := false
	q.set(func(batch workpull.WorkBatch, commit func() ([]workpull.StoreResult, error)) ([]workpull.StoreResult, error) {
		results, err := commit()
		if len(results) > 0 && !lost {
			lost = true
			return nil, errors.New("the connection was lost")
		}
		return results, err
	})
	l, d := newLedger(), newDispatcher("job")
	spawnProducer(t, system, d, durable(q, workpull.WithReliableStoreAhead(9))...)
	spawnWorker(t, system, "w", &worker{ledger: l})
	awaitConfirmations(t, d, 1)
	require.Equal(t, 1, l.ran("job"), "it was told to be done")
}

// While a queue has no room for more jobs those that it has are done, once each, and
// what is to be stored waits until there is room.
func TestAFullQueueGoesOnWithWhatItHas(t *testing.T) {
	system := startSystem(t)
	q := &meddled{Queue: newQueue(t)}
	full := make(chan struct{})
	tried := sync.OnceFunc(func() { close(full) })
	stored := 0
	q.set(func(batch workpull.WorkBatch, commit func() ([]workpull.StoreResult, error)) ([]workpull.StoreResult, error) {
		if stored+len(batch.Stores()) > 3 {
			tried()
			return nil, fmt.Errorf("no space left: %w", workpull.ErrQueueFull)
		}
		stored += len(batch.Stores())
		return commit()
	})
	l, d := newLedger(), newDispatcher(jobNames(5)...)
	spawnProducer(t, system, d, durable(q, workpull.WithReliableStoreAhead(9), workpull.WithReliableRetryInterval(20*time.Millisecond))...)
	await.Value(t, "the queue is full", full)
	spawnWorker(t, system, "w", &worker{ledger: l})
	awaitConfirmations(t, d, 3)
	q.set(func(_ workpull.WorkBatch, commit func() ([]workpull.StoreResult, error)) ([]workpull.StoreResult, error) {
		return commit()
	})
	awaitConfirmations(t, d, 5)
	for _, job := range jobNames(5) {
		require.Equal(t, 1, l.ran(job), job)
	}
}

// A job that was done, and is submitted again just before the queue forgets it, is
// acknowledged when it has: that contradicts nothing, and ends nobody (B9).
func TestAResubmissionThatTheQueueForgets(t *testing.T) {
	system := startSystem(t)
	q := &meddled{Queue: newQueue(t)}
	q.set(func(_ workpull.WorkBatch, commit func() ([]workpull.StoreResult, error)) ([]workpull.StoreResult, error) {
		return commit()
	})
	d := newDispatcher("once")
	pid := spawnProducer(t, system, d, durable(q, workpull.WithReliableStoreAhead(9))...)
	spawnWorker(t, system, "w", &worker{ledger: newLedger()})
	awaitConfirmations(t, d, 1)
	settled(t, pid)
	forgotten := make(chan struct{})
	told := sync.OnceFunc(func() { close(forgotten) })
	q.set(func(batch workpull.WorkBatch, commit func() ([]workpull.StoreResult, error)) ([]workpull.StoreResult, error) {
		if slices.Contains(batch.Accepts(), "once") {
			told()
			return nil, fmt.Errorf("once was never stored: %w", workpull.ErrQueueConflict)
		}
		return commit()
	})
	submit(t, pid, "once")
	await.Value(t, "the resubmission is acknowledged", forgotten)
	submit(t, pid, "next")
	await.True(t, "its controller goes on", func() bool {
		d.mu.Lock()
		defer d.mu.Unlock()
		return d.confirmed["next"] == 1
	})
}

// Of the jobs that are acknowledged in one commit and were done before, the queue may
// have forgotten some. The others are accepted: what is left of them is gone with that.
func TestSomeOfTheResubmissionsAreForgotten(t *testing.T) {
	ctx := context.Background()
	q := newQueue(t)
	_, epoch, err := q.Load(ctx)
	require.NoError(t, err)
	payload, err := workpull.NewReliablePayload("t", nil)
	require.NoError(t, err)
	store, err := workpull.NewStoreRequest("young", 0, payload)
	require.NoError(t, err)
	_, err = q.Commit(ctx, epoch, workpull.NewWorkBatch([]workpull.StoreRequest{store}, nil, []string{"young"}))
	require.NoError(t, err)
	_, known, err := q.Completed(ctx, "young")
	require.NoError(t, err)
	require.True(t, known)

	require.NoError(t, workpull.AcceptFinished(ctx, q, epoch, "old", "young"))
	_, _, err = q.Load(ctx)
	require.NoError(t, err)
	_, known, err = q.Completed(ctx, "young")
	require.NoError(t, err)
	require.False(t, known, "only what was accepted as well is forgotten")
}

// timed notes how long its operations are given.
type timed struct {
	*memory.Queue
	mu                sync.Mutex
	loads, operations time.Duration
}

func (q *timed) note(ctx context.Context, of *time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if deadline, ok := ctx.Deadline(); ok {
		*of = time.Until(deadline)
	}
}

func (q *timed) Load(ctx context.Context) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	q.note(ctx, &q.loads)
	return q.Queue.Load(ctx)
}

func (q *timed) Commit(ctx context.Context, epoch workpull.QueueEpoch, b workpull.WorkBatch) ([]workpull.StoreResult, error) {
	q.note(ctx, &q.operations)
	return q.Queue.Commit(ctx, epoch, b)
}

// A load goes through all that the queue has, and is given the time for that; an
// operation that takes so long has failed.
func TestALoadHasTimeForALongBacklog(t *testing.T) {
	q := &timed{Queue: newQueue(t)}
	pid := spawnProducer(t, startSystem(t), newDispatcher("job"), durable(q)...)
	awaitProducer(t, pid, "1 job waits", func(s workpull.Snapshot) bool { return s.Waiting == 1 })
	q.mu.Lock()
	defer q.mu.Unlock()
	require.Greater(t, q.loads, 9*time.Minute)
	require.LessOrEqual(t, q.operations, 10*time.Second)
	require.Positive(t, q.operations)
}

// crowded is a queue that has no room at first for anything but jobs.
type crowded struct {
	*memory.Queue
	windows, pages atomic.Int64
}

func (q *crowded) KeepCompleted(ctx context.Context, epoch workpull.QueueEpoch, window time.Duration) error {
	if q.windows.Add(1) == 1 {
		return fmt.Errorf("no space left: %w", workpull.ErrQueueFull)
	}
	return q.Queue.KeepCompleted(ctx, epoch, window)
}

func (q *crowded) Payloads(ctx context.Context, epoch workpull.QueueEpoch, ids []string) ([]workpull.ReliablePayload, error) {
	if q.pages.Add(1) == 1 {
		return nil, fmt.Errorf("no space left for a sort: %w", workpull.ErrQueueFull)
	}
	return q.Queue.Payloads(ctx, epoch, ids)
}

// Only what offers jobs waits for room. Another operation that a full queue refuses is
// tried again like after other errors, and neither stops the controller nor reaches a
// caller.
func TestAFullQueueRefusesAnOperationWithoutJobs(t *testing.T) {
	system := startSystem(t)
	q := &crowded{Queue: newQueue(t)}
	pid := spawnProducer(t, system, newDispatcher("job"), durable(q, workpull.WithReliableRetryPolicy(1, time.Millisecond))...)
	require.NoError(t, workpull.KeepNoPayloads(t.Context(), pid))
	spawnWorker(t, system, "w", &reject{after: 1})
	awaitProducer(t, pid, "the job is dead", func(s workpull.Snapshot) bool { return s.Dead == 1 })
	letters, err := workpull.DeadLetters(t.Context(), pid, 1)
	require.NoError(t, err)
	require.Len(t, letters, 1)
	require.NotEmpty(t, letters[0].TypeURL)
	require.Greater(t, int(q.pages.Load()), 1)
}
