package outbox

import "sync/atomic"

// maxSkipped bounds ledger.skipped.
const maxSkipped = 10_000

// ledger has what the relay knows about rows, and the table does not. It outlasts a connection.
type ledger struct {
	// stored has the rows of one batch whose jobs are stored, until their deletion is committed. The relay deletes them
	// before it submits anything else. Otherwise they would become jobs again after an outage of the database that is
	// longer than the producer's deduplication window.
	stored []decision
	// skipped has the rows that are set aside, but whose reasons the table cannot store. The counter reads it too, so
	// it is replaced, never changed.
	skipped atomic.Pointer[[]row]
}

func (l *ledger) skippedRows() []row {
	if rows := l.skipped.Load(); rows != nil {
		return *rows
	}
	return nil
}

// skippedKeys returns the keys of the skipped rows, for use as a query's parameter.
func (l *ledger) skippedKeys() []string { return keysOf(l.skippedRows()) }

// keysOf and placesOf never return nil, which a query would get as NULL.
func keysOf(rows []row) []string {
	keys := make([]string, len(rows))
	for i, r := range rows {
		keys[i] = r.key
	}
	return keys
}

func placesOf(rows []row) []string {
	places := make([]string, len(rows))
	for i, r := range rows {
		places[i] = r.place
	}
	return places
}
