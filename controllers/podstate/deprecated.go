package podstate

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// WaitingFor names the first container that waits for one of the reasons, or "".
//
// Deprecated: Use [ObstacleOf], which also explains the cause.
func WaitingFor(pod *corev1.Pod, reasons ...string) string {
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if s.State.Waiting != nil && slices.Contains(reasons, s.State.Waiting.Reason) {
			return s.Name
		}
	}
	return ""
}
