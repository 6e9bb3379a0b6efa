package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// finished is the client's own warning, because the producer cannot tell a new submission from a retry.
const finished = "the id belongs to a job that has finished, so nothing runs; wanted a new id for each run, or a unique key in its place"

// Receipt is the answer for an accepted job. That of a job with an error has only the ID.
type Receipt struct {
	ID    string
	State job.State
	// Known is set if the id had the same job before the call, so that the call created none. It is not set
	// if an unanswered request of the same call may have created the job.
	Known bool
	// Replaced is the id of the waiting job with the same unique key that this job has replaced. Only the answer to the
	// request that created the job has it.
	Replaced string
	// Kept is the id of an earlier unfinished job with that key that this job has not replaced.
	Kept string
	// Warnings name what the producer has ignored or doubts, and say if a known job has finished, so that nothing runs.
	Warnings []string
}

// Submit returns when a job is accepted. A durable queue has stored it by then.
// Other work under a known id fails with [ErrIDTaken]. Concurrent calls with small jobs can share a request.
// A job with a unique key is sent when the client's earlier calls with that key have ended.
//
// In a handler, pass its context or one derived from that. A job with the handler's own tag then joins its set.
func (c *Client) Submit(ctx context.Context, j Job) (Receipt, error) {
	j, err := j.complete()
	if err != nil {
		return Receipt{ID: j.ID}, withDoubt(ctx, err, j.ID)
	}
	receipt := httpapi.Receipt{ID: j.ID}
	err = c.turns.do(ctx, c.api.Patience, []string{j.Options.UniqueKey}, func() (err error) {
		receipt, err = c.api.Submit(ctx, httpapi.Submission{ID: j.ID, Header: j.requestHeader(), Body: j.Body, Line: j.line})
		return err
	})
	return publicAnswer(receipt, withDoubt(ctx, err, j.ID))
}

// SubmitMany submits any number of jobs in batches, and returns a receipt for each. If that fails for
// any job, it also returns a [*BatchError]. Any other error means that nothing was sent.
//
// Of several jobs with one unique key, the last wins. A job with Options.After is sent when the earlier jobs with
// that tag are accepted, and is refused if one of them is.
func (c *Client) SubmitMany(ctx context.Context, jobs []Job) ([]Receipt, error) {
	receipts, lines, errs := make([]Receipt, len(jobs)), make([]httpapi.Line, len(jobs)), make([]error, len(jobs))
	keys := make([]string, len(jobs))
	for i := range jobs {
		j, err := jobs[i].complete()
		if err == nil {
			lines[i].Text, err = j.line()
		}
		if err != nil {
			return nil, fmt.Errorf("the job at index %d: %w", i, err)
		}
		lines[i].ID, receipts[i].ID, keys[i] = j.ID, j.ID, j.Options.UniqueKey
		lines[i].UniqueKey, lines[i].Tag, lines[i].After = j.Options.UniqueKey, j.Options.Tag, j.Options.After
	}
	err := c.turns.do(ctx, c.api.Patience, keys, func() (err error) {
		refusedTags := map[string]bool{}
		for first := 0; first < len(lines) && err == nil; {
			end := first + nextBatch(lines[first:])
			err = c.submitBatch(ctx, httpapi.Batch{Lines: lines[first:end], RefusedTags: refusedTags}, receipts[first:end], errs[first:end])
			first = end
		}
		return err
	})
	failUndecided(ctx, receipts, errs, err)
	if slices.ContainsFunc(errs, func(err error) bool { return err != nil }) {
		return receipts, &BatchError{Errors: errs}
	}
	return receipts, nil
}

// publicAnswer converts the answer to a submission.
func publicAnswer(answer httpapi.Receipt, err error) (Receipt, error) {
	if err != nil {
		return Receipt{ID: answer.ID}, publicError(err)
	}
	if answer.Known && slices.Contains([]job.State{job.Confirmed, job.Dropped, job.Dead}, answer.State) {
		answer.Warnings = append(answer.Warnings, finished)
	}
	return Receipt{ID: answer.ID, State: answer.State, Known: answer.Known, Replaced: answer.Replaced, Kept: answer.Kept, Warnings: answer.Warnings}, nil
}

// nextBatch returns how many of the first lines make one batch.
func nextBatch(lines []httpapi.Line) int {
	size := 0
	for i, line := range lines {
		if size += len(line.Text); !httpapi.FitsBatch(i+1, size) {
			return i
		}
	}
	return len(lines)
}

// submitBatch sets the receipt or the error of each decided line. It returns an error if later batches would fail too.
func (c *Client) submitBatch(ctx context.Context, b httpapi.Batch, receipts []Receipt, errs []error) error {
	b.Decided = func(outcomes []httpapi.Outcome) error {
		for _, o := range outcomes {
			var refusal error
			if o.Problem != "" {
				o.ID, refusal = b.Lines[o.Index].ID, &o.Refusal
			}
			receipts[o.Index], errs[o.Index] = publicAnswer(o.Receipt, refusal)
		}
		return nil
	}
	err := c.api.SubmitBatch(ctx, b)
	if refusal, ok := errors.AsType[*httpapi.Refusal](err); ok && refusal.Status == http.StatusRequestEntityTooLarge {
		failUndecided(ctx, receipts, errs, err)
		return nil
	}
	return err
}

// failUndecided gives an error to each job that is neither accepted nor refused.
func failUndecided(ctx context.Context, receipts []Receipt, errs []error, err error) {
	err = publicError(err)
	for i := range errs {
		if receipts[i].State == "" && errs[i] == nil {
			errs[i] = withDoubt(ctx, err, receipts[i].ID)
		}
	}
}
