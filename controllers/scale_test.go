package controllers_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/runtime/control/controltest"
)

// scale sets the number of workers as kubectl scale and a HorizontalPodAutoscaler do.
func scale(t *testing.T, pool *v1alpha1.WorkerPool, to int32) {
	t.Helper()
	require.NoError(t, api.SubResource("scale").Update(t.Context(), pool,
		client.WithSubResourceBody(&autoscalingv1.Scale{
			ObjectMeta: metav1.ObjectMeta{Name: pool.Name, Namespace: pool.Namespace},
			Spec:       autoscalingv1.ScaleSpec{Replicas: to},
		})))
}

// held makes a pool without autoscaling, whose workers have so many jobs.
func held(t *testing.T, ns string, jobs ...int) (*v1alpha1.WorkerPool, *controltest.Producer, map[string]*corev1.Pod) {
	t.Helper()
	producer := working(t, ns)
	pool := poolWithPods(t, ns, int32(len(jobs)))
	pods := podsOf(t.Context(), t, ns, "pool")
	for _, pod := range pods {
		producer.Hold(string(pod.UID), jobs[pod.Name[len(pod.Name)-1]-'0'])
	}
	return pool, producer, pods
}

// S3: a scale-down deletes idle workers first, and busy ones when they have finished. S17: the operator does not
// write spec.replicas.
func TestScaleDownNeverStopsABusyWorker(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, pods := held(t, ns, 0, 1, 1, 1) // the newest are busy
	scale(t, pool, 3)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1", "pool-2", "pool-3")
	producer.Leave(string(pods["pool-0"].UID))
	end(t, pods["pool-0"])

	scale(t, pool, 1)
	eventually(t, "two that finish", func(c *complaints) {
		o.pass(countInterval)
		assert.Len(c, producer.Retired(), 2)
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
		assert.Equal(c, int32(2), pool.Status.RetiringReplicas)
		assert.Equal(c, int32(1), pool.Status.Replicas, "S18")
	})
	require.Equal(t, "spec.replicas is 1. 2 surplus workers will be removed when they finish their jobs.",
		waitForCondition(t, pool, "Progressing", "True Scaling"))
	quiet(t, o)
	require.Equal(t, int64(1), o.podDeletes.Load())

	scale(t, pool, 2)
	leaves := retiredOne(t, producer)
	producer.Hold(leaves, 0)
	onlyDeleted(t, ns, leaves)
	quiet(t, o)
	require.Equal(t, int64(4), o.podCreates.Load())
	require.Equal(t, int64(2), o.podDeletes.Load())
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
	require.Equal(t, int32(2), *pool.Spec.Replicas, "S17")
}

func TestPoolScalesThroughTheScaleSubresource(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	pool, producer, _ := held(t, ns, 0, 0)
	scale(t, pool, 4)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2", "pool-3")
	makeReady(t, pods, "pool-2") // pool-3 stays unscheduled
	producer.Hold(string(pods["pool-2"].UID), 1)

	var seen autoscalingv1.Scale
	require.NoError(t, api.SubResource("scale").Get(t.Context(), pool, &seen))
	require.Equal(t, "app.kubernetes.io/component=worker,workpull.dev/pool=pool", seen.Status.Selector)

	scale(t, pool, 3)
	waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2")
	scale(t, pool, 0)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1!", "pool-2")
	producer.Hold(string(pods["pool-2"].UID), 0)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1!", "pool-2!")
	for name, pod := range pods {
		if name != "pool-3" {
			producer.Leave(string(pod.UID))
			end(t, pod)
		}
	}
	waitForCondition(t, pool, "Available", "True ScaledToZero")
	waitForCondition(t, pool, "Progressing", "False Stable")
}

// S5: surplus workers stay while the producer does not answer, because they may be busy.
func TestScaleDownWaitsForASilentProducer(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, _ := held(t, ns, 1, 0)
	waitForActivity(t, o, pool, "1 busy, 1 idle")
	quiet(t, o) // a pending write would delay that of the silence
	asked := producer.Asked()
	eventually(t, "the operator to hear of the producer, by a clock that stands still", func(c *complaints) {
		assert.Greater(c, producer.Asked(), asked+1)
	})
	producer.Fail(errors.New("the queue is loading"))
	o.pass(countInterval)
	eventually(t, "the operator to notice", func(c *complaints) { // before, the idle worker could be confirmed
		reconcileAll(t, o)
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
		assert.Nil(c, pool.Status.BusyReplicas)
	})
	scale(t, pool, 1)
	waitForCondition(t, pool, "Progressing", "True Scaling")
	o.pass(scaling.KeptWhileSilent / 2)
	eventually(t, "a condition that says why", func(c *complaints) {
		o.pass(countInterval)
		reconcileAll(t, o)
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
		assert.Contains(c, meta.FindStatusCondition(pool.Status.Conditions, v1alpha1.ConditionProgressing).Message, "No workers will be removed until it responds")
	})
	require.Zero(t, o.podDeletes.Load())

	producer.Fail(nil)
	eventually(t, "the end of the idle worker", func(c *complaints) {
		o.pass(countInterval)
		reconcileAll(t, o)
		pods := podsOf(t.Context(), c, ns, "pool")
		assert.Nil(c, pods["pool-0"].DeletionTimestamp)
		assert.Equal(c, new(int64(35)), pods["pool-1"].DeletionGracePeriodSeconds, "it has no job")
	})
}

// S6: a pool that shrinks leaves the other pool of its Producer alone.
func TestScaleDownTakesNoWorkerOfAnotherPool(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, _ := held(t, ns, 1, 1)
	create(t, newPool(ns, "other", "jobs", 2))
	others := waitForPods(t, ns, "other", "other-0", "other-1")
	for _, pod := range others {
		producer.Hold(string(pod.UID), 0)
	}
	makeReady(t, others, "other-0", "other-1")
	scale(t, pool, 0)
	eventually(t, "two that finish", func(c *complaints) { assert.Len(c, producer.Retired(), 2) })
	quiet(t, o)
	waitForPods(t, ns, "other", "other-0", "other-1")
	for _, pod := range others {
		require.NotContains(t, producer.Retired(), string(pod.UID))
	}
	require.Zero(t, o.podDeletes.Load())
}

// S25: the next operator goes on with a scale-down, and deletes nobody twice.
func TestNextOperatorGoesOnWithAScaleDown(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operator(t, ns)
	pool, producer, pods := held(t, ns, 1, 1)
	scale(t, pool, 0)
	retired(t, producer, pods["pool-0"], pods["pool-1"])
	stop()
	producer.Hold(string(pods["pool-0"].UID), 0)
	next, stop := operator(t, ns)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1")
	quiet(t, next)
	require.Zero(t, o.podDeletes.Load())
	require.Equal(t, int64(1), next.podDeletes.Load())

	stop() // pool-0 is terminating, and the producer still reports it as retired and idle
	producer.Hold(string(pods["pool-1"].UID), 0)
	last, _ := operator(t, ns)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1!")
	quiet(t, last)
	require.Equal(t, int64(1), last.podDeletes.Load(), "pool-0 is not deleted again")
	require.Equal(t, int64(2), o.podCreates.Load()+next.podCreates.Load()+last.podCreates.Load())
}

// When a Producer is deleted, its idle workers are deleted, and busy ones when they have finished. A new Producer of
// the same name gets new workers.
func TestWorkersLeaveWithTheirProducer(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, pods := held(t, ns, 1, 0)
	o.pass(time.Minute) // a new pool is given a moment
	require.NoError(t, api.Delete(t.Context(), newProducer(ns, "jobs")))
	waitForPods(t, ns, "pool", "pool-0", "pool-1!")
	waitForCondition(t, pool, "Ready", "False ProducerNotFound")
	quiet(t, o)
	producer.Hold(string(pods["pool-0"].UID), 0)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1!")
	for _, pod := range pods {
		producer.Leave(string(pod.UID))
		end(t, pod)
	}
	create(t, newProducer(ns, "jobs"))
	waitForPods(t, ns, "pool", "pool-0", "pool-1")
}

// A person retires a pod before its node is maintained. It is replaced, and deleted when it has no job.
func TestRetiredPodIsReplaced(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	_, producer, pods := held(t, ns, 1, 0)
	_, err := producer.RetirePods(t.Context(), []string{string(pods["pool-0"].UID)})
	require.NoError(t, err)
	all := waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2")
	producer.Hold(string(all["pool-2"].UID), 0)
	makeReady(t, all, "pool-2")
	quiet(t, o)
	require.Zero(t, o.podDeletes.Load())
	producer.Hold(string(pods["pool-0"].UID), 0)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1", "pool-2")
	quiet(t, o)
	require.Equal(t, int64(3), o.podCreates.Load())
}

// One edit lowers the number of workers and changes the template. The surplus finishes its jobs, and the
// pool is ready before that.
func TestSurplusFinishesDuringARollout(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, old := held(t, ns, 1, 1, 1)
	change(t, pool, func(w *v1alpha1.WorkerPool) {
		w.Spec.Replicas, w.Spec.Template.Spec.Containers[0].Image = ptr.To[int32](1), "example.com/worker:2"
	})
	var all map[string]*corev1.Pod
	eventually(t, "a successor", func(c *complaints) {
		all = podsOf(t.Context(), c, ns, "pool")
		assert.Len(c, all, 4)
	})
	for name, pod := range all {
		if old[name] == nil {
			producer.Hold(string(pod.UID), 0)
			makeReady(t, all, name)
		}
	}
	waitForCondition(t, pool, "Ready", "True Ready")
	quiet(t, o)
	require.Zero(t, o.podDeletes.Load())
	require.Equal(t, int64(4), o.podCreates.Load())
	retired(t, producer, old["pool-0"], old["pool-1"], old["pool-2"])

	// The edit is taken back. The older workers get jobs again, and only the pod of the other template is removed.
	change(t, pool, func(w *v1alpha1.WorkerPool) {
		w.Spec.Replicas, w.Spec.Template.Spec.Containers[0].Image = ptr.To[int32](3), old["pool-0"].Spec.Containers[0].Image
	})
	retired(t, producer, all["pool-3"])
	waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2", "pool-3!")
	quiet(t, o)
	require.Equal(t, int64(1), o.podDeletes.Load())
	require.Equal(t, int64(4), o.podCreates.Load())
}
