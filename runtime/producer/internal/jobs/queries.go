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

// find returns the latest job with an id. That is one in the inbox if the id is free, although the history may have an
// earlier one.
func (s *Service) find(ctx context.Context, id string) (j job.Info, err error) {
	s.verifier.noteRead()
	// The inbox is read before the controller, because a job moves from the inbox to the controller.
	unstored := s.inbox.find(id)
	if unstored != nil {
		_, err = s.config.Controller.LookupKnown(ctx, id)
	}
	if err == nil {
		j, err = s.config.Controller.Lookup(ctx, id)
	}
	switch {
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
	return job.Info{}, &Error{Cause: NotFound, Problem: fmt.Sprintf("job %q not found", id), Wanted: s.foundJobs(), ID: id}
}

// foundJobs returns the advice for an unknown id, which says what jobs the producer finds.
func (s *Service) foundJobs() string {
	c := s.config
	since := time.Now().Add(-max(c.DeduplicationWindow, c.ResultRetention))
	if history := c.Controller.RecordsOf().Since; !history.IsZero() && history.Before(since) {
		since = history
	}
	if c.inMemory() && since.Before(c.Started) {
		return fmt.Sprintf("the id of a job accepted since %s (the queue is in memory)", c.Started.Format(time.RFC3339))
	}
	return fmt.Sprintf("the id of a job that is in the %s queue, or has finished since %s", c.Queue, since.UTC().Format(time.RFC3339))
}

// Inspect returns the controller's counts and workers. Its error is not an [*Error].
func (s *Service) Inspect(ctx context.Context) (workpull.Snapshot, error) {
	return s.config.Controller.Inspect(ctx)
}

// List returns a page of jobs. The error is a *job.FilterError for a bad filter.
func (s *Service) List(ctx context.Context, filter job.Filter) (job.Page, error) {
	if err := s.checkHistory(&filter); err != nil {
		return job.Page{}, err
	}
	page, err := selectJobs(ctx, s, filter, s.config.Controller.List)
	page.Since = s.completeSince(page.Since)
	return page, err
}

// Sum sums up the selected finished jobs. The error is a *job.FilterError for a bad filter or grouping.
func (s *Service) Sum(ctx context.Context, filter job.Filter, by job.Grouping) (job.Stats, error) {
	if err := s.checkHistory(&job.Filter{State: job.Confirmed}); err != nil {
		return job.Stats{}, err
	}
	stats, err := selectJobs(ctx, s, filter, func(ctx context.Context, f job.Filter) (job.Stats, error) {
		return s.config.Controller.Stats(ctx, f, by)
	})
	stats.Since = s.completeSince(stats.Since)
	return stats, err
}

// checkHistory refuses a selection that only the history could answer, if that is off.
func (s *Service) checkHistory(f *job.Filter) error {
	if f.State.Finished() && (f.Tag == "" || f.Timed()) && s.config.History == 0 {
		return keepsNo("history of finished jobs", "history", podenv.History)
	}
	return nil
}

// completeSince corrects the beginning of a history in memory, which has nothing from before the start.
func (s *Service) completeSince(since time.Time) time.Time {
	if s.config.inMemory() && !since.IsZero() && since.Before(s.config.Started) {
		return s.config.Started.UTC()
	}
	return since
}

// keepsNo refuses a request for what a field of spec.delivery has turned off.
func keepsNo(what, field, variable string) error {
	return refuse(Gone, "this producer keeps no "+what, fmt.Sprintf("a spec.delivery.%s above 0s in the Producer, or such a %s outside Kubernetes", field, variable))
}

// Reasons returns the most frequent reasons of the selected jobs. The error is a *job.FilterError for a bad filter.
func (s *Service) Reasons(ctx context.Context, filter job.Filter) (job.Reasons, error) {
	return selectJobs(ctx, s, filter, s.config.Controller.CountReasons)
}

// Count counts the selected jobs by their states. The error is a *job.FilterError for a bad filter.
func (s *Service) Count(ctx context.Context, filter job.Filter) (job.Counts, error) {
	if err := s.checkHistory(&filter); err != nil {
		return job.Counts{}, err
	}
	counts, err := selectJobs(ctx, s, filter, s.config.Controller.CountJobs)
	counts.Since = s.completeSince(counts.Since)
	return counts, err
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

// Payload returns a job as it was submitted. The caller holds a token of Bodies.
func (s *Service) Payload(ctx context.Context, id string) (*jobpb.Job, error) {
	if s.inbox.find(id) != nil {
		if _, err := s.config.Controller.LookupKnown(ctx, id); err != nil { // the history may have the body of an earlier job
			return nil, stateUnavailable(id)
		}
	}
	payload, err := s.config.Controller.Payload(ctx, id)
	if err == nil {
		return payload, nil
	}
	if errors.Is(err, workpull.ErrUnknownJob) {
		switch j, err := s.find(ctx, id); {
		case err != nil:
			return nil, err
		case j.Detail == job.Erased:
			return nil, refuse(Gone, fmt.Sprintf(wasErased, id), notErased)
		case j.State.Finished():
			return nil, refuse(Gone, fmt.Sprintf("job %q is %s, and its body is not kept", id, j.State),
				"an unfinished or dead job, or a body of up to 16 KiB within the retention of results")
		}
	}
	return nil, stateUnavailable(id)
}

// AwaitResult is Await for a client that wants the job's result. It refuses a dead or dropped job, which has no result.
// Without an error, the job is therefore confirmed or has not ended yet.
func (s *Service) AwaitResult(ctx context.Context, id string, wait time.Duration) (job.Info, error) {
	if s.config.ResultRetention == 0 {
		return job.Info{}, keepsNo("results", "results.retention", podenv.ResultRetention)
	}
	j, err := s.Await(ctx, id, wait)
	switch {
	case j.Detail == job.Erased:
		err = refuseFor(j, Gone, fmt.Sprintf(wasErased, id), notErased)
	case err != nil, j.State == job.Confirmed:
	case j.State == job.Dead:
		err = refuseFor(j, Gone, fmt.Sprintf("job %q is dead: %s", j.ID, jobtext.Reason(j.Reason)), "a confirmed job; a redrive runs this one again")
	case j.State == job.Dropped:
		err = wasDropped(&j, Gone, "a confirmed job")
	}
	return j, err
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
		early := ""
		if s.config.inMemory() {
			early = ", or newer results have filled the 64 MiB of a memory queue"
		}
		err = refuseFor(j, Gone, fmt.Sprintf("job %q is confirmed, but its result has expired%s", j.ID, early),
			fmt.Sprintf("a request within %s of the confirmation", job.Duration(s.config.ResultRetention)))
	default:
		err = unavailable(fmt.Sprintf("the result of job %q is temporarily unavailable", j.ID))
	}
	return job.Result{}, err
}
