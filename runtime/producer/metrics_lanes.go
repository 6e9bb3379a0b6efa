package producer

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// laneMetrics are the metrics with the labels lane and kind. docs/reference/metrics.md is generated from the names and
// help texts.
type laneMetrics struct {
	jobs, accepted, confirmed, rejected                     scraped
	unstartedAge, blocked, paused, noPool, failing, tripped scraped
	pool, rateWait, stuck                                   scraped
}

func newLaneMetrics() *laneMetrics {
	return &laneMetrics{
		jobs: gauge("workpull_kind_jobs",
			"Jobs of one kind in one lane that are `scheduled`, `waiting`, `running`, `delayed` or `dead`. Beyond 1,000 kinds, further ones have the kind `(other)`.", "lane", "kind", "state"),
		accepted:  counter("workpull_kind_accepted_total", "Jobs of one kind in one lane that the producer accepted.", "lane", "kind"),
		confirmed: counter("workpull_kind_confirmed_total", "Jobs of one kind in one lane that a worker finished and confirmed.", "lane", "kind"),
		rejected:  counter("workpull_kind_rejected_total", "Runs of one kind in one lane that a worker rejected.", "lane", "kind"),
		stuck: gauge("workpull_kind_jobs_stuck",
			"Jobs of one kind in one lane that are `overdue` while others wait, or `failing` while none succeeds. `unjudged` jobs run long, and their usual time is not known yet. A kind with a name has no series without such jobs.", "lane", "kind", "cause"),
		unstartedAge: gauge("workpull_lane_oldest_unstarted_job_age_seconds", "How long the lane's oldest waiting or buffered job has waited. 0 if there is none.", "lane"),
		blocked:      gauge("workpull_lane_jobs_blocked", "Waiting jobs that cannot start because of the lane's `concurrency` or `delivery.groupConcurrency`.", "lane"),
		paused:       gauge("workpull_lane_paused", "1 while the lane is paused.", "lane"),
		noPool:       gauge("workpull_lane_without_pool", "1 while no pool serves the lane.", "lane"),
		pool:         gauge("workpull_lane_pool", "1 for each pool that serves the lane. Absent unless the Producer or one of its pools has lanes.", "lane", "pool"),
		rateWait:     gauge("workpull_lane_rate_limit_wait_seconds", "Time until the rate limit lets a job of the lane start. 0 if one can start now.", "lane"),
		failing:      gauge("workpull_lane_jobs_failing", "`workpull_jobs_failing` for one lane.", "lane"),
		tripped:      gauge("workpull_lane_circuit_breaker_tripped", "1 while the lane's circuit breaker assumes an outage.", "lane"),
	}
}

func (m *laneMetrics) describe(to chan<- *prometheus.Desc) {
	for _, s := range []scraped{m.jobs, m.accepted, m.confirmed, m.rejected, m.unstartedAge, m.blocked, m.paused, m.noPool, m.failing, m.tripped, m.pool, m.rateWait, m.stuck} {
		to <- s.desc
	}
}

func (m *laneMetrics) collect(to chan<- prometheus.Metric, l *workpull.LaneSnapshot) {
	to <- m.unstartedAge.sample(l.UnstartedAge.Seconds(), l.Name)
	to <- m.blocked.sample(float64(l.Blocked), l.Name)
	to <- m.paused.flag(l.Paused, l.Name)
	to <- m.noPool.flag(l.NoPool, l.Name)
	to <- m.failing.sample(float64(l.FailingJobs), l.Name)
	to <- m.tripped.flag(l.BreakerTripped, l.Name)
	to <- m.rateWait.sample(l.RateWait.Seconds(), l.Name)
	for _, pool := range l.Pools {
		to <- m.pool.sample(1, l.Name, pool)
	}
	for _, cause := range [...]job.StuckCause{job.Overdue, job.OnlyFailing, job.Unjudged} { // zeros for each kind would be thousands of series
		if !slices.ContainsFunc(l.Stuck, func(s job.Stuck) bool { return s.Kind == "" && s.Cause == cause }) {
			to <- m.stuck.sample(0, l.Name, "", string(cause))
		}
	}
	for _, s := range l.Stuck {
		if s.Cause != job.Overlong && s.Cause != job.OnlySnoozed { // these must raise no alert
			to <- m.stuck.sample(float64(s.Jobs), l.Name, s.Kind, string(s.Cause))
		}
	}
	for _, k := range l.Kinds {
		for _, state := range [...]job.State{job.Scheduled, job.Waiting, job.Running, job.Delayed, job.Dead} {
			to <- m.jobs.sample(float64(*k.Of(state)), l.Name, k.Kind, string(state))
		}
		to <- m.accepted.sample(float64(k.Accepted), l.Name, k.Kind)
		to <- m.confirmed.sample(float64(k.Confirmed), l.Name, k.Kind)
		to <- m.rejected.sample(float64(k.Rejected), l.Name, k.Kind)
	}
}
