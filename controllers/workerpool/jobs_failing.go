package workerpool

import (
	"cmp"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
)

// conditionOf returns a Producer's condition of a type, or nil.
func conditionOf(producer *unstructured.Unstructured, name string) *metav1.Condition {
	conditions, _, _ := unstructured.NestedSlice(producer.Object, "status", "conditions")
	for _, item := range conditions {
		var c metav1.Condition
		fields, _ := item.(map[string]any)
		if fields["type"] == name && runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &c) == nil {
			return &c
		}
	}
	return nil
}

func (s *state) readJobsFailing(producer *unstructured.Unstructured) {
	s.jobsFailing, s.jobsStuck = conditionOf(producer, v1alpha1.ConditionJobsFailing), conditionOf(producer, v1alpha1.ConditionJobsStuck)
	if s.jobsFailing != nil && s.jobsFailing.Reason == v1alpha1.ReasonKindOnlyFails {
		s.jobsFailing, s.kindFails = nil, s.jobsFailing
	}
}

// copyJobsFailing gives the pool the conditions JobsFailing and JobsStuck of its Producer, unless they concern only the
// lanes of other pools.
func (s *state) copyJobsFailing(status *v1alpha1.WorkerPoolStatus) {
	take := func(name string, from *metav1.Condition, elsewhere bool, absent string) {
		if from == nil {
			meta.RemoveStatusCondition(&status.Conditions, name)
			return
		}
		c := *from
		if c.Status != metav1.ConditionFalse && elsewhere {
			c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "the producer reports "+absent+" in this pool's lanes"
		}
		apply.SetConditions(&status.Conditions, s.pool, s.now, c)
	}
	others := s.report.Elsewhere
	unjudged := s.jobsStuck != nil && s.jobsStuck.Status == metav1.ConditionUnknown
	take(v1alpha1.ConditionJobsFailing, cmp.Or(s.jobsFailing, s.kindFails), others.Failing, "no series of failed jobs")
	take(v1alpha1.ConditionJobsStuck, s.jobsStuck, others.Overdue || unjudged && others.Unjudged, "no stuck jobs")
}
