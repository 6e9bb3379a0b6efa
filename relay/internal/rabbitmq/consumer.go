package rabbitmq

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/workpull/operator/relay/internal/broker"
)

// resizeWait bounds the wait for a new limit.
const resizeWait = 2 * time.Second

// consumer receives the messages of a queue over one connection.
//
// The limit of a subscription cannot change, so a consumer replaces its subscription. It starts the new one before it
// cancels the old one, for two reasons. An auto-delete queue is deleted with its last subscription. And a message that is
// on its way to a canceled subscription uses up a delivery. The wait for the new subscription lets those arrive first.
//
// A classic queue of RabbitMQ 3 can crash when its single active consumer cancels. So with such a queue, a consumer keeps
// its subscription and changes the limit of its channel. Quorum queues refuse that limit, and RabbitMQ 4 deprecates it.
type consumer struct {
	*link
	gate     *gate
	queue    string
	opened   time.Time
	arrivals chan *amqp.Delivery
	limit    int
	resizes  chan resize // has only the latest request
	// limitsChannel is set if the limit is that of the channel.
	limitsChannel bool
	// resizing is the start of the change that is in progress, or nil.
	resizing atomic.Pointer[time.Time]
	parked   parking
}

// resize is a request to change the limit. done is closed when the attempt has ended.
type resize struct {
	limit int
	done  chan struct{}
}

func openConsumer(ctx context.Context, config *Config) (*consumer, error) {
	c, err := tryConsumer(ctx, config, true)
	if isRefusal(err, amqp.NotImplemented) { // the queue is not a classic one
		return tryConsumer(ctx, config, false)
	}
	return c, err
}

func tryConsumer(ctx context.Context, config *Config, mayBeClassic bool) (*consumer, error) {
	c := &consumer{queue: config.Queue, opened: time.Now(), arrivals: make(chan *amqp.Delivery, broker.MaxWindow), limit: 1, resizes: make(chan resize, 1)}
	var err error
	c.link, err = dial(ctx, config.Address, "consumer", func(socket net.Conn) net.Conn {
		c.gate = newGate(socket, config.LargestMessage)
		return c.gate
	})
	if err != nil {
		return nil, err
	}
	c.gate.setFrameSize(c.connection.Config.FrameSize)
	c.limitsChannel = mayBeClassic && c.isVersion3()
	canceled := c.channel.NotifyCancel(make(chan string, 2))
	go func() {
		for range canceled {
			c.end(errors.New("the broker has canceled the subscription, because the queue is deleted or unavailable, or a message was held for its consumer timeout"))
		}
	}()
	err = c.do(ctx, func() error { return c.subscribe(tagOf(0), 1) })
	if isRefusal(err, amqp.PreconditionFailed) && strings.Contains(err.Error(), "'x-priority'") {
		return nil, fmt.Errorf("the queue %q is a stream, from which the relay cannot remove messages; wanted a classic or quorum queue", c.queue)
	}
	if isRefusal(err, amqp.InternalError) && strings.Contains(err.Error(), "quorum queue") { // the rest of the text varies
		err = errNoMajority
	}
	if err != nil {
		return nil, fmt.Errorf("consume from the queue %q: %w", c.queue, err)
	}
	go c.keepResizing()
	return c, nil
}

func tagOf(subscription int) string { return "workpull-relay-" + strconv.Itoa(subscription) }

func (c *consumer) subscribe(tag string, limit int) error {
	if err := c.channel.Qos(limit, 0, c.limitsChannel); err != nil {
		return err
	}
	// The priority is the default one. A stream refuses it, and AMQP has no other way to learn a queue's type.
	deliveries, err := c.channel.Consume(c.queue, tag, false, false, false, false, amqp.Table{"x-priority": int32(0)})
	if err != nil {
		return err
	}
	go func() {
		for d := range deliveries {
			select {
			case c.arrivals <- &d:
			case <-c.life.Done():
				return
			}
		}
	}()
	return nil
}

func (c *consumer) setLimit(limit int) {
	if limit != c.limit {
		c.limit = limit
		c.resize()
	}
}

// resize applies the limit to the messages that are not parked. It waits for the broker, so that the next acknowledgements cause
// no deliveries to the old subscription. It does not wait if the broker's answer is behind a message at which the gate has stopped.
func (c *consumer) resize() {
	limit := c.limit
	if c.limitsChannel { // otherwise the parked messages stay with the old subscription
		limit += len(c.parked.tags)
	}
	select {
	case <-c.resizes:
	default:
	}
	r := resize{limit, make(chan struct{})}
	c.resizes <- r
	select {
	case <-r.done:
	case <-c.gate.stopped():
	case <-c.life.Done():
	case <-time.After(resizeWait):
	}
}

func (c *consumer) keepResizing() {
	for old := 0; ; old++ {
		select {
		case <-c.life.Done():
			return
		case r := <-c.resizes:
			c.resizing.Store(new(time.Now()))
			_ = c.do(c.life, func() error { return c.change(old, r.limit) }) // an error ends the link
			c.resizing.Store(nil)
			close(r.done)
		}
	}
}

func (c *consumer) change(old, limit int) error {
	if c.limitsChannel {
		return c.channel.Qos(limit, 0, true)
	}
	if err := c.subscribe(tagOf(old+1), limit); err != nil {
		return err
	}
	return c.channel.Cancel(tagOf(old), false)
}

// next waits for a message, and returns all that have arrived. It returns none if the connection or ctx has ended.
func (c *consumer) next(ctx context.Context, wait time.Duration) (batch []*delivery) {
	select {
	case d := <-c.arrivals:
		batch = append(batch, c.convert(d))
	case <-c.parked.ended: // the next alarm may begin soon
		c.returnParked()
	case <-time.After(wait):
		// If the queue's leader has fallen silent, the channel would wait a minute for it. A new one reaches the next leader.
		if start := c.resizing.Load(); start != nil && time.Since(*start) > answerTimeout && c.gate.unsettled() == 0 {
			c.end(errNoAnswer)
		}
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

func (c *consumer) convert(d *amqp.Delivery) *delivery {
	admitted := c.gate.admissionOf(d.DeliveryTag)
	converted := &delivery{Message: messageOf(d), Repeated: d.Redelivered, Receipt: &Receipt{from: c, original: d, stream: admitted.stream}}
	converted.Message.Flaw = admitted.flaw
	return converted
}

// acknowledge removes messages from the queue. One frame covers all those before the oldest unsettled message.
// A failure ends the connection, and the messages come again.
func (c *consumer) acknowledge(receipts ...*Receipt) {
	tags := make([]uint64, len(receipts))
	for i, r := range receipts {
		r.settled, tags[i] = true, r.original.DeliveryTag
	}
	slices.Sort(tags)
	leading, _ := slices.BinarySearch(tags, c.gate.release(tags...))
	if c.parked.inUse() { // that frame would cover them too
		leading = 0
	}
	for i := max(leading-1, 0); i < len(tags); i++ {
		c.endOn(c.channel.Ack(tags[i], i < leading))
	}
}

func (c *consumer) endOn(err error) {
	if err != nil && !errors.Is(err, amqp.ErrClosed) { // otherwise the link learns the cause
		c.end(err)
	}
}

// Receipt is a broker.Receipt.
type Receipt struct {
	from     *consumer
	original *amqp.Delivery
	stream   *stream // the body, if it is too large for memory
	settled  bool
	// unrenewable is set after an attempt to publish the message again has failed.
	unrenewable bool
}

// Held implements broker.Receipt.
func (r *Receipt) Held() bool { return !r.settled && r.from.alive() }
