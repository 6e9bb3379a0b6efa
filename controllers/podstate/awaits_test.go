package podstate

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

func TestAwaits(t *testing.T) {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
	first := func(state corev1.ContainerState, started bool) []corev1.ContainerStatus {
		return []corev1.ContainerStatus{{Name: "first", State: state, Started: &started}}
	}
	worker := func(ready bool) []corev1.ContainerStatus {
		return []corev1.ContainerStatus{{Name: "worker", State: running, Ready: ready}}
	}
	sidecar := corev1.PodSpec{InitContainers: []corev1.Container{{Name: "first", RestartPolicy: ptr.To(corev1.ContainerRestartPolicyAlways)}}}
	gated := corev1.PodSpec{ReadinessGates: []corev1.PodReadinessGate{{ConditionType: "example.com/gate"}}}
	tests := map[string]struct {
		spec   corev1.PodSpec
		status corev1.PodStatus
		want   string
	}{
		"nothing is known": {},
		"scheduling gates": {status: corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Reason: corev1.PodReasonSchedulingGated}}},
			want: "pod p is waiting for its scheduling gates to be removed"},
		"an init container": {status: corev1.PodStatus{InitContainerStatuses: first(running, true)}, want: "pod p is waiting for init container first to complete"},
		"a sidecar's probe": {spec: sidecar, status: corev1.PodStatus{InitContainerStatuses: first(running, false)},
			want: "pod p is waiting for the startup probe of container first"},
		"the worker, beside a sidecar": {spec: sidecar, status: corev1.PodStatus{InitContainerStatuses: first(running, true), ContainerStatuses: worker(false)},
			want: "pod p is running but not ready yet; see kubectl logs p"},
		"the worker, after an init container": {status: corev1.PodStatus{InitContainerStatuses: first(ended, false), ContainerStatuses: worker(false)},
			want: "pod p is running but not ready yet; see kubectl logs p"},
		"a readiness gate": {spec: gated, status: corev1.PodStatus{ContainerStatuses: worker(true)}, want: "pod p is waiting for its readiness gate example.com/gate"},
		"ready":            {status: corev1.PodStatus{ContainerStatuses: worker(true)}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "p"}, Spec: tt.spec, Status: tt.status}
			require.Equal(t, tt.want, Awaits(pod, "worker"))
		})
	}
}
