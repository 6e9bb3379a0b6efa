package rabbitmq

import (
	"errors"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// The pause between two subscriptions in an outage doubles from firstOutagePause up to longestOutagePause.
const firstOutagePause, longestOutagePause = time.Minute, 16 * time.Minute

var errNoMajority = errors.New("the broker has not confirmed the subscription; check that a majority of the queue's nodes is running")

// outage spaces the attempts to subscribe to a quorum queue that has lost its majority. Such a queue stores each attempt,
// and delivers a message to it when the majority is back. So twenty attempts would make it discard that message.
//
// The queue's counts cannot change without a majority. If they do, the pause ends at once.
type outage struct {
	err    error // of the last attempt, or nil without an outage
	counts amqp.Queue
	pause  time.Duration
	until  time.Time
}

// check returns the outage's error unless the relay may subscribe to a queue with these counts.
func (o *outage) check(counts amqp.Queue) error {
	if counts == o.counts && time.Now().Before(o.until) {
		return o.err
	}
	return nil
}

// record notes the result of an attempt, and the counts from before it.
func (o *outage) record(counts amqp.Queue, err error) {
	if err == nil {
		*o = outage{}
	} else if errors.Is(err, errNoMajority) {
		pause := min(max(2*o.pause, firstOutagePause), longestOutagePause)
		*o = outage{err: err, counts: counts, pause: pause, until: time.Now().Add(pause)}
	}
}
