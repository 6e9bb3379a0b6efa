package worker

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/growstack"
	"github.com/workpull/operator/runtime/internal/attempt"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// endpoint is a worker endpoint: one job at a time. The handler runs beside
// the actor, which stays free to answer, and tells it when it has returned.
type endpoint struct {
	*process
	handler Handler

	// Of the actor's own turns; they outlive a restart, as the handler does.
	runs    uint64
	current *task
	next    *delivery // came while another job runs

	// jobs is the context of all jobs until one is canceled. It does not end with each job,
	// because a handler may keep it, for example in a connection.
	jobs      context.Context
	cancelJob context.CancelCauseFunc
}

// delivery is a job and the controller that waits for its outcome.
type delivery struct {
	*workpull.Delivery
	from *actor.PID
}

// task is a handler at work.
type task struct {
	number   uint64
	job      delivery
	begun    time.Time
	canceled bool
	deadline time.Time       // zero without a time-out
	returned chan struct{}   // of a task that is canceled or has a deadline; closed when Finished has come
	watched  sync.Once       // awaitStop runs once
	err      error           // valid once Finished has come
	result   *attempt.Result // valid once Finished has come, if err is nil; a hung handler writes it later
	progress progressReporter
	log      *attempt.Log

	// Only the first call of each has an effect. A hung handler gets both before it returns.
	uncount func()      // takes the task out of the gate's running jobs
	finish  func(error) // sets err, and sends Finished
}

var _ actor.Actor = (*endpoint)(nil)

// PreStart has nothing to do.
func (e *endpoint) PreStart(*actor.Context) error { return nil }

// PostStop has nothing to do.
func (e *endpoint) PostStop(*actor.Context) error { return nil }

// Receive handles deliveries, cancellations and the ends of handlers.
func (e *endpoint) Receive(ctx *actor.ReceiveContext) {
	switch m := ctx.Message().(type) {
	case *workpull.Delivery:
		if m.IsAuthorizedFor(ctx.Self(), ctx.Sender()) {
			e.deliver(ctx, delivery{Delivery: m, from: ctx.Sender()})
		}
	case *workpull.Canceled:
		if m.IsAuthorizedFor(ctx.Self(), ctx.Sender()) {
			e.cancel(ctx, m.MessageID())
		}
	case *jobpb.Finished:
		e.finished(ctx, m.GetRun())
	}
}

// deliver starts a job, unless a handler still runs: then it is the same job,
// told again, or one of a new binding, which waits.
func (e *endpoint) deliver(ctx *actor.ReceiveContext, d delivery) {
	switch {
	case e.current == nil:
		e.start(ctx, d)
	case e.current.job.MessageID() == d.MessageID() && e.current.job.Attempt() == d.Attempt():
		e.current.job = d
	default:
		e.next = &d
	}
}

func (e *endpoint) start(ctx *actor.ReceiveContext, d delivery) {
	e.runs++
	if e.jobs == nil || e.jobs.Err() != nil {
		e.jobs, e.cancelJob = context.WithCancelCause(e.handlers)
	}
	job, r := e.jobs, &task{number: e.runs, job: d, begun: time.Now(), log: new(attempt.Log)}
	e.current = r
	e.metrics.running.Inc()
	self := ctx.Self()
	e.gate.running.Add(1)
	r.uncount = sync.OnceFunc(func() { e.gate.running.Add(-1) })
	var once sync.Once
	r.finish = func(result error) {
		once.Do(func() {
			r.uncount()
			r.err = e.secrets.Error(result)
			// The mailbox orders this write before the actor's read.
			err := actor.Tell(context.WithoutCancel(e.handlers), self, &jobpb.Finished{Run: r.number})
			if interrupted := r.err != nil && e.handlers.Err() != nil; err != nil && !interrupted {
				e.logger.Error("handler returned after its worker endpoint stopped; the result is discarded", "id", d.MessageID(), "error", err)
			}
		})
	}
	var timed bool
	if r.deadline, timed = d.Deadline(); timed {
		r.returned = make(chan struct{})
	}
	go func() {
		growstack.Now()
		r.finish(e.run(job, r, d))
	}()
}

// run calls the handler. At the task's deadline, the context ends and watchStop begins.
func (e *endpoint) run(ctx context.Context, r *task, d delivery) error {
	if !r.deadline.IsZero() {
		var release context.CancelFunc
		ctx, release = context.WithDeadline(ctx, r.deadline)
		defer release()
		defer time.AfterFunc(time.Until(r.deadline), func() { e.watchStop(d.MessageID(), "timed out", r) }).Stop()
	}
	return e.call(ctx, r, d)
}

// cancel ends the context of a running job. A job that waits for another handler is answered at once.
func (e *endpoint) cancel(ctx *actor.ReceiveContext, id string) {
	switch {
	case e.next != nil && e.next.MessageID() == id:
		if reply, err := stopped(e.next.Delivery, ""); err == nil {
			ctx.Tell(e.next.from, reply)
			e.next = nil
		}
	case e.current != nil && e.current.job.MessageID() == id && !e.current.canceled:
		e.current.canceled = true
		if e.current.returned == nil {
			e.current.returned = make(chan struct{})
		}
		e.cancelJob(ErrCanceled)
		e.watchStop(id, "was canceled", e.current)
	}
}

// call runs the handler; a panic becomes an error.
func (e *endpoint) call(ctx context.Context, r *task, d delivery) (err error) {
	payload, ok := d.Payload().(*jobpb.Job)
	if !ok {
		return fmt.Errorf("unexpected payload type %s, wanted %s", name(d.Payload()), name(&jobpb.Job{}))
	}
	r.progress = progressReporter{e.process, d.Delivery}
	c := &attempt.Context{
		Context: ctx, Epoch: d.QueueEpoch(), Token: d.AttemptToken(), Draining: e.draining, ResultLimit: d.ResultLimit(),
		TraceParent: payload.GetTraceParent(), TraceState: payload.GetTraceState(), Progress: &r.progress, LastAttempt: d.LastAttempt(),
		Attempt: d.Attempt(), Log: r.log,
	}
	job := &Job{
		ID: d.MessageID(), Attempt: d.Attempt(),
		Body: payload.GetBody(), ContentType: payload.GetContentType(), Header: payload.GetHeader(), After: payload.GetAfter(), Tag: payload.GetTag(),
		Group: payload.GetGroup(),
	}
	if saved := d.Checkpoint(); saved != "" {
		job.Checkpoint = []byte(saved)
	}
	if at := payload.GetSubmittedMillis(); at != 0 {
		job.Submitted = time.UnixMilli(at).UTC()
	} else {
		job.Submitted = job.Due()
	}
	c.Job.ID, c.Job.Tag, c.Job.After = job.ID, job.Tag, job.After
	r.result, err = c.Call(e.logger, e.secrets, job.ID, job.Attempt, func() error { return e.handler(c, job) })
	return err
}

func name(m proto.Message) string {
	if m == nil {
		return "nil"
	}
	return string(m.ProtoReflect().Descriptor().FullName())
}

// finished tells the controller the outcome and starts what waits.
func (e *endpoint) finished(ctx *actor.ReceiveContext, number uint64) {
	r := e.current
	if r == nil || r.number != number {
		return
	}
	e.current = nil
	if r.returned != nil {
		close(r.returned)
	}
	e.metrics.running.Dec()
	outcome, reply, err := e.outcome(r)
	took := time.Since(r.begun)
	switch {
	case err != nil:
		e.logger.Error("failed to report the job's result", "id", r.job.MessageID(), "error", err)
	case reply != nil:
		ctx.Tell(r.job.from, reply)
	}
	// A job is counted only once the controller has its outcome.
	e.metrics.seconds.WithLabelValues(outcome).Observe(took.Seconds())
	if next := e.next; next != nil {
		e.next = nil
		e.start(ctx, *next)
	}
}
