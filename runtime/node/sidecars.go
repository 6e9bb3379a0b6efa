package node

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/internal/podenv"
)

// Sidecars returns the status of each container of a pod that runs beside the container "producer". A status that the
// kubelet has not reported is empty. A pod without that container has no sidecars. It asks the API server once.
func (p *Pods) Sidecars(ctx context.Context, name string) ([]corev1.ContainerStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, podTimeout)
	defer cancel()
	pod, err := p.pods.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return nil, fmt.Errorf("read pod %s: %w", name, err)
	}
	isProducer := func(c corev1.Container) bool { return c.Name == podenv.ProducerContainer }
	if !slices.ContainsFunc(pod.Spec.Containers, isProducer) {
		return nil, nil
	}
	runsOnce := func(c corev1.Container) bool {
		return ptr.Deref(c.RestartPolicy, "") != corev1.ContainerRestartPolicyAlways
	}
	sidecars := slices.Concat(slices.DeleteFunc(pod.Spec.InitContainers, runsOnce), slices.DeleteFunc(pod.Spec.Containers, isProducer))
	statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	found := make([]corev1.ContainerStatus, len(sidecars))
	for i := range sidecars {
		if at := slices.IndexFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == sidecars[i].Name }); at >= 0 {
			found[i] = statuses[at]
		}
	}
	return found, nil
}
