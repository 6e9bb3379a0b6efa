package controllers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

const safeToEvict = "cluster-autoscaler.kubernetes.io/safe-to-evict"

// waitForSafeToEvict lets time pass until a pod tells both node autoscalers whether it may be evicted.
func waitForSafeToEvict(t *testing.T, o *running, name, want string) {
	t.Helper()
	eventually(t, name+" safe to evict: "+want, func(c *complaints) {
		quiet(t, o)
		var pod corev1.Pod
		read(t, o.ns, name, &pod)
		assert.Equal(c, want, pod.Annotations[safeToEvict])
		assert.Equal(c, want == "false", pod.Annotations["karpenter.sh/do-not-disrupt"] == "true")
	})
}

func TestOnlyBusyWorkersKeepTheirNode(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	_, producer, pods := held(t, ns, 1)
	waitForSafeToEvict(t, o, "pool-0", "false")
	producer.Hold(string(pods["pool-0"].UID), 0)
	waitForSafeToEvict(t, o, "pool-0", "true")
	require.Zero(t, o.podDeletes.Load())
}

// It is not parallel, because the operator of every test would see the node.
func TestWorkersOnAutopilotAskForNoExtendedRunTime(t *testing.T) {
	ns := namespace(t)
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "gk3-" + ns, Labels: map[string]string{"cloud.google.com/gke-nodepool": "pool-1"}}}
	plain, long, chosen := newPool(ns, "plain", "jobs", 1), newPool(ns, "long", "jobs", 1), newPool(ns, "chosen", "jobs", 1)
	long.Spec.Drain.Timeout, chosen.Spec.Eviction.Safe = &metav1.Duration{Duration: time.Hour}, v1alpha1.EvictionSafeOnUpgrade
	create(t, node, newProducer(ns, "jobs"), plain, long, chosen)
	defer func() { require.NoError(t, api.Delete(t.Context(), node)) }()
	operator(t, ns)
	for pool, want := range map[string]string{"plain": "true", "long": "false", "chosen": "false"} {
		require.Equal(t, want, waitForPods(t, ns, pool, pool+"-0")[pool+"-0"].Annotations[safeToEvict], pool)
	}
}

func TestBudgetExistsOnlyWithNever(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, _, _ := held(t, ns, 0)
	budgets := func() []policyv1.PodDisruptionBudget {
		var list policyv1.PodDisruptionBudgetList
		require.NoError(t, api.List(t.Context(), &list, client.InNamespace(ns)))
		return list.Items
	}
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Eviction.Safe = v1alpha1.EvictionSafeNever })
	waitForSafeToEvict(t, o, "pool-0", "false")
	require.Len(t, budgets(), 1)
	setImage(t, pool, "example.com/worker:2") // an unfinished rollout does not keep the budget
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Eviction.Safe = v1alpha1.EvictionSafeAlways })
	waitForSafeToEvict(t, o, "pool-0", "true")
	require.Empty(t, budgets())
}

func TestFailedAnnotationIsReportedAndTriedAgain(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, _, _ := held(t, ns, 1)
	o.fail("patch pool-0")
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Eviction.Safe = v1alpha1.EvictionSafeAlways })
	eventually(t, "a warning", func(c *complaints) {
		var events eventsv1.EventList
		assert.NoError(c, api.List(t.Context(), &events, client.InNamespace(ns), client.MatchingFields{"reason": v1alpha1.EventAnnotationFailed}))
		assert.Len(c, events.Items, 1)
	})
	waitForSafeToEvict(t, o, "pool-0", "true")
}

func TestBudgetThatMayNotBeDeletedDoesNotStopThePool(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o := restrictedOperator(t, ns)
	pool, _, _ := held(t, ns, 0)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Eviction.Safe = v1alpha1.EvictionSafeNever })
	quiet(t, o)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Eviction.Safe = v1alpha1.EvictionSafeAlways })
	require.Contains(t, waitForCondition(t, pool, "Degraded", "True ChildFailed"), `cannot delete resource "poddisruptionbudgets"`)
	scale(t, pool, 2)
	waitForPods(t, ns, "pool", "pool-0", "pool-1")
}
