package workerpool

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/compare"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/room"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/canary"
)

// onlyPlaceFor is how long pods of a failing template may hold the only place of a pool. It covers a passing fault, and a
// move to another node.
const onlyPlaceFor = 2 * scaling.StuckAfter

// fallsBack reports whether new workers get the last good template, because spec.template fails or is checked against it.
func (s *state) fallsBack() bool { return (s.templateFails() || s.proof.checks()) && s.lastGood != nil }

// templateOfNewPods returns the pool with the current template or with the last good one, and that template's revision.
func (s *state) templateOfNewPods(lastGood bool) (*v1alpha1.WorkerPool, string) {
	if lastGood {
		return s.lastGood, s.lastGoodRevision
	}
	return s.pool, s.current.Labels[v1alpha1.LabelRevision]
}

// fallBack takes the place of rollOut while the template fails. Older workers do the jobs, and none is retired. One pod
// keeps trying the template. It is the surge, or with maxSurge: 0 one of the desired workers.
func (s *state) fallBack(workers []worker, desired int) rollout {
	out := rollout{leave: map[types.UID]reason{}, extra: map[types.UID]bool{}}
	c := s.census(workers, desired, out.leave)
	surges := s.limits(desired, false, false).surge > c.finishing || desired == 0 && s.triesTemplate()
	places := desired
	if surges && (desired > 0 || s.triesTemplate()) {
		places++
	}
	// Pods that may yet get ready stay. Of those that fail, at most one does.
	trials := podsThat(workers, func(w worker) bool {
		return w.present() && !w.outdated && !s.retired(w) && out.leave[w.pod.UID] == stays
	})
	slices.SortFunc(trials, func(a, b worker) int { return leavesBefore(b, a) })
	failed := podsThat(trials, s.useless)
	trials = without(trials, failed)

	onlyPlace := desired > 0 && (places == 1 || s.holdsOnlyPlace(failed, c.older)) && !s.lastGoodForbidden()
	tries := places > 0 && (!onlyPlace || s.within(s.failing.since, onlyPlaceFor))
	if s.proof.failure != "" || s.proof.checks() {
		tries = places > 0 && !onlyPlace && s.proof.retries(s)
	}
	if tries = tries && !s.exposure.failed; tries && len(trials) == 0 && len(failed) > 0 {
		trials, failed = failed[:1], failed[1:]
	}
	if out.failed = uidsOf(failed); len(trials) > 0 && places > desired && (!s.proof.checks() || c.staying > desired) {
		out.extra[trials[0].pod.UID] = true
	}
	reserved := len(trials) + len(podsThat(workers, s.keepsPlace))
	vacant := reserved == 0
	if tries {
		reserved = max(reserved, 1)
	}
	out.missing, out.lastGood = min(places-reserved, desired)-(c.staying-c.updated), true

	// Older pods come first. After one was refused, it is the turn of the template.
	itsTurn := out.missing == 0 || out.missing > 0 && s.refusal != nil && s.refusal.lastGood
	if tries && vacant && itsTurn && !s.before(s.replace.until) {
		out.missing, out.lastGood = 1, false
	}
	return out
}

// replaceCanaries has all pods leave but those of the last good template and a trial, if spec.template has failed jobs. For a check, one
// leaves if that template has no other room.
func (s *state) replaceCanaries() {
	if !s.fallsBack() {
		s.replaceFailingOlder()
		return
	}
	p := &s.proof
	canaries := podsThat(s.workers, func(w worker) bool { return w.present() && w.pod.Labels[v1alpha1.LabelRevision] != p.candidate() })
	staying := podsThat(canaries, func(w worker) bool { return !s.report.Retired[w.pod.UID] })
	switch {
	case p.failure != "":
		if s.lastGoodLacksRoom || s.finishing() >= s.limits(max(len(staying), 1), false, false).surge {
			p.trialEnd = time.Time{}
		}
		trial := s.trialPod(staying)
		for _, w := range podsThat(canaries, func(w worker) bool { return w.pod != trial }) {
			s.paused.replace(w, cmp.Or(when(p.hangs && !w.outdated, becauseHangs), becauseFailsJobs))
		}
	case !p.checks() || p.check.madeRoom || len(staying) == 0 || !s.settled:
	case slices.ContainsFunc(s.takingJobs(p.candidate()), func(w worker) bool { return w.class != unscheduled }):
	case s.lastGoodLacksRoom || slices.ContainsFunc(staying, func(w worker) bool { return w.outdated }) || s.finishing() >= s.limits(len(staying), false, false).surge:
		s.makeRoomForCheck(staying)
	}
}

// makeRoomForCheck has one of the workers leave. While a hang may still be an honest long job, its worker stays. It could
// not be deleted, and would get no other jobs.
func (s *state) makeRoomForCheck(staying []worker) {
	p, why := &s.proof, becauseCheck
	if p.tally.Hangs && (!p.worked || p.tally.Jobs >= fewJobs) {
		why = becauseHangs
	} else if p.tally.Hangs {
		staying = podsThat(staying, func(w worker) bool { return s.report.Running[w.pod.UID].Age < canary.WarmUp })
	}
	if len(staying) == 0 {
		return
	}
	p.check.madeRoom = true
	s.paused.replace(slices.MinFunc(staying, func(a, b worker) int {
		return cmp.Or(compare.TrueFirst(a.class != unscheduled, b.class != unscheduled), compare.TrueFirst(a.outdated, b.outdated),
			s.idleFirst(a, b), leavesBefore(a, b))
	}), why)
}

// trialPod returns the pod that goes on trying a failed template, or nil. It is the oldest, which has had most time to warm up.
func (s *state) trialPod(staying []worker) *corev1.Pod {
	staying = podsThat(staying, func(w worker) bool { return !w.outdated && !s.replacedForJobs(w) })
	if len(staying) == 0 || !s.proof.retries(s) {
		return nil
	}
	return slices.MinFunc(staying, func(a, b worker) int { return a.pod.CreationTimestamp.Compare(b.pod.CreationTimestamp.Time) }).pod
}

// replaceFailingOlder has one older worker leave if it fails its jobs, and others hold the whole surge until they have
// finished theirs. Otherwise a fix would wait for the longest job.
func (s *state) replaceFailingOlder() {
	staying := podsThat(s.workers, func(w worker) bool { return w.present() && !s.report.Retired[w.pod.UID] })
	underWay := func(w worker) bool {
		return w.class == terminating || s.replacedForJobs(w) || w.present() && !w.outdated && !s.available(w)
	}
	if s.finishing() < max(s.limits(len(staying), false, false).surge, 1) || !s.settled || !s.canRetire() ||
		s.pool.Spec.Paused || s.proof.holds || s.refusal != nil || slices.ContainsFunc(s.workers, underWay) {
		return
	}
	allFail := s.jobsFailing != nil && s.jobsFailing.Status == metav1.ConditionTrue
	failing := podsThat(staying, func(w worker) bool {
		t := s.report.Tallies[s.setName(w.pod.Labels[v1alpha1.LabelRevision])]
		return w.outdated && (allFail || t.Confirmed == 0 && t.Doubts())
	})
	if len(failing) > 0 {
		s.paused.replace(slices.MinFunc(failing, s.idleFirst), becauseOutdated)
	}
}

// finishing counts the older workers that get no more jobs, and have yet to finish one.
func (s *state) finishing() int {
	return len(podsThat(s.workers, func(w worker) bool { return w.present() && w.outdated && s.report.Retired[w.pod.UID] && s.busy(w) }))
}

// holdsOnlyPlace reports whether a failed pod has the room that the first older pod needs. A pod without a node holds room
// only in a quota or a budget.
func (s *state) holdsOnlyPlace(failed, older []worker) bool {
	olderHasNode := slices.ContainsFunc(older, func(w worker) bool { return w.class != unscheduled })
	return !olderHasNode && s.lastGoodLacksRoom && len(failed) > 0 && (failed[0].class != unscheduled || s.waitsForQuota() || s.budget.Full)
}

// lastGoodForbidden reports whether the API server refuses the last good template, so that a free place is of no use to it.
func (s *state) lastGoodForbidden() bool {
	return s.refusal != nil && s.refusal.lastGood && !s.refusal.quotaUsedUp()
}

// useless reports whether a pod finds no node, cannot start or is broken, and has no job.
func (s *state) useless(w worker) bool {
	return w.class == unscheduled && podstate.Unschedulable(w.pod) || w.blocked || w.broken() && !s.busyThoughOverdue(w)
}

// olderLacksRoom reports whether other pods hold the room that a pod of an older template needs, on nodes, in a quota or in a budget.
func (s *state) olderLacksRoom() bool {
	return s.budget.Full || s.waitsForQuota() && s.refusal.lastGood || slices.ContainsFunc(s.workers, func(w worker) bool {
		return w.outdated && w.class == unscheduled && w.lack == room.OnNodes
	})
}
