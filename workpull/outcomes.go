package workpull

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// These errors refuse a read of outcomes.
var (
	// ErrOutcomesGone means that some outcomes of a set were forgotten, so that the rest would be an incomplete answer.
	ErrOutcomesGone = core.ErrOutcomesGone
	// ErrJoinEnded means that the controller does not hold the job that Filter.Join names.
	ErrJoinEnded = core.ErrJoinEnded
	// ErrSetsDiffer means that a read names no join while joins of different sets run.
	ErrSetsDiffer = core.ErrSetsDiffer
)

// OutcomesBytes is the size of the results at which a page of Outcomes ends.
const OutcomesBytes = 1 << 20

// Outcomes returns a page of the jobs that a join of a tag reads, set by set in the order in which they were stored, and
// with the results of the confirmed ones. The filter needs Tag, and may have Join, After and Limit. Without Join, it
// selects the sets of the running joins, or else the latest set. The default limit is job.MaxLimit. Like a page of List, a
// page can be short or empty. Continue with its Next until that is empty.
//
// The error is a *job.FilterError for a bad filter. It may wrap ErrOutcomesGone, ErrJoinEnded or ErrSetsDiffer.
func Outcomes(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Outcomes, error) {
	if filter.Tag == "" || filter != (job.Filter{Tag: filter.Tag, Join: filter.Join, After: filter.After, Limit: filter.Limit}) {
		return job.Outcomes{}, &job.FilterError{Problem: "outcomes cannot be listed with this selection", Wanted: "a tag, and besides it only limit and after"}
	}
	page, bytes := job.Outcomes{Outcomes: []job.Outcome{}}, 0
	next, err := scanTag(ctx, producer, filter, true, func(m *member) (more bool) {
		page.Outcomes, bytes = append(page.Outcomes, m.outcome()), bytes+m.size()
		return len(page.Outcomes) < cmp.Or(filter.Limit, job.MaxLimit) && bytes < OutcomesBytes
	})
	if err != nil {
		return job.Outcomes{}, fmt.Errorf("list outcomes: %w", err)
	}
	page.Next = next
	return page, nil
}

// Joins describes the jobs that wait for a tag. The filter needs Tag, and nothing else. The error is a *job.FilterError for a bad filter.
func Joins(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Joins, error) {
	if filter.Tag == "" || filter != (job.Filter{Tag: filter.Tag}) {
		return job.Joins{}, &job.FilterError{Problem: "joins cannot be listed with this selection", Wanted: "only a tag"}
	}
	return queryTag(ctx, producer, filter.Tag, func(p *core.Producer) (job.Joins, error) { return p.JoinsOf(filter.Tag), nil })
}

// CloseSet closes the open set of a tag, if it has one, and returns when the queue has stored that. The next job with the
// tag begins another set. Call it after the cancellation of a whole tag, so that a second try is not added to the first.
func CloseSet(ctx context.Context, producer *actor.PID, tag string) error {
	var latest *core.View
	err := orderUntil(ctx, producer, func(p *core.Producer, now time.Duration) (over bool) {
		if loading(producer, p) || !p.LoadTag(now, tag) {
			return false
		}
		if latest == nil {
			latest = new(p.LatestSet(tag))
		}
		return p.CloseSets(now, tag, *latest)
	})
	if err != nil {
		return fmt.Errorf("close the set of %s: %w", tag, err)
	}
	return nil
}

// listFinishedMembers is List for the confirmed or dropped jobs of a tag, which the history may have forgotten.
func listFinishedMembers(ctx context.Context, producer *actor.PID, filter job.Filter) (page job.Page, err error) {
	page.Jobs = []job.Info{}
	page.Next, err = scanTag(ctx, producer, filter, false, func(m *member) (more bool) {
		if filter.Matches(&m.Info) {
			page.Jobs = append(page.Jobs, m.Info)
		}
		return len(page.Jobs) < cmp.Or(filter.Limit, job.DefaultLimit)
	})
	return page, err
}

// member is a job with a tag.
type member struct {
	storedOutcome
	sequence uint64
	result   *core.Result
}

func (m *member) size() int {
	if m.result == nil {
		return 0
	}
	return len(m.result.Body)
}

func (m *member) outcome() job.Outcome {
	o := job.Outcome{ID: m.ID, State: m.State, Detail: m.Detail, ReplacedBy: m.ReplacedBy, Kind: m.Kind, Reason: m.Reason}
	switch r := m.result; {
	case m.Detail == job.Erased:
		o.ResultError = "the job was erased"
	case !m.HasResult:
	case r == nil: // v0.6.0 has left it out
		o.ResultError = "the queue had no room for the result"
	case r.Discarded() != "":
		o.ResultError = r.Discarded()
	default:
		o.Body, o.ContentType = r.Body, r.ContentType
	}
	return o
}
