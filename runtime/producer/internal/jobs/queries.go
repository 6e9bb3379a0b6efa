package jobs

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// find returns a job from the history, the controller or the inbox.
func (s *Service) find(ctx context.Context, id string) (job.Info, error) {
	s.verifier.noteRead()
	if finished, ok := s.history.Lookup(id); ok { // the history answers even while there is no controller
		return finished, nil
	}
	// The inbox is read before the controller, because a job moves from the inbox to the controller.
	unstored := s.inbox.find(id)
	switch j, err := s.config.Controller.Lookup(ctx, id); {
	case err == nil:
		return j, nil
	case !errors.Is(err, workpull.ErrUnknownJob):
		return job.Info{}, stateUnavailable(id)
	case unstored != nil:
		j = job.Info{ID: id, State: unstored.state(), Received: unstored.received.UTC(), Options: unstored.Options}
		if unstored.lane != job.DefaultLane {
			j.Lane = unstored.lane
		}
		return j, nil
	}
	return job.Info{}, &Error{Cause: NotFound, Problem: fmt.Sprintf("job %q not found", id), Wanted: s.config.rememberedJobs(), ID: id}
}

// rememberedJobs returns the advice for an unknown id, which says what jobs the producer remembers.
func (c *Config) rememberedJobs() string {
	since := c.Started.Format(time.RFC3339)
	if c.inMemory() {
		return fmt.Sprintf("the id of a job accepted since %s (the queue is in memory); only the last %d finished jobs are remembered, for %s each",
			since, historyJobs, c.historyAge())
	}
	return fmt.Sprintf("the id of a job that is in the %s queue or finished within the last %s; this process also remembers the last %d jobs finished since %s, for %s each",
		c.Queue, max(c.DeduplicationWindow, c.ResultRetention), historyJobs, since, c.historyAge())
}

// Inspect returns the controller's counts and workers. Its error is not an [*Error].
func (s *Service) Inspect(ctx context.Context) (workpull.Snapshot, error) {
	return s.config.Controller.Inspect(ctx)
}

// List returns a page of jobs. The error is a *job.FilterError for a bad filter.
func (s *Service) List(ctx context.Context, filter job.Filter) (job.Page, error) {
	return selectJobs(ctx, s, filter, s.config.Controller.List)
}

// Reasons returns the most frequent reasons of the selected jobs. The error is a *job.FilterError for a bad filter.
func (s *Service) Reasons(ctx context.Context, filter job.Filter) (job.Reasons, error) {
	return selectJobs(ctx, s, filter, s.config.Controller.CountReasons)
}

// Count counts the selected jobs by their states. The error is a *job.FilterError for a bad filter.
func (s *Service) Count(ctx context.Context, filter job.Filter) (job.Counts, error) {
	return selectJobs(ctx, s, filter, s.config.Controller.CountJobs)
}

// Outcomes returns a page of the jobs of a tag with their results. The error is a *job.FilterError for a bad filter.
func (s *Service) Outcomes(ctx context.Context, filter job.Filter) (job.Outcomes, error) {
	return selectJobs(ctx, s, filter, s.config.Controller.Outcomes)
}

// selectJobs runs a query with a time limit. It turns every failure except a bad filter and a refusal of outcomes into
// Unavailable.
func selectJobs[T any](ctx context.Context, s *Service, filter job.Filter, query func(context.Context, job.Filter) (T, error)) (none T, _ error) {
	if err := s.checkLane(&filter); err != nil {
		return none, err
	}
	s.verifier.noteRead()
	ctx, release := s.WithTimeout(ctx)
	defer release()
	result, err := query(ctx, filter)
	switch _, badFilter := errors.AsType[*job.FilterError](err); {
	case errors.Is(err, workpull.ErrOutcomesGone):
		err = refuse(Gone, fmt.Sprintf("outcomes of the tag %q are no longer kept", filter.Tag),
			"a join within seven days of a set's first outcome, a second join within an hour of the first, and a queue with room for the results")
	case errors.Is(err, workpull.ErrJoinEnded):
		err = refuse(Conflict, fmt.Sprintf("the request comes from job %.200q, which has ended or is unknown", filter.Join), "the id of an unfinished join in the header "+joboption.WorkerJobHeader+", or no such header")
	case errors.Is(err, workpull.ErrSetsDiffer):
		err = refuse(Conflict, fmt.Sprintf("joins of different sets of the tag %q are running", filter.Tag), "the id of the join in a client's argument join, or in the header "+joboption.WorkerJobHeader)
	case err != nil && !badFilter:
		err = unavailable("the jobs are temporarily unavailable: " + s.Availability.ReasonOr("the queue has not answered, or too many lists run at once"))
	}
	return result, err
}

// Payload returns an unfinished or dead job as it was submitted. The caller holds a token of Bodies.
func (s *Service) Payload(ctx context.Context, id string) (*jobpb.Job, error) {
	payload, err := s.config.Controller.Payload(ctx, id)
	if err == nil {
		return payload, nil
	}
	if errors.Is(err, workpull.ErrUnknownJob) {
		switch j, err := s.find(ctx, id); {
		case err != nil:
			return nil, err
		case j.State.Finished():
			return nil, refuse(Gone, fmt.Sprintf("job %q is %s, and its body is not kept", id, j.State), "an unfinished or dead job")
		}
	}
	return nil, stateUnavailable(id)
}

// AwaitResult is Await for a client that wants the job's result. It refuses a dead or dropped job, which has no result.
// Without an error, the job is therefore confirmed or has not ended yet.
func (s *Service) AwaitResult(ctx context.Context, id string, wait time.Duration) (job.Info, error) {
	if s.config.ResultRetention == 0 {
		return job.Info{}, refuse(Gone, "this producer keeps no results",
			fmt.Sprintf("a spec.delivery.results.retention above 0s in the Producer, or such a %s outside Kubernetes", podenv.ResultRetention))
	}
	j, err := s.Await(ctx, id, wait)
	switch {
	case err != nil, j.State == job.Confirmed:
	case j.State == job.Dead:
		err = refuseFor(j, Gone, fmt.Sprintf("job %q is dead: %s", j.ID, jobtext.Reason(j.Reason)), "a confirmed job; a redrive runs this one again")
	case j.State == job.Dropped && j.Detail == job.Replaced:
		err = wasReplaced(&j, Gone)
	case j.Detail == job.Expired:
		err = refuseFor(j, Gone, fmt.Sprintf("job %q was dropped at its %s", j.ID, joboption.Expiry(j.Options)), "a confirmed job")
	case j.State == job.Dropped && j.Attempt == 0: // only the queue remembers the job, and not why it was dropped
		err = refuseFor(j, Gone, fmt.Sprintf("job %q was canceled or dropped, or a later job with its unique key has replaced it", j.ID), "a confirmed job")
	case j.State == job.Dropped:
		err = refuseFor(j, Gone, fmt.Sprintf("job %q was canceled or dropped", j.ID), "a confirmed job")
	}
	return j, err
}

// AddResultError sets the ResultError of a confirmed job that only the queue remembers. The queue has that reason in the
// result's place, so this counts as a download. Without an answer, the job stays as it is.
func (s *Service) AddResultError(ctx context.Context, j *job.Info) {
	if j.State != job.Confirmed || j.Attempt != 0 || s.config.ResultRetention == 0 {
		return
	}
	ctx, release := s.WithTimeout(ctx)
	defer release()
	if s.Bodies.Begin(ctx) != nil {
		return
	}
	defer s.Bodies.End()
	_, err := s.config.Controller.Result(ctx, j.ID)
	if large, ok := errors.AsType[*workpull.ResultTooLargeError](err); ok {
		j.ResultError = large.Error()
	} else if encoding, ok := errors.AsType[*workpull.ResultEncodingError](err); ok {
		j.ResultError = encoding.Error()
	}
}

// Result returns the result of a confirmed job.
func (s *Service) Result(ctx context.Context, j job.Info) (job.Result, error) {
	result, err := s.config.Controller.Result(ctx, j.ID)
	large, tooLarge := errors.AsType[*workpull.ResultTooLargeError](err)
	encoding, notEncoded := errors.AsType[*workpull.ResultEncodingError](err)
	switch {
	case err == nil:
		return result, nil
	case notEncoded:
		err = refuseFor(j, Gone, fmt.Sprintf("job %q is confirmed, but %v", j.ID, encoding), "a handler that returns text, bytes, or a value that JSON can represent")
	case tooLarge:
		err = refuseFor(j, Gone, fmt.Sprintf("job %q is confirmed, but %v", j.ID, large),
			"a result within spec.delivery.results.maxBytes, which is at most 8Mi; store larger data elsewhere, and return its address")
	case errors.Is(err, workpull.ErrResultGone), errors.Is(err, workpull.ErrUnknownJob):
		room := "the queue had no room for it"
		if s.config.inMemory() {
			room = "newer results have filled the 64 MiB of a memory queue"
		}
		err = refuseFor(j, Gone, fmt.Sprintf("job %q is confirmed, but its result has expired, or %s", j.ID, room),
			fmt.Sprintf("a request within %s of the confirmation, and a queue with room for the result", job.Duration(s.config.ResultRetention)))
	default:
		err = unavailable(fmt.Sprintf("the result of job %q is temporarily unavailable", j.ID))
	}
	return job.Result{}, err
}
