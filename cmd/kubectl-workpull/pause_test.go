package main

import (
	"fmt"
	"io"
	"sync"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// checkPause pauses a pool that is applied as Helm 4 does it.
func (c cluster) checkPause() {
	const ours = "workpull.dev/v1alpha1"
	pool := &unstructured.Unstructured{Object: map[string]any{"apiVersion": ours, "kind": "WorkerPool", "metadata": map[string]any{"name": "charted", "namespace": c.namespace}}}
	upgrade := func(fields string) (suspended bool) {
		c.Helper()
		manifest := fmt.Appendf(nil, `{apiVersion: %s, kind: WorkerPool, metadata: {name: charted}, spec: {%s producerRef: {name: jobs},
			template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: never}}, spec: {containers: [{name: worker, image: x}]}}}}`, ours, fields)
		require.NoError(c, c.api.Patch(c.Context(), pool, client.RawPatch(types.ApplyPatchType, manifest), client.FieldOwner("helm")))
		suspended, _, _ = unstructured.NestedBool(pool.Object, "spec", "suspend")
		return suspended
	}
	report := func(status string) { c.put(ours, "WorkerPool", "charted", "status: {"+status+"}") }

	upgrade("suspend: false,")
	report("observedGeneration: 1, readyReplicas: 2")
	out := c.do(1, "pause pool/charted --timeout 1ms")
	require.Contains(c, out, "the next apply by helm undoes this")
	require.Contains(c, out, "is not paused yet, although the change was stored: the operator has not seen")
	require.NotContains(c, out, "pool/charted paused")
	report("observedGeneration: 2, retiringReplicas: 1")
	require.Contains(c, c.do(1, "pause pool/charted --timeout 1ms"), "1 worker can still get jobs")
	report("retiringReplicas: 2")
	require.Equal(c, "pool/charted unchanged\n", c.do(0, "pause pool/charted"))
	require.False(c, upgrade("suspend: false,"), "the manifest decides")

	require.Contains(c, c.do(0, "pause pool/charted --wait=false"), "pool/charted paused\n")
	require.True(c, upgrade(""), "a manifest without the field keeps the pause")
	require.Contains(c, c.do(1, "resume pool/charted --timeout 1ms"), "is not resumed yet")
	require.False(c, upgrade("suspend: false,"))

	require.Contains(c, c.do(0, "restart pool/charted"), "the operator has not seen the restart")
	upgrade("")
}

// checkLanePause pauses lanes of a Producer that is applied as Helm 4 does it.
func (c cluster) checkLanePause() {
	const ours = "workpull.dev/v1alpha1"
	producer := &unstructured.Unstructured{Object: map[string]any{"apiVersion": ours, "kind": "Producer", "metadata": map[string]any{"name": "docs", "namespace": c.namespace}}}
	upgrade := func(fields string) (paused []string) {
		c.Helper()
		manifest := fmt.Appendf(nil, `{apiVersion: %s, kind: Producer, metadata: {name: docs}, spec: {%s lanes: [{name: a}, {name: b}, {name: c}]}}`, ours, fields)
		require.NoError(c, c.api.Patch(c.Context(), producer, client.RawPatch(types.ApplyPatchType, manifest), client.FieldOwner("helm")))
		paused, _, _ = unstructured.NestedStringSlice(producer.Object, "spec", "pausedLanes")
		return paused
	}
	upgrade("pausedLanes: [gone],")
	require.Contains(c, c.do(1, "pause docs --lane d"), `there is no lane "d" in Producer docs; it has a, b, c, default`)
	require.Regexp(c, "the next apply by helm undoes this.*\nlane gone resumed\n$", c.do(0, "resume docs --lane gone --wait=false"))

	lanes := []string{"a", "b", "c", "default"}
	var commands sync.WaitGroup
	for _, lane := range lanes {
		commands.Go(func() {
			assert.Zero(c, run(c.Context(), []string{"pause", "docs", "--lane", lane, "--wait=false", "--kubeconfig", c.kubeconfig}, nil, io.Discard, io.Discard))
		})
	}
	commands.Wait()
	require.ElementsMatch(c, lanes, upgrade(""), "no command undoes another, and a manifest without the field keeps the pauses")
	require.Contains(c, c.do(1, "pause docs --lane a --timeout 1ms"), "the lane a is not paused yet, although the change was stored")
	c.do(0, "resume docs --lane a --lane b --lane c --lane default --wait=false")
	upgrade("")
	require.NotContains(c, producer.Object["spec"], "pausedLanes")
}
