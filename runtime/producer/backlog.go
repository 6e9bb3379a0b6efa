package producer

import (
	"context"
	"time"
)

// wait returns when a job is settled, or cannot be accepted in time.
func (i *intake) wait(ctx context.Context, t *ticket) {
	if t.settled() {
		return
	}
	ctx, cancel := context.WithDeadline(ctx, t.deadline)
	defer cancel()
	defer context.AfterFunc(i.connections.accepting, cancel)()
	poll := time.NewTicker(inspectAge)
	defer poll.Stop()
	for began := time.Now(); ; {
		select {
		case <-t.entry.settled:
			return
		case <-t.full:
			return
		case <-ctx.Done():
			return
		case <-poll.C:
			i.refuseSurplus(ctx, t, time.Since(began))
		}
	}
}

// refuseSurplus refuses the jobs that the ledger took although the backlog is full. The ledger's
// count can be too low: jobs return from workers without a notice, and a snapshot lacks the jobs
// that are being stored. The controller asks for no job then, so the client would wait for a 503.
// Workers get as much time to make room as for a line of a batch.
func (i *intake) refuseSurplus(ctx context.Context, t *ticket, waited time.Duration) {
	if job, ok := i.ledger.find(t.entry.id); !ok || job.phase != queued {
		return
	}
	if held, err := i.endpoint.inspect(ctx); err == nil && (len(held.Workers) == 0 || waited >= i.batches.lineRoom) {
		i.ledger.shed(held.Waiting + held.Delayed)
	}
}
