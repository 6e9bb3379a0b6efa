package controllers_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// spec.replicas is right also after a write has failed: a pool that loses its autoscaling goes by it.
func TestReplicasAreWrittenAfterAnError(t *testing.T) {
	t.Parallel()
	for _, write := range []string{"create pod", "patch scale"} {
		t.Run(write, func(t *testing.T) {
			t.Parallel()
			ns := namespace(t)
			o, _ := operator(t, ns)
			producer := working(t, ns)
			pool := autoscaled(ns, 0, 5)
			create(t, newProducer(ns, "jobs"), pool)
			waitForDecision(t, o, pool, 0, "")
			o.fail(write)
			producer.Wait(2)
			pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
			producer.Take(string(pods["pool-0"].UID))
			producer.Take(string(pods["pool-1"].UID))
			makeReady(t, pods, "pool-0", "pool-1")
			waitForDecision(t, o, pool, 2, "")
			change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling = nil })
			quiet(t, o)
			require.Zero(t, o.podDeletes.Load())
		})
	}
}

// A pool that is being deleted does no jobs, and what it knew of its Producer is old. Another pool of
// the same Producer goes on.
func TestPoolGrowsWhileAnotherIsDeleted(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	producer := working(t, ns)
	old, pool := newPool(ns, "old", "jobs", 1), autoscaled(ns, 0, 5)
	create(t, newProducer(ns, "jobs"), old, pool)
	pods := waitForPods(t, ns, "old", "old-0")
	producer.Hold(string(pods["old-0"].UID), 0)
	makeReady(t, pods, "old-0")
	waitForDecision(t, o, pool, 0, "")
	require.NoError(t, api.Delete(t.Context(), newProducer(ns, "jobs")))
	waitForDecision(t, o, pool, 0, "ProducerNotFound")
	quiet(t, o)

	require.NoError(t, api.Delete(t.Context(), old, client.PropagationPolicy(metav1.DeletePropagationForeground)))
	create(t, newProducer(ns, "jobs"))
	producer.Wait(1)
	waitForPods(t, ns, "pool", "pool-0")
}

// No job needs a surplus worker, so it is not replaced when somebody deletes it.
func TestSurplusWorkerIsNotReplaced(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, pods := staffed(t, o, ns, 2)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling.IdleTimeoutSeconds = ptr.To[int32](3600) })
	quiet(t, o)
	producer.Hold(string(pods["pool-0"].UID), 0)
	producer.Hold(string(pods["pool-1"].UID), 0)
	waitForDecision(t, o, pool, 2, "IdleTime")
	require.NoError(t, api.Delete(t.Context(), pods["pool-1"]))
	producer.Leave(string(pods["pool-1"].UID))
	waitForDecision(t, o, pool, 1, "IdleTime")
	quiet(t, o)
	require.Equal(t, int64(2), o.podCreates.Load())
}

// A pod that the operator before this one retired is replaced when more workers are wanted again.
func TestPodThatTheLastOperatorRetiredIsReplaced(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operator(t, ns)
	pool, producer, _ := staffed(t, o, ns, 2)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling.MaxReplicas = 1 })
	waitForDecision(t, o, pool, 1, "MaxReplicas")
	leaves := retiredOne(t, producer)
	stop()
	next, _ := operator(t, ns)
	quiet(t, next)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling, w.Spec.Replicas = nil, ptr.To[int32](2) })
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2")
	producer.Hold(string(pods["pool-2"].UID), 0)
	makeReady(t, pods, "pool-2")
	quiet(t, next)
	require.Zero(t, o.podDeletes.Load()+next.podDeletes.Load())
	producer.Hold(leaves, 0)
	onlyDeleted(t, ns, leaves)
}

// The workers of a deleted pool still drain when a pool of the same name is created.
func TestDrainingPodOfAnEarlierPoolIsNoConflict(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool := newPool(ns, "pool", "jobs", 1)
	draining := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "pool-0"}, Spec: *pool.Spec.Template.Spec.DeepCopy()}
	draining.Spec.NodeName = "without-kubelet"
	create(t, draining)
	require.NoError(t, api.Delete(t.Context(), draining))
	create(t, newProducer(ns, "jobs"), pool)
	waitForPods(t, ns, "pool", "pool-1")
	quiet(t, o)
	require.Empty(t, eventsOf(t, t, pool, v1alpha1.ReasonNameConflict))
}
