package workerpool

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/grace"
	"github.com/workpull/operator/controllers/internal/podevents"
)

// dueFailure is the condition ReplicaFailure without the causes whose grace lasts. all is the condition with them.
// A failure that the status has already gets no second grace, as after a restart of the operator.
func dueFailure(s state, status v1alpha1.WorkerPoolStatus, out outcome, all metav1.Condition) metav1.Condition {
	last := meta.FindStatusCondition(s.pool.Status.Conditions, v1alpha1.ConditionReplicaFailure)
	if all.Status != metav1.ConditionTrue || last != nil && last.Reason == all.Reason {
		return all
	}
	s, out, _ = withoutGraced(s, out)
	due := replicaFailure(s, status, out)
	if due.Status != metav1.ConditionTrue {
		due.Message = grace.Prefix + all.Message
	}
	return due
}

// withoutGraced leaves out the pods and the refusal whose grace lasts. It also returns when the next grace ends, or the
// zero time.
func withoutGraced(s state, out outcome) (state, outcome, time.Time) {
	clock, setup := grace.Clock{Now: s.now}, s.setup
	s.workers = slices.DeleteFunc(slices.Clone(s.workers), func(w worker) bool {
		graced := !w.broken() && clock.Lasts(grace.EndForPod(w.pod, w.obstacle, setup))
		if graced && setup.Pod != nil && setup.Pod.UID == w.pod.UID {
			s.setup = podevents.Setup{}
		}
		return graced
	})
	if out.refusal != nil && clock.Lasts(grace.End(out.refusal.message, out.refusal.since)) {
		out.refusal = nil
	}
	return s, out, clock.Next
}
