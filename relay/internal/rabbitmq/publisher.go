package rabbitmq

import (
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
	splicer *splicer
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

// checkAccess returns an error unless the queue exists, and the relay could set a message aside. It changes no queue,
// except that it creates the one for such messages.
func checkAccess(ctx context.Context, config *Config) error {
	p, err := openPublisher(ctx, config)
	if err != nil {
		return err
	}
	defer p.end(net.ErrClosed)
	if _, err := p.ready(ctx, config.Queue); err != nil {
		return fmt.Errorf("look for the queue %q: %w", config.Queue, err)
	}
	if err := p.declare(ctx, config.setAsideQueue()); err != nil {
		return err
	}
	blocked := p.connection.NotifyBlocked(make(chan amqp.Blocking, 1))
	go func() {
		for range blocked {
			p.end(errBlocked)
		}
	}()
	err = p.do(ctx, func() error { // the broker checks the permission, but stores nothing
		if err := p.channel.Tx(); err != nil {
			return err
		}
		if err := p.channel.PublishWithContext(ctx, "", config.setAsideQueue(), false, false, amqp.Publishing{}); err != nil {
			return err
		}
		return p.channel.TxRollback()
	})
	if err != nil && !errors.Is(err, errBlocked) { // such a broker needs its consumers most
		return fmt.Errorf("the relay could not set a message aside: %w; wanted the permission to write to amq.default", err)
	}
	_ = p.close(ctx) // nothing depends on it
	return nil
}

// declare creates a durable queue, unless one with that name exists.
func (p *publisher) declare(ctx context.Context, queue string) error {
	err := p.do(ctx, func() error {
		probe, err := p.connection.Channel() // the broker closes it if the queue is missing
		if err != nil {
			return err
		}
		if _, err = probe.QueueDeclarePassive(queue, false, false, false, false, nil); err == nil {
			return probe.Close()
		}
		_, err = p.channel.QueueDeclare(queue, true, false, false, false, nil)
		return err
	})
	if err != nil {
		return fmt.Errorf("declare the queue %q for the messages that are set aside: %w; create it, or give the user the permission to configure it", queue, err)
	}
	return nil
}

// copy returns when the broker has stored a copy of a message in a queue. It waits for as long as the broker blocks
// publishers, because each attempt that it gave up could still arrive.
func (p *publisher) copy(ctx context.Context, r *Receipt, queue, reason string) error {
	return p.do(ctx, func() error {
		if r.stream != nil {
			defer context.AfterFunc(ctx, func() { r.from.end(context.Cause(ctx)) })()
			p.splicer.splice(r.stream)
		}
		confirmation, err := p.channel.PublishWithDeferredConfirmWithContext(ctx, "", queue, false, false, copyOf(&r.original, reason))
		if err != nil || confirmation.Wait() {
			return err
		}
		if p.channel.IsClosed() {
			return amqp.ErrClosed
		}
		return errors.New("the broker has refused the message, as a queue does at its length limit")
	})
}

// retryDelay is the time before the relay consumes again, after it could not copy a message. It doubles with each delivery,
// so that a quorum queue reaches its default limit of 20 only after days.
func retryDelay(d *amqp.Delivery) time.Duration {
	return time.Second<<min(deliveryCount(d), 20) - time.Second
}
