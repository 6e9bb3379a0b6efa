package workerpool

import (
	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/metrics"
)

// countedAs has the label of each reason of a departure. All others count as surplus.
var countedAs = map[string]metrics.Reason{
	becauseBroken: metrics.Failed, becauseSurplus: metrics.Surplus, becauseOutdated: metrics.Outdated,
	becauseSpent: metrics.Recycled, becauseNode: metrics.Node, becauseAvoids: metrics.Node,
	becauseUnconfirmed: metrics.Unconfirmed, becauseMute: metrics.Unconfirmed,
}

// recordMetrics exports the result of a reconcile, also if the write of the status waits or fails.
func (r *Reconciler) recordMetrics(pool *v1alpha1.WorkerPool, status *v1alpha1.WorkerPoolStatus, out outcome) {
	deleted := make([]metrics.Reason, len(out.deleted))
	for i, d := range out.deleted {
		deleted[i] = countedAs[d.why]
	}
	r.Metrics.RecordPool(pool, status, len(out.created), deleted)
}
