package producer

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

func TestConditionOfAFailingSidecarNamesItsPorts(t *testing.T) {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	message := func(sidecar corev1.ContainerState, env ...corev1.EnvVar) string {
		s := testState(deployed)
		s.pods[0] = testPod("x", v1alpha1.RoleActive, false, func(pod *corev1.Pod) {
			pod.Spec.Containers = []corev1.Container{{Name: "producer", Env: env}, {Name: "exporter"}}
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "producer", State: running, Ready: true}, {Name: "exporter", State: sidecar}}
		})
		return meta.FindStatusCondition(makeStatus(s, outcome{}).Conditions, v1alpha1.ConditionReady).Message
	}
	const advice = "port 8082, list that in spec.template.spec.containers[exporter].ports"
	require.Contains(t, message(waiting("CrashLoopBackOff")), advice)
	require.Contains(t, message(running), advice)
	require.NotContains(t, message(waiting("ErrImagePull")), advice)
	require.NotContains(t, message(waiting("CrashLoopBackOff"), corev1.EnvVar{Name: podenv.AdminPort, Value: "8083"}), advice)
}
