package rabbitmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

var errBlocked = errors.New("the broker blocks publishers")

// publisher copies messages into a queue. It has a connection of its own, because a broker that is short of memory or
// disk space stops reading from each connection that publishes, and would miss the acknowledgements too.
type publisher struct {
	*link
	splicer  *splicer
	returned chan amqp.Return // has a copy for which the broker has found no queue
}

func openPublisher(ctx context.Context, config *Config) (*publisher, error) {
	p := new(publisher)
	var err error
	p.link, err = dial(ctx, config.Address, "publisher", func(socket net.Conn) net.Conn {
		p.splicer = &splicer{Conn: socket}
		return p.splicer
	})
	return p, err
}

// openConfirmed returns a publisher that can move messages.
func openConfirmed(ctx context.Context, config *Config) (*publisher, error) {
	p, err := openPublisher(ctx, config)
	if err != nil {
		return nil, err
	}
	p.endInAlarm()
	p.returned = p.channel.NotifyReturn(make(chan amqp.Return, 1))
	return p, p.do(ctx, func() error { return p.channel.Confirm(false) })
}

// endInAlarm ends the link with errBlocked when the broker stops reading from it.
func (p *publisher) endInAlarm() {
	blocked := p.connection.NotifyBlocked(make(chan amqp.Blocking, 1))
	go func() {
		for range blocked {
			p.end(errBlocked)
		}
	}()
}

// checkAccess returns the queue's counts. It returns an error unless the queue exists and the relay could set a message aside.
// If the broker has an alarm, it returns the counts and errBlocked.
func checkAccess(ctx context.Context, config *Config) (*amqp.Queue, error) {
	p, err := openPublisher(ctx, config)
	if err != nil {
		return nil, err
	}
	defer p.end(net.ErrClosed)
	found, err := p.inspect(ctx, config.Queue)
	if found == nil {
		return nil, cmp.Or(err, fmt.Errorf("the queue %q does not exist in the URL's virtual host, or its node is down; "+
			"the relay does not create it, so declare it with its bindings, as durable and without auto-delete", config.Queue))
	}
	return found, p.tryCopy(ctx, config.setAsideQueue())
}

// tryCopy creates a queue if it is missing, and rehearses a copy. It uses up the publisher.
func (p *publisher) tryCopy(ctx context.Context, queue string) error {
	if err := p.declare(ctx, queue); err != nil {
		return err
	}
	p.endInAlarm()
	err := p.rehearse(ctx, queue)
	if isRefusal(err, amqp.AccessRefused) {
		return fmt.Errorf("the relay could not set a message aside: %w; wanted the permission to write to amq.default", err)
	}
	_ = p.close(ctx) // nothing depends on it
	return err
}

// rehearse publishes in a transaction that it rolls back. The broker checks the permission and answers only without an alarm,
// but stores nothing.
func (p *publisher) rehearse(ctx context.Context, queue string) error {
	return p.do(ctx, func() error {
		if err := p.channel.Tx(); err != nil {
			return err
		}
		if err := p.channel.PublishWithContext(ctx, "", queue, false, false, amqp.Publishing{}); err != nil {
			return err
		}
		return p.channel.TxRollback()
	})
}

// declare creates the queue for the messages that are set aside, unless it exists. It creates a quorum queue, because
// a classic one lives on one node, whose loss would stop the relay.
func (p *publisher) declare(ctx context.Context, queue string) error {
	if found, err := p.inspect(ctx, queue); found != nil || err != nil {
		return err
	}
	arguments := amqp.Table{"x-queue-type": "quorum"}
	if !p.isVersion3() { // RabbitMQ 4 would discard a message that a user has looked at 20 times
		arguments["x-delivery-limit"] = int32(-1)
	}
	err := p.do(ctx, func() error {
		_, err := p.channel.QueueDeclare(queue, true, false, false, false, arguments)
		return err
	})
	if err != nil {
		return fmt.Errorf("declare the queue %q for the messages that are set aside: %w; create it, or give the user the permission to configure it", queue, err)
	}
	return nil
}

// move acknowledges a message when the broker has stored its copy in a queue. An attempt that fails with errBlocked
// can still become a copy, when the alarm ends.
func (p *publisher) move(ctx context.Context, r *Receipt, queue, reason string) error {
	return p.do(ctx, func() error {
		if r.stream != nil {
			defer context.AfterFunc(ctx, func() { r.from.end(context.Cause(ctx)) })()
			p.splicer.splice(r.stream)
			defer p.splicer.splice(nil) // after a failure, the gate reads the rest
		}
		confirmation, err := p.channel.PublishWithDeferredConfirmWithContext(ctx, "", queue, true, false, copyOf(r.original, reason))
		if err != nil {
			return err
		}
		switch confirmed := confirmation.Wait(); {
		case len(p.returned) > 0: // the broker confirms such a message too
			return errors.New("the queue does not exist")
		case confirmed:
			r.from.acknowledge(r)
			return nil
		case p.channel.IsClosed():
			return amqp.ErrClosed
		}
		return errors.New("the broker has refused the message, as a queue does at its length limit")
	})
}

// retryDelay is the time before the relay consumes again, after it could not copy a message. It doubles with each delivery,
// so that a quorum queue reaches its default limit of 20 only after days.
func retryDelay(d *amqp.Delivery) time.Duration {
	return 2 * time.Second << min(deliveryCount(d), 20)
}
