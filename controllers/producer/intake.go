package producer

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
)

const podsUnknown = "the producer cannot read the pods of its namespace, although the operator reaches the API server; it answers new pods with 503, " +
	"and after five minutes all pods without credentials: let its ServiceAccount list and watch pods, allow the API server in your NetworkPolicy, and read its log"

// intakeFault returns why the intake cannot admit the callers of the spec. The reason is "" if it can.
func (s *state) intakeFault() (reason, message string) {
	p := s.producer
	switch {
	case s.mesh.demand != "":
		return v1alpha1.ReasonMeshDemandsTLS, s.mesh.demand + " demands the mesh's TLS, and a sidecar hides the addresses of the namespace's pods, " +
			"so the intake admits no client: list its clients in spec.intake.auth.callers, or let that policy allow plain connections to the producer"
	case s.mesh.outdated(p) && volatileQueue(p) != "":
		return v1alpha1.ReasonIntakeOutsideMesh, fmt.Sprintf("the intake still bypasses the service mesh, so the mesh does not encrypt credentials, and the caller anyone "+
			"does not apply; when the queue is empty, run: kubectl workpull restart %s -n %s", p.Name, p.Namespace)
	case s.jobs.Intake.PodsUnknown && !s.jobs.Silent:
		return v1alpha1.ReasonPodsUnknown, podsUnknown
	}
	return "", ""
}

// withIntake adjusts the conditions Ready and Degraded for a fault of the intake, unless there is another one.
func withIntake(s *state, ready, degraded metav1.Condition) (metav1.Condition, metav1.Condition) {
	if reason, message := s.intakeFault(); reason != "" && degraded.Status != metav1.ConditionTrue {
		degraded.Status, degraded.Reason, degraded.Message = metav1.ConditionTrue, reason, message
		ready.Status, ready.Reason, ready.Message = metav1.ConditionFalse, reason, message
	}
	return ready, degraded
}

// setClientsRefused sets or removes that condition. Any stranger can cause it, so it affects no other.
func setClientsRefused(status *v1alpha1.ProducerStatus, s *state) {
	switch {
	case status.Jobs != nil && s.jobs.Counts == nil: // a new operator keeps it for as long as the stored counts
	case status.Jobs == nil || s.jobs.Intake.Refusals == "":
		meta.RemoveStatusCondition(&status.Conditions, v1alpha1.ConditionClientsRefused)
	default:
		apply.SetConditions(&status.Conditions, s.producer, s.now, metav1.Condition{
			Type: v1alpha1.ConditionClientsRefused, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonRefusalsLast, Message: s.jobs.Intake.Refusals,
		})
	}
}
