package elastic

import (
	"context"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/workpull/operator/runtime/control"
)

// unready has the pods that fail a readiness probe of the user. The producer's answers show which pods it chooses last,
// and it is called only if these differ. That covers a restart of either side.
type unready struct {
	pods map[types.UID]bool
	next time.Time // only a later answer leads to another call
}

func (u *unready) differs(holdings map[types.UID]*holding) bool {
	for uid, h := range holdings {
		if h.unready != u.pods[uid] {
			return true
		}
	}
	return false
}

// unreadyPods returns the unready pods of all pools of a Producer.
func (r *Reconciler) unreadyPods(producer types.NamespacedName) map[types.UID]bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	pods := map[types.UID]bool{}
	if s := r.scalers[producer]; s != nil {
		for name := range s.pools {
			for _, uid := range s.pools[name].Unready {
				pods[uid] = true
			}
		}
	}
	return pods
}

// reportUnready has the producer choose these pods last, and no others.
func (l *link) reportUnready(ctx context.Context, pods map[types.UID]bool) {
	l.mu.Lock()
	l.unready.pods = pods
	due := l.heard.After(l.unready.next) && l.unready.differs(l.holdings)
	l.mu.Unlock()
	n := l.knowledge()
	if !due || n.client == nil || n.stale(time.Now()) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	next := time.Now()
	if err := n.client.SetUnready(ctx, texts(slices.Sorted(maps.Keys(pods)))...); err != nil {
		ctrl.LoggerFrom(ctx).Info("Failed to notify the producer of unready worker pods", "reason", control.Cut(err.Error(), longestReason))
		next = next.Add(callPause)
	}
	l.mu.Lock()
	l.unready.next = next
	l.mu.Unlock()
}
