package workpull

import (
	"context"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// CountJobs counts the unfinished and dead jobs that a filter selects, by their states. A selection by only state, kind
// and lane is usually answered at once. Otherwise CountJobs examines as many jobs as List. Add the counts of the calls
// that continue with Next, until that is empty. A selection by only tag and state is answered at once, and counts
// the confirmed and dropped jobs of the tag's latest set too.
//
// The error is a *job.FilterError for any other filter that selects finished jobs, and for one that selects by failures.
func CountJobs(ctx context.Context, producer *actor.PID, filter job.Filter) (sum job.Counts, err error) {
	e, ok := endpointOf(producer)
	switch {
	case !ok:
		return sum, fmt.Errorf("count jobs: %w", ErrNotEndpoint)
	case filter.Tag != "" && filter == (job.Filter{Tag: filter.Tag, State: filter.State}):
		return countTag(ctx, producer, filter)
	case filter.State.Finished() || filter.Reason != "" || filter.Pattern != "" || !filter.Until.IsZero() || filter.Limit != 0:
		return sum, &job.FilterError{Problem: "jobs cannot be counted with this selection", Wanted: "only prefix, group, tag, kind, lane, and the state of an unfinished or dead job"}
	}
	err = filter.Validate()
	for turn, began := 0, time.Now(); err == nil && turn < scanTurns && time.Since(began) < scanTime; turn++ {
		var part job.Counts
		if err = e.scans.WaitN(ctx, turnCost); err == nil {
			part, err = query(ctx, producer, func(p *core.Producer, _ time.Duration) (job.Counts, error) { return countPart(p, filter) })
		}
		if sum.Add(part); part.Next == "" {
			filter.After = ""
			break
		}
		filter.After = part.Next
	}
	if err != nil {
		return job.Counts{}, fmt.Errorf("count jobs: %w", err)
	}
	sum.Next = filter.After
	return sum, nil
}

func countTag(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Counts, error) {
	if err := filter.Validate(); err != nil {
		return job.Counts{}, err
	}
	all, err := queryTag(ctx, producer, filter.Tag, func(p *core.Producer) (job.Counts, error) { return p.CountByTag(filter.Tag), nil })
	if err != nil {
		return job.Counts{}, fmt.Errorf("count jobs: %w", err)
	}
	return all.Only(filter.State), nil
}

// countPart counts in one turn of the controller.
func countPart(p *core.Producer, filter job.Filter) (n job.Counts, _ error) {
	if n, known := p.CountByKind(&filter); known && filter.After == "" {
		return n, nil
	}
	at, err := parseCursor(filter, firstCursor(p))
	if err != nil {
		return n, err
	}
	var found []*core.Job
	found, at.Span = p.List(at.Span, &filter, core.MaxExamined)
	for _, j := range found {
		if state, detail := j.State(); detail != job.Confirming {
			*n.Of(state)++
		}
	}
	n.Next = at.String()
	return n, nil
}
