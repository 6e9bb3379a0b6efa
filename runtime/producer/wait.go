package producer

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/workpull/operator/job"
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

// awaitEnd returns a job when it has ended or the time is over. It begins to listen before it
// looks the job up, so it misses no end. It looks again only after a notice, and at the end of the time.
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
		switch closed := i.closed.Load(); {
		case refused != nil, j.State.Ended(), over:
			return j, refused
		case closed != nil:
			return j, unavailable(fmt.Sprintf("cannot wait for the job: %s", *closed), tryLater)
		case waiter == nil:
			return j, refusal(http.StatusTooManyRequests, fmt.Sprintf("cannot wait for the job: %d other requests are waiting", maxWaiters), tryLater+", or a request without wait")
		}
		select {
		case <-waiter.woken:
		case <-timer.C:
			over = true
		case <-ctx.Done():
			return j, nil
		}
	}
}

// awaitAccepted returns the answer to a submission that waits for its job's end. If it cannot wait,
// the job is accepted all the same. A refusal would make a client without an id submit the job twice.
func (i *intake) awaitAccepted(ctx context.Context, w http.ResponseWriter, accepted *reply, wait time.Duration) *reply {
	j, refused := i.awaitEnd(ctx, w, accepted.job.ID, wait)
	if refused != nil {
		accepted.Warnings.add("the job is accepted, but the wait has ended early: %s", refused.problem.Error)
		return accepted
	}
	r := &reply{code: http.StatusAccepted, job: &j}
	switch {
	case j.State == Done:
		r.code, r.whole = http.StatusOK, true
	case j.State.Ended():
		r = i.answerKnown(j)
	}
	r.remarks = accepted.remarks
	return r
}
