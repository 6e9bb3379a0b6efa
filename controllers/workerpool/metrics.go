package workerpool

import (
	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/metrics"
)

// recordMetrics exports the result of a reconcile, also if the write of the status waits or fails.
func (r *Reconciler) recordMetrics(pool *v1alpha1.WorkerPool, status *v1alpha1.WorkerPoolStatus, out outcome) {
	deleted := make([]metrics.Reason, len(out.deleted))
	for i, d := range out.deleted {
		deleted[i] = d.why.counted
	}
	r.Metrics.RecordPool(pool, status, len(out.created), deleted)
}
