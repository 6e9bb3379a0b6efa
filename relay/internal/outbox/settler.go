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

// errIgnored is the error of a statement that has succeeded without changing its rows.
var errIgnored = errors.New("a trigger, a rule or a row security policy keeps the row as it is")

// errSurplus is the error of a deletion that would take other rows with it.
var errSurplus = errors.New("a foreign key, a trigger or a rule would delete other rows of the outbox with it")

// decision says that a row must be deleted, or set aside if there is a reason.
type decision struct {
	row
	id, reason string
}

// settler takes decided rows out of the waiting ones. A row whose job is stored is deleted. If the table does not allow
// that, the row is set aside. If the table does not allow that either, the relay submits nothing else, because each
// further such row would become a second job after a restart.
type settler struct {
	session *session
	table   *table
	ledger  *ledger
	logger  *slog.Logger
}

// settle deletes the claimed rows whose jobs are stored, sets aside the refused ones, and ends the claim's transaction.
func (s *settler) settle(ctx context.Context, c *claimed, outcomes []relay.Outcome) error {
	var refused []decision
	for i, o := range outcomes {
		switch d := (decision{row: c.rows[i], id: c.messages[i].ID, reason: o.Reason}); o.Verdict {
		case relay.Remove:
			s.ledger.stored = append(s.ledger.stored, d)
		case relay.SetAside:
			refused = append(refused, d)
		}
	}
	if s.table.has(errorColumn) {
		return s.finish(ctx, new(pgx.Batch), refused)
	}
	if err := s.finish(ctx, new(pgx.Batch), nil); err != nil {
		return err
	}
	return s.skip(ctx, refused)
}

// finish deletes the ledger's stored rows and marks refused ones, in the transaction of b. If the table objects, it
// tries each row alone.
func (s *settler) finish(ctx context.Context, b *pgx.Batch, refused []decision) error {
	err := s.write(ctx, b, slices.Concat(s.ledger.stored, refused)...)
	if err == nil {
		s.ledger.stored = nil
		return nil
	}
	if !isObjection(err) {
		return s.table.explain(err, s.session)
	}
	if _, err := s.table.check(ctx, s.session); err != nil { // no row is to blame for a missing privilege
		return err
	}
	if err := s.removeSingly(ctx); err != nil {
		return err
	}
	var unmarked []decision
	for _, d := range refused {
		if err := s.write(ctx, s.session.begin(), d); isObjection(err) {
			d.reason += fmt.Sprintf(" (this cannot be written to %s: %s)", errorColumn, err)
			unmarked = append(unmarked, d)
		} else if err != nil {
			return s.table.explain(err, s.session)
		}
	}
	return s.skip(ctx, unmarked)
}

// removeSingly leaves in the ledger only those stored rows that can neither be deleted nor set aside.
func (s *settler) removeSingly(ctx context.Context) (failure error) {
	s.ledger.stored = slices.DeleteFunc(s.ledger.stored, func(d decision) bool {
		if failure != nil && !isObjection(failure) {
			return false
		}
		err := s.remove(ctx, d)
		failure = cmp.Or(err, failure)
		return err == nil
	})
	if isObjection(failure) {
		return fmt.Errorf("a row of %s has become a job, but can neither be deleted nor set aside in the column %s: allow one of these, or delete the row (%w)",
			s.table.name, errorColumn, failure)
	} else if failure != nil {
		return s.table.explain(failure, s.session)
	}
	return nil
}

func (s *settler) remove(ctx context.Context, d decision) error {
	objection := s.write(ctx, s.session.begin(), d)
	if !isObjection(objection) {
		return objection
	}
	var exists bool // another relay may have deleted it, or this one before its connection broke
	b := s.session.begin()
	b.Queue(s.table.exists(), []string{d.place}, []string{d.key}, []string{d.id}).QueryRow(func(row pgx.Row) error { return row.Scan(&exists) })
	if err := s.session.commit(ctx, b); err != nil || !exists {
		return err
	}
	if s.table.has(errorColumn) {
		d.reason = "the job is stored, but its row cannot be deleted: " + objection.Error()
		if err := s.write(ctx, s.session.begin(), d); !isObjection(err) {
			return err
		}
	}
	return fmt.Errorf("id %q: %w", d.id, objection)
}

// write carries out all decisions or none, in the transaction of b. It commits only after it has counted the changed
// rows. A trigger that updates a row instead of deleting it would make that row look like a new one, and a cascade could
// delete a row that is no job yet.
func (s *settler) write(ctx context.Context, b *pgx.Batch, decisions ...decision) error {
	var places, keys, ids []string
	var marked, deleted, before, after int
	for _, d := range decisions {
		if d.reason == "" {
			places, keys, ids = append(places, d.place), append(keys, d.key), append(ids, d.id)
			continue
		}
		b.Queue(s.table.setAside(), d.place, d.key, s.session.storable(d.reason)).Query(func(rows pgx.Rows) error {
			waits, err := pgx.CollectRows(rows, pgx.RowTo[bool])
			if slices.Equal(waits, []bool{false}) {
				marked++
			}
			return err
		})
	}
	if len(places) > 0 {
		b.Queue(deletionsQuery, s.table.name).QueryRow(func(row pgx.Row) error { return row.Scan(&before) })
		b.Queue(s.table.remove(), places, keys, ids).Exec(func(tag pgconn.CommandTag) error {
			deleted = int(tag.RowsAffected())
			return nil
		})
		b.Queue("SET CONSTRAINTS ALL IMMEDIATE") // deferred triggers must run before the count
		b.Queue(deletionsQuery, s.table.name).QueryRow(func(row pgx.Row) error { return row.Scan(&after) })
	}
	err := s.session.send(ctx, b)
	switch {
	case err != nil:
	case max(deleted, after-before) > len(places):
		err = errSurplus
	case marked+deleted < len(decisions):
		err = errIgnored
	default:
		err = s.session.commit(ctx, new(pgx.Batch))
	}
	if isObjection(err) {
		return cmp.Or(s.session.rollBack(ctx), err)
	} else if err == nil {
		s.log(decisions)
	}
	return err
}

// isObjection reports whether a constraint, a trigger or a policy may have prevented a change. Triggers can raise any
// code, so it lists the other classes: connection, read-only, deadlock, resources, locks, cancellation and system.
func isObjection(err error) bool {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return !slices.Contains([]string{"08", "25", "40", "53", "55", "57", "58"}, fmt.Sprintf("%.2s", e.Code))
	}
	return errors.Is(err, errIgnored) || errors.Is(err, errSurplus)
}

// skip sets rows aside in the ledger. First it forgets the rows that were deleted or changed since.
func (s *settler) skip(ctx context.Context, refused []decision) error {
	if len(refused) == 0 {
		return nil
	}
	skipped, present := s.ledger.skippedRows(), map[string]bool{}
	b := s.session.begin()
	b.Queue(s.table.keys(), placesOf(skipped)).Query(func(rows pgx.Rows) error {
		var key string
		_, err := pgx.ForEachRow(rows, []any{&key}, func() error {
			present[key] = true
			return nil
		})
		return err
	})
	if err := s.session.commit(ctx, b); err != nil {
		return s.table.explain(err, s.session)
	}
	skipped = slices.DeleteFunc(slices.Clone(skipped), func(r row) bool { return !present[r.key] })
	if len(skipped)+len(refused) > maxSkipped {
		return fmt.Errorf("more than %d rows of %s are refused, and the relay cannot mark them: delete them, or give it a column %s of type text that it may update",
			maxSkipped, s.table.name, errorColumn)
	}
	for _, d := range refused {
		skipped = append(skipped, d.row)
	}
	s.ledger.skipped.Store(&skipped)
	s.log(refused)
	return nil
}

func (s *settler) log(decisions []decision) {
	for _, d := range decisions {
		if d.reason != "" {
			s.logger.Warn("a row is set aside", "table", s.table.name, "id", d.id, "reason", d.reason)
		}
	}
}
