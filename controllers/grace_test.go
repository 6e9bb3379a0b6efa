package controllers_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	reconciling "sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/workpull/operator/api/v1alpha1"
)

// graced is a Producer or a pool with a reconciler that runs when the test says so.
type graced struct {
	object   client.Object
	r        reconciling.Reconciler
	recorder events.EventRecorder
	now      *clocktesting.FakePassiveClock
}

func gracedPool(t *testing.T) (graced, *v1alpha1.WorkerPool) {
	t.Helper()
	ns, now := namespace(t), stopped()
	pool, r := newPool(ns, "pool", "jobs", 1), poolReconciler(api, now)
	createWithKeys(t, newProducer(ns, "jobs"), pool)
	g := graced{pool, r, r.Recorder, now}
	g.at(t, now.Now())
	return g, pool
}

// at reconciles at a time. It returns the Warning Events, and when the reconciler wants to run again.
func (g graced) at(t *testing.T, now time.Time) (warnings []string, again time.Duration) {
	t.Helper()
	g.now.SetTime(now)
	result, err := g.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(g.object)})
	require.NoError(t, err)
	read(t, g.object.GetNamespace(), g.object.GetName(), g.object)
	for line := range strings.Lines(recorded(g.recorder)) {
		if strings.HasPrefix(line, "Warning ") {
			warnings = append(warnings, line)
		}
	}
	return warnings, result.RequeueAfter
}

// requireGrace requires that Ready names a cause at once, and that one Warning follows at the end of the grace.
func (g graced) requireGrace(t *testing.T, since time.Time, grace time.Duration, reason, cause string) {
	t.Helper()
	for _, age := range []time.Duration{0, grace - time.Second} {
		warnings, again := g.at(t, since.Add(age))
		require.Empty(t, warnings, "after %s", age)
		require.Positive(t, again)
		require.LessOrEqual(t, again, grace-age, "no event marks the end of the grace")
		conditions := conditionsOf(g.object)
		ready := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady)
		require.Equal(t, reason, ready.Reason)
		require.Contains(t, ready.Message, cause)
		require.False(t, meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionDegraded))
		require.False(t, meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionReplicaFailure))
	}
	warnings, _ := g.at(t, since.Add(grace))
	require.Len(t, warnings, 1)
	require.Contains(t, warnings[0], "Warning "+reason)
	require.Contains(t, warnings[0], cause)
	warnings, _ = g.at(t, since.Add(grace+time.Second))
	require.Empty(t, warnings)
}

func TestPodThatWaitsForAnObjectWarnsOnlyAfterAGrace(t *testing.T) {
	t.Parallel()
	noNode := func(t *testing.T, pod *corev1.Pod, cause string) {
		report(t, pod, func(s *corev1.PodStatus) {
			s.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse,
				Reason: corev1.PodReasonUnschedulable, Message: cause, LastTransitionTime: pod.CreationTimestamp}}
		})
	}
	noConfig := func(t *testing.T, pod *corev1.Pod, cause string) {
		schedule(t, pod)
		report(t, pod, func(s *corev1.PodStatus) {
			runs(false)(s)
			s.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CreateContainerConfigError", Message: cause}}
		})
	}
	noMount := func(t *testing.T, pod *corev1.Pod, cause string) {
		schedule(t, pod)
		report(t, pod, func(s *corev1.PodStatus) {
			settingUp(s)
			s.Conditions[0].LastTransitionTime = metav1.NewTime(pod.CreationTimestamp.Add(-time.Minute)) // so that Events are read at once
		})
		record(t, pod, corev1.EventTypeWarning, "FailedMount", cause)
	}
	for cause, tt := range map[string]struct {
		hold   func(*testing.T, *corev1.Pod, string)
		reason string
		grace  time.Duration
	}{
		"pod has unbound immediate PersistentVolumeClaims": {noNode, v1alpha1.ReasonUnschedulable, time.Minute},
		`persistentvolumeclaim "models" not found`:         {noNode, v1alpha1.ReasonUnschedulable, time.Minute},
		`secret "settings" not found`:                      {noConfig, v1alpha1.ReasonContainerConfigError, 30 * time.Second},
		`configmap "settings" not found`:                   {noMount, v1alpha1.ReasonPodStartFailed, 30 * time.Second},
		"3 Insufficient cpu":                               {noNode, v1alpha1.ReasonUnschedulable, 0},
		"missing value for NOPE":                           {noConfig, v1alpha1.ReasonContainerConfigError, 0},
	} {
		check := func(t *testing.T, g graced, pod *corev1.Pod) {
			tt.hold(t, pod, cause)
			if tt.grace > 0 {
				g.requireGrace(t, pod.CreationTimestamp.Time, tt.grace, tt.reason, cause)
				return
			}
			warnings, _ := g.at(t, pod.CreationTimestamp.Time)
			require.Len(t, warnings, 1, "no object cures this")
		}
		t.Run("Producer, "+cause, func(t *testing.T) {
			s := newStored(t, nil, nil)
			check(t, graced{s.Producer, s.r, s.r.Recorder, s.now}, s.pod)
		})
		t.Run("WorkerPool, "+cause, func(t *testing.T) {
			g, pool := gracedPool(t)
			check(t, g, podsOf(t.Context(), t, pool.Namespace, "pool")["pool-0"])
		})
	}
}

// The grace begins with the refusal, however old the pool is.
func TestChangedPoolThatWaitsForAClassWarnsOnlyAfterAGrace(t *testing.T) {
	t.Parallel()
	for kind, edit := range map[string]func(*v1alpha1.WorkerPool){
		"PriorityClass": func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.PriorityClassName = "later" },
		"RuntimeClass":  func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.RuntimeClassName = new("later") },
	} {
		t.Run(kind, func(t *testing.T) {
			g, pool := gracedPool(t)
			require.NoError(t, api.Delete(t.Context(), podsOf(t.Context(), t, pool.Namespace, "pool")["pool-0"]))
			change(t, pool, edit)
			g.requireGrace(t, g.now.Now().Add(time.Hour), 30*time.Second, v1alpha1.ReasonPodForbidden, kind)

			restarted := poolReconciler(api, g.now)
			g.r, g.recorder = restarted, restarted.Recorder
			warnings, _ := g.at(t, g.now.Now())
			require.Empty(t, warnings)
			require.True(t, meta.IsStatusConditionTrue(pool.Status.Conditions, v1alpha1.ConditionDegraded), "a reported fault gets no second grace")
		})
	}
}

func TestClassThatComesLateInTheGraceOfAPoolCausesNoWarning(t *testing.T) {
	t.Parallel()
	g, pool := gracedPool(t)
	require.NoError(t, api.Delete(t.Context(), podsOf(t.Context(), t, pool.Namespace, "pool")["pool-0"]))
	class := &nodev1.RuntimeClass{ObjectMeta: metav1.ObjectMeta{Name: pool.Namespace}, Handler: "runc"}
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.RuntimeClassName = &class.Name })
	since := g.now.Now().Add(time.Hour)
	for _, retry := range []time.Duration{0, 1, 3, 7, 15} {
		warnings, _ := g.at(t, since.Add(retry*time.Second))
		require.Empty(t, warnings)
	}
	require.Empty(t, podsOf(t.Context(), t, pool.Namespace, "pool"))

	create(t, class)
	warnings, _ := g.at(t, since.Add(30*time.Second))
	require.Empty(t, warnings)
	require.Len(t, podsOf(t.Context(), t, pool.Namespace, "pool"), 1)
}

func TestProducerThatWaitsForItsAccountWarnsOnlyAfterAGrace(t *testing.T) {
	t.Parallel()
	const cause = `pods "jobs-producer-1-" is forbidden: error looking up service account ns/own: serviceaccount "own" not found`
	begin := func(t *testing.T, p *v1alpha1.Producer) graced {
		create(t, p)
		now := stopped()
		r := producerReconciler(api, now)
		g := graced{p, r, r.Recorder, now}
		g.at(t, now.Now())
		return g
	}
	t.Run("Deployment", func(t *testing.T) {
		g := begin(t, newProducer(namespace(t), "jobs"))
		var deployment appsv1.Deployment
		read(t, g.object.GetNamespace(), "jobs-producer", &deployment)
		since := deployment.CreationTimestamp.Add(time.Hour)
		deployment.Status.Conditions = []appsv1.DeploymentCondition{{
			Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue, Message: cause, LastTransitionTime: metav1.NewTime(since),
		}}
		require.NoError(t, api.Status().Update(t.Context(), &deployment))
		g.requireGrace(t, since, 30*time.Second, v1alpha1.ReasonPodForbidden, cause)
	})
	t.Run("StatefulSet", func(t *testing.T) {
		g := begin(t, onVolume(newProducer(namespace(t), "jobs"), "1Gi"))
		var set appsv1.StatefulSet
		read(t, g.object.GetNamespace(), "jobs-producer", &set)
		record(t, &set, corev1.EventTypeWarning, "FailedCreate", "create Pod jobs-producer-0 in StatefulSet jobs-producer failed error: "+cause)
		const firstLook = 3 * time.Second // at the Events
		g.requireGrace(t, set.CreationTimestamp.Add(firstLook), 30*time.Second-firstLook, v1alpha1.ReasonPodForbidden, cause)
	})
}

func TestAccountWithTheOperatorsNameWorksOnceTheTemplateNamesIt(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	jobs, pool := newProducer(ns, "jobs"), newPool(ns, "pool", "jobs", 1)
	pool.Spec.Worker.Membership = v1alpha1.MembershipMember
	account := func(name string) client.Object {
		return &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
	}
	create(t, account("jobs-producer"), account("pool-worker"), jobs, pool)
	operator(t, ns)
	const remedy = "spec.template.spec.serviceAccountName: "
	require.Contains(t, waitForCondition(t, jobs, "Degraded", "True NameConflict"), remedy+"jobs-producer")
	require.Contains(t, waitForCondition(t, pool, "Degraded", "True NameConflict"), remedy+"pool-worker")

	change(t, jobs, func(p *v1alpha1.Producer) {
		p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{ServiceAccountName: "jobs-producer", Containers: []corev1.Container{{Name: "producer"}}}}
	})
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.ServiceAccountName = "pool-worker" })
	waitForCondition(t, jobs, "Degraded", "False AsExpected")
	waitForCondition(t, pool, "Degraded", "False AsExpected")
}
