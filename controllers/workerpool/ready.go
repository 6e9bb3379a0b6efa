package workerpool

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/scaling"
)

// conditions are those that Ready follows from.
type conditions struct {
	available, progressing, failure, degraded metav1.Condition
	room                                      metav1.Condition // only its reason and message
}

// ready is True when every worker that is wanted is ready and of the current template. With autoscaling, the minimum is
// enough. Its reason is the most telling one of the others'.
func (c conditions) ready(s state) metav1.Condition {
	r := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse}
	because := func(other metav1.Condition) metav1.Condition {
		r.Reason, r.Message = other.Reason, other.Message
		return r
	}
	available := c.available.Status == metav1.ConditionTrue
	switch {
	case c.degraded.Status == metav1.ConditionTrue:
		return because(c.degraded)
	case s.transport.switching:
		return because(c.available)
	case s.pool.Spec.Autoscaling != nil && (!s.producer || s.producerWaits != "" && (!s.pool.Spec.Suspend || s.desired() > 0)):
		return awaitProducer(s)
	case s.templateFails():
		return because(c.failure)
	case s.budget.Starved != "":
		r.Reason, r.Message = v1alpha1.ReasonStarved, s.budget.Starved
		if c.room.Reason != "" {
			r.Message += ": " + c.room.Message
		}
		return r
	case s.needsTrialWorker() && s.desired() == 0 && s.order.Decision.LimitedBy == string(scaling.Budget):
		r.Reason, r.Message = v1alpha1.ReasonScaling, "the template is tried when the pool's WorkerBudget has a place for it"
		return r
	case (available || s.hasMinimum()) && s.pauseHoldsTemplate() && !s.pool.Spec.Suspend:
		r.Status, r.Reason, r.Message = metav1.ConditionTrue, v1alpha1.ReasonPaused, whyPaused
		return r
	case available && c.progressing.Reason != v1alpha1.ReasonRollingOut:
		r.Status = metav1.ConditionTrue
		return because(c.available)
	case s.hasMinimum() && s.tookTemplate() && !s.nothingWorks():
		r.Status, r.Reason, r.Message = metav1.ConditionTrue, v1alpha1.ReasonReady, "the minimum number of workers is ready"
		if !available { // kubectl get shows this reason and message beside the status of Available
			working, _ := s.working()
			r.Reason, r.Message = c.available.Reason, fmt.Sprintf("ready workers: %d of %d; the pool's minimum is %d", working, s.desired(), s.order.Numbers.Min)
			if c.progressing.Reason == v1alpha1.ReasonScaling {
				r.Reason = v1alpha1.ReasonScaling
			}
		}
		if c.room.Reason != "" {
			r.Reason, r.Message = c.room.Reason, strings.TrimSuffix(c.room.Message, ".")+"; "+r.Message
		}
		return r
	case s.yield.Outage:
		return awaitProducer(s)
	case c.failure.Status == metav1.ConditionTrue && c.failure.Reason != v1alpha1.ReasonSidecarFailed:
		return because(c.failure)
	case !available && s.producerWaits != "":
		return awaitProducer(s)
	case c.progressing.Status == metav1.ConditionTrue:
		r = because(c.progressing)
		if waits := cmp.Or(s.unready.Message(), awaits(s.workers)); waits != "" {
			r.Message = waits
		}
		return r
	}
	r = because(c.available)
	if away := podsThat(s.workers, func(w worker) bool { return w.class == unready && handlerHint(w.pod) != "" }); len(away) > 0 {
		r.Message = fmt.Sprintf("pod %s is no longer ready: %s", away[0].pod.Name, handlerHint(away[0].pod))
	}
	r.Message = cmp.Or(s.unready.Message(), r.Message)
	return r
}

// awaitedRoom returns the reason and message of a pool whose further workers wait for room. The reason is "" otherwise.
func (s *state) awaitedRoom(out outcome) (c metav1.Condition) {
	gated := podsThat(s.workers, func(w worker) bool { return w.class == unscheduled && len(w.pod.Spec.SchedulingGates) > 0 })
	switch {
	case s.yield.holds():
		c.Reason, c.Message = v1alpha1.ReasonScaling, s.whyYielding()
	case out.refusal != nil && out.refusal.reason == v1alpha1.ReasonQuotaExceeded:
		c.Reason, c.Message = out.refusal.reason, out.refusal.message
	case s.awaitsVolume():
		c.Reason, c.Message = notSetUp(*s)
	case len(gated) > 0:
		c.Reason, c.Message = v1alpha1.ReasonUnschedulable, naming(gated, "waits", "wait")+" for the scheduling gate "+gated[0].pod.Spec.SchedulingGates[0].Name
	default:
		c.Reason, c.Message = unschedulable(*s)
	}
	return c
}

// hasMinimum reports whether a pool with autoscaling has the ready workers that it needs without jobs.
func (s *state) hasMinimum() bool {
	working, _ := s.working()
	return s.decided && working >= s.order.Numbers.Min
}

// nothingWorks reports whether pods fail, and none is ready.
func (s *state) nothingWorks() bool {
	working, _ := s.working()
	return working == 0 && slices.ContainsFunc(s.workers, func(w worker) bool { return s.expectedPhase(w) == scaling.Failing })
}

// tookTemplate reports whether no older worker gets jobs, and the template is not being tried.
func (s *state) tookTemplate() bool {
	older := func(w worker) bool { return w.outdated && w.present() && !s.retired(w) }
	return s.template.State != v1alpha1.TemplateTrying && !slices.ContainsFunc(s.workers, older)
}

func awaitProducer(s state) metav1.Condition {
	c := metav1.Condition{
		Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonProducerNotReady,
		Message: fmt.Sprintf("Producer %s is not available: %s", s.pool.Spec.ProducerRef.Name, s.producerWaits),
	}
	if s.yield.Outage && slices.ContainsFunc(s.workers, worker.serving) {
		c.Message = strings.TrimSuffix(c.Message, ".") + "; after a minute, as many workers as it needs are deleted when they report no running job"
	}
	return c
}

// awaits says what the first pod waits for that is starting, or "".
func awaits(workers []worker) string {
	for _, w := range workers {
		if w.class != unscheduled && w.class != starting && w.class != unready {
			continue
		}
		if text := waitReason(w.pod); text != "" {
			return text
		}
	}
	return ""
}
