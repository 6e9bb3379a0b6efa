package producer

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/podenv"
)

// trouble is why a producer's pod does not do its work. The zero value is none.
type trouble struct {
	reason, message string
	acts            bool // it does not pass by itself: Degraded is True
}

// troubleOf looks at the pods for the first trouble, the gravest first. A lost
// node is trouble also where a standby has taken over.
func troubleOf(s state) trouble {
	for _, look := range []func(*state, *corev1.Pod) trouble{lostNode, heldBack, crashed, mountRefused, claimUnbound, notSetUp, unschedulable, unfitStandby} {
		for i := range s.pods {
			if t := look(&s, &s.pods[i]); t.reason != "" {
				return t
			}
		}
	}
	return refused(s)
}

// refused: the API server refuses the pods of the workload.
func refused(s state) trouble {
	if s.workload == nil || s.workload.refused == "" {
		return trouble{}
	}
	verb := "create"
	if strings.HasPrefix(s.workload.refused, "unable to delete pods") || s.workload.events != nil && len(s.pods) > 0 {
		verb = "delete"
	}
	t := trouble{reason: v1alpha1.ReasonPodForbidden, acts: true, message: "cannot " + verb + " a pod: " + podstate.Plain(s.workload.refused)}
	if strings.Contains(s.workload.refused, "exceeded quota") || strings.Contains(s.workload.refused, "failed quota") {
		t.reason = v1alpha1.ReasonQuotaExceeded
	}
	if s.rendered != nil && s.rendered.AddedGroup() && strings.Contains(strings.ToLower(s.workload.refused), "fsgroup") {
		t.message += "; the operator chose the fsGroup: set spec.template.spec.securityContext.fsGroup to an allowed group, " +
			"or run the operator with --producer-fs-group=none (Helm: producerFSGroup) and then change an annotation in spec.template"
	}
	return t
}

// lostNode: nobody but a person, or the cloud's controller, knows whether the
// node is gone or only silent. A pod that is deleted by force while it still
// runs could write to the volume beside its successor, so we never do that.
func lostNode(s *state, pod *corev1.Pod) trouble {
	// An unschedulable successor is reported first, because pools free room only for that reason.
	waits := func(other corev1.Pod) bool { return podstate.Unschedulable(&other) }
	if !podstate.NodeLost(pod) || slices.ContainsFunc(s.pods, waits) {
		return trouble{}
	}
	t := trouble{reason: v1alpha1.ReasonNodeLost}
	where := fmt.Sprintf("pod %s is on node %s, which is unreachable", pod.Name, pod.Spec.NodeName)
	switch {
	case children.Claim(s.producer) != nil:
		t.acts = true
		t.message = where + "; the jobs are on its volume, so the producer is down until the node returns; if the node is permanently gone, run: " +
			"kubectl taint nodes " + pod.Spec.NodeName + " node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"
	case children.Standbys(s.producer):
		t.message = where + "; a standby takes over if this pod was active"
	default:
		t.message = where + "; Kubernetes will replace the pod when its tolerationSeconds expire (5 minutes by default)"
	}
	return t
}

// heldBack: the kubelet cannot start a container of the pod, or it ends again and again.
func heldBack(s *state, pod *corev1.Pod) trouble {
	o := podstate.ObstacleOf(pod, v1alpha1.ProducerContainer)
	if o == nil || pod.DeletionTimestamp != nil {
		return trouble{}
	}
	what := "cannot start"
	switch {
	case !o.Blocks: // the program runs, and a pod that is not ready gets no requests
		what = "is not ready"
	case o.Reason == v1alpha1.ReasonCrashLoopBackOff:
		what = "keeps crashing"
	}
	t := trouble{
		reason: o.Reason, acts: true,
		message: fmt.Sprintf("pod %s %s: container %s: %s", pod.Name, what, o.Container, o.Message),
	}
	if o.Reason == v1alpha1.ReasonCrashLoopBackOff && !o.Blocks {
		t.message += adminPortAdvice(pod, o.Container)
	}
	if q := s.producer.Spec.Queue.Postgres; q != nil && o.Container == v1alpha1.ProducerContainer && lacksSecret(o.Message, pod.Namespace, q.URLSecretKeyRef.Name) {
		t.reason = v1alpha1.ReasonQueueSecretNotFound
		t.message = fmt.Sprintf("spec.queue.postgres.urlSecretKeyRef refers to key %s of Secret %s: %s",
			q.URLSecretKeyRef.Key, q.URLSecretKeyRef.Name, o.Message)
	}
	return t
}

// adminPortAdvice names the field for a failing sidecar that may have found its port taken by the producer.
// It returns "" if the admin port has been moved.
func adminPortAdvice(pod *corev1.Pod, sidecar string) string {
	field := ""
	for list, containers := range map[string][]corev1.Container{"containers": pod.Spec.Containers, "initContainers": pod.Spec.InitContainers} {
		for i := range containers {
			switch c := &containers[i]; c.Name {
			case v1alpha1.ProducerContainer:
				if slices.ContainsFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == podenv.AdminPort }) {
					return ""
				}
			case sidecar:
				field = fmt.Sprintf("spec.template.spec.%s[%s].ports", list, sidecar)
			}
		}
	}
	if field == "" {
		return ""
	}
	return fmt.Sprintf("; if it listens on port %d, list that in %s, which moves the producer's admin port", podenv.DefaultAdminPort, field)
}

// lacksSecret reports whether the kubelet says that a Secret does not exist or lacks a key.
func lacksSecret(message, namespace, name string) bool {
	return message == fmt.Sprintf("secret %q not found", name) || strings.HasSuffix(message, fmt.Sprintf(" in Secret %s/%s", namespace, name))
}

// crashed: the kubelet starts the producer again after a crash. It may crash again, so that the
// cause stays until the program has started.
func crashed(s *state, pod *corev1.Pod) trouble {
	last := meta.FindStatusCondition(s.producer.Status.Conditions, v1alpha1.ConditionDegraded)
	main := podstate.Container(pod, v1alpha1.ProducerContainer)
	if last == nil || last.Reason != v1alpha1.ReasonCrashLoopBackOff || pod.DeletionTimestamp != nil ||
		main == nil || main.RestartCount == 0 || ptr.Deref(main.Started, false) {
		return trouble{}
	}
	return trouble{reason: last.Reason, message: last.Message, acts: true}
}

// notSetUp: the kubelet cannot set up the pod, and the cause is in an event only.
func notSetUp(s *state, pod *corev1.Pod) trouble {
	if s.setup.Text == "" || s.setup.Pod.UID != pod.UID || pod.Spec.NodeName == "" {
		return trouble{}
	}
	return trouble{
		reason: v1alpha1.ReasonPodStartFailed, acts: true,
		message: fmt.Sprintf("pod %s cannot start: %s", pod.Name, s.setup.Text),
	}
}

// unschedulable passes when there is room, but not where a claim has no volume.
func unschedulable(s *state, pod *corev1.Pod) trouble {
	t := trouble{reason: v1alpha1.ReasonUnschedulable}
	var cause string
	switch {
	case pod.Spec.NodeName == "" && s.setup.Text != "" && s.setup.Pod.UID == pod.UID:
		cause, t.acts = s.setup.Text, true
	case podstate.Unschedulable(pod):
		cause = podstate.Plain(podstate.Condition(pod, corev1.PodScheduled).Message)
	default:
		return trouble{}
	}
	t.message = fmt.Sprintf("pod %s cannot be scheduled: %s", pod.Name, cause)
	return t
}
