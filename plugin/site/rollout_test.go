package site

import (
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestTheRolloutOfAStalledPoolIsFaulty(t *testing.T) {
	for stalled, faulty := range map[metav1.ConditionStatus]bool{metav1.ConditionUnknown: false, metav1.ConditionTrue: true} {
		pool := &v1alpha1.WorkerPool{Status: v1alpha1.WorkerPoolStatus{Conditions: []metav1.Condition{
			{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: "JobsFail"},
			{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonRollingOut},
			{Type: v1alpha1.ConditionStalled, Status: stalled, Reason: "JobsFail"},
		}}}
		require.Equal(t, Rollout{Reason: "JobsFail", Faulty: faulty, Patience: faultLasts}, poolRollout(pool))
	}
}
