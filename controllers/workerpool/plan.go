package workerpool

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/apply"
	"github.com/workpull/operator/controllers/scaling"
)

// createBatch bounds the pods made in one go, so that one large pool does not
// hold up the others.
const createBatch = 100

// countJobsAfter is how often jobs are counted for recycle.maxJobs. Short ones cause no event.
const countJobsAfter = 10 * time.Second

// plan is what to write, in this order.
type plan struct {
	adopt    []client.Object
	children []apply.Observed // to apply
	prune    []client.Object  // children to delete
	revision *appsv1.ControllerRevision
	renumber bool // revision is stored already and becomes the newest again
	expired  []*appsv1.ControllerRevision

	delete []departure
	create []int // slots
	mark   []mark
	// lastGood: the pods to create get the last good template.
	lastGood bool
	// missing is how many pods there are too few, before create.
	missing int
	// replaced: broken pods of the current template are among the deleted, so
	// the next ones wait.
	replaced      bool
	replacedOlder bool // the same for the last good template

	// wake is when time alone changes what to do; zero for never.
	wake time.Time
}

// departure is a pod to delete and the reason, for the event.
type departure struct {
	worker
	why string
}

// Reasons of a departure.
const (
	becauseBroken      = "failed"
	becauseFailsJobs   = "failed jobs that other pods finished"
	becauseCheck       = "the last good template needs its place to try failed jobs"
	becauseSurplus     = "no longer needed"
	becauseOutdated    = "outdated template"
	becauseSpent       = "reached a spec.recycle limit"
	becauseNode        = "had to leave the node"
	becauseUnconfirmed = "no longer needed; the producer is not responding"
	becauseAvoids      = "found no node; its replacement avoids none"
	becauseForeign     = "made for another namespace, pool or Producer"
	becauseMute        = "replaced; the producer is not responding"
)

// makePlan is pure: state → plan.
func makePlan(s state) plan {
	var p plan
	if len(s.invalid) > 0 || s.closing {
		return p
	}
	p.adopt = s.orphans()
	p.planRevisions(s)
	p.planChildren(s)
	if !s.settled {
		return p // decide nothing about pods until the cache shows our own last write of a pod
	}
	desired := int(s.desired())
	workers := p.replaceBroken(s, p.yieldRoom(s, p.deleteHung(s, p.deleteForeign(s.workers))))
	workers, gaveUp := p.deleteFailed(s, workers, desired)
	workers = p.scaleDown(s, p.deleteReplaced(s, workers, desired), desired)
	// The desired number of a suspended pool may be above 0 while the producer does not answer.
	if s.producer && !s.yield.holds() && !s.pool.Spec.Suspend && !s.transport.awaitsKeys {
		if r := s.rollOut(workers, desired); !gaveUp || r.lastGood { // the room of a failed pod is for an older one
			p.scaleUp(s, r)
		}
	}
	p.planMarks(s, workers)
	p.planWake(s, workers)
	return p
}

func (p *plan) planRevisions(s state) {
	switch {
	case s.newRevision:
		p.revision = s.current
	case s.current.Revision < newestRevision(s.stored) && !s.pool.Spec.Paused:
		p.revision, p.renumber = s.current, true // the template went back to an older one
	}
	if s.settled {
		p.expired = expiredRevisions(s.stored, s.workers, int(*s.pool.Spec.RevisionHistoryLimit),
			s.current.Labels[v1alpha1.LabelRevision], s.pool.Status.CurrentRevision, s.proof.lastGood)
	}
}

func (p *plan) planChildren(s state) {
	for _, child := range s.children {
		if child.Wanted() {
			p.children = append(p.children, child)
		}
	}
	accountInUse := s.lastGood != nil || slices.ContainsFunc(s.workers, func(w worker) bool { return w.outdated })
	for _, object := range s.leftovers {
		if _, budget := object.(*policyv1.PodDisruptionBudget); budget || !accountInUse {
			p.prune = append(p.prune, object)
		}
	}
}

// deleteReplaced deletes the pods that leave for a new template or node and that no producer need be asked about. It returns
// the others. The producer has to retire those, and they are deleted by its order.
func (p *plan) deleteReplaced(s state, workers []worker, desired int) (rest []worker) {
	leave := s.rollOut(workers, desired).leave
	for _, w := range workers {
		switch uid := w.pod.UID; {
		case s.keepsRoom(w):
			rest = append(rest, w)
		case leave[uid] && w.neverStarted():
			p.delete = append(p.delete, departure{w, s.whyDeleted(w)})
		case leave[uid] && s.outdatedOrSpent(w) && s.mute() && !s.report.Retired[uid]:
			p.delete = append(p.delete, departure{w, becauseMute})
		default:
			rest = append(rest, w)
		}
	}
	return rest
}

// scaleUp fills the lowest free slots. A terminating pod keeps its slot, and
// so does one that is deleted now.
func (p *plan) scaleUp(s state, r rollout) {
	p.missing, p.lastGood = max(0, r.missing), r.lastGood
	if s.budgeted && !s.budget.Open {
		return
	}
	// The refusal of a failing template does not delay the last good one.
	if p.missing == 0 || s.refusal != nil && (s.refusal.lastGood || !p.lastGood) && s.now.Before(s.refusal.backoff.until) {
		return
	}
	taken := map[int]bool{}
	for _, w := range s.workers {
		taken[w.slot] = true
	}
	most := min(p.missing, createBatch, s.churn.allowed(int(s.desired())))
	for slot := 0; len(p.create) < most; slot++ {
		if !taken[slot] && !s.blocked[slot] && s.vacated[slot] == nil {
			p.create = append(p.create, slot)
		}
	}
}

// planWake finds the earliest moment at which time alone changes the plan.
func (p *plan) planWake(s state, workers []worker) {
	wakeAt := func(t time.Time) {
		if t.After(s.now) && (p.wake.IsZero() || t.Before(p.wake)) {
			p.wake = t
		}
	}
	if s.refusal != nil {
		wakeAt(s.refusal.backoff.until)
	}
	if len(s.churn) > 0 && p.missing > len(p.create) {
		wakeAt(s.churn[0].at.Add(churnWindow))
	}
	for _, t := range slices.Concat(s.fallBackWakes(), s.pausedWakes()) {
		wakeAt(t)
	}
	wakeAt(s.proof.wake)
	wakeAt(s.now.Add(s.yield.Again))
	wakeAt(s.abandonedAt())
	if s.asksWorkers() {
		wakeAt(s.now.Add(askEvery))
	}
	wakeAt(s.setup.Again)
	wakeAt(s.unready.Again)
	wakeAt(s.hung.Again)
	wakeAt(s.unreachableAt())
	if since := s.silentSince(); !since.IsZero() && (s.transport.switching || s.surplus()+len(s.order.Leaving)+len(s.order.Surplus) > 0) {
		wakeAt(since.Add(scaling.UnconfirmedAfter))
		wakeAt(since.Add(scaling.KeptWhileSilent))
	}
	if s.rollingOut() {
		wakeAt(s.progress.at.Add(s.progressDeadline()))
	}
	if !s.producer {
		wakeAt(s.pool.CreationTimestamp.Add(applyGrace))
	}
	if s.pool.Spec.Recycle.MaxJobs != nil && len(workers) > 0 {
		wakeAt(s.now.Add(countJobsAfter))
	}
	if slices.ContainsFunc(workers, s.replaces) { // the producer may turn out to be mute
		wakeAt(s.producerSince.Add(scaling.UnconfirmedAfter))
		wakeAt(s.silentSince().Add(scaling.UnconfirmedAfter))
	}
	if _, job := s.longestJob(); slices.ContainsFunc(workers, s.retiring) && !s.report.Silent { // the status has its age
		wakeAt(s.now.Add(ageStep + time.Second - job.Age%ageStep))
	}
	if s.budget.Reason != "" {
		wakeAt(s.pool.CreationTimestamp.Add(applyGrace))
	}
	for _, w := range workers {
		if s.budgeted {
			wakeAt(placeKeptUntil(w.pod, s.lostPods[w.pod.UID]))
		}
		wakeAt(w.steadyAt())
		wakeAt(s.marking.idleSince[w.pod.UID].Add(evictableAfter))
		wakeAt(s.movesAt(w))
		wakeAt(s.recoverBy(w))
		wakeAt(failsOwnProbeFrom(w.pod))
		if s.needsReplacement(w) {
			wakeAt(s.backoffOf(w).until)
		}
		if w.class == starting {
			wakeAt(w.due)
		}
		wakeAt(w.needsRoomAt())
		if age := s.pool.Spec.Recycle.MaxAge; age != nil {
			wakeAt(w.pod.CreationTimestamp.Add(age.Duration))
		}
		if w.class == ready {
			wakeAt(s.availableAt(w))
		}
	}
}

func without(workers, gone []worker) []worker {
	isGone := make(map[*corev1.Pod]bool, len(gone))
	for _, w := range gone {
		isGone[w.pod] = true
	}
	return podsThat(workers, func(w worker) bool { return !isGone[w.pod] })
}
