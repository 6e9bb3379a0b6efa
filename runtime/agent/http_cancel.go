package agent

import (
	"context"
	"errors"
	"fmt"

	"github.com/workpull/operator/runtime/worker"
)

// errHungUp describes a server that has closed its side of the connection after the agent did. Node.js and
// uvicorn do so at once, whether or not the route stops.
var errHungUp = errors.New("the server closed the connection without an answer, so its route may still run beside the next job; " +
	"unless the route stops then, set spec.worker.handler.http.ignoresCancellation: true")

// send is like exchange, and decides what the end of ctx means for the job.
//
// By default the server is told, and the job has stopped when the server answers or closes its side. That
// answer does not count, because many servers send 200 when a route returns early. It counts if the server states
// that the route was not interrupted. A server that ignores cancellation is not told. Its answer then marks
// the end of the route, and counts.
func (p *poster) send(ctx context.Context, c *connection, job *worker.Job) (answered bool, err error) {
	if p.settings.IgnoresCancellation {
		answer, err := p.exchange(context.WithoutCancel(ctx), c, job)
		return answer != nil, err
	}
	answer, err := p.exchange(ctx, c, job)
	answered = answer != nil
	if ctx.Err() == nil || answer.Get("Workpull-Uninterrupted") == "true" {
		return answered, err
	}
	if !answered && err != nil || errors.Is(err, errBrokeOff) {
		return answered, p.hungUp(ctx, job)
	}
	return answered, ctx.Err()
}

// hungUp warns of errHungUp, and returns the job's error.
func (p *poster) hungUp(ctx context.Context, job *worker.Job) error {
	what := "timed out" // with this start, the remark stays in the attempt's reason
	switch cause := context.Cause(ctx); {
	case p.kills.open.Load() > 0:
		return ctx.Err() // the server was killed
	case errors.Is(cause, worker.ErrCanceled):
		what = "was canceled"
	case !errors.Is(cause, context.DeadlineExceeded):
		return ctx.Err() // a drain has ended, and no next job comes
	}
	p.hangUpWarnings.Do(func() { p.logger.Warn("a job "+what+"; "+errHungUp.Error(), "id", job.ID) })
	return fmt.Errorf("%s; %w", what, errHungUp)
}
