package elastic

import (
	"strings"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/runtime/control"
)

// Failures is what a producer says of failing jobs. It has no counts, so it does not change with each failure.
type Failures struct {
	// Failing is true while several jobs have failed and none succeeds.
	Failing bool
	// Tripped is true if the circuit breaker has tripped for them.
	Tripped bool
	// Overdrawn is true while failures have used up the producer's memory.
	Overdrawn bool
	// Lanes names the lanes whose jobs fail. It is empty for a producer without lanes.
	Lanes string
}

// noteFailures takes the failures from the last answer. The caller holds the mutex.
func (l *link) noteFailures() (changed bool) {
	s := l.snapshot
	if l.failures.Failing && s.FailingJobs == 0 && s.Confirmed == 0 && l.heard.Sub(l.since) < scaling.TripsAgainWithin {
		return false // a restart does not end an outage
	}
	next := Failures{Failing: s.FailingJobs > 0, Tripped: s.FailingJobs > 0 && s.BreakerTripped, Overdrawn: s.Overdrawn}
	var lanes []string
	for i := range s.Sets {
		lanes = append(lanes, s.Sets[i].Failing...)
	}
	next.Lanes = control.Cut(strings.Join(lanes, ", "), longestReason)
	changed, l.failures = next != l.failures, next
	return changed
}
