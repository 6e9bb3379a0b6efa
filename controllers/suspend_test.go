package controllers_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

func suspend(t *testing.T, pool *v1alpha1.WorkerPool, on bool) {
	t.Helper()
	patch := fmt.Appendf(nil, `{"spec":{"suspend":%t}}`, on)
	require.NoError(t, api.Patch(t.Context(), pool, client.RawPatch(types.MergePatchType, patch)))
}

// A suspended pool without autoscaling keeps its spec.replicas, and has as many workers again afterwards.
func TestSuspendedPoolLetsItsWorkersFinish(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, pods := held(t, ns, 1, 0, 1)
	suspend(t, pool, true)
	waitForPods(t, ns, "pool", "pool-0", "pool-1!", "pool-2")
	retired(t, producer, pods["pool-0"], pods["pool-1"], pods["pool-2"])
	waitForCondition(t, pool, "Ready", "True Suspended")
	producer.Leave(string(pods["pool-1"].UID))
	end(t, pods["pool-1"])
	producer.Hold(string(pods["pool-2"].UID), 0)
	waitForPods(t, ns, "pool", "pool-0", "pool-2!")
	quiet(t, o)
	require.Equal(t, int64(2), o.podDeletes.Load())
	require.Equal(t, "The pool is suspended. 1 worker will be removed when it finishes its jobs.",
		waitForCondition(t, pool, "Progressing", "True Scaling"))

	suspend(t, pool, false) // pool-0 is still busy
	retired(t, producer, pods["pool-2"])
	waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2!", "pool-3")
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
	require.Equal(t, int32(3), *pool.Spec.Replicas)
}

// The jobs of a suspended pool with autoscaling wait. When it goes on, they get workers.
func TestSuspendedPoolWithAutoscaling(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, pods := staffed(t, o, ns, 2)
	suspend(t, pool, true)
	waitForDecision(t, o, pool, 0, "Suspended")
	producer.Wait(2)
	for _, pod := range pods {
		producer.Hold(string(pod.UID), 0)
	}
	waitForPods(t, ns, "pool", "pool-0!", "pool-1!")
	for _, pod := range pods {
		producer.Leave(string(pod.UID))
		end(t, pod)
	}
	waitForCondition(t, pool, "Progressing", "False Stable")
	quiet(t, o)
	require.Equal(t, int64(2), o.podCreates.Load())

	suspend(t, pool, false)
	waitForDecision(t, o, pool, 2, "")
	waitForPods(t, ns, "pool", "pool-0", "pool-1")
}

// A schedule replaces the bounds of the pool while it applies.
func TestPoolFollowsItsSchedule(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	working(t, ns)
	pool := autoscaled(ns, 0, 5)
	pool.Spec.Autoscaling.Schedules = []v1alpha1.ScalingSchedule{
		{Name: "always", Start: "0 0 * * *", End: "0 0 * * *", MinReplicas: ptr.To[int32](2)},
	}
	create(t, newProducer(ns, "jobs"), pool)
	waitForDecision(t, o, pool, 2, "ScheduleMin")
	require.Equal(t, "No jobs are waiting or running. Schedule always sets minReplicas to 2.", pool.Status.LastDecision.Message)

	// The API server does not notice that there is no such day. The pool works without this schedule.
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling.Schedules[0].End = "0 0 31 2 *" })
	require.Contains(t, waitForCondition(t, pool, "Ready", "False InvalidSchedule"), `schedule always: end: "0 0 31 2 *" never occurs`)
	waitForDecision(t, o, pool, 0, "")
	eventually(t, "both to leave", func(c *complaints) {
		for _, pod := range podsOf(t.Context(), c, ns, "pool") {
			assert.NotNil(c, pod.DeletionTimestamp, pod.Name)
		}
	})
}
