package grace_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/grace"
	"github.com/workpull/operator/controllers/internal/podevents"
	"github.com/workpull/operator/controllers/podstate"
)

var t0 = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func TestOnlyACauseThatALaterObjectCuresHasAGrace(t *testing.T) {
	for want, causes := range map[time.Time][]string{
		t0.Add(30 * time.Second): {
			`pods "a" is forbidden: error looking up service account ns/own: serviceaccount "own" not found`,
			`pods "a" is forbidden: no PriorityClass with name high was found`,
			`pods "a" is forbidden: pod rejected: RuntimeClass "gvisor" not found`,
			`pods "a" is forbidden: status unknown for quota: few, resources: pods`,
			`secret "database" not found`,
			`couldn't find key url in Secret ns/database`,
			`couldn't find key url in ConfigMap ns/settings`,
			`MountVolume.SetUp failed for volume "v" : configmap "settings" not found`,
			`MountVolume.SetUp failed for volume "v" : configmap references non-existent config key: a`,
			`MountVolume.SetUp failed for volume "v" : failed to sync secret cache: timed out waiting for the condition`,
			`0/3 nodes are available: could not find ResourceClaim "ns/gpu".`,
			`0/3 nodes are available: pod "ns/a": ResourceClaim not created yet.`,
		},
		t0.Add(time.Minute): {
			`0/3 nodes are available: persistentvolumeclaim "models" not found.`,
			`0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims.`,
			`0/3 nodes are available: waiting for ephemeral volume controller to create the persistentvolumeclaim "a-v".`,
			`0/3 nodes are available: 3 node(s) didn't find available persistent volumes to bind.`,
			`PersistentVolumeClaim models: storageclass.storage.k8s.io "fast" not found`,
			`PersistentVolumeClaim models: no persistent volumes available for this claim and no storage class is set`,
		},
		{}: {
			``,
			`pods "a" is forbidden: exceeded quota: few`,
			`pods "a" is forbidden: violates PodSecurity "restricted:latest"`,
			`0/3 nodes are available: 3 Insufficient cpu.`,
			`PersistentVolumeClaim models: failed to provision volume with StorageClass "fast": disk quota exceeded`,
		},
	} {
		for _, cause := range causes {
			require.Equal(t, want, grace.End(cause, t0), cause)
		}
	}
}

func TestGraceOfAPodGoesByItsMostExactCause(t *testing.T) {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "a", CreationTimestamp: metav1.NewTime(t0)}}
	held := func(reason, message string) time.Time {
		return grace.EndForPod(pod, &podstate.Obstacle{Reason: reason, Message: message}, podevents.Setup{})
	}
	require.Zero(t, held(v1alpha1.ReasonCrashLoopBackOff, `exit code 1: secret "a" not found`), "these are the program's words")
	require.Zero(t, held(v1alpha1.ReasonImagePullFailed, "401 Unauthorized"), "the pod names no pull secret")
	pod.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "login"}}
	require.Equal(t, t0.Add(30*time.Second), held(v1alpha1.ReasonImagePullFailed, "401 Unauthorized"))
	require.Zero(t, held(v1alpha1.ReasonImagePullFailed, "example.com/a:1: not found"))

	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse,
		Reason: corev1.PodReasonUnschedulable, Message: "pod has unbound immediate PersistentVolumeClaims"}}
	require.Zero(t, grace.EndForPod(pod, nil, podevents.Setup{Pod: pod, Text: "disk quota exceeded"}))
	require.Equal(t, t0.Add(time.Minute), grace.EndForPod(pod, nil, podevents.Setup{Pod: &corev1.Pod{}, Text: "disk quota exceeded"}))
}

func TestPullSecretHasItsGraceDuringTheBackOff(t *testing.T) {
	const bare = `Back-off pulling image "example.com/a:1"` // as in Kubernetes 1.31
	end := func(message string, secrets ...corev1.LocalObjectReference) time.Time {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(t0)}, Spec: corev1.PodSpec{ImagePullSecrets: secrets}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "worker",
			State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: message}}}}
		return grace.EndForPod(pod, podstate.ObstacleOf(pod, "worker"), podevents.Setup{})
	}
	login := corev1.LocalObjectReference{Name: "login"}
	require.Equal(t, t0.Add(30*time.Second), end(bare, login))
	require.Equal(t, t0.Add(30*time.Second), end(bare+": ErrImagePull: 401 Unauthorized", login))
	require.Zero(t, end(bare+": ErrImagePull: example.com/a:1: not found", login))
	require.Zero(t, end(bare), "the pod names no pull secret")
}
