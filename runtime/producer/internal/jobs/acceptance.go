package jobs

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/brake"
	"github.com/workpull/operator/internal/jobid"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// Request has what is known of a submission before its job is read.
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

	defaultGroup string // the group that a source's message has without an option
}

// Receipt says that a job is accepted. With a durable queue, the job is stored.
type Receipt struct {
	ID    string
	State job.State
	// Duplicate is nil if the submission has created the job.
	Duplicate *Duplicate
	// Replaced is the id of the waiting job with the same unique key that a new job has replaced.
	Replaced string
	// Kept is the id of an earlier job with that key that is unfinished, and was not replaced.
	Kept string
	// JoinWarning says why a new join may not read what its client expects.
	JoinWarning string
	// Unserved names the lane of a new job if no pool serves that lane, and Hold says why.
	Unserved string
	Hold     lanes.Hold
	// UnknownQueue is the Django queue of a new job that is in the default lane because no other lane fits.
	UnknownQueue string
}

// Submit returns when a job is accepted or refused. It does not wait for room in the backlog.
//
// Submit calls read to get the job, unless the producer would refuse the job whatever it contains. An error of read is
// returned unchanged.
func (s *Service) Submit(ctx context.Context, r Request, read func() (Job, error)) (Receipt, error) {
	t := ticket{Request: r}
	if s.acceptor.begin(ctx, &t, read, nil); t.entry != nil {
		s.acceptor.wait(ctx, &t)
	}
	return s.acceptor.finish(ctx, &t, nil)
}

// jobsBetweenBrakes is how many submissions leave as much garbage as one large transfer.
const jobsBetweenBrakes = 2048

// acceptor applies the rules of acceptance, which are the same for single jobs and for batches. A job gets a receipt
// only if it is stored. A job gets a final refusal only if it will not run.
//
// Each job passes three steps: begin checks it and puts it into the inbox, wait waits until the inbox has settled it,
// and finish returns its outcome. A job that did not enter the inbox skips wait. The batchState that these methods take
// is nil for a single job.
type acceptor struct {
	brake        *brake.Brake
	begun        atomic.Uint64 // counts the submissions
	config       *Config
	timeouts     *Timeouts
	availability *Availability
	inbox        *inbox
	verifier     *verifier
	bodies       Downloads

	lanes      atomic.Pointer[lanes.Table]
	maxPending atomic.Int64

	unknownQueues unknownQueues
}

// ticket has the state of one job on its way from begin to finish.
type ticket struct {
	Request
	submitted submission // the job that this request sent; its Payload is nil if the job was not read

	// These are set when the job is given to the inbox.
	entry     *submission     // a copy of submitted, or the submission of an earlier request with the same id
	joined    bool            // entry belongs to an earlier request
	queueFull <-chan struct{} // closed when the queue has no room
	deadline  time.Time

	// Both of these are nil for a job that is accepted as a new one.
	original *job.Info // the earlier job with the same id
	refusal  error

	onlyIfNew bool // the refusal is withdrawn if the controller already has a job with the id
}

func (t *ticket) noRoom() bool {
	return t.entry != nil && isClosed(t.entry.settled) && errors.Is(t.entry.err, admission.ErrNoRoom)
}

// begin checks a job, and gives it to the inbox if it passes. The result is true if the producer accepts jobs, and the
// job could be read.
func (a *acceptor) begin(ctx context.Context, t *ticket, read func() (Job, error), batch *batchState) (wasRead bool) {
	if a.begun.Add(1)%jobsBetweenBrakes == 0 {
		_ = a.brake.Await(ctx, 0) // the next steps notice the end of ctx
	}
	if t.refusal = a.availability.Check(); t.refusal != nil {
		return false
	}
	j, err := read()
	if t.refusal = err; err != nil {
		batch.noteInvalid(j.Options.Tag)
		return false
	}
	t.submitted = a.newSubmission(t.ID, j)
	unknownLane := a.route(&t.submitted)
	switch late, badAfter := joboption.CheckDeadline(j.Options, t.submitted.received), joboption.CheckAfter(j.Options, t.submitted.received); {
	case batch != nil && batch.halted != nil:
		t.refusal = batch.halted
	case badAfter != nil:
		t.refusal = refuse(Invalid, badAfter.Error(), joboption.WantedAfter)
	case unknownLane != nil:
		t.refusal, t.onlyIfNew = unknownLane, true // the lane may have been removed since an earlier request
	case late != nil:
		// The deadline may have passed since an earlier request with this id was accepted.
		t.refusal, t.onlyIfNew = refuse(Invalid, late.Error(), joboption.WantedDeadline), true
	default:
		t.submitted.needsNoRoom = a.replacesInFullLane(ctx, &t.submitted, batch)
		a.enqueue(ctx, t, batch)
	}
	if causeOf(t.refusal) == Invalid {
		batch.noteInvalid(j.Options.Tag)
	}
	return true
}

// replacesInFullLane reports whether a job finds no room, and would replace another. If that one ends meanwhile, the
// backlog exceeds its limit by this job.
func (a *acceptor) replacesInFullLane(ctx context.Context, s *submission, batch *batchState) bool {
	if s.Options.UniqueKey == "" || s.scheduled() {
		return false
	}
	if has, _ := a.inbox.gate.HasRoom(s.kind(), s.Child); has {
		return false
	}
	ctx, done := batch.limitLookup(ctx)
	defer done()
	replaces, err := a.config.Controller.Replaces(ctx, s.Options)
	if err == nil {
		batch.creditLookup()
	}
	return replaces
}

// newSubmission returns the submission of a job. It generates an id if the client gave none.
func (a *acceptor) newSubmission(id string, j Job) submission {
	now := time.Now()
	if id == "" {
		id = jobid.New(now)
	}
	j.Payload.Group, j.Payload.SubmittedMillis = j.Options.Group, now.UnixMilli()
	return submission{id: id, Job: j, digest: digestOf(j.Payload), received: now}
}

// enqueue gives a job to the inbox, and wakes the dispatcher if necessary. A batch calls it again for a job that found
// no room.
func (a *acceptor) enqueue(ctx context.Context, t *ticket, batch *batchState) {
	var refused *refusals
	if batch != nil {
		refused = batch.refused
	}
	entry := t.submitted
	t.queueFull, t.deadline = a.config.Health.nextFull(), time.Now().Add(a.timeouts.Accept)
	t.entry = a.inbox.submit(&entry, refused)
	if t.joined = t.entry != &entry; t.joined || t.noRoom() || !a.inbox.takeWake() {
		return
	}
	if err := a.config.Controller.Wake(ctx); err != nil {
		a.inbox.restoreWake()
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

// finish returns the outcome of a job.
func (a *acceptor) finish(ctx context.Context, t *ticket, batch *batchState) (Receipt, error) {
	if t.entry != nil {
		a.noteInboxResult(ctx, t, batch)
	}
	if t.onlyIfNew && t.ID != "" {
		a.findOriginal(ctx, t, batch)
	}
	switch {
	case t.original != nil:
		return a.answerDuplicate(ctx, t, batch)
	case t.refusal != nil:
		return Receipt{}, t.refusal
	}
	receipt := Receipt{ID: t.entry.id, State: t.entry.state(), Replaced: t.entry.replaced, Kept: t.entry.kept, UnknownQueue: t.entry.unknownQueue}
	receipt.JoinWarning = t.entry.joinWarning()
	if a.noteQueue(t.entry); t.entry.noPool {
		receipt.Unserved, receipt.Hold = t.entry.lane, t.entry.hold
	}
	return receipt, nil
}

func (s *submission) joinWarning() string {
	switch {
	case s.joinsNothing:
		return fmt.Sprintf("no job has the tag %q, so this job waits for nothing and reads no outcomes; wanted it after the jobs with that tag", s.Options.After)
	case s.joinsEarlier:
		return fmt.Sprintf("an earlier join of the tag %q had not started when further jobs arrived, so this job also reads that join's jobs; "+
			"wanted a tag of its own for each fan-out that can overlap another", s.Options.After)
	}
	return ""
}

// noteInboxResult sets the ticket's refusal or original, unless its entry was stored as a new job.
func (a *acceptor) noteInboxResult(ctx context.Context, t *ticket, batch *batchState) {
	switch s := t.entry; {
	case !isClosed(s.settled):
		t.refusal = a.notStored(s, nil)
	case batch != nil && batch.halted != nil && t.noRoom():
		t.refusal = batch.halted
	case s.err != nil:
		t.refusal = a.notStored(s, s.err)
		// A duplicate needs no room, so the id of a job that met a limit is looked up. A combined batch skips that
		// lookup when the backlog is full, because it would delay the batch's other jobs.
		t.onlyIfNew = causeOf(t.refusal) == Full && (batch == nil || !batch.combined || !t.noRoom())
	case s.original != nil:
		t.original = a.withStoredDetails(ctx, s.original, batch)
	case t.joined:
		t.original = &job.Info{ID: s.id, State: s.state(), Digest: s.digest, Options: s.Options}
	}
}

// notStored returns the refusal of a job that is not known to be stored. The error is the inbox's reason, or nil if the
// wait ended before the inbox settled the job.
func (a *acceptor) notStored(s *submission, err error) error {
	id := s.id
	_, unencodable := errors.AsType[*workpull.MessageError](err)
	switch {
	case causeOf(err) == Invalid:
		return err
	case errors.Is(err, admission.ErrNoMemory):
		return refuse(Full, fmt.Sprintf("unfinished and dead jobs have used up their share of the producer's memory limit of %d MiB", a.config.Budget.Limit>>20),
			"a retry when some have run, fewer dead jobs, or a higher memory limit")
	case errors.Is(err, admission.ErrNoRoom) && len(a.lanes.Load().Lanes()) > 1:
		return refuse(Full, fmt.Sprintf("the backlog of the lane %s is at its limit of %d jobs (maxPending)", s.lane, a.maxPending.Load()), TryLater)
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
	case unencodable:
		return refuse(Invalid, err.Error(), "a job that can be encoded")
	case errors.Is(a.availability.Reason(), ErrQueueFull):
		return undecided(id, fmt.Sprintf("job %q may or may not be accepted: %v", id, ErrQueueFull))
	case errors.Is(err, errAbandoned):
		return undecided(id, err.Error())
	case a.availability.Context().Err() != nil:
		return undecided(id, fmt.Sprintf("job %q may or may not be accepted: %s", id, a.availability.ReasonOr(ErrStopping.Error())))
	}
	return undecided(id, fmt.Sprintf("job %q may or may not be accepted: it was not stored within %s", id, a.timeouts.Accept))
}
