package controllers_test

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control/controltest"
)

// autoscaled is a pool with autoscaling whose surplus workers leave as soon as they have no job.
func autoscaled(ns string, least, most int32) *v1alpha1.WorkerPool {
	pool := newPool(ns, "pool", "jobs", 1)
	pool.Spec.StartupDeadlineSeconds = ptr.To[int32](86_400) // the operator's clock runs fast in some tests
	pool.Spec.Replicas = nil                                 // the API server fills in 1, which nobody wants
	pool.Spec.Autoscaling = &v1alpha1.Autoscaling{MinReplicas: &least, MaxReplicas: most, IdleTimeoutSeconds: ptr.To[int32](0)}
	return pool
}

// working is the producer in the active pod of Producer jobs.
func working(t *testing.T, ns string) *controltest.Producer {
	t.Helper()
	producer := controltest.New()
	port, _ := producer.Serve(t)
	activeProducer(t, ns, "jobs-producer-0", port)
	return producer
}

// staffed makes a pool with autoscaling whose workers are all busy, and its producer.
func staffed(t *testing.T, o *running, ns string, workers int32) (*v1alpha1.WorkerPool, *controltest.Producer, map[string]*corev1.Pod) {
	t.Helper()
	producer := working(t, ns)
	producer.Wait(int(workers))
	pool := autoscaled(ns, 0, 5)
	create(t, newProducer(ns, "jobs"), pool)
	names := []string{"pool-0", "pool-1", "pool-2", "pool-3", "pool-4"}[:workers]
	pods := waitForPods(t, ns, "pool", names...)
	for _, name := range names {
		producer.Take(string(pods[name].UID))
	}
	makeReady(t, pods, names...)
	waitForDecision(t, o, pool, workers, "")
	return pool, producer, pods
}

// waitForDecision waits until so many workers were decided, and spec.replicas says so too.
func waitForDecision(t *testing.T, o *running, pool *v1alpha1.WorkerPool, desired int32, limitedBy string) {
	t.Helper()
	eventually(t, "a decision", func(c *complaints) {
		o.pass(countInterval)
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
		assert.Equal(c, desired, *pool.Spec.Replicas)
		assert.Equal(c, desired, pool.Status.DesiredReplicas)
		if assert.NotNil(c, pool.Status.LastDecision) {
			assert.Equal(c, desired, pool.Status.LastDecision.Desired)
			assert.Equal(c, limitedBy, pool.Status.LastDecision.LimitedBy, pool.Status.LastDecision.Message)
		}
	})
}

// A pool rests at zero, has a worker for each job, and returns to zero.
func TestPoolFollowsItsJobs(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	producer := working(t, ns)
	pool := autoscaled(ns, 0, 5)
	create(t, newProducer(ns, "jobs"), pool)
	waitForDecision(t, o, pool, 0, "")
	waitForCondition(t, pool, "Available", "True ScaledToZero")
	quiet(t, o)
	require.Zero(t, o.podCreates.Load())

	producer.Wait(3)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2")
	waitForDecision(t, o, pool, 3, "")
	quiet(t, o) // S7: pods that start are not made again
	require.Equal(t, int64(3), o.podCreates.Load())
	for _, pod := range pods {
		producer.Take(string(pod.UID))
	}
	makeReady(t, pods, "pool-0", "pool-1", "pool-2")
	waitForActivity(t, o, pool, "3 busy, 0 idle")

	// S1, S3: a busy worker stays, and the one without a job is deleted.
	producer.Hold(string(pods["pool-1"].UID), 0)
	waitForPods(t, ns, "pool", "pool-0", "pool-1!", "pool-2")
	require.Equal(t, []string{string(pods["pool-1"].UID)}, producer.Retired())
	producer.Leave(string(pods["pool-1"].UID))
	end(t, pods["pool-1"])
	quiet(t, o)
	require.Equal(t, int64(1), o.podDeletes.Load())

	for _, name := range []string{"pool-0", "pool-2"} {
		producer.Hold(string(pods[name].UID), 0)
	}
	waitForPods(t, ns, "pool", "pool-0!", "pool-2!")
	for _, name := range []string{"pool-0", "pool-2"} {
		producer.Leave(string(pods[name].UID))
		end(t, pods[name])
	}
	waitForDecision(t, o, pool, 0, "")
	eventually(t, "the producer keeps nothing of the pods that are gone", func(c *complaints) {
		assert.Empty(c, producer.Retired())
	})
	quiet(t, o)
	require.Equal(t, int64(3), o.podCreates.Load())

	eventually(t, "an event that says why", func(c *complaints) {
		assert.Contains(c, eventsOf(t, c, pool, v1alpha1.EventScaled), "Normal: scaled from 0 to 3: 3 jobs (3 waiting, 0 buffered, 0 running) need 3 workers.")
	})
}

// A worker that gets a job in the moment in which it is to leave works on.
func TestWorkerWithALateJobIsReleased(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	_, producer, pods := staffed(t, o, ns, 2)
	late := string(pods["pool-0"].UID)
	taken := producer.TakeLate(late)
	producer.Hold(late, 0)
	await.Value(t, "the late job", taken)
	eventually(t, "the release", func(c *complaints) { assert.Empty(c, producer.Retired()) })
	quiet(t, o)
	require.Zero(t, o.podDeletes.Load())
	producer.Hold(late, 0)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1")
}

// retired waits until the producer gives no more jobs to exactly these pods.
func retired(t *testing.T, producer *controltest.Producer, want ...*corev1.Pod) {
	t.Helper()
	uids := []string{}
	for _, pod := range want {
		uids = append(uids, string(pod.UID))
	}
	eventually(t, "retired pods", func(c *complaints) { assert.ElementsMatch(c, uids, producer.Retired()) })
}

// retiredOne waits until the producer gives no more jobs to one pod, and returns its UID.
func retiredOne(t *testing.T, producer *controltest.Producer) string {
	t.Helper()
	var uids []string
	eventually(t, "one retired pod", func(c *complaints) {
		uids = producer.Retired()
		assert.Len(c, uids, 1)
	})
	return uids[0]
}

// onlyDeleted waits until the pod with this UID is being deleted, and no other pod of the pool is.
func onlyDeleted(t *testing.T, ns, uid string) {
	t.Helper()
	eventually(t, "the deletion of one pod", func(c *complaints) {
		for _, pod := range podsOf(t.Context(), c, ns, "pool") {
			assert.Equal(c, string(pod.UID) == uid, pod.DeletionTimestamp != nil, pod.Name)
		}
	})
}

// Below the number of busy workers, maxReplicas stops no job. The surplus gets no more jobs, and is
// needed again when maxReplicas rises.
func TestLoweredMaximumLetsBusyWorkersFinish(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, pods := staffed(t, o, ns, 3)
	limit := func(most int32) {
		change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling.MaxReplicas = most })
	}
	limit(2)
	retiredOne(t, producer)
	waitForDecision(t, o, pool, 2, "MaxReplicas")
	limit(3)
	retired(t, producer)
	limit(2)
	leaves := retiredOne(t, producer)
	quiet(t, o)
	require.Zero(t, o.podDeletes.Load())

	producer.Hold(leaves, 0)
	onlyDeleted(t, ns, leaves)
	require.Len(t, pods, 3)
	require.Equal(t, int64(3), o.podCreates.Load())
}

// S5, S12, S13: while the producer does not answer, no worker leaves, also by the word of an operator
// that has just started.
func TestNobodyLeavesWhileTheProducerIsSilent(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operator(t, ns)
	pool, producer, pods := staffed(t, o, ns, 2)
	producer.Fail(errors.New("the queue is loading"))
	for _, pod := range pods {
		producer.Hold(string(pod.UID), 0)
	}
	waitForDecision(t, o, pool, 2, "ProducerUnknown")
	stop()
	next, _ := operator(t, ns)
	quiet(t, next)
	require.Zero(t, o.podDeletes.Load()+next.podDeletes.Load())
	require.Equal(t, int64(2), o.podCreates.Load()+next.podCreates.Load())

	producer.Fail(nil)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1!")
}

// A person may retire a pod before its node is maintained, and an operator may end before it deletes
// a pod that it retired. Such a pod is replaced if there are jobs for it, and deleted when it has none.
func TestPodThatWasRetiredBeforeIsReplaced(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	_, producer, pods := staffed(t, o, ns, 1)
	_, err := producer.RetirePods(t.Context(), []string{string(pods["pool-0"].UID)})
	require.NoError(t, err)
	producer.Wait(1)
	both := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	producer.Take(string(both["pool-1"].UID))
	makeReady(t, both, "pool-1")
	quiet(t, o)
	retired(t, producer, pods["pool-0"])
	producer.Hold(string(pods["pool-0"].UID), 0)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1")
	require.Equal(t, int64(2), o.podCreates.Load())
}

// Without its Producer a pool lets the busy workers finish. Without autoscaling it keeps the number
// that it had last.
func TestPoolWithoutItsProducerEndsAtZero(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, pods := staffed(t, o, ns, 2)
	require.NoError(t, api.Delete(t.Context(), newProducer(ns, "jobs")))
	waitForDecision(t, o, pool, 0, "ProducerNotFound")
	retired(t, producer, pods["pool-0"], pods["pool-1"])
	quiet(t, o)
	require.Zero(t, o.podDeletes.Load())
	producer.Hold(string(pods["pool-1"].UID), 0)
	waitForPods(t, ns, "pool", "pool-0", "pool-1!")

	create(t, newProducer(ns, "jobs"))
	waitForDecision(t, o, pool, 1, "")
	retired(t, producer, pods["pool-1"])
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling = nil })
	quiet(t, o)
	producer.Hold(string(pods["pool-0"].UID), 0)
	quiet(t, o)
	waitForPods(t, ns, "pool", "pool-0", "pool-1!")
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
	require.Equal(t, int32(1), *pool.Spec.Replicas)
	require.Nil(t, pool.Status.LastDecision)
}

// S17 the other way round: the operator does not correct a number that others write again and again.
func TestReplicasOfAnotherWriterAreLeftAlone(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, _, _ := staffed(t, o, ns, 2)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Replicas = ptr.To[int32](5) })
	quiet(t, o)
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
	require.Equal(t, int32(5), *pool.Spec.Replicas)
	waitForPods(t, ns, "pool", "pool-0", "pool-1")
}

func TestRemovingTheIdleTimeoutLetsTheOperatorChoose(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, _, _ := staffed(t, o, ns, 1)
	require.Zero(t, pool.Status.LastDecision.IdleTimeoutSeconds)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling.IdleTimeoutSeconds = nil })
	eventually(t, "a chosen idle timeout", func(c *complaints) {
		waitForDecision(t, o, pool, 1, "")
		assert.GreaterOrEqual(c, pool.Status.LastDecision.IdleTimeoutSeconds, v1alpha1.DefaultIdleTimeoutSeconds)
	})
	require.Nil(t, pool.Spec.Autoscaling.IdleTimeoutSeconds, "neither the schema nor the operator fills it in")
}

// Answers of the producer that change nothing cause no write, also while a worker's idle time runs (S23).
func TestS23AutoscaledPoolAtRestWritesNothing(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, pods := staffed(t, o, ns, 2)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling.IdleTimeoutSeconds = ptr.To[int32](3600) })
	quiet(t, o)
	producer.Hold(string(pods["pool-1"].UID), 0)
	waitForActivity(t, o, pool, "1 busy, 1 idle")

	// On a stalled machine the producer counts as silent, which is rightly written. The check then starts again.
	eventually(t, "three answers without a write", func(c *complaints) {
		waitForDecision(t, o, pool, 2, "IdleTime")
		before := o.all.Load()
		for range 3 {
			asked := producer.Asked()
			await.True(t, "the next answer", func() bool { return producer.Asked() > asked })
			quiet(t, o)
		}
		assert.Equal(c, before, o.all.Load(), "the last write was: %v", o.last.Load())
	})
}

// The status has the jobs that a decision was made from, and kubectl get shows the limit.
func TestDecisionShowsItsJobsAndItsLimit(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, _ := staffed(t, o, ns, 5) // at its maximum: a further pod would find no node, and count as stuck after a minute
	producer.Wait(7)
	server, err := discovery.NewDiscoveryClientForConfig(apiConfig)
	require.NoError(t, err)
	eventually(t, "the jobs in lastDecision", func(c *complaints) {
		quiet(t, o)
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(pool), pool))
		d := pool.Status.LastDecision
		assert.Equal(c, []int64{7, 0, 5}, []int64{ptr.Deref(d.Waiting, -1), ptr.Deref(d.Buffered, -1), ptr.Deref(d.Running, -1)})
	})
	eventually(t, "the limit in the table", func(c *complaints) {
		quiet(t, o)
		data, err := server.RESTClient().Get().AbsPath("apis", v1alpha1.GroupVersion.String(), "namespaces", ns, "workerpools").
			SetHeader("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io").DoRaw(t.Context())
		var table metav1.Table
		if !assert.NoError(c, errors.Join(err, json.Unmarshal(data, &table))) {
			return
		}
		shown := map[string]any{}
		for i, column := range table.ColumnDefinitions {
			if column.Priority == 0 { // the others need -o wide
				shown[column.Name] = table.Rows[0].Cells[i]
			}
		}
		assert.Equal(c, "MaxReplicas", shown["Limited By"])
	})
}
