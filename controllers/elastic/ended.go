package elastic

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/runtime/control"
)

// noteEnd remembers a pod that has ended or is gone, if its producer still lists workers in it.
func (r *Reconciler) noteEnd(pod client.Object) {
	r.mu.Lock()
	l := r.links[types.NamespacedName{Namespace: pod.GetNamespace(), Name: pod.GetLabels()[v1alpha1.LabelProducer]}]
	r.mu.Unlock()
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holdings[pod.GetUID()] != nil {
		l.ended = append(l.ended, pod.GetUID())
	}
}

// reportEnds tells the producer of ended pods, so that their jobs need not wait for the lease. After a failure it tries
// again, as long as the producer lists their workers.
func (l *link) reportEnds(ctx context.Context) {
	l.mu.Lock()
	l.ended = slices.DeleteFunc(l.ended, func(uid types.UID) bool { return l.holdings[uid] == nil })
	ended := slices.Clone(l.ended)
	l.mu.Unlock()
	n, now := l.knowledge(), time.Now()
	if len(ended) == 0 || n.client == nil || n.stale(now) || now.Before(l.reportAt) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	for _, uid := range ended {
		if _, err := n.client.WorkerGone(ctx, string(uid)); err != nil {
			ctrl.LoggerFrom(ctx).Info("Failed to notify the producer that a worker pod has terminated", "reason", control.Cut(err.Error(), longestReason))
			l.reportAt = now.Add(callPause)
			return
		}
		l.mu.Lock()
		l.ended = l.ended[1:]
		l.mu.Unlock()
	}
}
