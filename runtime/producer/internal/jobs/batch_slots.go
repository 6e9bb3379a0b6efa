package jobs

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/internal/admission"
)

// maxBatches and maxCombined bound the batches in progress, and so their memory. Combined batches have their own
// slots, so that they keep no other batch out.
const maxBatches, maxCombined = 8, 32

// batchSlots bounds the batches in progress. Usually a batch that finds no free slot is refused at once. But a batch
// that has groups or waits for room is contended: its slot may keep out jobs that could run. While there is such a
// batch, new batches wait for a slot in the order of their arrival, so that no client can keep all slots.
type batchSlots struct {
	plain, combined chan struct{} // have a token for each batch in progress
	queued          atomic.Int64  // batches that wait for a slot
	contended       atomic.Int64  // the contended batches in progress
}

func newBatchSlots() *batchSlots {
	return &batchSlots{plain: make(chan struct{}, maxBatches), combined: make(chan struct{}, maxCombined)}
}

// take reports whether a batch has got a slot before ctx or the time-out has ended. If it has to wait, it wakes
// the batches that wait for room at the gate, so that they give up their slots.
func (s *batchSlots) take(ctx context.Context, timeout time.Duration, gate *admission.Gate) bool {
	select {
	case s.plain <- struct{}{}:
		return true
	default:
	}
	if s.contended.Load() == 0 {
		return false
	}
	s.queued.Add(1)
	defer s.queued.Add(-1)
	gate.Wake()
	select {
	case s.plain <- struct{}{}:
		return true
	case <-time.After(timeout):
	case <-ctx.Done():
	}
	return false
}

// takeCombined never waits, because the client can send the jobs one by one.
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
