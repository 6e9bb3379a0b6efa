package outbox

// maxSkipped bounds ledger.skipped.
const maxSkipped = 10_000

// ledger has what the relay knows about rows, and the table does not. It outlasts a connection.
type ledger struct {
	// stored has the rows of one batch whose jobs are stored, until their deletion is committed. The relay deletes them
	// before it submits anything else. Otherwise they would become jobs again after an outage of the database that is
	// longer than the producer's deduplication window.
	stored []decision
	// skipped has the rows that are set aside, and whose reasons the table does not take.
	skipped []row
}

// skippedKeys returns the keys of skipped as a parameter, which must not be NULL.
func (l *ledger) skippedKeys() []string {
	keys := make([]string, len(l.skipped))
	for i, r := range l.skipped {
		keys[i] = r.key
	}
	return keys
}
