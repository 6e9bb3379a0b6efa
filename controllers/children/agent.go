package children

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/mask"
	"github.com/workpull/operator/internal/podenv"
)

// agentDir is where the agent's container has programVolume, for a file that must outlast the container.
const agentDir = "/var/run/workpull-agent"

// addAgent prepares the pod of a pool with a handler, and returns the container in which the agent runs.
// docs/decisions 014 and 015 have the reasons.
func addAgent(pod *corev1.PodSpec, handler *v1alpha1.Handler, concurrency int32) *corev1.Container {
	main := container(pod, podenv.WorkerContainer)
	if main == nil {
		return nil
	}
	mainEnv := []corev1.EnvVar{intEnv(podenv.Concurrency, concurrency)}
	switch {
	case handler.Exec != nil:
		main.Command, main.Args = []string{installedProgram, podenv.AgentCommand, "--"}, slices.Clone(handler.Exec.Command)
		mountProgram(main)
		addInstaller(pod, installerLike(main))
		return main
	case handler.Pull != nil:
		setEnv(main, append(mainEnv, corev1.EnvVar{Name: podenv.AgentURL, Value: fmt.Sprintf("http://127.0.0.1:%d", podenv.DefaultPullPort)}))
		return addAgentBeside(pod, main, corev1.EnvVar{Name: podenv.Handler, Value: podenv.HandlerPull}, intEnv(podenv.PullPort, podenv.DefaultPullPort))
	case handler.HTTP != nil:
		if !slices.ContainsFunc(main.Env, func(e corev1.EnvVar) bool { return e.Name == podenv.Port }) {
			mainEnv = append(mainEnv, intEnv(podenv.Port, handler.HTTP.Port))
		}
		setEnv(main, mainEnv)
		agent := addAgentBeside(pod, main, httpEnv(handler.HTTP)...)
		addServeFile(pod, agent)
		return agent
	}
	return main
}

// addServeFile lets a program tell the agent that it uses serve. An agent whose image the template names may be too old
// to look for serve on its own port, so serve then stays on PORT.
func addServeFile(pod *corev1.PodSpec, agent *corev1.Container) {
	const volume, dir = "workpull-serve", "/var/run/workpull-serve"
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: volume, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
	containers := []*corev1.Container{agent}
	if agent.Image == "" {
		containers = append(containers, container(pod, podenv.WorkerContainer))
	}
	for _, c := range containers {
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volume, MountPath: dir})
		setEnv(c, []corev1.EnvVar{{Name: podenv.ServeFile, Value: dir + "/used"}, intEnv(podenv.ServePort, podenv.DefaultServePort)})
	}
}

// nameSecrets tells the container of the user's handler which of its variables come from Secrets, so that their values
// are masked in its errors. The names that envFrom sets are not known.
func nameSecrets(main *corev1.Container) {
	var names []string
	for _, e := range main.Env {
		if e.ValueFrom != nil && e.ValueFrom.SecretKeyRef != nil {
			names = append(names, e.Name)
		}
	}
	if names != nil && valueOf(main, mask.NamesVariable) == "" {
		setEnv(main, []corev1.EnvVar{{Name: mask.NamesVariable, Value: strings.Join(names, ",")}})
	}
}

// httpEnv returns the agent's settings for an HTTP handler.
func httpEnv(h *v1alpha1.HTTPHandler) []corev1.EnvVar {
	env := []corev1.EnvVar{intEnv(podenv.HandlerPort, h.Port), {Name: podenv.HandlerPath, Value: h.Path}}
	if h.KeepAlive {
		env = append(env, corev1.EnvVar{Name: podenv.HandlerKeepAlive, Value: "true"})
	}
	if h.ConfirmOnClose {
		env = append(env, corev1.EnvVar{Name: podenv.HandlerConfirmOnClose, Value: "true"})
	}
	if h.StopsOnClose {
		env = append(env, corev1.EnvVar{Name: podenv.HandlerStopsOnClose, Value: "true"})
	}
	if h.IgnoresCancellation {
		env = append(env, corev1.EnvVar{Name: podenv.HandlerIgnoresCancellation, Value: "true"})
	}
	if h.ReadyPath != "" {
		env = append(env, corev1.EnvVar{Name: podenv.HandlerReadyPath, Value: h.ReadyPath})
	}
	return slices.Concat(env, jsonEnv(podenv.HandlerUnavailableOn, h.UnavailableOn), jsonEnv(podenv.HandlerFailOn, h.FailOn), jsonEnv(podenv.HandlerHeaders, h.Headers))
}

// jsonEnv returns a variable with the value in JSON, or none for nil. It doubles each "$", so that the kubelet expands nothing.
func jsonEnv[T any](name string, value *T) []corev1.EnvVar {
	if value == nil {
		return nil
	}
	text, _ := json.Marshal(value) // it has only strings and numbers
	return []corev1.EnvVar{{Name: name, Value: strings.ReplaceAll(string(text), "$", "$$")}}
}

// addAgentBeside gives the agent a container of its own, and delays the SIGTERM of main until the agent has drained.
// The pointer main is not valid afterwards.
func addAgentBeside(pod *corev1.PodSpec, main *corev1.Container, env ...corev1.EnvVar) *corev1.Container {
	mountProgram(main)
	if main.Lifecycle == nil {
		main.Lifecycle = &corev1.Lifecycle{}
	}
	main.Lifecycle.PreStop = &corev1.LifecycleHandler{Exec: &corev1.ExecAction{Command: []string{installedProgram, podenv.DrainedCommand}}}
	// Process 1 ignores SIGTERM unless it handles the signal, and the pod would stay for its whole grace period.
	// With a shared namespace, process 1 is the pod's sandbox.
	if pod.ShareProcessNamespace == nil && !pod.HostPID {
		pod.ShareProcessNamespace = new(true)
	}
	if container(pod, podenv.AgentContainer) == nil {
		pod.Containers = append(pod.Containers, corev1.Container{Name: podenv.AgentContainer})
	}
	agent := container(pod, podenv.AgentContainer)
	completeAgent(agent, env)
	// A policy or quota that admits the agent admits an installer with the same settings.
	addInstaller(pod, agent.DeepCopy())
	return agent
}

// completeAgent fills the fields that the template leaves open.
func completeAgent(c *corev1.Container, env []corev1.EnvVar) {
	if c.Command == nil && c.Args == nil {
		c.Args = []string{podenv.AgentCommand}
	}
	setEnv(c, append(env, corev1.EnvVar{Name: podenv.HungFile, Value: agentDir + "/hung"}))
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: programVolume, MountPath: agentDir})
	// Without a request, busy handlers could starve the agent until its lease expires.
	// There is no limit, because the memory depends on the size of the jobs.
	if len(c.Resources.Requests)+len(c.Resources.Limits) == 0 {
		c.Resources.Requests = corev1.ResourceList{
			corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("32Mi"),
		}
	}
	defaultToReadOnlyRoot(c)
}

func defaultToReadOnlyRoot(c *corev1.Container) {
	if c.SecurityContext == nil {
		c.SecurityContext = &corev1.SecurityContext{}
	}
	if c.SecurityContext.ReadOnlyRootFilesystem == nil {
		c.SecurityContext.ReadOnlyRootFilesystem = new(true)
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
			selectLinux(&pod.Spec)
			if c.ImagePullPolicy == "" {
				c.ImagePullPolicy = image.PullPolicy
			}
		}
	}
}
