package podstate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// crashLoopBackOff is the kubelet's reason for a container that it starts again after a
// pause.
const crashLoopBackOff = "CrashLoopBackOff"

// oomKilled is the reason of a container that the kernel has ended for lack of memory.
const oomKilled = "OOMKilled"

// imageReasons are the kubelet's reasons for a container whose image is not there.
var imageReasons = []string{
	"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName",
	"ImageInspectError", "RegistryUnavailable", "SignatureValidationFailed",
}

// Obstacle is why a container of a pod does not run.
type Obstacle struct {
	// Container is the name of the container.
	Container string
	// Blocks: the pod's reserved container does not run because of it.
	Blocks bool
	// Reason is that of a condition, such as v1alpha1.ReasonImagePullFailed.
	Reason string
	// Message gives the cause and, where it is known, the remedy. It holds nothing that
	// differs from pod to pod or from try to try.
	Message string
}

// ObstacleOf returns why the kubelet does not start a container of the pod, or starts it
// again and again. Of several, one that keeps the reserved container from running comes
// first. It returns nil when the kubelet reports nothing of that kind.
func ObstacleOf(pod *corev1.Pod, reserved string) *Obstacle {
	running := false
	for i := range pod.Status.ContainerStatuses {
		s := &pod.Status.ContainerStatuses[i]
		running = running || s.Name == reserved && s.State.Running != nil
	}
	var first *Obstacle
	look := func(statuses []corev1.ContainerStatus, blocks func(name string) bool) {
		for i := range statuses {
			s := &statuses[i]
			o := obstacle(pod, s)
			if running && o == nil {
				o = endedBeside(pod, s)
			}
			if o == nil {
				continue
			}
			o.Blocks = !running && blocks(s.Name)
			if first == nil || o.Blocks && !first.Blocks {
				first = o
			}
		}
	}
	look(pod.Status.InitContainerStatuses, func(string) bool { return true })
	look(pod.Status.ContainerStatuses, func(name string) bool { return name == reserved })
	return first
}

func obstacle(pod *corev1.Pod, s *corev1.ContainerStatus) *Obstacle {
	waiting := s.State.Waiting
	if waiting == nil {
		return nil
	}
	o := &Obstacle{Container: s.Name}
	cause := cmp.Or(Plain(waiting.Message), waiting.Reason)
	limit := tinyMemory(pod, s.Name)
	switch {
	case limit != "":
		o.Reason, o.Message = v1alpha1.ReasonContainerConfigError, limit
	case waiting.Reason == "", waiting.Reason == "ContainerCreating", waiting.Reason == "PodInitializing":
		return nil // under way, or held up by something that only events tell
	case slices.Contains(imageReasons, waiting.Reason):
		o.Reason, o.Message = v1alpha1.ReasonImagePullFailed, fmt.Sprintf("image %s: %s", imageOf(pod, s), cause)
	case waiting.Reason == "CreateContainerConfigError":
		o.Reason, o.Message = v1alpha1.ReasonContainerConfigError, remedy(cause)
	case waiting.Reason == crashLoopBackOff, s.RestartCount > 0 && s.LastTerminationState.Terminated != nil:
		o.Reason, o.Message = v1alpha1.ReasonCrashLoopBackOff, lastEnd(pod, s)
		if waiting.Reason == "PostStartHookError" {
			o.Message = cause
		}
	default:
		o.Reason, o.Message = v1alpha1.ReasonContainerStartFailed, cause
	}
	return o
}

// endedBeside returns the obstacle of a container that has crashed again and does not wait for
// its next start yet.
func endedBeside(pod *corev1.Pod, s *corev1.ContainerStatus) *Obstacle {
	if end := s.State.Terminated; end == nil || end.ExitCode == 0 || s.RestartCount == 0 {
		return nil
	}
	return &Obstacle{Container: s.Name, Reason: v1alpha1.ReasonCrashLoopBackOff, Message: howItEnded(pod, s.Name, s.State.Terminated)}
}

// lastEnd says how a container ended that is started again and again.
func lastEnd(pod *corev1.Pod, s *corev1.ContainerStatus) string {
	if end := s.LastTerminationState.Terminated; end != nil {
		return howItEnded(pod, s.Name, end)
	}
	return "keeps exiting"
}

// LastEnd says how a container last ended, or returns "" if it never has.
func LastEnd(pod *corev1.Pod, container string) string {
	s := Container(pod, container)
	if s == nil {
		return ""
	}
	if end := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated); end != nil {
		return howItEnded(pod, container, end)
	}
	return ""
}

func howItEnded(pod *corev1.Pod, container string, end *corev1.ContainerStateTerminated) string {
	switch message := Plain(end.Message); {
	case end.Reason == "StartError", end.Reason == "ContainerCannotRun":
		return message
	case end.Reason == oomKilled:
		if c := specOf(pod, container); c != nil && !c.Resources.Limits.Memory().IsZero() {
			return fmt.Sprintf("OOMKilled: exceeded resources.limits.memory (%s)", c.Resources.Limits.Memory())
		}
		return "OOMKilled: the node ran out of memory"
	case end.ExitCode == 137 && message == "":
		return "exit code 137: killed, possibly out of memory"
	case message != "":
		return fmt.Sprintf("exit code %d: %s", end.ExitCode, message)
	default: // without the pod's name: a pool keeps the message when it has replaced the pod
		return fmt.Sprintf("exit code %d (%s); see kubectl logs POD -c %s --previous", end.ExitCode, end.Reason, container)
	}
}

// OutOfMemory returns when a container last ended, and the cause for people, if it ran out of memory then. Otherwise the cause is "".
func OutOfMemory(pod *corev1.Pod, container string) (at time.Time, cause string) {
	s := Container(pod, container)
	if s == nil {
		return time.Time{}, ""
	}
	end := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
	if end == nil || end.Reason != oomKilled {
		return time.Time{}, ""
	}
	return end.FinishedAt.Time, fmt.Sprintf("out of memory: container %s was %s", container, howItEnded(pod, container, end))
}

// remedy says what to write where the kubelet complains about the container's user. It does so
// because the operator's pods run without root, unless their template allows it.
func remedy(message string) string {
	const write = "set securityContext.runAsUser to a numeric user ID, such as 65532"
	if strings.Contains(message, "image will run as root") {
		return "the image runs as root, which the pod does not allow: " + write + ", or securityContext.runAsNonRoot: false to allow root"
	}
	if _, after, ok := strings.Cut(message, "non-numeric user ("); ok {
		name, _, _ := strings.Cut(after, ")")
		return fmt.Sprintf("the image runs as user %s, which Kubernetes cannot verify is non-root: ", name) +
			"set securityContext.runAsUser to that user's numeric ID"
	}
	return message
}

// leastMemory is the smallest limit, in bytes, that is not taken for a number of mebibytes without its unit.
const leastMemory = 256 << 10

// tinyMemory complains about a limit in which no container starts, such as 2048 bytes, or 512m, which is
// half a byte. Kubernetes takes it, and only an event says that the pod cannot be set up.
func tinyMemory(pod *corev1.Pod, name string) string {
	c := specOf(pod, name)
	if c == nil {
		return ""
	}
	limit := c.Resources.Limits.Memory()
	if limit.IsZero() || limit.Value() >= leastMemory {
		return ""
	}
	return fmt.Sprintf(`resources.limits.memory is %s, less than %d KiB: use Mi for mebibytes, as in 512Mi `+
		`(a plain number means bytes, and "m" a thousandth of a byte)`, limit, leastMemory>>10)
}

// specOf returns the container of that name, or nil.
func specOf(pod *corev1.Pod, name string) *corev1.Container {
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			if containers[i].Name == name {
				return &containers[i]
			}
		}
	}
	return nil
}

func imageOf(pod *corev1.Pod, s *corev1.ContainerStatus) string {
	if c := specOf(pod, s.Name); c != nil {
		return c.Image
	}
	return s.Image
}
