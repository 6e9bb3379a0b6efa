package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// listedJobs and listedReasons bound the rows of a table.
const listedJobs, listedReasons = 50, 20

type tabs struct {
	*query
	// Known is set if the states have counts. Those are of the jobs that the search selects in each tab.
	Known  bool
	States []stateCount
	// Finished has the states whose tabs have no count.
	Finished []job.State
	// Narrowed is set if a search applies to each tab. The first one then has finished jobs too.
	Narrowed bool
}

func (s *server) tabs(ctx context.Context, q *query) (any, error) {
	t := tabs{query: q, States: stateCounts(job.Counts{}), Finished: []job.State{job.Confirmed, job.Dropped}}
	search := job.Filter{Prefix: q.Prefix, Group: q.Group, Tag: q.Tag, Kind: q.Kind, Lane: q.Lane, From: q.From, To: q.To}
	if t.Narrowed = search != (job.Filter{}); !t.Narrowed {
		if p, err := s.watches.producer(ctx, q.Producer); err == nil {
			t.Known, t.States = p.status != nil, p.summary().States()
		}
		return t, nil
	}
	n, err := s.count(ctx, q, search)
	t.Known, t.States = err == nil, stateCounts(n) // the list has the error
	if search == (job.Filter{Tag: q.Tag}) || search.Timed() {
		t.States, t.Finished = append(t.States, stateCount{job.Confirmed, n.Confirmed}, stateCount{job.Dropped, n.Dropped}), nil
	}
	return t, nil
}

// count counts the jobs of a filter at the Producer of the query.
func (s *server) count(ctx context.Context, q *query, f job.Filter) (n job.Counts, err error) {
	_, err = s.asking(func(ctx context.Context, p *reading, _ *query) (_ any, err error) {
		n, err = p.Count(ctx, f)
		return nil, err
	})(ctx, q)
	return n, err
}

// matches counts the jobs of a search that can be canceled.
type matches struct {
	*query
	Total, Dead int
}

// Noun names these jobs. A dead job is not unfinished, as in the progress of a tag.
func (m matches) Noun() string {
	if m.State == "" && m.Dead > 0 {
		return "unfinished or dead job"
	}
	return string(cmp.Or(m.State, "unfinished")) + " job"
}

// matches is empty after an error, which the list has too.
func (s *server) matches(ctx context.Context, q *query) (any, error) {
	n, _ := s.count(ctx, q, q.Filter)
	return matches{q, n.Total() - n.Confirmed - n.Dropped, n.Dead}, nil
}

// loader returns the value of a part that asks one producer.
type loader func(context.Context, *reading, *query) (any, error)

// asking calls load with the Producer of the query. It gives up when a reading of that producer fails,
// because the request itself would take a minute to, and the page would show old jobs meanwhile.
func (s *server) asking(load loader) func(context.Context, *query) (any, error) {
	return func(ctx context.Context, q *query) (any, error) {
		p, err := s.watches.producer(ctx, q.Producer)
		if err != nil {
			return nil, err
		}
		if p.err != nil {
			return nil, p.err
		}
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(p.healthy, cancel)()
		value, err := load(ctx, p, q)
		if err != nil {
			err = cmp.Or(context.Cause(p.healthy), err)
		}
		return value, err
	}
}

type reasons struct {
	*query
	Groups job.Reasons
	Total  int
}

func countReasons(ctx context.Context, p *reading, q *query) (any, error) {
	groups, err := p.Reasons(ctx, q.Filter, listedReasons, func(int) {})
	return reasons{q, groups, groups.Total()}, err
}

// reasons is empty where the list says why there are none.
func (s *server) reasons(ctx context.Context, q *query) (any, error) {
	if p, err := s.watches.producer(ctx, q.Producer); err != nil || p.err != nil {
		return reasons{query: q}, nil
	}
	r, err := s.asking(countReasons)(ctx, q)
	if err != nil && !hasNoLists(err) {
		return nil, fmt.Errorf("the reasons cannot be counted: %w", err)
	}
	return r, nil
}

// hasNoLists reports whether an error comes from an intake.
func hasNoLists(err error) bool {
	return httpapi.Refused(err, http.StatusForbidden)
}

type jobView struct {
	Producer string
	job.Info
	Description, Attempts string
	// Limit describes the limit or the tag that the job waits for, if any.
	Limit        string
	PastDeadline bool
	Outcome      []notice
}

func loadJob(ctx context.Context, p *reading, q *query) (_ any, err error) {
	v := jobView{Producer: p.Name}
	if v.Info, err = p.Get(ctx, q.ID); err != nil {
		return nil, ifUnknown(err)
	}
	settings := site.JobSettings(p.status, &v.Info)
	v.Description, v.Attempts, v.PastDeadline = display.Job(&v.Info, settings), display.Attempt(&v.Info, settings), httpapi.PastDeadline(&v.Info)
	v.Limit = cmp.Or(site.Limit(p.status, &v.Info), site.Awaited(ctx, p.Producer, &v.Info))
	v.Outcome = cancellationOf(q, &v.Info)
	return v, nil
}

// ifUnknown replaces the producer's answer for an unknown id, which is written for the authors of clients.
func ifUnknown(err error) error {
	if httpapi.Refused(err, http.StatusNotFound) {
		return errors.New("the producer does not know this job. It was never accepted, or it has ended and has left the history")
	}
	return err
}
