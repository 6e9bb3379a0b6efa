package jobs

import (
	"errors"
	"fmt"

	"github.com/workpull/operator/job"
)

// Cause says why a request is refused. The intake chooses the status code by it.
type Cause uint8

// The causes of an Error.
const (
	// Invalid means that the job can never be accepted as it is.
	Invalid Cause = iota + 1
	// TooLarge means that the job exceeds the size that any queue accepts.
	TooLarge
	// NotFound means that the producer knows no job with the id.
	NotFound
	// Conflict means that the job's state does not allow the request.
	Conflict
	// IDTaken means that a submitted id belongs to a job that is not shown to be the same work.
	IDTaken
	// Dead means that a submitted id belongs to a dead job, which has to be redriven or dropped.
	Dead
	// Gone means that the body or the result is not kept.
	Gone
	// Full means that a limit is reached for now. Nothing was stored.
	Full
	// Unavailable means that the producer cannot answer now.
	Unavailable
	// Undecided means that the job may or may not be accepted. It must be submitted again with the same id.
	Undecided
	// Skipped means that a job of a batch was not submitted, because the producer was unavailable for an earlier one.
	Skipped
)

// TryLater is the advice for a request that failed for a temporary reason.
const TryLater = "a retry later"

// Error is the refusal of a request.
type Error struct {
	Cause Cause
	// Problem says what is wrong, and Wanted says what the client should send instead. Both are written for the client.
	// Wanted is empty for Dead and Undecided, because the advice for these depends on how the client sends its
	// requests.
	Problem, Wanted string
	// ID is the job's id for NotFound and Undecided.
	ID string
	// Job is the job whose state caused the refusal. It is nil if the refusal has another cause.
	Job *job.Info
	// Duplicate is set if a submission is refused because of the earlier job with its id.
	Duplicate *Duplicate
}

func (e *Error) Error() string { return e.Problem }

// causeOf returns the cause of a refusal. It returns 0 if err is nil or is not an [*Error].
func causeOf(err error) Cause {
	if refusal, ok := errors.AsType[*Error](err); ok {
		return refusal.Cause
	}
	return 0
}

func refuse(cause Cause, problem, wanted string) error {
	return &Error{Cause: cause, Problem: problem, Wanted: wanted}
}

func unavailable(problem string) error { return refuse(Unavailable, problem, TryLater) }

func stateUnavailable(id string) error {
	return unavailable(fmt.Sprintf("the state of job %q is temporarily unavailable", id))
}

func undecided(id, problem string) error { return &Error{Cause: Undecided, Problem: problem, ID: id} }

// refuseFor returns a refusal that is caused by a job's state, and that shows the job.
func refuseFor(j job.Info, cause Cause, problem, wanted string) *Error {
	return &Error{Cause: cause, Problem: problem, Wanted: wanted, Job: &j}
}
