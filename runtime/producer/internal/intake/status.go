package intake

import (
	"cmp"
	"net/http"
	"strconv"
	"sync/atomic"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// statusHandler serves the producer's status. Its settings and rates are replaced as a whole, so a request never sees
// half of an update.
type statusHandler struct {
	jobs     *jobs.Service
	pods     *WorkerPods
	fixed    job.Status // the fields that never change
	settings atomic.Pointer[map[string]string]
	rates    atomic.Pointer[rates] // nil until they are measured

	templateReason atomic.Pointer[string] // nil until a new template has failed jobs
}

// rates are in jobs per second.
type rates struct{ accepted, confirmed *float64 }

func (h *statusHandler) status(w http.ResponseWriter, r *http.Request) {
	status := h.fixed
	status.Settings, status.Lost = *h.settings.Load(), h.jobs.Lost()
	status.Lanes, status.Workers = []job.LaneStatus{}, []job.WorkerStatus{}
	snapshot, err := h.jobs.Inspect(r.Context())
	if err != nil {
		status.Accepting = h.jobs.Availability.DetailOr("no: " + err.Error())
		answer(w, http.StatusServiceUnavailable, status)
		return
	}
	status.Accepting = h.jobs.Availability.DetailOr("yes")
	fillStatus(&status, snapshot, h.pods.Connected())
	for i := range status.Lanes {
		l := &status.Lanes[i]
		l.PausedByManifest, l.PausedByClient = h.jobs.Pauses(l.Name)
	}
	if reason := h.templateReason.Load(); reason != nil {
		status.TemplateReason = *reason
	}
	if rates := h.rates.Load(); rates != nil {
		status.AcceptedPerSecond, status.ConfirmedPerSecond = rates.accepted, rates.confirmed
	}
	answer(w, http.StatusOK, status)
}

func (h *statusHandler) summary(w http.ResponseWriter, r *http.Request) {
	code := http.StatusOK
	s, err := h.jobs.Inspect(r.Context())
	if err != nil {
		code = http.StatusServiceUnavailable
	}
	answer(w, code, map[string]any{
		"settings": *h.settings.Load(), "scheduled": s.Scheduled, "waiting": s.Waiting + s.Dependent, "inFlight": s.InFlight, "delayed": s.Delayed, "dead": s.Dead,
	})
}

func fillStatus(s *job.Status, from workpull.Snapshot, pods map[string]string) {
	s.Waiting, s.InFlight, s.Delayed, s.Dead = from.Waiting+from.Dependent, from.InFlight, from.Delayed, from.Dead
	s.Scheduled, s.Expired, s.Unstored, s.Room = from.Scheduled, from.Expired, from.Unstored, from.Room
	s.Groups, s.Blocked, s.FullGroups, s.GroupConcurrency = from.Groups, from.Blocked+from.Dependent, from.FullGroups, from.GroupConcurrency
	s.RateLimit, s.Dependent, s.Periodic, s.FailingPeriodic = rateLimitOf(&from), from.Dependent, from.Periodic, from.FailingPeriodic
	s.FailingJobs, s.FailingSeconds, s.FailingReason = from.FailingJobs, from.FailingFor.Seconds(), from.FailingReason
	s.BreakerTripped, s.BreakerOpen, s.ShortOfMemory, s.Stuck = from.BreakerTripped, from.BreakerOpen, from.Overdrawn, from.Stuck
	s.Accepted, s.Confirmed, s.Requeued, s.Rejected = from.Accepted, from.Confirmed, from.Requeued, from.Rejected
	s.Running, s.Snoozed, s.Canceled, s.OldestSeconds = from.Running, from.Snoozed, from.Canceled, from.UnstartedAge.Seconds()
	s.OlderThanStart, s.DiscardedResults, s.Session = from.OlderThanStart, from.DiscardedResults, strconv.FormatUint(from.Session, 16)
	for i := range from.Lanes {
		s.Lanes = append(s.Lanes, laneStatus(&from.Lanes[i]))
		s.PeriodicFault = cmp.Or(s.PeriodicFault, from.Lanes[i].PeriodicFault)
	}
	// A process pauses and resumes all its slots at once, but a busy one registers again only after its job.
	resumed := map[string]bool{}
	for _, w := range from.Workers {
		resumed[processOf(w.Identity)] = resumed[processOf(w.Identity)] || !w.Draining
	}
	for _, w := range from.Workers {
		if w.Unavailable && w.InFlight > 0 && resumed[processOf(w.Identity)] {
			w.Draining, w.Unavailable = false, false
		}
		worker := job.WorkerStatus{
			Identity: w.Identity, Pod: podOf(w.Identity, pods), Pool: w.Pool, Host: w.Host, Demand: w.Demand, InFlight: w.InFlight,
			Since: w.Since.UTC(), Suspended: w.Suspended, Draining: w.Draining, Unavailable: w.Unavailable, Retired: w.Retired, Paused: w.Paused,
		}
		if w.Running { // otherwise RunningID names a buffered job
			worker.Running, worker.Attempt, worker.Started = w.RunningID, w.RunningAttempt, w.RunningSince.UTC()
			worker.Kind, worker.Progress = w.RunningKind, w.Progress
		}
		s.Workers = append(s.Workers, worker)
	}
}

func rateLimitOf(s *workpull.Snapshot) job.RateLimitStatus {
	return job.RateLimitStatus{Jobs: s.RateLimit.Jobs, Interval: job.Duration(s.RateLimit.Interval), WaitSeconds: s.RateWait.Seconds()}
}

func laneStatus(l *workpull.LaneSnapshot) job.LaneStatus {
	return job.LaneStatus{
		Name: l.Name, Counts: job.Counts{Scheduled: l.Scheduled, Waiting: l.Waiting + l.Dependent + l.Buffered, Running: l.Running, Delayed: l.Delayed, Dead: l.Dead},
		Pools: l.Pools, NoPool: l.NoPool, Paused: l.Paused, Dedicated: l.Dedicated, Removed: l.Removed, Aliases: l.Aliases, Full: l.Full, Concurrency: l.Concurrency, Blocked: l.Blocked + l.Dependent, RateLimit: rateLimitOf(&l.Producer),
		OldestSeconds: l.UnstartedAge.Seconds(), FailingJobs: l.FailingJobs, FailingSeconds: l.FailingFor.Seconds(), FailingReason: l.FailingReason,
		BreakerTripped: l.BreakerTripped, BreakerOpen: l.BreakerOpen, Accepted: l.Accepted, Confirmed: l.Confirmed, Rejected: l.Rejected,
		OlderThanStart: l.OlderThanStart, Dependent: l.Dependent, Resting: l.Resting, MaxAttempts: l.MaxAttempts, JobTimeout: job.Duration(l.JobTimeout), Kinds: append([]job.KindStatus{}, l.Kinds...),
	}
}
