package workpull

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// FailedAttempt is one failed run of a job. If it was not charged, the next run has the same number.
type FailedAttempt = job.Failure

// DeadLetter is a job that is out of attempts, or that a worker answered with Dead.
type DeadLetter struct {
	MessageID string
	// StoreSequence is the number that Stored carried.
	StoreSequence uint64
	// Attempts counts those that were charged, Interruptions those that were
	// cut short by a lost node or a worker that had to leave.
	Attempts, Interruptions int
	// History has the last 32 failed runs.
	History []FailedAttempt
	// TypeURL and Payload are the job as it was produced. Payload must not be
	// changed.
	TypeURL string
	Payload []byte
}

// maxDeadLetters bounds one answer of DeadLetters.
const maxDeadLetters = 10_000

func (n *node) deadLetter(j *core.Job) DeadLetter {
	return DeadLetter{
		MessageID: j.ID, StoreSequence: j.StoreSequence, Attempts: int(j.Attempt - 1), Interruptions: int(j.Interruptions()),
		History: core.DescribeFailures(n.origin, j.Failures()), TypeURL: j.Body().TypeURL, Payload: j.Body().Value,
	}
}

// reportDead logs and publishes a new dead letter. If its payload was freed, it reads that from the queue
// first. It does not under a memory limit, because any number of jobs can die at once.
func (c *producerController) reportDead(j *core.Job) {
	n, e := c.node, c.endpoint
	letter := n.deadLetter(j)
	attempts := "attempts"
	if letter.Attempts == 1 {
		attempts = "attempt"
	}
	n.system.Logger().Warnf("%s: job %s is a dead letter after %d %s", e.spec.name, j.ID, letter.Attempts, attempts) // a reason may hold a secret
	if letter.TypeURL != "" || e.spec.memoryLimit != 0 {
		n.events.publishDead(DeadLettered{endpoint: e.spec.name, job: letter})
		return
	}
	ctx, epoch := c.queueCtx, QueueEpoch{c.core.Epoch()}
	go func() {
		ctx, cancel := context.WithTimeout(ctx, queueTimeout)
		defer cancel()
		if payload, err := stored(ctx, e.spec.store, epoch, letter.MessageID); err == nil {
			letter.TypeURL, letter.Payload = payload.TypeURL, payload.Value
		}
		n.events.publishDead(DeadLettered{endpoint: e.spec.name, job: letter})
	}()
}

// order carries a command out on the turn of a producer endpoint's controller.
func order(ctx context.Context, producer *actor.PID, do func(p *core.Producer, now time.Duration)) error {
	return send(ctx, producer, &command{do: func(p *core.Producer, now time.Duration) bool { do(p, now); return true }})
}

// orderUntil repeats a command after each turn of the controller, until the command
// returns true or ctx ends.
func orderUntil(ctx context.Context, producer *actor.PID, do func(p *core.Producer, now time.Duration) (over bool)) error {
	return send(ctx, producer, &command{do: do, gone: ctx.Done()})
}

// send returns when the command is done.
func send(ctx context.Context, producer *actor.PID, c *command) error {
	c.done = make(chan struct{})
	_, err := ask(ctx, producer, producerRole, c, c.done)
	return err
}

// DeadLetters lists the dead letters of a producer endpoint, the oldest first,
// at most limit or 10,000.
func DeadLetters(ctx context.Context, producer *actor.PID, limit int) ([]DeadLetter, error) {
	letters, epoch, err := deadLetters(ctx, producer, limit)
	if err == nil {
		e, _ := endpointOf(producer)
		letters, err = e.node.queueClient(e.spec).withPayloads(ctx, epoch, letters)
	}
	if err != nil {
		return nil, fmt.Errorf("list dead letters: %w", err)
	}
	return letters, nil
}

// DeadLetterHistories lists them as DeadLetters does, but reads no payload from the
// queue: TypeURL and Payload are empty where they were left with it.
func DeadLetterHistories(ctx context.Context, producer *actor.PID, limit int) ([]DeadLetter, error) {
	letters, _, err := deadLetters(ctx, producer, limit)
	if err != nil {
		return nil, fmt.Errorf("list dead letters: %w", err)
	}
	return letters, nil
}

// deadLetters lists those that the controller holds, of which epoch.
func deadLetters(ctx context.Context, producer *actor.PID, limit int) ([]DeadLetter, uint64, error) {
	e, ok := endpointOf(producer)
	if !ok {
		return nil, 0, ErrNotEndpoint
	}
	var letters []DeadLetter
	var epoch uint64
	var paged pagedJobs
	err := order(ctx, producer, func(p *core.Producer, _ time.Duration) {
		jobs := p.DeadLetters(max(0, min(limit, maxDeadLetters)))
		list := make([]DeadLetter, len(jobs))
		for i, j := range jobs {
			list[i] = e.node.deadLetter(j)
			paged.note(i, j)
		}
		letters, epoch = list, p.Epoch()
	})
	if err != nil { // the order may still be under way
		return nil, 0, err
	}
	gone, err := paged.read(ctx, producer, nil, func(i int, failures []FailedAttempt) { letters[i].History = failures })
	for _, j := range gone { // they are no longer dead
		letters[j.index] = DeadLetter{}
	}
	return slices.DeleteFunc(letters, func(d DeadLetter) bool { return d.MessageID == "" }), epoch, err
}

// Redrive puts a dead, delayed or scheduled job at the end of the backlog. A dead letter gets all its
// attempts again. Redrive returns ErrNoDeadLetter when there is no such job, or it has expired. With a
// durable queue it returns when the queue has stored the change, so that no restart
// undoes it. When ctx ends first, the change may still be made.
//
// With WithReliablePagedFailures, more dead letters fit the memory than redriven jobs. Redrive waits while there is no room.
func Redrive(ctx context.Context, producer *actor.PID, messageID string) error {
	return orderDead(ctx, "redrive", producer, &deadOrder{id: messageID, stays: true})
}

// RetryFailed ends the wait of every job that has failed and has an attempt left. Call it when new code has replaced the
// workers. Snoozed, scheduled and dead jobs do not change. It does not wait for a durable queue to store the change.
func RetryFailed(ctx context.Context, producer *actor.PID) error {
	err := orderUntil(ctx, producer, func(p *core.Producer, now time.Duration) (over bool) {
		if loading(producer, p) {
			return false
		}
		p.RetryFailed(now)
		return true
	})
	if err != nil {
		return fmt.Errorf("retry failed jobs: %w", err)
	}
	return nil
}

// Drop forgets a dead letter. It returns ErrNoDeadLetter when there is none
// under that id. Like Redrive it returns when the queue has stored the change.
func Drop(ctx context.Context, producer *actor.PID, messageID string) error {
	return orderDead(ctx, "drop", producer, &deadOrder{id: messageID})
}

// loading reports whether a controller does not know yet what its queue holds.
func loading(producer *actor.PID, p *core.Producer) bool {
	e, _ := endpointOf(producer)
	return e.spec.producer.Durable && p.Epoch() == 0
}

// orderDead redrives or drops a dead letter, and returns when the queue has that.
func orderDead(ctx context.Context, what string, producer *actor.PID, o *deadOrder) error {
	changed, err := changeAll(ctx, producer, []change{o})
	if err == nil && changed == 0 {
		err = ErrNoDeadLetter
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", what, o.id, err)
	}
	return nil
}

// deadOrder is the change that redrives or drops a dead letter.
type deadOrder struct {
	id      string
	session uint64
	stays   bool // a job that was redriven stays, and one that was dropped does not
	begun   bool
}

func (o *deadOrder) give(p *core.Producer, now time.Duration) (found bool) {
	if o.begun, o.session = true, p.Session(); o.stays {
		return p.Redrive(now, o.id)
	}
	return p.Drop(now, o.id)
}

func (o *deadOrder) advance(p *core.Producer, now time.Duration) changeState {
	if !o.begun {
		if o.stays && p.LacksMemoryToRedrive(o.id) {
			return changeLacksMemory
		}
		if !o.give(p, now) {
			return changeRefused
		}
	}
	switch {
	case !p.Kept(o.id):
		return changePending
	case o.session == p.Session():
		return changeMade
	// The controller began anew with what the queue had. If the queue did not hear of
	// the order, the job is a dead letter again, or will be one, and the order is
	// repeated.
	case o.give(p, now):
		return changePending
	case o.stays || p.Job(o.id) == nil:
		return changeMade
	}
	return changeRefused
}

// obey carries out the commands that are not over, and forgets those that are now.
func (c *producerController) obey(now time.Duration) {
	if len(c.commands) == 0 {
		return
	}
	c.commands = slices.DeleteFunc(c.commands, func(m *command) bool {
		select {
		case <-m.gone:
			return true
		default:
		}
		over := m.do(c.core, now)
		if over {
			c.reportBacklog(false) // the caller may submit a job next
			close(m.done)
		}
		return over
	})
	c.carryOut(now)
}
