package podstate

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// reported are pods as a kubelet of Kubernetes 1.37 with containerd and crun reports them.
func reported(t *testing.T) map[string]*corev1.Pod {
	t.Helper()
	data, err := os.ReadFile("testdata/kubelet.json")
	require.NoError(t, err)
	var pods map[string]*corev1.Pod
	require.NoError(t, json.Unmarshal(data, &pods))
	return pods
}

// Whatever the kubelet holds a container back for is named, with the remedy where there is one.
func TestObstaclesOfRealPods(t *testing.T) {
	const rootImage = "the image runs as root, which the pod does not allow: set securityContext.runAsUser to a numeric user ID, " +
		"such as 65532, or securityContext.runAsNonRoot: false to allow root"
	want := map[string]*Obstacle{
		"app": {"worker", true, "ContainerConfigError",
			"the image runs as user app, which Kubernetes cannot verify is non-root: set securityContext.runAsUser to that user's numeric ID"},
		"badname": {"worker", true, "ImagePullFailed",
			`image localhost/Bad Name:1: Failed to apply default image tag "localhost/Bad Name:1": couldn't parse image name "localhost/Bad Name:1": ` +
				`invalid reference format: repository name (Bad Name) must be lowercase`},
		"env-secret": {"worker", true, "ContainerConfigError", `secret "none" not found`},
		"envfrom-cm": {"worker", true, "ContainerConfigError", `configmap "none" not found`},
		"initcrash":  {"first", true, "CrashLoopBackOff", "executable file `/nope` not found in $PATH: No such file or directory"},
		"initroot":   {"first", true, "ContainerConfigError", rootImage},
		"mem-512m": {"worker", true, "ContainerConfigError",
			`resources.limits.memory is 512m, less than 256 KiB: use Mi for mebibytes, as in 512Mi (a plain number means bytes, and "m" a thousandth of a byte)`},
		"mem-small": {"worker", true, "CrashLoopBackOff", "OOMKilled: exceeded resources.limits.memory (1Mi)"},
		"never":     {"worker", true, "ImagePullFailed", `image localhost/none:2: Container image "localhost/none:2" is not present with pull policy of Never`},
		"nocommand": {"worker", true, "CrashLoopBackOff", "executable file `/nope` not found in $PATH: No such file or directory"},
		"noimage": {"worker", true, "ImagePullFailed",
			`image localhost/none:1: failed to do request: Head "http://localhost/v2/none/manifests/1": dial tcp 127.0.0.1:80: connect: connection refused`},
		"poststart": {"worker", true, "CrashLoopBackOff",
			"Exec lifecycle hook ([/nope]) failed - error: failed to exec in container: failed to start exec \"…\": executable file `/nope` not found in $PATH: No such file or directory, message: \"\""},
		"root": {"worker", true, "ContainerConfigError", rootImage},
		"seccomp": {"worker", true, "ContainerStartFailed",
			`failed to create containerd container: cannot load seccomp profile "/var/lib/kubelet/seccomp/none.json": open /var/lib/kubelet/seccomp/none.json: no such file or directory`},
		"subpathexpr": {"worker", true, "ContainerConfigError", "missing value for NOPE"},
		// Only events say why these do not start.
		"hostpath": nil, "vol-secret": nil,
		// These have no node.
		"device": nil, "vol-pvc": nil,
	}
	pods := reported(t)
	require.Len(t, want, len(pods))
	for name, pod := range pods {
		t.Run(name, func(t *testing.T) { require.Equal(t, want[name], ObstacleOf(pod, "worker")) })
	}
}

// A pause between two pulls is no other cause than the failed pull.
func TestObstacleIsTheSameFromTryToTry(t *testing.T) {
	pod := reported(t)["noimage"]
	waiting := pod.Status.ContainerStatuses[0].State.Waiting
	first := ObstacleOf(pod, "worker")
	message, paused := strings.CutPrefix(waiting.Message, `Back-off pulling image "localhost/none:1": ErrImagePull: `)
	require.True(t, paused)
	waiting.Reason, waiting.Message = "ErrImagePull", message
	require.Equal(t, first, ObstacleOf(pod, "worker"))
}

func TestTheLogOfACrashedContainerIsMasked(t *testing.T) {
	end := &corev1.ContainerStateTerminated{ExitCode: 1, Message: "cannot reach\npostgres://shop:hunter@db/shop"}
	require.Equal(t, "exit code 1: cannot reach postgres://shop:***@db/shop", howItEnded(&corev1.Pod{}, "worker", end))
}

// Each try has another local port.
func TestObstacleOfARegistryThatCannotBeReached(t *testing.T) {
	const message = `failed to do request: Head "https://example.com/v2/x/manifests/1": dial tcp: lookup example.com on 10.96.0.10:53: ` +
		`read udp 10.0.0.5:%d->10.96.0.10:53: i/o timeout`
	require.Equal(t, Plain(fmt.Sprintf(message, 41234)), Plain(fmt.Sprintf(message, 5123)))
	require.Contains(t, Plain(fmt.Sprintf(message, 41234)), "read udp 10.96.0.10:53: i/o timeout")
	require.Equal(t, "write tcp [fd00::1]:443: broken pipe", Plain("write tcp [fd00::2]:41234->[fd00::1]:443: broken pipe"))
}

// A worker that ran, ended and cannot be made again: what is wrong now counts, not how it
// ended.
func TestObstacleOfAContainerThatRanBefore(t *testing.T) {
	for name, want := range map[string]string{"noimage": "ImagePullFailed", "env-secret": "ContainerConfigError"} {
		pod := reported(t)[name]
		before := ObstacleOf(pod, "worker")
		require.Equal(t, want, before.Reason)
		s := &pod.Status.ContainerStatuses[0]
		s.RestartCount, s.LastTerminationState.Terminated = 1, &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"}
		require.Equal(t, before, ObstacleOf(pod, "worker"))
	}
}

func TestObstacleOfAContainerBesideTheWorker(t *testing.T) {
	pod := reported(t)["noimage"]
	sidecar := pod.Status.ContainerStatuses[0]
	sidecar.Name = "shipper"
	worker := corev1.ContainerStatus{Name: "worker", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{sidecar, worker}
	got := ObstacleOf(pod, "worker")
	require.Equal(t, "shipper", got.Container)
	require.False(t, got.Blocks)

	// Between its end and the next pause it is the same complaint.
	pod.Status.ContainerStatuses[0].RestartCount = 2
	pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"}}
	require.Equal(t, &Obstacle{"shipper", false, "CrashLoopBackOff", "exit code 1 (Error); see kubectl logs POD -c shipper --previous"}, ObstacleOf(pod, "worker"))

	// What keeps the worker from running is told before it.
	pod.Status.ContainerStatuses[1].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CreateContainerError", Message: "no"}}
	require.Equal(t, &Obstacle{"worker", true, "ContainerStartFailed", "no"}, ObstacleOf(pod, "worker"))
}

// 0.1Gi is no whole number of bytes either, and containers start with it.
func TestMemoryWithTheWrongUnit(t *testing.T) {
	for quantity, good := range map[string]bool{
		"512Mi": true, "512M": true, "0.5Gi": true, "0.1Gi": true, "1.2Gi": true, "1e9": true, "9Ei": true,
		"512m": false, "2048m": false, "512": false, "0.5": false, "100u": false,
		"1024": false, "2048": false, "4096": false, "2000": false, "131072": false, "1Mi": true,
	} {
		pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "worker", Resources: corev1.ResourceRequirements{
			Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(quantity)}}}}}}
		require.Equal(t, good, tinyMemory(pod, "worker") == "", quantity)
	}
}
