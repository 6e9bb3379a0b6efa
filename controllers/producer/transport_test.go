package producer

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestSwitchDoesNotWaitForALostNode(t *testing.T) {
	pods := make([]corev1.Pod, 2)
	for i, ready := range []corev1.ConditionStatus{corev1.ConditionTrue, corev1.ConditionFalse} {
		pods[i].Name, pods[i].OwnerReferences = string(ready), []metav1.OwnerReference{{Kind: v1alpha1.WorkerPoolKind, Controller: new(true)}}
		pods[i].Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: ready}, {Type: corev1.ContainersReady, Status: corev1.ConditionTrue}}
	}
	var switched transport
	switched.findOldPods(v1alpha1.TransportMutualTLS, pods, time.Now())
	require.Equal(t, []string{"True"}, switched.oldWorkers)
}

// No event tells of these times.
func TestProducerIsReconciledForARotationAndForALostWorker(t *testing.T) {
	s := testState(func(*state) {})
	s.transport.rotation.LastStep = s.now
	require.Equal(t, 30*24*time.Hour, next(s, outcome{}, 0))

	s.transport.findOldPods(v1alpha1.TransportMutualTLS, []corev1.Pod{{ObjectMeta: metav1.ObjectMeta{
		DeletionTimestamp: &metav1.Time{Time: s.now.Add(time.Minute)},
		OwnerReferences:   []metav1.OwnerReference{{Kind: v1alpha1.WorkerPoolKind, Controller: new(true)}},
	}}}, s.now)
	require.Equal(t, time.Minute, next(s, outcome{}, 0))
}
