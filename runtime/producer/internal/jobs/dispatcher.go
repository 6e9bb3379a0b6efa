package jobs

import (
	"cmp"
	"log/slog"
	"slices"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// dispatcher is the actor that answers each credit of the controller with one job from the inbox. Its only state is the
// list of unanswered credits. It may lose that list in a restart after a panic, because the controller repeats every
// unanswered credit.
type dispatcher struct {
	inbox  *inbox
	logger *slog.Logger

	credits []credit // the unanswered credits, in the order of their tokens
}

// credit is a request for one job that was not answered yet.
type credit struct {
	request *workpull.RequestNext
	from    *actor.PID
}

var _ actor.Actor = (*dispatcher)(nil)

// DispatcherKind returns an actor of the dispatcher's type, for the registry of an actor system.
func DispatcherKind() actor.Actor { return &dispatcher{} }

// PreStart forgets the credits from before a restart.
func (d *dispatcher) PreStart(*actor.Context) error {
	d.credits = nil
	return nil
}

// PostStop has nothing to do.
func (d *dispatcher) PostStop(*actor.Context) error { return nil }

// Receive handles the messages of the controller, and Wake.
func (d *dispatcher) Receive(ctx *actor.ReceiveContext) {
	switch m := ctx.Message().(type) {
	case *workpull.RequestNext:
		if m.IsAuthorizedFor(ctx.Self(), ctx.Sender()) {
			d.request(ctx, m)
		}
	case *workpull.Stored:
		if m.IsAuthorizedFor(ctx.Self(), ctx.Sender()) {
			d.stored(ctx, m)
		}
	case *jobpb.Wake:
		d.serve(ctx)
	}
}

func (d *dispatcher) request(ctx *actor.ReceiveContext, m *workpull.RequestNext) {
	if d.inbox.enterSession(m.Session()) {
		d.credits = nil
	}
	if s, answered := d.inbox.offerFor(m.Token()); answered {
		d.answerAgain(ctx, m, s)
		return
	}
	at, open := slices.BinarySearchFunc(d.credits, m.Token(), func(c credit, token uint64) int { return cmp.Compare(c.request.Token(), token) })
	if !open {
		d.credits = slices.Insert(d.credits, at, credit{request: m, from: ctx.Sender()})
	}
	d.serve(ctx)
}

// answerAgain repeats the answer to a credit, unless its job is stored by now.
func (d *dispatcher) answerAgain(ctx *actor.ReceiveContext, m *workpull.RequestNext, s *submission) {
	if s == nil {
		return
	}
	if produced, err := s.produce(m); err == nil {
		ctx.Tell(ctx.Sender(), produced)
	}
}

// serve answers credits until it runs out of credits or the inbox offers no job.
func (d *dispatcher) serve(ctx *actor.ReceiveContext) {
	for len(d.credits) > 0 {
		c := d.credits[0]
		s := d.inbox.offer(c.request.Token())
		if s == nil {
			return
		}
		produced, err := s.produce(c.request)
		if err != nil {
			d.inbox.endOffer(c.request.Token(), nil, links{}, err)
			continue
		}
		d.credits = d.credits[1:]
		ctx.Tell(c.from, produced)
	}
}

func (d *dispatcher) stored(ctx *actor.ReceiveContext, m *workpull.Stored) {
	ack, err := workpull.NewStoredAck(m)
	if err != nil {
		d.logger.Error("failed to acknowledge a stored job", "id", m.MessageID(), "error", err)
		return
	}
	ctx.Tell(ctx.Sender(), ack)
	var original *job.Info
	if info, ok := m.Known(); ok {
		original = new(info)
	}
	d.inbox.endOffer(m.Token(), original, links{m.Replaced(), m.Kept(), m.JoinsNothing(), m.JoinsEarlierJobs()}, nil)
	d.serve(ctx) // the limit of the bytes on offer may have held back the next job
}

// produce returns the message that answers a credit with this job.
func (s *submission) produce(request *workpull.RequestNext) (*workpull.Produced, error) {
	produced, err := workpull.NewProduced(request, s.id, s.Payload)
	if err == nil && s.Options != (job.Options{}) {
		produced, err = produced.WithOptions(s.Options)
	}
	if err != nil {
		return nil, err
	}
	return produced.WithReceipt(s.received, s.digest), nil
}
