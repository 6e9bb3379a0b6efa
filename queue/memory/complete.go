package memory

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/workpull/operator/workpull"
)

var _ workpull.CompleteWorkQueue = (*Queue)(nil)

// SetClock sets the wall clock of the store of that name, for tests of the
// window of KeepCompleted. Now is called with the store locked.
func SetClock(name string, now func() time.Time) {
	s := find(name)
	s.Lock()
	defer s.Unlock()
	s.clock = now
}

// Commit implements workpull.BatchWorkQueue. Sequences that the requests
// propose are not looked at.
func (q *Queue) Commit(ctx context.Context, epoch workpull.QueueEpoch, batch workpull.WorkBatch) ([]workpull.StoreResult, error) {
	results, err := q.commit(ctx, epoch, batch, false)
	if err != nil {
		return nil, fmt.Errorf("commit to queue %q: %w", q.name, err)
	}
	return results, nil
}

// Payloads implements workpull.PagingWorkQueue.
func (q *Queue) Payloads(ctx context.Context, epoch workpull.QueueEpoch, messageIDs []string) ([]workpull.ReliablePayload, error) {
	s, err := q.lock(ctx)
	if err != nil {
		return nil, fmt.Errorf("read payloads from queue %q: %w", q.name, err)
	}
	defer s.Unlock()
	payloads, err := s.payloads(epoch, messageIDs)
	if err != nil {
		return nil, fmt.Errorf("read payloads from queue %q: %w", q.name, err)
	}
	return payloads, nil
}

func (s *store) payloads(epoch workpull.QueueEpoch, ids []string) ([]workpull.ReliablePayload, error) {
	if err := s.owns(epoch); err != nil {
		return nil, err
	}
	payloads := make([]workpull.ReliablePayload, len(ids))
	for i, id := range ids {
		j := s.known(id)
		if j == nil || j.compacted() {
			return nil, fmt.Errorf("job %q is not stored: %w", id, workpull.ErrQueueConflict)
		}
		payloads[i] = j.payload
	}
	return payloads, nil
}

// SaveProgress implements workpull.AttemptWorkQueue.
func (q *Queue) SaveProgress(ctx context.Context, epoch workpull.QueueEpoch, progress []workpull.JobProgress) error {
	s, err := q.lock(ctx)
	if err != nil {
		return fmt.Errorf("save progress in queue %q: %w", q.name, err)
	}
	defer s.Unlock()
	if err := s.saveProgress(epoch, progress); err != nil {
		return fmt.Errorf("save progress in queue %q: %w", q.name, err)
	}
	return nil
}

func (s *store) saveProgress(epoch workpull.QueueEpoch, progress []workpull.JobProgress) error {
	if err := s.owns(epoch); err != nil {
		return err
	}
	for _, p := range progress {
		if s.known(p.MessageID()) == nil {
			return fmt.Errorf("job %q was never stored: %w", p.MessageID(), workpull.ErrQueueConflict)
		}
	}
	for _, p := range progress {
		if j := s.jobs.Get(p.MessageID()); !j.compacted() {
			j.progress, j.dropped = &p, p.Fate() == workpull.FateDropped
		}
	}
	return nil
}

// StoredProgress implements workpull.FailureWorkQueue.
func (q *Queue) StoredProgress(ctx context.Context, messageIDs []string) (map[string][]byte, error) {
	s, err := q.lock(ctx)
	if err != nil {
		return nil, fmt.Errorf("read progress from queue %q: %w", q.name, err)
	}
	defer s.Unlock()
	all := map[string][]byte{}
	for _, id := range messageIDs {
		if j := s.known(id); j != nil && !j.compacted() && j.progress != nil {
			if all[id], err = j.progress.MarshalJSON(); err != nil {
				return nil, fmt.Errorf("progress of job %q: %w", id, err)
			}
		}
	}
	return all, nil
}

// KeepCompleted implements workpull.DeduplicatingWorkQueue. What is over the
// window is forgotten by the next Load, or when it is asked for.
func (q *Queue) KeepCompleted(ctx context.Context, epoch workpull.QueueEpoch, window time.Duration) error {
	s, err := q.lock(ctx)
	if err != nil {
		return fmt.Errorf("set the deduplication window of queue %q: %w", q.name, err)
	}
	defer s.Unlock()
	if err := s.owns(epoch); err != nil {
		return fmt.Errorf("set the deduplication window of queue %q: %w", q.name, err)
	}
	s.window = window
	return nil
}

// Completed implements workpull.DeduplicatingWorkQueue.
func (q *Queue) Completed(ctx context.Context, messageID string) (workpull.CompletedMessage, bool, error) {
	all, err := q.AllCompleted(ctx, []string{messageID})
	return all[messageID], len(all) > 0, err
}

// AllCompleted implements workpull.DigestWorkQueue.
func (q *Queue) AllCompleted(ctx context.Context, messageIDs []string) (map[string]workpull.CompletedMessage, error) {
	s, err := q.lock(ctx)
	if err != nil {
		return nil, fmt.Errorf("look up a job in queue %q: %w", q.name, err)
	}
	defer s.Unlock()
	all := map[string]workpull.CompletedMessage{}
	for _, id := range messageIDs {
		if j := s.known(id); j != nil && j.confirmed && !s.expired(j) {
			m, err := workpull.NewCompletedMessage(j.sequence, time.Unix(0, j.confirmedAt).UTC(), j.dropped)
			if err != nil {
				return nil, err
			}
			all[id] = m.WithDigest(j.digest)
		}
	}
	return all, nil
}

// Result implements workpull.MetadataWorkQueue. No store in memory has a result of v0.6.0.
func (q *Queue) Result(context.Context, string) ([]byte, bool, error) { return nil, false, nil }

// Reload implements workpull.ConditionalWorkQueue.
func (q *Queue) Reload(ctx context.Context, epoch workpull.QueueEpoch) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	s, err := q.lock(ctx)
	if err == nil {
		defer s.Unlock()
		err = s.owns(epoch)
	}
	if err != nil {
		return workpull.WorkQueueState{}, workpull.QueueEpoch{}, fmt.Errorf("reload queue %q: %w", q.name, err)
	}
	return s.load()
}

// SaveStarts implements workpull.RateLimitWorkQueue.
func (q *Queue) SaveStarts(ctx context.Context, epoch workpull.QueueEpoch, starts []byte) error {
	s, err := q.lock(ctx)
	if err == nil {
		defer s.Unlock()
		err = s.owns(epoch)
	}
	if err != nil {
		return fmt.Errorf("save the starts in queue %q: %w", q.name, err)
	}
	s.starts = slices.Clone(starts)
	return nil
}

// Starts implements workpull.RateLimitWorkQueue.
func (q *Queue) Starts(ctx context.Context, epoch workpull.QueueEpoch) ([]byte, error) {
	s, err := q.lock(ctx)
	if err == nil {
		defer s.Unlock()
		err = s.owns(epoch)
	}
	if err != nil {
		return nil, fmt.Errorf("read the starts of queue %q: %w", q.name, err)
	}
	return slices.Clone(s.starts), nil
}
