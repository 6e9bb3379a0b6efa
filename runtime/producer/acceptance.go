package producer

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// screen returns the answer for a job whose id alone decides it, or that the producer cannot
// take now. Otherwise it returns nil.
func (i *intake) screen(ctx context.Context, id string) *reply {
	switch known, _ := i.ledger.find(id); known.phase {
	case confirmed:
		return submitted(http.StatusOK, id, Done).known()
	case dropped:
		return i.answerKnown(ctx, id).known()
	}
	return i.checkAccepting()
}

func (i *intake) checkAccepting() *reply {
	if reason := i.accepting(); reason != accepting {
		return unavailable("not accepting jobs: "+reason, tryLater)
	}
	return nil
}

// ticket stands for a job that the ledger has and whose client has no answer yet.
type ticket struct {
	entry    *record
	known    bool            // the ledger had the id already
	before   bool            // the job was accepted before this request came
	full     <-chan struct{} // closed when the queue has no room
	deadline time.Time
}

// hand gives a job to the endpoint, or refuses it because the backlog is full. An empty id is
// replaced by a random one. The caller must pass the ticket to await.
func (i *intake) hand(ctx context.Context, id string, job *jobpb.Job) (*ticket, *reply) {
	if id == "" {
		id = rand.Text()
	}
	t := &ticket{deadline: time.Now().Add(i.acceptWithin)}
	if i.ledger.full() {
		// What is known of the jobs at workers may be old.
		if _, err := i.endpoint.inspect(ctx); err != nil {
			i.logger.Warn("failed to read the dispatch state", "error", err)
		}
	}
	t.full = i.watch.isFull()
	var err error
	if t.entry, t.known, err = i.ledger.submit(id, job); err != nil {
		return nil, refusal(http.StatusTooManyRequests, err.Error(), tryLater)
	}
	if t.known {
		t.before = t.settled()
	} else if err := i.endpoint.wake(ctx); err != nil {
		i.logger.Error("failed to notify the dispatcher of a new job", "error", err)
	}
	return t, nil
}

// settled reports whether the job is accepted, finished or refused.
func (t *ticket) settled() bool {
	select {
	case <-t.entry.settled:
		return true
	default:
		return false
	}
}

// await waits for a job to be accepted, and returns the answer for its client.
func (i *intake) await(ctx context.Context, t *ticket) *reply {
	i.wait(ctx, t)
	now := i.ledger.leave(t.entry)
	r := i.outcome(ctx, t, now)
	if t.known || now.resubmitted {
		return r.known()
	}
	return r
}

// outcome returns the answer for a job whose client waits no longer.
func (i *intake) outcome(ctx context.Context, t *ticket, now view) *reply {
	id := t.entry.id
	switch {
	case now.phase == dropped, now.phase == accepted && (t.before || now.resubmitted):
		return i.answerKnown(ctx, id)
	case now.phase == accepted:
		return submitted(http.StatusAccepted, id, Waiting)
	case now.phase == confirmed && (t.known || now.resubmitted):
		return submitted(http.StatusOK, id, Done)
	case now.phase == confirmed:
		return submitted(http.StatusAccepted, id, Done)
	case errors.Is(now.err, errFull):
		return refusal(http.StatusTooManyRequests, now.err.Error(), tryLater)
	case errors.Is(now.err, workpull.ErrPayloadTooLarge):
		return refusal(http.StatusRequestEntityTooLarge, "the job is too large, including its headers", fmt.Sprintf("at most %d bytes", workpull.MaxPayloadBytes))
	case now.phase == refused && entryRefused(now):
		return refusal(http.StatusBadRequest, now.err.Error(), "a job that can be encoded")
	case i.accepting() == queueFull:
		return undecided(id, fmt.Sprintf("job %q was not accepted: %s", id, queueFull))
	case errors.Is(now.err, errAbandoned):
		return undecided(id, now.err.Error())
	case i.connections.accepting.Err() != nil:
		return undecided(id, fmt.Sprintf("job %q was not accepted: %s", id, i.accepting()))
	default:
		return undecided(id, fmt.Sprintf("job %q was not accepted within %s", id, i.acceptWithin))
	}
}

// tryLater is the advice for a request that failed for a temporary reason.
const tryLater = "a retry later"

// undecided answers 503 for a job that may or may not be accepted later.
func undecided(id, problem string) *reply {
	const advice = "a retry later with the %s, so that the job is not duplicated"
	r := unavailable(problem, fmt.Sprintf(advice, fmt.Sprintf("header %s: %s", IDHeader, id)))
	r.wantedOfLine = fmt.Sprintf(advice, fmt.Sprintf(`field "id":%q`, id))
	return r
}

func entryRefused(v view) bool {
	var invalid *workpull.MessageError
	return errors.As(v.err, &invalid)
}
