package dev

import (
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"

	"github.com/workpull/operator/api/v1alpha1"
)

// podList stands in for the operator's cache of pods. It is safe for concurrent use.
type podList struct{ byUID sync.Map }

// of returns the pods of a Producer and of its workers.
func (l *podList) of(producer types.NamespacedName) []corev1.Pod {
	var pods []corev1.Pod
	for _, value := range l.byUID.Range {
		if pod := value.(*corev1.Pod); producerOf(pod) == producer {
			pods = append(pods, *pod)
		}
	}
	return pods
}

// addPod makes a pod known to the scaling decisions. It must not be changed afterwards.
func (m *machine) addPod(pod *corev1.Pod) {
	m.pods.byUID.Store(pod.UID, pod)
	m.decisions.PodsChanged(producerOf(pod))
}

func (m *machine) removePod(pod *corev1.Pod) {
	m.pods.byUID.Delete(pod.UID)
	m.decisions.PodsChanged(producerOf(pod))
}

func producerOf(pod *corev1.Pod) types.NamespacedName {
	return types.NamespacedName{Namespace: pod.Namespace, Name: pod.Labels[v1alpha1.LabelProducer]}
}

// place gives a pod the UID, node and address that Kubernetes would add.
func place(pod *corev1.Pod) *corev1.Pod {
	pod.UID, pod.Spec.NodeName, pod.Status.PodIP = uuid.NewUUID(), "localhost", loopback
	return pod
}

// container returns the container of that name, or nil.
func container(pod *corev1.PodSpec, name string) *corev1.Container {
	if i := slices.IndexFunc(pod.Containers, func(c corev1.Container) bool { return c.Name == name }); i >= 0 {
		return &pod.Containers[i]
	}
	return nil
}
