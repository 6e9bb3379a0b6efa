package jobs

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

// QueueHealth knows from the results of the queue's operations whether the queue works, and whether it has room.
type QueueHealth struct {
	failures interface{ Inc() }

	mu   sync.Mutex
	last error // nil when the last operation succeeded
	// full is when the queue last had no room for a job. It counts as full for fullFor
	// from then on, also when other operations succeed meanwhile.
	full    time.Time
	fullFor time.Duration
	// filled is closed when the queue next has no room for a job.
	filled chan struct{}
}

// NewQueueHealth returns the health of a queue that works. It counts each failed operation in failures.
func NewQueueHealth(failures interface{ Inc() }) *QueueHealth {
	return &QueueHealth{failures: failures, filled: make(chan struct{})}
}

// SetRetryInterval says how often the controller tries again to store the jobs for which the queue had no room.
func (h *QueueHealth) SetRetryInterval(interval time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.fullFor = max(2*time.Second, 2*interval)
}

// Note takes the result of one attempt of an operation. It ignores a fence, a conflict and a canceled
// operation, because they say nothing about the queue's health.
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
		h.full, h.last = time.Now(), nil
		close(h.filled)
		h.filled = make(chan struct{})
		return
	}
	h.last = err
}

// Err returns the error of the last operation, or nil. A full queue has no error.
func (h *QueueHealth) Err() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.last == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", podenv.QueueUnavailable, h.last)
}

// nextFull returns a channel that is closed when the queue next has no room for a job.
func (h *QueueHealth) nextFull() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.filled
}

// refusal returns why a new job would not be stored now, or nil.
func (h *QueueHealth) refusal() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case !h.full.IsZero() && time.Since(h.full) < h.fullFor:
		return ErrQueueFull
	case h.last != nil:
		return ErrQueueUnavailable
	}
	return nil
}
