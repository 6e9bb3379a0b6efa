package budget

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/optional"
	"github.com/workpull/operator/controllers/untyped"
)

// collectFor is how long changes in the accounts are collected for one reconcile.
const collectFor = 100 * time.Millisecond

// +kubebuilder:rbac:groups=workpull.dev,resources=workerbudgets,verbs=get;list;watch
// +kubebuilder:rbac:groups=workpull.dev,resources=workerbudgets/status,verbs=patch

// SetupWithManager registers the reconciler for some namespaces, or for all. The manager also starts in a cluster
// without the CRD, and under a role without the permission. Both can be added later without a restart.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, namespaces []string) error {
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{v1alpha1.GroupVersion}) // discovery would fail without the CRD
	mapper.Add(v1alpha1.GroupVersion.WithKind(v1alpha1.WorkerBudgetKind), meta.RESTScopeNamespace)
	if len(namespaces) == 0 {
		namespaces = []string{cache.AllNamespaces}
	}
	builder := ctrl.NewControllerManagedBy(mgr).Named("workerbudget")
	r.watches = map[string]*optional.Watch{}
	for _, namespace := range namespaces {
		watch, err := optional.NewWatch(context.Background(), mgr, untyped.Object(v1alpha1.WorkerBudgetKind), []string{namespace},
			cache.Options{Mapper: mapper, DefaultTransform: cache.TransformStripManagedFields()})
		if err != nil {
			return err
		}
		r.watches[namespace] = watch
		builder.WatchesRawSource(watch.Source(&handler.EnqueueRequestForObject{}))
	}
	changes := source.Func(func(_ context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		r.Accounts.Notify(func(key types.NamespacedName) { q.AddAfter(reconcile.Request{NamespacedName: key}, collectFor) })
		return nil
	})
	if err := builder.WatchesRawSource(changes).Complete(r); err != nil {
		return fmt.Errorf("set up the WorkerBudget controller: %w", err)
	}
	return nil
}

// cacheOf returns the cache of a namespace's budgets. Without a cache it returns the cause, or "" if it is still being filled.
func (r *Reconciler) cacheOf(namespace string) (budgets client.Reader, cause string) {
	switch watch := cmp.Or(r.watches[namespace], r.watches[cache.AllNamespaces]); {
	case r.Cache != nil:
		return r.Cache, ""
	case watch == nil:
		return nil, "the operator does not watch its namespace"
	case watch.Unserved():
		return nil, "the cluster lacks the CRD workerbudgets.workpull.dev, so upgrade the CRDs"
	case watch.Forbidden():
		return nil, "the operator's role may not list workerbudgets, so upgrade the role"
	default:
		return watch.Cache(), ""
	}
}
