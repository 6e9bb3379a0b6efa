package children_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

func TestOnlyTheContainerThatConnectsGetsTheWorkersKeys(t *testing.T) {
	for handler, want := range map[*v1alpha1.Handler]string{
		nil:                             v1alpha1.WorkerContainer,
		{Exec: &v1alpha1.ExecHandler{}}: v1alpha1.WorkerContainer,
		{HTTP: &v1alpha1.HTTPHandler{}}: v1alpha1.AgentContainer,
		{Pull: &v1alpha1.PullHandler{}}: v1alpha1.AgentContainer,
	} {
		pool := &v1alpha1.WorkerPool{}
		pool.Spec.ProducerRef.Name, pool.Spec.Worker.Handler = "jobs", handler
		pool.Spec.Template.Spec.Containers = []corev1.Container{{Name: "sidecar"}, {Name: v1alpha1.WorkerContainer}}
		pool.SetDefaults()
		pod := children.WorkerPod(pool, 0, "a")
		require.Equal(t, v1alpha1.TransportPlain, children.TransportOf(&pod.Spec))
		children.MountWorkerKeys(pool, pod)
		require.Equal(t, v1alpha1.TransportMutualTLS, children.TransportOf(&pod.Spec))

		volume := pod.Spec.Volumes[len(pod.Spec.Volumes)-1]
		require.Equal(t, []corev1.KeyToPath{{Key: "jobs.worker", Path: "identity.pem"}, {Key: "jobs.trust", Path: "ca.pem"}}, volume.Secret.Items)
		for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
			mounts := slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == volume.Name })
			require.Equal(t, c.Name == want, mounts, c.Name)
		}
	}
}
