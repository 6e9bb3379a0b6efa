package workerpool

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/readiness"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/room"
	"github.com/workpull/operator/controllers/untyped"
)

// concurrentReconciles is how many pools are reconciled at once. A webhook that hangs holds a reconcile for up to 30 s, and
// must not delay the pools that it does not cover.
const concurrentReconciles = 32

// +kubebuilder:rbac:groups=workpull.dev,resources=workerpools,verbs=get;list;watch
// +kubebuilder:rbac:groups=workpull.dev,resources=workerpools/status,verbs=get;patch
// +kubebuilder:rbac:groups=workpull.dev,resources=workerpools/scale,verbs=patch
// +kubebuilder:rbac:groups=workpull.dev,resources=workerpools/finalizers,verbs=update
// +kubebuilder:rbac:groups=workpull.dev,resources=producers,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=serviceaccounts,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=rbac.authorization.k8s.io,resources=roles;rolebindings,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=apps,resources=controllerrevisions,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=apps,resources=deployments;statefulsets,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;list;patch

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	r.objects = mgr.GetCache() // the manager's client reads objects without a type from the API server
	r.Init()
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &corev1.Pod{}, byPool, poolKeys); err != nil {
		return fmt.Errorf("index pods by pool: %w", err)
	}
	r.indexed = mgr.GetCache()
	builder := ctrl.NewControllerManagedBy(mgr).
		Named("workerpool").
		For(untyped.Object(v1alpha1.WorkerPoolKind)).
		Watches(&corev1.Pod{}, r.podHandler(mgr)).
		Owns(&corev1.ServiceAccount{}).
		Owns(&policyv1.PodDisruptionBudget{}).
		Owns(&rbacv1.Role{}).
		Owns(&rbacv1.RoleBinding{}).
		Watches(untyped.Object(v1alpha1.ProducerKind), handler.EnqueueRequestsFromMapFunc(r.poolsOf)).
		Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(r.poolsToMakeRoom)).
		Watches(&appsv1.Deployment{}, handler.EnqueueRequestsFromMapFunc(r.poolsToMakeRoom)).
		WatchesRawSource(&r.unready).
		WatchesRawSource(&r.hung).
		WithOptions(controller.Options{MaxConcurrentReconciles: concurrentReconciles})
	if r.Producers != nil {
		builder.WatchesRawSource(r.Producers.Pools())
	}
	if r.Nodes != nil {
		builder.WatchesRawSource(r.Nodes)
	}
	if err := builder.Complete(r); err != nil {
		return fmt.Errorf("set up the WorkerPool controller: %w", err)
	}
	return nil
}

// Init makes a reconciler usable without a manager.
func (r *Reconciler) Init() {
	if r.books == nil {
		r.books = newLedgers()
	}
	if r.RunsNoJob == nil {
		r.RunsNoJob = readiness.RunsNoJob
	}
	if r.PortIsOpen == nil {
		r.PortIsOpen = readiness.PortIsOpen
	}
	if r.NodeStates == nil && r.Nodes != nil {
		r.NodeStates = r.Nodes
	}
	if r.rooms == nil {
		wake := func(types.NamespacedName) {} // the pools also look by themselves
		if r.Producers != nil {
			wake = r.Producers.WakePool
		}
		r.rooms = room.NewMakers(r.NodeStates, wake)
	}
	if r.objects == nil {
		r.objects = r.Client
	}
}

// podHandler enqueues a pod's pool, and notes the end of pods in the ledger
// first.
func (r *Reconciler) podHandler(mgr ctrl.Manager) handler.EventHandler {
	owner := handler.EnqueueRequestForOwner(mgr.GetScheme(), mgr.GetRESTMapper(),
		&v1alpha1.WorkerPool{}, handler.OnlyControllerOwner())
	return handler.Funcs{
		CreateFunc: owner.Create,
		UpdateFunc: owner.Update,
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			r.PodGone(e.Object)
			owner.Delete(ctx, e, q)
		},
		GenericFunc: owner.Generic,
	}
}

// PodGone notes that the cache has seen the end of a pod. Without a manager, call it before the pool is reconciled.
func (r *Reconciler) PodGone(pod client.Object) {
	if ref := metav1.GetControllerOf(pod); ref != nil && ref.Kind == v1alpha1.WorkerPoolKind {
		r.books.podGone(types.NamespacedName{Namespace: pod.GetNamespace(), Name: ref.Name}, pod.GetUID())
	}
}

// poolsToMakeRoom maps a producer's unschedulable pod, or its Deployment with a refused pod, to the Producer's pools.
func (r *Reconciler) poolsToMakeRoom(ctx context.Context, object client.Object) []reconcile.Request {
	waits := false
	switch o := object.(type) {
	case *corev1.Pod:
		waits = o.Labels[v1alpha1.LabelComponent] == v1alpha1.ComponentProducer && podstate.Unschedulable(o)
	case *appsv1.Deployment:
		waits = refusalOf(o) != ""
	}
	if !waits {
		return nil
	}
	return r.poolsOf(ctx, &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: object.GetNamespace(), Name: object.GetLabels()[v1alpha1.LabelProducer]}})
}

// poolsOf maps a Producer to the pools that name it.
func (r *Reconciler) poolsOf(ctx context.Context, producer client.Object) []reconcile.Request {
	pools := untyped.List(v1alpha1.WorkerPoolKind)
	if err := r.objects.List(ctx, pools, client.InNamespace(producer.GetNamespace())); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to list the WorkerPools of a Producer", "producer", producer.GetName())
		return nil
	}
	var requests []reconcile.Request
	for i := range pools.Items {
		if untyped.ProducerOf(&pools.Items[i]) == producer.GetName() {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&pools.Items[i])})
		}
	}
	return requests
}
