package workerpool

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/controllers/internal/compare"
	"github.com/workpull/operator/controllers/internal/nodes"
)

// rollout is how workers are replaced: those of an older template, those that have reached a limit of spec.recycle,
// and those that are to leave their node.
type rollout struct {
	// leave has the pods that get no more jobs and are deleted when they have none.
	leave map[types.UID]reason
	// extra has the pods that start in place of others that still get jobs. They are not among the desired
	// number yet.
	extra map[types.UID]bool
	// missing is how many pods there are too few. It is negative if there are too many.
	missing int
	// waitsForJobs: the cluster has no room for new pods until older workers have finished their jobs.
	waitsForJobs bool
	// lastGood: the missing pods get the last good template.
	lastGood bool
	// failed are the pods of a failing template that are deleted and not replaced.
	failed map[types.UID]bool
}

// rollOut returns which workers to retire and how many pods to create for the desired size.
func (s *state) rollOut(workers []worker, desired int) rollout {
	if s.fallsBack() {
		return s.fallBack(workers, desired)
	}
	out := rollout{leave: map[types.UID]reason{}, extra: map[types.UID]bool{}}
	c := s.census(workers, desired, out.leave)
	onlyCordons := s.onlyCordons(workers)
	full := s.full(&c) && (len(c.older) == 0 || slices.ContainsFunc(c.older, s.makesRoom))
	out.waitsForJobs = full && c.finishing > 0
	l := s.limits(desired, full, onlyCordons)
	surge := l.surge
	if s.producerWaits != "" {
		surge = 0 // no new worker can become ready, and it could take the room of the producer
	}
	if onlyCordons && !s.producerAnswers() {
		surge = 0 // no worker can be retired for its replacement
	}
	mayFinish := max(surge+l.unavailable-c.finishing, 0)
	size := desired
	if a := s.pool.Spec.Autoscaling; a != nil { // desired leaves out the jobs of the workers that finish
		size = max(desired, min(desired+c.finishing, int(a.MaxReplicas)))
	}
	// After a scale-down, retired workers can exceed the surge. The pool still gets desired - maxUnavailable workers.
	most := max(min(size+surge-c.finishing, desired+mayFinish), desired-l.unavailable)
	out.missing = min(desired-c.updated, most-c.staying)

	staying := c.staying
	if s.producer {
		least := desired - l.unavailable + max(len(c.older)-desired, 0) // the scaler removes those above desired
		if l.makeRoom && c.finishing == 0 {
			least = min(least, s.baseline(desired)-1)
		}
		leave := s.chooseOlder(&c, least, mayFinish, l.makeRoom || l.surge == 0)
		for _, w := range leave {
			out.leave[w.pod.UID] = s.whyReplaced(w)
		}
		staying -= len(leave)
		c.older = c.older[len(leave):]
	}
	if len(c.older) == 0 { // no worker is left to replace, so only the new pods of a paused rollout are extra
		c.coming = slices.DeleteFunc(c.coming, func(w worker) bool { return !w.outdated })
	}
	if extra := min(staying-desired, l.surge, len(c.coming)); extra > 0 && desired > 0 {
		slices.SortFunc(c.coming, leavesBefore)
		for _, w := range c.coming[len(c.coming)-extra:] {
			out.extra[w.pod.UID] = true
		}
	}
	return out
}

// census is how many workers are in which state of a rollout.
type census struct {
	older     []worker // to be replaced, and still get jobs
	coming    []worker // new ones that replace no older one yet, and those of a paused rollout
	updated   int      // new, with those that are coming
	starting  int      // new, and not available yet
	staying   int      // older and new ones
	available int      // of these
	finishing int      // get no more jobs, and count towards maxSurge
}

// census counts the workers. It adds to leave those that leave already.
func (s *state) census(workers []worker, desired int, leave map[types.UID]reason) census {
	var c census
	var surplus []worker
	overstayer := s.nextOverstayer()
	for _, w := range workers {
		uid, replaced, atOnce := w.pod.UID, s.replaces(w), s.whyRetiredAtOnce(w, overstayer)
		switch {
		case !w.present() || s.order.Delete[uid]:
			continue
		case s.keepsPlace(w):
			leave[uid] = atOnce
			c.updated++
			c.starting++
		case atOnce != stays:
			leave[uid] = atOnce
			continue
		case replaced && s.order.Leaving[uid]:
			leave[uid] = s.whyReplaced(w)
			if s.outdatedOrSpent(w) { // for a cordon, the other workers on the node must not wait for its job
				c.finishing++
			}
			continue
		case s.order.Leaving[uid] && !s.memory.told(w): // a person retired it
			continue
		case s.order.Surplus[uid]:
			surplus = append(surplus, w)
			continue
		case replaced:
			c.older = append(c.older, w)
		default:
			c.updated++
			if !s.available(w) {
				c.starting++
			}
			if w.outdated || !s.available(w) || !s.canRetire() || s.proof.holds {
				c.coming = append(c.coming, w)
			}
		}
		if c.staying++; s.available(w) {
			c.available++
		}
	}
	again := max(min(len(surplus), desired-c.staying), 0)
	for _, w := range surplus[:again] { // they get jobs again
		if c.staying++; !s.replaces(w) {
			c.updated++
		}
	}
	// A second change of the template turns extra pods into surplus. They count towards maxSurge until they finish.
	extra := 0
	for _, w := range slices.Concat(c.older, surplus) {
		if s.memory.extra[w.pod.UID] && s.replaces(w) {
			extra++
		}
	}
	c.finishing += min(extra, len(surplus)-again)
	return c
}

// chooseOlder sorts c.older and returns its first workers, which are retired now. It keeps least workers available,
// and retires at most mayFinish that may have jobs. Workers on cordoned nodes come first, but last to make room.
func (s *state) chooseOlder(c *census, least, mayFinish int, makeRoom bool) []worker {
	slices.SortFunc(c.older, func(a, b worker) int {
		byNode := compare.TrueFirst(a.node != nodes.Usable, b.node != nodes.Usable)
		if makeRoom {
			byNode = compare.TrueFirst(s.makesRoom(a), s.makesRoom(b))
		}
		// The producer may be retiring the last choice at this moment. Another choice would make both pods leave.
		chosen := compare.TrueFirst(s.memory.told(a), s.memory.told(b))
		return cmp.Or(compare.TrueFirst(a.neverStarted(), b.neverStarted()), chosen, cmp.Compare(a.class, b.class),
			compare.TrueFirst(s.failsJobs(a), s.failsJobs(b)), byNode, s.recycledBefore(a, b), s.idleFirst(a, b), leavesBefore(a, b))
	})
	room, spare := c.staying-c.starting-least, c.available-least
	for i, w := range c.older {
		available := s.available(w)
		atLimit := mayFinish <= 0 || room <= 0 || available && spare <= 0
		held := available && w.outdated && s.proof.holds
		stays := !s.canRetire() || held || w.serving() && atLimit
		if stays && !w.neverStarted() {
			return c.older[:i]
		}
		if room--; available {
			spare--
		}
		if w.serving() {
			mayFinish--
		}
	}
	return c.older
}

// canRetire reports whether workers that may have jobs can be retired now. They are not while a fault of the budget rules
// out their replacement.
func (s *state) canRetire() bool {
	return s.producerAnswers() && s.budget.Reason == ""
}

// producerAnswers reports whether the producer says which workers have jobs.
func (s *state) producerAnswers() bool { return s.report.Pods != nil && !s.report.Silent }

// whyRetiredAtOnce returns the reason for which a worker is retired whatever spec.strategy says, if it has one.
func (s *state) whyRetiredAtOnce(w worker, overstayer types.UID) reason {
	switch uid := w.pod.UID; {
	case s.yield.leaves(uid):
		return s.yield.why(uid)
	case uid == overstayer, s.overstays(w) && s.order.Leaving[uid]:
		return becauseBroken
	case s.exposure.failed && s.exposure.doubts(w):
		return becauseExposed
	case s.replacedForJobs(w):
		return cmp.Or(s.paused.pods[uid].why, becauseFailsJobs)
	}
	return when(s.leavesEndingNode(w), becauseNode)
}

// whyReplaced returns the reason for which a rollout gives a worker's place to another one, if it has one.
func (s *state) whyReplaced(w worker) reason {
	return cmp.Or(when(w.outdated && !s.pool.Spec.Paused, becauseOutdated), when(s.spent(w), becauseSpent), when(s.leavesCordonedNode(w), becauseNode))
}

func (s *state) replaces(w worker) bool { return s.whyReplaced(w) != stays }

// outdatedOrSpent reports whether a worker is replaced for its template or by spec.recycle.
func (s *state) outdatedOrSpent(w worker) bool {
	return w.outdated && !s.pool.Spec.Paused || s.spent(w)
}

// limits are those of spec.strategy.rollingUpdate, in workers.
type limits struct {
	surge, unavailable int
	makeRoom           bool // one worker makes room for a new one
}

func (s *state) limits(desired int, makeRoom, onlyCordons bool) limits {
	u := &s.pool.Spec.Strategy.RollingUpdate
	l := limits{surge: share(ptr.Deref(u.MaxSurge, intstr.FromString("25%")), desired, true), makeRoom: makeRoom}
	if u.MaxUnavailable != nil {
		l.unavailable = share(*u.MaxUnavailable, desired, false)
		l.makeRoom = makeRoom && (share(*u.MaxUnavailable, 100, true) > 0 || s.budget.Full) // no node is added to a budget
	}
	if l.makeRoom || l.surge == 0 && !onlyCordons { // else a rollout would stop for ever. A cordon can wait
		l.unavailable = max(l.unavailable, 1)
	}
	return l
}

// share returns a number of workers, or a percentage of so many.
func share(v intstr.IntOrString, of int, up bool) int {
	n, err := intstr.GetScaledValueFromIntOrPercent(&v, of, up)
	if err != nil {
		return 0 // the API server refuses such a value
	}
	return n
}

// available reports whether a worker has been ready for minReadySeconds, and does not fail jobs.
func (s *state) available(w worker) bool {
	return w.class == ready && !s.failsJobs(w) && !s.exposure.doubts(w) && (s.pool.Spec.MinReadySeconds == 0 || !s.within(readySince(w.pod), seconds(s.pool.Spec.MinReadySeconds)))
}
