package podstate

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
)

// Awaits says what a pod waits for that is on its way and has no fault that the cluster
// reports, or "". A wait of this kind is short for most pods, and has no end for some: an
// init container that does not return, or a probe that never succeeds.
func Awaits(pod *corev1.Pod, reserved string) string {
	if c := Condition(pod, corev1.PodScheduled); c != nil && c.Reason == corev1.PodReasonSchedulingGated {
		return fmt.Sprintf("pod %s is waiting for its scheduling gates to be removed", pod.Name)
	}
	for i := range pod.Status.InitContainerStatuses {
		s := &pod.Status.InitContainerStatuses[i]
		switch sidecar := restarts(pod, s.Name); {
		case s.State.Running == nil: // it has ended, or its turn has not come
		case !sidecar:
			return fmt.Sprintf("pod %s is waiting for init container %s to complete", pod.Name, s.Name)
		case s.Started == nil || !*s.Started:
			return fmt.Sprintf("pod %s is waiting for the startup probe of container %s", pod.Name, s.Name)
		}
	}
	switch s := Container(pod, reserved); {
	case s == nil || s.State.Running == nil:
		return ""
	case !s.Ready:
		return fmt.Sprintf("pod %s is running but not ready yet; see kubectl logs %s", pod.Name, pod.Name)
	case openGate(pod) != "":
		return fmt.Sprintf("pod %s is waiting for its readiness gate %s", pod.Name, openGate(pod))
	}
	return ""
}

// restarts reports whether an init container is a sidecar, which runs beside the others.
func restarts(pod *corev1.Pod, name string) bool {
	c := specOf(pod, name)
	return c != nil && c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways
}
