package workpull

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/workpull/operator/workpull/internal/ended"
)

// Limits of what a MetadataWorkQueue stores for one job, in bytes.
const (
	MaxOptionsBytes = 4 << 10
	MaxResultBytes  = MaxPayloadBytes
)

// ErrResultGone means that a job was confirmed with a result which has expired.
var ErrResultGone = ended.ErrResultGone

// MetadataWorkQueue is a queue that stores a job's options and its result. Both are opaque bytes.
//
// Store and Commit write a request's options with the job. The first write counts, as for the
// payload. Each message of a Load has its options, even if it is paged. They are removed with the job.
//
// Commit writes a result with the job's first confirmation. A later confirmation changes nothing,
// even if the first had no result. A job that was dropped gets no result. A queue that has no room
// for a result may confirm the job without it, because confirmations make room.
//
// A result lasts until its retention ends or its MessageID is forgotten, whichever is first. So
// give KeepCompleted a window of at least the retention.
type MetadataWorkQueue interface {
	BatchWorkQueue
	DeduplicatingWorkQueue

	// Result returns the result of a job that Completed reports. It reports false for any other job,
	// and for one that was confirmed without a result. It returns ErrResultGone, possibly wrapped, if the
	// result has expired or the queue had no room for it.
	// It needs no epoch.
	Result(ctx context.Context, messageID string) (value []byte, ok bool, err error)
}

func checkOptions(message string, options []byte) error {
	if len(options) > MaxOptionsBytes {
		return &MessageError{Message: message, Field: "options", Reason: fmt.Sprintf("have %d bytes, wanted at most %d", len(options), MaxOptionsBytes)}
	}
	return nil
}

// bytesOrNil returns a copy of s, or nil if s is empty.
func bytesOrNil(s string) []byte {
	if s == "" {
		return nil
	}
	return []byte(s)
}

// WithOptions returns the same request with a copy of the options. Empty options are none. The
// error is a *MessageError for more than MaxOptionsBytes.
func (r StoreRequest) WithOptions(options []byte) (StoreRequest, error) {
	if err := checkOptions("StoreRequest", options); err != nil {
		return r, err
	}
	r.options = string(options)
	return r, nil
}

// Options returns a copy of the job's options, or nil.
func (r StoreRequest) Options() []byte { return bytesOrNil(r.options) }

// WithOptions returns the same job with a copy of the options. Empty options are none. The error
// is a *MessageError for more than MaxOptionsBytes.
func (m UnconfirmedMessage) WithOptions(options []byte) (UnconfirmedMessage, error) {
	if err := checkOptions("UnconfirmedMessage", options); err != nil {
		return m, err
	}
	m.details = new(m.readDetails())
	m.details.options = string(options)
	return m, nil
}

// Options returns a copy of the job's options, or nil.
func (m UnconfirmedMessage) Options() []byte { return bytesOrNil(m.readDetails().options) }

// JobResult is a result as a queue stores it.
type JobResult struct {
	value     string
	retention time.Duration
}

// NewJobResult returns a result with a copy of the value. The retention runs from the confirmation,
// by the queue's clock. The error is a *MessageError for an empty value, one of more than
// MaxResultBytes, or a retention that is not positive.
func NewJobResult(value []byte, retention time.Duration) (JobResult, error) {
	switch {
	case len(value) == 0 || len(value) > MaxResultBytes:
		return JobResult{}, &MessageError{Message: "JobResult", Field: "value", Reason: fmt.Sprintf("has %d bytes, wanted 1 to %d", len(value), MaxResultBytes)}
	case retention <= 0:
		return JobResult{}, &MessageError{Message: "JobResult", Field: "retention", Reason: fmt.Sprintf("is %v, wanted more than zero", retention)}
	}
	return JobResult{string(value), retention}, nil
}

// Value returns a copy of the result.
func (r JobResult) Value() []byte { return bytesOrNil(r.value) }

// Size of the value in bytes.
func (r JobResult) Size() int { return len(r.value) }

// Retention is how long the queue keeps the result after the confirmation, at most.
func (r JobResult) Retention() time.Duration { return r.retention }

// WithResults returns the same batch with results for its confirmations, by MessageID. The map is
// copied. The error is a *MessageError for a zero result, or for one whose job the batch does not confirm.
func (b WorkBatch) WithResults(results map[string]JobResult) (WorkBatch, error) {
	confirms := slices.Sorted(slices.Values(b.confirms))
	for id, result := range results {
		if _, confirmed := slices.BinarySearch(confirms, id); !confirmed {
			return b, &MessageError{Message: "WorkBatch", Field: "results", Reason: fmt.Sprintf("has job %q, wanted only jobs that the batch confirms", id)}
		}
		if result.value == "" {
			return b, &MessageError{Message: "WorkBatch", Field: "results", Reason: fmt.Sprintf("has the zero value for job %q, wanted a value from NewJobResult", id)}
		}
	}
	b.results = maps.Clone(results)
	return b, nil
}

// Result returns the result that goes with the confirmation of a job, if there is one.
func (b WorkBatch) Result(messageID string) (JobResult, bool) {
	result, ok := b.results[messageID]
	return result, ok
}
