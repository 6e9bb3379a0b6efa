package producer

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

const (
	// waitParameter says how long a request waits for its job's end.
	waitParameter = "wait"
	maxWait       = 5 * time.Minute
)

// waitOf returns how long a request waits, or refuses it. Without the parameter, it returns 0.
func waitOf(u *url.URL) (wait time.Duration, refused *reply) {
	const wanted = "one duration with a unit, from 0s to 5m, such as wait=30s; repeat the request to wait longer"
	seen := false
	for name, raw := range parameters(u) {
		if name != waitParameter {
			continue
		}
		if seen {
			return 0, refusal(http.StatusBadRequest, "the query parameter wait appears more than once", wanted)
		}
		seen = true
		value, _ := url.QueryUnescape(raw) // empty for an invalid escape, and so no duration
		var err error
		if wait, err = time.ParseDuration(strings.TrimSpace(value)); err != nil || wait < 0 || wait > maxWait {
			return 0, refusal(http.StatusBadRequest, fmt.Sprintf("the query parameter wait is %.64q", raw), wanted)
		}
	}
	return wait, nil
}

// noteEnd is the controller's watch of ended jobs.
func (i *intake) noteEnd(id string) {
	if id == workpull.AnyJob {
		i.waiters.wakeAll()
		return
	}
	i.waiters.wake(id, i.history.Lookup)
}

// awaitEnd returns a job when it has ended, the time is over or the client is gone. It begins to listen
// before it looks the job up, so it misses no end. It looks again after a notice, after a lookup that
// failed, and at the end of the time. With a refusal, it returns the job if it knows its state.
func (i *intake) awaitEnd(ctx context.Context, w http.ResponseWriter, id string, wait time.Duration) (job.Info, *reply) {
	if wait == 0 {
		return i.describe(ctx, id)
	}
	waiter := i.waiters.join(id)
	if waiter != nil {
		defer i.waiters.leave(waiter)
	}
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(wait + writeTimeout)) // it fails where the client is gone
	timer := time.NewTimer(wait)
	defer timer.Stop()
	for over := false; ; {
		j, refused := i.describe(ctx, id)
		if finished := waiter.finishedJob(); finished != nil {
			return *finished, nil
		}
		var retry <-chan time.Time
		if refused != nil && temporary(refused.code) { // for example, the controller loads its queue
			retry = time.After(retryAfter)
		}
		switch closed := i.closed.Load(); {
		case refused != nil && retry == nil, j.State.Ended(), over:
			return j, refused
		case closed != nil:
			return j, unavailable(fmt.Sprintf("cannot wait for the job: %s", *closed), tryLater)
		case waiter == nil:
			return j, refusal(http.StatusTooManyRequests, fmt.Sprintf("cannot wait for the job: %d other requests are waiting", i.waiters.limit), tryLater+", or a request without wait")
		}
		select {
		case <-waiter.woken:
		case <-retry:
		case <-timer.C:
			over = true
		case <-ctx.Done():
			return j, refused
		}
	}
}

// awaitEndOfAccepted returns the answer to a submission that waits for its job's end. If it cannot wait,
// the job is accepted anyway. A 503 would make a client without an id submit the job twice.
// A dead or dropped job gets the 409 that a repeated request would get.
func (i *intake) awaitEndOfAccepted(ctx context.Context, w http.ResponseWriter, accepted *reply, wait time.Duration) *reply {
	j, refused := i.awaitEnd(ctx, w, accepted.job.ID, wait)
	r := &reply{code: accepted.code, job: accepted.job}
	switch {
	case j.State == Done:
		i.addResultPath(&j)
		r.code, r.job, r.allFields = http.StatusOK, &j, true
	case j.State.Ended():
		r = i.answerKnown(j)
	case j.State != "":
		r.job = &j
	}
	r.remarks = accepted.remarks // known says whether this request has created the job
	switch {
	case refused == nil:
	case refused.code == http.StatusNotFound:
		r.Warnings.add("the job was accepted, but the producer no longer knows it; a memory queue may have lost it")
	case i.queue == podenv.QueueMemory && i.inactive():
		r.Warnings.add("the job was accepted, but is lost unless it ends now, because the queue is in memory: %s", refused.problem.Error)
	default:
		r.Warnings.add("the job is accepted, but the wait has ended early: %s", refused.problem.Error)
	}
	return r
}
