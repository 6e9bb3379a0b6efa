package children

import (
	"maps"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	policyv1ac "k8s.io/client-go/applyconfigurations/policy/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

const (
	// evictableAnnotation records what the operator last told node autoscalers. Other values of their annotations
	// were set by somebody else.
	evictableAnnotation = "workpull.dev/evictable"
	safeToEvict         = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	doNotDisrupt        = "karpenter.sh/do-not-disrupt"
)

// autoscalerAnnotations maps each value of evictableAnnotation to the annotations that go with it.
var autoscalerAnnotations = map[string]map[string]string{
	"true":  {safeToEvict: "true"},
	"false": {safeToEvict: "false", doNotDisrupt: "true"},
}

// MarkedEvictable reports whether a pod has the annotations of EvictionAnnotations for this value.
func MarkedEvictable(pod *corev1.Pod, evictable bool) bool {
	return pod.Annotations[evictableAnnotation] == strconv.FormatBool(evictable)
}

// EvictionAnnotations returns the annotations of a worker with those that tell node autoscalers whether they may
// evict it. Values that the template or somebody else has set stay.
func EvictionAnnotations(w *v1alpha1.WorkerPool, present map[string]string, evictable bool) map[string]string {
	out := map[string]string{}
	maps.Copy(out, present)
	out[evictableAnnotation] = strconv.FormatBool(evictable)
	before, after := autoscalerAnnotations[present[evictableAnnotation]], autoscalerAnnotations[out[evictableAnnotation]]
	for _, key := range []string{safeToEvict, doNotDisrupt} {
		if value, given := w.Spec.Template.Annotations[key]; given && value == present[key] || present[key] != before[key] {
			continue
		}
		if out[key] = after[key]; after[key] == "" {
			delete(out, key)
		}
	}
	return out
}

// moreThanAnyPool is the minAvailable of a budget that allows no eviction. maxUnavailable: 0 would not do: it counts
// from spec.replicas, so a retired worker could be evicted as soon as its replacement is ready.
const moreThanAnyPool = 1_000_000

// WorkerBudget returns the PodDisruptionBudget of a pool with eviction.safe: Never. It also covers pods that are not
// ready, because workers go on with their jobs while their producer is away.
func WorkerBudget(w *v1alpha1.WorkerPool) []Child {
	if w.Spec.EvictionSafe() != v1alpha1.EvictionSafeNever {
		return nil
	}
	name := WorkerAccountName(w.Name)
	config := policyv1ac.PodDisruptionBudget(name, w.Namespace).
		WithLabels(PoolLabels(w.Name, w.Spec.ProducerRef.Name)).
		WithOwnerReferences(ownerReference(w, v1alpha1.WorkerPoolKind)).
		WithSpec(policyv1ac.PodDisruptionBudgetSpec().
			WithMinAvailable(intstr.FromInt32(moreThanAnyPool)).
			WithSelector(metav1ac.LabelSelector().WithMatchLabels(PoolSelector(w.Name))))
	return []Child{newChild("PodDisruptionBudget", name, config,
		func() *policyv1.PodDisruptionBudget { return &policyv1.PodDisruptionBudget{} }, policyv1ac.ExtractPodDisruptionBudget)}
}
