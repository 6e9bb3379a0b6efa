package workpull

import (
	"context"
	"slices"

	"github.com/workpull/operator/workpull/internal/core"
)

// RecordWorkQueue is a queue that keeps records beside its jobs. The controller stores the periodic entries and the
// outcomes of tagged jobs in them. A record is a key with a value, and both are opaque bytes.
//
// Commit carries out a batch's sweeps, and then writes its records, together with the rest of the batch. Loads keep
// them. A commit that was given up must not replace what a later one has written.
type RecordWorkQueue interface {
	BatchWorkQueue
	// Records returns the records whose keys are at least from and below to, in the order of their keys' bytes. It ends
	// after MaxPage records, or with the one at which their values add up to PayloadsLimit or more. It needs no epoch.
	Records(ctx context.Context, from, to string) ([]Record, error)
}

// MaxRecordKeyBytes is the greatest length of a record's key.
const MaxRecordKeyBytes = 256

// Record is a key with its value. In a batch, an empty value removes the record, if there is one. No key is empty, or
// comes twice in a batch.
type Record struct {
	Key   string
	Value []byte
	// Need says when a queue that lacks room may refuse the batch with ErrQueueFull. It must not leave the record out.
	// Records does not return it.
	Need Need
	// Once promises that the key is new, so the queue may leave a record that it has. A late repetition of the commit
	// can then replace nothing, and the queue need not guard against it. Records does not return it.
	Once bool
}

// Need says how much room a queue must have for a record. A queue that fills up should refuse the greater needs first.
// The controller then commits the rest without them, and offers them again later.
type Need = core.Need

// The needs, in ascending order.
const (
	// NeedsNoRoom is for the records that come with the confirmations and sweeps that make room.
	NeedsNoRoom = core.NeedsNoRoom
	// NeedsLastRoom is for results on which more room depends. A queue should refuse them only to stay usable.
	NeedsLastRoom = core.NeedsLastRoom
	// NeedsResultRoom is for other results. A queue should take them for longer than new jobs, so that its jobs can end.
	NeedsResultRoom = core.NeedsResultRoom
	// NeedsJobRoom is for the records that a queue refuses as it refuses new jobs.
	NeedsJobRoom = core.NeedsJobRoom
)

// Sweep removes the first Limit records whose keys are at least From and below To, or all of them if there are fewer.
// The ranges of a batch's sweeps do not overlap.
type Sweep struct {
	From, To string
	Limit    int
}

// WithRecords returns the same batch with changes of records. The values must not be changed afterwards.
func (b WorkBatch) WithRecords(sweeps []Sweep, records []Record) WorkBatch {
	b.sweeps, b.records = slices.Clone(sweeps), slices.Clone(records)
	return b
}

// Sweeps is a copy of the batch's sweeps.
func (b WorkBatch) Sweeps() []Sweep { return slices.Clone(b.sweeps) }

// Records is a copy of the batch's records. Their values must not be changed.
func (b WorkBatch) Records() []Record { return slices.Clone(b.records) }
