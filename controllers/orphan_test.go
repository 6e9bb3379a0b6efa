package controllers_test

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/workpull/operator/api/v1alpha1"
)

// dependents returns the objects that an owner controls.
func dependents(t *testing.T, owner client.Object) map[types.UID]client.Object {
	t.Helper()
	found := map[types.UID]client.Object{}
	for _, list := range []client.ObjectList{&corev1.PodList{}, &corev1.ServiceList{}, &corev1.ServiceAccountList{}, &appsv1.DeploymentList{},
		&appsv1.ControllerRevisionList{}, &policyv1.PodDisruptionBudgetList{}, &rbacv1.RoleList{}, &rbacv1.RoleBindingList{},
		&networkingv1.NetworkPolicyList{}} {
		require.NoError(t, api.List(t.Context(), list, client.InNamespace(owner.GetNamespace())))
		require.NoError(t, meta.EachListItem(list, func(item runtime.Object) error {
			if object := item.(client.Object); metav1.IsControlledBy(object, owner) {
				found[object.GetUID()] = object
			}
			return nil
		}))
	}
	return found
}

// orphanAll does what the garbage collector does for an owner that is deleted with --cascade=orphan.
func orphanAll(t *testing.T, owner client.Object) {
	t.Helper()
	patch := `{"metadata": {"ownerReferences": [{"$patch": "delete", "uid": "` + string(owner.GetUID()) + `"}]}}`
	for _, object := range dependents(t, owner) {
		require.NoError(t, api.Patch(t.Context(), object, client.RawPatch(types.StrategicMergePatchType, []byte(patch))))
	}
	change(t, owner, func(o client.Object) { o.SetFinalizers(nil) })
}

func deleteAlone(t *testing.T, owner client.Object) {
	t.Helper()
	require.NoError(t, api.Delete(t.Context(), owner, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
}

// requireAdopted checks that an owner controls exactly these objects, and that their specs are as they were.
func requireAdopted(t *testing.T, owner client.Object, left map[types.UID]client.Object) {
	t.Helper()
	adopted := dependents(t, owner)
	require.Len(t, adopted, len(left))
	for uid, object := range left {
		require.Contains(t, adopted, uid, "%T %s", object, object.GetName())
		require.Equal(t, object.GetGeneration(), adopted[uid].GetGeneration(), "%T %s", object, object.GetName())
	}
}

func TestPoolAdoptsWhatItsNamesakeLeft(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	_, stop := operator(t, ns)
	edit := func(w *v1alpha1.WorkerPool) {
		w.Spec.Eviction.Safe, w.Spec.Worker.Membership = v1alpha1.EvictionSafeNever, v1alpha1.MembershipMember
		w.Spec.Template.Annotations = map[string]string{"escaped": "<ä>\u2028"}
		w.Spec.Template.Spec.TerminationGracePeriodSeconds = new(int64(30))
	}
	pool := poolWithPods(t, ns, 2, edit)
	stop() // the deletion ends without the operator
	left := dependents(t, pool)
	deleteAlone(t, pool)
	orphanAll(t, pool)
	copied := podsOf(t.Context(), t, ns, "pool")["pool-0"] // as by kubectl debug --copy-to --keep-labels
	copied.Name, copied.ResourceVersion, copied.UID = "pool-debug", "", ""

	pool = newPool(ns, "pool", "jobs", 2)
	edit(pool)
	create(t, copied, pool)
	o, _ := operator(t, ns)
	waitForCondition(t, pool, "Ready", "True Ready")
	quiet(t, o)
	requireAdopted(t, pool, left)
	require.Zero(t, o.podCreates.Load()+o.podDeletes.Load())
}

func TestProducerAdoptsWhatItsNamesakeLeft(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	reconciled := func() *v1alpha1.Producer {
		producer := newProducer(ns, "jobs")
		create(t, producer)
		_, err := producerReconciler(api, stopped()).Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(producer)})
		require.NoError(t, err)
		requireCondition(t, producer, "Degraded", "False AsExpected")
		return producer
	}
	first := reconciled()
	left := dependents(t, first)
	deleteAlone(t, first)
	orphanAll(t, first)
	second := reconciled()
	requireAdopted(t, second, left)

	deleteAlone(t, second)
	orphanAll(t, second)
	third := onVolume(newProducer(ns, "jobs"), "1Gi")
	create(t, third)
	_, err := producerReconciler(api, stopped()).Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(third)})
	require.NoError(t, err)
	require.Contains(t, requireCondition(t, third, "Degraded", "True NameConflict"), "Deployment jobs-producer")
	require.Error(t, api.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "jobs-producer"}, &appsv1.StatefulSet{}), "two queues would share the jobs")
}

// Releases up to v0.2.0 stored the keys of a revision unsorted.
func TestOperatorOrphansRevisionsThatTheGarbageCollectorCannot(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	r, pool := poolReconciler(api, stopped()), newPool(ns, "pool", "jobs", 0)
	createWithKeys(t, newProducer(ns, "jobs"), pool)
	reconcile(t, r, pool)
	var revisions appsv1.ControllerRevisionList
	require.NoError(t, api.List(t.Context(), &revisions, client.InNamespace(ns)))
	old := &revisions.Items[0]
	require.NoError(t, api.Delete(t.Context(), old))
	template, err := json.Marshal(pool.Spec.Template)
	require.NoError(t, err)
	old.ResourceVersion, old.UID, old.Data.Raw = "", "", []byte(`{"template":`+string(template)+`,"membership":"Attached"}`)
	create(t, old)

	deleteAlone(t, pool)
	reconcile(t, r, pool)
	orphanAll(t, pool)
	pool = newPool(ns, "pool", "jobs", 0)
	create(t, pool)
	reconcile(t, r, pool)
	require.Contains(t, dependents(t, pool), old.UID)
}

// An adopted pod would be deleted with its owner.
func TestPoolThatIsBeingDeletedAdoptsNothing(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	pool := newPool(ns, "pool", "jobs", 1)
	createWithKeys(t, newProducer(ns, "jobs"), pool)
	reconcile(t, poolReconciler(api, stopped()), pool)
	r := poolReconciler(frozen(t, pool, v1alpha1.WorkerPoolKind), stopped())
	deleteAlone(t, pool)
	orphanAll(t, pool)
	reconcile(t, r, pool)
	require.Empty(t, dependents(t, pool))
}

// frozen returns a client that shows an object as it is now, as a cache does that lags.
func frozen(t *testing.T, object client.Object, kind string) client.Client {
	t.Helper()
	seen := untypedOf(kind, object)
	read(t, object.GetNamespace(), object.GetName(), seen)
	return interceptor.NewClient(api, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
			if u, ok := into.(runtime.Unstructured); ok && into.GetObjectKind().GroupVersionKind().Kind == kind {
				u.SetUnstructuredContent(seen.DeepCopy().Object)
				return nil
			}
			return c.Get(ctx, key, into, opts...)
		},
	})
}

// A status that follows from an older one repeats its Warning.
func TestNoReconcileWhileTheCacheLacksTheLastStatus(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	producer, pool := newProducer(ns, "jobs"), newPool(ns, "pool", "jobs", 0)
	create(t, producer, pool, &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "jobs"}, Spec: corev1.ServiceSpec{ClusterIP: "None"}},
		&policyv1.PodDisruptionBudget{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "pool-worker"}})
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Eviction.Safe = v1alpha1.EvictionSafeNever })
	producers, pools := producerReconciler(frozen(t, producer, v1alpha1.ProducerKind), stopped()), poolReconciler(frozen(t, pool, v1alpha1.WorkerPoolKind), stopped())
	for _, warned := range []assert.ComparisonAssertionFunc{assert.Contains, assert.NotContains} {
		_, err := producers.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(producer)})
		require.NoError(t, err)
		reconcile(t, pools, pool)
		warned(t, recorded(producers.Recorder), "Warning NameConflict")
		warned(t, recorded(pools.Recorder), "Warning NameConflict")
	}
}
