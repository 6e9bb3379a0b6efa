package jobs

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

const (
	unansweredChange = "the queue or the worker that holds the job has not answered"
	noRoomToRedrive  = "the producer's memory has no room for more redriven jobs until some have run"
)

// CheckChange refuses a change while the database cannot be verified. Every request that changes jobs must call it
// first. The producer answers a repeated change from memory, which would be wrong if the database had lost the first
// change.
func (s *Service) CheckChange(ctx context.Context) error {
	if !s.verifier.verified(ctx, time.Now()) {
		return unavailable("no job was changed: " + s.Availability.ReasonOr(unverified))
	}
	return nil
}

// Cancel drops a job. If the job is running, it tells the handler to stop, and the job is dropped later. It also
// succeeds for a job that was dropped before, because the client may have missed the first answer.
func (s *Service) Cancel(ctx context.Context, id string) (running bool, err error) {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	switch running, err := s.config.Controller.Cancel(ctx, id); {
	case err == nil:
		return running, nil
	case !errors.Is(err, workpull.ErrUnknownJob):
		return false, unavailable(fmt.Sprintf("job %q may not be canceled yet: %s", id, s.Availability.ReasonOr(unansweredChange)))
	}
	switch j, err := s.find(ctx, id); {
	case err != nil, j.State == job.Dropped:
		return false, err
	case j.State == job.Confirmed:
		return false, refuseFor(j, Conflict, fmt.Sprintf("job %q is already confirmed", id), "a job that has not finished")
	}
	return false, stateUnavailable(id) // the job is being accepted, or has just ended
}

// Redrive gives a dead job all its attempts again, or ends the wait of a delayed or scheduled job.
func (s *Service) Redrive(ctx context.Context, id string) error {
	return s.changeDead(ctx, id, s.config.Controller.Redrive, func(j job.Info) error {
		if at := j.Expires(); !j.State.Finished() && j.State != job.Running && !at.IsZero() && !at.After(time.Now()) {
			return refuseFor(j, Conflict, fmt.Sprintf("job %q cannot run again: its %s has passed", id, joboption.Expiry(j.Options)), "a new job with a new id")
		}
		return notDead(j, "a dead, delayed or scheduled job")
	})
}

// Drop discards a dead job. It also succeeds for a job that was dropped before, because the client may have
// missed the first answer.
func (s *Service) Drop(ctx context.Context, id string) error {
	return s.changeDead(ctx, id, s.config.Controller.Drop, func(j job.Info) error {
		if j.State == job.Dropped {
			return nil
		}
		return notDead(j, "a dead job")
	})
}

// changeDead applies a change to a dead job. If the controller refuses the change because of the job's state,
// changeDead looks the job up and returns what the function otherwise makes of it.
func (s *Service) changeDead(ctx context.Context, id string, change func(context.Context, string) error, otherwise func(job.Info) error) error {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	switch err := change(ctx, id); {
	case err == nil:
		return nil
	case errors.Is(err, admission.ErrNoMemory):
		return unavailable(fmt.Sprintf("job %q may not be redriven yet: %s", id, noRoomToRedrive))
	case !errors.Is(err, workpull.ErrNoDeadLetter): // the change may still be made
		return stateUnavailable(id)
	}
	j, err := s.find(ctx, id)
	if err != nil {
		return err
	}
	return otherwise(j)
}

func notDead(j job.Info, wanted string) error {
	if j.State == job.Dead { // the job has died since the controller refused the change
		return stateUnavailable(j.ID)
	}
	return refuseFor(j, Conflict, fmt.Sprintf("job %q is not dead: its state is %s", j.ID, j.State), wanted)
}

// Reschedule gives a scheduled job a new run-at time, and returns the job.
func (s *Service) Reschedule(ctx context.Context, id string, runAt time.Time) (job.Info, error) {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	refused := s.config.Controller.Reschedule(ctx, id, runAt)
	if refused != nil && !errors.Is(refused, workpull.ErrNotRescheduled) {
		return job.Info{}, unavailable(fmt.Sprintf("job %q may not have its new time yet: %s", id, s.Availability.ReasonOr("the queue has not answered")))
	}
	j, err := s.find(ctx, id)
	switch {
	case err != nil, refused == nil, j.RunAt.Equal(runAt):
		// The job has the new time. An earlier request may have set it, and the job may have finished since.
	case j.State != job.Scheduled:
		err = refuseFor(j, Conflict, fmt.Sprintf("job %q is not scheduled: its state is %s", id, j.State), "a job whose run-at time has not come")
	case j.Expires().IsZero() || j.Expires().After(runAt): // the job was still being accepted
		err = stateUnavailable(id)
	default:
		err = refuseFor(j, Conflict, fmt.Sprintf("the %s of job %q is not after the new time", joboption.Expiry(j.Options), id), "a time before "+j.Expires().Format(time.RFC3339))
	}
	return j, err
}

// Start marks a running job as started, and returns when the queue has stored that.
func (s *Service) Start(ctx context.Context, r workpull.StartRequest) (job.Start, error) {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	start, err := s.config.Controller.Start(ctx, r)
	switch {
	case errors.Is(err, workpull.ErrNotHeld):
		return "", refuse(Conflict, fmt.Sprintf("the run with this token does not hold job %q, or the job is canceled", r.MessageID), "no work on this job")
	case err != nil:
		return "", unavailable(fmt.Sprintf("the start of job %q may not be stored yet: %s", r.MessageID, s.Availability.ReasonOr("the queue has not answered")))
	}
	return start, nil
}

// Select selects the jobs for RedriveAll and CancelAll. Unlike List, it first waits until the queue has stored all
// earlier changes. A repeated request no longer selects the jobs that its first try has changed, so it must not succeed
// before those changes are stored.
func (s *Service) Select(ctx context.Context, filter job.Filter) (workpull.Selection, error) {
	if err := filter.Validate(); err != nil {
		return workpull.Selection{}, err
	}
	return selectJobs(ctx, s, filter, func(ctx context.Context, filter job.Filter) (workpull.Selection, error) {
		if err := s.config.Controller.AwaitStored(ctx); err != nil {
			return workpull.Selection{}, err
		}
		return s.config.Controller.Select(ctx, filter)
	})
}

// RedriveAll redrives the selected jobs. It returns how many it has redriven, once the queue has stored the changes. It
// skips the jobs that can no longer be changed. After an error, more jobs may be changed than the count says.
func (s *Service) RedriveAll(ctx context.Context, selected []workpull.SelectedJob) (changed int, err error) {
	return s.changeAll(ctx, selected, "redriven", s.config.Controller.RedriveAll)
}

// CancelAll cancels the selected jobs. Its results mean the same as those of RedriveAll.
func (s *Service) CancelAll(ctx context.Context, selected []workpull.SelectedJob) (changed int, err error) {
	return s.changeAll(ctx, selected, "canceled", s.config.Controller.CancelAll)
}

func (s *Service) changeAll(ctx context.Context, selected []workpull.SelectedJob, done string, change func(context.Context, []workpull.SelectedJob) (int, error)) (int, error) {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	changed, err := change(ctx, selected)
	if err != nil {
		why := unansweredChange
		if errors.Is(err, admission.ErrNoMemory) {
			why = noRoomToRedrive
		}
		err = refuse(Unavailable, fmt.Sprintf("%d of %d jobs are %s, and the others may not be: %s",
			changed, len(selected), done, s.Availability.ReasonOr(why)), "the same request later")
	}
	return changed, err
}

// windDown is how long the cancellation of a tag waits for its running jobs to stop, and windDownPause how often it looks.
const windDown, windDownPause = 2 * time.Second, 20 * time.Millisecond

// CancelAdded completes the cancellation of a whole tag, whose running jobs may have added others meanwhile. It cancels
// those too, until the tag has no job, or only canceled ones that do not stop, and then closes its set. It does nothing for another selection.
func (s *Service) CancelAdded(ctx context.Context, selection job.Filter) (changed int, err error) {
	filter := job.Filter{Tag: selection.Tag, Limit: job.MaxLimit}
	if selection.Tag == "" || selection != (job.Filter{Tag: selection.Tag, After: selection.After}) {
		return 0, nil
	}
	for end := time.Now().Add(windDown); ; time.Sleep(windDownPause) {
		left, before := 0, changed
		for more := true; more; more = filter.After != "" {
			page, err := s.Select(ctx, filter)
			if err != nil {
				return changed, err
			}
			n, err := s.CancelAll(ctx, page.Jobs)
			if changed, left, filter.After = changed+n, left+len(page.Jobs), page.Next; err != nil {
				return changed, err
			}
		}
		switch late := time.Now().After(end); {
		case left == 0, late && changed == before:
			return changed, s.closeSet(ctx, filter.Tag)
		case late:
			return changed, refuse(Unavailable, fmt.Sprintf("jobs with the tag %q still arrive", filter.Tag), "the same request again")
		}
	}
}

func (s *Service) closeSet(ctx context.Context, tag string) error {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	if s.config.Controller.CloseSet(ctx, tag) != nil {
		return refuse(Unavailable, fmt.Sprintf("the jobs with the tag %q are canceled, but new ones may still join their set: %s", tag, s.Availability.ReasonOr("the queue has not answered")), "the same request later")
	}
	return nil
}
