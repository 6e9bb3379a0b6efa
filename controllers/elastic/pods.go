package elastic

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
)

// byProducer is an index of the cache. The name of a Producer leads to its pods and those of its workers. With the
// suffix withoutWorkers, it leads to the Producer's own pods.
const byProducer, withoutWorkers = "producer", "/own"

func producerKeys(pod client.Object) []string {
	name := pod.GetLabels()[v1alpha1.LabelProducer]
	if pod.GetLabels()[v1alpha1.LabelPool] != "" {
		return []string{name}
	}
	return []string{name, name + withoutWorkers}
}

// listPods returns the pods of a Producer. They share memory with the cache, and must not be changed.
func (r *Reconciler) listPods(ctx context.Context, producer types.NamespacedName, withWorkers bool) ([]corev1.Pod, error) {
	if r.localPods != nil {
		return r.localPods(producer), nil
	}
	key := producer.Name
	if !withWorkers {
		key += withoutWorkers
	}
	var pods corev1.PodList
	err := r.Client.List(ctx, &pods, client.InNamespace(producer.Namespace), client.MatchingFields{byProducer: key}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("list the pods of Producer %s: %w", producer.Name, err)
	}
	return pods.Items, nil
}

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
