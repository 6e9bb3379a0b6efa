package client

import (
	"context"
	"errors"
	"iter"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// Selection selects the jobs that match each of its fields. An empty field matches every job.
type Selection struct {
	// State is one state. Without it, confirmed and dropped jobs are left out. Only List can select those.
	State job.State
	// Prefix is the beginning of the id.
	Prefix string
	// Group, Kind and Lane must match exactly.
	Group, Kind, Lane string
}

func (s Selection) filter() job.Filter {
	return job.Filter{State: s.State, Prefix: s.Prefix, Group: s.Group, Kind: s.Kind, Lane: s.Lane}
}

// Count returns the numbers of the selected jobs in each state.
func (c *Client) Count(ctx context.Context, s Selection) (job.Counts, error) {
	counts, err := c.api.Count(ctx, s.filter())
	return counts, publicError(err)
}

// List yields the selected jobs, and fetches them in pages as the loop goes on. It ends after an error.
// It needs the role Operate.
func (c *Client) List(ctx context.Context, s Selection) iter.Seq2[job.Info, error] {
	return func(yield func(job.Info, error) bool) {
		filter := s.filter()
		filter.Limit = job.MaxLimit
		for page, err := range c.api.Pages(ctx, filter) {
			if err == nil && page.Jobs == nil {
				err = errors.New("a server that is no producer answered without a list of jobs")
			}
			if err != nil {
				yield(job.Info{}, publicError(err))
				return
			}
			for i := range page.Jobs {
				if !yield(page.Jobs[i], nil) {
					return
				}
			}
		}
	}
}

// CancelAll cancels the selected jobs, and returns how many it has certainly canceled, also with an error.
// It refuses an empty selection, and needs the role Operate.
func (c *Client) CancelAll(ctx context.Context, s Selection) (int, error) {
	if s == (Selection{}) {
		return 0, errors.New("the selection is empty; wanted at least one of State, Prefix, Group, Kind and Lane")
	}
	canceled, err := c.api.ChangeAll(ctx, httpapi.Cancel, s.filter(), func(int) {})
	return canceled, publicError(err)
}
