package client

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// Selection selects the jobs that match each of its fields. An empty field matches every job.
type Selection struct {
	// State is one state, or job.All. Without it, confirmed and dropped jobs are left out, except with From or To, and in the count of a Tag.
	State job.State
	// Prefix is the beginning of the id.
	Prefix string
	// Group, Kind, Lane and Tag must match exactly.
	Group, Kind, Lane, Tag string
	// From and To select the jobs that were accepted, last ran or ended between them. CancelAll and RedriveAll refuse them.
	From, To time.Time
}

func (s Selection) filter() job.Filter {
	return job.Filter{State: s.State, Prefix: s.Prefix, Group: s.Group, Kind: s.Kind, Lane: s.Lane, Tag: s.Tag, From: s.From, To: s.To}
}

// Count returns the numbers of the selected jobs in each state. A selection of only a Tag, with or without a State, also
// counts confirmed and dropped jobs. Counts.Since says from when the history has finished jobs.
func (c *Client) Count(ctx context.Context, s Selection) (job.Counts, error) {
	counts, err := c.api.Count(ctx, s.filter())
	return counts, publicError(err)
}

// List yields the selected jobs, and fetches them in pages as the loop goes on. It ends after an error.
// Without a Tag, it needs the role Operate.
func (c *Client) List(ctx context.Context, s Selection) iter.Seq2[job.Info, error] {
	filter := s.filter()
	filter.Limit = job.MaxLimit
	return withPublicErrors(c.api.Jobs(ctx, filter))
}

// Stats sums up the selected finished jobs: their numbers, their failed attempts, and how long they have waited and run.
// Without a Tag, it needs the role Operate.
func (c *Client) Stats(ctx context.Context, s Selection, by job.Grouping) (job.Stats, error) {
	stats, err := c.api.Stats(ctx, s.filter(), by)
	return stats, publicError(err)
}

// Outcomes yields each job of a tag with its state and its result, in the order in which they were accepted. It fetches
// them in pages as the loop goes on, and ends after an error. It does not wait for unfinished jobs.
// With the context of a join's handler, it yields the jobs that this join has waited for.
func (c *Client) Outcomes(ctx context.Context, tag string) iter.Seq2[job.Outcome, error] {
	return withPublicErrors(c.api.Outcomes(ctx, tag))
}

// JoinOutcomes is Outcomes for a handler that gets its jobs over HTTP, and so has to pass its join's id. An empty id names no join.
func (c *Client) JoinOutcomes(ctx context.Context, tag, join string) iter.Seq2[job.Outcome, error] {
	return withPublicErrors(c.api.JoinOutcomes(ctx, tag, join))
}

// CancelAll cancels the selected jobs, and returns how many it has certainly canceled, also with an error.
// It refuses an empty selection. Without a Tag, it needs the role Operate.
func (c *Client) CancelAll(ctx context.Context, s Selection) (int, error) {
	return c.changeAll(ctx, httpapi.Cancel, s)
}

// RedriveAll runs the selected dead jobs again, and is otherwise like CancelAll. With the State job.Delayed or
// job.Scheduled, it runs those jobs now.
func (c *Client) RedriveAll(ctx context.Context, s Selection) (int, error) {
	return c.changeAll(ctx, httpapi.Redrive, s)
}

func (c *Client) changeAll(ctx context.Context, change httpapi.Change, s Selection) (int, error) {
	if s == (Selection{}) {
		return 0, errors.New("the selection is empty; wanted at least one of State, Prefix, Group, Kind, Lane and Tag")
	}
	changed, err := c.api.ChangeAll(ctx, change, s.filter(), func(int) {})
	return changed, publicError(err)
}
