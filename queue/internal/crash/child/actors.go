package main

import (
	"context"
	"hash/fnv"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/queue/internal/crash"
	"github.com/workpull/operator/workpull"
)

// credit is a RequestNext, which may come again.
type credit struct{ session, token uint64 }

// dispatcher is the producer actor. It hands out its jobs, one for each credit.
type dispatcher struct {
	jobs []string
	room int // how many of them may be unconfirmed at once
	book *crash.Log
	// cancels makes it cancel some jobs as soon as they are accepted, and schedule others.
	cancels bool

	known    map[credit]bool
	requests []*workpull.RequestNext // that are not answered yet
	open     map[string]bool         // jobs that are not confirmed
}

func newDispatcher(jobs []string, room int, book *crash.Log) *dispatcher {
	return &dispatcher{jobs: jobs, room: room, book: book, known: map[credit]bool{}, open: map[string]bool{}}
}

func (d *dispatcher) PreStart(*actor.Context) error { return nil }
func (d *dispatcher) PostStop(*actor.Context) error { return nil }

func (d *dispatcher) Receive(ctx *actor.ReceiveContext) {
	switch m := ctx.Message().(type) {
	case *workpull.RequestNext:
		c := credit{m.Session(), m.Token()}
		if !d.known[c] {
			d.known[c] = true
			d.requests = append(d.requests, m)
		}
		d.offer(ctx)
	case *workpull.Stored:
		d.book.Write(crash.Acknowledged, m.MessageID())
		ack, err := workpull.NewStoredAck(m)
		if err != nil {
			d.book.Write(crash.Failed, err.Error())
			return
		}
		ctx.Tell(ctx.Sender(), ack)
		if d.cancels && diceOf(m.MessageID())%16 == 0 {
			go d.cancel(ctx.Self(), m.MessageID())
		}
	case *workpull.DeliveryConfirmed:
		d.book.Write(crash.Confirmed, m.MessageID())
		delete(d.open, m.MessageID())
		d.offer(ctx)
	}
}

// cancel cancels a job, which may have ended by now.
func (d *dispatcher) cancel(self *actor.PID, id string) {
	d.book.Write(crash.Canceling, id)
	if _, err := workpull.Cancel(context.Background(), self, id); err == nil {
		d.book.Write(crash.Canceled, id)
	}
}

func diceOf(id string) uint32 {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(id))
	return hash.Sum32()
}

// offer answers requests while there are jobs, and room for them.
func (d *dispatcher) offer(ctx *actor.ReceiveContext) {
	for len(d.requests) > 0 && len(d.jobs) > 0 && len(d.open) < d.room {
		id := d.jobs[0]
		produced, err := d.produce(d.requests[0], id)
		if err != nil {
			d.book.Write(crash.Failed, err.Error())
			return
		}
		d.jobs, d.requests = d.jobs[1:], d.requests[1:]
		d.open[id] = true
		d.book.Write(crash.Offered, id)
		ctx.Tell(ctx.Sender(), produced)
	}
}

// worker does a job by writing that it does. Where it outlives its producers a job
// also takes a while.
type worker struct {
	book *crash.Log
	name string // empty where it ends with its producer

	// These are set where it ends with its producer.
	producer *actor.PID
	spawned  time.Time
}

func (w *worker) PreStart(*actor.Context) error { return nil }
func (w *worker) PostStop(*actor.Context) error { return nil }

func (w *worker) Receive(ctx *actor.ReceiveContext) {
	d, ok := ctx.Message().(*workpull.Delivery)
	if !ok {
		return
	}
	attempt := crash.Attempt{Epoch: d.QueueEpoch(), Worker: w.name}
	w.book.WriteAttempt(crash.Run, d.MessageID(), attempt)
	if err := w.check(context.Background(), d); err != nil {
		w.book.Write(crash.Failed, d.MessageID()+": "+err.Error())
	}
	confirmed, err := workpull.NewConfirmed(d)
	if err != nil {
		w.book.Write(crash.Failed, err.Error())
		return
	}
	confirmed = confirmed.WithResult(resultOf(d.MessageID()))
	if w.name == "" {
		w.book.WriteAttempt(crash.Ran, d.MessageID(), attempt)
		ctx.Tell(ctx.Sender(), confirmed)
		return
	}
	// Beside the actor, as the handlers of the worker pods.
	self, controller := ctx.Self(), ctx.Sender()
	time.AfterFunc(length(d.MessageID()), func() {
		w.book.WriteAttempt(crash.Ran, d.MessageID(), attempt)
		if err := self.Tell(context.Background(), controller, confirmed); err != nil {
			w.book.Write(crash.Failed, err.Error())
		}
	})
}

// length is how long a job takes at a worker that outlives its producers. Most are
// short, so that workers are given several at once, and some hold up the others.
func length(id string) time.Duration {
	dice := diceOf(id)
	spread := func(from, to time.Duration) time.Duration { return from + time.Duration(dice/100)%(to-from) }
	switch kind := dice % 100; {
	case kind < 70:
		return spread(0, time.Millisecond)
	case kind < 92:
		return spread(time.Millisecond, 20*time.Millisecond)
	}
	return spread(50*time.Millisecond, 300*time.Millisecond)
}
