package controllers_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
)

// laterStatus is that of a later release, of which the CRDs are not installed yet.
type laterStatus struct {
	v1alpha1.WorkerPoolStatus `json:",inline"`

	Newer  int32 `json:"newer"`
	Newest int32 `json:"newest"`
}

func TestStatusIsWrittenWithoutFieldsThatTheInstalledCRDLacks(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	pool := newPool(ns, "pool", "jobs", 2)
	create(t, pool)
	writes := 0
	counting := interceptor.NewClient(api, interceptor.Funcs{
		SubResourceApply: func(ctx context.Context, c client.Client, sub string, object runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
			writes++
			return c.SubResource(sub).Apply(ctx, object, opts...)
		},
	})
	var answers apply.Answers
	now := time.Now()
	write := func(status laterStatus) int {
		writes = 0
		require.NoError(t, answers.Status(t.Context(), counting, pool, v1alpha1.WorkerPoolKind, &pool.Status, &status, now))
		require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
		return writes
	}

	status := func(ready, newer int32) laterStatus {
		return laterStatus{v1alpha1.WorkerPoolStatus{ObservedGeneration: 1, ReadyReplicas: ready}, newer, newer}
	}
	require.Equal(t, 3, write(status(1, 1)), "each of the two fields is refused once")
	require.Equal(t, int32(1), pool.Status.ReadyReplicas)
	require.Zero(t, write(status(1, 2)), "the CRD has nothing that is new")
	require.Equal(t, 1, write(status(2, 2)))
	require.Equal(t, int32(2), pool.Status.ReadyReplicas)
	now = now.Add(time.Minute)
	require.Equal(t, 3, write(status(2, 3)), "the CRD may have been upgraded")
	require.Zero(t, write(status(2, 4)))
}

// A webhook that hangs can hold a reconcile for longer than the operator waits for its cache.
func TestWaitForTheCacheOutlastsASlowReconcile(t *testing.T) {
	t.Parallel()
	stale := newPool(namespace(t), "pool", "jobs", 2)
	create(t, stale)
	var answers apply.Answers
	began := time.Now()
	status := v1alpha1.WorkerPoolStatus{ObservedGeneration: 1}
	require.NoError(t, answers.Status(t.Context(), api, stale, v1alpha1.WorkerPoolKind, &stale.Status, &status, began))

	ended := began.Add(30 * time.Second)
	require.Equal(t, 10*time.Second, answers.Behind(stale, ended))
	require.Equal(t, time.Second, answers.Behind(stale, ended.Add(9*time.Second)))
	var current v1alpha1.WorkerPool
	read(t, stale.Namespace, stale.Name, &current)
	require.Zero(t, answers.Behind(&current, ended.Add(9*time.Second)), "the cache has caught up")
	require.Zero(t, answers.Behind(stale, ended.Add(10*time.Second)), "etcd may have been restored")
}
