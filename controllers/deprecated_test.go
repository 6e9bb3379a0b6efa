package controllers_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/apply"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/podstate"
)

//nolint:staticcheck // programs for the first release call these deprecated functions
func TestFunctionsOfTheFirstReleaseStillWork(t *testing.T) {
	t.Parallel()
	ns, ctx := namespace(t), t.Context()
	p := onVolume(newProducer(ns, "jobs"), "1Gi")
	create(t, p)
	p.SetDefaults()
	observe := func(image string) apply.Observed {
		child, err := children.Workload(p, children.StockImage{Name: image})
		require.NoError(t, err)
		observed, err := apply.Observe(ctx, api, api, p, child)
		require.NoError(t, err)
		return observed
	}
	require.NoError(t, apply.Apply(ctx, api, observe("old")))
	for image, want := range map[string]bool{"old": true, "new": false} {
		observed := observe(image)
		upToDate, err := observed.UpToDate(observed.Live)
		require.NoError(t, err)
		require.Equal(t, want, upToDate, image)
		require.Equal(t, want, observed.Current, image)
	}
	live := observe("old").Live.(*appsv1.StatefulSet)
	require.True(t, children.ClaimIsOf(live, p))
	require.False(t, children.ClaimIsOf(live, onVolume(newProducer(ns, "jobs"), "2Gi")))

	require.NoError(t, apply.Status(ctx, api, p, v1alpha1.ProducerKind, &v1alpha1.ProducerStatus{ObservedGeneration: 7}))
	read(t, ns, "jobs", p)
	require.EqualValues(t, 7, p.Status.ObservedGeneration)

	pod := &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
		{Name: "shipper"}, {Name: "worker", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}},
	}}}
	require.Equal(t, "worker", podstate.WaitingFor(pod, "ErrImagePull"))
	require.Empty(t, podstate.WaitingFor(pod, "CrashLoopBackOff"))
}
