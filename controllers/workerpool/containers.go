package workerpool

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/podenv"
)

// mainContainers names the containers that a pod needs to run jobs: the user's, and the agent if
// there is one. All others are sidecars. It reads the pod, because the pool's handler may have changed.
func mainContainers(pod *corev1.Pod) []string {
	if hasAgent(pod) {
		return []string{v1alpha1.WorkerContainer, v1alpha1.AgentContainer}
	}
	return []string{v1alpha1.WorkerContainer}
}

// hasInstaller reports whether the pod has a handler of any kind. Such a pod needs the stock image.
func hasInstaller(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == podenv.InstallContainer })
}

// hasAgent reports whether the agent has a container of its own. An exec handler's agent has none.
// In a pod without an installer, a container of that name is a sidecar.
func hasAgent(pod *corev1.Pod) bool {
	return hasInstaller(pod) && slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == v1alpha1.AgentContainer })
}

// allMain reports whether test holds for the status of each main container. A status may be nil.
func allMain(pod *corev1.Pod, test func(*corev1.ContainerStatus) bool) bool {
	for _, name := range mainContainers(pod) {
		if !test(podstate.Container(pod, name)) {
			return false
		}
	}
	return true
}

func anyMain(pod *corev1.Pod, test func(*corev1.ContainerStatus) bool) bool {
	return !allMain(pod, func(s *corev1.ContainerStatus) bool { return !test(s) })
}

// mainReady reports whether the main containers are ready and no readiness gate holds the pod back.
func mainReady(pod *corev1.Pod) bool {
	return !slices.ContainsFunc(mainContainers(pod), func(name string) bool { return !podstate.ContainerReady(pod, name) })
}

// obstacleOf returns why a main container does not run, or else why a sidecar does not, or nil.
func obstacleOf(pod *corev1.Pod) *podstate.Obstacle {
	var sidecar *podstate.Obstacle
	main := mainContainers(pod)
	for _, name := range main {
		switch o := podstate.ObstacleOf(pod, name); {
		case o == nil:
		case o.Blocks:
			return o
		case sidecar == nil && !slices.Contains(main, o.Container):
			sidecar = o
		}
	}
	return sidecar
}

// waitReason says what a pod without an obstacle waits for, or "".
func waitReason(pod *corev1.Pod) string {
	if text := handlerHint(pod); text != "" {
		return fmt.Sprintf("pod %s is running but not ready yet: %s", pod.Name, text)
	}
	return podstate.Awaits(pod, v1alpha1.WorkerContainer)
}

// handlerHint names the possible causes if the user's container is ready and its running agent is not. Otherwise it returns "".
func handlerHint(pod *corev1.Pod) string {
	handler, agent := podstate.Container(pod, v1alpha1.WorkerContainer), podstate.Container(pod, v1alpha1.AgentContainer)
	if !hasAgent(pod) || handler == nil || !handler.Ready || agent == nil || agent.Ready || agent.State.Running == nil {
		return ""
	}
	cause := fmt.Sprintf("does not listen on port %s or has answered 503", envOf(pod, v1alpha1.AgentContainer, podenv.HandlerPort))
	if envOf(pod, v1alpha1.AgentContainer, podenv.Handler) == podenv.HandlerPull {
		cause = fmt.Sprintf("does not ask for jobs at %s/v1/next", envOf(pod, v1alpha1.WorkerContainer, podenv.AgentURL))
	}
	return fmt.Sprintf("its handler %s, or the producer is unreachable; see kubectl logs %s -c %s", cause, pod.Name, v1alpha1.AgentContainer)
}

// envOf returns the value of a variable that the operator has set on a container, or "".
func envOf(pod *corev1.Pod, container, name string) string {
	for i := range pod.Spec.Containers {
		if c := &pod.Spec.Containers[i]; c.Name == container {
			if at := slices.IndexFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == name }); at >= 0 {
				return c.Env[at].Value
			}
		}
	}
	return ""
}
