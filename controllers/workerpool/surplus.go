package workerpool

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/scaling"
)

// timedOut reports whether a retired pod is deleted although the producer has not confirmed that it has no job. That is
// only so during a switch of the transport. The producer may be silent until it is replaced, and that waits for the workers.
func (s *state) timedOut(w worker) bool {
	return s.transport.switching && s.silentFor(scaling.UnconfirmedAfter)
}

// unconfirmedSurplus returns the surplus that leaves without the producer's word. If that does not answer, these are the pods
// that cannot hold a job.
func (s *state) unconfirmedSurplus(workers []worker, desired int, extra map[types.UID]bool) map[types.UID]bool {
	if s.asks && !s.report.Silent {
		return nil
	}
	staying := podsThat(workers, func(w worker) bool { return w.present() && !s.order.Leaving[w.pod.UID] && !extra[w.pod.UID] })
	order := podsThat(staying, func(w worker) bool { return !s.asks || w.class == unscheduled || !s.decided && s.cannotHoldJob(w) })
	slices.SortFunc(order, func(a, b worker) int { return cmp.Or(cmp.Compare(a.class, b.class), leavesBefore(a, b)) })
	return uidsOf(order[:min(len(order), max(len(staying)-desired, 0))])
}

// needsNoDrain reports whether a pod that is deleted now has no job, or only hung ones. The order alone does not say that: it
// also names the pods of a producer that has been silent for scaling.KeptWhileSilent.
func (s *state) needsNoDrain(w worker) bool {
	uid := w.pod.UID
	return s.order.Delete[uid] && s.producerAnswers() || s.cannotHoldJob(w) || s.jobless.at(uid, s.now) ||
		w.class == overdue && s.hasNoJob(w) || s.asksForKill(w.pod) != ""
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

// silentFor reports whether the producer has not answered or carried out an order for so long.
func (s *state) silentFor(d time.Duration) bool {
	since := s.order.Refused
	if s.report.Silent && (since.IsZero() || s.report.Heard.Before(since)) {
		since = s.report.Heard
	}
	return !since.IsZero() && !s.within(since, d)
}
