// Package sqs is the client of a standard queue of Amazon SQS. It deletes a message when its job is stored, or when the
// queue's dead-letter queue has a copy.
package sqs

import (
	"context"
	"errors"
	"log/slog"
	"path"
	"slices"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"github.com/workpull/operator/relay/internal/broker"
	"github.com/workpull/operator/relay/internal/relay"
)

const (
	// longWait is how long a poll waits for a message. It also delays the end of the relay.
	longWait = 5 * time.Second
	// shortWait is for the first poll, which the relay's state waits for, and for parallel polls, which wait for each other.
	// It is not 0, because the SDK omits that value, and SQS would then use the queue's own wait.
	shortWait = time.Second
	// mostMessages is how many messages the relay receives at once, in calls side by side.
	mostMessages = 4 * batchSize
	// maxMessageBytes is the size that SQS allows. A consumer cannot learn a message's size before it has the message.
	maxMessageBytes = 1 << 20
)

var errLate = errors.New("SQS is slow to answer: check the network between the relay and the host of the queue's URL")

// Config describes a queue.
type Config struct {
	Address Address
	// LargestMessage is the size of the largest message for which the relay has memory, or 0 without a limit.
	LargestMessage int64
	Logger         *slog.Logger
}

type delivery = broker.Delivery[*Receipt]

// queue is a broker.Queue.
type queue struct {
	client *client
	leases *leases
	aside  *aside

	limit, fitting int  // bounds on the number of messages, by the window and by the memory
	last           int  // how many messages the last call of Receive returned
	checked        bool // the permissions were checked, and nothing has failed since
}

// New returns a source. It does not connect yet.
func New(config Config) relay.Source { return broker.New(newQueue(config), config.Logger) }

func newQueue(config Config) *queue {
	c := &client{Address: config.Address}
	q := &queue{
		client: c, leases: &leases{client: c, period: leaseTime}, aside: &aside{client: c, hidden: newHidden(), logger: config.Logger},
		limit: 1, fitting: mostMessages,
	}
	if config.LargestMessage > 0 {
		q.fitting = int(min(max(config.LargestMessage/maxMessageBytes, 1), mostMessages))
	}
	return q
}

func (q *queue) Late() error { return errLate }

// Identity leaves out the host, because one queue has several endpoints.
func (q *queue) Identity() (name, place string, err error) {
	return q.client.name, "sqs " + q.client.region + " " + path.Base(q.client.account), nil
}

func (q *queue) Limit(messages int) { q.limit = messages }

// Receive finishes its polls when ctx ends, because SQS can give a message to a poll that its client has abandoned.
func (q *queue) Receive(ctx context.Context) ([]*delivery, error) {
	// More than one call is worthwhile only while the calls come back at least half full.
	wanted := min(q.limit, q.fitting, max(2*q.last/batchSize, 1)*batchSize)
	wait := longWait
	if !q.checked || wanted > batchSize {
		wait = shortWait
	}
	if !q.checked {
		if err := q.checkAccess(ctx); err != nil {
			return nil, err
		}
	}
	until := time.Now().Add(q.leases.period)
	answers := make([][]types.Message, (wanted+batchSize-1)/batchSize)
	err := sideBySide(len(answers), func(i int) (err error) {
		answers[i], err = q.client.receive(context.WithoutCancel(ctx), min(wanted-i*batchSize, batchSize), wait, q.leases.period)
		return err
	})
	var batch []*delivery
	for _, m := range slices.Concat(answers...) {
		r := &Receipt{handle: aws.ToString(m.ReceiptHandle), envelope: envelopeOf(&m), until: until}
		q.leases.add(ctx, r)
		q.aside.hidden.forget(r.id)
		// Even a message whose receive count is 1 can be a duplicate.
		batch = append(batch, &delivery{Message: r.message([]byte(aws.ToString(m.Body))), Repeated: true, BrokerID: r.id, Receipt: r})
	}
	if q.last, q.checked = len(batch), err == nil; len(batch) > 0 {
		return batch, nil // if one poll has failed for a lasting cause, the next call reports it
	}
	return nil, err
}

// checkAccess tries each action that a received message needs. A message that could not be deleted would become a job
// repeatedly. The receipt is made up, so any answer but a denial will do.
func (q *queue) checkAccess(ctx context.Context) error {
	if _, err := q.client.attributes(ctx, q.client.name); err != nil {
		return err
	}
	probe := []*Receipt{{handle: "workpull-checks-its-permissions"}}
	if err := q.client.remove(ctx, probe); hasCode(err, denied...) {
		return err
	}
	if err := q.client.hide(ctx, probe, 0, (*Receipt).end); hasCode(err, denied...) {
		return err
	}
	return ctx.Err()
}

func (q *queue) Settle(ctx context.Context, batch []*delivery) error {
	if _, bounded := ctx.Deadline(); !bounded { // only the last attempt, at the relay's end, may be cut short
		ctx = context.WithoutCancel(ctx)
	}
	var stored []*Receipt
	var refused []*delivery
	for _, d := range batch {
		switch {
		case d.Outcome.Verdict == relay.Remove || d.Receipt.copied:
			stored = append(stored, d.Receipt)
		case d.Outcome.Verdict == relay.SetAside:
			refused = append(refused, d)
		}
	}
	err := q.client.remove(ctx, stored)
	if err == nil {
		err = q.aside.put(ctx, refused)
	}
	if err == nil {
		err = q.leases.check()
	}
	q.checked = q.checked && err == nil
	return err
}

func (q *queue) Count(ctx context.Context) (relay.Counts, error) { return q.aside.count(ctx) }

// Close never fails, because no job depends on it.
func (q *queue) Close(ctx context.Context) error {
	q.leases.close(ctx)
	return nil
}
