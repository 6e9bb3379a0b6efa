// Package broker is the source for a queue of a message broker. Each kind of broker implements Queue.
//
// A broker counts how often it delivers a message, and may discard one that has come too often. So the relay never
// returns a message for which the producer has no room. It keeps the message, and receives no others until that one is a job.
package broker

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/workpull/operator/relay/internal/relay"
)

const (
	// While the producer is full, the pause between two attempts doubles from firstPause up to longestPause.
	firstPause, longestPause = 10 * time.Millisecond, time.Second
	// Each of those attempts offers twice as many held messages as the last one decided, and at least leastOffer.
	leastOffer = 4
)

// Queue is the client of one queue. It keeps its connection and the received messages while the producer is away.
// Only Count is called from another goroutine.
type Queue[R Receipt] interface {
	// Receive connects if necessary, and returns the messages that have arrived. It waits some seconds for the first one,
	// except on a new connection. If it returns an error, it returns no messages.
	Receive(ctx context.Context) ([]*Delivery[R], error)
	// Limit sets how many messages the relay may have received and not settled. It is 1 at first and on each new connection.
	Limit(messages int)
	// Settle removes or sets aside the messages with those verdicts, which are then no longer held. It removes messages
	// even if ctx has ended. After an error, it is called again with the messages that are still held.
	Settle(ctx context.Context, batch []*Delivery[R]) error
	// Count implements relay.Source. The messages that the relay holds count as waiting.
	Count(ctx context.Context) (relay.Counts, error)
	// Close returns the messages that are still held to the broker.
	Close(ctx context.Context) error
	// Late returns the failure to report if Receive or Settle takes too long.
	Late() error
	// Identity returns the arguments of relay.Producer.Identify.
	Identity() (name, place string, err error)
}

// Receipt is what a Queue needs to settle a message.
type Receipt interface {
	// Held reports whether the message is unsettled, and the broker still keeps it from other consumers.
	Held() bool
}

// Delivery is a received message.
type Delivery[R Receipt] struct {
	// Message has no id if its publisher has given none.
	Message relay.Message
	// Repeated is set if the broker may have delivered the message before.
	Repeated bool
	// BrokerID tells a redelivery from an equal message that was published again. It is empty if the broker has no such id.
	BrokerID string
	Receipt  R
	Outcome  relay.Outcome
}

func (d *Delivery[R]) undecided() bool { return d.Outcome.Verdict == relay.Keep }

// Source is a relay.Source.
type Source[R Receipt] struct {
	queue  Queue[R]
	logger *slog.Logger
	held   []*Delivery[R]
	window window
	stored *history
	namer  namer
}

// New returns a source. It does not connect yet.
func New[R Receipt](queue Queue[R], logger *slog.Logger) *Source[R] {
	return &Source[R]{queue: queue, logger: logger, window: window{size: 1}, stored: newHistory(), namer: namer{logger: logger}}
}

// Run implements relay.Source.
func (s *Source[R]) Run(ctx context.Context, to *relay.Producer) error {
	defer s.stopReceiving() // with RabbitMQ, this also waits until the queue has the last acknowledgements
	name, place, err := s.queue.Identity()
	if err != nil {
		return err
	}
	to.Identify(name, place)
	pause, offer := firstPause, leastOffer
	for ctx.Err() == nil {
		start := time.Now()
		to.Awaiting(s.queue.Late())
		if err := s.settle(ctx); err != nil { // for what a failure has left unsettled
			return err
		}
		if len(s.held) == 0 {
			if err := s.receive(ctx, to); err != nil {
				return err
			}
			offer = len(s.held)
		}
		decided, err := s.submit(ctx, to, offer)
		full := errors.Is(err, relay.ErrFull)
		if err != nil {
			s.stopReceiving() // before settling, because the broker replaces each removed message
		} else if !slices.ContainsFunc(s.held, (*Delivery[R]).undecided) { // otherwise messages could arrive faster than they leave
			s.queue.Limit(s.window.size)
		}
		if settleErr := s.settle(ctx); settleErr != nil {
			return settleErr
		}
		if err != nil && !full {
			return err
		}
		to.Working()
		if offer = max(2*decided, leastOffer); decided > 0 {
			pause = firstPause
		}
		if full {
			_ = sleep.For(ctx, pause) // the loop ends with ctx
			pause = min(2*pause, longestPause)
		}
		s.stored.age(time.Since(start))
	}
	return ctx.Err()
}

// Count implements relay.Source.
func (s *Source[R]) Count(ctx context.Context) (relay.Counts, error) { return s.queue.Count(ctx) }

// Close implements relay.Source. It leaves refused messages to the next relay, because copying one could use up the time to stop.
func (s *Source[R]) Close(ctx context.Context) error {
	s.held = slices.DeleteFunc(s.held, func(d *Delivery[R]) bool { return d.Outcome.Verdict != relay.Remove })
	return errors.Join(s.settle(ctx), s.queue.Close(ctx))
}

func (s *Source[R]) stopReceiving() {
	s.window = window{size: 1}
	s.queue.Limit(1)
}

func (s *Source[R]) receive(ctx context.Context, to *relay.Producer) (err error) {
	s.held, err = s.queue.Receive(ctx)
	for _, d := range s.held {
		if d.Message.ID == "" {
			d.Message.ID = s.namer.next()
		}
		if d.Message.Flaw != nil {
			s.decide(d, to.Refused(d.Message.Flaw.Error()))
		} else if d.Repeated && s.stored.has(&d.Message, d.BrokerID) {
			s.decide(d, to.Repeated(d.Message.ID))
		}
	}
	return err
}

// submit offers the first undecided messages to the producer, and returns how many of them it has decided.
func (s *Source[R]) submit(ctx context.Context, to *relay.Producer, limit int) (decided int, _ error) {
	var offered []*Delivery[R]
	var messages []relay.Message
	for _, d := range s.held {
		if d.undecided() && len(offered) < limit {
			offered, messages = append(offered, d), append(messages, d.Message)
		}
	}
	outcomes, err := to.Submit(ctx, messages)
	for i, d := range offered {
		if outcomes[i].Verdict == relay.Remove {
			s.stored.add(&d.Message, d.BrokerID)
		}
		if outcomes[i].Verdict != relay.Keep {
			s.decide(d, outcomes[i])
			decided++
		}
	}
	return decided, err
}

func (s *Source[R]) decide(d *Delivery[R], outcome relay.Outcome) {
	if d.Outcome = outcome; outcome.Verdict == relay.SetAside {
		s.logger.Warn("a message is set aside", "id", d.Message.ID, "reason", outcome.Reason)
	}
	s.window.passed(len(d.Message.Body) + len(d.Message.Header))
}

// settle removes or sets aside the decided messages. It forgets those that the broker has requeued, because another
// relay may have made jobs of them since.
func (s *Source[R]) settle(ctx context.Context) (err error) {
	released := func(d *Delivery[R]) bool { return !d.Receipt.Held() }
	if s.held = slices.DeleteFunc(s.held, released); len(s.held) > 0 {
		err = s.queue.Settle(ctx, s.held)
		s.held = slices.DeleteFunc(s.held, released)
	}
	return err
}
