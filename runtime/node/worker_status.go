//go:build !workpull_attached

package node

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/runtime/podenv"
)

// workerStatus is that of the container that connects to the producer: the agent if there is one, and else the worker.
func workerStatus(pod *corev1.Pod) corev1.ContainerStatus {
	all := pod.Status.ContainerStatuses
	for _, name := range []string{podenv.AgentContainer, podenv.WorkerContainer} {
		if i := slices.IndexFunc(all, func(c corev1.ContainerStatus) bool { return c.Name == name }); i >= 0 {
			return all[i]
		}
	}
	return corev1.ContainerStatus{}
}

func workerStarted(pod *corev1.Pod) bool { return ptr.Deref(workerStatus(pod).Started, false) }

// workerWasReady reports whether a running worker is ready, or the readiness of its pod has changed since its start.
func workerWasReady(pod *corev1.Pod) bool {
	worker := workerStatus(pod)
	running := worker.State.Running
	return running != nil && (worker.Ready || slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.ContainersReady && c.LastTransitionTime.After(running.StartedAt.Time)
	}))
}
