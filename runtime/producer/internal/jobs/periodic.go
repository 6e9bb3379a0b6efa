package jobs

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// Entry is a periodic entry as a client or the manifest gives it.
type Entry struct {
	Name     string
	Schedule job.Schedule
	Job
	// StartBy and Lifetime are the times from a run's due time to its start-by time and to its deadline, or 0.
	StartBy, Lifetime time.Duration
}

// Checked returns the entry in the controller's form, or an [*Error] that says what is wrong with it.
func (e *Entry) Checked() (checked workpull.PeriodicEntry, _ error) {
	if !job.ValidPeriodicName(e.Name) {
		return checked, refuse(Invalid, fmt.Sprintf("the name is %.110q", e.Name), job.WantedPeriodicName)
	}
	if _, err := recurrence.Parse(e.Schedule); err != nil {
		return checked, refuse(Invalid, err.Error(), recurrence.Wanted)
	}
	if err := joboption.CheckAfter(e.Options, time.Now()); err != nil {
		return checked, refuse(Invalid, err.Error(), joboption.WantedAfter)
	}
	e.Payload.Group = e.Options.Group
	checked, err := workpull.NewPeriodicEntry(e.Name, e.Schedule, e.Payload, joboption.WithHeaders(e.Options, e.Payload.GetHeader()), e.Lifetime)
	switch {
	case errors.Is(err, workpull.ErrPayloadTooLarge):
		return checked, refuse(TooLarge, "the entry's job is too large, including its headers", fmt.Sprintf("at most %d bytes", job.MaxPeriodicBytes))
	case err != nil:
		return checked, refuse(Invalid, err.Error(), "an entry whose job could be submitted")
	}
	return checked.WithStartBy(e.StartBy), nil
}

// Schedule makes a periodic entry or replaces the one with its name, and returns it once the queue has stored that.
func (s *Service) Schedule(ctx context.Context, e *Entry) (job.Periodic, error) {
	checked, err := e.Checked()
	run := &submission{Job: e.Job}
	if err == nil {
		err = s.acceptor.route(run)
	}
	if err != nil {
		return job.Periodic{}, err
	}
	ctx, release := s.WithTimeout(ctx)
	defer release()
	if err := s.config.Controller.Schedule(ctx, checked); err != nil {
		return job.Periodic{}, s.entryRefusal(e.Name, err)
	}
	s.acceptor.noteQueue(run)
	return s.Periodic(ctx, e.Name)
}

// Unschedule removes a periodic entry with its waiting run. It also succeeds if there is no such entry, because the
// client may have missed the first answer.
func (s *Service) Unschedule(ctx context.Context, name string) error {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	return s.entryRefusal(name, s.config.Controller.Unschedule(ctx, name))
}

// RunPeriodic makes a run of a periodic entry now, and returns its id.
func (s *Service) RunPeriodic(ctx context.Context, name string) (string, error) {
	ctx, release := s.WithTimeout(ctx)
	defer release()
	id, err := s.config.Controller.RunPeriodic(ctx, name)
	return id, s.entryRefusal(name, err)
}

// Periodic describes a periodic entry.
func (s *Service) Periodic(ctx context.Context, name string) (job.Periodic, error) {
	s.verifier.noteRead()
	ctx, release := s.WithTimeout(ctx)
	defer release()
	described, err := s.config.Controller.LookupPeriodic(ctx, name)
	return described, s.entryRefusal(name, err)
}

// ListPeriodic returns a page of the periodic entries. The error is a *job.FilterError for a bad filter.
func (s *Service) ListPeriodic(ctx context.Context, filter job.Filter) (job.PeriodicPage, error) {
	return selectJobs(ctx, s, filter, s.config.Controller.ListPeriodic)
}

// entryRefusal returns the refusal for an error of the controller, or nil.
func (s *Service) entryRefusal(name string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, workpull.ErrUnknownPeriodic):
		return refuse(NotFound, fmt.Sprintf("periodic entry %.110q not found", name), "a name that GET /v1/periodic lists")
	case errors.Is(err, workpull.ErrFixedPeriodic):
		return refuse(Conflict, fmt.Sprintf("the periodic entry %q belongs to the Producer's manifest", name), "a change of spec.periodic, or another name")
	case errors.Is(err, workpull.ErrInvalidPeriodic):
		return refuse(Conflict, err.Error(), "a correction of spec.periodic")
	case errors.Is(err, workpull.ErrTooManyPeriodic):
		return refuse(Conflict, fmt.Sprintf("the periodic entries are at their limit of %d, or have used up their share of the producer's memory limit of %d MiB", job.MaxPeriodic, s.config.Budget.Limit>>20),
			"fewer entries, smaller bodies, or a higher memory limit")
	}
	return unavailable(fmt.Sprintf("the periodic entry %.110q is temporarily unavailable, and a change of it may or may not be stored: %s", name, s.Availability.ReasonOr("the queue has not answered")))
}
