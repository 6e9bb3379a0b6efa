package sim

import (
	"slices"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// In some histories, the producer keeps results. Handlers always return them.

const (
	hasResult      = "a confirmed job has its result"
	boundedResults = "results on the wire are bounded"

	resultLimit = 512 << 10
	// A worker may forget a result once the later ones have more than rememberedResults bytes, with resultOverhead for each.
	rememberedResults, resultOverhead = 1 << 20, 64
)

// resultBytes is shared by all results, which differ in their content types.
var resultBytes = make([]byte, resultLimit+1)

// results are those that the producer keeps. The retention is the window that the books know.
func (w *World) results() core.Results {
	if !w.opt.Results {
		return core.Results{}
	}
	return core.Results{Retention: w.opt.Known, MaxBytes: resultLimit}
}

// resultOf returns what each run of a job returns, or nil. Some results stop the worker until they are acknowledged.
func resultOf(id string) *core.Result {
	size := [...]int{0, 1, 100, 40 << 10, 0, resultLimit, 100, resultLimit + 1}[jobNumber(id)%8]
	if size == 0 {
		return nil
	}
	return &core.Result{Result: described.Result{Body: resultBytes[:size], ContentType: id}}
}

// resultMemory returns the bytes that a job's result takes at its worker.
func (w *World) resultMemory(id string) int {
	switch r := resultOf(id); {
	case r == nil || !w.opt.Results:
		return 0
	case len(r.Body) > resultLimit:
		return resultOverhead
	default:
		return resultOverhead + len(r.Body) + len(r.ContentType)
	}
}

// judgeResult checks the result with which a job ends.
func (w *World) judgeResult(j *job, got *core.Result) {
	var ok bool
	switch want := resultOf(j.id); {
	case want == nil || !w.opt.Results || j.state == jobDropped:
		ok = got == nil
	case got == nil:
	case len(want.Body) > resultLimit:
		w.Seen[ResultsTooLarge]++
		ok = got.Exceeded == resultLimit && len(got.Body) == 0
	default:
		w.Seen[ResultsKept]++
		ok = len(got.Body) == len(want.Body) && got.ContentType == j.id
	}
	if !ok {
		w.fail(hasResult, "%s ends in state %d, with a result: %v", j.id, j.state, got != nil)
	}
}

// judgeSentResults checks that a control message fits a frame, and that an Ack does not repeat the large result
// of the message before it.
func (w *World) judgeSentResults(before, m *core.Control) {
	if n := len(m.Results); n > 0 && m.Kind == core.Ack && len(m.Results[n-1].Body) == resultLimit && slices.Contains(before.Results, m.Results[n-1]) {
		w.fail(boundedResults, "control message %d repeats a large result", m.Number)
	}
	bytes := 0
	for _, r := range m.Results[:max(0, len(m.Results)-1)] {
		bytes += len(r.Body)
	}
	if bytes > 64<<10 || !w.opt.Results && len(m.Results) > 0 {
		w.fail(boundedResults, "a message has %d results, with %d bytes before the last", len(m.Results), bytes)
	}
}

// judgeRecord checks the record that a commit stores with the end of a job.
func (w *World) judgeRecord(j *job, e *core.Ended) {
	const rule = "a record tells how its job ended"
	switch dropped := e.State == described.Dropped; {
	case e.ID != j.id, dropped == (e.Detail == ""), dropped && e.HasResult, !dropped && !w.everDone(j):
		w.fail(rule, "%s has the record %+v", j.id, e.Info)
	case e.Attempt > 1 && len(e.Failures) == 0 && !e.FailuresPaged && len(w.queue.known[e.ID].withPaged(nil)) > 0: // a restart loses the unsaved ones
		w.fail(rule, "the record of %s lacks its %d failures", j.id, e.Attempt-1)
	case !e.Started.IsZero() && (e.Started.Before(e.Accepted) || e.Confirmed.Before(e.Started)):
		w.fail(rule, "%s was accepted at %v, started at %v and ended at %v", j.id, e.Accepted, e.Started, e.Confirmed)
	}
	w.judgeResult(j, e.Result)
}
