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
	"github.com/workpull/operator/runtime/podenv"
)

// Status returns status.sources. before is the stored one, and refused has the refusals of this reconcile by the name of the Deployment.
func (r *Relays) Status(before []v1alpha1.SourceStatus, refused map[string]error, now time.Time) []v1alpha1.SourceStatus {
	var all []v1alpha1.SourceStatus
	for i := range r.all {
		relay := &r.all[i]
		var last v1alpha1.SourceStatus
		if at := slices.IndexFunc(before, func(s v1alpha1.SourceStatus) bool { return s.Name == relay.source }); at >= 0 {
			last = before[at]
		}
		s := relay.status(last, refused[relay.name])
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

// status prefers what keeps the present spec from running to what an older pod reports.
func (r *relay) status(last v1alpha1.SourceStatus, refusal error) v1alpha1.SourceStatus {
	fault := r.deploymentFault(refusal)
	if fault == "" && r.outdated {
		return v1alpha1.SourceStatus{State: v1alpha1.SourceStarting, Message: fmt.Sprintf("Deployment %s is rolling out", r.name)}
	}
	if fault = cmp.Or(fault, r.podFault()); fault != "" {
		return v1alpha1.SourceStatus{State: v1alpha1.SourceFailing, Message: fault}
	}
	switch report := r.answer.report; {
	case r.answer.silent:
		return v1alpha1.SourceStatus{State: v1alpha1.SourceUnknown, Message: fmt.Sprintf("pod %s does not answer the operator on port %d; "+
			"if a NetworkPolicy or a service mesh restricts the pod, allow that port; see kubectl logs %[1]s", r.pod.Name, podenv.DefaultHealthPort)}
	case report != nil && report.State != relaystatus.Starting:
		return v1alpha1.SourceStatus{State: stateOf(report.State), Message: report.Message, Waiting: report.Waiting, SetAside: report.SetAside}
	case last.State == v1alpha1.SourceFailing && r.crashed(): // it may crash again
		return last
	case last.State != "" && report == nil && r.runs() && podstate.Ready(r.pod): // the operator has restarted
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
	return v1alpha1.SourceUnknown // of a later relay
}

// deploymentFault says why the source gets no pod with its present spec, or returns "".
func (r *relay) deploymentFault(refusal error) string {
	switch {
	case r.lacksImage:
		return "the operator has no image for relays: set the Helm value relayImage or the flag --relay-image, or name the image of the container relay in the source's template"
	case r.foreign:
		return fmt.Sprintf("Deployment %s exists and is not owned by this Producer: delete it, or rename the source", r.name)
	case refusal != nil:
		return refusal.Error()
	case r.deployment == nil:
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
func (r *relay) podFault() string {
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
	case r.setup != "":
		return fmt.Sprintf("pod %s cannot start: %s", r.pod.Name, r.setup)
	case podstate.NodeLost(r.pod):
		return fmt.Sprintf("pod %s is on node %s, which is unreachable; Kubernetes will replace the pod", r.pod.Name, r.pod.Spec.NodeName)
	}
	return ""
}

// crashed reports whether the relay's container has ended before.
func (r *relay) crashed() bool {
	if r.pod == nil {
		return false
	}
	c := podstate.Container(r.pod, v1alpha1.RelayContainer)
	return c != nil && (c.RestartCount > 0 || c.State.Terminated != nil)
}

// awaits says what a relay without a fault waits for.
func (r *relay) awaits() string {
	switch {
	case r.pod == nil:
		return fmt.Sprintf("Deployment %s has no pod yet", r.name)
	case podstate.Unschedulable(r.pod):
		return fmt.Sprintf("pod %s cannot be scheduled: %s", r.pod.Name, podstate.Condition(r.pod, corev1.PodScheduled).Message)
	case r.runs():
		return fmt.Sprintf("pod %s is connecting", r.pod.Name)
	}
	return cmp.Or(podstate.Awaits(r.pod, v1alpha1.RelayContainer), fmt.Sprintf("pod %s is starting", r.pod.Name))
}
