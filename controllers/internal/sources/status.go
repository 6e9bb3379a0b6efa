package sources

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/relaystatus"
)

const (
	// steadyRun is how long a relay in a crash loop must run before its reports are believed again. It may report Working, and
	// then crash at its first batch.
	steadyRun = 30 * time.Second
	// longestBackOff is the kubelet's longest pause before a restart.
	longestBackOff = 5 * time.Minute
)

// Status returns the new status.sources, of which before is the stored value. refused has the errors with which the API server
// refused children in this reconcile, by the child's name.
func (r *Relays) Status(before []v1alpha1.SourceStatus, refused map[string]error, now time.Time) []v1alpha1.SourceStatus {
	var all []v1alpha1.SourceStatus
	for i := range r.all {
		relay := &r.all[i]
		var last v1alpha1.SourceStatus
		if at := slices.IndexFunc(before, func(s v1alpha1.SourceStatus) bool { return s.Name == relay.source }); at >= 0 {
			last = before[at]
		}
		s := relay.status(last, cmp.Or(refused[relay.account], refused[relay.name]), now)
		s.Name, s.Message, s.LastTransitionTime = relay.source, podstate.Plain(strings.Map(printable, s.Message)), last.LastTransitionTime
		if s.State != last.State {
			s.LastTransitionTime = metav1.NewTime(now)
		}
		all = append(all, s)
	}
	return all
}

// printable drops the control characters that would reach a user's terminal.
func printable(r rune) rune {
	if unicode.IsControl(r) && !unicode.IsSpace(r) {
		return -1
	}
	return r
}

// status describes the present spec, also while a pod of an earlier one still works.
func (r *relay) status(last v1alpha1.SourceStatus, refusal error, now time.Time) v1alpha1.SourceStatus {
	if fault := cmp.Or(r.deploymentFault(refusal), r.podFault(now)); fault != "" {
		return v1alpha1.SourceStatus{State: v1alpha1.SourceFailing, Message: fault}
	}
	switch report := r.answer.report; {
	case r.answer.silent:
		return v1alpha1.SourceStatus{State: v1alpha1.SourceUnknown, Message: fmt.Sprintf("pod %s does not answer the operator on port %s; "+
			"if a NetworkPolicy or a service mesh restricts the pod, allow that port; see kubectl logs %[1]s", r.pod.Name, healthPort(r.pod))}
	case report != nil && report.State != relaystatus.Starting:
		return v1alpha1.SourceStatus{State: stateOf(report.State), Message: report.Message, Waiting: report.Waiting, SetAside: report.SetAside}
	case report == nil && r.runs() && last.State != "" && last.State != v1alpha1.SourceStarting: // the operator or the relay has restarted
		return last
	}
	return v1alpha1.SourceStatus{State: v1alpha1.SourceStarting, Message: r.awaits()}
}

func stateOf(state relaystatus.State) v1alpha1.SourceState {
	switch state {
	case relaystatus.Working:
		return v1alpha1.SourceWorking
	case relaystatus.ProducerFull:
		return v1alpha1.SourceProducerFull
	case relaystatus.Failing:
		return v1alpha1.SourceFailing
	}
	return v1alpha1.SourceUnknown // a state that a later release has added
}

// deploymentFault says why the source gets no pod with its present spec, or returns "".
func (r *relay) deploymentFault(refusal error) string {
	switch {
	case r.withheld != "":
		return r.withheld
	case refusal != nil:
		return refusal.Error()
	case r.deployment == nil, r.pod != nil, r.deployment.Status.ObservedGeneration < r.deployment.Generation:
		return ""
	}
	for _, c := range r.deployment.Status.Conditions {
		if c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue {
			return "cannot create a pod: " + c.Message
		}
	}
	return ""
}

// podFault says why the relay's pod does not run, or returns "".
func (r *relay) podFault(now time.Time) string {
	if r.pod == nil {
		return ""
	}
	if o := podstate.ObstacleOf(r.pod, v1alpha1.RelayContainer); o != nil && o.Blocks {
		what := "cannot start"
		if o.Reason == v1alpha1.ReasonCrashLoopBackOff {
			what = "keeps crashing"
		}
		return fmt.Sprintf("pod %s %s: container %s: %s", r.pod.Name, what, o.Container, o.Message)
	}
	switch {
	case now.Before(steadyAt(r.pod)):
		return fmt.Sprintf("pod %s keeps crashing: container %s: %s", r.pod.Name, v1alpha1.RelayContainer, podstate.LastEnd(r.pod, v1alpha1.RelayContainer))
	case r.setup != "":
		return fmt.Sprintf("pod %s cannot start: %s", r.pod.Name, r.setup)
	case podstate.NodeLost(r.pod):
		return fmt.Sprintf("pod %s is on node %s, which is unreachable; Kubernetes will replace the pod", r.pod.Name, r.pod.Spec.NodeName)
	}
	return ""
}

// steadyAt returns the time until which a relay counts as crashing, or zero if it is in no crash loop. It is in one if it has ended
// at least twice, the last time after a short run. The kubelet's CrashLoopBackOff is not enough, because it shows only between runs.
func steadyAt(pod *corev1.Pod) time.Time {
	if pod == nil {
		return time.Time{}
	}
	c := podstate.Container(pod, v1alpha1.RelayContainer)
	short := func(end *corev1.ContainerStateTerminated) bool {
		return end != nil && end.FinishedAt.Sub(end.StartedAt.Time) < steadyRun
	}
	switch {
	case c == nil:
	case c.RestartCount >= 1 && short(c.State.Terminated):
		return c.State.Terminated.FinishedAt.Add(longestBackOff + steadyRun)
	case c.RestartCount >= 2 && short(c.LastTerminationState.Terminated) && c.State.Running != nil:
		return c.State.Running.StartedAt.Add(steadyRun)
	}
	return time.Time{}
}

// awaits says what a relay without a fault waits for.
func (r *relay) awaits() string {
	switch {
	case r.pod == nil:
		return fmt.Sprintf("Deployment %s has no pod with the present spec yet", r.name)
	case podstate.Unschedulable(r.pod):
		return fmt.Sprintf("pod %s cannot be scheduled: %s", r.pod.Name, podstate.Condition(r.pod, corev1.PodScheduled).Message)
	case r.runs():
		return fmt.Sprintf("pod %s is connecting", r.pod.Name)
	}
	return cmp.Or(podstate.Awaits(r.pod, v1alpha1.RelayContainer), fmt.Sprintf("pod %s is starting", r.pod.Name))
}
