package page

import (
	"context"
	"slices"
	"time"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// confirmation describes the jobs that a change would reach.
type confirmation struct {
	*query
	Total int
	// Late counts the dead jobs that a redrive leaves out, because their deadline has passed. Total does not have them.
	Late int
	// Groups divides dead or delayed jobs, and States divides the jobs of any other selection.
	Groups job.Reasons
	States []stateCount
	// Variants has the words that differ among the Sampled oldest jobs, by pattern.
	Variants map[string][]variants
	Sampled  int
	// Joins wait for the tag of a cancellation.
	Joins []job.Info
	// bound has the parameters that keep the change to the counted jobs, in pairs.
	bound []any
}

// Address is where the form sends the change.
func (c confirmation) Address() string {
	return c.Link("change", append([]any{"change", c.Change, "count", c.Total}, c.bound...)...)
}

// confirm counts the jobs of a change.
func confirm(ctx context.Context, p *reading, q *query) (any, error) {
	if err := q.suits("confirm"); err != nil {
		return nil, err
	}
	switch {
	case q.ID != "":
		return confirmOne(ctx, p, q)
	case q.Failed():
		return confirmFailed(ctx, p, q)
	}
	return confirmUnfinished(ctx, p, q)
}

func confirmOne(ctx context.Context, p *reading, q *query) (confirmation, error) {
	c := confirmation{query: q}
	switch j, err := p.Get(ctx, q.ID); {
	case err != nil:
		return c, ifUnknown(err)
	case j.State == job.Dead && q.Change == httpapi.Redrive && httpapi.PastDeadline(&j):
		c.Late = 1
	// A job that waits can start at any moment, and Cancel means the same then.
	case j.State == q.State, q.Change == httpapi.Cancel && !q.Failed() && !j.State.Finished():
		c.Total, q.State = 1, j.State
	}
	return c, nil
}

// confirmFailed bounds a change by the time of the count, which leaves out the jobs that fail later.
func confirmFailed(ctx context.Context, p *reading, q *query) (c confirmation, err error) {
	c.query = q
	if c.Groups, err = p.Reasons(ctx, q.Filter, listedReasons, func(int) {}); err != nil {
		return c, err
	}
	if q.Change == httpapi.Redrive {
		c.Late = c.Groups.PastDeadline
	}
	c.Total, c.bound = c.Groups.Total()-c.Late, []any{"until", c.Groups.Began.Format(time.RFC3339Nano)}
	sample, err := fullPage(ctx, &p.Client, q.Filter, job.MaxLimit)
	c.Variants, c.Sampled = variantsOf(sample.Jobs), len(sample.Jobs)
	return c, err
}

// confirmUnfinished bounds a change by the place after the first job of a list. A list that continues there has no job
// that was accepted later. With only a limit, new jobs would take the places of those that finish while the user reads.
func confirmUnfinished(ctx context.Context, p *reading, q *query) (confirmation, error) {
	c := confirmation{query: q}
	first, err := fullPage(ctx, &p.Client, q.Filter, 1)
	if err != nil || len(first.Jobs) == 0 {
		return c, err
	}
	if q.Tag != "" {
		found, err := p.Joins(ctx, q.Tag)
		if c.Joins = waitingJoins(found.Joins); err != nil {
			return c, err
		}
	}
	var counts job.Counts
	if rest := q.Filter; first.Next != "" {
		rest.After = first.Next
		if counts, err = p.Count(ctx, rest); err != nil {
			return c, err
		}
	}
	if n := counts.Of(first.Jobs[0].State); n != nil {
		*n++
	}
	c.Total, c.bound = counts.Total(), []any{"first", first.Jobs[0].ID, "after", first.Next}
	c.States = slices.DeleteFunc(stateCounts(counts), func(s stateCount) bool { return s.Jobs == 0 })
	return c, nil
}
