package controllers_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/workerpool"
)

// setQuota allows a namespace a number of pods, of which fewer are used, and waits until
// the API server takes another. There is no quota controller.
func setQuota(t *testing.T, ns string, allowed, used int) {
	t.Helper()
	pods := func(n int) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourcePods: resource.MustParse(strconv.Itoa(n))}
	}
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "few"}}
	require.NoError(t, client.IgnoreAlreadyExists(api.Create(t.Context(), quota)))
	change(t, quota, func(q *corev1.ResourceQuota) { q.Spec.Hard = pods(allowed) })
	before := quota.DeepCopy()
	quota.Status = corev1.ResourceQuotaStatus{Hard: pods(allowed), Used: pods(used)}
	require.NoError(t, api.Status().Patch(t.Context(), quota, client.MergeFrom(before)))
	eventually(t, "room for a pod", func(c *complaints) {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "probe"},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "x", Image: "x"}}}}
		assert.NoError(c, api.Create(t.Context(), pod, client.DryRunAll))
	})
}

// fullPool is a pool of five in a namespace that may have two pods. Two are made, and the
// third is refused. The clock stands still, so no backoff ends by itself.
type fullPool struct {
	*v1alpha1.WorkerPool
	r       *workerpool.Reconciler
	cache   *lagging
	now     *clocktesting.FakePassiveClock
	creates int
}

func newFullPool(t *testing.T) *fullPool {
	t.Helper()
	ns := namespace(t)
	setQuota(t, ns, 2, 0)
	p := &fullPool{WorkerPool: newPool(ns, "pool", "jobs", 5), now: stopped()}
	createWithKeys(t, newProducer(ns, "jobs"), p.WorkerPool)
	p.cache = &lagging{Client: api, onCreate: func() { p.creates++ }}
	p.r = poolReconciler(p.cache, p.now)
	p.scale(t, 5, "True QuotaExceeded")
	require.Equal(t, 3, p.creates)
	return p
}

// scale writes the number of replicas, as an autoscaler does, and has the operator
// reconcile once. ReplicaFailure has to be as given then.
func (p *fullPool) scale(t *testing.T, replicas int32, failure string) {
	t.Helper()
	change(t, p.WorkerPool, func(w *v1alpha1.WorkerPool) { w.Spec.Replicas = ptr.To(replicas) })
	reconcile(t, p.r, p.WorkerPool)
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(p.WorkerPool), p.WorkerPool))
	c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionReplicaFailure)
	require.NotNil(t, c)
	require.Equal(t, failure, string(c.Status)+" "+c.Reason, "%d replicas", replicas)
}

func TestAnotherNumberOfReplicasDoesNotEndTheBackoffOfRefusedPods(t *testing.T) {
	t.Parallel()
	p := newFullPool(t)
	p.cache.catchUp(t, p.Namespace)
	p.scale(t, 6, "True QuotaExceeded")
	p.scale(t, 4, "True QuotaExceeded")
	p.scale(t, 2, "False NoFailure")
	p.scale(t, 5, "True QuotaExceeded")
	require.Equal(t, 3, p.creates)

	change(t, p.WorkerPool, func(w *v1alpha1.WorkerPool) { w.Spec.Worker.Concurrency = 2 })
	p.scale(t, 5, "True QuotaExceeded")
	require.Equal(t, 4, p.creates, "another setting may be the cure: it is tried at once")
}

func TestRefusedPodsWaitWhileTheCacheLags(t *testing.T) {
	t.Parallel()
	p := newFullPool(t)
	p.scale(t, 5, "True QuotaExceeded") // the two pods are not in the cache yet
	p.cache.catchUp(t, p.Namespace)
	p.scale(t, 5, "True QuotaExceeded")
	require.Equal(t, 3, p.creates)
}

// A pool that shrinks makes room in the quota, and grows into it without a backoff.
func TestPoolGrowsAtOnceIntoTheRoomThatItMade(t *testing.T) {
	t.Parallel()
	p := newFullPool(t)
	p.cache.catchUp(t, p.Namespace)
	p.scale(t, 1, "False NoFailure")
	require.Equal(t, 1, alive(t, p.Namespace))
	setQuota(t, p.Namespace, 2, 1)
	p.cache.catchUp(t, p.Namespace)
	p.scale(t, 2, "False NoFailure")
	require.Equal(t, 2, alive(t, p.Namespace))
}

// The status has the answer to the last attempt. An old refusal would hide another failure.
func TestOldRefusalIsNotReportedWhenACreateFailsOtherwise(t *testing.T) {
	t.Parallel()
	p := newFullPool(t)
	p.cache.catchUp(t, p.Namespace)
	p.scale(t, 2, "False NoFailure")

	p.now.SetTime(p.now.Now().Add(time.Hour))
	setQuota(t, p.Namespace, 9, 2)
	create(t, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: p.Namespace, Name: "pool-2"}, // of somebody else
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "x", Image: "x"}}}})
	p.scale(t, 3, "False NoFailure")
	waitForCondition(t, p.WorkerPool, "Degraded", "True NameConflict")
}
