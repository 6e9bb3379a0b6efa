// Package podstate reads off a pod what both reconcilers want to know of it.
//
// This package is the operator's own, and is not meant for other programs.
package podstate

import (
	corev1 "k8s.io/api/core/v1"
)

// Condition returns the pod's condition of a type, or nil.
func Condition(pod *corev1.Pod, t corev1.PodConditionType) *corev1.PodCondition {
	for i := range pod.Status.Conditions {
		if pod.Status.Conditions[i].Type == t {
			return &pod.Status.Conditions[i]
		}
	}
	return nil
}

// Ready reports whether the pod is Ready.
func Ready(pod *corev1.Pod) bool {
	c := Condition(pod, corev1.PodReady)
	return c != nil && c.Status == corev1.ConditionTrue
}

// NodeLost reports whether the pod's node stopped reporting. The node life-cycle
// controller then turns Ready to False and leaves ContainersReady, which only
// the kubelet writes: a kubelet never reports the two apart unless a readiness
// gate is open. Reading it off the pod needs no right to read nodes.
func NodeLost(pod *corev1.Pod) bool {
	readyCondition := Condition(pod, corev1.PodReady)
	if readyCondition == nil {
		return false
	}
	if readyCondition.Status == corev1.ConditionUnknown || pod.Status.Reason == "NodeLost" {
		return true
	}
	containers := Condition(pod, corev1.ContainersReady)
	return readyCondition.Status == corev1.ConditionFalse &&
		containers != nil && containers.Status == corev1.ConditionTrue && openGate(pod) == ""
}

// Ended reports whether the pod has failed or succeeded.
func Ended(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
}

// Disrupted reports whether Kubernetes is about to end the pod, or has ended it with the shutdown of its node. A pod
// that failed in another way does not count: it may have been evicted for its own use of memory or disk.
func Disrupted(pod *corev1.Pod) bool {
	if Ended(pod) {
		return pod.Status.Reason == "Terminated"
	}
	c := Condition(pod, corev1.DisruptionTarget)
	return c != nil && c.Status == corev1.ConditionTrue && c.Reason != corev1.PodReasonTerminationByKubelet
}

// openGate returns the first readiness gate that holds the pod back, or "".
func openGate(pod *corev1.Pod) corev1.PodConditionType {
	for _, gate := range pod.Spec.ReadinessGates {
		if c := Condition(pod, gate.ConditionType); c == nil || c.Status != corev1.ConditionTrue {
			return gate.ConditionType
		}
	}
	return ""
}

// Container returns the status of the container of that name, or nil.
func Container(pod *corev1.Pod, name string) *corev1.ContainerStatus {
	for i := range pod.Status.ContainerStatuses {
		if pod.Status.ContainerStatuses[i].Name == name {
			return &pod.Status.ContainerStatuses[i]
		}
	}
	return nil
}

// ContainerReady reports whether the container is ready and no readiness gate holds the pod
// back. The pod itself is Ready only when its other containers are too.
func ContainerReady(pod *corev1.Pod, name string) bool {
	s := Container(pod, name)
	return s != nil && s.Ready && openGate(pod) == ""
}

// Unschedulable reports whether the scheduler found no node.
func Unschedulable(pod *corev1.Pod) bool {
	c := Condition(pod, corev1.PodScheduled)
	return c != nil && c.Status == corev1.ConditionFalse && c.Reason == corev1.PodReasonUnschedulable
}
