package pebble

import (
	"context"
	"fmt"
	"time"

	"github.com/workpull/operator/workpull"
)

// use returns the queue's store.
func (q *Queue) use(ctx context.Context) (*store, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if q.dir == "" {
		return nil, ErrNoDirectory
	}
	q.mu.Lock()
	s, closed := q.store, q.closed
	q.mu.Unlock()
	switch {
	case closed:
		return nil, ErrClosed
	case s != nil:
		return s, nil
	}
	s, err := stores.acquire(ctx, q.dir, q.settings)
	if err != nil {
		return nil, err
	}
	q.mu.Lock()
	kept := q.store
	if kept == nil && !q.closed {
		q.store, kept = s, s
	}
	q.mu.Unlock()
	if kept == s {
		return s, nil
	}
	// Another operation was faster, or a Close.
	if err := stores.release(s); err != nil {
		return nil, err
	}
	if kept == nil {
		return nil, ErrClosed
	}
	return kept, nil
}

// useIndexed returns the queue's store, with its index in memory.
func (q *Queue) useIndexed(ctx context.Context) (*store, error) {
	s, err := q.use(ctx)
	if err == nil && !s.live.known.Load() {
		_, err = inTurn(ctx, s, func() (none, error) { return none{}, s.learn() })
	}
	return s, err
}

// do runs an operation of the queue in its turn. What says what it was doing.
func do[T any](ctx context.Context, q *Queue, what string, operation func(s *store) (T, error)) (T, error) {
	s, err := q.use(ctx)
	var value T
	if err == nil {
		value, err = inTurn(ctx, s, func() (T, error) { return operation(s) })
	}
	if err != nil {
		return value, fmt.Errorf("%s queue in %s: %w", what, q.dir, err)
	}
	return value, nil
}

// none is the value of an operation that has none.
type none = struct{}

// Load implements workpull.DurableWorkQueue. Beyond DefaultPage bytes of
// payloads the jobs come without.
func (q *Queue) Load(ctx context.Context) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	l, err := do(ctx, q, "load", func(s *store) (loaded, error) { return s.load(ctx, nil) })
	return l.state, l.epoch, err
}

// Reload implements workpull.ConditionalWorkQueue.
func (q *Queue) Reload(ctx context.Context, epoch workpull.QueueEpoch) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	l, err := do(ctx, q, "reload", func(s *store) (loaded, error) { return s.load(ctx, &epoch) })
	return l.state, l.epoch, err
}

// Store implements workpull.DurableWorkQueue.
func (q *Queue) Store(ctx context.Context, epoch workpull.QueueEpoch, request workpull.StoreRequest) (workpull.StoreResult, error) {
	return do(ctx, q, "store in", func(s *store) (workpull.StoreResult, error) {
		results, err := s.commit(epoch, workpull.NewWorkBatch([]workpull.StoreRequest{request}, nil, nil), true)
		if err != nil {
			return workpull.StoreResult{}, err
		}
		return results[0], nil
	})
}

// Accept implements workpull.DurableWorkQueue.
func (q *Queue) Accept(ctx context.Context, epoch workpull.QueueEpoch, messageID string) error {
	_, err := q.commit(ctx, "accept in", epoch, workpull.NewWorkBatch(nil, []string{messageID}, nil))
	return err
}

// ConfirmMessage implements workpull.DurableWorkQueue.
func (q *Queue) ConfirmMessage(ctx context.Context, epoch workpull.QueueEpoch, messageID string) error {
	_, err := q.commit(ctx, "confirm in", epoch, workpull.NewWorkBatch(nil, nil, []string{messageID}))
	return err
}

// Commit implements workpull.BatchWorkQueue: one sync for all of it. Sequences
// that the requests propose are not looked at.
func (q *Queue) Commit(ctx context.Context, epoch workpull.QueueEpoch, batch workpull.WorkBatch) ([]workpull.StoreResult, error) {
	return q.commit(ctx, "commit to", epoch, batch)
}

func (q *Queue) commit(ctx context.Context, what string, epoch workpull.QueueEpoch, batch workpull.WorkBatch) ([]workpull.StoreResult, error) {
	return do(ctx, q, what, func(s *store) ([]workpull.StoreResult, error) { return s.commit(epoch, batch, false) })
}

// Payloads implements workpull.PagingWorkQueue. It waits for no other operation.
func (q *Queue) Payloads(ctx context.Context, epoch workpull.QueueEpoch, messageIDs []string) ([]workpull.ReliablePayload, error) {
	s, err := q.useIndexed(ctx)
	var payloads []workpull.ReliablePayload
	if err == nil {
		payloads, err = read(ctx, s, func() ([]workpull.ReliablePayload, error) {
			return s.payloads(epoch, messageIDs, workpull.PayloadsLimit(ctx))
		})
	}
	if err != nil {
		return nil, fmt.Errorf("read payloads from queue in %s: %w", q.dir, err)
	}
	return payloads, nil
}

// SaveProgress implements workpull.AttemptWorkQueue. It stores the progress Shortened if less than three quarters of
// the reserve are free, because a full disk would stop all jobs.
func (q *Queue) SaveProgress(ctx context.Context, epoch workpull.QueueEpoch, progress []workpull.JobProgress) error {
	_, err := do(ctx, q, "save progress in", func(s *store) (none, error) { return none{}, s.saveProgress(epoch, progress) })
	return err
}

// StoredProgress implements workpull.FailureWorkQueue. It waits for no other operation.
func (q *Queue) StoredProgress(ctx context.Context, messageIDs []string) (map[string][]byte, error) {
	s, err := q.useIndexed(ctx)
	rows := workpull.NewProgressRows(ctx)
	if err == nil {
		_, err = read(ctx, s, func() (none, error) { return none{}, s.storedProgress(messageIDs, rows) })
	}
	if err != nil {
		return nil, fmt.Errorf("read progress from queue in %s: %w", q.dir, err)
	}
	return rows.Done(), nil
}

// KeepCompleted implements workpull.DeduplicatingWorkQueue. What the window is
// over for is removed by later commits, a few hundred jobs each.
func (q *Queue) KeepCompleted(ctx context.Context, epoch workpull.QueueEpoch, window time.Duration) error {
	_, err := do(ctx, q, "set the window of", func(s *store) (none, error) { return none{}, s.keepCompleted(epoch, window) })
	return err
}

// Completed implements workpull.DeduplicatingWorkQueue. It waits for the commit
// in progress, so its answer is on the disk.
func (q *Queue) Completed(ctx context.Context, messageID string) (workpull.CompletedMessage, bool, error) {
	all, err := q.AllCompleted(ctx, []string{messageID})
	return all[messageID], len(all) > 0, err
}

// AllCompleted implements workpull.DigestWorkQueue. The first commit with a digest raises the store to format 3.
func (q *Queue) AllCompleted(ctx context.Context, messageIDs []string) (map[string]workpull.CompletedMessage, error) {
	return do(ctx, q, "look up a job in", func(s *store) (map[string]workpull.CompletedMessage, error) {
		all := map[string]workpull.CompletedMessage{}
		for _, id := range messageIDs {
			f, err := s.lookUp(id)
			if f.ok {
				all[id], err = f.message()
			}
			if err != nil {
				return nil, err
			}
		}
		return all, nil
	})
}

// Result implements workpull.MetadataWorkQueue. It waits for the commit in progress, as Completed
// does.
func (q *Queue) Result(ctx context.Context, messageID string) ([]byte, bool, error) {
	s, err := q.use(ctx)
	var f found
	if err == nil {
		f, err = inTurn(ctx, s, func() (found, error) { return s.lookUp(messageID) })
	}
	var value []byte
	if err == nil && f.ok && f.expires > nanos(s.now()) {
		value, err = read(ctx, s, func() ([]byte, error) { return s.result(f.completed) })
	}
	if err != nil {
		return nil, false, fmt.Errorf("read a result from queue in %s: %w", q.dir, err)
	}
	if f.ok && f.expires != 0 && value == nil {
		return nil, false, workpull.ErrResultGone
	}
	return value, value != nil, nil
}
