package workpull

import (
	"context"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/wire"
)

// Cancel cancels a job of a producer endpoint, so that it is never dispatched again. A job that
// does not run is dropped when Cancel returns. For a running job, Cancel returns true, and the worker
// actor gets Canceled. That job is confirmed if the worker confirms it, and is dropped otherwise.
// A worker that has lost its connection can still start a job that it had received.
//
// With a CompleteWorkQueue, Cancel returns when the queue has stored the change. After a restart,
// it also waits for the time of WithReliableAdoption, unless a worker reports the job sooner. When
// ctx ends first, the change may still be made. The error is ErrUnknownJob if the job was never
// accepted, had ended before, or was confirmed before it could be stopped.
func Cancel(ctx context.Context, producer *actor.PID, messageID string) (running bool, err error) {
	c := &cancellation{id: messageID} // not to be read after an error: the order may still be under way
	changed, err := changeAll(ctx, producer, []change{c})
	if err == nil && changed == 0 {
		err = ErrUnknownJob
	}
	if err != nil {
		return false, fmt.Errorf("cancel %s: %w", messageID, err)
	}
	return c.running, nil
}

// cancellation is the change that cancels a job.
type cancellation struct {
	id      string
	job     *core.Job // as the controller held it last
	running bool
}

// advance is pending until the job has ended, or runs and is stored as canceled. It repeats the
// order each time, because a controller that reloads its queue forgets what was not stored.
func (c *cancellation) advance(p *core.Producer, now time.Duration) changeState {
	if c.job != nil {
		if state, _ := c.job.State(); state.Finished() { // another job may have its id by now
			c.running = false
			return c.result()
		}
	}
	if p.HeldBack(now, c.id) {
		return changePending
	}
	if j := p.Cancel(now, c.id); j != nil {
		c.job = j
	}
	j := p.Job(c.id)
	if c.running = j != nil && j.Phase() == core.StateRunning; j != nil && !c.running || !p.Kept(c.id) {
		return changePending
	}
	return c.result()
}

func (c *cancellation) result() changeState {
	if c.running || c.job != nil && c.job.Dropped() {
		return changeMade
	}
	return changeRefused
}

// Canceled tells the worker actor that the job of its Delivery was canceled. The actor should
// stop the job, and must still answer the Delivery. Any answer other than Confirmed drops the
// job. Canceled can arrive after the answer, but always before the next Delivery.
type Canceled struct {
	parties
	outcome
}

// MessageID of the job.
func (m *Canceled) MessageID() string { return m.id }

// ProtoReflect implements proto.Message.
func (m *Canceled) ProtoReflect() protoreflect.Message {
	return m.shadow("Canceled", "").ProtoReflect()
}

// recall gives back a buffered job. If the job is canceled and running, the worker actor is told to stop it.
func (c *consumerController) recall(now time.Duration, from core.Peer, m *recall) {
	if m.cancel {
		c.core.Cancel(now, from, m.session, m.binding, m.sequence)
	} else {
		c.core.Recall(now, from, m.session, m.binding, m.sequence)
	}
}

func (c *consumerController) interrupt(e *core.Effect) {
	_ = c.self.Tell(context.Background(), c.actor, &Canceled{
		parties: parties{endpoint: c.actor, controller: c.self},
		outcome: outcome{session: e.Session, binding: e.Binding, sequence: e.Sequence, id: e.Delivery.ID},
	})
}

// DeliveryCanceled tells the producer actor that a canceled or expired job was dropped. Like
// DeliveryConfirmed, it is best effort and needs WithReliableDeliveryConfirmation.
type DeliveryCanceled struct {
	parties
	session uint64
	id      string
}

// MessageID of the job.
func (m *DeliveryCanceled) MessageID() string { return m.id }

// ProtoReflect implements proto.Message.
func (m *DeliveryCanceled) ProtoReflect() protoreflect.Message {
	return (&wire.HandshakeShadow{Message: "DeliveryCanceled", Producer: m.endpointName(), Session: m.session, MessageId: m.id}).ProtoReflect()
}
