package jobs

import (
	"context"
	"fmt"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// lookupRetry is the pause after a lookup that failed during a wait.
const lookupRetry = 2 * time.Second

// noteEnd is called by the controller for each job that ends.
func (s *Service) noteEnd(id string) {
	if id == workpull.AnyJob {
		s.waiters.wakeAll()
		return
	}
	s.waiters.wake(id, nil)
}

// Await returns a job when the job has ended, the wait is over or ctx ends. A wait of 0 returns the job as it is now.
// Together with an error, Await still returns the job if its state is known.
func (s *Service) Await(ctx context.Context, id string, wait time.Duration) (job.Info, error) {
	if wait == 0 {
		return s.find(ctx, id)
	}
	waiter := s.waiters.join(id, s.Brake.Squeeze()) // joining before the first lookup ensures that no end is missed
	if waiter != nil {
		defer s.waiters.leave(waiter)
	}
	timer := time.NewTimer(wait)
	defer timer.Stop()
	for over := false; ; {
		availabilityChanged := s.Availability.changed()
		j, err := s.find(ctx, id)
		if finished := waiter.finishedJob(); finished != nil {
			return *finished, nil
		}
		var retry <-chan time.Time
		if causeOf(err) == Unavailable { // for example, while the controller loads its queue
			retry = time.After(lookupRetry)
		}
		switch closedFor := s.Availability.ClosedFor(); {
		case err != nil && retry == nil, j.State.Ended(), over:
			return j, err
		case closedFor != nil:
			return j, unavailable("cannot wait for the job: " + closedFor.Error())
		case waiter == nil:
			return j, refuse(Full, fmt.Sprintf("cannot wait for the job: %d other requests are waiting", s.waiters.limit/s.Brake.Squeeze()), TryLater+", or a request without wait")
		}
		select {
		case <-waiter.woken:
		case <-availabilityChanged:
		case <-retry:
		case <-timer.C:
			over = true
		case <-ctx.Done():
			return j, err
		}
	}
}

// AwaitAccepted is Await for a client that has just got a receipt. If the job ends dead or dropped, the error is the
// one that a repeated submission would get. If the wait itself fails, the result has a warning and no error. An error
// would make a client without an id submit the job twice.
func (s *Service) AwaitAccepted(ctx context.Context, r Receipt, wait time.Duration) (j job.Info, warning string, err error) {
	j, err = s.Await(ctx, r.ID, wait)
	switch {
	case j.State.Ended() && j.State != job.Confirmed:
		refusal := checkRunnable(&j)
		refusal.Duplicate = r.Duplicate
		return j, "", refusal
	case err == nil:
	case causeOf(err) == NotFound:
		warning = "the job was accepted, but the producer no longer knows it; a memory queue may have lost it"
	case s.config.inMemory() && !s.Availability.Active():
		warning = "the job was accepted, but is lost unless it ends now, because the queue is in memory: " + err.Error()
	default:
		warning = "the job is accepted, but the wait has ended early: " + err.Error()
	}
	if j.State == "" {
		j = job.Info{ID: r.ID, State: r.State}
	}
	return j, warning, nil
}
