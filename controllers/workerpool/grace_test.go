package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestGraceOfOnePodHidesNoFailureOfAnother(t *testing.T) {
	held := func(reason, message string) func(*corev1.Pod) {
		return func(pod *corev1.Pod) {
			onNode(pod)
			pod.CreationTimestamp = metav1.NewTime(t0)
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "worker",
				State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}}}
		}
	}
	noSecret := held("CreateContainerConfigError", `secret "a" not found`)
	for want, other := range map[string]*corev1.Pod{
		v1alpha1.ReasonNoFailure:            testPod(1, noSecret),
		v1alpha1.ReasonContainerConfigError: testPod(1, noSecret, func(p *corev1.Pod) { p.CreationTimestamp = metav1.NewTime(t0.Add(-time.Minute)) }),
		v1alpha1.ReasonImagePullFailed:      testPod(1, held("ErrImagePull", "not found")),
		v1alpha1.ReasonUnschedulable:        testPod(1, findsNoNode),
	} {
		s := testState(testPool(2), testPod(0, noSecret), other)
		require.Equal(t, want, meta.FindStatusCondition(makeStatus(s, outcome{}).Conditions, v1alpha1.ConditionReplicaFailure).Reason)
	}
}

func TestGraceNamesItsCauseInReplicaFailure(t *testing.T) {
	const cause = `persistentvolumeclaim "models" not found`
	pod := testPod(0, func(p *corev1.Pod) {
		p.CreationTimestamp = metav1.NewTime(t0)
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse,
			Reason: corev1.PodReasonUnschedulable, Message: cause}}
	})
	failure := meta.FindStatusCondition(makeStatus(testState(testPool(1), pod), outcome{}).Conditions, v1alpha1.ConditionReplicaFailure)
	require.Equal(t, metav1.ConditionFalse, failure.Status)
	require.Contains(t, failure.Message, cause)
}
