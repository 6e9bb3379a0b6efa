package workpull

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/workpull/internal/codec"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/outbox"
)

// carrier brings messages to the controller of one binding.
type carrier struct {
	peer     core.Peer
	binding  uint64
	host     string              // empty when local
	local    *actor.PID          // of this system
	consumer *consumerController // the actor of local

	// These lead to another node, once there is something to send. Large payloads have their own, so
	// that no answer or cancellation waits for them.
	messages, payloads *outbox.Outbox
	failed             atomic.Bool // a send has, and no later one has arrived
}

// carrier of the binding that an effect is sent on.
func (c *producerController) carrier(e *core.Effect) *carrier { return e.Link.Carrier.(*carrier) }

func (c *producerController) dispatch(e *core.Effect) {
	to := c.carrier(e)
	if to.local != nil {
		c.hand(to, e)
		return
	}
	box, bytes := &to.messages, e.Delivery.Payload.SendingBytes()
	if bytes > 0 {
		box = &to.payloads
	}
	if c.open(to, box) {
		(*box).Job(e.Session, e.Binding, codec.EncodeJob(e.Delivery), bytes)
	} else {
		c.sends.end(c.self, to, bytes)
	}
}

// hand gives a job to a worker's controller of this system, which takes it on
// this goroutine if it has nothing else to do.
func (c *producerController) hand(to *carrier, e *core.Effect) {
	if box := to.consumer.mailbox; box.take() {
		here(to.local, func() bool { return to.consumer.accept(c.peer, e) })
		box.turn.Unlock()
		return
	}
	c.tell(to.local, &batch{session: e.Session, binding: e.Binding, jobs: [1]*core.Delivery{e.Delivery}})
}

func (c *producerController) post(to *carrier, binding uint64, m protoMessage) {
	if c.open(to, &to.messages) {
		to.messages.Message(binding, m)
	}
}

// open creates an outbox of a carrier unless it exists, and reports whether it does now. After the binding's
// end it is a new one, for an acknowledgement that follows.
func (c *producerController) open(to *carrier, box **outbox.Outbox) bool {
	if *box != nil {
		return true
	}
	address, err := c.node.remotePeer(to.peer)
	if err != nil {
		return false
	}
	self := c.self
	*box = c.node.outbox(self, producerRole, address, outbox.Config{
		Failed: func([]uint64) {
			_ = self.Tell(context.Background(), self, &sendFailed{binding: to.binding})
			to.failed.Store(true)
		},
		Succeeded: func() {
			if to.failed.Swap(false) {
				_ = self.Tell(context.Background(), self, &reached{binding: to.binding})
			}
		},
		Released: func(bytes int) { c.sends.end(self, to, bytes) },
	})
	return true
}

// bind watches a worker of this system, and looks again after the watch: one
// that is gone already sends no Terminated.
func (c *producerController) bind(now time.Duration, e *core.Effect) {
	to := &carrier{peer: e.Peer, binding: e.Binding, host: e.Registration.Host}
	e.Link.Carrier, c.bound[e.Peer] = to, to
	if to.host != "" {
		return
	}
	companion, ok := c.node.live(e.Peer)
	if ok {
		to.local = companion.pid
		to.consumer, ok = companion.pid.Actor().(*consumerController)
		c.self.Watch(companion.pid)
		ok = ok && companion.pid.IsRunning()
	}
	if !ok {
		c.core.Terminated(now, e.Peer)
	}
}

// unbind throws away what waits, so that nothing of an ended binding is sent
// any more. The rest goes after the turn: an acknowledgement may follow.
func (c *producerController) unbind(e *core.Effect) {
	if e.Reason == core.ReasonLease && e.Sequence > 0 {
		c.node.system.Logger().Warnf("%s: the lease of worker %s at %s has ended, because it is silent or cannot be reached; requeued %d jobs, of which one may run twice",
			c.endpoint.spec.name, e.Registration.Identity, e.Registration.Host, e.Sequence)
	}
	to := c.carrier(e)
	to.close()
	if c.bound[to.peer] == to {
		delete(c.bound, to.peer)
	}
	c.unbound = append(c.unbound, to)
}

func (c *producerController) drop(from *carrier) {
	from.each((*outbox.Outbox).Finish)
	if next := c.bound[from.peer]; from.local != nil && (next == nil || next.local != from.local) {
		c.self.UnWatch(from.local)
	}
}

func (t *carrier) close() {
	t.each((*outbox.Outbox).Close)
	t.messages, t.payloads = nil, nil
}

func (t *carrier) each(do func(*outbox.Outbox)) {
	for _, box := range []*outbox.Outbox{t.messages, t.payloads} {
		if box != nil {
			do(box)
		}
	}
}
