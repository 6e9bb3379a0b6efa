package page

import (
	"context"
	"net/http"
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
	// MoreIn has the finished states of which more jobs may match than the list has.
	MoreIn []job.State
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
func (l list) Reach() string { return display.CompleteSince(l.Page) }

// HasOuterSpaces reports whether the searched id has spaces that are easy to overlook.
func (l list) HasOuterSpaces() bool { return strings.TrimSpace(l.Prefix) != l.Prefix }

func (l list) has(id string) bool {
	return slices.ContainsFunc(l.Jobs, func(j job.Info) bool { return j.ID == id })
}

func loadList(ctx context.Context, p *reading, q *query) (_ any, err error) {
	l := list{query: q}
	l.Page, err = fullPage(ctx, &p.Client, q.Filter, listedJobs)
	if err == nil && q.SearchesAll() && l.Next == "" {
		err = l.addFinished(ctx, &p.Client)
	}
	if hasNoLists(err) {
		l.Problem, err = err.Error(), nil
	}
	if q.Prefix != "" && q.After == "" {
		l.addExact(ctx, &p.Client)
	}
	return l, err
}

// addFinished adds the finished jobs that match, after the unfinished ones.
func (l *list) addFinished(ctx context.Context, c *httpapi.Client) error {
	f := l.Filter
	f.After = ""
	for _, f.State = range []job.State{job.Confirmed, job.Dropped} {
		page, err := fullPage(ctx, c, f, listedJobs+1)
		if err != nil && !httpapi.Refused(err, http.StatusGone) { // the outcomes of a tag can be forgotten, and the history off
			return err
		}
		if l.Since = page.Since; len(page.Jobs) > listedJobs || page.Next != "" {
			page.Jobs, l.MoreIn = page.Jobs[:min(len(page.Jobs), listedJobs)], append(l.MoreIn, f.State)
		}
		l.Jobs = append(l.Jobs, slices.DeleteFunc(page.Jobs, func(j job.Info) bool { return l.has(j.ID) })...) // one may have just finished
	}
	return nil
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
		if l.State == "" && l.Problem == "" && l.Group+l.Tag+l.Kind+l.Lane == "" {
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
