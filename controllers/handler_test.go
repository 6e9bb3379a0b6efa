package controllers_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

func httpHandler(port int32) *v1alpha1.Handler {
	return &v1alpha1.Handler{HTTP: &v1alpha1.HTTPHandler{Port: port}}
}

func execHandler(command ...string) *v1alpha1.Handler {
	return &v1alpha1.Handler{Exec: &v1alpha1.ExecHandler{Command: command}}
}

// The API server accepts the pods of each kind, and gives them the QoS class that the template asks for.
func TestExecAndPullHandlersGetPods(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operatorOf(t, ns, "example.com/workpull:1")
	held(t, ns, 1)
	const limits = "resources: {limits: {cpu: 1, memory: 64Mi}}"
	for name, c := range map[string]struct{ handler, pod string }{
		"exec":   {"exec: {command: [job]}", "containers: [{name: worker, image: x, command: null, args: [], " + limits + "}, {name: proxy, image: x, args: [a], " + limits + "}]"},
		"listed": {"exec: {command: [job]}", "containers: [{name: worker, image: x, " + limits + "}], initContainers: [{name: workpull-install, " + limits + "}]"},
		"pull":   {"pull: {}", "containers: [{name: worker, image: x, args: [a], " + limits + "}, {name: workpull-agent, " + limits + "}]"},
	} {
		create(t, manifest(t, ns, poolHead+"metadata: {name: "+name+"}\n"+
			"spec: {producerRef: {name: jobs}, worker: {handler: {"+c.handler+"}}, template: {spec: {"+c.pod+"}}}"))
		pod := waitForPods(t, ns, name, name+"-0")[name+"-0"]
		require.Len(t, pod.Spec.InitContainers, 1, name)
		require.Equal(t, "example.com/workpull:1", pod.Spec.InitContainers[0].Image, name)
		require.Equal(t, corev1.PodQOSGuaranteed, pod.Status.QOSClass, name)
	}
}

func TestHandlerReplacesPodsAndANewStockImageDoesNot(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operatorOf(t, ns, "example.com/workpull:1")
	pool, _, old := held(t, ns, 1)
	require.Len(t, old["pool-0"].Spec.Containers, 1)
	var revisions appsv1.ControllerRevisionList
	require.NoError(t, api.List(t.Context(), &revisions, client.InNamespace(ns)))
	require.NotContains(t, string(revisions.Items[0].Data.Raw), "handler", "a pool without a handler keeps its revision")

	// A paused pool keeps its handler, as it keeps its template.
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Paused, w.Spec.Worker.Handler = true, httpHandler(0) })
	scale(t, pool, 2)
	require.Len(t, waitForPods(t, ns, "pool", "pool-0", "pool-1")["pool-1"].Spec.Containers, 1)

	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Paused = false })
	require.Equal(t, &v1alpha1.HTTPHandler{Port: 8080, Path: "/"}, pool.Spec.Worker.Handler.HTTP)
	eventually(t, "a pod with an agent is created", func(c *complaints) {
		for _, pod := range podsOf(t.Context(), c, ns, "pool") {
			if spec := pod.Spec; len(spec.Containers) == 2 &&
				spec.Containers[1].Image == "example.com/workpull:1" && spec.InitContainers[0].Image == "example.com/workpull:1" {
				return
			}
		}
		c.Errorf("no pod has an agent with the stock image")
	})
	quiet(t, o)
	stop()

	o, _ = operatorOf(t, ns, "example.com/workpull:2")
	quiet(t, o)
	require.Zero(t, o.podCreates.Load())
}
