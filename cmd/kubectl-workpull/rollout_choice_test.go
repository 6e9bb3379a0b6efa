package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/workerpool"
	"github.com/workpull/operator/internal/testing/await"
)

// reconcilePool runs the operator's reconciler for one pool, until the returned function is called.
func (c cluster) reconcilePool(key types.NamespacedName) (api client.Client, stop func()) {
	kinds, config := runtime.NewScheme(), *c.config
	require.NoError(c, scheme.AddToScheme(kinds))
	require.NoError(c, v1alpha1.AddToScheme(kinds))
	config.QPS = -1
	api, err := client.New(&config, client.Options{Scheme: kinds})
	require.NoError(c, err)
	r := &workerpool.Reconciler{Client: api, Live: api, Recorder: &events.FakeRecorder{}, Clock: clock.RealClock{}}
	r.Init()
	ctx, cancel := context.WithCancel(c.Context())
	var running sync.WaitGroup
	running.Go(func() {
		wait.UntilWithContext(ctx, func(ctx context.Context) {
			_, _ = r.Reconcile(ctx, reconcile.Request{NamespacedName: key}) // the next one repeats what has failed
		}, 30*time.Millisecond)
	})
	return api, func() { cancel(); running.Wait() }
}

func (c cluster) checkUndoAndAccept() {
	c.namespace = "shop"
	key := types.NamespacedName{Namespace: c.namespace, Name: "releases"}
	api, stop := c.reconcilePool(key)
	defer stop()
	status := func() v1alpha1.WorkerPoolStatus {
		var pool v1alpha1.WorkerPool
		require.NoError(c, api.Get(c.Context(), key, &pool))
		return pool.Status
	}
	// apply does what a GitOps tool does, and returns the revision that the workers get.
	apply := func(image, metadata string) string {
		manifest := new(unstructured.Unstructured)
		require.NoError(c, yaml.Unmarshal(fmt.Appendf(nil, `{apiVersion: workpull.dev/v1alpha1, kind: WorkerPool, metadata: {name: releases, namespace: shop},
			spec: {producerRef: {name: none}, template: {metadata: {%s}, spec: {containers: [{name: worker, image: %s}]}}}}`, metadata, image), manifest))
		require.NoError(c, api.Apply(c.Context(), client.ApplyConfigurationFromUnstructured(manifest), client.FieldOwner("gitops")))
		await.True(c, "the operator has seen "+image, func() bool { return status().ObservedGeneration == manifest.GetGeneration() })
		return status().Template.Revision
	}
	do := func(code int, line string) string { return c.do(code, line+" -n shop") }
	const restarted = "annotations: {" + v1alpha1.AnnotationRestartedAt + ": now}"

	first := apply("one", "")
	require.Contains(c, do(1, "rollout undo pool/releases"), "keeps no earlier template")
	require.Contains(c, do(1, "rollout undo jobs"), "want pool/POOL")
	second := apply("two", "")
	require.Contains(c, do(0, "rollout accept pool/releases"), "uses revision "+second)
	require.Equal(c, second, status().LastGoodRevision)
	third := apply("two", restarted)

	for range 2 {
		require.Contains(c, do(0, "rollout undo pool/releases"), "uses revision "+first, "a restart is no release")
		require.Equal(c, first, apply("two", restarted), "the same manifest changes nothing")
		require.Equal(c, third, status().UndoneRevision)
	}
	require.Contains(c, do(1, "restart pool/releases"), "a restart would bring it back")
	require.Contains(c, do(1, "rollout accept pool/releases"), "rollout undo pool/releases --to-revision "+third)
	require.Contains(c, do(1, "rollout undo pool/releases --to-revision 7"), fmt.Sprintf("want one of 3 (%s), 2 (%s), 1 (%s)", third, second, first))
	require.Contains(c, do(0, "rollout undo pool/releases --to-revision "+third), "uses revision "+third)
	require.Empty(c, status().UndoneRevision)
	require.Contains(c, do(0, "rollout undo pool/releases --to-revision 1"), "uses revision "+first)

	fix := apply("three", "")
	require.NotEqual(c, first, fix)
	require.Empty(c, status().UndoneRevision)
	do(0, "rollout accept pool/releases")
	require.Contains(c, do(0, "rollout undo pool/releases"), "uses revision "+first, "the release that was undone stays away")
}
