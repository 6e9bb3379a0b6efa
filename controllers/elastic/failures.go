package elastic

import (
	"math"
	"strings"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/control"
)

// Failures is what a producer says of failing and stuck jobs.
type Failures struct {
	// Failing is true while several jobs have failed and none succeeds.
	Failing bool
	// Tripped is true if the circuit breaker has tripped for them.
	Tripped bool
	// Overdrawn is true while failures have used up the producer's memory.
	Overdrawn bool
	// ResultsDeferred is true while results wait for room in the queue, and TagHeld while a tag's jobs do.
	ResultsDeferred, TagHeld bool
	// Lanes names the lanes whose jobs fail. It is empty for a producer without lanes.
	Lanes string
	// FailingKinds, Overdue and Unjudged describe the kinds that are stuck for each job.StuckCause, or are empty.
	FailingKinds, Overdue, Unjudged string
}

// noteFailures takes the failures from the last answer. The caller holds the mutex.
func (l *link) noteFailures() (changed bool) {
	s := l.snapshot
	if l.failures.Failing && s.FailingJobs == 0 && s.Confirmed == 0 && l.heard.Sub(l.since) < scaling.TripsAgainWithin {
		return false // a restart does not end an outage
	}
	next := Failures{Failing: s.FailingJobs > 0, Tripped: s.FailingJobs > 0 && s.BreakerTripped, Overdrawn: s.Overdrawn}
	next.ResultsDeferred, next.TagHeld = s.Room.DeferredResults > 0, s.Room.HeldJobs > 0
	var lanes []string
	for i := range s.Sets {
		lanes = append(lanes, s.Sets[i].Failing...)
	}
	next.Lanes = control.Cut(strings.Join(lanes, ", "), longestReason)
	next.FailingKinds, next.Overdue, next.Unjudged = describeStuck(s, job.OnlyFailing), describeStuck(s, job.Overdue), describeStuck(s, job.Unjudged)
	changed, l.failures = next != l.failures, next
	return changed
}

// describeStuck gives ages in whole minutes, because each change of the text is a write to a Producer and all its pools.
func describeStuck(s *control.Snapshot, cause job.StuckCause) string {
	var texts []string
	for _, stuck := range s.Stuck {
		if stuck.Cause == cause {
			stuck.Seconds = max(60*math.Floor(stuck.Seconds/60), min(stuck.Seconds, 30))
			texts = append(texts, display.Stuck(stuck))
		}
	}
	return strings.Join(texts, "; ")
}

// Elsewhere says which of a producer's troubles concern only lanes that a pool does not serve.
type Elsewhere struct {
	// Failing covers whole lanes and single kinds. Overdue and Unjudged are as in Failures.
	Failing, Overdue, Unjudged bool
}

func elsewhere(all, own *control.Snapshot) Elsewhere {
	fails := func(s *control.Snapshot) bool { return s.FailingJobs > 0 || s.HasStuck(job.OnlyFailing) }
	only := func(cause job.StuckCause) bool { return all.HasStuck(cause) && !own.HasStuck(cause) }
	return Elsewhere{Failing: fails(all) && !fails(own), Overdue: only(job.Overdue), Unjudged: only(job.Unjudged)}
}
