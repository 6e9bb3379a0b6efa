package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/job"
)

// The producer holds a request of AwaitResult for resultWait. With Waiting, it holds it for watchedWait, which is shorter than silence.
const resultWait, watchedWait = 20 * time.Second, time.Second

// lastLook is how long before its deadline AwaitResult learns the job's state. It is at most half of the call's time.
const lastLook = time.Second

// NotEndedError is the error for the result of a job that has not ended.
type NotEndedError struct {
	Job job.Info
	// Warnings are those of the producer, such as that it has no worker.
	Warnings []string
}

func (e *NotEndedError) Error() string {
	return fmt.Sprintf("job %q is %s, and has no result yet", e.Job.ID, e.Job.State)
}

// Result returns the whole result of a confirmed job. The body is empty if the job has none. A job
// that has not ended gives a *NotEndedError. A Refusal with the status 410 says why there will be no result.
func (c *Client) Result(ctx context.Context, id string) (job.Result, error) {
	return c.result(ctx, id, 0)
}

// AwaitResult is like Result, but first waits for the job's end. It passes the job to pending while it waits.
// The error of a time-out says what the job was waiting for.
func (c *Client) AwaitResult(ctx context.Context, id string, pending func(job.Info)) (job.Result, error) {
	wait := min(resultWait, c.timeout()/2)
	if c.Waiting != nil {
		wait = min(wait, watchedWait)
	}
	var look time.Time
	if deadline, ok := ctx.Deadline(); ok {
		look = deadline.Add(-min(lastLook, time.Until(deadline)/2))
	}
	var last *NotEndedError
	known := func() string {
		if last == nil {
			return StateUnknown(id)
		}
		return jobtext.Pending(&last.Job, last.Warnings)
	}
	for {
		asked, held := time.Now(), wait
		if asked.Before(look) {
			held = min(wait, look.Sub(asked).Truncate(time.Millisecond)+time.Millisecond)
		}
		result, err := c.result(ctx, id, held)
		if early, ok := errors.AsType[*NotEndedError](err); ok {
			last = early
			pending(early.Job)
			if err = sleep.For(ctx, min(held, longestPause)-time.Since(asked)); err == nil { // a busy producer answers at once
				continue
			}
		}
		return result, ExplainTimeout(ctx, err, known)
	}
}

// StateUnknown describes a job about which the producer has not answered.
func StateUnknown(id string) string { return fmt.Sprintf("the state of job %q is unknown", id) }

func (c *Client) result(ctx context.Context, id string, wait time.Duration) (job.Result, error) {
	answer, err := c.get(ctx, jobPath(id)+"/result", wait)
	if err != nil {
		return job.Result{}, err
	}
	if answer.Status == http.StatusOK || answer.Status == http.StatusNoContent {
		return job.Result{ContentType: answer.Header.Get("Content-Type"), Body: answer.Body}, nil
	}
	j, err := answer.job(id)
	if err != nil {
		return job.Result{}, err
	}
	var remarks struct{ Warnings []string }
	_ = json.Unmarshal(answer.Body, &remarks) // the job was read from the same text
	return job.Result{}, &NotEndedError{j, remarks.Warnings}
}
