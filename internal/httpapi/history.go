package httpapi

import (
	"context"
	"net/http"
	"net/url"

	"github.com/workpull/operator/job"
)

// Timeline returns the waits, runs and pauses of a job.
func (c *Client) Timeline(ctx context.Context, id string) (timeline job.Timeline, err error) {
	err = c.read(ctx, jobPath(id)+"/timeline", "steps", &timeline)
	return timeline, err
}

// Logs returns the output of a job's failed runs.
func (c *Client) Logs(ctx context.Context, id string) ([]job.Log, error) {
	var logs job.Logs
	err := c.read(ctx, jobPath(id)+"/logs", "logs", &logs)
	return logs.Logs, err
}

// Copy is a job that is like an earlier one. Its JSON form is a line of a batch.
type Copy struct {
	Body        []byte            `json:"base64"`
	ContentType string            `json:"contentType,omitempty"`
	Header      map[string]string `json:"header,omitempty"`
	job.Options
}

// Like returns the copy of a job whose body is kept.
func (c *Client) Like(ctx context.Context, id string) (like Copy, err error) {
	err = c.read(ctx, jobPath(id)+"/copy", "base64", &like)
	return like, err
}

// Joins describes the jobs that wait for a tag.
func (c *Client) Joins(ctx context.Context, tag string) (joins job.Joins, err error) {
	err = c.read(ctx, "/v1/joins"+query(job.Filter{Tag: tag}), "joins", &joins)
	return joins, err
}

// EraseAll erases the selected jobs. It returns what is certainly erased, also with an error. Progress gets the number of
// jobs after each request.
func (c *Client) EraseAll(ctx context.Context, f job.Filter, progress func(int)) (sum job.Erasure, _ error) {
	for more := true; more; more = sum.Next != "" {
		var part job.Erasure
		f.After = sum.Next
		if err := c.exchange(ctx, http.MethodPost, "/v1/erase"+query(f), nil, "changed", &part); err != nil {
			return sum, err
		}
		sum.Add(part)
		progress(sum.Changed)
	}
	return sum, nil
}

// PauseLane pauses a lane, or ends a pause that a client has begun.
func (c *Client) PauseLane(ctx context.Context, lane string, pause bool) error {
	verb := "/resume"
	if pause {
		verb = "/pause"
	}
	return c.exchange(ctx, http.MethodPost, "/v1/lanes/"+url.PathEscape(lane)+verb, nil, "paused", new(struct{}))
}
