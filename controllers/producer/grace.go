package producer

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/grace"
	"github.com/workpull/operator/controllers/podstate"
)

// dueTrouble is the first trouble that has no grace left. It also returns when the next grace ends, or the zero time.
func dueTrouble(s state) (due trouble, graceEnd time.Time) {
	if t := troubleOf(s); t.reason == "" || reported(s.producer.Status.Conditions, t.reason) {
		return t, time.Time{}
	}
	clock := grace.Clock{Now: s.now}
	s.pods = slices.DeleteFunc(slices.Clone(s.pods), func(pod corev1.Pod) bool {
		return clock.Lasts(grace.EndForPod(&pod, podstate.ObstacleOf(&pod, v1alpha1.ProducerContainer), s.setup))
	})
	if s.workload != nil && clock.Lasts(grace.End(s.workload.refused, s.workload.refusedSince)) {
		s.workload = nil
	}
	return troubleOf(s), clock.Next
}

// reported reports whether the conditions have a reason as a fault, and not within a grace. A fault that
// leaves Degraded False, such as Unschedulable, is only in Available.
func reported(conditions []metav1.Condition, reason string) bool {
	degraded := meta.FindStatusCondition(conditions, v1alpha1.ConditionDegraded)
	if degraded == nil || strings.HasPrefix(degraded.Message, grace.Prefix) {
		return false
	}
	if degraded.Status == metav1.ConditionTrue {
		return degraded.Reason == reason
	}
	available := meta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable)
	return available != nil && available.Reason == reason
}
