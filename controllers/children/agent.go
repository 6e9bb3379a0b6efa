package children

import (
	"path"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/runtime/podenv"
)

// programVolume holds a copy of the stock image's program, so that the user's image needs no shell for its hook.
const programVolume = "workpull-program"

// addAgent prepares a pod whose container "worker" is an HTTP server, and returns the agent's container.
// docs/decisions/014-http-handlers.md has the reasons.
func addAgent(pod *corev1.PodSpec, handler *v1alpha1.HTTPHandler, concurrency int32) *corev1.Container {
	if main := container(pod, podenv.WorkerContainer); main != nil {
		prepareHandler(main, handler.Port, concurrency)
	}
	// Process 1 ignores SIGTERM unless it handles the signal, and the pod would stay for its whole grace period.
	// With a shared namespace, process 1 is the pod's sandbox.
	if pod.ShareProcessNamespace == nil && !pod.HostPID {
		pod.ShareProcessNamespace = new(true)
	}
	if container(pod, podenv.AgentContainer) == nil {
		pod.Containers = append(pod.Containers, corev1.Container{Name: podenv.AgentContainer})
	}
	agent := container(pod, podenv.AgentContainer)
	completeAgent(agent, handler)
	pod.InitContainers = append(pod.InitContainers, installer(agent))
	pod.Volumes = append(pod.Volumes, corev1.Volume{
		Name: programVolume, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}},
	})
	return agent
}

// prepareHandler tells the user's container where to listen, and delays its SIGTERM until the agent has drained.
func prepareHandler(c *corev1.Container, port, concurrency int32) {
	env := []corev1.EnvVar{intEnv(podenv.Concurrency, concurrency)}
	if !slices.ContainsFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == podenv.Port }) {
		env = append(env, intEnv(podenv.Port, port))
	}
	setEnv(c, env)
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: programVolume, MountPath: podenv.InstallDir, ReadOnly: true})
	if c.Lifecycle == nil {
		c.Lifecycle = &corev1.Lifecycle{}
	}
	c.Lifecycle.PreStop = &corev1.LifecycleHandler{Exec: &corev1.ExecAction{
		Command: []string{path.Join(podenv.InstallDir, podenv.InstalledProgram), podenv.DrainedCommand},
	}}
}

// completeAgent fills the fields that the template leaves open.
func completeAgent(c *corev1.Container, handler *v1alpha1.HTTPHandler) {
	if c.Command == nil && c.Args == nil {
		c.Args = []string{podenv.AgentCommand}
	}
	setEnv(c, []corev1.EnvVar{intEnv(podenv.HandlerPort, handler.Port), {Name: podenv.HandlerPath, Value: handler.Path}})
	// Without a request, busy handlers could starve the agent until its lease expires.
	// There is no limit, because the memory depends on the size of the jobs.
	if len(c.Resources.Requests)+len(c.Resources.Limits) == 0 {
		c.Resources.Requests = corev1.ResourceList{
			corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("32Mi"),
		}
	}
	if c.SecurityContext == nil {
		c.SecurityContext = &corev1.SecurityContext{}
	}
	if c.SecurityContext.ReadOnlyRootFilesystem == nil {
		c.SecurityContext.ReadOnlyRootFilesystem = new(true)
	}
}

// installer is the init container that fills programVolume. It has the agent's settings, so a policy
// or quota that admits the agent admits it too.
func installer(agent *corev1.Container) corev1.Container {
	return corev1.Container{
		Name: podenv.InstallContainer, Image: agent.Image, ImagePullPolicy: agent.ImagePullPolicy,
		Args:            []string{podenv.InstallCommand, podenv.InstallDir},
		Resources:       *agent.Resources.DeepCopy(),
		SecurityContext: agent.SecurityContext.DeepCopy(),
		VolumeMounts:    []corev1.VolumeMount{{Name: programVolume, MountPath: podenv.InstallDir}},
	}
}

// SetAgentImage gives the stock image to the agent and the installer of a WorkerPod, unless the template names an image.
func SetAgentImage(pod *corev1.Pod, image StockImage) {
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			c := &containers[i]
			if c.Image != "" || c.Name != podenv.AgentContainer && c.Name != podenv.InstallContainer {
				continue
			}
			c.Image = image.Name
			if c.ImagePullPolicy == "" {
				c.ImagePullPolicy = image.PullPolicy
			}
		}
	}
}
