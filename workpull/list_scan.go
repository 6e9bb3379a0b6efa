package workpull

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// A scan must leave almost no garbage for a job that it passes over. A producer with many jobs has little room for
// garbage, and each collection visits all its jobs. So the cost of garbage grows with the square of their number.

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
	encodeCost          = 8 // of a job that the caller gets, and probably sends as JSON or changes

	// leastSearched is how many jobs the first turn of a search by failures describes at least.
	leastSearched = 32
)

// need says which failures a visitor looks at.
type need int

const (
	noFailures need = iota
	// lastFailure is its reason and its time. Both are valid only during the visit.
	lastFailure
	allFailures
)

// visitor takes the jobs that a scan selects.
type visitor struct {
	limit int // of the jobs
	cost  int // of each job
	needs need
	visit func(j *job.Info, sequence uint64)
}

var spareParts = sync.Pool{New: func() any { return new(part) }}

// scan visits the selected unfinished jobs, and returns where the next scan continues.
func scan(ctx context.Context, producer *actor.PID, filter job.Filter, v visitor) (next string, err error) {
	e, ok := endpointOf(producer)
	if !ok {
		return "", ErrNotEndpoint
	}
	if err := filter.Validate(); err != nil {
		return "", err
	}
	byFailures := filter.Reason != "" || filter.Pattern != "" || !filter.Until.IsZero() || filter.Timed()
	part := spareParts.Get().(*part) // not to be used again after an error: a turn may still fill it
	// The turn cannot tell which jobs such a filter selects. What a full page leaves over is read again for the next one,
	// so a search begins with few jobs, and doubles their number in each turn.
	searched := max(leastSearched, 2*min(v.limit, core.MaxExamined))
	for turn, began := 0, time.Now(); turn < scanTurns && v.limit > 0 && time.Since(began) < scanTime; turn++ {
		if err := e.scans.WaitN(ctx, turnCost); err != nil {
			return "", fmt.Errorf("wait for other lists: %w", err)
		}
		rest, err := query(ctx, producer, func(p *core.Producer, _ time.Duration) (cursor, error) {
			if byFailures {
				return part.examine(p, filter, searched)
			}
			return part.examine(p, filter, v.limit)
		})
		if err != nil {
			return "", err
		}
		searched = min(2*searched, core.MaxExamined)
		cost := describeCost * len(part.jobs)
		if len(part.paged) > 0 && (byFailures || v.needs != noFailures) {
			cost += readCost * len(part.paged)
			err = e.completePart(ctx, producer, part, func(i int, s rowSummary) bool {
				return part.addLastFailure(i, s) && (v.needs != allFailures || !filter.Matches(&part.jobs[i]))
			})
			if err != nil {
				return "", err
			}
		}
		for i := range part.jobs { // reasons can be long, so they are compared after the turn
			j := &part.jobs[i]
			if j.State == "" || j.State.Finished() || !filter.Matches(j) {
				continue
			}
			if v.limit == 0 {
				rest.After = part.sequences[i] - 1
				break
			}
			v.visit(j, part.sequences[i])
			v.limit, cost = v.limit-1, cost+v.cost
		}
		e.scans.ReserveN(time.Now(), cost)
		if filter.After = rest.String(); filter.After == "" {
			break
		}
	}
	spareParts.Put(part)
	return filter.After, nil
}

// completePart adds the paged failures to a part. Scans take turns at this, because a part can have megabytes of them.
func (e *endpoint) completePart(ctx context.Context, producer *actor.PID, p *part, short shortcut) error {
	select {
	case e.scanReads <- struct{}{}:
		defer func() { <-e.scanReads }()
		return p.addFailures(ctx, producer, short, describeTries)
	case <-ctx.Done():
		return fmt.Errorf("wait for other lists: %w", ctx.Err())
	}
}

// part is the jobs with a filter's state, prefix, group, tag, kind and lane that one turn has found. The next turn
// overwrites it.
type part struct {
	descriptions
	sequences []uint64

	// The descriptions point into these after addLastFailure.
	lastFailures []job.Failure
	reasons      []byte
}

// examine fills the part with at most limit unfinished jobs, and returns where the next part begins.
func (part *part) examine(p *core.Producer, filter job.Filter, limit int) (rest cursor, err error) {
	if rest, err = parseCursor(filter, firstCursor(p)); err != nil {
		return rest, err
	}
	var found []*core.Job
	found, rest.Span = p.List(rest.Span, &filter, limit)
	part.describe(p, found)
	return rest, nil
}

// describe replaces the part's jobs.
func (part *part) describe(p *core.Producer, found []*core.Job) {
	part.jobs, part.sequences = slices.Grow(part.jobs[:0], len(found)), slices.Grow(part.sequences[:0], len(found))
	part.paged, part.lastFailures, part.reasons = part.paged[:0], part.lastFailures[:0], part.reasons[:0]
	for i, j := range found {
		part.jobs, part.sequences = append(part.jobs, p.Describe(j)), append(part.sequences, j.StoreSequence)
		part.paged.note(i, j)
	}
}

// addLastFailure gives a job the reason and the time of its last failure, and reports whether it could.
func (part *part) addLastFailure(i int, s rowSummary) bool {
	j := &part.jobs[i]
	if j.State == job.Delayed || j.State == job.Dead {
		reasons, ok := s.appendReason(part.reasons)
		if !ok {
			return false
		}
		j.Reason, part.reasons = view(reasons[len(part.reasons):]), reasons
	}
	part.lastFailures = append(part.lastFailures, job.Failure{Time: s.failed})
	j.Failures = part.lastFailures[len(part.lastFailures)-1:]
	return true
}
