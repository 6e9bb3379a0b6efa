package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// listedJobs and listedReasons bound the rows of a table.
const listedJobs, listedReasons = 50, 20

type tabs struct {
	*query
	Summary summary
	tagged  *job.Counts // of the query's tag, if the producer has counted them
}

// States counts the jobs of each state. They have the tag that the query selects, or else its lane and its kind.
func (t tabs) States() []stateCount {
	if n := t.tagged; n != nil {
		return append(stateCounts(*n), stateCount{job.Confirmed, n.Confirmed}, stateCount{job.Dropped, n.Dropped})
	}
	if t.Summary.Status == nil || t.Kind+t.Lane == "" {
		return t.Summary.States()
	}
	var sum job.Counts
	for _, l := range t.Summary.Status.Lanes {
		for _, k := range l.Kinds {
			if (t.Lane == "" || l.Name == t.Lane) && (t.Kind == "" || k.Kind == t.Kind) {
				sum.Add(k.Counts)
			}
		}
	}
	return stateCounts(sum)
}

// Finished returns the states whose tabs have no count.
func (t tabs) Finished() []job.State {
	if t.tagged != nil {
		return nil
	}
	return []job.State{job.Confirmed, job.Dropped}
}

func (s *server) tabs(ctx context.Context, q *query) (any, error) {
	p, err := s.watches.producer(ctx, q.Producer)
	if err != nil {
		return tabs{query: q}, nil // the list has the error
	}
	t := tabs{query: q, Summary: p.summary()}
	if q.Tag == "" {
		return t, nil
	}
	if progress, err := s.asking(loadTag)(ctx, q); err == nil {
		t.tagged = new(progress.(tagProgress).Counts)
	} else {
		t.Summary.Status = nil // its counts are not those of the tag
	}
	return t, nil
}

// tagProgress says how far the jobs of a tag have come.
type tagProgress struct {
	job.Counts
	Text string
}

// Ended counts the jobs that no join waits for.
func (p tagProgress) Ended() int { return p.Total() - site.Unfinished(p.Counts) }

func loadTag(ctx context.Context, p *reading, q *query) (any, error) {
	n, err := p.Count(ctx, job.Filter{Tag: q.Tag})
	return tagProgress{n, site.TagProgress(q.Tag, n)}, err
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

type list struct {
	*query
	job.Page
	// Exact is the job whose id is the searched text, if the list does not have it.
	Exact *job.Info
	// Problem is why there is no list, although there is Exact.
	Problem string
}

// HasGroups reports whether the list needs a column for groups.
func (l list) HasGroups() bool {
	return slices.ContainsFunc(l.Jobs, func(j job.Info) bool { return j.Group != "" })
}

// HasTags reports whether the list needs a column for tags.
func (l list) HasTags() bool {
	return slices.ContainsFunc(l.Jobs, func(j job.Info) bool { return j.Tag != "" })
}

// HasKinds reports whether the list needs a column for kinds.
func (l list) HasKinds() bool {
	return slices.ContainsFunc(l.Jobs, func(j job.Info) bool { return j.Kind != "" })
}

// HasLanes reports whether the list needs a column for lanes.
func (l list) HasLanes() bool {
	return slices.ContainsFunc(l.Jobs, func(j job.Info) bool { return j.Lane != "" })
}

// HasProgress reports whether a job of the list has progress.
func (l list) HasProgress() bool {
	return slices.ContainsFunc(l.Jobs, func(j job.Info) bool { return j.Progress != nil })
}

func loadList(ctx context.Context, p *reading, q *query) (_ any, err error) {
	l := list{query: q}
	l.Page, err = fullPage(ctx, &p.Client, q.Filter)
	if q.Prefix != "" && q.After == "" && !slices.ContainsFunc(l.Jobs, func(j job.Info) bool { return j.ID == q.Prefix }) {
		if j, err := p.Get(ctx, q.Prefix); err == nil { // it is finished, or in another state
			l.Exact = &j
		}
	}
	if hasNoLists(err) {
		l.Problem, err = err.Error(), nil
	}
	return l, err
}

// fullPage continues a search until it has enough jobs, because a page of the producer can be empty.
func fullPage(ctx context.Context, c *httpapi.Client, f job.Filter) (all job.Page, err error) {
	for more := true; more; more = all.Next != "" && len(all.Jobs) < listedJobs {
		f.Limit = listedJobs - len(all.Jobs)
		page, err := c.List(ctx, f)
		if err != nil {
			return job.Page{}, err
		}
		all.Jobs, all.Next, f.After = append(all.Jobs, page.Jobs...), page.Next, page.Next
	}
	return all, nil
}

type jobView struct {
	Producer string
	job.Info
	Description, Attempts string
	// Limit describes the limit or the tag that the job waits for, if any.
	Limit        string
	PastDeadline bool
}

func loadJob(ctx context.Context, p *reading, q *query) (_ any, err error) {
	v := jobView{Producer: p.Name}
	if v.Info, err = p.Get(ctx, q.ID); err != nil {
		return nil, ifUnknown(err)
	}
	settings := site.JobSettings(p.status, &v.Info)
	v.Description, v.Attempts, v.PastDeadline = display.Job(&v.Info, settings), display.Attempt(&v.Info, settings), httpapi.PastDeadline(&v.Info)
	v.Limit = cmp.Or(site.Limit(p.status, &v.Info), site.Awaited(ctx, p.Producer, &v.Info))
	slices.Reverse(v.Failures)
	return v, nil
}

// ifUnknown replaces the producer's answer for an unknown id, which is written for the authors of clients.
func ifUnknown(err error) error {
	if httpapi.Refused(err, http.StatusNotFound) {
		return errors.New("the producer does not know this job. It was never accepted, or it has ended and is no longer remembered")
	}
	return err
}
