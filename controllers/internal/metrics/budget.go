package metrics

import "github.com/workpull/operator/api/v1alpha1"

// budget sends the amounts of a WorkerBudget, and those of each pool in it.
func (s series) budget(b *v1alpha1.WorkerBudget) {
	s = s.with("budget", b.Name).with("resource", string(b.Spec.Resource))
	gauge(s, "workpull_budget_limit", b.Spec.Limit.AsFloat64Slow(), "How much the pods of all pools in the budget may request together.")
	gauge(s, "workpull_budget_need", b.Status.Need.AsFloat64Slow(), "How much all pools in the budget need together. It can be above the limit.")
	for i := range b.Status.Pools {
		p := &b.Status.Pools[i]
		member := s.with("producer", p.Producer).with("pool", p.Name)
		gauge(member, "workpull_budget_pool_need", p.Need.AsFloat64Slow(),
			"How much the pool needs for its jobs and its minReplicas, up to its maxReplicas. Idle and spare workers do not count.")
		gauge(member, "workpull_budget_pool_share", p.Share.AsFloat64Slow(),
			"How much the budget gives to the pool now. It is 0 while the pool waits for its turn.")
		gauge(member, "workpull_budget_pool_used", p.Used.AsFloat64Slow(),
			"How much the pool's pods request. It is above the share while retired workers finish their jobs.")
	}
}
