package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net/http"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// ErrUnavailable is in the error of a call whose retries are used up. A submitted job may or may not
// be accepted, so submit it again with the id of its Receipt.
var ErrUnavailable = httpapi.ErrUnavailable

// ErrIDTaken matches the [*RefusedError] of a submission whose id belongs to other work: a job with another body, kind,
// group, unique key, tag or awaited tag. The submitted job does not run, so give it a new id.
var ErrIDTaken = errors.New("the id belongs to other work")

// RefusedError is a producer's answer that the same request would get again.
type RefusedError struct {
	// Status is the HTTP status code.
	Status int
	// Problem says what is wrong, and Wanted what would be right.
	Problem, Wanted string
	// Job is set if the job's state is the cause. After SubmitMany it has only ID and State.
	Job *job.Info

	aboutNoJob bool // the call was about a periodic entry, or was a list
}

func (e *RefusedError) Error() string { return e.Problem + "; wanted " + e.Wanted }

// Is matches ErrIDTaken, which is the only conflict of a job that shows none.
func (e *RefusedError) Is(target error) bool {
	return target == ErrIDTaken && e.Status == http.StatusConflict && e.Job == nil && !e.aboutNoJob
}

// BatchError says for which jobs SubmitMany has failed. Such a job may still be accepted, so keep
// the id of its Receipt when you submit it again.
type BatchError struct {
	// Errors has an entry for each job, in order. It is nil for an accepted job.
	Errors []error
}

func (e *BatchError) Error() string {
	for i, err := range e.Errors {
		if err != nil {
			return fmt.Sprintf("the submission of %d of %d jobs failed, first at index %d: %v", len(e.Unwrap()), len(e.Errors), i, err)
		}
	}
	return "all jobs were accepted"
}

// Unwrap returns the errors that are not nil.
func (e *BatchError) Unwrap() []error {
	var failed []error
	for _, err := range e.Errors {
		if err != nil {
			failed = append(failed, err)
		}
	}
	return failed
}

// withUnknownState names the job in the time-out of a call that reads or changes it.
func withUnknownState(ctx context.Context, err error, id string) error {
	return httpapi.ExplainTimeout(ctx, err, func() string { return httpapi.StateUnknown(id) })
}

// withDoubt names the job in the time-out of its submission.
func withDoubt(ctx context.Context, err error, id string) error {
	return httpapi.ExplainTimeout(ctx, err, func() string { return fmt.Sprintf("job %q may or may not be accepted", id) })
}

// withPublicErrors applies publicError to the errors of a sequence.
func withPublicErrors[T any](items iter.Seq2[T, error]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		items(func(item T, err error) bool { return yield(item, errorAboutNoJob(err)) })
	}
}

// publicError converts a producer's final refusal to a RefusedError.
func publicError(err error) error {
	if r, ok := errors.AsType[*httpapi.Refusal](err); ok && !r.Foreign && !r.Temporary() {
		return &RefusedError{Status: r.Status, Problem: r.Problem, Wanted: r.Wanted, Job: r.Job}
	}
	return err
}
