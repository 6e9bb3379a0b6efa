package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/room"
)

// +kubebuilder:rbac:groups="",resources=nodes,verbs=list;watch

// byNode is the index of worker pods by the name of their node.
const byNode = "workpull.dev/node"

// keptAfterDeletion is how long a deleted node keeps its state. Kubernetes deletes its pods about a minute later.
const keptAfterDeletion = 5 * time.Minute

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

var (
	_ source.SyncingSource = (*Watch)(nil)
	_ room.Nodes           = (*Watch)(nil)
)

// Watch knows the states of the nodes. As a source, it has a WorkerPool reconciled when the node of one of its pods
// changes its state.
//
// It has an informer of its own. With one of the manager's cache, the operator would not start under a role that may
// not read nodes.
type Watch struct {
	volumes
	pods      client.Reader
	informer  toolscache.SharedInformer
	handler   toolscache.ResourceEventHandlerRegistration
	forbidden chan struct{} // closed when the API server first refuses to list nodes

	autopilot atomic.Bool

	mu      sync.RWMutex
	signals map[string][]signal // by name, only of nodes that have some
}

// NewWatch returns a Watch for one controller of a manager that has not started. Its index of pods makes a standby
// operator cache pods too.
func NewWatch(ctx context.Context, mgr ctrl.Manager) (*Watch, error) {
	core, err := corev1client.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("create a client for nodes: %w", err)
	}
	if err := mgr.GetFieldIndexer().IndexField(ctx, &corev1.Pod{}, byNode, nodeOfWorker); err != nil {
		return nil, fmt.Errorf("index pods by node: %w", err)
	}
	all := toolscache.NewListWatchFromClient(core.RESTClient(), "nodes", metav1.NamespaceAll, fields.Everything())
	return &Watch{
		volumes: newVolumes(mgr.GetAPIReader()), pods: mgr.GetCache(), informer: toolscache.NewSharedInformer(all, &corev1.Node{}, 0),
		forbidden: make(chan struct{}), signals: map[string][]signal{},
	}, nil
}

func nodeOfWorker(object client.Object) []string {
	pod, ok := object.(*corev1.Pod)
	if !ok || pod.Spec.NodeName == "" || pod.Labels[v1alpha1.LabelPool] == "" {
		return nil
	}
	return []string{pod.Spec.NodeName}
}

// StateOf returns the state of a pod's node. Unknown nodes are Usable.
func (w *Watch) StateOf(pod *corev1.Pod) State {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return stateOf(w.signals[pod.Spec.NodeName], pod)
}

// Autopilot reports whether the cluster has had a node of GKE Autopilot. It is false for a nil Watch.
func (w *Watch) Autopilot() bool { return w != nil && w.autopilot.Load() }

// ofAutopilot goes by the node's name, because GKE's standard clusters serve Autopilot's API group too.
func ofAutopilot(node *corev1.Node) bool {
	return strings.HasPrefix(node.Name, "gk3-") && node.Labels["cloud.google.com/gke-nodepool"] != ""
}

// Node returns a node with its labels, taints and allocatable resources, or nil. It is read only.
func (w *Watch) Node(name string) *corev1.Node {
	object, _, _ := w.informer.GetStore().GetByKey(name) // the store returns no error
	node, _ := object.(*corev1.Node)
	return node
}

// Admits reports whether a node's labels and taints allow a pod, and the volumes that ReadVolumes has read. Unknown nodes do.
func (w *Watch) Admits(name string, pod *corev1.Pod) bool {
	node := w.Node(name)
	return node == nil || admits(node, pod) && w.usableOn(node, pod)
}

// Allocatable returns what the nodes have for pods, by their names. It is read only.
func (w *Watch) Allocatable() map[string]corev1.ResourceList {
	all := map[string]corev1.ResourceList{}
	for _, object := range w.informer.GetStore().List() {
		if node := object.(*corev1.Node); len(node.Status.Allocatable) > 0 {
			all[node.Name] = node.Status.Allocatable
		}
	}
	return all
}

// String names the source in the log.
func (w *Watch) String() string { return "nodes" }

// Start implements source.Source.
func (w *Watch) Start(ctx context.Context, pools queue) error {
	changed := func(object any) {
		if node, ok := object.(*corev1.Node); ok {
			if ofAutopilot(node) {
				w.autopilot.Store(true)
			}
			w.set(ctx, pools, node.Name, signalsOf(node))
		}
	}
	var err error
	w.handler, err = w.informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc:    changed,
		UpdateFunc: func(_, object any) { changed(object) },
		DeleteFunc: func(object any) {
			if name, err := toolscache.DeletionHandlingObjectToName(object); err == nil {
				time.AfterFunc(keptAfterDeletion, func() { w.forget(ctx, pools, name.Name) })
			}
		},
	})
	if err := errors.Join(err, w.informer.SetTransform(trim), w.informer.SetWatchErrorHandlerWithContext(w.failed)); err != nil {
		return fmt.Errorf("watch nodes: %w", err)
	}
	go w.informer.RunWithContext(ctx)
	return nil
}

// WaitForSync implements source.SyncingSource. Without it, a new leader would take the replacements of workers on
// cordoned nodes for surplus.
func (w *Watch) WaitForSync(ctx context.Context) error {
	select {
	case <-w.handler.HasSyncedChecker().Done():
	case <-w.forbidden:
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return fmt.Errorf("list nodes: %w", ctx.Err())
		}
	}
	return nil
}

// failed logs an error of the informer, and a missing permission only once. The informer tries again.
func (w *Watch) failed(ctx context.Context, r *toolscache.Reflector, err error) {
	if !apierrors.IsForbidden(err) {
		toolscache.DefaultWatchErrorHandler(ctx, r, err)
		return
	}
	select {
	case <-w.forbidden:
	default:
		ctrl.LoggerFrom(ctx).Info("No permission to list and watch nodes; workers will not be moved off cordoned nodes until it is granted", "reason", err.Error())
		close(w.forbidden)
	}
}

// forget drops the signals of a deleted node, unless another node has its name by now.
func (w *Watch) forget(ctx context.Context, pools queue, node string) {
	if _, exists, _ := w.informer.GetStore().GetByKey(node); !exists && ctx.Err() == nil {
		w.set(ctx, pools, node, nil)
	}
}

// set stores the signals of a node. If they changed, the pools with pods there are reconciled.
func (w *Watch) set(ctx context.Context, pools queue, node string, signals []signal) {
	w.mu.Lock()
	same := slices.Equal(w.signals[node], signals)
	if w.signals[node] = signals; len(signals) == 0 {
		delete(w.signals, node)
	}
	w.mu.Unlock()
	if same {
		return
	}
	var pods corev1.PodList
	if err := w.pods.List(ctx, &pods, client.MatchingFields{byNode: node}, client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to list the workers on a node", "node", node)
	}
	for i := range pods.Items {
		pod := &pods.Items[i]
		pools.Add(reconcile.Request{NamespacedName: client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[v1alpha1.LabelPool]}})
	}
}

// trim keeps only the fields that signalsOf, admits and Allocatable read. The status is large, with a list of all images.
func trim(object any) (any, error) {
	node, ok := object.(*corev1.Node)
	if !ok {
		return object, nil
	}
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: node.Name, Labels: node.Labels, ResourceVersion: node.ResourceVersion, DeletionTimestamp: node.DeletionTimestamp},
		Spec:       corev1.NodeSpec{Unschedulable: node.Spec.Unschedulable, Taints: node.Spec.Taints},
		Status:     corev1.NodeStatus{Allocatable: node.Status.Allocatable},
	}, nil
}
