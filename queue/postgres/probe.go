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
		FROM (VALUES ('migrations', 'SELECT'), ('flows', 'SELECT,UPDATE'), ('jobs', 'SELECT,INSERT,UPDATE,DELETE'), ('completed', 'SELECT,INSERT,DELETE'),
			('records', 'SELECT,INSERT,UPDATE,DELETE')) need (name, list)
		JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = need.name::name, unnest(string_to_array(list, ',')) privilege) t,
	LATERAL (
		SELECT bool_and(has_function_privilege(p.oid, 'EXECUTE')) AS privileged
		FROM pg_proc p WHERE p.pronamespace = n.oid AND p.proname IN ('load_1', 'forget_1', 'keep_1', 'commit_1', 'commit_3', 'completed_2', 'expire_1', 'result_1', 'progress_1', 'payloads_1',
			'records_1', 'change_records_1')) f`

// probeAll makes all checks of a probe in one statement. It has a row only if they pass, and cannot say which has failed.
const probeAll = sightSQL + `
	WHERE (SELECT complete FROM (` + schemaStateSQL + `) state (begun, complete))
	AND (SELECT privileged AND NOT read_only FROM (` + probeCatalog + `) rights (read_only, present, privileged))
	AND (` + neededVersionSQL + `) <= $2`

// Probe checks that Load could succeed: the server is reachable and takes writes, the role has its privileges, and the
// schema is neither too new nor being restored. It returns the flow's epoch, or the zero value if the flow was never loaded.
//
// Probe writes nothing, does not wait for a writer, and fences none. If a connection does not answer before the
// deadline of ctx, Probe closes the URL's other connections too, because each would cost another time-out.
// Repeated probes also close the connections that are no longer needed.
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
	case err == nil:
		p.shrink(ctx)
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

// calmProbes is the number of probes after which a pool closes its spare connections, if no operations have overlapped.
const calmProbes = 10

// shrink counts a probe. A probe that meets another operation opens a second connection, which would stay for half an hour.
func (p *pool) shrink(ctx context.Context) {
	if p.calm.Add(1) != calmProbes {
		return
	}
	config := p.Config()
	keep := int(max(1, config.MinConns, config.MinIdleConns))
	for i, conn := range p.AcquireAllIdle(ctx) {
		if i >= keep {
			_ = conn.Conn().Close(ctx) // the connection is closed in any case
		}
		conn.Release()
	}
}

// probe needs one statement for as long as all is well.
func (q *Queue) probe(ctx context.Context, p *pool, conn *pgx.Conn) (none workpull.QueueEpoch, err error) {
	var found sighting
	if p.sound.Swap(false) {
		found, err = scanSighting(alone{conn}.QueryRow(ctx, probeAll, q.address.flow, knownVersions()))
		if err != nil && (conn.IsClosed() || ctx.Err() != nil) {
			return none, err
		}
	}
	if found.epoch == 0 || found.shared {
		if found, err = q.probeEach(ctx, p, conn); err != nil || found.epoch == 0 {
			return none, err
		}
	}
	p.sound.Store(true)
	q.watermark().restore.reset()
	q.watermark().see(found.position)
	return workpull.NewQueueEpoch(uint64(found.epoch))
}

// probeEach makes the checks one by one, and so finds the cause of a failure. It reads no table that may be missing.
func (q *Queue) probeEach(ctx context.Context, p *pool, conn *pgx.Conn) (none sighting, err error) {
	if err := q.checkRestore(ctx, conn); err != nil {
		return none, err
	}
	switch tables, err := checkAccess(ctx, alone{conn}); {
	case err != nil:
		return none, err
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
	return found, err
}

// checkAccess returns the error that a write would get if the session is read-only, or if its role lacks a privilege.
// It also reports whether the tables exist.
func checkAccess(ctx context.Context, conn querier) (tables bool, _ error) {
	var readOnly, privileged bool
	switch err := conn.QueryRow(ctx, probeCatalog).Scan(&readOnly, &tables, &privileged); {
	case err != nil:
		return false, err
	case readOnly:
		return false, &pgconn.PgError{Severity: "ERROR", Code: codeReadOnly, Message: "the session is read-only"}
	case !privileged:
		return false, &pgconn.PgError{Severity: "ERROR", Code: codeNoRight, Message: "permission denied"}
	}
	return tables, nil
}

// knownVersions is the number of this package's migrations.
func knownVersions() int {
	files, _ := embedded.ReadDir("migrations") // the name is a constant
	return len(files)
}
