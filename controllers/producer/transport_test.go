package producer

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/keys"
)

func TestStepsOfASwitchToTLS(t *testing.T) {
	const plain, mutual = v1alpha1.TransportPlain, v1alpha1.TransportMutualTLS
	plainPod := func(owner, component string) []corev1.Pod {
		return []corev1.Pod{{ObjectMeta: metav1.ObjectMeta{
			Labels:          map[string]string{v1alpha1.LabelComponent: component},
			OwnerReferences: []metav1.OwnerReference{{Kind: owner, Controller: new(true)}},
		}}}
	}
	worker, standby := plainPod(v1alpha1.WorkerPoolKind, v1alpha1.ComponentWorker), plainPod("ReplicaSet", v1alpha1.ComponentProducer)
	temporary, lasting := context.DeadlineExceeded, keys.ErrFull
	for name, c := range map[string]struct {
		current   v1alpha1.Transport
		suspended bool
		pods      []corev1.Pod
		keysErr   error

		rendered  v1alpha1.Transport
		switching bool
	}{
		"a new Producer needs no switch":       {rendered: mutual},
		"a new Producer waits for its keys":    {keysErr: temporary},
		"the pools are suspended first":        {current: plain, rendered: plain, switching: true},
		"an old worker keeps its producer":     {current: plain, suspended: true, pods: worker, rendered: plain, switching: true},
		"then the producer is replaced":        {current: plain, suspended: true, pods: standby, rendered: mutual, switching: true},
		"an old standby holds the pools":       {current: mutual, suspended: true, pods: standby, rendered: mutual, switching: true},
		"then the pools resume":                {current: mutual, suspended: true, rendered: mutual},
		"a returned worker suspends the pools": {current: mutual, pods: worker, rendered: mutual, switching: true},
		"no switch begins without keys":        {current: plain, keysErr: temporary, pods: worker, rendered: plain},
		"a temporary error delays a switch":    {current: plain, suspended: true, keysErr: temporary, rendered: plain, switching: true},
		"a lasting error resumes the pools":    {current: plain, suspended: true, keysErr: lasting, rendered: plain},
		"a lasting error does not disable TLS": {current: mutual, keysErr: lasting, rendered: mutual},
	} {
		got := transport{asked: mutual, keysErr: c.keysErr}
		got.decide(c.current, c.suspended, c.pods, time.Now())
		require.Equal(t, c.rendered, got.rendered, name)
		require.Equal(t, c.switching, got.switching, name)
	}
}

// Jobs that arrived during the wait would be lost with the pod.
func TestSwitchOfAMemoryQueueDoesNotWaitForTheWorkers(t *testing.T) {
	got := transport{asked: v1alpha1.TransportMutualTLS, volatile: true}
	got.decide(v1alpha1.TransportPlain, false, nil, time.Now())
	require.Equal(t, v1alpha1.TransportMutualTLS, got.rendered)
}

func TestNoSwitchBeginsWhileTheCallersCannotBeWritten(t *testing.T) {
	got := transport{keysErr: keys.ErrForeign}
	got.decide(v1alpha1.TransportMutualTLS, false, nil, time.Now())
	require.False(t, got.switching)
}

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
