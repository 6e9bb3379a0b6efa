package producer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

// job answers what is known of one job. With the parameter wait, it first waits for the job's end.
func (i *intake) job(w http.ResponseWriter, r *http.Request) {
	var j job.Info
	wait, refused := waitOf(r.URL)
	if refused == nil {
		j, refused = i.awaitEnd(r.Context(), w, r.PathValue("id"), wait)
	}
	if refused != nil {
		refused.write(w)
		return
	}
	namePods(&j, i.endpoint.podNames())
	i.addResultPath(&j)
	answer(w, http.StatusOK, j)
}

// find returns a job, or answers why it cannot.
func (i *intake) find(ctx context.Context, w http.ResponseWriter, id string) (job.Info, bool) {
	j, refused := i.describe(ctx, id)
	if refused != nil {
		refused.write(w)
	}
	return j, refused == nil
}

// describe returns a job, or the answer that says why it cannot.
func (i *intake) describe(ctx context.Context, id string) (job.Info, *reply) {
	if finished, ok := i.history.Lookup(id); ok { // also while there is no controller
		return finished, nil
	}
	posted, _ := i.inbox.find(id) // first, because a job moves from there to the controller
	switch j, err := i.endpoint.lookup(ctx, id); {
	case err == nil:
		return j, nil
	case !errors.Is(err, workpull.ErrUnknownJob):
		return job.Info{}, unclear(id)
	case posted != nil:
		return job.Info{ID: id, State: posted.state(), Received: posted.received.UTC()}, nil
	case !utf8.ValidString(id):
		return job.Info{}, refusal(http.StatusNotFound, fmt.Sprintf("job %q not found: the id is not UTF-8", id), "the id as percent-encoded UTF-8, such as m%C3%BCller-7")
	}
	return job.Info{}, refusal(http.StatusNotFound, fmt.Sprintf("job %q not found", id), i.remembered())
}

// unclear is the answer if the state of a job is not available now.
func unclear(id string) *reply {
	return unavailable(fmt.Sprintf("the state of job %q is temporarily unavailable", id), tryLater)
}

// remembered says which jobs are known.
func (i *intake) remembered() string {
	if i.queue != podenv.QueueMemory {
		return fmt.Sprintf("the id of a job that is in the %s queue or finished within the last %s; this process also remembers the last %d jobs finished since %s, for %s each",
			i.queue, i.window, maxFinished, i.started.Format(time.RFC3339), i.historyAge)
	}
	return fmt.Sprintf("the id of a job accepted since %s (the queue is in memory); only the last %d finished jobs are remembered, for %s each",
		i.started.Format(time.RFC3339), maxFinished, i.historyAge)
}

// namePods adds the names of pods to a job.
func namePods(j *job.Info, podOf func(identity string) string) {
	j.Pod, j.Failures = podOf(j.Worker), slices.Clone(j.Failures) // other requests may share them
	for n := range j.Failures {
		f := &j.Failures[n]
		if f.Pod = podOf(f.Worker); j.State == Delayed || j.State == Dead {
			j.Pod = f.Pod
		}
	}
}

// status answers what the producer does.
func (i *intake) status(w http.ResponseWriter, r *http.Request) {
	status := Status{
		Producer: i.producer, Queue: i.queue, Since: i.started.UTC(), Accepting: i.accepting(),
		Settings: *i.settings.Load(), Lost: i.lostJobs.Load(), LocalMode: i.localMode, Workers: []WorkerStatus{},
	}
	if i.results.retention > 0 {
		status.ResultRetention, status.MaxResultBytes = job.Duration(i.results.retention), i.results.maxBytes
	}
	snapshot, err := i.endpoint.inspect(r.Context())
	if err != nil {
		if status.Accepting == accepting {
			status.Accepting = "no: " + err.Error()
		}
		answer(w, http.StatusServiceUnavailable, status)
		return
	}
	fill(&status, snapshot, i.endpoint.pods())
	if rates := i.rates.Load(); rates != nil {
		status.AcceptedPerSecond, status.ConfirmedPerSecond = ifKnown(rates.Arrival), ifKnown(rates.Service)
	}
	answer(w, http.StatusOK, status)
}

// summary answers with the part of the status that the operator needs. It names no job, because the health port needs no credentials.
func (i *intake) summary(w http.ResponseWriter, r *http.Request) {
	code := http.StatusOK
	s, err := i.endpoint.inspect(r.Context())
	if err != nil {
		code = http.StatusServiceUnavailable
	}
	answer(w, code, map[string]any{
		"settings": *i.settings.Load(), "scheduled": s.Scheduled, "waiting": s.Waiting, "inFlight": s.InFlight, "delayed": s.Delayed, "dead": s.Dead,
	})
}

func ifKnown(rate control.Known[float64]) *float64 {
	if value, known := rate.Get(); known {
		return &value
	}
	return nil
}

func fill(s *Status, from workpull.Snapshot, pods map[string]string) {
	s.Waiting, s.InFlight, s.Delayed, s.Dead = from.Waiting, from.InFlight, from.Delayed, from.Dead
	s.Scheduled, s.Expired = from.Scheduled, from.Expired
	s.Groups, s.Blocked, s.FullGroups, s.GroupConcurrency = from.Groups, from.Blocked, from.FullGroups, from.GroupConcurrency
	s.RateLimit = RateLimitStatus{Jobs: from.RateLimit.Jobs, Interval: job.Duration(from.RateLimit.Interval), WaitSeconds: from.RateWait.Seconds()}
	s.Accepted, s.Confirmed, s.Requeued, s.Rejected = from.Accepted, from.Confirmed, from.Requeued, from.Rejected
	s.Running, s.Snoozed, s.Canceled, s.OldestSeconds = from.Running, from.Snoozed, from.Canceled, from.UnstartedAge.Seconds()
	for _, w := range from.Workers {
		worker := WorkerStatus{
			Identity: w.Identity, Pod: podOf(w.Identity, pods), Host: w.Host, Demand: w.Demand, InFlight: w.InFlight,
			Since: w.Since.UTC(), Suspended: w.Suspended, Draining: w.Draining, Retired: w.Retired, Paused: !w.PausedUntil.IsZero(),
		}
		if w.Running { // else the oldest only lies there
			worker.Running, worker.Attempt, worker.Started = w.RunningID, w.RunningAttempt, w.RunningSince.UTC()
		}
		s.Workers = append(s.Workers, worker)
	}
}

// podOf finds the pod of an endpoint, whose identity is that of its process
// and its own number.
func podOf(identity string, pods map[string]string) string {
	process := identity
	if slash := strings.LastIndexByte(identity, '/'); slash >= 0 {
		process = identity[:slash]
	}
	return pods[process]
}
