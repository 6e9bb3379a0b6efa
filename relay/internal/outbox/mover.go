package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/workpull/operator/relay/internal/relay"
)

// mover moves batches of rows from a table to a producer.
type mover struct {
	session  *session
	table    *table
	producer *relay.Producer
	ledger   *ledger
	logger   *slog.Logger
}

// waitingPriorities returns the priorities that have rows, the highest first. It locks no row.
func (m *mover) waitingPriorities(ctx context.Context) (priorities []int, _ error) {
	b := m.session.begin()
	b.Queue(m.table.peek(), "", m.ledger.skipped()).Query(func(rows pgx.Rows) (err error) {
		priorities, err = pgx.CollectRows(rows, pgx.RowTo[int])
		return err
	})
	if err := m.session.commit(ctx, b); err != nil {
		return nil, m.table.explain(err, m.session)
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
	outcomes, failure := m.producer.Submit(ctx, c.messages)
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
	b := m.session.begin()
	b.Queue(m.table.claim(priority, limit), from, m.ledger.skipped()).Query(func(rows pgx.Rows) error { return c.read(rows, m.table) })
	m.table.compare(b, &changed) // after the query, whose lock keeps the columns as they are
	if err := m.session.send(ctx, b); err != nil {
		return nil, m.table.explain(err, m.session)
	}
	if changed {
		return nil, cmp.Or(m.session.commit(ctx, new(pgx.Batch)), errChanged)
	}
	return c, nil
}

// settle deletes the rows whose jobs are stored, sets aside the refused ones, and commits.
func (m *mover) settle(ctx context.Context, c *claimed, outcomes []relay.Outcome) error {
	b, forgotten := new(pgx.Batch), false
	for i, o := range outcomes {
		switch r, id := c.rows[i], c.messages[i].ID; {
		case o.Verdict == relay.Keep:
		case o.Verdict == relay.Remove:
			m.ledger.places, m.ledger.ids = append(m.ledger.places, r.place), append(m.ledger.ids, id)
		case !m.table.has(errorColumn) && len(m.ledger.refused) == maxRefused:
			forgotten = true
		default:
			m.setAside(b, r, o.Reason)
			m.logger.Warn("a row is set aside", "table", m.table.name, "id", id, "reason", o.Reason)
		}
	}
	if err := m.remove(ctx, b); err != nil || !forgotten {
		return err
	}
	return fmt.Errorf("more than %d rows are refused, and the table has no column to mark them: run %s", maxRefused, m.table.addErrorColumn())
}

func (m *mover) setAside(b *pgx.Batch, r row, reason string) {
	if m.table.has(errorColumn) {
		b.Queue(m.table.setAside(), r.place, r.key, m.session.storable(reason))
	} else {
		m.ledger.refused = append(m.ledger.refused, r.key)
	}
}

// finishRemoval deletes the rows whose jobs were stored before the last connection failed.
func (m *mover) finishRemoval(ctx context.Context) error {
	if m.table.has(errorColumn) {
		m.ledger.refused = nil // they are refused again, and then get their reasons
	}
	if len(m.ledger.places) == 0 {
		return nil
	}
	return m.remove(ctx, m.session.begin())
}

// remove adds the deletion of the ledger's rows to a transaction, and commits it.
func (m *mover) remove(ctx context.Context, b *pgx.Batch) error {
	var missed bool
	if n := len(m.ledger.places); n > 0 {
		b.Queue(m.table.remove(), m.ledger.places, m.ledger.ids).Exec(func(tag pgconn.CommandTag) error {
			missed = tag.RowsAffected() < int64(n)
			return nil
		})
	}
	if err := m.session.commit(ctx, b); err != nil {
		return m.table.explain(err, m.session)
	}
	var left int
	if missed { // another relay has deleted them, or the database does not let this one
		b = m.session.begin()
		b.Queue(m.table.countStored(), m.ledger.places, m.ledger.ids).QueryRow(func(row pgx.Row) error { return row.Scan(&left) })
		if err := m.session.commit(ctx, b); err != nil {
			return m.table.explain(err, m.session)
		}
	}
	if left > 0 {
		return fmt.Errorf("rows stay in %s after their deletion: remove the trigger, rule or row security policy that keeps them", m.table.name)
	}
	m.ledger.places, m.ledger.ids = nil, nil
	return nil
}
