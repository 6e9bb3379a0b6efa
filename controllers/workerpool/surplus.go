package workerpool

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/compare"
	"github.com/workpull/operator/controllers/nodes"
	"github.com/workpull/operator/controllers/scaling"
)

// scaleDown deletes the surplus, and the pods that have finished their jobs. It returns the others.
func (p *plan) scaleDown(s state, workers []worker, desired int) (rest []worker) {
	for _, w := range p.deleteEmpty(s, workers) {
		if w.class != terminating && s.timedOut(w) {
			p.delete = append(p.delete, departure{w, becauseUnconfirmed})
		} else {
			rest = append(rest, w)
		}
	}
	if s.decided && !s.report.Silent {
		return rest
	}
	return p.deleteSurplus(s, rest, desired)
}

// timedOut reports whether a retired pod is deleted although the producer has not confirmed that it has no
// job. In a pool of size 0 it is deleted as soon as the surplus is. Otherwise it has scaling.KeptWhileSilent.
func (s *state) timedOut(w worker) bool {
	leaving, surplus := s.order.Leaving[w.pod.UID], s.order.Surplus[w.pod.UID]
	switch {
	case s.transport.switching: // also with autoscaling: the producer may be silent until it is replaced, and that waits for the workers
		return s.silence() >= scaling.UnconfirmedAfter
	case s.decided || !leaving && !surplus:
		return false
	case s.silence() >= scaling.KeptWhileSilent:
		return true
	default:
		return leaving && s.producer && s.unconfirmed() && s.desired() == 0
	}
}

// deleteEmpty deletes the pods that have no job and get none: the surplus, those that somebody retired
// and those that are replaced. It returns the others.
func (p *plan) deleteEmpty(s state, workers []worker) (rest []worker) {
	for _, w := range workers {
		if !s.order.Delete[w.pod.UID] || w.class == terminating || s.keepsRoom(w) {
			rest = append(rest, w)
			continue
		}
		p.delete = append(p.delete, departure{w, s.whyDeleted(w)})
	}
	return rest
}

// whyDeleted returns the reason for the deletion of a pod without jobs.
func (s *state) whyDeleted(w worker) string {
	switch {
	case s.overstays(w):
		return becauseBroken
	case s.failsJobs(w):
		return cmp.Or(s.paused.pods[w.pod.UID].why, becauseFailsJobs)
	case w.outdated:
		return becauseOutdated
	case s.spent(w):
		return becauseSpent
	case w.node != nodes.Usable:
		return becauseNode
	case s.budgeted && s.order.Decision.LimitedBy == string(scaling.Budget):
		return s.becauseBudget()
	default:
		return becauseSurplus
	}
}

func (s *state) becauseBudget() string {
	return "WorkerBudget " + s.pool.Spec.Budget.Name + " allows fewer workers"
}

// deleteSurplus deletes the surplus of a producer that does not answer: pods without a node at once, and
// others after a while. These finish what they run within drain.timeout. It returns the pods that stay.
func (p *plan) deleteSurplus(s state, workers []worker, desired int) []worker {
	unconfirmed, extra, present := s.unconfirmed(), s.rollOut(workers, desired).extra, 0
	var order []worker
	spared := 0
	for _, w := range workers {
		if !w.present() || s.order.Leaving[w.pod.UID] || extra[w.pod.UID] {
			continue
		}
		if spared < desired && s.mayHaveReplacement(w) {
			spared++
			continue
		}
		present++
		if unconfirmed || s.report.Silent && w.class == unscheduled {
			order = append(order, w)
		}
	}
	slices.SortFunc(order, func(a, b worker) int {
		return cmp.Or(cmp.Compare(a.class, b.class), compare.TrueFirst(s.order.Surplus[a.pod.UID], s.order.Surplus[b.pod.UID]),
			s.idleFirst(a, b), leavesBefore(a, b))
	})
	order = order[:min(len(order), max(present-desired, 0))]
	for _, w := range order {
		why := becauseUnconfirmed
		if !s.asks || w.class == unscheduled {
			why = becauseSurplus
		}
		p.delete = append(p.delete, departure{w, why})
	}
	return without(workers, order)
}

// mayHaveReplacement reports whether a pod may have been created in place of this worker before the producer fell
// silent. The pool then has one pod more than desired, and that is no reason to delete a worker.
func (s *state) mayHaveReplacement(w worker) bool {
	wasToLeave := w.node != nodes.Usable || s.memory.toldToLeave[w.pod.UID]
	if !wasToLeave || !w.serving() || !s.asks || s.silence() >= scaling.KeptWhileSilent {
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
	return !s.decided && (!s.asks || s.silence() >= scaling.UnconfirmedAfter)
}

// silence is how long the producer has not answered or carried out an order.
func (s *state) silence() time.Duration {
	if since := s.silentSince(); !since.IsZero() {
		return s.now.Sub(since)
	}
	return 0
}

func (s *state) silentSince() time.Time {
	since := s.order.Refused
	if s.report.Silent && (since.IsZero() || s.report.Heard.Before(since)) {
		since = s.report.Heard
	}
	return since
}
