package elastic

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Local is a Reconciler without Kubernetes. It does not announce new orders, so its user calls Observe regularly.
type Local struct{ *Reconciler }

// StartLocal makes decisions until ctx ends. It calls pods from its own goroutine, for the pods of a Producer and of
// its workers.
func StartLocal(ctx context.Context, pods func(producer types.NamespacedName) []corev1.Pod) Local {
	l := Local{&Reconciler{Clock: clock.RealClock{}, localPods: pods}}
	l.init(dialControl)
	q := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	context.AfterFunc(ctx, q.ShutDown)
	l.producers.begin(ctx, q)
	go l.work(ctx, q)
	return l
}

// PodsChanged must be called after a pod of a Producer or of its workers was added or removed.
func (l Local) PodsChanged(producer types.NamespacedName) { l.producers.add(producer, 0) }

func (l Local) work(ctx context.Context, q queue) {
	for {
		request, down := q.Get()
		if down {
			return
		}
		result, err := l.Reconcile(ctx, request)
		if err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "Failed to make a scaling decision", "producer", request.Name)
			result.RequeueAfter = restInterval
		}
		if result.RequeueAfter > 0 {
			q.AddAfter(request, result.RequeueAfter)
		}
		q.Done(request)
	}
}
