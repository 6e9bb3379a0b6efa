package page

import (
	"context"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

type list struct {
	*query
	job.Page
	// Exact is the job whose id is the searched text, if the rest of the query leaves it out.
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

// Reach says from when the list has the finished jobs.
func (l list) Reach() string { return display.CompleteSince(l.Since) }

// HasOuterSpaces reports whether the searched id has spaces that are easy to overlook.
func (l list) HasOuterSpaces() bool { return strings.TrimSpace(l.Prefix) != l.Prefix }

func (l list) has(id string) bool {
	return slices.ContainsFunc(l.Jobs, func(j job.Info) bool { return j.ID == id })
}

func loadList(ctx context.Context, p *reading, q *query) (_ any, err error) {
	l := list{query: q}
	f := q.Filter
	if q.SearchesAll() {
		f.State = job.All
	}
	l.Page, err = fullPage(ctx, &p.Client, f, listedJobs)
	if hasNoLists(err) {
		l.Problem, err = err.Error(), nil
	}
	if q.Prefix != "" && q.After == "" {
		l.addExact(ctx, &p.Client)
	}
	return l, err
}

// addExact looks the searched text up as a whole id. That also finds a job in another state, and an old
// one. A pasted id often has spaces around it, so the text is also tried without them.
func (l *list) addExact(ctx context.Context, c *httpapi.Client) {
	for _, id := range slices.Compact([]string{l.Prefix, strings.TrimSpace(l.Prefix)}) {
		if l.has(id) {
			return
		}
		j, err := c.Get(ctx, id)
		if err != nil {
			continue
		}
		if l.State == "" && l.Problem == "" && l.Group+l.Tag+l.Kind+l.Lane == "" && !l.Timed() {
			l.Jobs = slices.Insert(l.Jobs, 0, j)
		} else {
			l.Exact = &j
		}
		return
	}
}

// fullPage continues a search until it has so many jobs, because a page of the producer can be empty. It takes one page
// of the history, because a week is too much to search at each refresh.
func fullPage(ctx context.Context, c *httpapi.Client, f job.Filter, jobs int) (all job.Page, err error) {
	for more := true; more; more = all.Next != "" && len(all.Jobs) < jobs && all.Since.IsZero() {
		f.Limit = jobs - len(all.Jobs)
		page, err := c.List(ctx, f)
		if err != nil {
			return job.Page{}, err
		}
		all.Jobs, all.Next, all.Since, f.After = append(all.Jobs, page.Jobs...), page.Next, page.Since, page.Next
	}
	return all, nil
}
