package workpull

import (
	"context"
	"slices"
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
	// A queue that lacks room may commit the batch without a Dispensable record. It may refuse a batch with a Refusable
	// one, as it refuses new jobs. It should take the other records, because they come with the confirmations that make
	// room. Records returns neither flag.
	Dispensable, Refusable bool
}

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
