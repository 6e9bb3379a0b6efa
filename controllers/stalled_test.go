package controllers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/workpull/operator/api/v1alpha1"
)

// stalledAfter lets time pass, reconciles, and returns the status and reason of Stalled.
func (g graced) stalledAfter(t *testing.T, d time.Duration) string {
	t.Helper()
	_, again := g.at(t, g.now.Now().Add(d))
	c := meta.FindStatusCondition(conditionsOf(g.object), v1alpha1.ConditionStalled)
	if c == nil {
		return "absent"
	}
	if c.Status == "Unknown" {
		require.True(t, again > 0 && again <= 90*time.Second, "no event marks the end of the wait, but the next reconcile is in %s", again)
	}
	return string(c.Status) + " " + c.Reason
}

func lacksImage(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	schedule(t, pod)
	report(t, pod, func(s *corev1.PodStatus) {
		runs(false)(s)
		s.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "not found"}}
	})
}

func TestPoolIsStalledWhileItsImageIsMissing(t *testing.T) {
	t.Parallel()
	g, pool := gracedPool(t)
	first := podsOf(t.Context(), t, pool.Namespace, "pool")["pool-0"]
	lacksImage(t, first)
	require.Equal(t, "Unknown ImagePullFailed", g.stalledAfter(t, 0))
	end(t, first)
	g.at(t, g.now.Now().Add(80*time.Second))
	g.at(t, g.now.Now().Add(20*time.Second))
	require.False(t, meta.IsStatusConditionTrue(pool.Status.Conditions, v1alpha1.ConditionStalled), "the next pod may succeed")

	for _, next := range podsOf(t.Context(), t, pool.Namespace, "pool") {
		lacksImage(t, next)
	}
	require.Equal(t, "True ImagePullFailed", g.stalledAfter(t, 0))
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.MinReadySeconds = 1 })
	require.Equal(t, "Unknown ImagePullFailed", g.stalledAfter(t, 0))
}

func TestPoolIsStalledWithItsProducer(t *testing.T) {
	t.Parallel()
	s := newStored(t, nil, nil)
	object, r := newPool(s.Namespace, "pool", s.Name, 1), poolReconciler(api, s.now)
	create(t, object)
	producer, pool := graced{s.Producer, s.r, s.r.Recorder, s.now}, graced{object, r, r.Recorder, s.now}
	lacksImage(t, s.pod)
	require.Equal(t, "Unknown ImagePullFailed", producer.stalledAfter(t, 0))
	require.Equal(t, "absent", pool.stalledAfter(t, 0))
	require.Equal(t, "True ImagePullFailed", producer.stalledAfter(t, 90*time.Second))
	require.Equal(t, "Unknown ProducerNotReady", pool.stalledAfter(t, 0))
	require.Equal(t, "True ProducerNotReady", pool.stalledAfter(t, 10*time.Second))
	change(t, s.Producer, func(p *v1alpha1.Producer) {
		p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "producer", Image: "example.com/right:1"}}}}
	})
	require.Equal(t, "absent", pool.stalledAfter(t, 0))
}

func TestAutoscalingKeepsAPoolStalled(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, _ := staffed(t, o, ns, 2)
	change(t, pool, func(w *v1alpha1.WorkerPool) {
		w.Spec.Autoscaling.MaxReplicas = 3
		w.Spec.Autoscaling.Schedules = []v1alpha1.ScalingSchedule{{Name: "never", Start: "0 0 * * *", End: "0 0 31 2 *", MinReplicas: new(int32(1))}}
	})
	waitForCondition(t, pool, "Stalled", "Unknown InvalidSchedule")
	quiet(t, o)
	o.pass(10 * time.Second)
	reconcileAll(t, o)
	waitForCondition(t, pool, "Stalled", "True InvalidSchedule")
	before := *meta.FindStatusCondition(pool.Status.Conditions, "Stalled")
	producer.Wait(100)
	waitForDecision(t, o, pool, 3, "MaxReplicas")
	after := meta.FindStatusCondition(pool.Status.Conditions, "Stalled")
	require.Greater(t, after.ObservedGeneration, before.ObservedGeneration)
	before.ObservedGeneration = after.ObservedGeneration
	require.Equal(t, before, *after)
}

func TestBudgetIsStalledUntilAPodFits(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	budget := newBudget(ns, gpu, "1")
	create(t, budget)
	newModel(t, ns, "large", "2", 3)
	eventually(t, "the budget stalls", func(c *complaints) {
		o.pass(30 * time.Second)
		change(t, budget, func(b *v1alpha1.WorkerBudget) { b.Annotations = map[string]string{mark: o.clock.Now().String()} })
		assert.True(c, meta.IsStatusConditionTrue(budget.Status.Conditions, "Stalled"))
	})
	waitForCondition(t, budget, "Stalled", "True PodExceedsBudget")
	setLimit(t, budget, "2")
	waitForCondition(t, budget, "Stalled", "absent")
}
