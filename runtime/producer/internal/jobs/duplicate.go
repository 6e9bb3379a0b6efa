package jobs

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// Duplicate describes a submission that created no job, because an earlier job has its id.
type Duplicate struct {
	// State is the state of the earlier job.
	State job.State
	// SameBody reports whether both have the same body. It is nil if they could not be compared.
	SameBody *bool
	// OtherOptions are the options in which the submission differs. They were ignored.
	OtherOptions []joboption.Option
}

// findOriginal asks the controller for a job with the id of a refused one. Full tells the client to try again, so
// it may stand without an answer. Any other refusal tells the client that the job does not run, and needs certainty.
func (a *acceptor) findOriginal(ctx context.Context, t *ticket, in *sequence) {
	ctx, done := in.limitLookup(ctx)
	defer done()
	unstored := a.inbox.find(t.ID) // first, because a job moves from there to the controller
	switch original, err := a.config.Controller.Lookup(ctx, t.ID); {
	case err == nil:
		t.original, t.refusal = new(original), nil
	case causeOf(t.refusal) != Full && (unstored != nil || !errors.Is(err, workpull.ErrUnknownJob)):
		t.refusal = stateUnavailable(t.ID)
	}
}

// withDropTime adds the time of the drop to a job that only the queue remembers, because the refusal shows it.
func (a *acceptor) withDropTime(ctx context.Context, original *job.Info, in *sequence) *job.Info {
	if original.State != job.Dropped || !original.Confirmed.IsZero() {
		return original
	}
	ctx, done := in.limitLookup(ctx)
	defer done()
	if found, err := a.config.Controller.Lookup(ctx, original.ID); err == nil {
		return &found
	}
	return original
}

// answerDuplicate returns the outcome of a job whose id was accepted before. That knowledge comes from memory, so
// the job is undecided unless the database still has all that the producer remembers.
func (a *acceptor) answerDuplicate(ctx context.Context, t *ticket, in *sequence) (Receipt, error) {
	id, duplicate := t.original.ID, a.compare(ctx, t, in)
	if !a.verifier.verified(ctx, t.Arrived) {
		return Receipt{}, undecided(id, fmt.Sprintf("job %q may not be stored: %s", id, a.availability.ReasonOr(unverified)))
	}
	if refusal := checkRunnable(t.original); refusal != nil {
		refusal.Duplicate = duplicate
		return Receipt{}, refusal
	}
	return Receipt{ID: id, State: t.original.State, Duplicate: duplicate}, nil
}

// checkRunnable refuses the submission of a job that is dead, canceled or dropped, because nothing will run it.
func checkRunnable(j *job.Info) *Error {
	const newID = "a new id: the producer still remembers this one and will not run it again"
	switch {
	case j.Canceling:
		return refuseFor(*j, Conflict, fmt.Sprintf("job %q is being canceled", j.ID), newID)
	case j.State == job.Dead:
		attempts := "attempts"
		if j.Attempt == 1 {
			attempts = "attempt"
		}
		return refuseFor(*j, Dead, fmt.Sprintf("job %q is dead after %d %s: %s", j.ID, j.Attempt, attempts, j.Reason), "")
	case j.Detail == job.Expired:
		return refuseFor(*j, Conflict, fmt.Sprintf("job %q was dropped at its deadline", j.ID), newID)
	case j.State == job.Dropped:
		return refuseFor(*j, Conflict, fmt.Sprintf("job %q was dropped", j.ID), newID)
	}
	return nil
}

// compare finds the differences between a submission and the earlier job with its id, as far as both are at hand.
func (a *acceptor) compare(ctx context.Context, t *ticket, in *sequence) *Duplicate {
	original := t.original
	d := &Duplicate{State: original.State}
	if t.own.Payload == nil || original.Digest == 0 && original.State.Finished() { // the queue keeps only the id
		return d
	}
	d.OtherOptions = differingOptions(original.Options, t.own.Options)
	if original.Digest != 0 {
		d.SameBody = new(original.Digest == t.own.digest)
	} else if stored := a.storedPayload(ctx, original.ID, in); stored != nil { // an earlier process has accepted it
		d.SameBody = new(bytes.Equal(stored.GetBody(), t.own.Payload.GetBody()))
	}
	return d
}

// storedPayload returns nil if the payload cannot be read in time.
func (a *acceptor) storedPayload(ctx context.Context, id string, in *sequence) *jobpb.Job {
	ctx, done := in.limitLookup(ctx)
	defer done()
	ctx, cancel := context.WithTimeout(ctx, a.timeouts.Compare)
	defer cancel()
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
	a.Priority, b.Priority = cmp.Or(a.Priority, job.Normal), cmp.Or(b.Priority, job.Normal)
	for _, option := range joboption.All() {
		if option.Text(a) != option.Text(b) {
			differing = append(differing, option)
		}
	}
	return differing
}
