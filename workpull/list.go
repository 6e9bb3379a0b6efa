package workpull

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

const (
	// One call examines jobs in at most scanTurns turns, and begins none after scanTime.
	scanTurns = 100
	scanTime  = 5 * time.Second

	// All calls for an endpoint share a twentieth of a processor, so that dispatch keeps its rate.
	// The unit is an estimated microsecond of work.
	scanRate, scanBurst = 50_000, 100_000
	turnCost            = 50
	describeCost        = 2 // of a job
	readCost            = 2 // of a job with paged failures; a read takes longer, but only one scan reads at a time
	encodeCost          = 8 // of a job that the caller gets, and probably sends as JSON

	// maxPatterns bounds the memory of CountReasons.
	maxPatterns = 5000
)

// List returns a page of the unfinished jobs of a producer endpoint, in the order in which they were
// stored. It examines at most 100,000 jobs, 1,000 in each turn of the controller, and ends after
// about 5 s. So a page can be short or empty although more jobs match. Continue with its Next until
// that is empty.
//
// With the state Confirmed or Dropped, it lists the jobs of the endpoint's history, the latest first.
// That needs WithReliableHistory. A restart ends such a list. With a Tag too, it lists that tag's jobs in
// the order in which they were stored, for as long as Outcomes has them.
//
// The pages have each job at most once, and no job that was stored after the list began. A
// DurableWorkQueue keeps Next valid across restarts. The error is a *job.FilterError for a bad filter.
func List(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Page, error) {
	if filter.Tag != "" && filter.State.Finished() {
		page, err := listFinishedMembers(ctx, producer, filter)
		if err != nil {
			return job.Page{}, fmt.Errorf("list jobs: %w", err)
		}
		return page, nil
	}
	jobs := []job.Info{}
	next, err := scan(ctx, producer, filter, cmp.Or(filter.Limit, job.DefaultLimit), encodeCost, func(j *job.Info) { jobs = append(jobs, *j) })
	if err != nil {
		return job.Page{}, fmt.Errorf("list jobs: %w", err)
	}
	return job.Page{Jobs: jobs, Next: next}, nil
}

// CountReasons groups the selected jobs by the patterns of their reasons, and returns the most frequent
// groups. It examines as many jobs as List. Only dead and delayed jobs are counted.
func CountReasons(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Reasons, error) {
	began, err := query(ctx, producer, func(p *core.Producer, now time.Duration) (time.Time, error) { return p.Origin.Add(now).UTC(), nil })
	if err != nil {
		return job.Reasons{}, fmt.Errorf("count reasons: %w", err)
	}
	groups, others := map[string]job.Reason{}, 0
	next, err := scan(ctx, producer, filter, math.MaxInt, 0, func(j *job.Info) {
		pattern := j.Pattern()
		switch g := groups[pattern]; {
		case pattern == "":
		case g.Count == 0 && len(groups) == maxPatterns:
			others++
		default:
			if at := j.LastFailure(); !at.Before(g.Last) {
				g.Pattern, g.Reason, g.ID, g.Last = pattern, j.Reason, j.ID, at
			}
			g.Count++
			groups[pattern] = g
		}
	})
	if err != nil {
		return job.Reasons{}, fmt.Errorf("count reasons: %w", err)
	}
	all := slices.AppendSeq([]job.Reason{}, maps.Values(groups))
	slices.SortFunc(all, func(a, b job.Reason) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.Pattern, b.Pattern)) })
	shown := min(len(all), cmp.Or(filter.Limit, job.DefaultLimit))
	for _, g := range all[shown:] {
		others += g.Count
	}
	return job.Reasons{Reasons: all[:shown], Others: others, Began: began, Next: next}, nil
}

// scan calls visit for at most limit selected jobs, and returns where the next scan continues.
func scan(ctx context.Context, producer *actor.PID, filter job.Filter, limit, visitCost int, visit func(*job.Info)) (next string, err error) {
	e, ok := endpointOf(producer)
	if !ok {
		return "", ErrNotEndpoint
	}
	if err := filter.Validate(); err != nil {
		return "", err
	}
	for turn, began := 0, time.Now(); turn < scanTurns && limit > 0 && time.Since(began) < scanTime; turn++ {
		if err := e.scans.WaitN(ctx, turnCost); err != nil {
			return "", fmt.Errorf("wait for other lists: %w", err)
		}
		part, err := query(ctx, producer, func(p *core.Producer, now time.Duration) (part, error) {
			if filter.State.Finished() {
				return examineHistory(p, now, filter, limit)
			}
			return examine(p, filter, limit)
		})
		if err == nil && len(part.paged) > 0 {
			err = e.completePart(ctx, producer, &part)
		}
		if err != nil {
			return "", err
		}
		cost := describeCost*len(part.jobs) + readCost*len(part.paged)
		for i := range part.jobs { // reasons can be long, so they are compared after the turn
			j := &part.jobs[i]
			if ended := j.State == "" || j.State.Finished() && filter.State == ""; ended || !filter.Matches(j) {
				continue
			}
			if limit == 0 {
				part.rest.After = part.sequences[i] - 1
				break
			}
			visit(j)
			limit, cost = limit-1, cost+visitCost
		}
		e.scans.ReserveN(time.Now(), cost)
		if filter.After = part.rest.String(); filter.After == "" {
			break
		}
	}
	return filter.After, nil
}

// completePart adds the paged failures to a part. Scans take turns at this, because a part can have megabytes of them.
func (e *endpoint) completePart(ctx context.Context, producer *actor.PID, p *part) error {
	select {
	case e.scanReads <- struct{}{}:
		defer func() { <-e.scanReads }()
		return p.addFailures(ctx, producer, describeTries)
	case <-ctx.Done():
		return fmt.Errorf("wait for other lists: %w", ctx.Err())
	}
}

// part is the jobs with a filter's state, prefix, group, tag, kind and lane that one turn has found.
type part struct {
	descriptions
	sequences []uint64 // only of unfinished jobs, whose number can exceed the limit
	rest      cursor
}

func examine(p *core.Producer, filter job.Filter, limit int) (part, error) {
	at, err := parseCursor(filter, firstCursor(p))
	if err != nil {
		return part{}, err
	}
	if filter.Reason != "" || filter.Pattern != "" || !filter.Until.IsZero() {
		limit = core.MaxExamined
	}
	var found []*core.Job
	found, at.Span = p.List(at.Span, &filter, limit)
	result := partOf(p, found)
	result.rest = at
	return result, nil
}

func partOf(p *core.Producer, found []*core.Job) part {
	result := part{descriptions: descriptions{jobs: make([]job.Info, len(found))}, sequences: make([]uint64, len(found))}
	for i, j := range found {
		result.jobs[i], result.sequences[i] = p.Describe(j), j.StoreSequence
		result.paged.note(i, j)
	}
	return result
}

func examineHistory(p *core.Producer, now time.Duration, filter job.Filter, limit int) (found part, err error) {
	history := p.Finished()
	if history == nil {
		return part{}, &job.FilterError{Problem: fmt.Sprintf("%s jobs are not kept", filter.State), Wanted: "an endpoint with WithReliableHistory"}
	}
	if found.rest, err = parseCursor(filter, cursor{Span: core.Span{Last: history.Total()}, session: p.Session()}); err != nil {
		return part{}, err
	}
	found.jobs, found.rest.Span = history.List(p.Origin.Add(now), found.rest.Span, &filter, limit)
	return found, nil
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
	if p.Epoch() == 0 {
		first.session = p.Session()
	}
	return first
}

// parseCursor returns the place at which a filter begins. First is that of a new list, without its selection.
func parseCursor(f job.Filter, first cursor) (cursor, error) {
	hash := fnv.New32a()
	_, _ = fmt.Fprintf(hash, "%q%q%q%q%q%q%q%q%s", f.State, f.Prefix, f.Group, f.Tag, f.Kind, f.Lane, f.Reason, f.Pattern, f.Until.UTC()) // a hash returns no error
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
		return c, &job.FilterError{Problem: "after belongs to another selection", Wanted: "the same state, prefix, group, tag, kind, lane, reason, pattern and until as in the previous request"}
	case c.session != first.session || c.Last > first.Last:
		return c, &job.FilterError{Problem: "after belongs to another producer, or to jobs that are lost or forgotten", Wanted: "a request without after"}
	}
	return c, nil
}
