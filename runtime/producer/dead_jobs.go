package producer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/workpull"
)

// redrive gives a dead job all its attempts again, or ends the wait of a delayed or scheduled job.
func (i *intake) redrive(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	if i.changeDead(w, r, id, i.endpoint.redrive, "", "a dead, delayed or scheduled job") {
		answer(w, http.StatusAccepted, Submitted{ID: id, State: Waiting})
	}
}

// drop gives a dead job up. A job that was dropped before gets the same answer, because
// the first one may have been lost.
func (i *intake) drop(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	if i.changeDead(w, r, id, i.endpoint.drop, Dropped, "a dead job") {
		answer(w, http.StatusOK, Submitted{ID: id, State: Dropped})
	}
}

// changeDead calls do, which redrives or drops a dead job. It reports whether that
// succeeded, or the job was in the state end before. Otherwise it has answered why not.
func (i *intake) changeDead(w http.ResponseWriter, r *http.Request, id string, do func(context.Context, string) error, end State, wanted string) bool {
	ctx, release := i.orderContext(r)
	defer release()
	err := do(ctx, id)
	if err == nil {
		return true
	}
	if !errors.Is(err, workpull.ErrNoDeadLetter) { // it may still be done
		unclear(id).write(w)
		return false
	}
	switch j, ok := i.find(ctx, w, id); {
	case !ok:
	case j.State == end:
		return true
	case end != Dropped && !j.State.Finished() && !j.Deadline.IsZero() && !j.Deadline.After(time.Now()):
		i.conflict(j, fmt.Sprintf("job %q cannot run again: its deadline has passed", id), "a new job with a new id").write(w)
	case j.State == Dead: // it has died since
		unclear(id).write(w)
	default:
		i.conflict(j, fmt.Sprintf("job %q is not dead: its state is %s", id, j.State), wanted).write(w)
	}
	return false
}

// orderContext bounds the wait for a change of a job. It also ends when the producer stops.
func (i *intake) orderContext(r *http.Request) (ctx context.Context, release func()) {
	ctx, cancel := context.WithTimeout(r.Context(), i.acceptWithin)
	stop := context.AfterFunc(i.connections.accepting, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}
