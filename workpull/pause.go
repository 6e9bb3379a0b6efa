package workpull

import (
	"context"
	"time"

	"github.com/tochemey/goakt/v3/actor"
)

// Pause stops a worker endpoint from taking jobs until Resume. Its buffered jobs are requeued,
// and its running job continues. Unlike Drain, Pause does not wait for that job or for the
// producer. The producer lists a paused endpoint as draining and unavailable.
func Pause(ctx context.Context, worker *actor.PID) error { return setPause(ctx, worker, true) }

// Resume lets a paused worker endpoint take jobs again, once its running job has ended.
// It does not undo Drain.
func Resume(ctx context.Context, worker *actor.PID) error { return setPause(ctx, worker, false) }

func setPause(ctx context.Context, worker *actor.PID, on bool) error {
	done := make(chan struct{})
	_, err := ask(ctx, worker, workerRole, &pause{on: on, done: done}, done)
	return err
}

func (c *consumerController) pause(now time.Duration, m *pause) {
	defer close(m.done)
	if c.paused = m.on; !c.paused {
		c.resume(now)
	} else if !c.leaving {
		c.core.Pause(now)
	}
}

// resume registers a drained endpoint again, unless it is paused, leaving or suspended.
func (c *consumerController) resume(now time.Duration) {
	if !c.drained || c.paused || c.leaving || c.suspended {
		return
	}
	c.drained, c.incarnation = false, randomName()
	c.node.enter(companion{pid: c.self, endpoint: c.endpoint, incarnation: c.incarnation})
	c.core.Resume(now, c.incarnation)
}
