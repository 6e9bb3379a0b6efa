package node

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/runtime/podenv"
)

// Sidecars counts the containers of a pod that run beside the container "producer", and those of them that are ready.
// A pod without that container has none. It asks the API server once.
func (p *Pods) Sidecars(ctx context.Context, name string) (all, ready int, err error) {
	ctx, cancel := context.WithTimeout(ctx, podTimeout)
	defer cancel()
	pod, err := p.pods.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return 0, 0, fmt.Errorf("read pod %s: %w", name, err)
	}
	isProducer := func(c corev1.Container) bool { return c.Name == podenv.ProducerContainer }
	if !slices.ContainsFunc(pod.Spec.Containers, isProducer) {
		return 0, 0, nil
	}
	runsOnce := func(c corev1.Container) bool {
		return ptr.Deref(c.RestartPolicy, "") != corev1.ContainerRestartPolicyAlways
	}
	sidecars := slices.Concat(slices.DeleteFunc(pod.Spec.InitContainers, runsOnce), slices.DeleteFunc(pod.Spec.Containers, isProducer))
	statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	for i := range sidecars {
		if slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == sidecars[i].Name && s.Ready }) {
			ready++
		}
	}
	return len(sidecars), ready, nil
}
