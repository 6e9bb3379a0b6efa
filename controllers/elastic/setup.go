package elastic

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch

// concurrentReconciles is the number of Producers that are reconciled at once. The call to a
// producer that does not answer takes a second.
const concurrentReconciles = 10

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// Queue takes requests to reconcile an object after a pause.
type Queue interface {
	AddAfter(request reconcile.Request, pause time.Duration)
}

// feed has objects reconciled for a reason that is no event of the API server.
type feed struct {
	started chan struct{}
	running context.Context // of the controller
	queue   Queue
}

func newFeed() *feed { return &feed{started: make(chan struct{})} }

// start implements source.Func.
func (f *feed) start(ctx context.Context, q queue) error {
	f.begin(ctx, q)
	return nil
}

func (f *feed) begin(ctx context.Context, q Queue) {
	f.running, f.queue = ctx, q
	close(f.started)
}

// add has an object reconciled after a pause, once however often it is added. Before the
// controller has started it does nothing: that begins with all objects.
func (f *feed) add(key types.NamespacedName, pause time.Duration) {
	select {
	case <-f.started:
		f.queue.AddAfter(reconcile.Request{NamespacedName: key}, pause)
	default:
	}
}

func (r *Reconciler) init(dial Dialer) {
	r.producers, r.pools, r.statuses, r.dial, r.Budgets = newFeed(), newFeed(), newFeed(), dial, r.newAccounts()
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	r.init(dialControl)
	if r.Clock == nil {
		r.Clock = clock.RealClock{}
	}
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &corev1.Pod{}, byProducer, producerKeys); err != nil {
		return fmt.Errorf("index pods by Producer: %w", err)
	}
	enqueue := func(pod client.Object, q queue) {
		if name := pod.GetLabels()[v1alpha1.LabelProducer]; name != "" {
			producer := types.NamespacedName{Namespace: pod.GetNamespace(), Name: name}
			q.AddAfter(reconcile.Request{NamespacedName: producer}, r.pauseOf(producer))
		}
	}
	err := ctrl.NewControllerManagedBy(mgr).
		Named("elastic").
		Watches(&corev1.Pod{}, handler.Funcs{
			CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) { enqueue(e.Object, q) },
			DeleteFunc: func(_ context.Context, e event.DeleteEvent, q queue) {
				r.noteEnd(e.Object)
				enqueue(e.Object, q)
			},
			UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) {
				if e.ObjectNew.GetLabels()[v1alpha1.LabelPool] == "" { // of a worker, the producer says what changed
					enqueue(e.ObjectNew, q)
				} else if pod, ok := e.ObjectNew.(*corev1.Pod); ok && podstate.Ended(pod) {
					r.noteEnd(pod)
					enqueue(pod, q)
				}
			},
		}).
		WatchesRawSource(source.Func(r.producers.start)).
		WithOptions(controller.Options{MaxConcurrentReconciles: concurrentReconciles}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("set up the scaling controller: %w", err)
	}
	return nil
}

// SetupWithoutManager prepares the reconciler for a caller that runs Reconcile itself, such as a simulation. The
// queues get the requests for Producers and for WorkerPools. Connections last until ctx ends.
func (r *Reconciler) SetupWithoutManager(ctx context.Context, dial Dialer, producers, pools Queue) {
	r.init(dial)
	r.producers.begin(ctx, producers)
	r.pools.begin(ctx, pools)
}

// WakePool has a WorkerPool reconciled. It does not block.
func (r *Reconciler) WakePool(pool types.NamespacedName) { r.pools.add(pool, 0) }

// Pools is a source of requests for the WorkerPools that a report has news for. SetupWithManager
// comes first.
func (r *Reconciler) Pools() source.Source { return source.Func(r.pools.start) }
