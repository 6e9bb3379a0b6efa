package elastic

import (
	"github.com/workpull/operator/controllers/scaling"
)

// Failures is what a producer says of failing jobs. It has no counts, so it does not change with each failure.
type Failures struct {
	// Reported is false for a producer of a release that has neither this report nor a circuit breaker.
	Reported bool
	// Failing is true while several jobs have failed and none succeeds.
	Failing bool
	// Tripped is true if the circuit breaker has tripped for them.
	Tripped bool
	// Overdrawn is true while failures have used up the producer's memory.
	Overdrawn bool
}

// noteFailures takes the failures from the last answer. The caller holds the mutex.
func (l *link) noteFailures() (changed bool) {
	s := l.snapshot
	jobs, reported := s.FailingJobs.Get()
	if l.failures.Failing && s.FailingJobs.Is(0) && s.Confirmed.Is(0) && l.heard.Sub(l.since) < scaling.TripsAgainWithin {
		return false // a restart does not end an outage
	}
	next := Failures{
		Reported: reported, Failing: jobs > 0,
		Tripped: jobs > 0 && s.BreakerTripped.Is(true), Overdrawn: s.Overdrawn.Is(true),
	}
	changed, l.failures = next != l.failures, next
	return changed
}
