package workpull

import (
	"context"
	"time"

	"github.com/workpull/operator/internal/arrival"
	"github.com/workpull/operator/workpull/internal/core"
)

// WithReliableArrivals is for the stock producer, whose workers' large messages wait at a gate until there is memory
// for them. A message then keeps its room until the controller has handled it, and its wait costs no worker its lease.
// The gate's brake also delays the payloads that are read from the queue.
func WithReliableArrivals(gate *arrival.Gate) ProducerOption {
	return func(s *spec) error {
		s.arrivals = gate
		return nil
	}
}

// awaitHandled is the controller's arrival.Receiver.
func (c *producerController) awaitHandled(ctx context.Context, untilRoom bool) {
	// After an error the controller is gone or ctx has ended, and the room must be freed too.
	_ = orderUntil(ctx, c.actor, func(p *core.Producer, _ time.Duration) bool { return !untilRoom || p.TakesResults() })
}

// excuseWaiting tells the core whose messages wait for memory.
func (c *producerController) excuseWaiting(now time.Duration) {
	if gate := c.endpoint.spec.arrivals; gate != nil {
		for _, sender := range gate.Waiting() {
			c.core.Unread(now, sender.Host, sender.Late)
		}
	}
}

// awaitBrake delays fetched payloads until there is memory to send them. It must not be called in a turn.
func (c *producerController) awaitBrake(ctx context.Context, payloads []core.Payload) {
	if gate := c.endpoint.spec.arrivals; gate != nil {
		bytes := 0
		for i := range payloads {
			bytes += len(payloads[i].Value)
		}
		_ = gate.Brake.Await(ctx, bytes) // ctx ends only with the controller
	}
}
