package metrics

import (
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
)

// Reason is why the operator deleted a worker's pod.
type Reason int

// The reasons for deleting a pod.
const (
	Failed Reason = iota
	Surplus
	Outdated
	Recycled
	Node
	// Unconfirmed pods were deleted while the producer did not answer, so they may have had a job.
	Unconfirmed
)

var reasonLabels = [...]string{
	Failed: "failed", Surplus: "surplus", Outdated: "outdated", Recycled: "recycled", Node: "node", Unconfirmed: "unconfirmed",
}

// pool is what was recorded of a WorkerPool.
type pool struct {
	uid        types.UID
	producer   string
	autoscaled bool
	status     *v1alpha1.WorkerPoolStatus
	created    int
	deleted    [len(reasonLabels)]int
}

// invalid reports whether the pool has an invalid spec. Its decisions are then outdated, and not carried out.
func (p *pool) invalid() bool {
	c := meta.FindStatusCondition(p.status.Conditions, v1alpha1.ConditionDegraded)
	return c != nil && c.Reason == v1alpha1.ReasonInvalidSpec
}

// pool sends the metrics that every pool has.
func (s series) pool(p *pool, report elastic.Report) {
	status := p.status
	gauge(s, "workpull_pool_desired_workers", status.DesiredReplicas, "Pods that the pool should have.")
	gauge(s, "workpull_pool_starting_workers", status.StartingReplicas, "Pods that wait for a node or are starting.")
	gauge(s, "workpull_pool_ready_workers", status.ReadyReplicas, "Pods that are ready.")
	optional(s, "workpull_pool_busy_workers", status.BusyReplicas, "Pods that have a job.")
	optional(s, "workpull_pool_idle_workers", status.IdleReplicas, "Pods that are registered and have no job.")
	gauge(s, "workpull_pool_retiring_workers", status.RetiringReplicas, "Pods that are finishing their jobs and get no more.")
	gauge(s, "workpull_pool_terminating_workers", status.TerminatingReplicas, "Pods that are being deleted.")
	gauge(s, "workpull_pool_failed_workers", status.FailedReplicas, "Pods that failed, keep crashing, missed their startup deadline, or are on a lost node.")
	gauge(s, "workpull_pool_updated_workers", status.UpdatedReplicas, "Pods that have the current template.")
	s.conditions("workpull_pool_condition", status.Conditions,
		"1 if a condition of the pool is True, 0 if it is False. The label `condition` is its type.")

	s.counter("workpull_pool_workers_created_total", p.created, "Pods that the operator created.")
	for why, pods := range p.deleted {
		s.with("reason", reasonLabels[why]).counter("workpull_pool_workers_deleted_total", pods,
			"Pods that the operator deleted, by reason: `surplus`, `outdated` (old template), `recycled`, `node` (had to leave its node), "+
				"`failed`, or `unconfirmed` (the producer did not confirm that the pod had no job).")
	}
	if report.Silent || report.Pods != nil {
		s.flag("workpull_pool_producer_reachable", !report.Silent,
			"0 if the producer has not answered the operator for 5 s, otherwise 1. "+
				"Absent if the producer has neither workers nor a pool with autoscaling.")
	}
}
