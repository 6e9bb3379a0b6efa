package workerpool

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/internal/metrics"
	"github.com/workpull/operator/controllers/internal/nodes"
	"github.com/workpull/operator/controllers/room"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/canary"
)

// Each pod stays, is retired, or is deleted. rollOut and the scaler retire pods, and the rules of this file delete them.

// hungFor is the age of a hanging job at which its pod is deleted, although it may have other jobs too.
const hungFor = 5 * time.Minute

// reason is why a pod leaves, for its Event and for the metrics.
type reason struct {
	text    string
	counted metrics.Reason
}

func (r reason) String() string { return r.text }

var (
	stays              = reason{}
	becauseBroken      = reason{"failed", metrics.Failed}
	becauseFailsJobs   = reason{"failed jobs that other pods finished", metrics.Failed}
	becauseHangs       = reason{"its jobs took far longer than usual", metrics.Failed}
	becauseExposed     = reason{"other pods can connect to its HTTP handler", metrics.Failed}
	becauseCheck       = reason{"the last good template needs its place to try failed jobs", metrics.Failed}
	becauseForeign     = reason{"made for another namespace, pool or Producer", metrics.Failed}
	becauseSurplus     = reason{"no longer needed", metrics.Surplus}
	becauseOutdated    = reason{"outdated template", metrics.Outdated}
	becauseSpent       = reason{"reached a spec.recycle limit", metrics.Recycled}
	becauseNode        = reason{"had to leave the node", metrics.Node}
	becauseAvoids      = reason{"found no node; its replacement avoids none", metrics.Node}
	becauseUnconfirmed = reason{"no longer needed; the producer is not responding", metrics.Unconfirmed}
)

func (s *state) becauseBudget() reason {
	return reason{"WorkerBudget " + s.pool.Spec.Budget.Name + " allows fewer workers", metrics.Surplus}
}

// departure is a pod to delete.
type departure struct {
	worker
	why reason
}

// judging is the state of the rules during one plan.
type judging struct {
	*state
	plan    *plan
	desired int
	owed    int     // places in the budget
	rollout rollout // of the pods that are left after the first rules
	gaveUp  bool    // a pod of a failing template is deleted
	surplus map[types.UID]bool
}

// judge adds the pods to delete to the plan, and returns the others. The first rule that has a reason decides. The later
// rules depend on how many pods the earlier ones leave.
func (j *judging) judge() []worker {
	rest := j.apply(j.workers, j.isForeign, j.isHung, j.hangsInJobs, j.yieldsRoom, j.isBroken)
	j.rollout = j.rollOut(rest, j.desired)
	rest = j.apply(rest, j.failsTrial, j.isReplaced, j.isEmpty, j.isTimedOut)
	j.surplus = j.unconfirmedSurplus(rest, j.desired, j.rollout.extra)
	return j.apply(rest, j.isSurplus)
}

func (j *judging) apply(workers []worker, rules ...func(worker) reason) []worker {
	return podsThat(workers, func(w worker) bool {
		for _, rule := range rules {
			if w.class == terminating {
				break
			}
			if why := rule(w); why != stays {
				j.plan.delete = append(j.plan.delete, departure{w, why})
				return false
			}
		}
		return true
	})
}

func when(holds bool, why reason) reason {
	if holds {
		return why
	}
	return stays
}

// isForeign deletes a pod that would run the jobs of another Producer. The pool's own producer does not know it, so it is
// not asked. It drains as any deleted worker does.
func (j *judging) isForeign(w worker) reason { return when(w.foreign, becauseForeign) }

// isHung deletes a pod whose worker waits for the kill of a hung or broken handler. The pod holds only hung jobs, and its preStop hook
// is the kill. No backoff applies, because the jobs' attempts bound the deletions.
func (j *judging) isHung(w worker) reason {
	cause := j.asksForKill(w.pod)
	return when(w.present() && cause != "", reason{cause, metrics.Failed})
}

// hangsInJobs deletes a retired pod of a template whose jobs do not end, because it would keep them forever. If the template
// finishes other jobs, these get some minutes more.
func (j *judging) hangsInJobs(w worker) reason {
	uid, longest := w.pod.UID, canary.WarmUp
	if j.paused.pods[uid].why != becauseHangs {
		return stays
	}
	if j.proof.worked {
		longest = hungFor
	}
	j.lookAgain(5 * time.Second)
	return when(j.report.Retired[uid] && j.report.Running[uid].Age > longest, becauseHangs)
}

// yieldsRoom deletes a pod whose room another one needs now. While the producer has no room, no pod that cannot hold a job is of use.
func (j *judging) yieldsRoom(w worker) reason {
	y, uid := &j.yield, w.pod.UID
	empty := j.cannotHoldJob(w) || j.jobless.at(uid, j.now)
	switch {
	case !w.present():
	case y.Verdicts[uid].Delete && (empty || j.order.Delete[uid]):
		return y.why(uid)
	case y.Outage && j.cannotHoldJob(w):
		return reason{room.ForProducer, metrics.Surplus}
	case j.owed > 0 && empty:
		j.owed--
		return j.becauseBudget()
	}
	return stays
}

// isBroken deletes a pod that does no work, so that another is made in its place. One on an ending or unreachable node goes at
// once, and so does one of an older template that is not created again. The others go when the backoff is over. Until then they
// count, so that a template that crashes does not multiply pods.
func (j *judging) isBroken(w worker) reason {
	atOnce := w.outdated && !j.fallsBack() || w.node >= nodes.Ending
	if !j.needsReplacement(w) || !j.producer || !atOnce && j.before(j.backoffOf(w).until) {
		return stays
	}
	j.plan.replaced = j.plan.replaced || !atOnce && !w.outdated
	j.plan.replacedOlder = j.plan.replacedOlder || !atOnce && w.outdated
	return cmp.Or(when(w.class == unscheduled, becauseAvoids), becauseBroken)
}

// failsTrial deletes a pod of a failing template that is not kept to try it.
func (j *judging) failsTrial(w worker) reason {
	if !j.rollout.failed[w.pod.UID] {
		return stays
	}
	j.plan.replaced, j.gaveUp = true, true
	return becauseBroken
}

// isReplaced deletes a pod that is to be retired, and that no producer need be asked about.
func (j *judging) isReplaced(w worker) reason {
	why := j.rollout.leave[w.pod.UID]
	return when(why != stays && !j.keepsRoom(w) && w.neverStarted(), why)
}

// isEmpty deletes a retired pod when it has no job. It has the reason for which it was retired.
func (j *judging) isEmpty(w worker) reason {
	if !j.order.Delete[w.pod.UID] || j.keepsRoom(w) {
		return stays
	}
	surplus := becauseSurplus
	if j.budgeted && j.order.Decision.LimitedBy == string(scaling.Budget) {
		surplus = j.becauseBudget()
	}
	return cmp.Or(j.memory.toldToLeave[w.pod.UID], j.whyReplaced(w), surplus)
}

func (j *judging) isTimedOut(w worker) reason { return when(j.timedOut(w), becauseUnconfirmed) }

// isSurplus deletes the surplus that needs no word of the producer.
func (j *judging) isSurplus(w worker) reason { return when(j.surplus[w.pod.UID], becauseSurplus) }
