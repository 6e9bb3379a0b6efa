// Package ended keeps the record of each job that has ended. The controller makes a record once, for the commit that
// ends the job, and every later answer about the job reads it.
//
// A [Journal] keeps the records in a complete queue. An endpoint without one has a [Memory].
package ended

import (
	"fmt"

	"github.com/workpull/operator/job"
)

// MaxBodyBytes is the size of the largest payload that a record keeps. It has room for a body of 16 KiB with its usual headers.
const MaxBodyBytes = 16<<10 + 768

// Record describes a job that has ended. Its Info is the summary.
type Record struct {
	job.Info
	// Sequence is the job's store sequence.
	Sequence uint64
	// HasResult is set if the job was confirmed with a result, even one that was discarded.
	HasResult bool
	// HasRuns is set if the journal may have a Run of the job.
	HasRuns bool
	// Acknowledged is set if the queue has stored that the producer actor acknowledged the job. A Journal does not keep it.
	Acknowledged bool
}

// Erased returns what is kept of the record once its job is erased.
func (r *Record) Erased() *Record {
	return &Record{Info: job.Info{ID: r.ID, State: r.State, Detail: job.Erased, Confirmed: r.Confirmed, Ended: r.Confirmed}, Sequence: r.Sequence}
}

// Trace says where the rows of the record's job may be.
func (r *Record) Trace() Trace {
	return Trace{ID: r.ID, Sequence: r.Sequence, Accepted: r.Accepted, Finished: true, HasRuns: r.HasRuns}
}

// Body is a job's payload.
type Body struct {
	TypeURL string
	Value   []byte
}

// resultOverhead is the memory of a result beside its bytes.
const resultOverhead = 64

// Result is a job's result, or the reason why its body is missing. It must not be changed.
type Result struct {
	job.Result
	// Exceeded is the limit in bytes that the body was above, or 0.
	Exceeded int
	// Error is why the handler could not encode its result, or empty.
	Error string
}

// Within returns what is kept of a result under a limit. That is nil for a limit of 0.
func (r *Result) Within(limit int) *Result {
	switch {
	case r == nil || limit == 0:
		return nil
	case len(r.Body) > limit:
		return &Result{Exceeded: limit}
	}
	return r
}

// Discarded says why the handler's result is not kept. It is empty if the result is whole, or nil.
func (r *Result) Discarded() string {
	switch {
	case r == nil:
	case r.Exceeded > 0:
		return fmt.Sprintf("the result had more than %d bytes, so it was not kept", r.Exceeded)
	case r.Error != "":
		return "its result could not be encoded: " + r.Error
	}
	return ""
}

// Size is about the memory that the result takes. It is 0 for nil.
func (r *Result) Size() int {
	if r == nil {
		return 0
	}
	return len(r.Body) + len(r.ContentType) + len(r.Error) + resultOverhead
}
