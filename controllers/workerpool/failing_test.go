package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestFailingReplacementKeepsTheTimeOfTheFirstFailure(t *testing.T) {
	isNew := func(pod *corev1.Pod) {
		pod.CreationTimestamp = metav1.NewTime(t0)
		for i := range pod.Status.Conditions {
			pod.Status.Conditions[i].LastTransitionTime = pod.CreationTimestamp
		}
	}
	first := t0.Add(-time.Minute)
	for name, c := range map[string]struct {
		between []*corev1.Pod
		want    time.Time
	}{
		"the replacement starts":   {[]*corev1.Pod{testPod(1, isStarting, isNew)}, first},
		"an older worker is ready": {[]*corev1.Pod{testPod(1, isUnscheduled, isNew), testPod(2, isReady, isOld)}, first},
		"a newer worker is ready":  {[]*corev1.Pod{testPod(1, isStarting, isNew), testPod(2, isReady, isNew)}, t0},
		"the pool was empty":       {nil, t0},
	} {
		t.Run(name, func(t *testing.T) {
			s := ordered(2)
			for _, pods := range [][]*corev1.Pod{{testPod(0, isCrashing)}, c.between, {testPod(1, isCrashing, isNew)}} {
				last := s.failing
				s = ordered(2, pods...)
				s.failing = last.advance(&s)
			}
			require.Equal(t, c.want, viewFor(&s, 2).Workers[0].Since)
		})
	}
}
