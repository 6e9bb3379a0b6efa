package producer

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// secured names the first way in which strangers can use the Producer.
func secured(s state, rendered v1alpha1.Transport) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionSecured, Status: metav1.ConditionFalse}
	answered := func(has func(corev1.Pod) bool) bool {
		return slices.ContainsFunc(s.pods, func(pod corev1.Pod) bool { return pod.UID == s.jobs.Pod && has(pod) })
	}
	switch t, intake := s.transport, s.producer.Spec.Intake; {
	case t.asked != v1alpha1.TransportMutualTLS:
		c.Reason, c.Message = v1alpha1.ReasonPlain, "spec.security.transport is Plain"
	case t.switching || rendered != v1alpha1.TransportMutualTLS:
		c.Reason, c.Message = v1alpha1.ReasonPlain, "not all pods have mutual TLS yet; see the Ready condition"
	case !answered(hasKeys):
		c.Reason, c.Message = v1alpha1.ReasonNotVerified, "no producer pod has answered the operator over TLS yet; if a pod is ready, check its control port"
	case intake.Auth != nil && slices.ContainsFunc(intake.Auth.Callers, func(c v1alpha1.Caller) bool { return c.Anyone }):
		c.Reason, c.Message = v1alpha1.ReasonIntakeOpen, "the pods have mutual TLS, but spec.intake.auth admits anyone"
	case len(s.invalid) > 0 || keysReason(t.keysErr) != "":
		c.Reason, c.Message = v1alpha1.ReasonNotVerified, "the operator cannot update the callers, so removed ones may still be admitted; see the Degraded condition"
	case intake.Auth == nil:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonVerified, "the pods have mutual TLS, and the intake admits only the pods of this namespace"
	default:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonVerified, "the pods have mutual TLS, and the intake authenticates its clients"
		sendsCredentials := slices.ContainsFunc(intake.Auth.Callers, func(c v1alpha1.Caller) bool { return !c.OwnNamespace })
		if intake.TLS == nil && (sendsCredentials || len(s.producer.Spec.SourceList()) > 0) {
			c.Message += "; their credentials travel in clear text, because spec.intake.tls is unset"
		}
	}
	if r := s.transport.rotation; r.Pending > 0 {
		c.Message += fmt.Sprintf("; steps left in the key rotation: %d, the next at %s", r.Pending, r.NextStep().Format(time.RFC3339))
	}
	return c
}
