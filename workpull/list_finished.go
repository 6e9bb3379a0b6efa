package workpull

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/ended"
)

// listFinished is List for the confirmed or dropped jobs of the history. It takes turns as scan does, but outside the controller.
func listFinished(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Page, error) {
	e, ok := endpointOf(producer)
	if !ok {
		return job.Page{}, ErrNotEndpoint
	}
	if err := filter.Validate(); err != nil {
		return job.Page{}, err
	}
	var where whereEnded
	at, err := query(ctx, producer, func(p *core.Producer, _ time.Duration) (cursor, error) {
		first := cursor{Span: core.Span{Last: math.MaxInt64}}
		if where = endedIn(p); where.memory != nil && e.spec.producer.HistoryAge == 0 {
			first.session, where.records = p.Session(), nil
		} else if e.spec.producer.HistoryAge == 0 {
			return first, &job.FilterError{Problem: fmt.Sprintf("%s jobs are not kept, because the history is off", filter.State), Wanted: "a producer with a history, or another state"}
		}
		return parseCursor(filter, first)
	})
	jobs, limit := []job.Info{}, cmp.Or(filter.Limit, job.DefaultLimit)
	for turn, began := 0, time.Now(); err == nil && at.Last > 0 && len(jobs) < limit && turn < scanTurns && time.Since(began) < scanTime; turn++ {
		if err := e.scans.WaitN(ctx, turnCost); err != nil {
			return job.Page{}, fmt.Errorf("wait for other lists: %w", err)
		}
		var page ended.Page
		if selection := (&ended.Selection{Filter: &filter, From: at.Last, Limit: limit - len(jobs), Examined: core.MaxExamined}); where.records != nil {
			page, err = where.records.List(ctx, selection)
		} else {
			page = where.memory.List(time.Now(), selection)
		}
		jobs, at.Last = append(jobs, page.Jobs...), page.Next
		e.scans.ReserveN(time.Now(), page.Examined+encodeCost*len(page.Jobs))
	}
	page := job.Page{Jobs: jobs, Next: at.String()}
	if err == nil && where.records != nil {
		page.Since = where.records.Usage().Since
	}
	return page, err
}
