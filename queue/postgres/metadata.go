package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/workpull"
)

// support is what a database offers its role for options, results and digests.
type support struct {
	// columns reports whether the schema has version 4, so that a load can read options.
	columns bool
	// missing is why the role cannot store options and results, or nil.
	missing error
	// digests reports whether the role can call the functions of version 7.
	digests bool
}

// findSupport asks the database. A producer that could not migrate finds an older schema.
func findSupport(ctx context.Context, conn querier) (*support, error) {
	const query = `
		SELECT current_user, bool_and(permitted) FILTER (WHERE proname IN ('commit_2', 'expire_1', 'result_1')),
			count(*) FILTER (WHERE permitted AND proname IN ('commit_3', 'completed_2')) = 2
		FROM pg_proc, has_function_privilege(oid, 'EXECUTE') permitted WHERE pronamespace = 'workpull'::regnamespace`
	var digests bool
	var role string
	var permitted *bool // nil without the functions
	if err := conn.QueryRow(ctx, query).Scan(&role, &permitted, &digests); err != nil {
		return nil, fmt.Errorf("look for the functions of the schema workpull: %w", err)
	}
	const remedy = "with the URL of the database's owner, then restart the producer"
	s := &support{columns: permitted != nil}
	switch {
	case !s.columns:
		s.missing = fmt.Errorf("the schema workpull is too old for options and results, because its tables were in use or role %q may not migrate it: run 'workpull migrate' %s", role, remedy)
	case !*permitted:
		s.missing = fmt.Errorf("role %q lacks the privileges for options and results: run 'workpull migrate --grant %s' %s", role, role, remedy)
	default:
		s.digests = digests
	}
	return s, nil
}

// CheckMetadata implements workpull.MetadataWorkQueue. There is an error if the schema is older than
// version 4, or if the role may not call that version's functions. Each load checks this again.
func (q *Queue) CheckMetadata() error {
	if s := q.support.Load(); s != nil {
		return s.missing
	}
	return nil
}

// supported returns what the last load found. It asks the database if this queue was never loaded.
func (q *Queue) supported(ctx context.Context, conn *pgx.Conn) (*support, error) {
	if q.support.Load() == nil {
		s, err := findSupport(ctx, alone{conn})
		if err != nil {
			return nil, err
		}
		q.support.CompareAndSwap(nil, s)
	}
	return q.support.Load(), nil
}

// Result implements workpull.MetadataWorkQueue. The retention is rounded up to a microsecond, and
// runs by the server's clock. Later commits delete expired results.
func (q *Queue) Result(ctx context.Context, messageID string) (value []byte, ok bool, err error) {
	key, _ := keyOf(messageID)
	err = q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		s, err := q.supported(ctx, conn)
		if err != nil || s.missing != nil {
			return cmp.Or(err, pgx.ErrNoRows)
		}
		return alone{conn}.QueryRow(ctx, "SELECT result FROM workpull.result_1($1, $2)", q.address.flow, key).Scan(&value)
	})
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return nil, false, nil
	case err != nil:
		return nil, false, q.failed("read a result of", err)
	case value == nil:
		return nil, false, workpull.ErrResultGone
	}
	return value, true, nil
}
