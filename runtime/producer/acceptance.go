package producer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/jobid"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

// screen returns the answer for a job that is in the history, or that the producer cannot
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
	queueFull <-chan struct{} // closed when the queue has no room
	deadline  time.Time
}

// newSubmission replaces an empty id by a generated one.
func (i *intake) newSubmission(id string, posted posting) submission {
	now := time.Now()
	if id == "" {
		id = jobid.New(now)
	}
	return submission{id: id, posting: posted, digest: i.digest(posted.payload.GetBody()), received: now}
}

// post gives a job to the inbox. Held is nil for a job that is not in a batch.
func (i *intake) post(ctx context.Context, own submission, held heldKinds) *ticket {
	t := &ticket{queueFull: i.watch.isFull(), deadline: time.Now().Add(i.acceptWithin), submission: i.inbox.submit(&own, held)}
	if t.joined = t.submission != &own; !t.joined && !t.noRoom() && i.inbox.takeWake() {
		if err := i.endpoint.wake(ctx); err != nil {
			i.inbox.missWake()
			i.logger.Error("failed to notify the dispatcher of a new job", "error", err)
		}
	}
	return t
}

func (t *ticket) noRoom() bool { return isClosed(t.settled) && errors.Is(t.err, admission.ErrNoRoom) }

// created reports whether the ticket's own submission has become a job.
func (t *ticket) created() bool {
	return isClosed(t.settled) && t.err == nil && t.known == nil && !t.joined
}

// accept returns the answer for a single job, which does not wait for room in the backlog.
func (i *intake) accept(ctx context.Context, id string, posted posting) *reply {
	if refused := checkDeadline(posted.options); refused != nil {
		return i.unlessKnown(ctx, id, refused)
	}
	t := i.post(ctx, i.newSubmission(id, posted), nil)
	i.wait(ctx, t)
	return i.outcome(ctx, id, t)
}

// wait returns when a job is settled, or cannot be accepted in time.
func (i *intake) wait(ctx context.Context, t *ticket) {
	if isClosed(t.settled) {
		return
	}
	select {
	case <-t.settled:
	case <-t.queueFull:
	case <-time.After(time.Until(t.deadline)):
	case <-ctx.Done():
	case <-i.connections.accepting.Done():
	}
	i.inbox.leave(t.submission)
}

// outcome returns the answer for a job after the wait. The id is the client's, and may be empty.
func (i *intake) outcome(ctx context.Context, id string, t *ticket) *reply {
	switch {
	case !isClosed(t.settled):
		return i.answerUnaccepted(t.id, nil)
	case errors.Is(t.err, admission.ErrNoMemory):
		return i.unlessKnown(ctx, id, i.memoryFull())
	case t.noRoom():
		return i.unlessKnown(ctx, id, refusal(http.StatusTooManyRequests, fmt.Sprintf("the backlog is at its limit of %d jobs (maxPending)", i.maxPending.Load()), tryLater))
	case errors.Is(t.err, errScheduleFull):
		return i.unlessKnown(ctx, id, i.scheduleFull())
	case errors.Is(t.err, errTooManyGroups):
		return i.unlessKnown(ctx, id, refusal(http.StatusTooManyRequests,
			fmt.Sprintf("%d groups have unfinished jobs, which is the limit, and this job's group is not among them", workpull.MaxGroups), tryLater))
	case t.err != nil:
		return i.answerUnaccepted(t.id, t.err)
	case t.known != nil:
		return i.answerKnown(i.withEnd(ctx, *t.known))
	case t.joined:
		return i.answerKnown(job.Info{ID: t.id, State: t.state(), Digest: t.digest, Options: t.options})
	}
	return &reply{code: http.StatusAccepted, job: &job.Info{ID: t.id, State: t.state()}}
}

func (i *intake) scheduleFull() *reply {
	problem := fmt.Sprintf("the unfinished jobs with a run-at time are at their limit of %d", workpull.MaxScheduled)
	if i.queue == podenv.QueueMemory {
		problem += fmt.Sprintf(", or of %d MiB in the memory queue", workpull.MaxScheduledBytes>>20)
	}
	return refusal(http.StatusTooManyRequests, problem, "a retry when some have run or are canceled")
}

// unlessKnown returns a refusal that applies only to a new job, or else the answer for a known id. A final
// refusal needs certainty, because it tells the client that the job does not run.
func (i *intake) unlessKnown(ctx context.Context, id string, refused *reply) *reply {
	if id == "" {
		return refused
	}
	posted, _ := i.inbox.find(id) // first, because a job moves from there to the controller
	switch known, err := i.endpoint.lookup(ctx, id); {
	case err == nil:
		return i.answerKnown(known)
	case refused.code != http.StatusTooManyRequests && (posted != nil || !errors.Is(err, workpull.ErrUnknownJob)):
		return unclear(id)
	}
	return refused
}

// answerUnaccepted returns the answer for a job that was refused with an error, or that is not settled.
func (i *intake) answerUnaccepted(id string, err error) *reply {
	var invalid *workpull.MessageError
	switch {
	case errors.Is(err, workpull.ErrPayloadTooLarge):
		return refusal(http.StatusRequestEntityTooLarge, "the job is too large, including its headers", fmt.Sprintf("at most %d bytes", workpull.MaxPayloadBytes))
	case errors.Is(err, workpull.ErrOptionsUnsupported):
		return refusal(http.StatusNotImplemented, err.Error(), "a job without options such as a time-out, until the queue is upgraded")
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
