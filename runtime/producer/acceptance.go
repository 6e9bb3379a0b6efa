package producer

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// screen returns the answer for a job that has finished of late, or that the producer cannot
// take now. Otherwise it returns nil.
func (i *intake) screen(id string) *reply {
	if finished, ok := i.history.Lookup(id); ok {
		return i.answerKnown(finished)
	}
	return i.checkAccepting()
}

func (i *intake) checkAccepting() *reply {
	if reason := i.accepting(); reason != accepting {
		return unavailable("not accepting jobs: "+reason, tryLater)
	}
	return nil
}

// ticket stands for a job in the inbox whose client has no answer yet.
type ticket struct {
	*submission
	joined    bool            // the submission is that of an earlier request
	generated bool            // the id is a random one
	noRoom    bool            // withdrawn, because the backlog is full
	queueFull <-chan struct{} // closed when the queue has no room
	deadline  time.Time
}

// hand gives a job to the inbox. An empty id is replaced by a random one. The caller must pass
// the ticket to outcome.
func (i *intake) hand(ctx context.Context, id string, payload *jobpb.Job) *ticket {
	own := &submission{id: id, payload: payload, digest: i.digest(payload.GetBody()), received: time.Now()}
	if id == "" {
		own.id = rand.Text()
	}
	t := &ticket{generated: id == "", queueFull: i.watch.isFull(), deadline: own.received.Add(i.acceptWithin)}
	t.submission = i.inbox.submit(own)
	if t.joined = t.submission != own; !t.joined {
		if err := i.endpoint.wake(ctx); err != nil {
			i.logger.Error("failed to notify the dispatcher of a new job", "error", err)
		}
	}
	return t
}

// accept returns the answer for a single job, which does not wait for room in the backlog.
func (i *intake) accept(ctx context.Context, id string, payload *jobpb.Job) *reply {
	if int64(i.inbox.size()) >= i.maxPending.Load() && i.inbox.find(id) == nil { // the queue may be stalled
		return i.answerFull(ctx, id)
	}
	t := i.hand(ctx, id, payload)
	if i.wait(ctx, t, t.deadline, i.inbox.whenFull()) {
		t.noRoom = i.inbox.withdraw(t.submission)
		i.wait(ctx, t, t.deadline, nil) // if it is on offer, it has room
	}
	return i.outcome(ctx, t)
}

// isSettled reports whether the job is stored or refused.
func (t *ticket) isSettled() bool {
	select {
	case <-t.settled:
		return true
	default:
		return false
	}
}

// wait returns when a job is settled or withdrawn, or cannot be accepted in time. It returns true if full is
// closed before that.
func (i *intake) wait(ctx context.Context, t *ticket, deadline time.Time, full <-chan struct{}) bool {
	if t.noRoom || t.isSettled() {
		return false
	}
	timer := time.NewTimer(time.Until(deadline))
	defer timer.Stop()
	select {
	case <-full:
		return true
	case <-t.settled:
	case <-t.queueFull:
	case <-timer.C:
	case <-ctx.Done():
	case <-i.connections.accepting.Done():
	}
	return false
}

// outcome returns the answer for a job whose client waits no longer.
func (i *intake) outcome(ctx context.Context, t *ticket) *reply {
	switch {
	case t.noRoom && t.generated:
		return i.answerFull(ctx, "")
	case t.noRoom:
		return i.answerFull(ctx, t.id)
	case i.inbox.withdraw(t.submission), !t.isSettled():
		return i.answerUnaccepted(t.id, nil)
	case t.err != nil:
		return i.answerUnaccepted(t.id, t.err)
	case t.known != nil:
		return i.answerKnown(i.withEnd(ctx, *t.known))
	case t.joined:
		return i.answerKnown(job.Info{ID: t.id, State: Waiting, Digest: t.digest})
	}
	return &reply{code: http.StatusAccepted, job: &job.Info{ID: t.id, State: Waiting}}
}

// answerFull returns the answer for a job that finds no room. A known id needs none.
func (i *intake) answerFull(ctx context.Context, id string) *reply {
	if id != "" {
		if known, err := i.endpoint.lookup(ctx, id); err == nil {
			return i.answerKnown(known)
		}
	}
	return refusal(http.StatusTooManyRequests, fmt.Sprintf("the backlog is at its limit of %d jobs (maxPending)", i.maxPending.Load()), tryLater)
}

// answerUnaccepted returns the answer for a job that was refused with an error, or that is not settled.
func (i *intake) answerUnaccepted(id string, err error) *reply {
	var invalid *workpull.MessageError
	switch {
	case errors.Is(err, workpull.ErrPayloadTooLarge):
		return refusal(http.StatusRequestEntityTooLarge, "the job is too large, including its headers", fmt.Sprintf("at most %d bytes", workpull.MaxPayloadBytes))
	case errors.As(err, &invalid):
		return refusal(http.StatusBadRequest, err.Error(), "a job that can be encoded")
	case i.accepting() == queueFull:
		return undecided(id, fmt.Sprintf("job %q was not accepted: %s", id, queueFull))
	case errors.Is(err, errAbandoned):
		return undecided(id, err.Error())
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
