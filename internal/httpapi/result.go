package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/job"
)

// The producer holds a request of AwaitResult for resultWait. With Waiting, it holds it for watchedWait, which is shorter than silence.
const resultWait, watchedWait = 20 * time.Second, 3 * time.Second

// NotEndedError is the error for the result of a job that has not ended.
type NotEndedError struct{ Job job.Info }

func (e *NotEndedError) Error() string {
	return fmt.Sprintf("job %q is %s, and has no result yet", e.Job.ID, e.Job.State)
}

// Result returns the whole result of a confirmed job. The body is empty if the job has none. A job
// that has not ended gives a *NotEndedError. A Refusal with the status 410 says why there will be no result.
func (c *Client) Result(ctx context.Context, id string) (job.Result, error) {
	return c.result(ctx, id, 0)
}

// AwaitResult is like Result, but first waits for the job's end. It passes the job to pending while it waits.
func (c *Client) AwaitResult(ctx context.Context, id string, pending func(job.Info)) (job.Result, error) {
	wait := min(resultWait, c.timeout()/2)
	if c.Waiting != nil {
		wait = min(wait, watchedWait)
	}
	for {
		asked := time.Now()
		result, err := c.result(ctx, id, wait)
		early, ok := errors.AsType[*NotEndedError](err)
		if !ok {
			return result, err
		}
		pending(early.Job)
		if err := Sleep(ctx, longestPause-time.Since(asked)); err != nil { // a busy producer answers at once
			return job.Result{}, err
		}
	}
}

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
	return job.Result{}, &NotEndedError{j}
}
