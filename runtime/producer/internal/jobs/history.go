package jobs

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// Timeline returns the waits, runs and pauses of a job.
func (s *Service) Timeline(ctx context.Context, id string) (job.Timeline, error) {
	return readPast(ctx, s, id, s.config.Controller.Timeline)
}

// Logs returns the output of a job's failed runs.
func (s *Service) Logs(ctx context.Context, id string) (job.Logs, error) {
	if s.config.History == 0 {
		return job.Logs{}, keepsNo("logs of jobs", "history", podenv.History)
	}
	return readPast(ctx, s, id, s.config.Controller.Logs)
}

func readPast[T any](ctx context.Context, s *Service, id string, read func(context.Context, string) (T, error)) (none T, _ error) {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	if _, err := s.find(ctx, id); err != nil {
		return none, err
	}
	past, err := read(ctx, id)
	if err != nil {
		return none, stateUnavailable(id)
	}
	return past, nil
}

// Copy returns a job that is like an earlier one. It lacks the times, which have passed, and the tag, whose set it would
// replace. The caller holds a token of Bodies.
func (s *Service) Copy(ctx context.Context, id string) (*jobpb.Job, job.Options, error) {
	payload, err := s.Payload(ctx, id)
	var j job.Info
	if err == nil {
		j, err = s.find(ctx, id)
	}
	o := job.Options{Timeout: j.Timeout, MaxAttempts: j.MaxAttempts, Priority: j.Priority, Group: j.Group, Lane: j.Options.Lane, After: j.After}
	if o.Lane == joboption.WithHeaders(job.Options{}, payload.GetHeader()).Lane { // as an option, it would have to exist
		o.Lane = ""
	}
	if !strings.HasPrefix(j.UniqueKey, job.PeriodicKeyPrefix) {
		o.UniqueKey = j.UniqueKey
	}
	return payload, o, err
}

// Erase erases a part of the selected jobs. The error is a *job.FilterError for a bad filter.
func (s *Service) Erase(ctx context.Context, filter job.Filter) (job.Erasure, error) {
	if err := s.checkLane(&filter); err != nil {
		return job.Erasure{}, err
	}
	ctx, release := s.WithTimeout(ctx)
	defer release()
	erased, err := s.config.Controller.Erase(ctx, filter)
	if _, badFilter := errors.AsType[*job.FilterError](err); err != nil && !badFilter {
		err = unavailable("some of the jobs are not erased yet: " + s.Availability.ReasonOr(unfinishedErasure))
	}
	return erased, err
}

const wasErased, notErased = "job %q was erased", "a job that was not erased"

const unfinishedErasure = "a canceled handler has not stopped, or the queue has not answered"

// EraseJob erases one job, and returns what is left of it. It also succeeds for a job that was erased before.
func (s *Service) EraseJob(ctx context.Context, id string) (job.Info, error) {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	if _, err := s.find(ctx, id); err != nil {
		return job.Info{}, err
	}
	if s.config.Controller.EraseJob(ctx, id) != nil {
		return job.Info{}, unavailable(fmt.Sprintf("job %q is not erased yet: %s", id, s.Availability.ReasonOr(unfinishedErasure)))
	}
	j, err := s.find(ctx, id)
	return job.Info{ID: id, State: j.State, Detail: job.Erased, Ended: j.Ended}, err
}

// Joins describes the joins of a tag. The error is a *job.FilterError for a bad filter.
func (s *Service) Joins(ctx context.Context, filter job.Filter) (job.Joins, error) {
	return selectJobs(ctx, s, filter, s.config.Controller.Joins)
}

// PauseLane pauses a lane, or ends a pause that a client has begun.
func (s *Service) PauseLane(ctx context.Context, name string, pause bool) error {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	switch err := s.config.Controller.HoldLane(ctx, name, pause); {
	case errors.Is(err, workpull.ErrUnknownLane):
		return refuse(NotFound, fmt.Sprintf("the lane %.64q does not exist", name), wantedLanes(s.acceptor.lanes.Load()))
	case err != nil:
		return unavailable(fmt.Sprintf("the change of the lane %s may or may not be stored: %s", name, s.Availability.ReasonOr("the queue has not answered")))
	}
	if byManifest, _ := s.Pauses(name); byManifest && !pause {
		return refuse(Conflict, fmt.Sprintf("the lane %s stays paused, because it is in the Producer's spec.pausedLanes", name),
			"a change of that field, as by kubectl workpull resume --lane")
	}
	return nil
}

// Pauses says who has paused a lane.
func (s *Service) Pauses(lane string) (byManifest, byClient bool) {
	return s.acceptor.lanes.Load().Pauses(lane)
}
