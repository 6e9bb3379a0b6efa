package rabbitmq

import (
	"context"
	"net"
	"sync"

	"github.com/workpull/operator/relay/internal/relay"
)

// counter has a connection of its own, because the consumer's may be closed, or stopped at a message.
type counter struct {
	mu   sync.Mutex
	link *link
}

// count returns the messages that wait for a consumer, and those that are set aside.
func (c *counter) count(ctx context.Context, config *Config) (counts relay.Counts, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ctx, cancel := withAnswerTimeout(ctx)
	defer cancel()
	if !c.link.alive() {
		if c.link, err = dial(ctx, config.Address, "counter", func(socket net.Conn) net.Conn { return socket }); err != nil {
			return counts, err
		}
	}
	if counts.Waiting, err = c.link.inspect(ctx, config.Queue); counts.Waiting == nil {
		return counts, err
	}
	if counts.SetAside, err = c.link.inspect(ctx, config.setAsideQueue()); err == nil && counts.SetAside == nil {
		counts.SetAside = new(int64) // a user may delete that queue, and the relay creates it again when it is needed
	}
	return counts, err
}

func (c *counter) close(ctx context.Context) {
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = c.link.close(ctx) // nothing depends on it
}
