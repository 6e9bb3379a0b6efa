// Package teardown tells the workers of a deleted namespace that no producer will come. They would otherwise wait for
// one to report their last outcomes, and keep the namespace from ending (docs/decisions/007-what-a-queue-keeps.md).
package teardown

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/readiness"
	"github.com/workpull/operator/controllers/podstate"
)

const (
	// namespaceInterval is how often a namespace is checked while all our pods in it are terminating.
	namespaceInterval = 10 * time.Second
	// retryInterval is how soon workers are told again if one has not answered.
	retryInterval = 2 * time.Second
	// atOnce bounds the requests to workers that are in progress.
	atOnce = 64
)

// Reconciler reconciles namespaces. It goes by their pods, because the pools may be gone already.
type Reconciler struct {
	// Client reads from the cache and writes.
	Client client.Client
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	namespaceOf := func(_ context.Context, pod client.Object) []ctrl.Request {
		if pod.GetDeletionTimestamp() == nil {
			return nil
		}
		return []ctrl.Request{{NamespacedName: client.ObjectKey{Name: pod.GetNamespace()}}}
	}
	err := ctrl.NewControllerManagedBy(mgr).Named("teardown").Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(namespaceOf)).Complete(r)
	if err != nil {
		return fmt.Errorf("set up the controller of deleted namespaces: %w", err)
	}
	return nil
}

// Reconcile asks the API server only if all our pods in the namespace are terminating, and a worker is among them.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	var pods corev1.PodList
	if err := r.Client.List(ctx, &pods, client.InNamespace(req.Name), client.UnsafeDisableDeepCopy); err != nil {
		return ctrl.Result{}, fmt.Errorf("list the pods of namespace %s: %w", req.Name, err)
	}
	var workers []*corev1.Pod
	for i := range pods.Items {
		switch pod := &pods.Items[i]; {
		case pod.DeletionTimestamp == nil:
			return ctrl.Result{}, nil
		case pod.Labels[v1alpha1.LabelComponent] == v1alpha1.ComponentWorker && pod.Status.PodIP != "" && !podstate.Ended(pod) && !podstate.NodeLost(pod):
			workers = append(workers, pod)
		}
	}
	switch {
	case len(workers) == 0:
		return ctrl.Result{}, nil
	case !r.deleted(ctx, req.Name):
		return ctrl.Result{RequeueAfter: namespaceInterval}, nil
	case !tell(ctx, workers):
		return ctrl.Result{RequeueAfter: retryInterval}, nil
	}
	return ctrl.Result{}, nil
}

// deleted reports whether a namespace is being deleted. The refusal of a dry run says so.
func (r *Reconciler) deleted(ctx context.Context, namespace string) bool {
	probe := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "workpull-dry-run-"}}
	return apierrors.HasStatusCause(r.Client.Create(ctx, probe, client.DryRunAll), corev1.NamespaceTerminatingCause)
}

// tell reports whether all workers have answered.
func tell(ctx context.Context, workers []*corev1.Pod) bool {
	var requests errgroup.Group
	requests.SetLimit(atOnce)
	for _, pod := range workers {
		requests.Go(func() error { return readiness.TellNoProducer(ctx, pod) })
	}
	return requests.Wait() == nil
}
