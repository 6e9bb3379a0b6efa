package workerpool

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/compare"
	"github.com/workpull/operator/controllers/nodes"
	"github.com/workpull/operator/controllers/scaling"
)

// timedOut reports whether a retired pod is deleted although the producer has not confirmed that it has no
// job. In a pool of size 0 it is deleted as soon as the surplus is. Otherwise it has scaling.KeptWhileSilent.
func (s *state) timedOut(w worker) bool {
	leaving, surplus := s.order.Leaving[w.pod.UID], s.order.Surplus[w.pod.UID]
	switch {
	case s.transport.switching: // also with autoscaling: the producer may be silent until it is replaced, and that waits for the workers
		return s.silentFor(scaling.UnconfirmedAfter)
	case s.decided || !leaving && !surplus:
		return false
	case s.silentFor(scaling.KeptWhileSilent):
		return true
	default:
		return leaving && s.producer && s.unconfirmed() && s.desired() == 0
	}
}

// unconfirmedSurplus returns the surplus of a producer that does not answer: pods without a node at once, and others after a while.
func (s *state) unconfirmedSurplus(workers []worker, desired int, extra map[types.UID]bool) map[types.UID]bool {
	if s.decided && !s.report.Silent {
		return nil
	}
	var order []worker
	present, spared := 0, 0
	for _, w := range workers {
		if !w.present() || s.order.Leaving[w.pod.UID] || extra[w.pod.UID] {
			continue
		}
		if spared < desired && s.mayHaveReplacement(w) {
			spared++
			continue
		}
		present++
		if s.unconfirmed() || s.report.Silent && w.class == unscheduled {
			order = append(order, w)
		}
	}
	slices.SortFunc(order, func(a, b worker) int {
		return cmp.Or(cmp.Compare(a.class, b.class), compare.TrueFirst(s.order.Surplus[a.pod.UID], s.order.Surplus[b.pod.UID]),
			s.idleFirst(a, b), leavesBefore(a, b))
	})
	return uidsOf(order[:min(len(order), max(present-desired, 0))])
}

// mayHaveReplacement reports whether a pod may have been created in place of this worker before the producer fell
// silent. The pool then has one pod more than desired, and that is no reason to delete a worker.
func (s *state) mayHaveReplacement(w worker) bool {
	wasToLeave := w.node != nodes.Usable || s.memory.told(w)
	if !wasToLeave || !w.serving() || !s.asks || s.silentFor(scaling.KeptWhileSilent) {
		return false
	}
	// Workers are replaced only after an answer of the producer. With Never, assume that an earlier operator got one.
	hasAnswered := s.report.Pods != nil
	return hasAnswered || s.pool.Spec.EvictionSafe() == v1alpha1.EvictionSafeNever
}

// idleFirst orders workers by what the producer said last: those without a job, those that may have one,
// and those that have one.
func (s *state) idleFirst(a, b worker) int {
	rank := func(w worker) int {
		switch s.report.Pods[w.pod.UID] {
		case elastic.Idle:
			return 0
		case elastic.Busy:
			return 2
		default:
			return 1
		}
	}
	return cmp.Compare(rank(a), rank(b))
}

// unconfirmed reports whether surplus workers are deleted although the producer does not confirm that they have
// no job. The producer may be down for good, and the pool must follow spec.replicas all the same.
func (s *state) unconfirmed() bool {
	return !s.decided && (!s.asks || s.silentFor(scaling.UnconfirmedAfter))
}

// silentFor reports whether the producer has not answered or carried out an order for so long.
func (s *state) silentFor(d time.Duration) bool {
	since := s.order.Refused
	if s.report.Silent && (since.IsZero() || s.report.Heard.Before(since)) {
		since = s.report.Heard
	}
	return !since.IsZero() && !s.within(since, d)
}
