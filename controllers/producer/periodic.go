package producer

import (
	"cmp"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/runtime/control"
)

const periodicPending = "the producer has not loaded the present spec.periodic yet; if this lasts, its image needs a release that has periodic jobs"

// hasLoadedPeriodic reports whether the producer's last answer was about the present spec.periodic.
func (s *state) hasLoadedPeriodic() bool {
	return s.jobs.Manifest.Version == control.PeriodicVersion(children.Periodic(s.producer))
}

// periodicBehind reports whether the active pod answers with other periodic entries than it should have.
func (s *state) periodicBehind() bool { return s.answers() && !s.hasLoadedPeriodic() }

// periodicFault says what is wrong with spec.periodic, or returns "". The producer judges the entries, so that they
// follow exactly the rules of those that clients make.
func (s *state) periodicFault() string {
	if s.hasLoadedPeriodic() {
		return cmp.Or(s.jobs.Manifest.Fault, children.PeriodicLaneFault(s.producer))
	}
	last := meta.FindStatusCondition(s.producer.Status.Conditions, v1alpha1.ConditionDegraded)
	if last != nil && last.Reason == v1alpha1.ReasonInvalidPeriodicEntry && last.ObservedGeneration == s.producer.Generation {
		return last.Message // the operator has restarted, and the producer has not answered yet
	}
	return children.PeriodicLaneFault(s.producer)
}

// withPeriodic adjusts the conditions Ready and Degraded for spec.periodic. Any other fault comes first, because it
// affects more than one entry.
func withPeriodic(s *state, ready, degraded metav1.Condition) (metav1.Condition, metav1.Condition) {
	if degraded.Status == metav1.ConditionTrue {
		return ready, degraded
	}
	switch fault := s.periodicFault(); {
	case fault != "":
		degraded.Status, degraded.Reason, degraded.Message = metav1.ConditionTrue, v1alpha1.ReasonInvalidPeriodicEntry, fault
		ready.Status, ready.Reason, ready.Message = metav1.ConditionFalse, degraded.Reason, fault
	case ready.Status == metav1.ConditionTrue && s.periodicBehind():
		ready.Status, ready.Reason, ready.Message = metav1.ConditionFalse, v1alpha1.ReasonPeriodicPending, periodicPending
	}
	return ready, degraded
}
