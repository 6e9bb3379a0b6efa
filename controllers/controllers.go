// Package controllers puts the reconcilers of all kinds into a manager.
//
// This package is the operator's own, and is not meant for other programs.
package controllers

import (
	"context"
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/budget"
	"github.com/workpull/operator/controllers/internal/keys"
	"github.com/workpull/operator/controllers/internal/metrics"
	"github.com/workpull/operator/controllers/internal/nodes"
	"github.com/workpull/operator/controllers/internal/teardown"
	"github.com/workpull/operator/controllers/producer"
	"github.com/workpull/operator/controllers/workerpool"
)

// eventSource is the name under which the operator records events.
const eventSource = "workpull-operator"

// NewScheme knows Kubernetes' kinds and the operator's own.
func NewScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	if err := clientgoscheme.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("register the Kubernetes API types: %w", err)
	}
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("register the workpull.dev API types: %w", err)
	}
	return scheme, nil
}

// CacheOptions keep in memory only what the operator made, in the given
// namespaces or, when there are none, in all. Managed fields are kept for what
// is applied (they tell what is owned) and dropped for pods, Producers and WorkerPools.
func CacheOptions(namespaces []string) cache.Options {
	// All that the operator makes has the label of its Producer. A policy may set the label
	// app.kubernetes.io/managed-by to another value.
	ours, err := labels.Parse(v1alpha1.LabelProducer)
	if err != nil { // the name is a constant
		panic(err)
	}
	options := cache.Options{
		ByObject: map[client.Object]cache.ByObject{
			&corev1.Pod{}:                   {Label: ours, Transform: cache.TransformStripManagedFields()},
			&v1alpha1.Producer{}:            {Transform: cache.TransformStripManagedFields()},
			&v1alpha1.WorkerPool{}:          {Transform: cache.TransformStripManagedFields()},
			&corev1.Service{}:               {Label: ours},
			&corev1.ServiceAccount{}:        {Label: ours},
			&appsv1.Deployment{}:            {Label: ours},
			&appsv1.StatefulSet{}:           {Label: ours},
			&appsv1.ControllerRevision{}:    {Label: ours},
			&policyv1.PodDisruptionBudget{}: {Label: ours},
			&coordinationv1.Lease{}:         {Label: ours},
			&rbacv1.Role{}:                  {Label: ours},
			&rbacv1.RoleBinding{}:           {Label: ours},
		},
	}
	if len(namespaces) > 0 {
		options.DefaultNamespaces = map[string]cache.Config{}
		for _, namespace := range namespaces {
			options.DefaultNamespaces[namespace] = cache.Config{}
		}
	}
	return options
}

// Options are the settings of the reconcilers.
type Options struct {
	// Image is the stock image, which runs producers and agents.
	Image children.StockImage
	// RelayImage is the image of relays. If its name is empty, each source's template must name one.
	RelayImage children.StockImage
	// ImagePullSecrets are names of Secrets that producers, relays and workers pull their
	// images with. Each is looked up in the pod's namespace.
	ImagePullSecrets []string
	// FSGroup is the group of producers with an embedded queue whose template names none.
	FSGroup children.FSGroup
	// IgnoreNodes is for an operator that may not read nodes. Workers then stay on cordoned nodes until they are evicted.
	IgnoreNodes bool
	// Metrics gets the metrics of Producers, WorkerPools, WorkerBudgets and scaling decisions. It may be nil.
	Metrics prometheus.Registerer
	// OperatorNamespace is the namespace of the operator's pods, which NetworkPolicies admit. It is "" outside a cluster.
	OperatorNamespace string
	// WatchNamespaces are the namespaces of the manager's cache. None means all.
	WatchNamespaces []string
}

// Setup registers all reconcilers with a manager.
func Setup(mgr ctrl.Manager, image children.StockImage) error {
	return SetupWithOptions(mgr, Options{Image: image})
}

// SetupWithOptions is Setup with further settings.
func SetupWithOptions(mgr ctrl.Manager, options Options) error {
	return setup(mgr, options, clock.RealClock{})
}

// setup takes the clock of the reconcilers' backoffs, so that tests do not wait
// for them.
func setup(mgr ctrl.Manager, options Options, now clock.PassiveClock) error {
	store, err := keys.NewStore(context.Background(), mgr, options.WatchNamespaces)
	if err != nil {
		return err
	}
	listener := &elastic.Reconciler{Client: mgr.GetClient(), Clock: now, TLS: store.ControlConfig}
	if err := listener.SetupWithManager(mgr); err != nil {
		return err
	}
	collector := metrics.NewCollector(listener, mgr.Elected())
	collector.Budgets = listener.Budgets
	if options.Metrics != nil {
		if err := options.Metrics.Register(collector); err != nil {
			return fmt.Errorf("register the metrics: %w", err)
		}
	}
	recorder, err := apply.NewRecorder(mgr, eventSource)
	if err != nil {
		return err
	}
	producers := &producer.Reconciler{
		Client: mgr.GetClient(), Live: mgr.GetAPIReader(),
		Recorder: recorder, Clock: now,
		Image: options.Image, ImagePullSecrets: options.ImagePullSecrets, FSGroup: options.FSGroup, Producers: listener, Metrics: collector,
		OperatorNamespace: options.OperatorNamespace, WatchNamespaces: options.WatchNamespaces, Keys: store, RelayImage: options.RelayImage,
	}
	if err := producers.SetupWithManager(mgr); err != nil {
		return err
	}
	budgets := &budget.Reconciler{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Accounts: listener.Budgets, Clock: now}
	if err := budgets.SetupWithManager(mgr, options.WatchNamespaces); err != nil {
		return err
	}
	if err := (&teardown.Reconciler{Client: mgr.GetClient()}).SetupWithManager(mgr); err != nil {
		return err
	}
	pools := &workerpool.Reconciler{
		Client: mgr.GetClient(), Live: mgr.GetAPIReader(),
		Recorder: recorder, Clock: now,
		Image: options.Image, ImagePullSecrets: options.ImagePullSecrets, Producers: listener, Metrics: collector,
	}
	if !options.IgnoreNodes {
		if pools.Nodes, err = nodes.NewWatch(context.Background(), mgr); err != nil {
			return err
		}
	}
	return pools.SetupWithManager(mgr)
}
