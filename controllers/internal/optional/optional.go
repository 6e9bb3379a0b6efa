// Package optional watches a kind for which the operator's role may have no rule, as the roles of earlier releases.
// The manager's cache cannot do that: no controller starts until it has listed every kind.
package optional

import (
	"context"
	"fmt"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// Watch caches one kind. It keeps trying, so a permission that is granted later needs no restart.
type Watch struct {
	cache    cache.Cache
	informer cache.Informer
	live     client.Reader
}

// NewWatch adds a Watch to a manager that has not started. The options select the namespaces and objects.
func NewWatch(ctx context.Context, mgr ctrl.Manager, kind client.Object, options cache.Options) (*Watch, error) {
	options.HTTPClient, options.Scheme, options.Mapper = mgr.GetHTTPClient(), mgr.GetScheme(), mgr.GetRESTMapper()
	var logged sync.Once
	options.DefaultWatchErrorHandler = func(ctx context.Context, r *toolscache.Reflector, err error) {
		if !apierrors.IsForbidden(err) {
			toolscache.DefaultWatchErrorHandler(ctx, r, err)
			return
		}
		logged.Do(func() { mgr.GetLogger().Info("the operator's role lacks an optional permission", "error", err.Error()) })
	}
	objects, err := cache.New(mgr.GetConfig(), options)
	if err != nil {
		return nil, fmt.Errorf("create a cache for %T: %w", kind, err)
	}
	informer, err := objects.GetInformer(ctx, kind)
	if err != nil {
		return nil, fmt.Errorf("create an informer for %T: %w", kind, err)
	}
	if err := mgr.Add(manager.RunnableFunc(objects.Start)); err != nil {
		return nil, fmt.Errorf("add the cache for %T to the manager: %w", kind, err)
	}
	return &Watch{cache: objects, informer: informer, live: mgr.GetAPIReader()}, nil
}

// Reader returns the cache once that is filled, and the API server until then.
func (w *Watch) Reader() client.Reader {
	if w.informer.HasSynced() {
		return w.cache
	}
	return w.live
}

// Source passes the changes of the objects to a handler. A controller does not wait for it.
func (w *Watch) Source(h handler.EventHandler) source.Source {
	return &source.Informer{Informer: w.informer, Handler: h}
}
