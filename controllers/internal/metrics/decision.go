package metrics

import (
	"cmp"

	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/scaling"
)

// decision sends the numbers behind the last decision for a pool with autoscaling.
func (s series) decision(order *elastic.Order) {
	n := &order.Numbers
	s.with("limit", cmp.Or(order.Decision.LimitedBy, "None")).flag("workpull_decision_limited_by", true,
		"Always 1. The label `limit` is status.lastDecision.limitedBy, or `None` if that is empty.")
	gauge(s, "workpull_decision_min_workers", n.Min, "Minimum number of workers in effect, after schedules, spec.suspend and the pool's budget.")
	gauge(s, "workpull_decision_max_workers", n.Max, "Maximum number of workers in effect, after schedules, spec.suspend and the pool's budget.")
	if !order.Stale {
		s.demand(n)
		s.capacity(n)
	}
}

// demand sends the numbers about the jobs.
func (s series) demand(n *scaling.Numbers) {
	for state, jobs := range map[string]*int64{"waiting": n.Waiting, "buffered": n.Buffered, "running": n.Running, "delayed": n.Delayed} {
		optional(s.with("state", state), "workpull_decision_jobs", jobs,
			"Jobs of the pool's lanes, by state: `waiting` (not dispatched), `buffered` (dispatched, not started), `running`, "+
				"or `delayed` (waiting for a retry).")
	}
	optional(s, "workpull_decision_source_messages", &n.InSources, "Messages in the sources of a full producer that the decision counts as work.")
	gauge(s, "workpull_decision_finishing_jobs", n.OnLeaving, "Running jobs on workers that are leaving. They need no other worker.")
	optional(s, "workpull_decision_arrivals_per_second", n.ArrivalRate, "Accepted jobs per second, as a moving average over 30 s. A scheduled job counts when it is due.")
	optional(s, "workpull_decision_completions_per_second", n.ServiceRate, "Confirmed jobs per second, as a moving average over 30 s.")
	if n.JobTime > 0 { // targetJobsPerSlot assumes none
		gauge(s, "workpull_decision_job_time_seconds", n.JobTime.Seconds(), "How long a waiting job is expected to take.")
		gauge(s, "workpull_decision_residual_time_seconds", n.Residual.Seconds(), "The mean job time. The operator expects a running job to take that much longer, however old it is.")
	}
	s.flag("workpull_decision_job_time_measured", n.Measured,
		"1 once a job was measured, 0 while the job time and the residual time are assumed.")
	gauge(s, "workpull_decision_needed_slots", n.Slots, "Slots that all jobs of the pool's lanes need to meet its target.")
	gauge(s, "workpull_decision_wanted_workers", n.Wanted,
		"The pool's share of the needed slots, in pods, as far as the pool can grow. The idle timeout and stabilization are not applied yet.")
}

// capacity sends the numbers about the pods.
func (s series) capacity(n *scaling.Numbers) {
	for state, pods := range map[string]int{
		"busy": n.Busy, "idle": n.Idle, "starting": n.Starting, "unscheduled": n.Unscheduled, "not_ready": n.NotReady,
		"failing": n.Failing, "lost": n.Lost, "terminating": n.Terminating, "leaving": n.Leaving,
	} {
		gauge(s.with("state", state), "workpull_decision_workers", pods,
			"Pods as the decision counted them, by state: `busy`, `idle`, `starting`, `unscheduled`, `not_ready`, `failing`, `lost`, "+
				"`terminating` or `leaving`. Leaving pods are removed whatever the decision is. Other retiring pods count as busy or idle. "+
				"Surge pods of a rollout are not counted.")
	}
	if n.StartTime > 0 {
		gauge(s, "workpull_decision_start_time_seconds", n.StartTime.Seconds(),
			"How long the pool's last pods took from their creation to readiness. Absent until this operator process has seen one start.")
	}
	if n.IdleTimeout > 0 {
		gauge(s, "workpull_decision_idle_timeout_seconds", n.IdleTimeout.Seconds(), "The idle timeout that the operator chose. Absent if the pool sets its own.")
		gauge(s, "workpull_decision_warm_workers", n.Warm, "The greatest number of surplus workers that stay for the chosen idle timeout.")
	}
	gauge(s, "workpull_decision_stuck_workers", n.Stuck, "Pods that have been unusable for too long to count as capacity.")
}
