package producer

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/grace"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/stalled"
	"github.com/workpull/operator/internal/podenv"
)

// makeStatus is pure: what was observed, and what came of the plan → status.
func makeStatus(s state, out outcome) v1alpha1.ProducerStatus {
	status := *s.producer.Status.DeepCopy()
	status.ObservedGeneration = s.producer.Generation
	status.ActivePod = s.activePod()
	status.Jobs = countedJobs(&s)
	status.Endpoint = children.IntakeURL(s.producer)
	if len(s.invalid) == 0 {
		status.Transport = s.transport.rendered
	}
	first := troubleOf(s)
	a, p, d := available(s), progressing(s, out), degraded(s, out, first)
	if out.unprotected != nil && a.Status == metav1.ConditionTrue { // no fault of the producer
		a.Message += "; failed to protect the queue's claim from pruning by Argo CD: " + apply.RefusalMessage([]error{out.unprotected})
	}
	r := ready(s, a, p, d) // it names a cause also during its grace
	if due, graceEnd := dueTrouble(s); !graceEnd.IsZero() {
		if d = degraded(s, out, due); d.Status == metav1.ConditionFalse && due.reason != first.reason {
			d.Message = grace.Prefix + first.message
		}
	}
	status.Sources = s.relays.Status(status.Sources, out.refusedRelays, s.now)
	r, d = withIntake(&s, r, d)
	r, d = withSources(&s, status.Sources, r, d)
	r, d = withPeriodic(&s, r, d)
	r = withLanes(&status, &s, r)
	apply.SetConditions(&status.Conditions, s.producer, s.now, r, a, p, d, secured(s, status.Transport))
	stalled.Object{Generation: s.producer.Generation}.Set(&status.Conditions, s.now)
	setJobsFailing(&status, &s)
	setClientsRefused(&status, &s)
	return status
}

// mayWait reports whether the write of a status can be delayed: it differs at most in the counts, and in the text of a refusal,
// of a source's fault or of failing or stuck jobs. That text may change with each attempt, and each write of the status causes the next attempt.
func mayWait(before, after v1alpha1.ProducerStatus, out outcome) bool {
	before.Jobs, before.Conditions = after.Jobs, slices.Clone(before.Conditions)
	if sameSourceStates(before.Sources, after.Sources) {
		before.Sources = after.Sources
	}
	for i := range before.Conditions {
		c := meta.FindStatusCondition(after.Conditions, before.Conditions[i].Type)
		if c != nil && (len(out.refused) > 0 || out.unprotected != nil || out.keysRefused || c.Reason == v1alpha1.ReasonSourceFailing || c.Type == v1alpha1.ConditionJobsFailing || c.Type == v1alpha1.ConditionJobsStuck) {
			before.Conditions[i].Message = c.Message
		}
	}
	return apiequality.Semantic.DeepEqual(before, after)
}

func available(s state) metav1.Condition {
	if s.activePod() != "" {
		return metav1.Condition{
			Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue,
			Reason: v1alpha1.ReasonReady, Message: "the producer is accepting jobs" + claimRemark(&s) + nodeRemark(&s),
		}
	}
	c := metav1.Condition{
		Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionFalse,
		Reason: v1alpha1.ReasonPodNotReady, Message: "the producer has no ready pod",
	}
	if s.workload != nil && s.workload.refused != "" {
		c.Message += ": " + s.workload.refused
		return c
	}
	if t := troubleOf(s); t.reason != "" {
		c.Reason, c.Message = t.reason, t.message
	} else {
		c.Message = cmp.Or(whyUnready(s), awaits(s.pods), whyNoActive(s), unreadySidecar(s.pods), c.Message)
	}
	return c
}

// whyUnready returns the cause that a running pod gives, or "".
func whyUnready(s state) string {
	message := s.unready.Message()
	if s.producer.Spec.Queue.Postgres != nil && strings.Contains(message, podenv.QueueUnavailable) {
		// A running pod follows only the user and the password.
		message += "; if a change of the Secret has no effect in two minutes, run kubectl rollout restart deployment/" + children.ProducerName(s.producer.Name)
	}
	return message
}

// whyNoActive returns a message if there are ready standbys and none has taken over, and otherwise "".
func whyNoActive(s state) string {
	stands := func(pod corev1.Pod) bool { return pod.DeletionTimestamp == nil && podstate.Ready(&pod) }
	if !children.Standbys(s.producer) || !slices.ContainsFunc(s.pods, stands) {
		return ""
	}
	return "no ready pod holds the Lease " + children.ProducerName(s.producer.Name) +
		" yet; if this lasts, allow the pods to reach the API server in your NetworkPolicy, and read their logs"
}

// awaits says what the first pod waits for that is on its way, or "".
func awaits(pods []corev1.Pod) string {
	for i := range pods {
		if text := podstate.Awaits(&pods[i], v1alpha1.ProducerContainer); text != "" && pods[i].DeletionTimestamp == nil {
			return text
		}
	}
	return ""
}

// unreadySidecar names the first sidecar that runs and is not ready, or returns "".
func unreadySidecar(pods []corev1.Pod) string {
	for i := range pods {
		pod := &pods[i]
		statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
		at := slices.IndexFunc(statuses, func(c corev1.ContainerStatus) bool {
			return c.Name != v1alpha1.ProducerContainer && c.State.Running != nil && !c.Ready
		})
		if at >= 0 && pod.DeletionTimestamp == nil {
			return "pod " + pod.Name + " is waiting for the probes of container " + statuses[at].Name + adminPortAdvice(pod, statuses[at].Name)
		}
	}
	return ""
}

func progressing(s state, out outcome) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue,
		Reason: v1alpha1.ReasonDeploying, Message: "the producer's pods are rolling out"}
	if s.transport.switching {
		c.Reason, c.Message = v1alpha1.ReasonSwitchingTransport, s.transport.progress()
	} else if len(s.invalid) > 0 || len(out.applied) == 0 && s.workload != nil && s.workload.rolledOut {
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonStable, "no rollout is in progress"
	}
	return c
}

func degraded(s state, out outcome, t trouble) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue}
	switch {
	case len(s.invalid) > 0:
		c.Reason, c.Message = v1alpha1.ReasonInvalidSpec, s.invalid.ToAggregate().Error()
	case len(out.conflicts) > 0:
		c.Reason = v1alpha1.ReasonNameConflict
		c.Message = apply.ConflictMessage(v1alpha1.ProducerKind, out.conflicts)
	case len(out.refused) > 0:
		c.Reason, c.Message = v1alpha1.ReasonChildFailed, apply.RefusalMessage(out.refused)
	case keysReason(s.transport.keysErr) != "":
		c.Reason, c.Message = keysReason(s.transport.keysErr), apply.RefusalMessage([]error{s.transport.keysErr})
	case t.acts:
		c.Reason, c.Message = t.reason, t.message
	case s.workload != nil && s.workload.stuck != "":
		c.Reason, c.Message = v1alpha1.ReasonChildFailed, s.workload.stuck
	default:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "no persistent error detected; see the Ready condition for the current state"
	}
	return c
}

// ready is True when the producer takes jobs and its pods are of the current template. Its
// reason is the most telling one of the other conditions'.
func ready(s state, available, progressing, degraded metav1.Condition) metav1.Condition {
	r := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse}
	from := progressing
	switch {
	case degraded.Status == metav1.ConditionTrue:
		from = degraded
	case available.Status != metav1.ConditionTrue:
		from = available
	case s.workload != nil && s.workload.rolledOut && !s.transport.switching:
		r.Status, from = metav1.ConditionTrue, available
	}
	r.Reason, r.Message = from.Reason, from.Message
	return r
}
