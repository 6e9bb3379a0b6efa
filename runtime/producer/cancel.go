package producer

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// cancel drops a job, or tells its handler to stop. A job that was dropped before gets the same
// answer, because the first one may have been lost.
func (i *intake) cancel(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	ctx, release := i.orderContext(r)
	defer release()
	switch running, err := i.endpoint.cancel(ctx, id); {
	case err == nil && running:
		answer(w, http.StatusAccepted, job.Info{ID: id, State: Running, Canceling: true})
		return
	case err == nil:
		answer(w, http.StatusOK, Submitted{ID: id, State: Dropped})
		return
	case !errors.Is(err, workpull.ErrUnknownJob):
		denyFor(w, http.StatusServiceUnavailable, retryAfter,
			fmt.Sprintf("job %q may not be canceled yet: %s", id, i.whyUnanswered(unansweredChange)), tryLater)
		return
	}
	switch j, ok := i.find(ctx, w, id); {
	case !ok:
	case j.State == Dropped:
		answer(w, http.StatusOK, Submitted{ID: id, State: Dropped})
	case j.State == Done:
		i.conflict(j, fmt.Sprintf("job %q is already confirmed", id), "a job that has not finished").write(w)
	default: // it is being accepted, or has just ended
		unclear(id).write(w)
	}
}

const unansweredChange = "the queue or the worker that holds the job has not answered"

// whyUnanswered returns why the producer takes no jobs, or else the given cause.
func (i *intake) whyUnanswered(otherwise string) string {
	if reason := i.accepting(); reason != accepting {
		return reason
	}
	return otherwise
}
