package producer

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
)

// announceWrites records events about what was written. It is called also when the reconcile fails, because the next
// one does not repeat these writes.
func (r *Reconciler) announceWrites(producer *v1alpha1.Producer, out outcome) {
	if len(out.applied) > 0 {
		apply.Record(r.Recorder, producer, corev1.EventTypeNormal, v1alpha1.EventChildApplied, "Apply",
			"applied %s", strings.Join(out.applied, ", "))
	}
	if len(out.deleted) > 0 {
		apply.Record(r.Recorder, producer, corev1.EventTypeNormal, v1alpha1.EventChildDeleted, "Delete",
			"deleted %s", strings.Join(out.deleted, ", "))
	}
	apply.WarnOfOverrides(r.Recorder, producer, out.overridden)
	if out.enlarged != "" {
		apply.Record(r.Recorder, producer, corev1.EventTypeNormal, v1alpha1.EventVolumeEnlarged, "Enlarge", "requested expansion of PersistentVolumeClaim %s", out.enlarged)
	}
	for _, note := range out.tuned {
		apply.Record(r.Recorder, producer, corev1.EventTypeNormal, v1alpha1.EventSettingsChanged, "Tune", "%s", note)
	}
	if out.activated != "" {
		apply.Record(r.Recorder, producer, corev1.EventTypeNormal, v1alpha1.EventActivated, "Label", "pod %s is now the active producer", out.activated)
	}
}

// warnOfClaim records an event when the status gets the remark about the claim.
func (r *Reconciler) warnOfClaim(s *state, after v1alpha1.ProducerStatus) {
	remark := claimRemark(s)
	has := func(status v1alpha1.ProducerStatus) bool {
		c := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionAvailable)
		return c != nil && strings.Contains(c.Message, remark)
	}
	if remark != "" && has(after) && !has(s.producer.Status) {
		apply.Record(r.Recorder, s.producer, corev1.EventTypeWarning, v1alpha1.EventClaimDiffers, "Reconcile", "the producer is accepting jobs%s", remark)
	}
}
