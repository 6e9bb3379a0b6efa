package worker

import (
	"context"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/attempt"
	"github.com/workpull/operator/workpull"
)

// SetResult sets the result of the job of a handler's context. The result is kept if the handler returns
// nil, unless the Producer has turned results off. A body above [ResultLimit] is not kept, and the job is
// confirmed anyway. An empty body is no result. contentType may be empty.
//
// SetResult copies the body, and is safe for concurrent use. The last call counts. A call has no effect
// after the handler has returned, or with another context.
func SetResult(ctx context.Context, body []byte, contentType string) {
	if c, ok := attempt.Of(ctx); ok {
		c.SetResult(body, contentType)
	}
}

// SetResultError replaces the result of the job of a handler's context with the reason why it could not be encoded.
// The job is confirmed if the handler returns nil, and a client that asks for the result gets the first KiB of the
// reason. A nil error has no effect. Otherwise the rules of [SetResult] apply.
func SetResultError(ctx context.Context, err error) {
	if c, ok := attempt.Of(ctx); ok {
		c.SetResultError(err)
	}
}

// ResultLimit returns how many bytes the result of the job of a handler's context may have.
// It returns 0 if the producer keeps no results, and for other contexts.
func ResultLimit(ctx context.Context) int {
	if c, ok := attempt.Of(ctx); ok {
		return c.ResultLimit
	}
	return 0
}

// confirm returns the confirmation of a job with its result, which may be nil. It logs a result that is not kept.
// The limit of d can differ from the one that the handler had, if the producer has restarted meanwhile.
func (p *process) confirm(d *workpull.Delivery, r *attempt.Result) (*workpull.Confirmed, error) {
	reply, err := workpull.NewConfirmed(d)
	if err != nil || r == nil {
		return reply, err
	}
	limit := d.ResultLimit()
	switch {
	case r.Err != nil:
		cause := p.secrets.Error(r.Err)
		if limit > 0 && p.encodingWarned.due(p.clock.Now()) {
			p.logger.Warn("the job is confirmed, but its result could not be encoded", "id", d.MessageID(), "error", cause)
		}
		return reply.WithResultError(cause.Error()), nil
	case limit == 0:
		p.unkeptWarned.Do(func() {
			p.logger.Warn("the handler set a result, but the producer keeps none; raise spec.delivery.results.retention in the Producer, or "+
				podenv.ResultRetention+" outside Kubernetes", "id", d.MessageID())
		})
		return reply, nil
	case r.Exceeded > 0:
		p.warnTooLarge(d.MessageID(), r.Exceeded)
		return reply.WithResult(job.Result{Body: make([]byte, limit+1)}), nil // only the length is used
	case len(r.Body) > limit:
		p.warnTooLarge(d.MessageID(), limit)
	}
	return reply.WithResult(r.Result), nil
}

func (p *process) warnTooLarge(id string, limit int) {
	if p.largeWarned.due(p.clock.Now()) {
		p.logger.Warn("the job is confirmed, but its result is too large to keep; return less, because the limit is spec.delivery.results.maxBytes in the Producer, or "+
			podenv.MaxResultBytes+" outside Kubernetes", "id", id, "maxBytes", limit)
	}
}
