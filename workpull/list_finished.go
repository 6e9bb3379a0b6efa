package workpull

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/ended"
)

// A list or a count of all states has the unfinished jobs first. Once it has come to the history, its Next begins with historyMark.
const historyMark = "h"

// searchPause is the work, in the unit of scanRate, after which a search of the history waits for its share of the processor.
const searchPause = 1000

// searched says where a search of the history has ended.
type searched struct {
	next string
	// The history has the jobs that have finished from since on, and the search has come as far as reached.
	since, reached time.Time
}

// searchHistory runs a search outside the controller, for about scanTime at most. A filter of all states finds nothing
// while the history is off.
func searchHistory(ctx context.Context, producer *actor.PID, filter job.Filter, search ended.Search) (found searched, _ error) {
	e, ok := endpointOf(producer)
	if !ok {
		return found, ErrNotEndpoint
	}
	if err := filter.Validate(); err != nil {
		return found, err
	}
	mark := ""
	if filter.AllStates() {
		mark, filter.After = historyMark, strings.TrimPrefix(filter.After, historyMark)
	}
	var where whereEnded
	at, err := query(ctx, producer, func(p *core.Producer, _ time.Duration) (cursor, error) {
		first := cursor{Span: core.Span{Last: ended.Latest}}
		if where = endedIn(p); e.spec.producer.HistoryAge == 0 {
			first.session, where.records = p.Session(), nil
		}
		return parseCursor(filter, first)
	})
	if err != nil {
		return found, err
	}
	began, owed := time.Now(), 0
	var interrupted error
	search.Filter, search.At = &filter, at.Last
	search.Pace = func(cost int) bool {
		if owed += cost; owed >= searchPause {
			owed, interrupted = 0, e.scans.WaitN(ctx, min(owed, scanBurst))
		}
		return interrupted == nil && time.Since(began) < scanTime
	}
	switch {
	case where.records != nil:
		at.Last, err = where.records.Search(ctx, &search)
		if found.since = where.records.Usage().Since; at.Last > 0 {
			found.reached = where.records.Reached(at.Last)
		}
	case where.memory != nil:
		at.Last = where.memory.Search(began, &search)
	case filter.AllStates():
		return searched{since: began.UTC()}, nil
	default:
		return found, &job.FilterError{Problem: "finished jobs are not kept, because the history is off", Wanted: "a producer with a history, or another state"}
	}
	if e.scans.ReserveN(time.Now(), owed); at.Last > 0 {
		found.next = mark + at.String()
	}
	if interrupted != nil {
		err = fmt.Errorf("wait for other lists: %w", interrupted)
	}
	return found, err
}

// listFinished adds finished jobs to a page, up to the filter's limit. It leaves out those with some store sequences.
func listFinished(ctx context.Context, producer *actor.PID, filter job.Filter, jobs []job.Info, listed map[uint64]bool) (job.Page, error) {
	limit := cmp.Or(filter.Limit, job.DefaultLimit)
	found, err := searchHistory(ctx, producer, filter, ended.Search{Visit: func(r *ended.Record, _ uint64) bool {
		switch {
		case listed[r.Sequence]: // it has just finished
		case len(jobs) == limit:
			return false
		default:
			jobs = append(jobs, r.Clone().Info)
		}
		return true
	}})
	if e, ok := endpointOf(producer); ok {
		e.scans.ReserveN(time.Now(), encodeCost*len(jobs))
	}
	return job.Page{Jobs: jobs, Next: found.next, Since: found.since}, err
}

// countFinished counts the finished jobs of a filter.
func countFinished(ctx context.Context, producer *actor.PID, filter job.Filter) (n job.Counts, _ error) {
	sum := ended.NewCount()
	found, err := searchHistory(ctx, producer, filter, ended.Search{Visit: sum.Add, Sum: sum})
	for _, row := range sum.Rows() {
		n.Confirmed, n.Dropped = row.Confirmed, row.Dropped
	}
	n = n.Only(filter.State)
	n.Since, n.Next = found.since, found.next
	return n, err
}

// Stats sums up the finished jobs that a filter selects: their numbers, their failed attempts, and how long they have waited
// and run. It needs a history, as List does. A selection by only kind, lane and time reads stored totals. Any other
// may run out of time after about 5 s, which Since then shows.
//
// The error is a *job.FilterError for a filter of unfinished jobs, for a bad grouping, and for more than job.MaxStatsRows.
func Stats(ctx context.Context, producer *actor.PID, filter job.Filter, by job.Grouping) (job.Stats, error) {
	if err := by.Validate(); err != nil {
		return job.Stats{}, err
	}
	if filter.State = cmp.Or(filter.State, job.All); !filter.State.Finished() && filter.State != job.All {
		return job.Stats{}, &job.FilterError{Problem: fmt.Sprintf("only finished jobs can be summed up, and the state is %.64q", filter.State), Wanted: "confirmed, dropped or no state"}
	}
	if filter.After != "" || filter.Limit != 0 || !filter.Until.IsZero() {
		return job.Stats{}, &job.FilterError{Problem: "jobs cannot be summed up with this selection", Wanted: "no until, limit or after"}
	}
	sum := ended.NewSum(by)
	found, err := searchHistory(ctx, producer, filter, ended.Search{Visit: sum.Add, Sum: sum})
	switch {
	case err != nil:
		return job.Stats{}, fmt.Errorf("sum up jobs: %w", err)
	case !sum.Fits():
		return job.Stats{}, &job.FilterError{Problem: fmt.Sprintf("the answer would have more than %d rows", job.MaxStatsRows), Wanted: "a longer step, a shorter time, or one kind"}
	}
	return job.Stats{Rows: sum.Rows(), Since: cmp.Or(found.reached, found.since)}, nil
}
