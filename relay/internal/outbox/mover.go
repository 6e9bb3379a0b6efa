package outbox

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/relay/internal/relay"
)

// mover moves batches of rows from a table to a producer.
type mover struct {
	*settler
	producer   *relay.Producer
	largestRow int64         // in bytes
	search     time.Duration // see passResult
}

// waitingPriorities returns the priorities that have rows, the highest first. It locks no row.
func (m *mover) waitingPriorities(ctx context.Context) (priorities []int, _ error) {
	start, b := time.Now(), m.session.begin()
	b.Queue(m.table.peek(), "", m.ledger.skippedKeys()).Query(func(rows pgx.Rows) (err error) {
		priorities, err = pgx.CollectRows(rows, pgx.RowTo[int])
		return err
	})
	var changed bool
	if len(m.ledger.skippedRows()) > 0 { // the column for their reasons may have been added
		m.table.compare(b, &changed)
	}
	if err := m.session.commit(ctx, b); err != nil {
		return nil, m.table.explain(err, m.session)
	}
	m.search += time.Since(start)
	if changed {
		return nil, errChanged
	}
	slices.Sort(priorities)
	return priorities, nil
}

// move locks one batch, submits it, and removes the rows that have become jobs.
func (m *mover) move(ctx context.Context, priority int, from string, limit int) (batchResult, error) {
	c, err := m.claim(ctx, priority, from, limit)
	if err != nil {
		return batchResult{}, err
	}
	outcomes, failure := c.submit(ctx, m.producer)
	// A relay that is stopping still removes the rows. It may stay away for longer than the producer knows their ids.
	if err := m.settle(context.WithoutCancel(ctx), c, outcomes); err != nil {
		return batchResult{}, err
	}
	if failure != nil && !errors.Is(failure, relay.ErrFull) {
		return batchResult{}, failure
	}
	return c.result(outcomes), nil
}

// claim begins a transaction, and locks a batch of rows in it.
func (m *mover) claim(ctx context.Context, priority int, from string, limit int) (*claimed, error) {
	c, changed := new(claimed), false
	start, b := time.Now(), m.session.begin()
	b.Queue(m.table.claim(priority, limit, m.largestRow), from, m.ledger.skippedKeys()).Query(func(rows pgx.Rows) error { return c.read(rows, m.table, m.largestRow) })
	m.table.compare(b, &changed) // after the query, whose lock keeps the columns as they are
	if err := m.session.send(ctx, b); err != nil {
		return nil, m.table.explain(err, m.session)
	}
	if c.bytes < maxBytes/8 { // a large batch takes its time for reading, not for searching
		m.search += time.Since(start)
	}
	if changed {
		return nil, cmp.Or(m.session.commit(ctx, new(pgx.Batch)), errChanged)
	}
	return c, nil
}
