package producer

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

// jobMetrics collects the metrics that are read from the controller at each scrape. docs/reference/metrics.md is
// generated from the names and help texts.
type jobMetrics struct {
	endpoint *jobs.Endpoint
	pods     *intake.WorkerPods
	lanes    *laneMetrics
	periodic *periodicMetrics

	scheduled, waiting, inFlight, delayed, dead, running, workers, processes, active, unstartedAge, runningAge,
	blocked, groups, rateWait, jobMemory, accepted, confirmed, requeued, rejected, snoozed, canceled, expired, discarded, illegal scraped

	failing, failingFor, tripped, open, shortOfMemory, unstored, dependent scraped

	queueBytes, deferred, withoutRoom scraped

	jobTime *prometheus.Desc
}

// scraped is a gauge or a counter whose value is read at each scrape.
type scraped struct {
	desc *prometheus.Desc
	kind prometheus.ValueType
}

func gauge(name, help string, labels ...string) scraped {
	return scraped{prometheus.NewDesc(name, help, labels, nil), prometheus.GaugeValue}
}

func counter(name, help string, labels ...string) scraped {
	return scraped{prometheus.NewDesc(name, help, labels, nil), prometheus.CounterValue}
}

func (s scraped) sample(value float64, labels ...string) prometheus.Metric {
	return prometheus.MustNewConstMetric(s.desc, s.kind, value, labels...)
}

func (s scraped) flag(set bool, labels ...string) prometheus.Metric {
	if set {
		return s.sample(1, labels...)
	}
	return s.sample(0, labels...)
}

// scrapeTimeout is how long a scrape waits for the controller.
const scrapeTimeout = 2 * time.Second

func newJobMetrics(endpoint *jobs.Endpoint, pods *intake.WorkerPods) *jobMetrics {
	summary := func(name, help string) *prometheus.Desc { return prometheus.NewDesc(name, help, nil, nil) }
	return &jobMetrics{
		endpoint: endpoint, pods: pods, lanes: newLaneMetrics(), periodic: newPeriodicMetrics(),

		scheduled: gauge("workpull_jobs_scheduled", "Jobs whose run-at time has not come."),
		waiting:   gauge("workpull_jobs_waiting", "Jobs that are due and not dispatched to a worker, including blocked jobs."),
		blocked:   gauge("workpull_jobs_blocked", "Waiting jobs that cannot start because of `delivery.groupConcurrency` or their lane's `concurrency`."),
		dependent: gauge("workpull_jobs_dependent", "Jobs that wait for the jobs of a tag, or for another job with their unique key. They are not in `workpull_jobs_waiting`."),
		groups:    gauge("workpull_groups", "Groups that have waiting, delayed or dispatched jobs."),
		rateWait:  gauge("workpull_rate_limit_wait_seconds", "Time until `delivery.rateLimit` allows the next start. 0 if a job may start now."),
		jobMemory: gauge("workpull_job_memory_ratio", "Part of their share of the memory limit that unfinished and dead jobs use. From 1 on, new jobs get 429."),
		inFlight:  gauge("workpull_jobs_in_flight", "Jobs that are dispatched to workers, running or buffered."),
		delayed:   gauge("workpull_jobs_delayed", "Failed or snoozed jobs that wait for their next run."),
		dead:      gauge("workpull_jobs_dead", "Dead letters: jobs that have used all their attempts, or that a handler declared dead."),
		active:    gauge("workpull_producer_active", "1 on the active pod, 0 on a pod that is starting or is a standby."),
		running:   gauge("workpull_jobs_running", "Jobs that are running in a worker's handler."),
		workers:   gauge("workpull_workers", "Registered worker slots, not pods."),
		processes: gauge("workpull_worker_processes", "Worker processes that are connected to the producer."),
		accepted:  counter("workpull_jobs_accepted_total", "Jobs that the producer accepted."),
		confirmed: counter("workpull_jobs_confirmed_total", "Jobs that a worker finished and confirmed."),
		requeued:  counter("workpull_jobs_requeued_total", "Jobs that were requeued because their worker ended or paused."),
		rejected:  counter("workpull_jobs_rejected_total", "Runs that a worker rejected, including those that it declared dead and those that used no attempt."),
		snoozed:   counter("workpull_jobs_snoozed_total", "Runs that ended with a snooze, also because the handler was unavailable."),
		canceled:  counter("workpull_jobs_canceled_total", "Jobs that were dropped because a client canceled or dropped them, their handler gave them up, or a later job with their unique key replaced them."),
		discarded: counter("workpull_results_discarded_total", "Jobs that were confirmed without their result, because it was too large or could not be encoded."),
		expired:   counter("workpull_jobs_expired_total", "Jobs that were dropped because their deadline or start-by time had passed."),
		illegal: counter("workpull_job_illegal_state_changes_total",
			"Changes of a job's state that the protocol does not allow. Any value above 0 is a bug in Workpull. The producer logs the first change of each kind."),
		unstartedAge: gauge("workpull_oldest_unstarted_job_age_seconds",
			"How long the oldest waiting or buffered job has waited. 0 if there is none."),
		runningAge: gauge("workpull_longest_running_job_age_seconds",
			"How long the longest running job has run. 0 if there is none."),
		jobTime: summary("workpull_job_duration_seconds",
			"Time that confirmed jobs occupied their worker, without rejected attempts. It has a sum and a count, and no quantiles."),

		failing: gauge("workpull_jobs_failing",
			"Different jobs that have failed since the last success. 0 until several have failed and 30 s have passed, or 10 s with a tripped circuit breaker."),
		failingFor:    gauge("workpull_jobs_failing_seconds", "Time since the first failure that `workpull_jobs_failing` counts. 0 if it counts none."),
		tripped:       gauge("workpull_circuit_breaker_tripped", "1 while the circuit breaker assumes an outage."),
		open:          gauge("workpull_circuit_breaker_open", "1 while the circuit breaker holds back retries."),
		shortOfMemory: gauge("workpull_producer_short_of_memory", "1 while failed jobs have used up the producer's memory, so that few new jobs start."),
		unstored:      gauge("workpull_outcomes_unstored", "Outcomes of jobs that the queue has not stored, once one of them has waited for 2 s. No job is dispatched unless it is 0, except joins while results wait for room."),

		queueBytes: gauge("workpull_queue_bytes",
			"Estimated room in the queue by `use`: `results` of untagged jobs, `outcomes` of tags and `history`. An embedded queue also has `jobs`, and what is `free` for new ones.", "use"),
		deferred:    gauge("workpull_results_deferred", "Finished jobs whose results wait for room in the queue. Only joins start unless it is 0."),
		withoutRoom: gauge("workpull_jobs_without_room", "Jobs that wait because the results of their tag have no more room. They are in `workpull_jobs_dependent` too."),
	}
}

// Describe implements prometheus.Collector.
func (m *jobMetrics) Describe(to chan<- *prometheus.Desc) {
	for _, s := range []scraped{m.scheduled, m.expired, m.discarded, m.waiting, m.inFlight, m.delayed, m.dead, m.active, m.running, m.workers, m.processes,
		m.failing, m.failingFor, m.tripped, m.open, m.shortOfMemory, m.unstored, m.queueBytes, m.deferred, m.withoutRoom,
		m.blocked, m.groups, m.rateWait, m.jobMemory, m.accepted, m.confirmed, m.requeued, m.rejected, m.snoozed, m.canceled, m.illegal, m.unstartedAge, m.runningAge} {
		to <- s.desc
	}
	to <- m.jobTime
	m.lanes.describe(to)
	m.periodic.describe(to)
	to <- m.dependent.desc
}

// Collect implements prometheus.Collector. If the controller does not
// answer, its metrics are absent, not zero.
func (m *jobMetrics) Collect(to chan<- prometheus.Metric) {
	to <- m.processes.sample(float64(len(m.pods.Connected())))
	ctx, cancel := context.WithTimeout(context.Background(), scrapeTimeout)
	defer cancel()
	s, err := m.endpoint.Inspect(ctx)
	to <- m.active.flag(!errors.Is(err, jobs.ErrNoDispatcher))
	if err != nil {
		return
	}
	running := 0
	for _, w := range s.Workers {
		if w.RunningID != "" {
			running++
		}
	}
	to <- m.scheduled.sample(float64(s.Scheduled))
	to <- m.waiting.sample(float64(s.Waiting))
	to <- m.blocked.sample(float64(s.Blocked))
	to <- m.dependent.sample(float64(s.Dependent))
	to <- m.groups.sample(float64(s.Groups))
	to <- m.rateWait.sample(s.RateWait.Seconds())
	to <- m.failing.sample(float64(s.FailingJobs))
	to <- m.failingFor.sample(s.FailingFor.Seconds())
	to <- m.tripped.flag(s.BreakerTripped)
	to <- m.open.flag(s.BreakerOpen)
	to <- m.shortOfMemory.flag(s.Overdrawn)
	to <- m.unstored.sample(float64(s.Unstored))
	m.collectRoom(to, &s.Room)
	to <- m.jobMemory.sample(s.JobMemory)
	to <- m.inFlight.sample(float64(s.InFlight))
	to <- m.delayed.sample(float64(s.Delayed))
	to <- m.dead.sample(float64(s.Dead))
	to <- m.running.sample(float64(running))
	to <- m.unstartedAge.sample(s.UnstartedAge.Seconds())
	to <- m.runningAge.sample(s.RunningAge.Seconds())
	to <- m.workers.sample(float64(len(s.Workers)))
	to <- m.accepted.sample(float64(s.Accepted))
	to <- m.confirmed.sample(float64(s.Confirmed))
	to <- m.requeued.sample(float64(s.Requeued))
	to <- m.rejected.sample(float64(s.Rejected))
	to <- m.snoozed.sample(float64(s.Snoozed))
	to <- m.canceled.sample(float64(s.Canceled))
	to <- m.expired.sample(float64(s.Expired))
	to <- m.discarded.sample(float64(s.DiscardedResults))
	to <- m.illegal.sample(float64(s.IllegalStateChanges))
	to <- prometheus.MustNewConstSummary(m.jobTime, s.Timed, s.Worked.Seconds(), nil)
	m.periodic.collect(ctx, to, m.endpoint, &s)
	for i := range s.Lanes {
		m.lanes.collect(to, &s.Lanes[i])
	}
}

func (m *jobMetrics) collectRoom(to chan<- prometheus.Metric, r *job.Room) {
	to <- m.deferred.sample(float64(r.DeferredResults))
	to <- m.withoutRoom.sample(float64(r.HeldJobs))
	to <- m.queueBytes.sample(float64(r.Results), "results")
	to <- m.queueBytes.sample(float64(r.Outcomes), "outcomes")
	to <- m.queueBytes.sample(float64(r.History), "history")
	if r.Size > 0 {
		to <- m.queueBytes.sample(float64(r.Jobs), "jobs")
		to <- m.queueBytes.sample(float64(r.Free), "free")
	}
}

// newQueueErrors registers the counter of the queue's failed operations.
func newQueueErrors(registry prometheus.Registerer) prometheus.Counter {
	counter := prometheus.NewCounter(prometheus.CounterOpts{
		Name: "workpull_queue_errors_total", Help: "Operations of the queue that failed, each attempt counted.",
	})
	registry.MustRegister(counter)
	return counter
}
