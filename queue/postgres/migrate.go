package postgres

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/internal/pgurl"
	"github.com/workpull/operator/queue/internal/failpoint"
)

//go:embed migrations/*.sql
var embedded embed.FS

// migrations of this package, as numbered files. One that was released is never
// changed.
func migrations() fs.FS {
	files, err := fs.Sub(embedded, "migrations")
	if err != nil { // the name is a constant
		panic(err)
	}
	return files
}

// lock of the database under which it is migrated: any number that nobody else
// uses.
const lock = 0x776f726b70756c6c // "workpull"

// compatible are the versions that older programs can use, because their statements keep their
// meaning. These numbers are stored as negative ones, which older programs do not count. So an
// older program can start beside a newer one.
var compatible = map[int]bool{3: true, 4: true, 5: true, 6: true, 7: true, 8: true, 9: true}

// migrationPause is how long producers work undisturbed between two tries of Migrate.
const migrationPause = time.Second

// errNotGranted: the server took a GRANT and did not grant all of it.
var errNotGranted = errors.New("the server granted only some of the privileges")

// Migration is the result of MigrateAndGrant.
type Migration struct {
	// Database is the name of the database.
	Database string
	// From and To are the versions of the schema before and after. Zero is no schema.
	From, To int
}

// Migrate brings the schema workpull of the database to the version of this
// package, so that queues need not be allowed to. It is what a queue does when
// it is first used; docs/operate/queues.md lists the privileges. The error is
// ErrNewerSchema for a database that is ahead, and ErrAddress for a URL that
// cannot be used. While other sessions keep the tables locked, it tries again
// until lock_timeout has passed. The error then names them.
func Migrate(ctx context.Context, url string) error {
	_, err := MigrateAndGrant(ctx, url)
	return err
}

// MigrateAndGrant is Migrate, and then gives the roles the privileges that a queue needs. It changes
// nothing if a role does not exist. It may be repeated.
func MigrateAndGrant(ctx context.Context, url string, roles ...string) (Migration, error) {
	c, err := configure(url)
	if err != nil {
		return Migration{}, fmt.Errorf("migrate: %w", err)
	}
	conn, err := pgx.ConnectConfig(ctx, c.ConnConfig)
	if err != nil {
		return Migration{}, fmt.Errorf("migrate: %w", pgurl.Explain(err, c.ConnConfig))
	}
	defer conn.Close(context.WithoutCancel(ctx))
	m, err := migrateAndGrant(ctx, conn, roles)
	if code(err) == codeNoRight || errors.Is(err, errNotGranted) {
		const advice = "role %q lacks the privileges to migrate or grant: run 'workpull migrate' with the URL of a role that owns the database and the schema workpull"
		return Migration{}, pgurl.Advise(fmt.Sprintf(advice, c.ConnConfig.User), err)
	}
	if code(err) == codeLocked {
		return Migration{}, pgurl.Advise("the tables of the schema workpull are in use by "+holders(ctx, conn)+": try again later, or end the session that keeps its lock", err)
	}
	if err = replicated(conn, err); err != nil {
		return Migration{}, explainRunning(err, conn)
	}
	return m, nil
}

func migrateAndGrant(ctx context.Context, conn *pgx.Conn, roles []string) (m Migration, err error) {
	if err := checkRoles(ctx, conn, roles); err != nil {
		return m, err
	}
	if err := (alone{conn}).QueryRow(ctx, "SELECT current_database()").Scan(&m.Database); err != nil {
		return m, err
	}
	if m.From, err = currentVersion(ctx, conn); err != nil {
		return m, err
	}
	err = migratePatiently(ctx, conn)
	// A version proves no index, because logical replication copies the rows of migrations and no changes of the schema.
	if shared := checkNumber(ctx, alone{conn}, anyFlow); errors.Is(shared, ErrSharedNumber) {
		return m, shared
	}
	if err != nil {
		return m, err
	}
	if m.To, err = currentVersion(ctx, conn); err != nil {
		return m, err
	}
	return m, grant(ctx, conn, roles)
}

// migratePatiently repeats a migration that did not get its locks, until the session's
// lock_timeout has passed. Zero is no limit.
func migratePatiently(ctx context.Context, conn *pgx.Conn) error {
	var patience time.Duration
	if err := (alone{conn}).QueryRow(ctx, "SELECT setting::bigint * 1000000 FROM pg_settings WHERE name = 'lock_timeout'").Scan((*int64)(&patience)); err != nil {
		return err
	}
	for began := time.Now(); ; {
		err := migrate(ctx, conn, migrations())
		if code(err) != codeLocked || patience > 0 && time.Since(began) >= patience {
			return err
		}
		select {
		case <-time.After(migrationPause):
		case <-ctx.Done():
			return err
		}
	}
}

// holders names up to three sessions that have a lock in the schema. Other programs come before
// producers, and old transactions before new ones.
func holders(ctx context.Context, conn *pgx.Conn) string {
	const query = `
		SELECT string_agg(format('process %s (role %L, application %L)', pid, usename, application_name), ', ') FROM (
			SELECT * FROM pg_stat_activity WHERE datname = current_database() AND pid IN (
				SELECT l.pid FROM pg_locks l JOIN pg_class c ON c.oid = l.relation
				WHERE l.granted AND c.relnamespace = 'workpull'::regnamespace)
			ORDER BY application_name = 'workpull', xact_start LIMIT 3) a`
	var names string
	if err := (alone{conn}).QueryRow(ctx, query).Scan(&names); err != nil { // also if they have ended
		return "another session"
	}
	return names
}

// migrate carries out what the database has not seen, each file in a
// transaction of its own.
func migrate(ctx context.Context, conn *pgx.Conn, files fs.FS) error {
	names, err := fs.Glob(files, "*.sql") // in order
	if err != nil {
		return fmt.Errorf("list migrations: %w", err)
	}
	for i, name := range names {
		if number, _, _ := strings.Cut(name, "_"); number != fmt.Sprintf("%04d", i+1) {
			return fmt.Errorf("migration %s is out of order: found at position %d", name, i+1)
		}
	}
	version, err := currentVersion(ctx, conn)
	for err == nil && version < len(names) {
		version, err = step(ctx, conn, files, names)
	}
	if err == nil && version > len(names) {
		err = checkNewer(ctx, conn, len(names))
	}
	if err != nil {
		return fmt.Errorf("migrate the schema workpull: %w", err)
	}
	return nil
}

// neededVersionSQL reads the version of the schema that a program must know.
const neededVersionSQL = "SELECT coalesce(max(version), 0) FROM workpull.migrations"

// checkNewer returns ErrNewerSchema when the database has a version that is not compatible
// with programs that know versions up to known.
func checkNewer(ctx context.Context, conn *pgx.Conn, known int) error {
	var needed int
	err := alone{conn}.QueryRow(ctx, neededVersionSQL).Scan(&needed)
	if err == nil && needed > known {
		err = fmt.Errorf("the schema has version %d, but this program supports versions up to %d: %w", needed, known, ErrNewerSchema)
	}
	return err
}

// currentVersion is version outside of a transaction.
func currentVersion(ctx context.Context, conn *pgx.Conn) (int, error) {
	return version(ctx, alone{conn})
}

// version of the schema, 0 where there is none.
func version(ctx context.Context, conn querier) (int, error) {
	// Not to_regclass, which may not have heard of what was committed while the
	// lock was waited for.
	const exists = "SELECT EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = 'workpull' AND c.relname = 'migrations')"
	var there bool
	if err := conn.QueryRow(ctx, exists).Scan(&there); err != nil || !there {
		return 0, err
	}
	var version int
	err := conn.QueryRow(ctx, "SELECT coalesce(max(abs(version)), 0) FROM workpull.migrations").Scan(&version)
	return version, err
}

// step carries out the next migration, unless another process was quicker, and
// returns the version that is reached.
func step(ctx context.Context, conn *pgx.Conn, files fs.FS, names []string) (reached int, err error) {
	err = transact(ctx, conn, readCommitted, func(tx pgx.Tx) error {
		if err := exclude(ctx, tx); err != nil {
			return err
		}
		if reached, err = version(ctx, tx); err != nil || reached >= len(names) {
			return err
		}
		if reached == 0 {
			// Asked for only where it is missing: it takes the right to create
			// schemas even where there is nothing to create.
			const first = "CREATE TABLE workpull.migrations (version integer PRIMARY KEY, name text NOT NULL, at timestamptz NOT NULL DEFAULT now())"
			if err := schema(ctx, tx); err != nil {
				return err
			}
			if _, err := tx.Exec(ctx, first); err != nil {
				return err
			}
		}
		name := names[reached]
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, string(text), pgx.QueryExecModeSimpleProtocol); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		reached++
		stored := reached
		if compatible[reached] {
			stored = -reached
		}
		_, err = tx.Exec(ctx, "INSERT INTO workpull.migrations (version, name) VALUES ($1, $2)", stored, name)
		failpoint.Hit("postgres-migration-before-commit")
		return err
	})
	failpoint.Hit("postgres-migration-after-commit")
	return reached, err
}

// exclude waits until no other process migrates, and lifts statement_timeout for the transaction.
// A migration of a large table takes any time. lock_timeout holds again after the wait. A migration
// that locks a table must shorten it, as version 4 does, because every producer waits behind it.
func exclude(ctx context.Context, tx pgx.Tx) error {
	var limit string
	if err := tx.QueryRow(ctx, "SELECT current_setting('lock_timeout')").Scan(&limit); err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, "SET LOCAL statement_timeout = 0; SET LOCAL lock_timeout = 0"); err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, "SELECT pg_advisory_xact_lock($1)", int64(lock)); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, "SELECT set_config('lock_timeout', $1, true)", limit)
	return err
}

// schema makes the schema unless somebody made it for us.
func schema(ctx context.Context, tx pgx.Tx) error {
	var there bool
	err := tx.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = 'workpull')").Scan(&there)
	if err == nil && !there {
		_, err = tx.Exec(ctx, "CREATE SCHEMA workpull")
	}
	return err
}
