package workerpool

import (
	"time"

	"github.com/workpull/operator/controllers/internal/compare"
)

// countJobsAfter is how often jobs are counted for recycle.maxJobs. Short ones cause no event.
const countJobsAfter = 10 * time.Second

// spent reports whether a worker is to be replaced because it has reached a limit of spec.recycle.
func (s *state) spent(w worker) bool {
	limits, uid := &s.pool.Spec.Recycle, w.pod.UID
	old := limits.MaxAge != nil && !s.within(w.pod.CreationTimestamp.Time, limits.MaxAge.Duration)
	worn := limits.MaxJobs != nil && max(s.report.Done[uid], s.memory.done[uid]) >= uint64(*limits.MaxJobs)
	if limits.MaxJobs != nil {
		s.lookAgain(countJobsAfter)
	}
	return (old || worn) && w.serving() && (s.order.Leaving[uid] || !s.newcomer(w))
}

// recycledBefore orders the workers that are to be replaced: those of an older template first, then the oldest that is
// recycled. Under load, younger ones reach their limit all the time.
func (s *state) recycledBefore(a, b worker) int {
	if a.outdated || b.outdated {
		return compare.TrueFirst(a.outdated, b.outdated)
	}
	if !s.spent(a) || !s.spent(b) {
		return compare.TrueFirst(s.spent(a), s.spent(b))
	}
	return a.pod.CreationTimestamp.Compare(b.pod.CreationTimestamp.Time)
}

// newcomer reports whether a worker has yet to take the place of an older one. If it were recycled before that, low
// limits would keep a rollout from ending.
func (s *state) newcomer(w worker) bool {
	return !w.outdated && (s.memory.extra[w.pod.UID] || w.class == ready && !s.available(w))
}
