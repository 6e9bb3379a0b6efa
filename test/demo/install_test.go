package main

import (
	"io"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/internal/testing/apitest"
)

func TestUsersObjectsAreLeftAlone(t *testing.T) {
	if testing.Short() {
		t.Skip("it installs the CRDs in an API server of its own: make test-long runs it")
	}
	ctx, m := t.Context(), testMachine(t, io.Discard)
	c, err := m.connectTo(apitest.Start(t))
	require.NoError(t, err)
	objects, err := m.manifests()
	require.NoError(t, err)
	copyOf := func(name string) object {
		return objects[slices.IndexFunc(objects, func(o object) bool { return title(o) == name })].DeepCopy()
	}
	require.NoError(t, c.checkUnused(ctx), "without CRDs")

	for how, makeUsers := range map[string]func(object){
		"no label":      func(o object) { o.SetLabels(nil) },
		"kubectl apply": func(o object) { o.SetAnnotations(map[string]string{corev1.LastAppliedConfigAnnotation: "{}"}) },
	} {
		role := copyOf("ClusterRole workpull-view")
		makeUsers(role)
		require.NoError(t, c.objects.Create(ctx, role), how)
		require.ErrorContains(t, c.checkFree(ctx, objects), "ClusterRole workpull-view exists and is not the demo's", how)
		require.NoError(t, c.remove(ctx, role), how)
		require.NoError(t, c.objects.Delete(ctx, role), "%s: it is still there", how)
	}

	for _, o := range objects {
		require.NoError(t, c.apply(ctx, o), title(o))
	}
	require.NoError(t, c.checkFree(ctx, objects), "a second run")
	require.ErrorContains(t, c.checkUnused(ctx), "namespace workpull-demo has Producer thumbnails")
	role := copyOf("ClusterRole workpull-view")
	require.NoError(t, c.remove(ctx, role))
	require.ErrorContains(t, c.objects.Get(ctx, client.ObjectKeyFromObject(role), role), "not found")

	operator := copyOf("Deployment workpull-operator")
	operator.SetNamespace("default")
	require.NoError(t, c.objects.Create(ctx, operator))
	require.ErrorContains(t, c.checkFree(ctx, objects), "already installed in namespace default")
}
