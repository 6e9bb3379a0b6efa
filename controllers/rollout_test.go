package controllers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/runtime/control/controltest"
)

// setImage changes the template of a pool.
func setImage(t *testing.T, pool *v1alpha1.WorkerPool, image string) {
	t.Helper()
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.Containers[0].Image = image })
}

// start makes a pod a ready worker with so many jobs.
func start(t *testing.T, producer *controltest.Producer, pods map[string]*corev1.Pod, name string, jobs int) {
	t.Helper()
	producer.Hold(string(pods[name].UID), jobs)
	makeReady(t, pods, name)
}

// S15: a new template stops no job. A new worker comes first, and then an older one finishes. With one more
// pod than workers, the next has to wait for that.
func TestNewTemplateStopsNoJob(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, old := held(t, ns, 1, 1)
	setImage(t, pool, "example.com/worker:2")
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2")
	require.Equal(t, "example.com/worker:2", pods["pool-2"].Spec.Containers[0].Image)
	waitForCondition(t, pool, "Progressing", "True RollingOut")
	require.LessOrEqual(t, pool.Status.Replicas, int32(2), "S18")
	quiet(t, o)
	require.Empty(t, producer.Retired(), "the new worker is not ready yet")

	start(t, producer, pods, "pool-2", 0)
	leaves := retiredOne(t, producer)
	quiet(t, o)
	require.Len(t, producer.Retired(), 1)
	require.Zero(t, o.podDeletes.Load())
	first, second := "pool-0", "pool-1"
	if leaves == string(old[second].UID) {
		first, second = second, first
	}
	producer.Hold(leaves, 0)
	pods = waitForPods(t, ns, "pool", first+"!", second, "pool-2", "pool-3")
	start(t, producer, pods, "pool-3", 0)
	retired(t, producer, old[first], old[second])
	producer.Hold(string(old[second].UID), 0)
	waitForPods(t, ns, "pool", first+"!", second+"!", "pool-2", "pool-3")
	end(t, old[first])
	end(t, old[second])
	waitForCondition(t, pool, "Progressing", "False Stable")
	quiet(t, o)
	require.Equal(t, int64(2), o.podDeletes.Load())
	require.Equal(t, int64(4), o.podCreates.Load())
	var revisions appsv1.ControllerRevisionList
	require.NoError(t, api.List(t.Context(), &revisions, client.InNamespace(ns)))
	require.Len(t, revisions.Items, 2)
}

// The next operator knows which workers the one before it retired, and retires no more.
func TestNextOperatorGoesOnWithARollout(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operator(t, ns)
	pool, producer, old := held(t, ns, 1, 1)
	setImage(t, pool, "example.com/worker:2")
	start(t, producer, waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2"), "pool-2", 0)
	leaves := retiredOne(t, producer)
	stop()
	next, _ := operator(t, ns)
	quiet(t, next)
	require.Equal(t, []string{leaves}, producer.Retired())
	require.Zero(t, o.podDeletes.Load()+next.podDeletes.Load())
	require.Zero(t, next.podCreates.Load())
	for _, pod := range old {
		producer.Hold(string(pod.UID), 0)
	}
	var pods map[string]*corev1.Pod
	eventually(t, "the next new worker", func(c *complaints) {
		pods = podsOf(t.Context(), c, ns, "pool")
		assert.NotNil(c, pods["pool-3"])
	})
	start(t, producer, pods, "pool-3", 0)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1!", "pool-2", "pool-3")
}

// A template that changes while the producer is down is rolled out when the producer is back (S16).
func TestS16TemplateChangedWhileTheProducerIsDownIsRolledOut(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, old := staffed(t, o, ns, 1)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling.MinReplicas = ptr.To[int32](1) })
	end(t, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "jobs-producer-0"}})
	waitForDecision(t, o, pool, 1, "ProducerUnknown")
	quiet(t, o)
	setImage(t, pool, "example.com/worker:2")
	quiet(t, o)
	waitForPods(t, ns, "pool", "pool-0")

	producer.Restart()
	port, _ := producer.Serve(t)
	activeProducer(t, ns, "jobs-producer-1", port)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	require.Equal(t, "example.com/worker:2", pods["pool-1"].Spec.Containers[0].Image)
	start(t, producer, pods, "pool-1", 0)
	retired(t, producer, old["pool-0"])
	require.Zero(t, o.podDeletes.Load())
	producer.Hold(string(old["pool-0"].UID), 0)
	end(t, waitForPods(t, ns, "pool", "pool-0!", "pool-1")["pool-0"])
	waitForCondition(t, pool, "Progressing", "False Stable")
	quiet(t, o)
	require.Equal(t, int64(2), o.podCreates.Load())
	require.Equal(t, int64(1), o.podDeletes.Load())
}

// A template that does not work costs no worker. When it is taken back, its pod is removed.
func TestBrokenTemplateCostsNoWorker(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, old := staffed(t, o, ns, 1)
	setImage(t, pool, "example.com/worker:2")
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	crash(t, pods["pool-1"])
	waitForPods(t, ns, "pool", "pool-0", "pool-1!", "pool-2")
	quiet(t, o)
	require.Empty(t, producer.Retired())
	setImage(t, pool, old["pool-0"].Spec.Containers[0].Image)
	waitForPods(t, ns, "pool", "pool-0", "pool-1!") // pool-2 had no node, so it is gone at once
	quiet(t, o)
	require.Equal(t, int64(3), o.podCreates.Load())
}

// A quota may have no room for a new worker beside the older ones. Then one of these makes room, when it has
// finished.
func TestRolloutWithinAQuota(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, _ := held(t, ns, 1)
	setQuota(t, ns, 2, 1)
	create(t, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "another"},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "x", Image: "x"}}}})
	setImage(t, pool, "example.com/worker:2")
	leaves := retiredOne(t, producer)
	waitForCondition(t, pool, "ReplicaFailure", "True QuotaExceeded")
	quiet(t, o)
	require.Zero(t, o.podDeletes.Load())
	producer.Hold(leaves, 0)
	end(t, waitForPods(t, ns, "pool", "pool-0!")["pool-0"])
	setQuota(t, ns, 2, 0) // room for the successor and for the probe of setQuota, in either order
	eventually(t, "a successor", func(c *complaints) {
		o.pass(30 * time.Second)
		reconcileAll(t, o)
		assert.Len(c, podsOf(t.Context(), c, ns, "pool"), 1)
	})
}

// The room that a worker made is not enough. Neither another template nor the next operator retires a second one.
func TestRolloutWithoutRoomCostsOneWorker(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operator(t, ns)
	pool, producer, old := held(t, ns, 1, 0)
	seesBusy := func(o *running, n int32) {
		eventually(t, "the producer's answer", func(c *complaints) {
			quiet(t, o)
			assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
			assert.Equal(c, &n, pool.Status.BusyReplicas)
		})
	}
	seesBusy(o, 1)
	setQuota(t, ns, 3, 2)
	create(t, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "another"},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "x", Image: "x"}}}})
	setImage(t, pool, "example.com/worker:2")
	waitForPods(t, ns, "pool", "pool-0", "pool-1!")
	stop()
	end(t, old["pool-1"]) // no controller frees its share of the quota
	setImage(t, pool, "example.com/worker:3")
	producer.Hold(string(old["pool-0"].UID), 0)
	next, _ := operator(t, ns)
	seesBusy(next, 0)
	quiet(t, next)
	require.Equal(t, int32(2), pool.Status.RolloutBaseline)
	require.NotContains(t, producer.Retired(), string(old["pool-0"].UID))
}

// A paused pool keeps its template, also for new workers.
func TestPausedPoolKeepsItsTemplate(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, old := held(t, ns, 0)
	image := old["pool-0"].Spec.Containers[0].Image
	pause := func(paused bool) { change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Paused = paused }) }
	pause(true)
	setImage(t, pool, "example.com/worker:2")
	setImage(t, pool, "example.com/worker:3")
	waitForCondition(t, pool, "Ready", "True Paused")
	scale(t, pool, 2)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	require.Equal(t, image, pods["pool-1"].Spec.Containers[0].Image)
	start(t, producer, pods, "pool-1", 0)
	waitForCondition(t, pool, "Ready", "True Paused")
	require.Zero(t, pool.Status.UpdatedReplicas)
	quiet(t, o)
	require.Equal(t, int64(2), o.podCreates.Load())

	pause(false)
	pods = waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2")
	require.Equal(t, "example.com/worker:3", pods["pool-2"].Spec.Containers[0].Image)
	var revisions appsv1.ControllerRevisionList
	require.NoError(t, api.List(t.Context(), &revisions, client.InNamespace(ns)))
	require.Len(t, revisions.Items, 2, "the one that no pod had is not kept")
}

// A rollout that gets no further is reported, and goes on when it can.
func TestProgressDeadline(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operator(t, ns)
	pool, producer, _ := held(t, ns, 1)
	setImage(t, pool, "example.com/worker:2")
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	waitForCondition(t, pool, "Progressing", "True RollingOut")
	quiet(t, o)
	o.pass(10 * time.Minute)
	reconcileAll(t, o)
	waitForCondition(t, pool, "Progressing", "False ProgressDeadlineExceeded")
	waitForCondition(t, pool, "Ready", "False ProgressDeadlineExceeded")
	stop()
	next, _ := operator(t, ns)
	quiet(t, next)
	waitForCondition(t, pool, "Progressing", "False ProgressDeadlineExceeded")
	start(t, producer, pods, "pool-1", 0)
	waitForCondition(t, pool, "Ready", "True Ready")
}

// A worker that has done recycle.maxJobs is replaced as in a rollout.
func TestWorkersAreRecycled(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, old := held(t, ns, 3)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Recycle.MaxJobs = ptr.To[int32](2) })
	quiet(t, o)
	require.Equal(t, int64(1), o.podCreates.Load())
	producer.Hold(string(old["pool-0"].UID), 1)
	start(t, producer, waitForPods(t, ns, "pool", "pool-0", "pool-1"), "pool-1", 0)
	retired(t, producer, old["pool-0"])
	quiet(t, o)
	require.Zero(t, o.podDeletes.Load())
	producer.Hold(string(old["pool-0"].UID), 0)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1")
	quiet(t, o)
	require.Equal(t, int64(2), o.podCreates.Load())
}

// A pause keeps the first new worker, so that a person can look at it.
func TestPausedRolloutStopsWhereItIs(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, _ := held(t, ns, 1, 1)
	setImage(t, pool, "example.com/worker:2")
	start(t, producer, waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2"), "pool-2", 0)
	retiredOne(t, producer)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Paused = true })
	waitForCondition(t, pool, "Ready", "True Paused")
	retired(t, producer)
	quiet(t, o)
	require.Zero(t, o.podDeletes.Load())
	require.Equal(t, int64(3), o.podCreates.Load())
	require.Equal(t, int32(1), pool.Status.UpdatedReplicas)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Paused = false })
	retiredOne(t, producer)
}
