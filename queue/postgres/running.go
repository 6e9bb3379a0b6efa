package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/internal/pgurl"
)

// explainRunning explains the error of an operation on a connection.
func explainRunning(err error, conn *pgx.Conn) error {
	var advice string
	switch c := code(err); {
	case err == nil:
		return nil
	case c == codeNoRight:
		role := cmp.Or(sessionOf(conn).settings["role"], conn.Config().User)
		advice = fmt.Sprintf("role %q lacks the privileges for the schema workpull: run 'workpull migrate --grant %s' with the URL of the database's owner", role, role)
	case c == codeReadOnly:
		advice = "the database is read-only, as a standby is: put the primary in the URL, or all hosts with target_session_attrs=read-write"
	case c == codeLocked:
		advice = "another session holds a lock that the queue needs: wait if a producer is loading, or find that session in pg_stat_activity and end it"
	case c == codeProtocol && strings.Contains(err.Error(), "statement pooling"):
		advice = "the pooler is in statement mode: set its pool_mode to transaction or session"
	case errors.Is(err, context.DeadlineExceeded):
		advice = "the database did not answer in time: check the network, and look in pg_stat_activity for a wait on a lock or on a synchronous standby"
	default:
		return err
	}
	return pgurl.Advise(advice, err)
}
