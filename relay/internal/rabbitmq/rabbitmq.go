// Package rabbitmq is the client of a RabbitMQ queue, over AMQP 0-9-1. It acknowledges a message when its job is stored,
// or when the broker has stored a copy in the queue for the messages that are set aside.
package rabbitmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/workpull/operator/relay/internal/broker"
	"github.com/workpull/operator/relay/internal/relay"
)

const (
	// SetAsideSuffix makes the name of the queue for the messages that are set aside.
	SetAsideSuffix = ".set-aside"
	// LongestName is the number of bytes that a queue's name may have, so that the suffix fits.
	LongestName = 255 - len(SetAsideSuffix)

	// idleWait is how long Receive waits for a message.
	idleWait = 5 * time.Second
	// The end of a connection that is older than steadyAge is no failure, if the relay can connect again. The broker
	// routinely ends a consumer that has held a message for its consumer_timeout, or that has not read for 30 s.
	steadyAge = 25 * time.Second
	// renewalCount is the number of deliveries after which a message that finds no room is published again, to the end of its
	// queue. A quorum queue discards a message after 20 by default, and each restart of the relay causes one.
	renewalCount = 10
)

var errLate = errors.New("the broker is slow to answer: check the network, that a majority of the queue's nodes is running, and that the broker has no memory or disk alarm")

// Config describes a queue.
type Config struct {
	// Address is called for each new connection, so that a password can change.
	Address func() (*Address, error)
	Queue   string
	// LargestMessage is the size above which a message is set aside without being read into memory. 0 means relay.MaxMessageBytes.
	LargestMessage int64
	Logger         *slog.Logger
}

func (c *Config) setAsideQueue() string { return c.Queue + SetAsideSuffix }

type delivery = broker.Delivery[*Receipt]

// queue is a broker.Queue.
type queue struct {
	config    Config
	consumer  atomic.Pointer[consumer] // nil before the first connection, and after the end of one was noticed
	publisher *publisher
	counter   counter
	outage    outage

	// uncopied is the error of the last copy. The relay does not consume again before retryAt, or before the end of the
	// alarm that has caused the error.
	uncopied error
	retryAt  time.Time
}

// New returns a source. It does not connect yet.
func New(config Config) relay.Source {
	config.LargestMessage = min(cmp.Or(config.LargestMessage, relay.MaxMessageBytes), relay.MaxMessageBytes)
	return broker.New(&queue{config: config}, config.Logger)
}

func (q *queue) Late() error { return errLate }

// Identity leaves out the host, because the relays of one queue may connect to different nodes.
func (q *queue) Identity() (name, place string, err error) {
	address, err := q.config.Address()
	if err != nil {
		return "", "", err
	}
	return q.config.Queue, "rabbitmq " + address.uri.Vhost, nil
}

func (q *queue) Receive(ctx context.Context) ([]*delivery, error) {
	c := q.consumer.Load()
	if c == nil {
		return nil, q.connect(ctx)
	}
	batch := c.next(ctx, idleWait)
	// A quorum queue without its majority only looks empty. If this wait lasts, the relay reports errLate.
	for len(batch) == 0 && q.counter.owed.Load() && c.alive() && ctx.Err() == nil {
		batch = c.next(ctx, idleWait)
	}
	if c.alive() {
		return batch, nil
	}
	q.consumer.Store(nil)
	cause := context.Cause(c.life)
	if time.Since(c.opened) < steadyAge && !isRefusal(cause, amqp.ConnectionForced) { // a node that stops sends that code
		return nil, fmt.Errorf("consume from the queue %q: %w", q.config.Queue, cause)
	}
	q.config.Logger.Info("the connection to the broker has ended, and the relay connects again", "cause", cause)
	return nil, q.connect(ctx)
}

func (q *queue) connect(ctx context.Context) error {
	awaitsEndOfAlarm := errors.Is(q.uncopied, errBlocked)
	if !awaitsEndOfAlarm && time.Now().Before(q.retryAt) {
		return q.uncopied
	}
	found, err := checkAccess(ctx, &q.config)
	if awaitsEndOfAlarm && errors.Is(err, errBlocked) {
		return q.uncopied
	}
	if err != nil && !errors.Is(err, errBlocked) { // only consumers can end a broker's alarm
		return err
	}
	q.uncopied, q.retryAt = nil, time.Time{}
	if err := q.outage.check(*found); err != nil {
		return err
	}
	c, err := openConsumer(ctx, &q.config)
	q.outage.record(*found, err)
	q.consumer.Store(c)
	return err
}

func (q *queue) Limit(messages int) {
	if c := q.consumer.Load(); c != nil {
		c.setLimit(messages)
	}
}

func (q *queue) Settle(ctx context.Context, batch []*delivery) error {
	var stored []*Receipt
	for _, d := range batch {
		if d.Outcome.Verdict == relay.Remove {
			stored = append(stored, d.Receipt)
		}
	}
	if len(stored) > 0 {
		stored[0].from.acknowledge(stored...) // all held messages have one consumer
	}
	if err := q.setAsideRefused(ctx, batch); err != nil {
		return err
	}
	if i := slices.IndexFunc(batch, needsRenewal); i >= 0 { // one at a time, because the others may find room meanwhile
		if err := q.renew(ctx, batch[i].Receipt); err != nil {
			batch[i].Receipt.unrenewable = true
			q.config.Logger.Warn("cannot publish a message again before it reaches its queue's delivery limit", "id", batch[i].Message.ID, "error", err)
		}
	}
	return nil
}

func needsRenewal(d *delivery) bool {
	r := d.Receipt
	return d.Outcome.Verdict == relay.Keep && r.Held() && !r.unrenewable && deliveryCount(r.original) >= renewalCount
}

// renew moves a message to the end of its queue. It must not wait for a queue that is full, or for a broker that has
// an alarm, because those may wait for the relay. It continues when ctx ends, because a restart costs a delivery.
func (q *queue) renew(ctx context.Context, r *Receipt) error {
	ctx, cancel := withAnswerTimeout(context.WithoutCancel(ctx))
	defer cancel()
	if _, err := checkAccess(ctx, &q.config); err != nil {
		return err
	}
	if err := q.connectPublisher(ctx); err != nil {
		return err
	}
	return q.publisher.move(ctx, r, q.config.Queue, "")
}

func (q *queue) connectPublisher(ctx context.Context) (err error) {
	if q.publisher == nil || !q.publisher.alive() {
		q.publisher, err = openConfirmed(ctx, &q.config)
	}
	return err
}

func (q *queue) Count(ctx context.Context) (relay.Counts, error) {
	counts, err := q.counter.count(ctx, &q.config)
	if c := q.consumer.Load(); counts.Waiting != nil && c != nil && c.alive() {
		*counts.Waiting += c.gate.unsettled()
		if counts.SetAside != nil {
			*counts.SetAside += c.parked.count.Load()
		}
	}
	return counts, err
}

func (q *queue) Close(ctx context.Context) (err error) {
	if c := q.consumer.Load(); c != nil {
		c.gate.drain()
		err = c.close(ctx) // without the broker's answer, the last acknowledgements may be lost
	}
	if q.publisher != nil {
		_ = q.publisher.close(ctx) // each copy is confirmed
	}
	q.counter.close(ctx)
	return err
}
