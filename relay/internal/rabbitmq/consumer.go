package rabbitmq

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/workpull/operator/relay/internal/broker"
)

// resizeWait bounds the wait for a new limit. The broker's answer can be behind messages at which the gate has stopped.
const resizeWait = 200 * time.Millisecond

// consumer receives the messages of a queue over one connection.
//
// The limit of a subscription cannot change. So a consumer has one subscription for a single message, and a second one
// for the rest of its limit, which it replaces. The first one lasts, because a queue may be deleted with its last subscription.
type consumer struct {
	*link
	gate     *gate
	queue    string
	opened   time.Time
	arrivals chan amqp.Delivery
	limit    int
	resizes  chan resize // has at most the latest one
}

type resize struct {
	limit int
	done  chan struct{}
}

func openConsumer(ctx context.Context, config *Config) (*consumer, error) {
	c := &consumer{queue: config.Queue, opened: time.Now(), arrivals: make(chan amqp.Delivery, broker.MaxWindow), limit: 1, resizes: make(chan resize, 1)}
	var err error
	c.link, err = dial(ctx, config.Address, "consumer", func(socket net.Conn) net.Conn {
		c.gate = newGate(socket, config.LargestMessage)
		return c.gate
	})
	if err != nil {
		return nil, err
	}
	canceled := c.channel.NotifyCancel(make(chan string, 2))
	go func() {
		for range canceled {
			c.end(errors.New("the broker has canceled the subscription, because the queue is deleted or unavailable"))
		}
	}()
	if err := c.do(ctx, func() error { return c.subscribe("workpull-relay", 1) }); err != nil {
		return nil, fmt.Errorf("consume from the queue %q: %w", c.queue, err)
	}
	go c.keepResizing()
	return c, nil
}

func (c *consumer) subscribe(tag string, limit int) error {
	if err := c.channel.Qos(limit, 0, false); err != nil {
		return err
	}
	deliveries, err := c.channel.Consume(c.queue, tag, false, false, false, false, nil)
	if err != nil {
		return err
	}
	go func() {
		for d := range deliveries {
			select {
			case c.arrivals <- d:
			case <-c.life.Done():
				return
			}
		}
	}()
	return nil
}

// setLimit waits briefly for the broker. A quorum queue counts a delivery that crosses the end of its subscription,
// so the change should be complete before the next acknowledgements cause deliveries.
func (c *consumer) setLimit(limit int) {
	if limit == c.limit {
		return
	}
	c.limit = limit
	select {
	case <-c.resizes:
	default:
	}
	r := resize{limit, make(chan struct{})}
	c.resizes <- r
	select {
	case <-r.done:
	case <-c.life.Done():
	case <-time.After(resizeWait):
	}
}

func (c *consumer) keepResizing() {
	tag := ""
	for n := 1; ; n++ {
		select {
		case <-c.life.Done():
			return
		case r := <-c.resizes:
			_ = c.do(c.life, func() (err error) { // an error ends the link
				if tag != "" {
					tag, err = "", c.channel.Cancel(tag, false)
				}
				if err != nil || r.limit == 1 {
					return err
				}
				tag = "workpull-relay-" + strconv.Itoa(n)
				return c.subscribe(tag, r.limit-1)
			})
			close(r.done)
		}
	}
}

// next waits for a message, and returns all that have arrived. It returns none if the connection or ctx has ended.
func (c *consumer) next(ctx context.Context, wait time.Duration) (batch []*delivery) {
	select {
	case d := <-c.arrivals:
		batch = append(batch, c.convert(d))
	case <-time.After(wait):
	case <-c.life.Done():
	case <-ctx.Done():
	}
	for range len(c.arrivals) {
		batch = append(batch, c.convert(<-c.arrivals))
	}
	if !c.alive() {
		return nil
	}
	return batch
}

func (c *consumer) convert(d amqp.Delivery) *delivery {
	r := &Receipt{from: c, original: d, stream: c.gate.streamOf(d.DeliveryTag)}
	converted := &delivery{Message: messageOf(&d), Repeated: d.Redelivered, Receipt: r}
	if r.stream != nil {
		converted.Message.Flaw = broker.TooLarge(r.stream.size, c.gate.largest)
	}
	return converted
}

// Receipt is a broker.Receipt.
type Receipt struct {
	from     *consumer
	original amqp.Delivery
	stream   *stream // the body, if it is too large for memory
	settled  bool
}

// Held implements broker.Receipt.
func (r *Receipt) Held() bool { return !r.settled && r.from.alive() }

// acknowledge removes the message from its queue. A failure ends the connection, and the message comes again.
func (r *Receipt) acknowledge() {
	if err := r.original.Ack(false); err != nil && !errors.Is(err, amqp.ErrClosed) { // otherwise the link learns the cause
		r.from.end(err)
	}
	r.settled = true
	r.from.gate.release(r.original.DeliveryTag)
}
