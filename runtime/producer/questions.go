package producer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/workpull/operator/workpull"
)

// job answers what is known of one job.
func (i *intake) job(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	status, known, err := i.statusOf(r.Context(), id)
	switch {
	case err != nil:
		i.denyUnclear(w, id, tryLater)
	case !known:
		i.denyUnknown(w, id)
	default:
		answer(w, http.StatusOK, status)
	}
}

// denyUnclear answers that nobody can say now what became of a job.
func (i *intake) denyUnclear(w http.ResponseWriter, id, wanted string) {
	denyFor(w, http.StatusServiceUnavailable, retryAfter, unclear(id), wanted)
}

// denyUnknown answers that there is no such job, and which ones are remembered.
func (i *intake) denyUnknown(w http.ResponseWriter, id string) {
	deny(w, http.StatusNotFound, fmt.Sprintf("job %q not found", id), i.remembered())
}

// statusOf returns what is known of one job: by this process, by the controller that
// holds it, or by the queue that knows that it is done. Its cost does not grow with the
// number of jobs.
func (i *intake) statusOf(ctx context.Context, id string) (status JobStatus, known bool, err error) {
	status = JobStatus{ID: id, State: Waiting}
	here, ok := i.ledger.find(id)
	status.Received, status.Accepted, status.Confirmed = stamp(here.received), stamp(here.accepted), stamp(here.finished)
	if ok {
		switch here.phase {
		case queued, offered:
			return status, true, nil
		case confirmed:
			status.State = Done
		case dropped:
			status.State = Dropped
		}
		if here.phase != accepted && !here.resubmitted {
			return status, true, nil
		}
	}
	held, err := i.locate(ctx, &status)
	switch {
	case err != nil || held || !ok:
		return status, held, err
	case here.phase != accepted:
		return status, true, nil // the queue has forgotten when that was
	case i.ledger.durable:
		i.ledger.release(id)
		return status, false, nil
	}
	return status, true, nil // the notice of its end is on its way to the ledger
}

// remembered says which jobs are known.
func (i *intake) remembered() string {
	if i.ledger.durable {
		return fmt.Sprintf("the id of a job that is in the %s queue or finished within the last %s; this process also remembers the last %d jobs finished since %s, for %s each",
			i.queue, i.window, maxFinished, i.started.Format(time.RFC3339), finishedAge)
	}
	return fmt.Sprintf("the id of a job accepted since %s (the queue is in memory); only the last %d finished jobs are remembered, for %s each",
		i.started.Format(time.RFC3339), maxFinished, finishedAge)
}

// locate asks where a job is, and fills that in. A job that is done while it is
// asked for is not held any more when the queue is asked, which knows it then.
func (i *intake) locate(ctx context.Context, status *JobStatus) (held bool, err error) {
	state, err := i.endpoint.explain(ctx, status.ID)
	if err == nil {
		status.fill(state, i.endpoint.podOf)
		return true, nil
	}
	if !errors.Is(err, workpull.ErrUnknownJob) {
		return false, err
	}
	done, known, err := i.endpoint.completed(ctx, status.ID)
	if err != nil || !known {
		return false, err
	}
	status.State, status.Confirmed = Done, stamp(done.Time())
	if done.Dropped() {
		status.State = Dropped
		i.ledger.release(status.ID) // there is no notice of it
	}
	return true, nil
}

// States of workpull.JobState that a client is told by another name; buffered
// jobs are at a worker and have not reached its handler, and those that are
// confirming are done as soon as the queue has it.
var statesOfJobs = map[string]State{"running": Running, "confirming": Running, "delayed": Delayed, "dead": Dead}

func (s *JobStatus) fill(from workpull.JobState, podOf func(identity string) string) {
	dropping := from.Canceled && from.State == "confirming" // it does not run, and is not stored as dropped yet
	if state, ok := statesOfJobs[from.State]; ok && !dropping {
		s.State = state
	}
	s.Attempt, s.Interruptions, s.Canceling = from.Attempt, from.Interruptions, from.Canceled
	switch s.State {
	case Running:
		s.Worker, s.Pod = from.Worker, podOf(from.Worker)
	case Dead:
		s.Attempt-- // there is no next one
		fallthrough
	case Delayed:
		if n := len(from.History); n > 0 {
			s.Reason, s.Pod = from.History[n-1].Reason, podOf(from.History[n-1].Worker)
		}
	}
}

func stamp(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	t = t.UTC()
	return &t
}

// status answers what the producer does.
func (i *intake) status(w http.ResponseWriter, r *http.Request) {
	status := Status{
		Producer: i.producer, Queue: i.queue, Since: i.started.UTC(), Accepting: i.accepting(),
		Settings: *i.settings.Load(), Lost: i.ledger.losses(), Workers: []WorkerStatus{},
	}
	snapshot, err := i.endpoint.inspect(r.Context())
	if err != nil {
		if status.Accepting == accepting {
			status.Accepting = "no: " + err.Error()
		}
		answer(w, http.StatusServiceUnavailable, status)
		return
	}
	status.fill(snapshot, i.endpoint.pods())
	answer(w, http.StatusOK, status)
}

func (s *Status) fill(from workpull.Snapshot, pods map[string]string) {
	s.Waiting, s.InFlight, s.Delayed, s.Dead = from.Waiting, from.InFlight, from.Delayed, from.Dead
	s.Accepted, s.Confirmed, s.Requeued, s.Rejected = from.Accepted, from.Confirmed, from.Requeued, from.Rejected
	s.Running, s.Snoozed, s.Canceled = from.Running, from.Snoozed, from.Canceled
	for _, w := range from.Workers {
		worker := WorkerStatus{
			Identity: w.Identity, Pod: podOf(w.Identity, pods), Host: w.Host, Demand: w.Demand, InFlight: w.InFlight,
			Since: w.Since.UTC(), Suspended: w.Suspended, Draining: w.Draining,
		}
		if w.Running { // else the oldest only lies there
			worker.Running, worker.Attempt = w.RunningID, w.RunningAttempt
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
