package elastic

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
)

// workersByPool returns the workers' pods by the name of their pool.
func workersByPool(pods []corev1.Pod) map[string][]*corev1.Pod {
	workers := map[string][]*corev1.Pod{}
	for i := range pods {
		if pool := pods[i].Labels[v1alpha1.LabelPool]; pool != "" {
			workers[pool] = append(workers[pool], &pods[i])
		}
	}
	return workers
}

// activePod returns the pod of a producer that hands out jobs, or nil. One that is being
// deleted hands them out until it has a successor.
func activePod(pods []corev1.Pod) *corev1.Pod {
	var active *corev1.Pod
	for i := range pods {
		pod := &pods[i]
		if pod.Labels[v1alpha1.LabelRole] == v1alpha1.RoleActive && pod.Status.PodIP != "" && !podstate.Ended(pod) &&
			(active == nil || succeeds(pod, active)) {
			active = pod
		}
	}
	return active
}

func succeeds(pod, other *corev1.Pod) bool {
	if leaving := pod.DeletionTimestamp != nil; leaving != (other.DeletionTimestamp != nil) {
		return !leaving
	}
	return other.CreationTimestamp.Before(&pod.CreationTimestamp)
}
