package workerpool

import (
	"slices"
	"time"

	"github.com/workpull/operator/controllers/scaling"
)

// failing is since when pods of the current template have failed without one becoming ready, or zero. It outlives the
// pods. Otherwise each replacement would count as capacity again, and keep jobs from other pools.
type failing struct {
	since time.Time
	// replaced is when the first failing pod was replaced, if no pod has been ready since. It is zero otherwise.
	replaced time.Time
}

// advance starts the time at the first failing pod. It clears the time when a newer pod is ready, or no pod is unready.
func (f failing) advance(s *state) failing {
	if !s.settled { // a replacement may be missing
		return f
	}
	anyUnready := false
	for _, w := range s.workers {
		if w.outdated {
			continue
		}
		phase := w.phase()
		anyUnready = anyUnready || w.present() && phase != scaling.Ready
		if phase == scaling.Failing && f.since.IsZero() {
			f.since = w.since(s.producerSince)
		}
		if phase == scaling.Ready && f.before(w) {
			return failing{}
		}
	}
	if !anyUnready {
		return failing{}
	}
	if slices.ContainsFunc(s.workers, func(w worker) bool { return w.class == ready }) {
		f.replaced = time.Time{}
	}
	return f
}

// afterReplacement notes that a pod was replaced.
func (f failing) afterReplacement(now time.Time) failing {
	if !f.since.IsZero() && f.replaced.IsZero() {
		f.replaced = now.Truncate(time.Second) // as the creation time of a pod
	}
	return f
}

// before reports whether the failures began before a pod was created.
func (f failing) before(w worker) bool {
	return !f.since.IsZero() && f.since.Before(w.pod.CreationTimestamp.Time)
}

// expectedPhase is the phase of a worker for decisions. While no pod is ready, a replacement is expected to fail too.
func (s *state) expectedPhase(w worker) scaling.Phase {
	if at := s.failing.replaced; w.class == starting && !w.outdated && !at.IsZero() && !w.pod.CreationTimestamp.Time.Before(at) {
		return scaling.Failing
	}
	return w.phase()
}

// phaseSince is when a worker came into its phase. A pod that fails like those before it has their time.
func (s *state) phaseSince(w worker) time.Time {
	if s.failing.before(w) && !w.outdated && s.expectedPhase(w) == scaling.Failing {
		return s.failing.since
	}
	return w.since(s.producerSince)
}
