package children

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/internal/podenv"
)

func fromYAML[T any](t *testing.T, text string) (value T) {
	t.Helper()
	require.NoError(t, yaml.UnmarshalStrict([]byte(text), &value))
	return value
}

func TestInstallerOfAnExecHandlerHasTheWorkersResourcesButNoDevices(t *testing.T) {
	pod := execPod(func(pod *corev1.PodSpec) {
		pod.Containers[0].Resources = fromYAML[corev1.ResourceRequirements](t,
			"{requests: {cpu: 2, ephemeral-storage: 1Gi}, limits: {memory: 1Gi, example.com/gpu: 1, hugepages-2Mi: 2Mi}, claims: [{name: gpu}]}")
	})
	require.Equal(t, fromYAML[corev1.ResourceRequirements](t, "{requests: {cpu: 2, ephemeral-storage: 1Gi}, limits: {memory: 1Gi}}"),
		pod.InitContainers[0].Resources)
}

func TestInstallerOfAnExecHandlerHasTheWorkersUserButNoPrivileges(t *testing.T) {
	const (
		always   = "readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}"
		confined = "runAsUser: 7, runAsGroup: 8, runAsNonRoot: true, seLinuxOptions: {level: 's0:c1'}, " +
			"seccompProfile: {type: RuntimeDefault}, appArmorProfile: {type: Localhost, localhostProfile: jobs}"
	)
	for name, c := range map[string]struct{ worker, installer string }{
		"confined":     {confined, confined + ", " + always},
		"root":         {"runAsUser: 0, runAsGroup: 0, runAsNonRoot: false, readOnlyRootFilesystem: false", always},
		"privileged":   {"privileged: true, allowPrivilegeEscalation: true, procMount: Unmasked", always},
		"capabilities": {"capabilities: {add: [SYS_ADMIN]}", always},
		"unconfined":   {"seccompProfile: {type: Unconfined}, appArmorProfile: {type: Unconfined}", always},
	} {
		t.Run(name, func(t *testing.T) {
			pod := execPod(func(pod *corev1.PodSpec) {
				pod.Containers[0].SecurityContext = fromYAML[*corev1.SecurityContext](t, "{"+c.worker+"}")
			})
			require.Equal(t, fromYAML[*corev1.SecurityContext](t, "{"+c.installer+"}"), pod.InitContainers[0].SecurityContext)
		})
	}
}

func TestTemplateConfiguresTheInstaller(t *testing.T) {
	limits := corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("64Mi")}}
	for kind, podOf := range map[string]func(func(*corev1.PodSpec)) corev1.PodSpec{"http": handlerPod, "exec": execPod} {
		t.Run(kind, func(t *testing.T) {
			listing := func(c corev1.Container) corev1.Container {
				c.Name = podenv.InstallContainer
				pod := podOf(func(pod *corev1.PodSpec) {
					pod.InitContainers = []corev1.Container{c, {Name: "migrate", Image: "mine"}}
				})
				require.Len(t, pod.InitContainers, 2)
				return pod.InitContainers[0]
			}
			want := podOf(func(*corev1.PodSpec) {}).InitContainers[0]
			require.Equal(t, want, listing(corev1.Container{}))

			want.Resources = limits
			require.Equal(t, want, listing(corev1.Container{Resources: limits}))

			want.Image, want.ImagePullPolicy, want.SecurityContext.RunAsUser = "mirror", "", new(int64(7))
			require.Equal(t, want, listing(corev1.Container{Image: "mirror", Resources: limits, SecurityContext: &corev1.SecurityContext{RunAsUser: new(int64(7))}}))
		})
	}
}
