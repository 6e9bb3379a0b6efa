package outbox

// maxRefused bounds ledger.refused.
const maxRefused = 10_000

// ledger has what the relay knows about rows, and the table does not. It outlasts a connection.
type ledger struct {
	// places and ids are those of one batch's rows whose jobs are stored, until their deletion is committed. The relay
	// deletes them before it submits anything else. Otherwise they would become jobs again after an outage of the
	// database that is longer than the producer's deduplication window.
	places, ids []string
	// refused has the keys of the rows that are set aside in a table without the column for the reason.
	refused []string
}

// skipped returns refused as a parameter, which must not be NULL.
func (l *ledger) skipped() []string { return append([]string{}, l.refused...) }
