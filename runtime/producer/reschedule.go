package producer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

const runAtHeader = "Workpull-Run-At"

// reschedule gives a scheduled job a new run-at time. It is a route of its own, because a client that
// retries a submission with a duration must not move its job.
func (i *intake) reschedule(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	options, refused := optionsOf(http.Header{runAtHeader: r.Header[runAtHeader]})
	if refused == nil && options.RunAt.IsZero() {
		refused = badInput("the header "+runAtHeader+" is missing", "the job's new time, such as 2027-03-01T09:00:00Z or 90s")
	}
	if refused != nil {
		refused.write(w)
		return
	}
	ctx, release := i.orderContext(r)
	defer release()
	err := i.endpoint.reschedule(ctx, id, options.RunAt)
	if err != nil && !errors.Is(err, workpull.ErrNotRescheduled) {
		unavailable(fmt.Sprintf("job %q may not have its new time yet: %s", id, i.whyUnanswered("the queue has not answered")), tryLater).write(w)
		return
	}
	switch j, ok := i.find(ctx, w, id); {
	case !ok:
	case err == nil, j.RunAt.Equal(options.RunAt): // it may have finished since an earlier request
		namePods(&j, i.endpoint.podNames())
		answer(w, http.StatusOK, j)
	case j.State != job.Scheduled:
		i.conflict(j, fmt.Sprintf("job %q is not scheduled: its state is %s", id, j.State), "a job whose run-at time has not come").write(w)
	case j.Deadline.IsZero() || j.Deadline.After(options.RunAt): // it was being accepted
		unclear(id).write(w)
	default:
		i.conflict(j, fmt.Sprintf("the deadline of job %q is not after the new time", id), "a time before "+j.Deadline.Format(time.RFC3339)).write(w)
	}
}

func (s *source) reschedule(ctx context.Context, id string, runAt time.Time) error {
	pid, _, _ := s.parts()
	if pid == nil {
		return errStarting
	}
	defer s.expire()
	return workpull.Reschedule(ctx, pid, id, runAt)
}
