package producer

import (
	_ "embed"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/intake"
)

// Request headers of POST /v1/jobs.
const (
	// IDHeader sets the job's id. The query parameter "id" is an alternative.
	IDHeader = intake.IDHeader
	// FieldPrefix marks the headers that are passed to the worker. The worker sees
	// their names without the prefix and in lower case.
	FieldPrefix = intake.FieldPrefix
)

// openAPIYAML describes the HTTP interface.
//
//go:embed openapi.yaml
var openAPIYAML []byte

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
type Status = job.Status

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
