package jobs

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/internal/admission"
)

// maxBatches and maxCombined bound the plain and the combined batches in progress, and so their memory. Combined
// batches have their own slots, so that they never keep a plain batch out.
const maxBatches, maxCombined = 8, 32

// batchSlots bounds the batches in progress: each holds one slot from BeginBatch to End.
//
// A batch that finds no free slot is usually refused at once. The exception is while some batch in progress is
// contended, which means that it has a job with a group or has waited for room. Such a batch may keep out jobs that
// could run. New batches then wait for a slot in the order of their arrival, so that no client can keep all slots.
type batchSlots struct {
	plain, combined chan struct{} // have a token for each batch in progress
	waiting         atomic.Int64  // batches that wait for a slot
	contended       atomic.Int64  // the contended batches in progress
}

func newBatchSlots() *batchSlots {
	return &batchSlots{plain: make(chan struct{}, maxBatches), combined: make(chan struct{}, maxCombined)}
}

// take takes a slot for a plain batch, and reports whether it got one before the time-out or the end of ctx. Before it
// waits, it wakes the batches that wait for room in the backlog, so that they give up their slots.
func (s *batchSlots) take(ctx context.Context, timeout time.Duration, gate *admission.Gate) bool {
	select {
	case s.plain <- struct{}{}:
		return true
	default:
	}
	if s.contended.Load() == 0 {
		return false
	}
	s.waiting.Add(1)
	defer s.waiting.Add(-1)
	gate.Wake()
	select {
	case s.plain <- struct{}{}:
		return true
	case <-time.After(timeout):
	case <-ctx.Done():
	}
	return false
}

// takeCombined takes a slot for a combined batch if one is free. It never waits, because the client can send the jobs
// one by one instead.
func (s *batchSlots) takeCombined() bool {
	select {
	case s.combined <- struct{}{}:
		return true
	default:
		return false
	}
}

func (s *batchSlots) release(combined, contended bool) {
	if contended {
		s.contended.Add(-1)
	}
	if combined {
		<-s.combined
	} else {
		<-s.plain
	}
}
