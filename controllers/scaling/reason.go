package scaling

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
)

// reason explains a decision to a user, in one or two sentences. The text is stored in the
// WorkerPool, so it does not change while nothing happens: it has no rates and no times that
// pass. It has no names of pods either.
//
// shared is true where the producer has other pools too. idle is the text for a producer without waiting or running jobs.
func reason(v *view, d *Decision, shared bool, idle string) string {
	n := &d.Numbers
	switch d.LimitedBy {
	case ProducerUnknown:
		if v.Autoscaling != nil && n.Waiting == nil && n.Present <= n.Min && n.Min > 0 { // as in a new pool
			return sentences("The producer has not reported its jobs yet.", fmt.Sprintf("The minimum is %s.", display.Counted(n.Min, "worker")))
		}
		return "The producer is not responding. No workers will be removed until it responds."
	case ProducerNotFound:
		const gone = "The producer does not exist or is being deleted."
		if v.unknown && n.Present > 0 {
			return sentences(gone, fmt.Sprintf("Idle workers will be removed after %s without a response.", inSeconds(GoneAfter)))
		}
		if v.silent && len(d.Victims) < len(v.there(true)) {
			return sentences(gone, removal(d, "worker"), "Workers that may have a job will be removed after an hour without a response.")
		}
		return sentences(gone, removal(d, "worker"))
	case Suspended:
		return sentences("The pool is suspended.", removal(d, "worker"))
	case ExternalOwner:
		return sentences(fmt.Sprintf("spec.replicas is %d.", d.Desired), removal(d, "surplus worker"))
	case MaxReplicas, ScheduleMax:
		if n.Present > n.Max {
			return sentences(boundInWords(v, d), removal(d, "surplus worker"))
		}
		return sentences(v.demandInWords(n, idle, "more workers"), boundInWords(v, d))
	case Budget:
		return sentences(v.demandInWords(n, idle, "more workers"), v.Allowance.Why, removal(d, "surplus worker"))
	case MinReplicas, ScheduleMin:
		return sentences(v.demandInWords(n, idle, "fewer workers"), boundInWords(v, d))
	case UntriedTemplate:
		return sentences(idle, "1 worker tries the template.")
	case CircuitBreaker:
		return sentences(fmt.Sprintf("No job succeeds, so the producer's circuit breaker holds the pool at %s.", display.Counted(d.Desired, "worker")), removal(d, "surplus worker"))
	case QueueStalled:
		return sentences(fmt.Sprintf("The producer's queue stores no outcomes, so no job starts and the pool stays at %s.", display.Counted(d.Desired, "worker")), removal(d, "surplus worker"))
	case NoProgress:
		return sentences(v.demandInWords(n, idle, "more workers"), "The last scale-up did not increase throughput.")
	default:
		text := sentences(v.demandInWords(n, idle, v.need(shared)), because(v, d))
		if v.RoomWantedBy != "" && n.Idle > 0 {
			text += " Idle workers leave early, because a pod of " + v.RoomWantedBy + " waits for room."
		}
		return text
	}
}

// because explains the difference between the number of workers that the jobs need and the
// number that is decided.
func because(v *view, d *Decision) string {
	n := &d.Numbers
	switch d.LimitedBy {
	case ScaleUpPolicy:
		return fmt.Sprintf("behavior.scaleUp limits the pool to %s.", display.Counted(d.Desired, "worker"))
	case ScaleDownPolicy:
		return fmt.Sprintf("behavior.scaleDown keeps the pool at %s.", display.Counted(d.Desired, "worker"))
	case Stabilized:
		return fmt.Sprintf("A stabilization window in behavior keeps the pool at %s.", display.Counted(d.Desired, "worker"))
	case IdleTime:
		kept, timeout := d.Desired-n.Wanted, v.idleInWords(d.Desired)
		if removed := n.Present - d.Desired; removed > 0 {
			return fmt.Sprintf("Removing %s now, and %d more if the need stays low for %s.", display.Counted(removed, "surplus worker"), kept, timeout)
		}
		return fmt.Sprintf("%s will be removed if the need stays low for %s.", display.Counted(kept, "surplus worker"), timeout)
	case SpareReplicas:
		return sentences(fmt.Sprintf("spareReplicas is %d.", v.spare), removal(d, "surplus worker"))
	case ScheduledJob:
		return sentences(fmt.Sprintf("Running %s ahead of it.", display.Counted(d.Desired, "worker")), removal(d, "surplus worker"))
	case RecentArrival:
		return fmt.Sprintf("Keeping %s for %s after the last job.", display.Counted(d.Desired, "worker"), v.idleInWords(0))
	}
	if v.fails() && d.LimitedBy == StuckPods {
		return "Its pods fail, so other pools get the jobs and the room."
	}
	if v.refused && d.LimitedBy == StuckPods {
		return "The API server refuses to create more pods."
	}
	if text := removal(d, "surplus worker"); text != "" || n.Stuck == 0 {
		return text
	}
	if v.paused == n.Stuck {
		return fmt.Sprintf("%s %s paused for failing jobs.", display.Counted(n.Stuck, "worker"), isOrAre(n.Stuck))
	}
	if v.pending == n.Stuck {
		return fmt.Sprintf("%s %s waiting for a node.", display.Counted(n.Stuck, "worker"), isOrAre(n.Stuck))
	}
	return fmt.Sprintf("%s cannot start or %s not ready.", display.Counted(n.Stuck, "worker"), isOrAre(n.Stuck))
}

// idleInWords says how long so many workers stay. A chosen idle timeout applies only to some of them.
func (v *view) idleInWords(workers int) string {
	switch least := v.Autoscaling.IdleTimeout; {
	case v.idle == least:
		return inSeconds(least)
	case workers > v.counts.Warm:
		return fmt.Sprintf("%g to %g minutes", least.Minutes(), v.idle.Minutes())
	}
	return fmt.Sprintf("%g minutes", v.idle.Minutes())
}

// boundInWords names the bound that is in force.
func boundInWords(v *view, d *Decision) string {
	switch d.LimitedBy {
	case ScheduleMax:
		return fmt.Sprintf("Schedule %s sets maxReplicas to %d.", v.bounds.max.schedule, d.Numbers.Max)
	case ScheduleMin:
		return fmt.Sprintf("Schedule %s sets minReplicas to %d.", v.bounds.min.schedule, d.Numbers.Min)
	case MinReplicas:
		return fmt.Sprintf("minReplicas is %d.", d.Numbers.Min)
	default:
		return fmt.Sprintf("maxReplicas is %d.", d.Numbers.Max)
	}
}

// removal says how many workers are removed. It is empty for none.
func removal(d *Decision, what string) string {
	idle, busy := len(d.Victims), len(d.Drain)
	switch {
	case busy == 0 && idle == 0:
		return ""
	case busy == 0:
		return "Removing " + display.Counted(idle, what) + "."
	case idle == 0 && busy == 1:
		return display.Counted(busy, what) + " will be removed when it finishes its jobs."
	case idle == 0:
		return display.Counted(busy, what) + " will be removed when they finish their jobs."
	default:
		return "Removing " + display.Counted(idle+busy, what) + "; busy workers finish their jobs first."
	}
}

// need is the number of workers that the jobs need.
func (v *view) need(shared bool) string {
	pods := max(v.full, v.share)
	if v.limit == ScaleUpPolicy && pods >= v.growth { // the share ends at the limit
		return "more workers"
	}
	text := display.Counted(pods, "worker")
	if pods == 0 {
		text = "no workers"
	}
	if v.fewerDo(pods) {
		text = "at most " + text
	}
	if shared {
		text += " in this pool"
	}
	return text
}

// demandInWords says how many jobs there are, and what they need.
func (v *view) demandInWords(n *Numbers, idle, need string) string {
	jobs := n.jobs()
	if jobs == 0 {
		return idle
	}
	verb := "need"
	if jobs == 1 {
		verb = "needs"
	}
	if n.InSources > 0 {
		verb = fmt.Sprintf("and %s in sources need", display.Counted(n.InSources, "message"))
	}
	switch v.cappedBy {
	case RateLimit:
		need += " under the producer's rate limit"
	case GroupConcurrency:
		need += " under the producer's limit for each group"
	case LaneLimit:
		need += " under the limits of their lanes"
	}
	if v.triesAnother {
		need += " (one is extra, because the last attempts all failed or were snoozed)"
	}
	finishing := ""
	if n.OnLeaving > 0 {
		finishing = fmt.Sprintf(", including %d on retiring workers", n.OnLeaving)
	}
	return fmt.Sprintf("%s (%d waiting, %d buffered, %d running%s) %s %s.", display.Counted(jobs, "job"),
		orZero(n.Waiting), orZero(n.Buffered), orZero(n.Running), finishing, verb, need)
}

// noDemand says that no job needs a worker now. It does not count the delayed jobs, because the text would change with each retry.
func (d *deciding) noDemand() string {
	switch s := d.producer.Snapshot; {
	case d.dueSoon:
		return "A scheduled job is due soon."
	case s != nil && s.Dependent > 0:
		return "Jobs that wait for other jobs need no worker yet."
	case s != nil && s.Expects():
		return "No jobs are waiting or running. Scheduled jobs need no worker yet."
	case s != nil && s.Delayed > 0:
		return "Only delayed jobs are left; they need no worker until their next attempt."
	}
	return "No jobs are waiting or running."
}

func (n *Numbers) jobs() int {
	return int(orZero(n.Waiting) + orZero(n.Buffered) + orZero(n.Running))
}

func sentences(all ...string) string {
	return strings.Join(slices.DeleteFunc(all, func(s string) bool { return s == "" }), " ")
}

func inSeconds(d time.Duration) string { return fmt.Sprintf("%gs", d.Seconds()) }

func isOrAre(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}
