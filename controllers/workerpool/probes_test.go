package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/controllers/children"
)

// probed gives the worker a readiness probe of the user, which needs so many seconds to fail.
func probed(seconds int32) func(*corev1.Pod) {
	return func(pod *corev1.Pod) {
		pod.Spec.Containers = []corev1.Container{{Name: "worker", ReadinessProbe: &corev1.Probe{
			InitialDelaySeconds: seconds - 30, PeriodSeconds: 10, FailureThreshold: 3,
		}}}
	}
}

func TestPodsThatFailAProbeOfTheUserAreUnready(t *testing.T) {
	operators := func(pod *corev1.Pod) { pod.Spec.Containers = children.WorkerPod(testPool(1), 0, "now").Spec.Containers }
	inStartupProbe := func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].Started = new(false) }
	asSidecar := func(pod *corev1.Pod) {
		pod.Spec.InitContainers, pod.Spec.Containers = pod.Spec.Containers, nil
		pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses = pod.Status.ContainerStatuses, nil
	}
	for name, test := range map[string]struct {
		pod  *corev1.Pod // its container started 50 s ago
		want bool
	}{
		"ready":                       {testPod(0, isReady, probed(30)), false},
		"no longer ready":             {testPod(0, isUnready, probed(30)), true},
		"never ready":                 {testPod(0, isStarting, probed(30)), true},
		"starting":                    {testPod(0, isStarting, probed(60)), false},
		"waits for its startup probe": {testPod(0, isStarting, probed(30), inStartupProbe), false},
		"a sidecar":                   {testPod(0, isUnready, probed(30), asSidecar), true},
		"the operator's probe":        {testPod(0, isUnready, operators), false},
	} {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(1), test.pod)
			require.Equal(t, test.want, len(viewFor(&s, 1).Unready) == 1)
		})
	}
}

func TestPoolWakesWhenAProbeHasHadTheTimeToFail(t *testing.T) {
	require.Equal(t, t0.Add(10*time.Second), wakeOf(testState(testPool(1), testPod(0, isStarting, probed(60)))))
}
