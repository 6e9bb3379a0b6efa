package workpull

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// maxPatterns bounds the memory of CountReasons.
const maxPatterns = 5000

// List returns a page of the unfinished jobs of a producer endpoint, in the order in which they were
// stored. It examines at most 100,000 jobs, 1,000 in each turn of the controller, and ends after
// about 5 s. So a page can be short or empty although more jobs match. Continue with its Next until
// that is empty.
//
// With the state Confirmed or Dropped, it lists the records of finished jobs, the latest first.
// That needs WithReliableRecords or WithReliableHistory. With a Tag and no times, it lists the jobs of that tag's latest set in
// the order in which they were stored, for as long as Outcomes has them.
//
// With the state All, or with times and no state, the finished jobs follow the unfinished ones. A job that finishes
// meanwhile can then be in two pages.
//
// Otherwise the pages have each job at most once, and no job that was stored after the list began. A
// DurableWorkQueue keeps Next valid across restarts. The error is a *job.FilterError for a bad filter.
func List(ctx context.Context, producer *actor.PID, filter job.Filter) (page job.Page, err error) {
	switch {
	case filter.State.Finished() && filter.Tag != "" && !filter.Timed():
		page, err = listFinishedMembers(ctx, producer, filter)
	case readsHistory(&filter):
		page, err = listFinished(ctx, producer, filter, []job.Info{}, nil)
	default:
		page, err = listUnfinished(ctx, producer, filter)
	}
	if err != nil {
		return job.Page{}, fmt.Errorf("list jobs: %w", err)
	}
	return page, nil
}

// readsHistory reports whether a list or a count has only finished jobs left.
func readsHistory(f *job.Filter) bool {
	return f.State.Finished() || f.AllStates() && strings.HasPrefix(f.After, historyMark)
}

// listUnfinished goes on with the finished jobs after its last one, if the filter has all states.
func listUnfinished(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Page, error) {
	jobs, listed := []job.Info{}, map[uint64]bool{}
	next, err := scan(ctx, producer, filter, visitor{
		limit: cmp.Or(filter.Limit, job.DefaultLimit), cost: encodeCost, needs: allFailures,
		visit: func(j *job.Info, sequence uint64) { jobs, listed[sequence] = append(jobs, *j), true },
	})
	if err != nil || next != "" || !filter.AllStates() {
		return job.Page{Jobs: jobs, Next: next}, err
	}
	filter.After = ""
	return listFinished(ctx, producer, filter, jobs, listed)
}

// CountReasons groups the selected jobs by the patterns of their reasons, and returns the most frequent
// groups. It examines as many jobs as List. Only dead and delayed jobs are counted.
func CountReasons(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Reasons, error) {
	began, err := query(ctx, producer, func(p *core.Producer, now time.Duration) (time.Time, error) { return p.Origin.Add(now).UTC(), nil })
	if err != nil {
		return job.Reasons{}, fmt.Errorf("count reasons: %w", err)
	}
	type group struct {
		job.Reason
		reason []byte // most jobs replace it
	}
	groups, others, pastDeadline, pattern := map[string]*group{}, 0, 0, []byte{}
	next, err := scan(ctx, producer, filter, visitor{limit: math.MaxInt, needs: lastFailure, visit: func(j *job.Info, _ uint64) {
		pattern = j.AppendPattern(pattern[:0])
		if len(pattern) == 0 {
			return
		}
		late := !j.Expires().IsZero() && !j.Expires().After(began)
		if late {
			pastDeadline++
		}
		g := groups[string(pattern)]
		switch {
		case g == nil && len(groups) == maxPatterns:
			others++
			return
		case g == nil:
			g = &group{Reason: job.Reason{Pattern: string(pattern)}}
			groups[g.Pattern] = g
		}
		if at := j.LastFailure(); !at.Before(g.Last) {
			g.reason, g.ID, g.Last = append(g.reason[:0], j.Reason...), j.ID, at
		}
		if g.Count++; late {
			g.PastDeadline++
		}
	}})
	if err != nil {
		return job.Reasons{}, fmt.Errorf("count reasons: %w", err)
	}
	all := make([]job.Reason, 0, len(groups))
	for _, g := range groups {
		g.Reason.Reason = view(g.reason)
		all = append(all, g.Reason)
	}
	slices.SortFunc(all, func(a, b job.Reason) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.Pattern, b.Pattern)) })
	shown := min(len(all), cmp.Or(filter.Limit, job.DefaultLimit))
	for _, g := range all[shown:] {
		others += g.Count
	}
	return job.Reasons{Reasons: all[:shown], Others: others, PastDeadline: pastDeadline, Began: began, Next: next}, nil
}

// cursor is a place in a list.
type cursor struct {
	core.Span
	selection uint32 // a hash of the filter
	session   uint64 // 0 for the sequences of a queue, which outlive a session
}

const cursorFormat = "%x.%x.%x.%x"

// String returns the Next of a page.
func (c cursor) String() string {
	if c.After >= c.Last {
		return ""
	}
	return fmt.Sprintf(cursorFormat, c.After, c.Last, c.selection, c.session)
}

// firstCursor returns the place at which a new list of unfinished jobs begins.
func firstCursor(p *core.Producer) cursor {
	first := cursor{Span: p.All()}
	if p.Epoch() == 0 || p.QueueInMemory {
		first.session = p.Session()
	}
	return first
}

// parseCursor returns the place at which a filter begins. First is that of a new list, without its selection.
func parseCursor(f job.Filter, first cursor) (cursor, error) {
	hash := fnv.New32a()
	_, _ = fmt.Fprintf(hash, "%q%q%q%q%q%q%q%q%s", f.State, f.Prefix, f.Group, f.Tag, f.Kind, f.Lane, f.Reason, f.Pattern, f.Until.UTC()) // a hash returns no error
	if f.Timed() {                                                                                                                        // the times themselves move from page to page if a client gives them as durations
		_, _ = fmt.Fprint(hash, f.From.IsZero(), f.To.IsZero())
	}
	first.selection = hash.Sum32()
	if f.After == "" {
		return first, nil
	}
	var c cursor
	_, err := fmt.Sscanf(f.After, cursorFormat, &c.After, &c.Last, &c.selection, &c.session)
	switch {
	case err != nil || c.String() != f.After:
		return c, &job.FilterError{Problem: fmt.Sprintf("after is %.80q", f.After), Wanted: "the field next of the previous answer"}
	case c.selection != first.selection:
		return c, &job.FilterError{Problem: "after belongs to another selection", Wanted: "the same state, prefix, group, tag, kind, lane, reason, pattern, until, from and to as in the previous request"}
	case c.session != first.session || c.Last > first.Last:
		return c, &job.FilterError{Problem: "after belongs to another producer, or to jobs that are lost or forgotten", Wanted: "a request without after"}
	}
	return c, nil
}
