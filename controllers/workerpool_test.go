package controllers_test

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// poolWithPods makes a Producer and a pool whose pods are all ready.
func poolWithPods(t *testing.T, ns string, replicas int32, edit ...func(*v1alpha1.WorkerPool)) *v1alpha1.WorkerPool {
	t.Helper()
	w := newPool(ns, "pool", "jobs", replicas)
	for _, e := range edit {
		e(w)
	}
	create(t, newProducer(ns, "jobs"), w)
	names := []string{}
	for i := range replicas {
		names = append(names, fmt.Sprintf("pool-%d", i))
	}
	makeReady(t, waitForPods(t, ns, "pool", names...), names...)
	waitForCondition(t, w, "Available", "True Ready")
	return w
}

// S19: a failed pod frees its slot and is replaced once; so is one that is
// deleted by hand, and its slot is used again only when it is gone.
func TestS19DeadPodsAreReplacedOnce(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	count, _ := operator(t, ns)
	poolWithPods(t, ns, 2)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")

	report(t, pods["pool-0"], func(s *corev1.PodStatus) { s.Phase, s.Reason = corev1.PodFailed, "Evicted" })
	pods = waitForPods(t, ns, "pool", "pool-1", "pool-2")
	makeReady(t, pods, "pool-2")
	quiet(t, count)
	require.Equal(t, int64(3), count.podCreates.Load(), "replaced once")

	require.NoError(t, api.Delete(t.Context(), pods["pool-1"]))
	pods = waitForPods(t, ns, "pool", "pool-0", "pool-1!", "pool-2")
	makeReady(t, pods, "pool-0")
	end(t, pods["pool-1"])
	waitForPods(t, ns, "pool", "pool-0", "pool-2")
	quiet(t, count)
	require.Equal(t, int64(4), count.podCreates.Load(), "replaced once")
	require.Equal(t, int64(1), count.podDeletes.Load())
}

// S21: pods have no finalizer of ours; one of somebody else that keeps a pod
// from going neither counts as capacity nor drives a loop.
func TestS21LeftOverFinalizerDrivesNoLoop(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	count, _ := operator(t, ns)
	poolWithPods(t, ns, 1)
	pods := waitForPods(t, ns, "pool", "pool-0")
	require.Empty(t, pods["pool-0"].Finalizers)

	change(t, pods["pool-0"], func(p *corev1.Pod) { p.Finalizers = []string{"example.com/left-over"} })
	end(t, pods["pool-0"])
	pods = waitForPods(t, ns, "pool", "pool-0!", "pool-1")
	makeReady(t, pods, "pool-1")
	quiet(t, count)
	require.Equal(t, int64(2), count.podCreates.Load())
	require.Zero(t, count.podDeletes.Load())
	change(t, pods["pool-0"], func(p *corev1.Pod) { p.Finalizers = nil })
	waitForPods(t, ns, "pool", "pool-1")
}

// S22: nothing of ours holds a namespace, and creates that it refuses because
// it terminates are dropped, not retried.
func TestS22TerminatingNamespaceIsLeftAlone(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	count, _ := operator(t, ns)
	w := poolWithPods(t, ns, 1)
	quiet(t, count) // the Producer has all its children
	require.NoError(t, api.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}}))
	change(t, w, func(w *v1alpha1.WorkerPool) { w.Spec.Replicas = ptr.To[int32](3) })
	eventually(t, "the create is tried", func(c *complaints) {
		assert.GreaterOrEqual(c, count.podCreates.Load(), int64(2))
	})
	quiet(t, count)
	require.Equal(t, int64(2), count.podCreates.Load(), "refused once and dropped")
	for _, list := range []client.ObjectList{
		&corev1.PodList{}, &corev1.ServiceList{}, &corev1.ServiceAccountList{}, &appsv1.DeploymentList{},
		&appsv1.ControllerRevisionList{}, &rbacv1.RoleList{}, &v1alpha1.ProducerList{}, &v1alpha1.WorkerPoolList{},
	} {
		require.NoError(t, api.List(t.Context(), list, client.InNamespace(ns)))
		requireNoFinalizer(t, list)
	}
}

// S23: an event that changes nothing writes nothing, also after a restart.
func TestS23PoolAtRestWritesNothing(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	count, stop := operator(t, ns)
	w := poolWithPods(t, ns, 3)
	before := quiet(t, count)
	require.LessOrEqual(t, count.statuses.Load(), int64(12), "statuses of two objects on the way here")

	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2")
	for i, pod := range []string{"pool-0", "pool-1", "pool-2", "pool-0", "pool-1"} {
		report(t, pods[pod], func(s *corev1.PodStatus) { s.Message = fmt.Sprint("note ", i) })
	}
	change(t, w, func(w *v1alpha1.WorkerPool) { w.Labels = map[string]string{"edited": "yes"} })
	require.Equal(t, before, quiet(t, count))

	stop()
	again, _ := operator(t, ns)
	require.Zero(t, quiet(t, again))
}

// A reconcile writes the status once. A label that is edited between its read and its write causes no
// conflict, and neither change is lost (S24).
func TestS24ConcurrentLabelEditsLoseNothing(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	w := newPool(ns, "pool", "jobs", 1)
	createWithKeys(t, newProducer(ns, "jobs"), w)
	writes := 0
	editing := rest.CopyConfig(apiConfig)
	editing.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return beforeStatusWrite{next, func() {
			writes++
			change(t, w, func(w *v1alpha1.WorkerPool) {
				metav1.SetMetaDataLabel(&w.ObjectMeta, fmt.Sprint("edit-", writes), "yes")
			})
		}}
	})
	c, err := client.New(editing, client.Options{Scheme: newScheme()})
	require.NoError(t, err)
	now := stopped()
	r := poolReconciler(c, now)
	reconcile(t, r, w)
	require.Equal(t, 1, writes)
	pod := waitForPods(t, ns, "pool", "pool-0")["pool-0"]
	schedule(t, pod)

	for _, ready := range []int32{1, 0, 1} {
		before := writes
		report(t, pod, runs(ready == 1))
		now.SetTime(now.Now().Add(countInterval))
		reconcile(t, r, w)
		require.Equal(t, before+1, writes)
		require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(w), w))
		require.Equal(t, ready, w.Status.ReadyReplicas)
		require.Len(t, w.Labels, writes)
	}
}

// beforeStatusWrite calls a function before each write of a status, whatever its verb.
type beforeStatusWrite struct {
	next http.RoundTripper
	call func()
}

func (b beforeStatusWrite) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodGet && path.Base(r.URL.Path) == "status" {
		b.call()
	}
	return b.next.RoundTrip(r)
}

// S20: a quota that refuses pods is a condition; those that fit work, and the
// pool recovers when the quota rises.
func TestS20QuotaIsAConditionAndIsRecoveredFrom(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	setQuota(t, ns, 2, 0)
	count, _ := operator(t, ns)
	w := newPool(ns, "pool", "jobs", 5)
	create(t, newProducer(ns, "jobs"), w)

	message := waitForCondition(t, w, "ReplicaFailure", "True QuotaExceeded")
	require.Contains(t, message, "exceeded quota: few")
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	makeReady(t, pods, "pool-0", "pool-1")

	eventually(t, "an event tells it too", func(c *complaints) {
		var events eventsv1.EventList
		assert.NoError(c, api.List(t.Context(), &events, client.InNamespace(ns)))
		assert.True(c, slices.ContainsFunc(events.Items, func(e eventsv1.Event) bool {
			return e.Type == corev1.EventTypeWarning && e.Reason == v1alpha1.ReasonQuotaExceeded && e.Regarding.Name == "pool"
		}))
	})

	setQuota(t, ns, 10, 2)
	count.pass(30 * time.Second) // the longest backoff after a refusal
	reconcileAll(t, count)
	waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2", "pool-3", "pool-4")
	waitForCondition(t, w, "ReplicaFailure", "False NoFailure")
}

// The worker on a lost node may have a job. When it is back, an idle worker is the surplus.
func TestPodOnALostNodeIsReplacedAndStaysBusyWhenItReturns(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	w, producer, pods := held(t, ns, 1, 1)
	ready := func(status corev1.ConditionStatus) func(*corev1.PodStatus) {
		return func(s *corev1.PodStatus) {
			s.Conditions[0].Status = status
			s.Conditions[0].LastTransitionTime = metav1.NewTime(time.Now().Add(2 * time.Second)) // after the others, in whole seconds
		}
	}
	report(t, pods["pool-0"], ready(corev1.ConditionFalse)) // as the node life-cycle controller does
	all := waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2")
	waitForCondition(t, w, "ReplicaFailure", "True NodeLost")
	producer.Hold(string(all["pool-2"].UID), 0)
	makeReady(t, all, "pool-2")
	waitForCondition(t, w, "Available", "True Ready")

	report(t, pods["pool-0"], ready(corev1.ConditionTrue))
	waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2!")
}

// crash has the worker of a pod end again and again.
func crash(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	if pod.Spec.NodeName == "" {
		schedule(t, pod)
	}
	report(t, pod, func(s *corev1.PodStatus) {
		runs(false)(s)
		s.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
		s.ContainerStatuses[0].LastTerminationState = corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{ExitCode: 2, Reason: "Error"}}
	})
}

func TestCrashLoopIsReplacedWithBackoffAndHealsWithTheTemplate(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	count, _ := operator(t, ns)
	w := poolWithPods(t, ns, 1)
	pods := waitForPods(t, ns, "pool", "pool-0")
	crash(t, pods["pool-0"])
	pods = waitForPods(t, ns, "pool", "pool-0!", "pool-1")
	end(t, pods["pool-0"])
	crash(t, pods["pool-1"])
	message := waitForCondition(t, w, "ReplicaFailure", "True CrashLoopBackOff")
	require.Contains(t, message, "exit code 2")
	reconcileAll(t, count)
	waitForPods(t, ns, "pool", "pool-1") // waits for its backoff
	count.pass(10 * time.Second)
	reconcileAll(t, count)
	pods = waitForPods(t, ns, "pool", "pool-1!", "pool-0")
	end(t, pods["pool-1"])
	crash(t, pods["pool-0"])
	waitForCondition(t, w, "ReplicaFailure", "True CrashLoopBackOff")

	change(t, w, func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.Containers[0].Image = "example.com/worker:2" })
	pods = waitForPods(t, ns, "pool", "pool-0!", "pool-1")
	require.Equal(t, "example.com/worker:2", pods["pool-1"].Spec.Containers[0].Image)
	makeReady(t, pods, "pool-1")
	waitForCondition(t, w, "ReplicaFailure", "False NoFailure")
}

func TestPoolWithoutProducer(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	count, _ := operator(t, ns)
	count.pass(time.Minute) // a new pool is given a moment
	w := newPool(ns, "pool", "jobs", 2)
	create(t, w)
	require.Contains(t, waitForCondition(t, w, "Degraded", "True ProducerNotFound"), "Producer jobs")
	quiet(t, count)
	waitForPods(t, ns, "pool")

	create(t, newProducer(ns, "jobs"))
	waitForPods(t, ns, "pool", "pool-0", "pool-1")
	waitForCondition(t, w, "Degraded", "False AsExpected")
}

// A pod of somebody else keeps its name, and the pool does without it.
func TestPoolLeavesANamesakeAlone(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	stranger := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "pool-0"},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "x", Image: "x"}}}}
	create(t, stranger)
	operator(t, ns)
	w := newPool(ns, "pool", "jobs", 2)
	create(t, newProducer(ns, "jobs"), w)
	waitForPods(t, ns, "pool", "pool-1", "pool-2")
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(stranger), stranger))
	require.Empty(t, stranger.OwnerReferences)
}

func TestMemberPoolGetsAnAccountAndLosesItWhenAttached(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	producer := working(t, ns)
	w := poolWithPods(t, ns, 1, func(w *v1alpha1.WorkerPool) { w.Spec.Worker.Membership = v1alpha1.MembershipMember })
	key := client.ObjectKey{Namespace: ns, Name: "pool-worker"}
	accounts := []client.Object{&corev1.ServiceAccount{}, &rbacv1.Role{}, &rbacv1.RoleBinding{}}
	for _, object := range accounts {
		require.NoError(t, api.Get(t.Context(), key, object))
		require.True(t, metav1.IsControlledBy(object, w))
	}
	require.Equal(t, "pool-worker", waitForPods(t, ns, "pool", "pool-0")["pool-0"].Spec.ServiceAccountName)

	change(t, w, func(w *v1alpha1.WorkerPool) { w.Spec.Worker.Membership = v1alpha1.MembershipAttached })
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	require.False(t, *pods["pool-1"].Spec.AutomountServiceAccountToken)
	producer.Hold(string(pods["pool-0"].UID), 0)
	makeReady(t, pods, "pool-1")
	end(t, waitForPods(t, ns, "pool", "pool-0!", "pool-1")["pool-0"])
	eventually(t, "the account goes with the last member", func(c *complaints) {
		for _, object := range accounts {
			assert.True(c, apierrors.IsNotFound(api.Get(t.Context(), key, object)), "%T", object)
		}
	})
}

func TestDeletedPoolIsNotRefilled(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	count, _ := operator(t, ns)
	w := poolWithPods(t, ns, 1)
	require.NoError(t, api.Delete(t.Context(), w, client.PropagationPolicy(metav1.DeletePropagationForeground)))
	quiet(t, count)
	end(t, waitForPods(t, ns, "pool", "pool-0")["pool-0"])
	quiet(t, count)
	waitForPods(t, ns, "pool")
}
