package worker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/attempt"
)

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
	// After is the tag that the job has waited for, or empty. A client's Outcomes returns the jobs with that tag.
	After string
	// Tag is the job's own tag, or empty.
	Tag string
	// Group is the job's group, or empty.
	Group string
	// Submitted is when the producer received the job, or the due time of a periodic run. It is zero for a job that
	// v0.6.0 has accepted.
	Submitted time.Time
	// Checkpoint is what an earlier run of the job has last passed to [Save], or nil.
	Checkpoint json.RawMessage
}

// Due returns the time for which this run of a periodic entry was due, in UTC. It is zero for other jobs.
func (j *Job) Due() time.Time { return job.DueTime(j.ID) }

// Handler runs one job. It returns nil when the job is done, and an error when
// the attempt failed. [Snooze], [Dead], [Unavailable] and [Broken] return errors with other
// effects. It is called concurrently if the pool's concurrency is above 1.
// [SetResult] gives the job a result.
//
// The context is canceled when the worker is shutting down and its drain timeout
// has passed. The job is then requeued for another worker. It is also canceled,
// with the cause [ErrCanceled], when a client cancels the job. The context of a job with
// a time-out has a deadline, and also ends when the handler returns. After a cancellation or
// the deadline, the handler has 30 s to return: see [ErrHung].
type Handler func(ctx context.Context, job *Job) error

// ErrCanceled is the [context.Cause] of a handler's context when a client has canceled the job.
// The job is confirmed if the handler returns nil. Any error drops it.
var ErrCanceled = errors.New("the job was canceled")

// Delivery describes one run of a job.
type Delivery struct {
	// Token orders the runs of a job: a later run has the greater token, compared as
	// strings. The order starts again when the producer loses its queue, as with a memory queue.
	Token string
	// TraceParent and TraceState are the W3C trace context with which the job was
	// submitted. They may be empty.
	TraceParent, TraceState string
}

// LastAttempt reports whether the job of a handler's context has no attempt left after this one. An error then
// makes the job dead, unless the producer blames an outage or a new template and repeats the attempt.
// It returns false for other contexts.
func LastAttempt(ctx context.Context) bool {
	c, ok := attempt.Of(ctx)
	return ok && c.LastAttempt
}

// DeliveryOf returns the Delivery of a handler's context, and the zero value for other contexts.
func DeliveryOf(ctx context.Context) Delivery {
	c, ok := attempt.Of(ctx)
	if !ok {
		return Delivery{}
	}
	return Delivery{Token: fmt.Sprintf("%020d-%020d", c.Epoch, c.Token), TraceParent: c.TraceParent, TraceState: c.TraceState}
}
