package jobs

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/workpull"
)

// QueueHealth tracks whether the queue works and whether it has room. The queue counts as failing while its last
// operation has failed. It counts as full for some time after it has refused a job for lack of room.
type QueueHealth struct {
	failures interface{ Inc() }

	mu      sync.Mutex
	lastErr error // nil when the last operation succeeded
	// lastFull is when the queue last had no room for a job. The queue counts as full for fullFor after that, even if
	// other operations succeed meanwhile.
	lastFull time.Time
	fullFor  time.Duration
	// becameFull is closed and replaced each time that the queue has no room for a job.
	becameFull chan struct{}
}

// NewQueueHealth returns the health of a queue that works. It counts each failed operation in failures.
func NewQueueHealth(failures interface{ Inc() }) *QueueHealth {
	return &QueueHealth{failures: failures, becameFull: make(chan struct{})}
}

// SetRetryInterval sets how often the controller retries the jobs for which the queue had no room. A queue counts as
// full for two such intervals, and for at least two seconds.
func (h *QueueHealth) SetRetryInterval(interval time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.fullFor = max(2*time.Second, 2*interval)
}

// Note records the result of one attempt at a queue operation. It ignores an operation that was fenced, had a conflict
// or was canceled, because these say nothing about the queue's health.
func (h *QueueHealth) Note(err error) {
	if errors.Is(err, workpull.ErrQueueFenced) || errors.Is(err, workpull.ErrQueueConflict) || errors.Is(err, context.Canceled) {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if err != nil {
		h.failures.Inc()
	}
	if errors.Is(err, workpull.ErrQueueFull) { // the queue works, and has no room
		h.lastFull, h.lastErr = time.Now(), nil
		close(h.becameFull)
		h.becameFull = make(chan struct{})
		return
	}
	h.lastErr = err
}

// Err returns the error of the last operation, or nil. A full queue has no error.
func (h *QueueHealth) Err() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.lastErr == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", podenv.QueueUnavailable, h.lastErr)
}

// nextFull returns a channel that is closed when the queue next has no room for a job.
func (h *QueueHealth) nextFull() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.becameFull
}

// refusal returns why a new job would not be stored now, or nil.
func (h *QueueHealth) refusal() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case !h.lastFull.IsZero() && time.Since(h.lastFull) < h.fullFor:
		return ErrQueueFull
	case h.lastErr != nil:
		return ErrQueueUnavailable
	}
	return nil
}
