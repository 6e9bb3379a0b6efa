package children

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/apitest"
)

// The tests of the reconcilers cover a cluster with only IPv4.
func TestTheHeadlessServiceHasEveryFamilyOfTheCluster(t *testing.T) {
	for ranges, want := range map[string][]corev1.IPFamily{
		"fd00::/112,10.0.0.0/24": {corev1.IPv6Protocol, corev1.IPv4Protocol},
		"fd00::/112":             {corev1.IPv6Protocol},
	} {
		t.Run(ranges, func(t *testing.T) {
			if testing.Short() && len(want) == 1 {
				t.Skip("each cluster needs an API server of its own")
			}
			apitest.Need(t)
			environment := &envtest.Environment{}
			environment.ControlPlane.GetAPIServer().Configure().
				Set("service-cluster-ip-range", ranges).Set("advertise-address", "::1").Set("endpoint-reconciler-type", "none")
			stop, err := apitest.Launch(environment)
			require.NoError(t, err)
			defer func() { _ = stop() }()
			c, err := client.New(environment.Config, client.Options{})
			require.NoError(t, err)
			apply := func(child Child) *corev1.Service {
				t.Helper()
				answer, patch, err := child.Patch()
				require.NoError(t, err)
				require.NoError(t, c.Patch(t.Context(), answer, patch, client.FieldOwner(FieldOwner)))
				return answer.(*corev1.Service)
			}
			service := func(name string) Child {
				return ClusterService(producer(func(p *v1alpha1.Producer) { p.Namespace, p.Name = "default", name }))
			}

			first := service("upgraded") // as the first release made it
			first.Config.(*corev1ac.ServiceApplyConfiguration).Spec.IPFamilyPolicy = nil
			require.Equal(t, want[:1], apply(first).Spec.IPFamilies)

			for _, name := range []string{"new", "upgraded"} {
				live := apply(service(name))
				require.Equal(t, want, live.Spec.IPFamilies, name)
				wanted, owned, err := service(name).Fields(live)
				require.NoError(t, err)
				require.Equal(t, wanted, owned, "nothing is left to apply")
			}
		})
	}
}

func TestPodsAreToldAllTheirAddresses(t *testing.T) {
	require.Equal(t, "status.podIPs", env(WorkerPod(pool(), 0, "r").Spec.Containers[0])[podenv.PodIPs])
	require.Equal(t, "status.podIPs", env(ProducerTemplate(producer(), stock).Spec.Containers[0])[podenv.PodIPs])
}
