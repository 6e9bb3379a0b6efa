package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/workpull/operator/workpull"
)

// ErrBusy is returned by Probe if it gets no connection while other operations use theirs. A load may well succeed then.
var ErrBusy = errors.New("all connections to the database are in use")

// probeCatalog reads whether the session is read-only, whether the schema has tables, and whether the role has the
// privileges that every writer needs. Without tables, those are the privileges to create them.
const probeCatalog = `
	SELECT current_setting('transaction_read_only')::boolean, t.privileged IS NOT NULL, CASE
		WHEN n.oid IS NULL THEN has_database_privilege(current_database(), 'CREATE')
		WHEN t.privileged IS NULL THEN has_schema_privilege(n.oid, 'CREATE')
		ELSE t.privileged AND coalesce(f.privileged, true) END
	FROM (SELECT) one LEFT JOIN pg_namespace n ON n.nspname = 'workpull',
	LATERAL (
		SELECT bool_and(has_table_privilege(c.oid, privilege)) AS privileged
		FROM (VALUES ('migrations', 'SELECT'), ('flows', 'SELECT,UPDATE'), ('jobs', 'SELECT,INSERT,UPDATE,DELETE'), ('completed', 'SELECT,INSERT,DELETE')) need (name, list)
		JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = need.name::name, unnest(string_to_array(list, ',')) privilege) t,
	LATERAL (
		SELECT bool_and(has_function_privilege(p.oid, 'EXECUTE')) AS privileged
		FROM pg_proc p WHERE p.pronamespace = n.oid AND p.proname IN ('load_1', 'forget_1', 'keep_1', 'commit_1', 'commit_2', 'progress_1', 'payloads_1')) f`

// Probe checks that Load could succeed: the server is reachable and takes writes, the role has its privileges, and the
// schema is neither too new nor being restored. It returns the flow's epoch, or the zero value if the flow was never loaded.
//
// Probe writes nothing, does not wait for a writer, and fences none. If a connection does not answer before the
// deadline of ctx, Probe closes the URL's other connections too, because each would cost another time-out.
func (q *Queue) Probe(ctx context.Context) (epoch workpull.QueueEpoch, err error) {
	p, err := q.connections()
	if err != nil {
		return epoch, q.failed("probe", err)
	}
	wasIdle := p.Stat().IdleConns() > 0 // otherwise a slow connection attempt goes on, for the next call
	err = p.with(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		epoch, err = q.probe(ctx, p, conn)
		return err
	})
	switch {
	case p.busy(err):
		err = fmt.Errorf("%w: %w", ErrBusy, err)
	case wasIdle && errors.Is(err, context.DeadlineExceeded):
		p.Reset()
	}
	return epoch, q.failed("probe", err)
}

// busy reports whether an operation got no connection because others have all that the pool or the server allows.
func (p *pool) busy(err error) bool {
	inUse := p.Stat().AcquiredConns()
	return errors.As(err, new(unsent)) && (inUse >= p.Config().MaxConns || inUse > 0 && code(err) != "")
}

func (q *Queue) probe(ctx context.Context, p *pool, conn *pgx.Conn) (none workpull.QueueEpoch, err error) {
	if err := q.checkRestore(ctx, conn); err != nil {
		return none, err
	}
	var readOnly, tables, privileged bool
	if err := (alone{conn}).QueryRow(ctx, probeCatalog).Scan(&readOnly, &tables, &privileged); err != nil {
		return none, err
	}
	// These are the errors that a load would get, so they are explained in the same way.
	switch {
	case readOnly:
		return none, &pgconn.PgError{Severity: "ERROR", Code: codeReadOnly, Message: "the session is read-only"}
	case !privileged:
		return none, &pgconn.PgError{Severity: "ERROR", Code: codeNoRight, Message: "permission denied"}
	case !tables:
		p.ready.Store(false) // the pool may be older than an empty database
		return none, nil
	}
	if err := checkNewer(ctx, conn, knownVersions()); err != nil {
		return none, err
	}
	found, err := sight(ctx, alone{conn}, q.address.flow)
	if found.shared {
		err = checkNumber(ctx, alone{conn}, q.address.flow)
	}
	if err != nil || found.epoch == 0 {
		return none, err
	}
	q.watermark().see(found.position)
	return workpull.NewQueueEpoch(uint64(found.epoch))
}

// knownVersions is the number of this package's migrations.
func knownVersions() int {
	files, _ := embedded.ReadDir("migrations") // the name is a constant
	return len(files)
}
