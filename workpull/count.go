package workpull

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// CountJobs counts the jobs that List would return, by their states. A selection by only state, kind and lane is usually
// answered at once. Otherwise CountJobs examines as many jobs as List. Add the counts of the calls that continue with
// Next, until that is empty. A selection by only tag and state is answered at once, and counts the confirmed and dropped
// jobs of the tag's latest set too.
//
// The error is a *job.FilterError for a filter that selects by failures.
func CountJobs(ctx context.Context, producer *actor.PID, filter job.Filter) (sum job.Counts, err error) {
	switch {
	case filter.Tag != "" && filter.State != job.All && filter == (job.Filter{Tag: filter.Tag, State: filter.State}):
		return countTag(ctx, producer, filter)
	case filter.Reason != "" || filter.Pattern != "" || !filter.Until.IsZero() || filter.Limit != 0:
		return sum, &job.FilterError{Problem: "jobs cannot be counted with this selection", Wanted: "only state, prefix, group, tag, kind, lane, from and to"}
	case readsHistory(&filter):
		sum, err = countFinished(ctx, producer, filter)
	default:
		if sum, err = countUnfinished(ctx, producer, filter); err == nil && sum.Next == "" && filter.AllStates() {
			var finished job.Counts
			filter.After = ""
			finished, err = countFinished(ctx, producer, filter)
			sum.Add(finished)
			sum.Next = finished.Next
		}
	}
	if err != nil {
		return job.Counts{}, fmt.Errorf("count jobs: %w", err)
	}
	return sum, nil
}

func countUnfinished(ctx context.Context, producer *actor.PID, filter job.Filter) (sum job.Counts, err error) {
	e, ok := endpointOf(producer)
	if !ok {
		return sum, ErrNotEndpoint
	}
	if filter.Timed() { // the queue may have the times of failures
		next, err := scan(ctx, producer, filter, visitor{limit: math.MaxInt, visit: func(j *job.Info, _ uint64) {
			if j.Detail != job.Confirming {
				*sum.Of(j.State)++
			}
		}})
		sum.Next = next
		return sum, err
	}
	err = filter.Validate()
	for turn, began := 0, time.Now(); err == nil && turn < scanTurns && time.Since(began) < scanTime; turn++ {
		var part job.Counts
		if err = e.scans.WaitN(ctx, turnCost); err == nil {
			part, err = query(ctx, producer, func(p *core.Producer, _ time.Duration) (job.Counts, error) { return countPart(p, filter) })
		}
		if sum.Add(part); part.Next == "" {
			return sum, err
		}
		filter.After = part.Next
	}
	sum.Next = filter.After
	return sum, err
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
