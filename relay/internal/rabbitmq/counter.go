package rabbitmq

import (
	"context"
	"net"
	"sync"
	"sync/atomic"

	"github.com/workpull/operator/relay/internal/relay"
)

// counter has a connection of its own, because the consumer's may be closed, or stopped at a message.
type counter struct {
	mu   sync.Mutex
	link *link
	// owed is set if, by the last count, an idle consumer should not be idle: the queue does not know of it, or has
	// messages and no other consumer. With other consumers, the queue may prefer one of those.
	owed atomic.Bool
}

// count returns the messages that wait for a consumer, and those that are set aside.
func (c *counter) count(ctx context.Context, config *Config) (counts relay.Counts, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.link.alive() {
		if c.link, err = dial(ctx, config.Address, "counter", func(socket net.Conn) net.Conn { return socket }); err != nil {
			c.owed.Store(false)
			return counts, err
		}
	}
	source, err := c.link.inspect(ctx, config.Queue)
	c.owed.Store(source != nil && (source.Consumers == 0 || source.Consumers == 1 && source.Messages > 0))
	if source == nil || source.Messages+source.Consumers == 0 { // RabbitMQ reports zeros for a quorum queue without a leader
		return counts, err
	}
	counts.Waiting = new(int64(source.Messages))
	aside, err := c.link.inspect(ctx, config.setAsideQueue())
	if aside != nil {
		counts.SetAside = new(int64(aside.Messages))
	} else if err == nil {
		counts.SetAside = new(int64) // a user may delete that queue, and the relay creates it again when it is needed
	}
	return counts, err
}

func (c *counter) close(ctx context.Context) {
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = c.link.close(ctx) // nothing depends on it
}
