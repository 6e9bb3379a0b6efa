package agent

import (
	"context"
	"sync/atomic"

	"github.com/workpull/operator/runtime/worker"
)

// send is like exchange, and decides what the end of ctx means for the job.
//
// Most routes go on after their connection has closed, so by default the server is not told. Its answer then marks the
// end of the route, and counts. A server that stops on a close is told, and the job has stopped when that answers or
// closes its side. Such an answer does not count, because many servers send 200 when a route returns early. It counts
// if the server states that the route was not interrupted.
func (p *poster) send(ctx context.Context, c *connection, job *worker.Job) (answered bool, err error) {
	var told atomic.Bool
	answer, err := p.exchange(ctx, c, job, func() {
		if ctx.Err() != nil && p.stopsOnClose() {
			told.Store(true)
			_ = c.CloseWrite() // it fails if the job has just ended
		}
	})
	if told.Load() && answer.Get("Workpull-Uninterrupted") != "true" {
		err = ctx.Err()
	}
	return answer != nil, err
}

func (p *poster) stopsOnClose() bool {
	return !p.settings.IgnoresCancellation && (p.settings.StopsOnClose || p.offered.Load())
}
