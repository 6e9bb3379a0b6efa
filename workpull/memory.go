package workpull

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/workpull/internal/core"
)

// minMemoryLimit keeps a number of mebibytes from passing for bytes.
const minMemoryLimit = 1 << 20

// WithReliableMemoryLimit tells a producer endpoint the memory of its process, in bytes. Below 1 GiB, the
// controller's buffers shrink with it. When the jobs have used up their part, Full.Memory is set, and the program
// should refuse new ones; see WithReliableBacklogLimit. From half of that part on, a job keeps only its latest failure,
// unless WithReliablePagedFailures is set. A DeadLettered event may lack its payload, which Payload returns.
//
// Without the option, only the buffers are bounded. It does not move with a relocated endpoint.
func WithReliableMemoryLimit(bytes int) ProducerOption {
	return func(s *spec) error {
		if bytes < minMemoryLimit {
			return &OptionError{Option: "WithReliableMemoryLimit", Got: fmt.Sprintf("%d bytes", bytes), Want: "at least 1 MiB"}
		}
		s.memoryLimit = bytes
		return nil
	}
}

// WithReliableQueueInMemory tells a producer endpoint that its CompleteWorkQueue is in the memory of its own process, as
// that of memory.NewBounded is. Payloads and the outcomes of tagged jobs then count against WithReliableMemoryLimit. The
// queue must load every payload, and must never wait. Bound its other records with WithReliableRecords.
// The option does not move with a relocated endpoint.
func WithReliableQueueInMemory() ProducerOption {
	return func(s *spec) error {
		s.queueInMemory = true
		return nil
	}
}

// pagesPayloads reports whether it saves memory to leave payloads and failures to the queue.
func (s *spec) pagesPayloads() bool { return s.store != nil && !s.queueInMemory }

func (s *spec) budget() budget.Budget {
	if !s.pagesPayloads() {
		return budget.Of(s.memoryLimit).WithoutQueue()
	}
	return budget.Of(s.memoryLimit)
}

// warnIfOverdrawn says once a minute why jobs wait beside idle workers.
func (c *producerController) warnIfOverdrawn() {
	if c.core.Overdrawn() && time.Since(c.overdrawnWarned) >= time.Minute {
		c.overdrawnWarned = time.Now()
		c.node.system.Logger().Warnf("%s: failed jobs have used up the memory, so few jobs are dispatched until they succeed again; "+
			"mend the cause of the failures, drop dead jobs, or raise the memory limit", c.endpoint.spec.name)
	}
}

// endedSends collects the bytes of payloads that have left the outboxes, until the controller's next turn.
type endedSends struct {
	mu        sync.Mutex
	byCarrier map[*carrier]int
}

// end adds bytes, and wakes the controller unless that was done.
func (s *endedSends) end(controller *actor.PID, to *carrier, bytes int) {
	s.mu.Lock()
	first := s.byCarrier == nil
	if first {
		s.byCarrier = map[*carrier]int{}
	}
	s.byCarrier[to] += bytes
	s.mu.Unlock()
	if first {
		_ = controller.Tell(context.Background(), controller, &sendsEnded{})
	}
}

func (s *endedSends) report(now time.Duration, to *core.Producer) {
	s.mu.Lock()
	ended := s.byCarrier
	s.byCarrier = nil
	s.mu.Unlock()
	for c, bytes := range ended {
		to.Sent(now, c.host, c.binding, bytes)
	}
}
