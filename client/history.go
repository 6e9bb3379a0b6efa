package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// Timeline returns the waits, runs and pauses of a job, with each failure and the cause of its end.
func (c *Client) Timeline(ctx context.Context, id string) (job.Timeline, error) {
	return about(ctx, id, c.api.Timeline)
}

// Logs returns the end of the output of each failed attempt, the oldest first. It needs the role Operate.
func (c *Client) Logs(ctx context.Context, id string) ([]job.Log, error) {
	return about(ctx, id, c.api.Logs)
}

// Like returns a job with the body, the headers and the options of an earlier one, for the caller to change and submit.
// It has no id, no times and no tag. A body that is no longer kept is refused with the status 410. It needs the role Operate.
func (c *Client) Like(ctx context.Context, id string) (Job, error) {
	like, err := about(ctx, id, c.api.Like)
	kind := like.Header[joboption.KindHeader]
	delete(like.Header, joboption.KindHeader)
	return Job{Kind: kind, Body: like.Body, ContentType: like.ContentType, Header: like.Header, Options: like.Options}, err
}

// Erase cancels a job if it is unfinished, and removes its body, result, logs and summary. Its id stays known. It needs the
// role Operate.
func (c *Client) Erase(ctx context.Context, id string) error {
	_, err := about(ctx, id, func(ctx context.Context, id string) (job.Info, error) { return c.api.Change(ctx, httpapi.Erase, id) })
	return err
}

// EraseAll is Erase for the selected jobs, in all states unless the selection names one. A selection by Group also removes
// that group's periodic entries. It returns what is certainly erased, also with an error.
func (c *Client) EraseAll(ctx context.Context, s Selection) (job.Erasure, error) {
	if s == (Selection{}) {
		return job.Erasure{}, errors.New("the selection is empty; wanted at least one of Group, Tag, Prefix, Kind, Lane, From, To and State")
	}
	erased, err := c.api.EraseAll(ctx, s.filter(), func(int) {})
	return erased, publicError(err)
}

// PauseLane lets no further job of a lane start until ResumeLane, also after a restart of the producer. It needs the role Operate.
func (c *Client) PauseLane(ctx context.Context, lane string) error {
	return c.pauseLane(ctx, lane, true)
}

// ResumeLane ends the pause of PauseLane. A lane in the Producer's spec.pausedLanes is refused with the status 409.
func (c *Client) ResumeLane(ctx context.Context, lane string) error {
	return c.pauseLane(ctx, lane, false)
}

func (c *Client) pauseLane(ctx context.Context, lane string, pause bool) error {
	if !job.ValidLane(lane) {
		return fmt.Errorf("the lane is %.64q; wanted %s", lane, job.WantedLane)
	}
	return publicError(c.api.PauseLane(ctx, lane, pause))
}

func about[T any](ctx context.Context, id string, ask func(context.Context, string) (T, error)) (none T, _ error) {
	if err := checkID(id); err != nil {
		return none, err
	}
	answer, err := ask(ctx, id)
	return answer, publicError(err)
}
