package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// Duplicate describes a submission that created no job, because an earlier job has its id.
type Duplicate struct {
	// State is the state of the earlier job.
	State job.State
	// SameBody reports whether the submission and the earlier job have the same body and kind. It is nil if the earlier
	// job has finished, and the queue has no digest of it.
	SameBody *bool
	// OtherOptions are the options in which the submission differs from the earlier job. The earlier job keeps its own.
	OtherOptions []joboption.Option

	options job.Options // of the earlier job
}

// findOriginal withdraws a refusal if the controller still knows the id.
//
// The lookup may fail, or an earlier submission of the id may still be in the inbox. A refusal with the cause Full
// stands in these cases, because it tells the client to try again. Any other refusal would tell the client that the job
// does not run, so it is replaced by Unavailable.
func (a *acceptor) findOriginal(ctx context.Context, t *ticket, batch *batchState) {
	ctx, done := batch.limitLookup(ctx)
	defer done()
	// The inbox is read first, because a job moves from the inbox to the controller.
	unstored := a.inbox.find(t.ID)
	switch original, err := a.config.Controller.LookupKnown(ctx, t.ID); {
	case err == nil:
		t.original, t.refusal = a.withStoredDetails(ctx, &original, nil), nil
	case causeOf(t.refusal) != Full && (unstored != nil || !errors.Is(err, workpull.ErrUnknownJob)):
		t.refusal = stateUnavailable(t.ID)
	}
}

// withStoredDetails looks up what the refusal of a duplicate shows, if only the queue has it. That is the record of a
// dropped job, or the failures of a dead or canceled job.
func (a *acceptor) withStoredDetails(ctx context.Context, original *job.Info, batch *batchState) *job.Info {
	lacksRecord := original.State == job.Dropped && original.Detail == ""
	lacksFailures := (original.State == job.Dead || original.Canceling && original.Attempt > 1) && len(original.Failures) < min(original.Attempt, job.MaxFailures)
	if !lacksRecord && !lacksFailures {
		return original
	}
	ctx, done := batch.limitLookup(ctx)
	defer done()
	found, err := a.config.Controller.Lookup(ctx, original.ID)
	if err != nil {
		return original
	}
	if batch.creditLookup(); found.Detail == job.Erased { // its record lacks the options
		found.Options = original.Options
	}
	found.Digest = cmp.Or(found.Digest, original.Digest) // a record has none
	return &found
}

// answerDuplicate returns the outcome of a job whose id was accepted before. The producer knows the earlier job from
// its memory, and the database may have lost that job. So the outcome is Undecided unless the database passes a
// verification.
func (a *acceptor) answerDuplicate(ctx context.Context, t *ticket, batch *batchState) (Receipt, error) {
	id := t.original.ID
	duplicate, compared := a.compare(ctx, t, batch)
	if !compared {
		return Receipt{}, undecided(id, fmt.Sprintf("the id %q belongs to an earlier job, which the queue did not return in time for a comparison", id))
	}
	if !a.verifier.verified(ctx, t.Arrived) {
		return Receipt{}, undecided(id, fmt.Sprintf("job %q may not be stored: %s", id, a.availability.ReasonOr(unverified)))
	}
	refusal := checkSameWork(id, duplicate, &t.submitted.Job)
	if refusal == nil && !mayBeReplaced(t.original) && !isOfFanOut(&t.submitted.Job) {
		refusal = checkRunnable(t.original)
	}
	if refusal != nil {
		refusal.Duplicate = duplicate
		return Receipt{}, refusal
	}
	return Receipt{ID: id, State: t.original.State, Duplicate: duplicate}, nil
}

// checkSameWork refuses a submission unless it is shown to repeat the earlier job with its id. The refusal does not
// show that job, whose outcome the client could take for its own.
func checkSameWork(id string, d *Duplicate, j *Job) *Error {
	submitted := &j.Options
	owner, wanted := "", "a new id for new work"
	switch {
	case d.SameBody == nil:
		owner, wanted = "a finished job that cannot be compared, because the queue has no digest of it", "a new id, unless this work has run already"
	case !*d.SameBody:
		owner, wanted = "a job with another body or kind", wanted+", or exactly the first body and kind to repeat a submission"
	case cmp.Or(d.options.Group, j.defaultGroup) != cmp.Or(submitted.Group, j.defaultGroup):
		// A stored job may lack its message's default group. The redelivery is still the same work.
		owner = "a job of another group"
	case d.options.UniqueKey != submitted.UniqueKey || d.options.Tag != submitted.Tag || d.options.After != submitted.After:
		owner = "a job with another uniqueKey, tag or after"
	case onlyOneIsForLater(d.options.RunAt, submitted.RunAt):
		owner, wanted = "a job with the same body, but "+joboption.OnlyOneForLater, wanted+", or the first run-at time to repeat a submission"
	default:
		return nil
	}
	return &Error{Cause: IDTaken, Problem: fmt.Sprintf("the id %q belongs to %s", id, owner), Wanted: wanted}
}

// onlyOneIsForLater reports whether one of two run-at times is missing, and the other is still ahead. Two times are not
// compared, because a delay gives another time in each retry, and a job's time can be changed.
func onlyOneIsForLater(a, b time.Time) bool {
	return a.IsZero() != b.IsZero() && cmp.Or(a, b).After(time.Now())
}

// mayBeReplaced reports whether a later job with its unique key has taken a job's place. The repetition of its
// submission then succeeds, as the first did. Without its record, the cause of a drop is unknown.
func mayBeReplaced(j *job.Info) bool {
	return j.Detail == job.Replaced || j.State == job.Dropped && j.UniqueKey != "" && j.Detail == ""
}

// isOfFanOut reports whether a handler submits a job with a tag, or its join. Its repetition succeeds however the job
// has ended, because that is for the join to judge. Otherwise one dead child would fail each retry of its parent.
// A new worker can run a job before its link is open, so it is enough that the request names that job.
func isOfFanOut(j *Job) bool {
	o := &j.Options
	return (j.Child || o.Parent != "" && o.Parent != job.NoParent) && (o.Tag != "" || o.After != "")
}

// wasDropped is the refusal of a request that needs a job to be done. It names the cause of the drop, and the last error.
func wasDropped(j *job.Info, cause Cause, wanted string) *Error {
	how := "canceled or dropped"
	switch {
	case j.Detail == job.Replaced:
		return refuseFor(*j, cause, fmt.Sprintf("job %q was replaced by the job %q, which has the same unique key %q", j.ID, j.ReplacedBy, j.UniqueKey), "the outcome of that job")
	case j.Detail == job.Expired:
		how = "dropped at its " + joboption.Expiry(j.Options)
	case j.Detail == job.Canceled:
		how = "canceled"
	case j.Detail == job.Erased:
		how = "erased"
	case j.Detail == job.Failed:
		how = "given up by its handler"
	case j.Detail == job.Discarded:
		how = "dead, and was dropped"
	case mayBeReplaced(j):
		how += ", or a later job with its unique key has replaced it"
	}
	if j.Reason != "" {
		how += "; its last error was: " + jobtext.Reason(j.Reason)
	}
	return refuseFor(*j, cause, fmt.Sprintf("job %q was %s", j.ID, how), wanted)
}

// checkRunnable refuses the submission of a job that is dead, canceled or dropped, because nothing will run it.
func checkRunnable(j *job.Info) *Error {
	const newID = "a new id: the producer still remembers this one and will not run it again"
	switch {
	case j.State == job.Dropped:
		return wasDropped(j, Conflict, newID)
	case j.Canceling:
		return refuseFor(*j, Conflict, fmt.Sprintf("job %q is being canceled", j.ID), newID)
	case j.State == job.Dead:
		attempts := "attempts"
		if j.Attempt == 1 {
			attempts = "attempt"
		}
		return refuseFor(*j, Dead, fmt.Sprintf("job %q is dead after %d %s: %s", j.ID, j.Attempt, attempts, jobtext.Reason(j.Reason)), "")
	}
	return nil
}

// compare returns the differences between a submission and the earlier job with its id. It reports false if the queue
// has not answered in time.
func (a *acceptor) compare(ctx context.Context, t *ticket, batch *batchState) (*Duplicate, bool) {
	original := *t.original
	if original.Digest == 0 { // an earlier process has accepted the job
		if !a.readDigest(ctx, &original, t.submitted.Options.Source, batch) {
			return nil, false
		}
		batch.creditLookup()
	}
	d := &Duplicate{State: original.State, OtherOptions: differingOptions(original.Options, t.submitted.Options), options: original.Options}
	if original.Digest != 0 {
		d.SameBody = new(original.Digest == t.submitted.digest)
	}
	return d, true
}

// readDigest sets a job's digest from its stored payload, or from what the queue has kept once the job has finished.
// It reports whether the queue has answered. The source is that of the submission with which the job is compared.
func (a *acceptor) readDigest(ctx context.Context, j *job.Info, source string, batch *batchState) bool {
	ctx, done := batch.limitLookup(ctx)
	defer done()
	ctx, cancel := context.WithTimeout(ctx, a.timeouts.Compare)
	defer cancel()
	if !j.State.Finished() {
		if stored := a.storedPayload(ctx, j.ID); stored != nil {
			// A job from an old PostgreSQL schema has no options, so only the header shows its source.
			if j.Source == "" && stored.GetHeader()[sourceHeader] == joboption.SourceName(source) {
				j.Source = source
			}
			j.Digest = digestOf(stored)
			return true
		}
	}
	all, err := a.config.Controller.LookupAll(ctx, []string{j.ID}) // the job may have finished meanwhile
	j.Digest = all[j.ID].Digest
	return err == nil && all[j.ID].State.Finished() || j.Digest != 0
}

// storedPayload returns the payload of a stored job, or nil if it cannot be read in time.
func (a *acceptor) storedPayload(ctx context.Context, id string) *jobpb.Job {
	if a.bodies.Begin(ctx) != nil {
		return nil
	}
	defer a.bodies.End()
	payload, err := a.config.Controller.Payload(ctx, id)
	if err != nil {
		a.config.Logger.Debug("failed to read a job's body for a comparison", "id", id, "error", err)
		return nil
	}
	return payload
}

func differingOptions(a, b job.Options) (differing []joboption.Option) {
	if a.Kind == "" { // it was stored without what its headers say
		a.Lane = cmp.Or(a.Lane, b.Lane)
	}
	a.Priority, b.Priority = cmp.Or(a.Priority, job.Normal), cmp.Or(b.Priority, job.Normal)
	for _, option := range joboption.All() {
		if option.Text(a) != option.Text(b) {
			differing = append(differing, option)
		}
	}
	return differing
}
