package page

import (
	"context"
	"net/http"
	"slices"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// tagProgress says how far the jobs of a tag have come, and lists their joins.
type tagProgress struct {
	*query
	job.Counts
	Text  string
	Joins []job.Info
	// Outdated is the join that has run before some jobs of the tag ran again, unless another one is still to come.
	Outdated string
}

// Ended counts the jobs that no join waits for.
func (p tagProgress) Ended() int { return p.Total() - site.Unfinished(p.Counts) }

func loadTag(ctx context.Context, p *reading, q *query) (any, error) {
	n, err := p.Count(ctx, job.Filter{Tag: q.Tag})
	if err != nil {
		return nil, err
	}
	found, err := p.Joins(ctx, q.Tag)
	v := tagProgress{query: q, Counts: n, Text: site.TagProgress(q.Tag, n), Joins: found.Joins}
	if found.Outdated && len(waitingJoins(found.Joins)) == 0 {
		v.Outdated = found.Last
	}
	if found.Last != "" && !slices.ContainsFunc(v.Joins, func(j job.Info) bool { return j.ID == found.Last }) {
		if last, err := p.Get(ctx, found.Last); err == nil { // the history may be off
			v.Joins = append(v.Joins, last)
		}
	}
	return v, err
}

// waitingJoins returns the joins that are still to start.
func waitingJoins(all []job.Info) []job.Info {
	return slices.DeleteFunc(slices.Clone(all), func(j job.Info) bool { return j.State.Ended() || j.State == job.Running || j.Canceling })
}

// cancelJoins cancels the joins that wait for a tag. That must come before the cancellation of its jobs, which releases them.
func cancelJoins(ctx context.Context, p *reading, tag string) (changed int, _ error) {
	found, err := p.Joins(ctx, tag)
	if err != nil {
		return 0, err
	}
	for _, j := range waitingJoins(found.Joins) {
		if _, err := p.Change(ctx, httpapi.Cancel, j.ID); err == nil {
			changed++
		} else if !httpapi.Refused(err, http.StatusConflict) { // otherwise it has just finished
			return changed, err
		}
	}
	return changed, nil
}
