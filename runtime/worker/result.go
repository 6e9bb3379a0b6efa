package worker

import (
	"bytes"
	"context"
	"sync"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

// SetResult sets the result of the job of a handler's context. The result is kept if the handler returns
// nil and the Producer has spec.delivery.results. A body above [ResultLimit] is not kept, and the job is
// confirmed all the same. An empty body is no result. contentType may be empty.
//
// SetResult copies the body, and is safe for concurrent use. The last call counts. A call has no effect
// after the handler has returned, or with another context. Unit tests use [RecordResult].
func SetResult(ctx context.Context, body []byte, contentType string) {
	if r, ok := ctx.Value(resultKey{}).(*recorder); ok {
		r.set(body, contentType)
	}
}

// ResultLimit returns how many bytes the result of the job of a handler's context may have.
// It returns 0 if the producer keeps no results, and for other contexts.
func ResultLimit(ctx context.Context) int {
	if r, ok := ctx.Value(resultKey{}).(*recorder); ok {
		return r.limit
	}
	return 0
}

// RecordResult returns a context for one call of a handler in a unit test. Its [ResultLimit] is limit.
// Call the returned function after the handler. It returns the result that the handler has set,
// or the zero value if that was empty or above the limit.
func RecordResult(ctx context.Context, limit int) (context.Context, func() job.Result) {
	r := &recorder{limit: max(0, limit)}
	return context.WithValue(ctx, resultKey{}, r), sync.OnceValue(func() job.Result {
		if last := r.close(); last != nil {
			return last.Result
		}
		return job.Result{}
	})
}

type resultKey struct{}

// result is what a handler has set.
type result struct {
	job.Result     // zero if the body was above the limit
	exceeded   int // that limit, or 0
}

// recorder holds the result of one run of a job.
type recorder struct {
	limit int

	mu     sync.Mutex
	last   *result // nil for none
	closed bool
}

func (r *recorder) set(body []byte, contentType string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.closed:
	case len(body) == 0:
		r.last = nil
	case len(body) > r.limit:
		r.last = &result{exceeded: r.limit}
	default:
		r.last = &result{Result: job.Result{Body: bytes.Clone(body), ContentType: contentType}}
	}
}

// close returns the last result and releases it, because a handler may keep its context.
func (r *recorder) close() (last *result) {
	r.mu.Lock()
	defer r.mu.Unlock()
	last, r.last, r.closed = r.last, nil, true
	return last
}

// confirm returns the confirmation of a job with its result, which may be nil. It logs a result that is not kept.
// The limit of d can differ from the one that the handler had, if the producer has restarted meanwhile.
func (p *process) confirm(d *workpull.Delivery, r *result) (*workpull.Confirmed, error) {
	reply, err := workpull.NewConfirmed(d)
	if err != nil || r == nil {
		return reply, err
	}
	limit := d.ResultLimit()
	switch {
	case limit == 0:
		p.unkeptWarned.Do(func() {
			p.logger.Warn("the handler set a result, but the producer keeps none; set spec.delivery.results in the Producer, or "+
				podenv.ResultRetention+" outside Kubernetes", "id", d.MessageID())
		})
		return reply, nil
	case r.exceeded > 0:
		p.warnTooLarge(d.MessageID(), r.exceeded)
		return reply.WithResult(job.Result{Body: make([]byte, limit+1)}), nil // only the length is used
	case len(r.Body) > limit:
		p.warnTooLarge(d.MessageID(), limit)
	}
	return reply.WithResult(r.Result), nil
}

func (p *process) warnTooLarge(id string, limit int) {
	if p.largeWarned.due(p.clock.Now()) {
		p.logger.Warn("the job is confirmed, but its result is too large to keep; return less, or raise spec.delivery.results.maxBytes in the Producer, or "+
			podenv.MaxResultBytes+" outside Kubernetes", "id", id, "maxBytes", limit)
	}
}
