package workerpool

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/controllers/stalled"
)

// stalling returns what the condition Stalled depends on, besides the other conditions.
func (s *state) stalling(out outcome) stalled.Object {
	o := stalled.Object{Generation: s.pool.Generation, Deadline: s.progressDeadline(), ProducerStalled: s.producerStalled}
	if out.scaled {
		o.Generation--
	}
	if s.templateFails() && s.proof.failure == "" {
		starts := func(w worker) bool { return !w.outdated && w.present() && w.phase() != scaling.Failing }
		failure := replicaFailure(*s, s.pool.Status, out)
		o.Recovering = slices.ContainsFunc(s.workers, starts) && s.withTemplateFailure(failure) != failure
	}
	return o
}

// isStalled reports whether a Producer is Stalled with its present spec.
func isStalled(producer *unstructured.Unstructured) bool {
	conditions, _, _ := unstructured.NestedSlice(producer.Object, "status", "conditions")
	return slices.ContainsFunc(conditions, func(item any) bool {
		c, _ := item.(map[string]any)
		return c["type"] == v1alpha1.ConditionStalled && c["status"] == string(metav1.ConditionTrue) && c["observedGeneration"] == producer.GetGeneration()
	})
}
