package producer

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/untyped"
)

// concurrentReconciles is how many Producers are reconciled at once. A webhook that hangs holds a reconcile for up to 30 s.
const concurrentReconciles = 32

// +kubebuilder:rbac:groups=workpull.dev,resources=producers,verbs=get;list;watch
// +kubebuilder:rbac:groups=workpull.dev,resources=producers/status,verbs=get;patch
// +kubebuilder:rbac:groups=workpull.dev,resources=producers/finalizers,verbs=update
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=get;list;watch;create;patch
// Deleted to be made again with another size of its claim.
// +kubebuilder:rbac:groups=apps,resources=statefulsets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=get;patch
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch
// The updates of Leases and the reading of namespaces are the pods': nobody can grant what it does not hold.
// +kubebuilder:rbac:groups=coordination.k8s.io,resources=leases,verbs=get;list;watch;create;patch;update
// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get
// +kubebuilder:rbac:groups="",resources=services;serviceaccounts,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=rbac.authorization.k8s.io,resources=roles;rolebindings,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;list;patch

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	r.objects = mgr.GetCache() // the manager's client reads objects without a type from the API server
	policies, err := r.watchPolicies(mgr)
	if err != nil {
		return err
	}
	b := ctrl.NewControllerManagedBy(mgr).
		Named("producer").
		For(untyped.Object(v1alpha1.ProducerKind)).
		Owns(&appsv1.Deployment{}).
		Owns(&appsv1.StatefulSet{}).
		Owns(&policyv1.PodDisruptionBudget{}).
		Owns(&coordinationv1.Lease{}, builder.WithPredicates(predicate.Funcs{UpdateFunc: holderChanged})).
		Owns(&corev1.Service{}).
		Owns(&corev1.ServiceAccount{}).
		Owns(&rbacv1.Role{}).
		Owns(&rbacv1.RoleBinding{}).
		Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(r.producerOf)).
		Watches(untyped.Object(v1alpha1.WorkerPoolKind), handler.EnqueueRequestsFromMapFunc(producerOfPool), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WatchesRawSource(&r.unready).
		WatchesRawSource(&r.relays.Reports).
		WatchesRawSource(policies).
		WithOptions(controller.Options{MaxConcurrentReconciles: concurrentReconciles})
	if r.Keys != nil {
		b.WatchesRawSource(r.Keys.Changes())
	}
	if r.Producers != nil {
		b.WatchesRawSource(r.Producers.JobChanges())
	}
	if err := b.Complete(r); err != nil {
		return fmt.Errorf("set up the Producer controller: %w", err)
	}
	return r.setupDeputy(mgr)
}

// holderChanged keeps the renewals of a Lease from being reconciled.
func holderChanged(e event.UpdateEvent) bool {
	before, ok := e.ObjectOld.(*coordinationv1.Lease)
	after, also := e.ObjectNew.(*coordinationv1.Lease)
	return !ok || !also || ptr.Deref(before.Spec.HolderIdentity, "") != ptr.Deref(after.Spec.HolderIdentity, "") ||
		(before.DeletionTimestamp == nil) != (after.DeletionTimestamp == nil)
}

// producerOf maps a pod to its Producer. Of the workers, only those with another transport matter.
func (r *Reconciler) producerOf(ctx context.Context, pod client.Object) []ctrl.Request {
	labels := pod.GetLabels()
	key := client.ObjectKey{Namespace: pod.GetNamespace(), Name: labels[v1alpha1.LabelProducer]}
	component := labels[v1alpha1.LabelComponent]
	if component != v1alpha1.ComponentProducer && component != v1alpha1.ComponentRelay && !r.hasOtherTransport(ctx, key, pod.(*corev1.Pod)) {
		return nil
	}
	return []ctrl.Request{{NamespacedName: key}}
}
