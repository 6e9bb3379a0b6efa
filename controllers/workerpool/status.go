package workerpool

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/scaling"
)

// makeStatus is pure: what was observed, and what came of the plan → status.
// Counts are those of the observed pods, before the plan.
func makeStatus(s state, out outcome) v1alpha1.WorkerPoolStatus {
	status := *s.pool.Status.DeepCopy()
	desired := s.desired()
	status.ObservedGeneration = s.pool.Generation
	status.Selector = labels.SelectorFromSet(children.PoolSelector(s.pool.Name)).String()
	status.DesiredReplicas = desired
	count(&status, s)
	countBusy(&status, s.workers, s.report)
	status.Replicas = min(status.Replicas, desired) // an HPA that counted a rollout's extra pods would keep scaling up

	if s.pool.Spec.Autoscaling == nil {
		status.LastDecision = nil
	} else if out.recorded {
		status.LastDecision = decisionAt(s.now, s.order.Decision, status.LastDecision)
	}

	parts := conditions{
		available: available(s, status), progressing: progressing(s, status),
		failure: s.withTemplateFailure(replicaFailure(s, status, out)), room: s.awaitedRoom(out),
	}
	parts.degraded = degraded(s, out, parts.failure, parts.progressing)
	ready := parts.ready(s) // it names a cause also during its grace
	if ready.Status == metav1.ConditionTrue {
		ready.Message += s.remarks(out)
	}
	parts.failure = s.withTemplateFailure(dueFailure(s, status, out, parts.failure))
	parts.degraded = degraded(s, out, parts.failure, parts.progressing)
	status.RolloutBaseline = int32(s.baseline(int(desired)))
	if len(s.invalid) == 0 {
		status.Template, status.CurrentRevision = &s.template, s.rolledOut()
		status.LastGoodRevision, status.OlderRevisions = cmp.Or(s.proof.lastGood, status.CurrentRevision), s.proof.older
		status.RejectedRevisions, status.UndoneRevision = s.proof.rejected, s.undone
	}
	apply.SetConditions(&status.Conditions, s.pool, s.now, ready, parts.available, parts.progressing, parts.failure, parts.degraded)
	s.stalling(out).Set(&status.Conditions, s.now)
	s.copyJobsFailing(&status)
	return status
}

// decisionAt returns a decision as it is stored. Its time is that of the last change.
func decisionAt(now time.Time, decision v1alpha1.ScalingDecision, before *v1alpha1.ScalingDecision) *v1alpha1.ScalingDecision {
	if before != nil {
		decision.Time = before.Time
		if apiequality.Semantic.DeepEqual(decision, *before) {
			return before
		}
	}
	decision.Time = metav1.NewTime(now)
	return &decision
}

func count(status *v1alpha1.WorkerPoolStatus, s state) {
	status.Replicas, status.StartingReplicas, status.ReadyReplicas, status.RetiringReplicas = 0, 0, 0, 0
	status.TerminatingReplicas, status.UpdatedReplicas, status.FailedReplicas = 0, 0, 0
	for _, w := range s.workers {
		if uid := w.pod.UID; w.class != terminating && (s.order.Leaving[uid] || s.order.Surplus[uid]) {
			status.RetiringReplicas++
		}
		if w.class != terminating && w.class != finished {
			status.Replicas++
			if w.pod.Labels[v1alpha1.LabelRevision] == s.specRevision {
				status.UpdatedReplicas++
			}
		}
		switch w.class {
		case terminating:
			status.TerminatingReplicas++
		case lost, finished, crashing, overdue:
			status.FailedReplicas++
		case unscheduled, starting:
			status.StartingReplicas++
		case ready:
			status.ReadyReplicas++
		case unready: // neither ready nor starting
		}
	}
}

// countBusy counts the pods with and without jobs. The counts stay as they are while the producer
// may not have heard from every ready worker, as after its start or that of the operator.
func countBusy(status *v1alpha1.WorkerPoolStatus, workers []worker, report elastic.Report) {
	pods, unheard, busy, idle := 0, 0, int32(0), int32(0)
	for _, w := range workers {
		if w.class == terminating || w.class == finished {
			continue
		}
		pods++
		switch report.Pods[w.pod.UID] {
		case elastic.Busy:
			busy++
		case elastic.Idle:
			idle++
		case elastic.Unknown:
			if w.class >= unready { // it was registered once
				unheard++
			}
		}
	}
	switch {
	case pods > 0 && report.Silent:
		status.BusyReplicas, status.IdleReplicas = nil, nil
	case report.Pods == nil && status.BusyReplicas == nil && status.DesiredReplicas > 0:
		// Absent counts stay absent until the producer answers. A pool of size 0 needs no answer.
	case unheard == 0 || report.Complete:
		status.BusyReplicas, status.IdleReplicas = &busy, &idle
	}
}

// lasting are the failures that do not pass until somebody corrects something.
var lasting = []string{
	v1alpha1.ReasonInvalidTemplate, v1alpha1.ReasonPodForbidden, v1alpha1.ReasonImagePullFailed,
	v1alpha1.ReasonContainerConfigError, v1alpha1.ReasonContainerStartFailed, v1alpha1.ReasonPodStartFailed, v1alpha1.ReasonJobsFail,
	v1alpha1.ReasonHandlerExposed,
}

// mayBeTheNode reports whether a failure to start may be that of one node, because another worker is ready. A pool with
// autoscaling meets such a node only under load, which must not decide whether it is Ready.
func (s *state) mayBeTheNode(reason string) bool {
	_, updated := s.working()
	return s.pool.Spec.Autoscaling != nil && updated > 0 &&
		(reason == v1alpha1.ReasonImagePullFailed || reason == v1alpha1.ReasonContainerStartFailed || reason == v1alpha1.ReasonPodStartFailed)
}

// applyGrace is how long a new pool may be without its Producer or its budget before that is a fault:
// `kubectl apply` makes the objects of a file one after the other.
const applyGrace = 5 * time.Second

// unreachableAfter is how long an available producer may be silent before that is a fault of a pool with autoscaling.
const unreachableAfter = 30 * time.Second

// unreachableAt returns from when the silence of the producer is a fault, or the zero time.
func (s *state) unreachableAt() time.Time {
	if !s.report.Silent || s.producerWaits != "" || s.pool.Spec.Autoscaling == nil || s.pool.Spec.Suspend {
		return time.Time{}
	}
	since := s.report.Heard
	if s.producerSince.After(since) {
		since = s.producerSince
	}
	return since.Add(unreachableAfter)
}

func degraded(s state, out outcome, failure, progressing metav1.Condition) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue}
	switch {
	case len(s.invalid) > 0:
		c.Reason, c.Message = v1alpha1.ReasonInvalidSpec, s.invalid.ToAggregate().Error()
	case len(out.conflicts) > 0:
		c.Reason = v1alpha1.ReasonNameConflict
		c.Message = apply.ConflictMessage(v1alpha1.WorkerPoolKind, out.conflicts)
	case !s.producer && !s.within(s.pool.CreationTimestamp.Time, applyGrace):
		c.Reason = v1alpha1.ReasonProducerNotFound
		c.Message = fmt.Sprintf("Producer %s does not exist or is being deleted", s.pool.Spec.ProducerRef.Name)
	case s.budget.Reason != "" && !s.within(s.pool.CreationTimestamp.Time, applyGrace):
		c.Reason, c.Message = s.budget.Reason, s.budget.Message
	case s.laneFault.reason != "" && !s.within(s.pool.CreationTimestamp.Time, applyGrace):
		c.Reason, c.Message = s.laneFault.reason, s.laneFault.message
	case len(out.refused) > 0:
		c.Reason, c.Message = v1alpha1.ReasonChildFailed, apply.RefusalMessage(out.refused)
	case failure.Status == metav1.ConditionTrue && slices.Contains(lasting, failure.Reason) && !s.mayBeTheNode(failure.Reason):
		c.Reason, c.Message = failure.Reason, failure.Message
	case progressing.Reason == v1alpha1.ReasonProgressDeadlineExceeded:
		c.Reason, c.Message = progressing.Reason, progressing.Message
		if failure.Status == metav1.ConditionTrue {
			c.Message += ": " + failure.Message
		}
	case s.reached(s.unreachableAt()):
		c.Reason = v1alpha1.ReasonProducerUnreachable
		c.Message = fmt.Sprintf("the pool cannot scale, because Producer %s does not report its jobs to the operator: %s",
			s.pool.Spec.ProducerRef.Name, s.report.Cause)
	case s.lateFailure() != "":
		c.Reason, c.Message = v1alpha1.ReasonJobsFailSinceRollout, s.lateFailure()
	case len(s.leftOut) > 0:
		c.Reason, c.Message = v1alpha1.ReasonInvalidSchedule, s.leftOut.ToAggregate().Error()
	default:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "no persistent error detected; see the Ready condition for the current state"
	}
	return c
}

func unheard(d *v1alpha1.ScalingDecision) bool { return d.LimitedBy == string(scaling.ProducerUnknown) }

// mayWait reports whether a status differs at most in counts and in messages, which
// name the pods that are counted. Both may wait a little.
func mayWait(before, after v1alpha1.WorkerPoolStatus) bool {
	before.Replicas, before.StartingReplicas, before.ReadyReplicas = after.Replicas, after.StartingReplicas, after.ReadyReplicas
	before.BusyReplicas, before.IdleReplicas = after.BusyReplicas, after.IdleReplicas
	if b, a := before.LastDecision, after.LastDecision; b != nil && a != nil && unheard(b) == unheard(a) {
		before.LastDecision = a // the desired number is compared by itself
	}
	if b, a := before.Template, after.Template; b != nil && a != nil && b.Revision == a.Revision && b.State == a.State && b.RolledOutAt.Equal(a.RolledOutAt) {
		before.Template = a
	}
	before.RetiringReplicas = after.RetiringReplicas
	before.TerminatingReplicas, before.UpdatedReplicas, before.FailedReplicas = after.TerminatingReplicas, after.UpdatedReplicas, after.FailedReplicas
	before.Conditions = slices.Clone(before.Conditions)
	for i := range before.Conditions {
		if c := meta.FindStatusCondition(after.Conditions, before.Conditions[i].Type); c != nil {
			before.Conditions[i].Message = c.Message
		}
	}
	return apiequality.Semantic.DeepEqual(before, after)
}
