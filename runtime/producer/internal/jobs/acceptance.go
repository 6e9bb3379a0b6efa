package jobs

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/jobid"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// Request names a submitted job.
type Request struct {
	// ID is the client's id for the job. If it is empty, the service generates one.
	ID string
	// Arrived is when the request reached the producer.
	Arrived time.Time
}

// Job is a job as its client sent it, without the id.
type Job struct {
	Payload *jobpb.Job
	Options job.Options
	// Child is true if a handler has submitted the job.
	Child bool
}

// Receipt says that a job is accepted. With a durable queue, the job is stored.
type Receipt struct {
	ID    string
	State job.State
	// Duplicate is nil if the submission has created the job.
	Duplicate *Duplicate
}

// Submit returns when a job is accepted or refused. It does not wait for room in the backlog.
//
// It calls read for the job, unless the job is refused whatever it contains. It returns an error of read as it is,
// unless the id is that of a finished job: that job's outcome matters more to the client.
func (s *Service) Submit(ctx context.Context, r Request, read func() (Job, error)) (Receipt, error) {
	t := ticket{Request: r}
	if s.acceptor.begin(ctx, &t, read, nil); t.entry != nil {
		s.acceptor.wait(ctx, &t)
	}
	return s.acceptor.finish(ctx, &t, nil)
}

// acceptor has the rules of acceptance. Each job, alone or in a batch, passes begin, then wait if begin has put it
// into the inbox, and then finish. A job gets a receipt only if it is stored, and a final refusal only if it does not run.
type acceptor struct {
	config       *Config
	timeouts     *Timeouts
	availability *Availability
	inbox        *inbox
	history      *workpull.History
	verifier     *verifier
	bodies       Downloads

	seed       maphash.Seed // of the digests of bodies
	maxPending atomic.Int64
}

// ticket follows one job through the acceptor.
type ticket struct {
	Request
	own submission // the job that was read; its Payload is nil if there is none

	// These are set when the job is given to the inbox.
	entry     *submission     // a copy of own, or the submission of an earlier request with the same id
	joined    bool            // entry is that of an earlier request
	queueFull <-chan struct{} // closed when the queue has no room
	deadline  time.Time

	// One of these is set unless the job is accepted as a new one.
	original *job.Info // the earlier job with the same id
	refusal  error

	onlyIfNew bool // the refusal does not apply if the controller has a job with the id
}

func (t *ticket) noRoom() bool {
	return t.entry != nil && isClosed(t.entry.settled) && errors.Is(t.entry.err, admission.ErrNoRoom)
}

// begin checks a job, and gives it to the inbox if it passes. It reports whether the job is valid and its id is not
// in the history. The sequence is nil for a single job.
func (a *acceptor) begin(ctx context.Context, t *ticket, read func() (Job, error), in *sequence) (isNew bool) {
	if finished, ok := a.history.Lookup(t.ID); ok {
		t.original = new(finished)
	} else if t.refusal = a.availability.Check(); t.refusal != nil {
		return false
	}
	j, err := read()
	if err == nil {
		t.own = a.newSubmission(t.ID, j)
	}
	if t.original != nil {
		return false
	}
	if t.refusal = err; err != nil {
		return false
	}
	switch late := joboption.CheckDeadline(j.Options, t.own.received); {
	case in != nil && in.halted != nil:
		t.refusal = in.halted
	case late != nil: // a repeated request can fail this check although its job was accepted
		t.refusal, t.onlyIfNew = refuse(Invalid, late.Error(), joboption.WantedDeadline), true
	default:
		a.enqueue(ctx, t, in)
	}
	return true
}

// newSubmission replaces an empty id by a generated one.
func (a *acceptor) newSubmission(id string, j Job) submission {
	now := time.Now()
	if id == "" {
		id = jobid.New(now)
	}
	digest := maphash.Bytes(a.seed, j.Payload.GetBody()) | 1 // 0 means that a job has none
	return submission{id: id, Job: j, digest: digest, received: now}
}

// enqueue gives a job to the inbox. It may be repeated for a job that found no room.
func (a *acceptor) enqueue(ctx context.Context, t *ticket, in *sequence) {
	var refused refusedKinds
	if in != nil {
		refused = in.refused
	}
	own := t.own
	t.queueFull, t.deadline = a.config.Health.nextFull(), time.Now().Add(a.timeouts.Accept)
	t.entry = a.inbox.submit(&own, refused)
	if t.joined = t.entry != &own; t.joined || t.noRoom() || !a.inbox.takeWake() {
		return
	}
	if err := a.config.Controller.Wake(ctx); err != nil {
		a.inbox.missWake()
		a.config.Logger.Error("failed to notify the dispatcher of a new job", "error", err)
	}
}

// wait returns when the inbox has settled a job, or when the job cannot be accepted in time.
func (a *acceptor) wait(ctx context.Context, t *ticket) {
	if isClosed(t.entry.settled) {
		return
	}
	select {
	case <-t.entry.settled:
	case <-t.queueFull:
	case <-time.After(time.Until(t.deadline)):
	case <-ctx.Done():
	case <-a.availability.Context().Done():
	}
	a.inbox.leave(t.entry)
}

// finish returns the outcome of a job. The sequence is nil for a single job.
func (a *acceptor) finish(ctx context.Context, t *ticket, in *sequence) (Receipt, error) {
	if t.entry != nil {
		a.noteInboxResult(ctx, t, in)
	}
	if t.onlyIfNew && t.ID != "" {
		a.findOriginal(ctx, t, in)
	}
	switch {
	case t.original != nil:
		return a.answerDuplicate(ctx, t, in)
	case t.refusal != nil:
		return Receipt{}, t.refusal
	}
	return Receipt{ID: t.entry.id, State: t.entry.state()}, nil
}

// noteInboxResult records in a ticket what has become of its entry.
func (a *acceptor) noteInboxResult(ctx context.Context, t *ticket, in *sequence) {
	switch s := t.entry; {
	case !isClosed(s.settled):
		t.refusal = a.notStored(s.id, nil)
	case in != nil && in.halted != nil && t.noRoom():
		t.refusal = in.halted
	case s.err != nil:
		t.refusal = a.notStored(s.id, s.err)
		// The other jobs of a combined batch must not wait for a lookup.
		t.onlyIfNew = causeOf(t.refusal) == Full && (in == nil || !in.combined || !t.noRoom())
	case s.original != nil:
		t.original = a.withDropTime(ctx, s.original, in)
	case t.joined:
		t.original = &job.Info{ID: s.id, State: s.state(), Digest: s.digest, Options: s.Options}
	}
}

// notStored returns the refusal of a job that the inbox has settled with an error, or has not settled.
func (a *acceptor) notStored(id string, err error) error {
	_, unencodable := errors.AsType[*workpull.MessageError](err)
	switch {
	case errors.Is(err, admission.ErrNoMemory):
		memory := a.config.Budget
		return refuse(Full, fmt.Sprintf("unfinished and dead jobs have used up their %d MiB of the producer's memory limit of %d MiB", memory.Jobs>>20, memory.Limit>>20),
			"a retry when some have run, fewer dead jobs, or a higher memory limit")
	case errors.Is(err, admission.ErrNoRoom):
		return refuse(Full, fmt.Sprintf("the backlog is at its limit of %d jobs (maxPending)", a.maxPending.Load()), TryLater)
	case errors.Is(err, errScheduleFull):
		problem := fmt.Sprintf("the unfinished jobs with a run-at time are at their limit of %d", workpull.MaxScheduled)
		if a.config.inMemory() {
			problem += fmt.Sprintf(", or of %d MiB in the memory queue", workpull.MaxScheduledBytes>>20)
		}
		return refuse(Full, problem, "a retry when some have run or are canceled")
	case errors.Is(err, errTooManyGroups):
		return refuse(Full, fmt.Sprintf("%d groups have unfinished jobs, which is the limit, and this job's group is not among them", workpull.MaxGroups), TryLater)
	case errors.Is(err, workpull.ErrPayloadTooLarge):
		return refuse(TooLarge, "the job is too large, including its headers", fmt.Sprintf("at most %d bytes", workpull.MaxPayloadBytes))
	case errors.Is(err, workpull.ErrOptionsUnsupported):
		return refuse(Unsupported, err.Error(), "a job without options such as a time-out, until the queue is upgraded")
	case unencodable:
		return refuse(Invalid, err.Error(), "a job that can be encoded")
	case errors.Is(a.availability.Reason(), ErrQueueFull):
		return undecided(id, fmt.Sprintf("job %q was not accepted: %v", id, ErrQueueFull))
	case errors.Is(err, errAbandoned):
		return undecided(id, err.Error())
	case a.availability.Context().Err() != nil:
		return undecided(id, fmt.Sprintf("job %q was not accepted: %s", id, a.availability.ReasonOr(ErrStopping.Error())))
	}
	return undecided(id, fmt.Sprintf("job %q was not accepted within %s", id, a.timeouts.Accept))
}
