package workerpool

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
)

// jobsFailingOf returns a Producer's condition JobsFailing, or nil.
func jobsFailingOf(producer *unstructured.Unstructured) *metav1.Condition {
	conditions, _, _ := unstructured.NestedSlice(producer.Object, "status", "conditions")
	for _, item := range conditions {
		var c metav1.Condition
		fields, _ := item.(map[string]any)
		if fields["type"] == v1alpha1.ConditionJobsFailing && runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &c) == nil {
			return &c
		}
	}
	return nil
}

// copyJobsFailing gives the pool the condition JobsFailing of its Producer, unless only the lanes of other pools fail.
func (s *state) copyJobsFailing(status *v1alpha1.WorkerPoolStatus) {
	if s.jobsFailing == nil {
		meta.RemoveStatusCondition(&status.Conditions, v1alpha1.ConditionJobsFailing)
		return
	}
	c := *s.jobsFailing
	if c.Status == metav1.ConditionTrue && s.report.OthersFail {
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "the producer reports no series of failed jobs in this pool's lanes"
	}
	apply.SetConditions(&status.Conditions, s.pool, s.now, c)
}
