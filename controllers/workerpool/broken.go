package workerpool

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/podstate"
)

// backoffOf returns the backoff of a pod's template. A template that fails must not delay the last good one.
func (s *state) backoffOf(w worker) backoff {
	if w.outdated {
		return s.replaceOlder
	}
	return s.replace
}

// needsReplacement reports whether a pod is broken, or may do better on another node.
func (s *state) needsReplacement(w worker) bool {
	if s.lastGoodLacksRoom && !w.outdated && w.class != finished {
		return false // an older pod would get its room
	}
	return w.broken() && !s.busyThoughOverdue(w) || s.reached(s.movesAt(w))
}

// busyThoughOverdue reports whether a worker has a job although a probe of the user fails.
func (s *state) busyThoughOverdue(w worker) bool {
	return w.class == overdue && s.report.Pods[w.pod.UID] == elastic.Busy
}

// overstays reports whether a worker has not been ready for too long.
func (s *state) overstays(w worker) bool { return s.reached(s.recoverBy(w)) }

// nextOverstayer returns the pod to retire because it has not been ready for too long, or "". It has no job. All workers
// may share the cause, such as a database that is down. So one is replaced, and the next only when no new pod is unready.
func (s *state) nextOverstayer() (next types.UID) {
	if !s.producerAnswers() {
		return ""
	}
	for _, w := range s.workers {
		onItsWay := w.class == starting && !w.blocked || w.class == overdue || w.class == unscheduled && !podstate.Unschedulable(w.pod)
		switch {
		case s.overstays(w) && s.retired(w), onItsWay && w.outdated == s.fallsBack():
			return ""
		case next == "" && s.overstays(w) && s.hasNoJob(w):
			next = w.pod.UID
		}
	}
	return next
}

// recoverBy returns by when a worker that is not ready has to be ready again, or the zero time. The time in which the
// producer is away does not count.
func (s *state) recoverBy(w worker) time.Time {
	if w.class != unready || s.producerWaits != "" || !s.producer {
		return time.Time{}
	}
	since := w.since(s.producerSince)
	if s.producerSince.After(since) {
		since = s.producerSince
	}
	return since.Add(seconds(*s.pool.Spec.StartupDeadlineSeconds))
}
