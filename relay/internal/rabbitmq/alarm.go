package rabbitmq

import (
	"context"
	"sync/atomic"

	"github.com/workpull/operator/internal/sleep"
)

// maxParked bounds the parked messages. With the window, it must fit into a prefetch count, which has 16 bits.
const maxParked = 10_000

// parking has the refused messages that cannot be copied, because the broker has a memory or disk alarm. Such an alarm
// may last until the queue is shorter, so the relay must go on with the messages behind them.
//
// A parked message stays unacknowledged, and only its tag is in memory. It is returned to its queue when the alarm ends.
type parking struct {
	tags  []uint64
	count atomic.Int64  // of tags, for other goroutines
	ended chan struct{} // is closed when the alarm has ended
}

func (p *parking) inUse() bool { return len(p.tags) > 0 }

// admits reports whether a message may be parked. That costs it a delivery, and the next alarm may begin before it is copied.
// So the relay keeps a message that nears its queue's delivery limit, although the others then wait.
func (p *parking) admits(r *Receipt) bool {
	return len(p.tags) < maxParked && deliveryCount(r.original) < renewalCount
}

// park takes a message out of the window. The limit applies to the others only after the next resize.
func (c *consumer) park(r *Receipt, config *Config) {
	p := &c.parked
	if !p.inUse() {
		config.Logger.Warn("the broker blocks publishers, so refused messages stay in their queue until its alarm ends")
		p.ended = make(chan struct{})
		go awaitEndOfAlarm(c.life, config, p.ended)
	}
	r.settled, p.tags = true, append(p.tags, r.original.DeliveryTag)
	p.count.Add(1)
	c.gate.release(r.original.DeliveryTag)
}

// returnParked returns the parked messages to their queue if the alarm has ended. A failure ends the connection, which does the same.
func (c *consumer) returnParked() {
	p := &c.parked
	select {
	case <-p.ended:
	default:
		return
	}
	tags := p.tags
	p.tags, p.ended = nil, nil
	p.count.Store(0)
	c.resize()
	for _, tag := range tags {
		c.endOn(c.channel.Nack(tag, false, true))
	}
}

// awaitEndOfAlarm closes ended when the broker lets the relay publish, unless ctx ends before.
func awaitEndOfAlarm(ctx context.Context, config *Config, ended chan<- struct{}) {
	for ctx.Err() == nil {
		p, err := openPublisher(ctx, config)
		if err == nil {
			err = p.rehearse(ctx, config.setAsideQueue())
			_ = p.close(ctx) // nothing depends on it
		}
		if err == nil {
			close(ended)
			return
		}
		_ = sleep.For(ctx, idleWait) // the loop ends with ctx
	}
}
