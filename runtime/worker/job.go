package worker

import "context"

// Job is a job as the client submitted it.
type Job struct {
	// ID is the job's id. The producer generates it if the client sends none.
	ID string
	// Attempt counts from 1. It increases each time the handler fails, and can
	// increase when a worker dies while running the job. Two runs of a job can
	// have the same Attempt.
	Attempt int
	// Body is the request body. The handler may modify it.
	Body []byte
	// ContentType is the request's Content-Type header. It may be empty.
	ContentType string
	// Header holds the request's Workpull-Header-<name> headers, keyed by <name>
	// in lower case. It may be nil.
	Header map[string]string
}

// Handler runs one job. It returns nil when the job is done, and an error when
// the attempt failed. It is called concurrently if the pool's concurrency is
// above 1.
//
// The context is canceled when the worker is shutting down and its drain timeout
// has passed, or it has lost the producer during the drain. The job is then
// requeued for another worker.
type Handler func(ctx context.Context, job *Job) error
