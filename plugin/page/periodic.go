package page

import (
	"context"
	"errors"
	"net/http"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// entries is a page of periodic entries.
type entries struct {
	*query
	Rows []entryRow
	Next string
}

type entryRow struct {
	job.Periodic
	When, Due string
}

func rowOf(e *job.Periodic) entryRow { return entryRow{*e, site.Schedule(e.Schedule), site.NextRun(e)} }

// Tone is the class of the last outcome in the style sheet.
func (r entryRow) Tone() string {
	return map[string]string{job.RunSucceeded: "good", job.RunFailed: "warn", job.RunExpired: "warn", job.RunDead: "bad"}[r.LastOutcome.Outcome]
}

// loadEntries continues a search for failing entries until it has found some, because the producer cannot select them.
func loadEntries(ctx context.Context, p *reading, q *query) (any, error) {
	all, limit := entries{query: q, Next: q.After}, listedJobs
	if q.Failing {
		limit = job.MaxLimit
	}
	for more := true; more; more = all.Next != "" && len(all.Rows) < listedJobs {
		var page job.PeriodicPage
		if err := p.Call(ctx, http.MethodGet, link("/v1/periodic", "prefix", q.Prefix, "after", all.Next, "limit", limit), &page); err != nil {
			return nil, err
		}
		for i := range page.Entries {
			if e := &page.Entries[i]; !q.Failing || !e.FailingSince.IsZero() {
				all.Rows = append(all.Rows, rowOf(e))
			}
		}
		all.Next = page.Next
	}
	return all, nil
}

// confirmRun reads the entry that the user is about to run.
func confirmRun(ctx context.Context, p *reading, q *query) (any, error) {
	e, err := p.Periodic(ctx, q.Entry)
	return entries{query: q, Rows: []entryRow{rowOf(&e)}}, ifUnknownEntry(err)
}

// run makes a confirmed run of an entry, and sends the browser to its job. It goes on when the browser leaves.
func (s *server) run(w http.ResponseWriter, r *http.Request) {
	p, q, ok := s.beginChange(w, r, "run")
	if !ok {
		return
	}
	id, err := p.RunPeriodic(s.ctx, q.Entry)
	if err != nil {
		s.refuse(w, http.StatusConflict, q, ifUnknownEntry(err))
		return
	}
	seeOther(w, link("job", "producer", q.Producer, "id", id))
}

// ifUnknownEntry replaces the producer's answer for an unknown name, which is written for the authors of clients.
func ifUnknownEntry(err error) error {
	if httpapi.Refused(err, http.StatusNotFound) {
		return errors.New("the producer has no periodic entry with this name. It may have been removed")
	}
	return err
}
