package producer

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"
	"time"
)

// State is the state of a job in the HTTP API.
type State string

// The states of a job.
const (
	// Waiting jobs are accepted and have not reached a worker's handler.
	Waiting State = "waiting"
	// Running jobs are in a worker's handler.
	Running State = "running"
	// Delayed jobs failed or were snoozed, and will run again later.
	Delayed State = "delayed"
	// Dead jobs have run out of attempts, or their handler gave up. They are kept
	// until they are redriven or dropped.
	Dead State = "dead"
	// Done jobs were completed and confirmed by a worker.
	Done State = "confirmed"
	// Dropped jobs were canceled, or were dead and have been discarded.
	Dropped State = "dropped"
)

// Problem is the body of an error response.
type Problem struct {
	// Error says what is wrong.
	Error string `json:"error"`
	// Wanted says what the producer expects instead.
	Wanted string `json:"wanted"`
}

// Submitted is the response for a job that was accepted, redriven, canceled or dropped.
type Submitted struct {
	// ID is the job's id. The producer generates it if the client sends none.
	ID string `json:"id"`
	// State is the job's state.
	State State `json:"state"`
}

// JobStatus is the response of GET /v1/jobs/{id}.
type JobStatus struct {
	// ID is the job's id.
	ID string `json:"id"`
	// State is the job's state.
	State State `json:"state"`
	// Canceling is set for a canceled job that has not ended yet.
	Canceling bool `json:"canceling,omitempty"`
	// Attempt counts from 1. It is the current attempt of a running job, the last
	// attempt of a dead job, and otherwise the next attempt.
	Attempt int `json:"attempt,omitempty"`
	// Interruptions counts the runs that were cut short without using an attempt, as by an
	// eviction. It is set until the job is confirmed or dropped.
	Interruptions int `json:"interruptions,omitempty"`
	// Reason is the error of the last failed attempt of a delayed or dead job.
	Reason string `json:"reason,omitempty"`
	// Worker is the identity of the worker endpoint that runs the job.
	Worker string `json:"worker,omitempty"`
	// Pod is the name of that worker's pod. For a delayed or dead job, it is the pod of
	// the last failed attempt.
	Pod string `json:"pod,omitempty"`
	// Received, Accepted and Confirmed are the times of these steps. A time may be
	// missing if the step happened before this process started.
	Received  *time.Time `json:"received,omitempty"`
	Accepted  *time.Time `json:"accepted,omitempty"`
	Confirmed *time.Time `json:"confirmed,omitempty"`
}

// Conflict is the body of a 409 response: the job's state does not allow the request.
type Conflict struct {
	Problem
	JobStatus
}

// Status is the response of GET /v1/status.
type Status struct {
	// Producer is the name of the Producer.
	Producer string `json:"producer"`
	// Queue is where accepted jobs are kept: "memory", "embedded" or "postgres".
	// Only "memory" loses them in a restart.
	Queue string `json:"queue"`
	// Since is when this process started. The memory queue has no older jobs.
	Since time.Time `json:"since"`
	// Accepting is "yes", or the reason why new jobs are rejected.
	Accepting string `json:"accepting"`
	// Settings holds the current values of the settings that can change without a
	// restart, keyed by environment variable.
	Settings map[string]string `json:"settings"`
	// Waiting is the number of jobs that have not been dispatched to a worker.
	Waiting int `json:"waiting"`
	// InFlight is the number of jobs at workers, running or buffered.
	InFlight int `json:"inFlight"`
	// Delayed is the number of jobs that wait for their backoff or snooze to end.
	Delayed int `json:"delayed"`
	// Dead is the number of dead jobs.
	Dead int `json:"dead"`
	// Running is the number of in-flight jobs that workers have reported as started.
	Running int `json:"running"`
	// Accepted, Confirmed, Requeued, Rejected, Snoozed and Canceled are counters. They
	// restart from 0 when the process restarts or reopens its queue.
	Accepted  uint64 `json:"accepted"`
	Confirmed uint64 `json:"confirmed"`
	Requeued  uint64 `json:"requeued"`
	Rejected  uint64 `json:"rejected"`
	Snoozed   uint64 `json:"snoozed"`
	Canceled  uint64 `json:"canceled"`
	// Lost counts the jobs that the memory queue lost because the dispatcher
	// restarted inside this process.
	Lost uint64 `json:"lost"`
	// Workers lists the registered worker endpoints.
	Workers []WorkerStatus `json:"workers"`
}

// WorkerStatus describes one worker endpoint. An endpoint runs one job at a time,
// so a pod has as many endpoints as its pool's concurrency.
type WorkerStatus struct {
	// Identity identifies the endpoint.
	Identity string `json:"identity"`
	// Pod is the name of the endpoint's pod, if it is known.
	Pod string `json:"pod,omitempty"`
	// Host is the host:port of the endpoint's actor system.
	Host string `json:"host,omitempty"`
	// Demand is the number of further jobs that the endpoint has asked for.
	Demand int `json:"demand"`
	// InFlight is the number of jobs that the endpoint holds, running or buffered.
	InFlight int `json:"inFlight"`
	// Running is the id of the job in the handler, and Attempt is that job's attempt.
	Running string `json:"running,omitempty"`
	Attempt int    `json:"attempt,omitempty"`
	// Since is when the endpoint registered.
	Since time.Time `json:"since"`
	// Suspended endpoints are not responding. They get no jobs until they respond.
	Suspended bool `json:"suspended,omitempty"`
	// Draining endpoints are shutting down, or their handler is unavailable. They get no jobs.
	Draining bool `json:"draining,omitempty"`
}

// answer writes a body of JSON, with its length: the client knows that it has all
// of it while the connection is still open.
func answer(w http.ResponseWriter, code int, body any) { answerWith(w, code, body, remarks{}) }

// answerWith is answer for a struct that gains the fields of remarks.
func answerWith(w http.ResponseWriter, code int, body any, more remarks) {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(body) // the answers have no value that JSON lacks
	if more.Warnings = warningsOf(w, more.Warnings); more.Known || len(more.Warnings) > 0 {
		end := text.Len() - len("}\n")
		text.Truncate(end)
		_ = encoder.Encode(more)
		text.Bytes()[end] = ',' // in place of the second object's brace
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", strconv.Itoa(text.Len()))
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(code)
	_, _ = w.Write(text.Bytes()) // the client is gone, or gets it
}

// deny writes a Problem.
func deny(w http.ResponseWriter, code int, problem, wanted string) {
	answer(w, code, Problem{Error: problem, Wanted: wanted})
}

// denyFor writes a Problem that may be over after a while.
func denyFor(w http.ResponseWriter, code int, after time.Duration, problem, wanted string) {
	w.Header().Set("Retry-After", strconv.Itoa(max(1, int(after.Seconds()))))
	deny(w, code, problem, wanted)
}
