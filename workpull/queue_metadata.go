package workpull

import (
	"context"
	"fmt"
	"slices"

	"github.com/workpull/operator/workpull/internal/ended"
)

// Limits of what is stored for one job, in bytes.
const (
	MaxOptionsBytes = 4 << 10
	MaxResultBytes  = MaxPayloadBytes
)

// ErrResultGone means that a job was confirmed with a result which has expired.
var ErrResultGone = ended.ErrResultGone

// MetadataWorkQueue is a queue that stores a job's options, which are opaque bytes.
//
// Store and Commit write a request's options with the job. The first write counts, as for the
// payload. Each message of a Load has its options, even if it is paged. They are removed with the job.
type MetadataWorkQueue interface {
	BatchWorkQueue
	DeduplicatingWorkQueue

	// Result returns the result that v0.6.0 has stored with a job that Completed reports, or ErrResultGone if it has
	// expired. It needs no epoch. Results are now records, so a queue that v0.6.0 has never used always reports false.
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

// ResultIDs is a copy of those Confirms whose jobs have a result among the records. A queue that must forget MessageIDs
// before their window ends should keep these longest.
func (b WorkBatch) ResultIDs() []string { return slices.Clone(b.resultIDs) }
