package workpull

import (
	"context"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/workpull/internal/outbox"
)

// resolve looks for the producer beside the turn, and caches nothing.
func (c *consumerController) resolve(now time.Duration) {
	self, resolver, producer := c.self, c.resolver, c.endpoint.spec.follows
	started := c.node.aside(lookupTimeout, func(ctx context.Context) {
		place, err := resolveSafely(ctx, resolver, producer)
		_ = self.Tell(context.Background(), self, &resolved{place: place, err: err})
	})
	if !started {
		c.core.Resolved(now, "")
	}
}

// resolveSafely survives a panic in the user's address function.
func resolveSafely(ctx context.Context, resolver peers, producer string) (p place, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%w: %v\n%s", ErrProducerNotFound, cause, debug.Stack())
		}
	}()
	return resolver.Resolve(ctx, producer)
}

// found adopts where the producer is now. An announcement counts only if the look-up has failed
// and the known producer is silent.
func (c *consumerController) found(ctx *actor.ReceiveContext, now time.Duration, m *resolved) {
	if m.err != nil && c.announced != "" && c.core.Lost() {
		m = &resolved{place: place{peer: c.announced}}
	}
	if m.err != nil {
		c.absence.note(ctx.Logger(), now, c.endpoint.spec.name+": "+m.err.Error())
		c.core.Resolved(now, "")
		return
	}
	c.absence = absence{}
	if m.place.peer != c.place.peer {
		c.announced = ""
		c.move(m.place)
	}
	c.core.Resolved(now, m.place.peer)
	if local := m.place.local; local != nil && !local.IsRunning() {
		c.core.ProducerStopped(now, m.place.peer)
	}
}

// move leaves the controller before and turns to the one at to.
func (c *consumerController) move(to place) {
	if c.place.local != nil {
		c.self.UnWatch(c.place.local)
	}
	if c.outbox != nil {
		c.outbox.Close()
		c.outbox = nil
	}
	c.place = place{}
	if to.local != nil {
		c.self.Watch(to.local)
		c.place = to
		return
	}
	remote, err := c.node.remotePeer(to.peer)
	if err != nil {
		return
	}
	c.place = to
	self := c.self
	c.outbox = c.node.outbox(self, workerRole, remote, outbox.Config{
		Failed: func([]uint64) { _ = self.Tell(context.Background(), self, &sendFailed{}) },
	})
}
