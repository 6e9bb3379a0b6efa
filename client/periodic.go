package client

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"time"

	"github.com/workpull/operator/job"
)

// Schedule says when the job of a periodic entry runs. It needs either Cron or Every.
type Schedule struct {
	// Cron has five fields, such as "0 2 * * *", or is a name such as @daily.
	Cron string
	// TimeZone is the IANA name of the zone of Cron. Empty is UTC.
	TimeZone string
	// Every is the time between two runs. The first is that long after the entry was made.
	Every time.Duration
	// StartBy, if set, drops a run that would start this long after its due time, or later.
	StartBy time.Duration
	// Deadline, if set, cancels a run that has not ended this long after its due time.
	Deadline time.Duration
}

// Schedule creates or replaces the periodic entry with a name, and returns it. An entry keeps its next time while its
// schedule stays, so a program can call this at each start. An entry of the Producer's manifest is refused with the status 409.
//
// The job must have no ID, and no RunAt, StartBy, Deadline or UniqueKey in its Options.
func (c *Client) Schedule(ctx context.Context, name string, j Job, s Schedule) (job.Periodic, error) {
	entry, err := s.entry(j)
	if err != nil {
		return job.Periodic{}, err
	}
	p, err := c.api.Schedule(ctx, name, entry)
	return p, errorAboutNoJob(err)
}

// Unschedule removes a periodic entry and its waiting run. It also succeeds if there is no such entry.
func (c *Client) Unschedule(ctx context.Context, name string) error {
	return errorAboutNoJob(c.api.Unschedule(ctx, name))
}

// Periodic returns a periodic entry. An unknown name is refused with the status 404.
func (c *Client) Periodic(ctx context.Context, name string) (job.Periodic, error) {
	p, err := c.api.Periodic(ctx, name)
	return p, errorAboutNoJob(err)
}

// ListPeriodic yields the periodic entries whose names begin with a prefix, which may be empty. It ends after an error.
func (c *Client) ListPeriodic(ctx context.Context, prefix string) iter.Seq2[job.Periodic, error] {
	return withPublicErrors(c.api.ListPeriodic(ctx, prefix))
}

// RunPeriodic makes a run of a periodic entry now, and returns the id of that job. The entry's next time stays.
func (c *Client) RunPeriodic(ctx context.Context, name string) (string, error) {
	id, err := c.api.RunPeriodic(ctx, name)
	return id, errorAboutNoJob(err)
}

// entry returns the body of PUT /v1/periodic/{name}.
func (s Schedule) entry(j Job) ([]byte, error) {
	switch {
	case (s.Cron == "") == (s.Every == 0):
		return nil, errors.New("a Schedule needs exactly one of Cron and Every")
	case j.ID != "":
		return nil, errors.New("the job of a periodic entry has an ID; wanted none, because each run gets its own")
	case !j.Options.RunAt.IsZero():
		return nil, errors.New("the job of a periodic entry has a RunAt; wanted none, because the Schedule gives the times")
	case j.Options.UniqueKey != "":
		return nil, errors.New("the job of a periodic entry has a UniqueKey; wanted none, because its runs have one already")
	case !j.Options.StartBy.IsZero():
		return nil, errors.New("the job of a periodic entry has a StartBy; wanted a duration in Schedule.StartBy")
	case !j.Options.Deadline.IsZero():
		return nil, errors.New("the job of a periodic entry has a Deadline; wanted a duration in Schedule.Deadline")
	}
	j, err := j.complete()
	if err != nil {
		return nil, err
	}
	return json.Marshal(struct {
		job.Schedule
		content
		StartBy  job.Duration `json:"startBy,omitzero"`
		Deadline job.Duration `json:"deadline,omitzero"`
	}{job.Schedule{Cron: s.Cron, TimeZone: s.TimeZone, Every: job.Duration(s.Every)}, j.content(), job.Duration(s.StartBy), job.Duration(s.Deadline)})
}

// errorAboutNoJob is publicError for a call about a periodic entry.
func errorAboutNoJob(err error) error {
	err = publicError(err)
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		refused.aboutNoJob = true
	}
	return err
}
