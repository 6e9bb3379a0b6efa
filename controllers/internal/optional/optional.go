// Package optional watches a kind that the operator may lack permission for,
// or whose CRD may not be installed.
// The manager's cache cannot do that: no controller starts until it has listed every kind.
package optional

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// staleFor is how long the cache is not used after a refusal. An informer tries again within a minute.
const staleFor = 2 * time.Minute

// Watch caches one kind. It keeps trying, so a permission that is granted later needs no restart.
type Watch struct {
	cache    cache.Cache
	informer cache.Informer
	refused  atomic.Pointer[refusal] // the last one
}

// refusal is a list or watch that was forbidden, or for whose kind the API server has no CRD.
type refusal struct {
	at       time.Time
	unserved bool
	// reflector had this resource version at the time. It has another one after its next successful list.
	reflector *toolscache.Reflector
	version   string
}

// NewWatch adds a Watch to a manager that has not started. No namespaces means all. The options select the objects.
func NewWatch(ctx context.Context, mgr ctrl.Manager, kind client.Object, namespaces []string, options cache.Options) (*Watch, error) {
	options.HTTPClient, options.Scheme = mgr.GetHTTPClient(), mgr.GetScheme()
	if options.Mapper == nil {
		options.Mapper = mgr.GetRESTMapper()
	}
	options.DefaultNamespaces = map[string]cache.Config{}
	for _, namespace := range namespaces {
		options.DefaultNamespaces[namespace] = cache.Config{}
	}
	w := &Watch{}
	options.DefaultWatchErrorHandler = func(ctx context.Context, r *toolscache.Reflector, err error) {
		unserved := apierrors.IsNotFound(err)
		if !apierrors.IsForbidden(err) && !unserved {
			toolscache.DefaultWatchErrorHandler(ctx, r, err)
			return
		}
		switch first := w.refused.Swap(&refusal{time.Now(), unserved, r, r.LastSyncResourceVersion()}) == nil; {
		case first && unserved:
			mgr.GetLogger().Info("the cluster lacks an optional CRD", "error", err.Error())
		case first:
			mgr.GetLogger().Info("the operator's role lacks an optional permission", "error", err.Error())
		}
	}
	var err error
	if w.cache, err = cache.New(mgr.GetConfig(), options); err != nil {
		return nil, fmt.Errorf("create a cache for %T: %w", kind, err)
	}
	if w.informer, err = w.cache.GetInformer(ctx, kind); err != nil {
		return nil, fmt.Errorf("create an informer for %T: %w", kind, err)
	}
	if err := mgr.Add(manager.RunnableFunc(w.cache.Start)); err != nil {
		return nil, fmt.Errorf("add the cache for %T to the manager: %w", kind, err)
	}
	return w, nil
}

// Cache returns the cache, or nil while it is not filled or may be stale.
func (w *Watch) Cache() client.Reader {
	if w.Forbidden() || !w.informer.HasSynced() {
		return nil
	}
	return w.cache
}

// Forbidden reports whether the API server has refused to list or watch the kind within staleFor, and has sent no list or object since.
func (w *Watch) Forbidden() bool {
	refused := w.refused.Load()
	return refused != nil && time.Since(refused.at) < staleFor && refused.reflector.LastSyncResourceVersion() == refused.version
}

// Unserved reports whether the refusal that Forbidden reports was for a missing CRD.
func (w *Watch) Unserved() bool {
	refused := w.refused.Load()
	return refused != nil && refused.unserved && w.Forbidden()
}

// Source passes the changes of the objects to a handler. A controller does not wait for it.
func (w *Watch) Source(h handler.EventHandler) source.Source {
	// A change shows that the permission is back. The reconcile that it causes must know that.
	allowed := predicate.NewPredicateFuncs(func(client.Object) bool {
		w.refused.Store(nil)
		return true
	})
	return &source.Informer{Informer: w.informer, Handler: h, Predicates: []predicate.Predicate{allowed}}
}
