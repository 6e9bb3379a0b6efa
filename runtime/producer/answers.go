package producer

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"
	"time"

	"github.com/workpull/operator/job"
)

// State is the state of a job in the HTTP API.
type State = job.State

// The states of a job, which package job describes.
const (
	Waiting = job.Waiting
	Running = job.Running
	Delayed = job.Delayed
	Dead    = job.Dead
	Done    = job.Confirmed
	Dropped = job.Dropped
)

// Problem is the body of an error response.
type Problem = job.Problem

// Submitted is the response for a job that was accepted, redriven, canceled or dropped.
type Submitted = job.Submitted

// Status is the response of GET /v1/status.
type Status = job.ProducerStatus

// RateLimitStatus describes the rate limit.
type RateLimitStatus = job.RateLimitStatus

// WorkerStatus describes one slot of a worker.
type WorkerStatus = job.WorkerStatus

// JobStatus decodes a part of the response of GET /v1/jobs/{id}. [job.Info] decodes all of it,
// and describes the fields.
type JobStatus struct {
	ID        string     `json:"id"`
	State     State      `json:"state"`
	Canceling bool       `json:"canceling,omitempty"`
	Attempt   int        `json:"attempt,omitempty"`
	Reason    string     `json:"reason,omitempty"`
	Worker    string     `json:"worker,omitempty"`
	Pod       string     `json:"pod,omitempty"`
	Received  *time.Time `json:"received,omitempty"`
	Accepted  *time.Time `json:"accepted,omitempty"`
	Confirmed *time.Time `json:"confirmed,omitempty"`
}

// Conflict decodes the body of a 409 response: the job's state does not allow the request.
type Conflict struct {
	Problem
	JobStatus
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
	writeJSON(w, code, text.Bytes())
}

func writeJSON(w http.ResponseWriter, code int, text []byte) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", strconv.Itoa(len(text)))
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(code)
	_, _ = w.Write(text) // the client is gone, or gets it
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
