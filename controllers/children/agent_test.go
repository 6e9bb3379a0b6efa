package children

import (
	"path"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

func handlerPod(change func(*corev1.PodSpec)) corev1.PodSpec {
	return podWith(v1alpha1.Handler{HTTP: &v1alpha1.HTTPHandler{Port: 3000, Path: "/jobs"}}, change)
}

func execPod(change func(*corev1.PodSpec)) corev1.PodSpec {
	return podWith(v1alpha1.Handler{Exec: &v1alpha1.ExecHandler{Command: []string{"python3", "job.py"}}}, change)
}

func podWith(handler v1alpha1.Handler, change func(*corev1.PodSpec)) corev1.PodSpec {
	pod := WorkerPod(pool(func(w *v1alpha1.WorkerPool) {
		w.Spec.Worker.Concurrency = 8
		w.Spec.Worker.Handler = &handler
		w.Spec.Template.Spec = corev1.PodSpec{Containers: []corev1.Container{{Name: "worker", Image: "mine"}}}
		change(&w.Spec.Template.Spec)
	}), 0, "revision")
	SetAgentImage(pod, StockImage{Name: "stock", PullPolicy: corev1.PullNever})
	return pod.Spec
}

func TestAgentGetsASwitchOnlyIfItIsOn(t *testing.T) {
	for name, handler := range map[string]*v1alpha1.HTTPHandler{
		podenv.HandlerKeepAlive: {KeepAlive: true}, podenv.HandlerIgnoresCancellation: {IgnoresCancellation: true},
		podenv.HandlerStopsOnClose: {StopsOnClose: true},
	} {
		require.NotContains(t, env(handlerPod(func(*corev1.PodSpec) {}).Containers[1]), name)
		pod := podWith(v1alpha1.Handler{HTTP: handler}, func(*corev1.PodSpec) {})
		require.Equal(t, "true", env(pod.Containers[1])[name])
	}
}

func TestAgentGetsTheSettingsOfAWorker(t *testing.T) {
	pod := handlerPod(func(*corev1.PodSpec) {})
	handler, agent, install := pod.Containers[0], pod.Containers[1], pod.InitContainers[0]

	serve := corev1.VolumeMount{Name: pod.Volumes[1].Name, MountPath: path.Dir(env(agent)[podenv.ServeFile])}
	require.Equal(t, map[string]string{
		"PORT": "3000", podenv.Concurrency: "8", podenv.ServeFile: env(agent)[podenv.ServeFile], podenv.ServePort: "8082",
	}, env(handler))
	require.Empty(t, handler.Ports)
	require.Equal(t, []*corev1.Probe{nil, nil, nil}, []*corev1.Probe{handler.StartupProbe, handler.ReadinessProbe, handler.LivenessProbe})
	require.Equal(t, []string{"/var/run/workpull/workpull", "drained"}, handler.Lifecycle.PreStop.Exec.Command)
	require.Equal(t, []corev1.VolumeMount{{Name: pod.Volumes[0].Name, MountPath: "/var/run/workpull", ReadOnly: true}, serve}, handler.VolumeMounts)
	require.True(t, *pod.ShareProcessNamespace)

	require.Equal(t, []string{"worker"}, agent.Args)
	require.Subset(t, env(agent), map[string]string{podenv.HandlerPort: "3000", podenv.HandlerPath: "/jobs", podenv.Concurrency: "8", podenv.DrainTimeout: "1h0m0s"})
	require.Equal(t, []corev1.VolumeMount{{Name: pod.Volumes[0].Name, MountPath: path.Dir(env(agent)[podenv.HungFile])}, serve}, agent.VolumeMounts,
		"the record of a hung handler must outlast the agent's container")
	require.NotNil(t, agent.ReadinessProbe)
	require.Nil(t, agent.Lifecycle, "the agent must get SIGTERM first")
	require.Equal(t, []string{"install", "/var/run/workpull"}, install.Args)
	for _, c := range []corev1.Container{agent, install} {
		require.Equal(t, "stock Never", c.Image+" "+string(c.ImagePullPolicy), c.Name)
		require.Equal(t, "50m", c.Resources.Requests.Cpu().String(), c.Name)
		require.True(t, *c.SecurityContext.ReadOnlyRootFilesystem, c.Name)
		require.False(t, *c.SecurityContext.AllowPrivilegeEscalation, c.Name)
	}
}

func TestTemplateConfiguresTheAgent(t *testing.T) {
	limits := corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")}}
	postStart := &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: 1}}
	pod := handlerPod(func(pod *corev1.PodSpec) {
		pod.ShareProcessNamespace = new(false)
		pod.Containers[0].Env = []corev1.EnvVar{{Name: "PORT", Value: "4000"}}
		pod.Containers[0].Lifecycle = &corev1.Lifecycle{PostStart: postStart}
		pod.Containers = append(pod.Containers, corev1.Container{
			Name: v1alpha1.AgentContainer, Image: "mirror", Resources: limits, Env: []corev1.EnvVar{{Name: "WORKPULL_LOG_LEVEL", Value: "debug"}},
		})
	})
	require.Len(t, pod.Containers, 2)
	require.False(t, *pod.ShareProcessNamespace)
	require.Equal(t, "4000", env(pod.Containers[0])["PORT"])
	require.NotContains(t, env(pod.Containers[0]), podenv.ServeFile, "the template's agent may know only PORT")
	require.Equal(t, postStart, pod.Containers[0].Lifecycle.PostStart)
	require.Equal(t, "debug", env(pod.Containers[1])["WORKPULL_LOG_LEVEL"])
	for _, c := range []corev1.Container{pod.Containers[1], pod.InitContainers[0]} {
		require.Equal(t, "mirror", c.Image, c.Name)
		require.Equal(t, limits, c.Resources, c.Name)
	}
}

// The API server refuses a pod that has both.
func TestHostPIDIsNotCombinedWithASharedNamespace(t *testing.T) {
	require.Nil(t, handlerPod(func(pod *corev1.PodSpec) { pod.HostPID = true }).ShareProcessNamespace)
}

func TestPullHandlerDiffersFromHTTPOnlyInItsVariablesAndTheFolderOfServe(t *testing.T) {
	pull, http := podWith(v1alpha1.Handler{Pull: &v1alpha1.PullHandler{}}, func(*corev1.PodSpec) {}), handlerPod(func(*corev1.PodSpec) {})
	require.Equal(t, map[string]string{podenv.AgentURL: "http://127.0.0.1:8082", podenv.Concurrency: "8"}, env(pull.Containers[0]))

	want := env(http.Containers[1])
	delete(want, podenv.HandlerPort)
	delete(want, podenv.HandlerPath)
	delete(want, podenv.ServeFile)
	delete(want, podenv.ServePort)
	want[podenv.Handler], want[podenv.PullPort] = "pull", "8082"
	require.Equal(t, want, env(pull.Containers[1]))

	for i := range pull.Containers {
		pull.Containers[i].Env = http.Containers[i].Env
		http.Containers[i].VolumeMounts = http.Containers[i].VolumeMounts[:1]
	}
	http.Volumes = http.Volumes[:1]
	require.Equal(t, http, pull)
}

func TestExecHandlerIsAGoWorkerWithAnotherCommand(t *testing.T) {
	pod := execPod(func(*corev1.PodSpec) {})
	want := WorkerPod(pool(func(w *v1alpha1.WorkerPool) {
		w.Spec.Worker.Concurrency = 8
		w.Spec.Template.Spec = corev1.PodSpec{Containers: []corev1.Container{{
			Name: "worker", Image: "mine",
			Command: []string{"/var/run/workpull/workpull", "worker", "--"}, Args: []string{"python3", "job.py"},
			VolumeMounts: []corev1.VolumeMount{{Name: pod.Volumes[0].Name, MountPath: "/var/run/workpull", ReadOnly: true}},
		}}}
	}), 0, "revision").Spec
	require.Equal(t, want.Containers, pod.Containers)
	require.Nil(t, pod.ShareProcessNamespace, "the agent must be process 1")

	install := pod.InitContainers[0]
	require.Equal(t, "stock Never", install.Image+" "+string(install.ImagePullPolicy))
	require.Equal(t, []string{"install", "/var/run/workpull"}, install.Args)
	require.Zero(t, install.Resources, "a BestEffort pod stays one")
	require.Equal(t, handlerPod(func(*corev1.PodSpec) {}).InitContainers[0].SecurityContext, install.SecurityContext)
}
