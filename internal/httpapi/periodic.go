package httpapi

import (
	"context"
	"fmt"
	"iter"
	"net/http"

	"github.com/workpull/operator/job"
)

// Schedule creates or replaces a periodic entry. The entry is the JSON of PUT /v1/periodic/{name}.
func (c *Client) Schedule(ctx context.Context, name string, entry []byte) (p job.Periodic, err error) {
	err = c.aboutEntry(ctx, http.MethodPut, name, "", entry, "name", &p)
	return p, err
}

// Unschedule removes a periodic entry. It also succeeds if there is none.
func (c *Client) Unschedule(ctx context.Context, name string) error {
	return c.aboutEntry(ctx, http.MethodDelete, name, "", nil, "name", new(struct{}))
}

// Periodic returns a periodic entry. An unknown name is a Refusal with the status 404.
func (c *Client) Periodic(ctx context.Context, name string) (p job.Periodic, err error) {
	err = c.aboutEntry(ctx, http.MethodGet, name, "", nil, "name", &p)
	return p, err
}

// RunPeriodic makes a run of a periodic entry now, and returns its id.
func (c *Client) RunPeriodic(ctx context.Context, name string) (string, error) {
	var run job.Submitted
	err := c.aboutEntry(ctx, http.MethodPost, name, "/run", nil, "id", &run)
	return run.ID, err
}

// ListPeriodic yields the periodic entries whose names begin with a prefix, up to the first error.
func (c *Client) ListPeriodic(ctx context.Context, prefix string) iter.Seq2[job.Periodic, error] {
	return items(func(after string) ([]job.Periodic, string, error) {
		var page job.PeriodicPage
		err := c.read(ctx, "/v1/periodic"+query(job.Filter{Prefix: prefix, After: after}), "entries", &page)
		return page.Entries, page.Next, err
	})
}

// aboutEntry checks the name first, because an invalid one could lead to another route.
func (c *Client) aboutEntry(ctx context.Context, method, name, suffix string, body []byte, field string, into any) error {
	if !job.ValidPeriodicName(name) {
		return Final{fmt.Errorf("the name of the periodic entry is %.110q; wanted %s", name, job.WantedPeriodicName)}
	}
	return c.exchange(ctx, method, "/v1/periodic/"+name+suffix, body, field, into)
}
