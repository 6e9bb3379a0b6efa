package workerpool

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/scaling"
)

// fallsBack reports whether new workers get the last good template, because spec.template fails.
func (s *state) fallsBack() bool { return s.templateFails() && s.lastGood != nil }

// fallBack takes the place of rollOut while the template fails. Older workers do the jobs, and one pod keeps trying the
// template. That pod is the surge, or with maxSurge: 0 one of the desired workers, but never the only one.
func (s *state) fallBack(workers []worker, desired int) rollout {
	out := rollout{leave: map[types.UID]bool{}, extra: map[types.UID]bool{}}
	c := s.census(workers, desired, out.leave)
	places := desired
	if desired > 0 && s.limits(desired, false, false).surge > c.finishing {
		places++
	}
	newer := podsThat(workers, func(w worker) bool { return w.present() && !w.outdated && !s.retired(w) && !out.leave[w.pod.UID] })
	slices.SortFunc(newer, func(a, b worker) int { return leavesBefore(b, a) })
	out.failed = podsThat(newer, s.useless)
	newer = without(newer, out.failed)

	placed := slices.ContainsFunc(c.older, func(w worker) bool { return w.class != unscheduled })
	tries := places > 1 && len(newer) == 0 && (placed || !s.lastGoodLacksRoom())
	if tries && len(out.failed) > 0 {
		newer, out.failed = out.failed[:1], out.failed[1:]
	}
	if len(newer) > 0 && places > desired {
		out.extra[newer[0].pod.UID] = true
	}
	out.missing, out.lastGood = places-max(len(newer), min(places-1, 1))-(c.staying-c.updated), true
	if tries && len(newer) == 0 && placed && out.missing == 0 {
		out.missing, out.lastGood = 1, false
	}
	return out
}

// useless reports whether a pod fails or has no node, and has no job.
func (s *state) useless(w worker) bool {
	return w.class == unscheduled || w.phase() == scaling.Failing && !s.busyThoughOverdue(w)
}

// lastGoodLacksRoom reports whether a pod of an older template finds no node or no room in a quota.
func (s *state) lastGoodLacksRoom() bool {
	return s.waitsForQuota() && s.refusal.lastGood ||
		slices.ContainsFunc(s.workers, func(w worker) bool { return w.outdated && w.class == unscheduled && podstate.Unschedulable(w.pod) })
}
