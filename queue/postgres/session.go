package postgres

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/workpull/operator/internal/pgurl"
)

// defaults are the settings of a session, unless the URL has others.
var defaults = map[string]string{
	// What is acknowledged is on the disk, and on the standby where there is a
	// synchronous one, whatever the server's or the role's default is.
	"synchronous_commit":            "on",
	"default_transaction_isolation": readCommitted,
	"jit":                           "off",
	// An operation comes back by its context; these are for a client that is
	// gone. A minute is longer than any operation but a load and a migration,
	// which set their own limits.
	"statement_timeout":                   "60s",
	"lock_timeout":                        "30s",
	"idle_in_transaction_session_timeout": "10s", // a successor waits so long for the lock of a lost node
	"client_connection_check_interval":    "5s",
	"tcp_keepalives_idle":                 "15",
	"tcp_keepalives_interval":             "5",
	"tcp_keepalives_count":                "3",
	"tcp_user_timeout":                    "30s",
}

const readCommitted = "read committed"

// Keys of a connection's custom data.
const (
	// sessionKey holds the connection's session.
	sessionKey = "workpull: session"
	// doubtKey is set when the server said that a commit may not be on the standby.
	doubtKey = "workpull: a commit was not replicated"
)

// session is how statements are sent on a connection.
//
// A direct connection gets its settings once, and prepares its statements. A pooler may run each
// transaction in another session of the server, which other clients use too. Behind a pooler, each
// transaction therefore sets the settings for itself, and no statement has a name. A client cannot
// find out a pooler's mode, so this holds for session mode too.
type session struct {
	settings map[string]string
	pooled   bool
	mode     pgx.QueryExecMode // of frequent statements on a direct connection
	local    string            // the statement that sets the settings for one transaction
}

// configure reads a URL, and adds the queue's session to each connection. Its errors show no password.
func configure(url string) (*pgxpool.Config, error) {
	asked, err := pgurl.Parse(url)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrAddress, err)
	}
	settings := maps.Clone(defaults)
	maps.Copy(settings, asked.Settings)
	settings["client_min_messages"] = "warning" // see noteDoubt

	c := asked.Pool.ConnConfig
	s, limit := session{settings: settings, pooled: asked.Pooled, mode: c.DefaultQueryExecMode}, c.ConnectTimeout
	c.AfterConnect = func(ctx context.Context, conn *pgconn.PgConn) error { return s.start(ctx, conn, limit) }
	c.OnNotice = noteDoubt
	if s.mode == pgx.QueryExecModeCacheStatement || s.mode == pgx.QueryExecModeDescribeExec {
		// These two need the same session in the next round trip.
		c.DefaultQueryExecMode, c.DescriptionCacheCapacity = pgx.QueryExecModeCacheDescribe, cmp.Or(c.DescriptionCacheCapacity, 512)
	}
	return asked.Pool, nil
}

func sessionOf(conn *pgx.Conn) session {
	if s, started := conn.PgConn().CustomData()[sessionKey].(session); started {
		return s
	}
	return session{mode: pgx.QueryExecModeCacheStatement}
}

// start prepares a new connection. The settings are not in the startup packet, because a pooler
// refuses or drops them there.
func (s session) start(ctx context.Context, conn *pgconn.PgConn, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	results, err := conn.Exec(ctx, "SELECT pg_catalog.pg_backend_pid()").ReadAll()
	if err != nil {
		return err
	}
	// A pooler gives its clients process IDs of its own, to route their cancel requests.
	s.pooled = s.pooled || len(results) != 1 || len(results[0].Rows) != 1 ||
		string(results[0].Rows[0][0]) != strconv.FormatUint(uint64(conn.PID()), 10)
	// Behind a pooler, this only checks the settings. They are parameters, because the server logs a statement that
	// fails, and an unknown setting may be a password under another tool's name.
	settings, err := json.Marshal(s.settings)
	if err != nil {
		return err
	}
	const set = "SELECT pg_catalog.set_config(key, value, $2) FROM pg_catalog.json_each_text($1)"
	if _, err := conn.ExecParams(ctx, set, [][]byte{settings, []byte(strconv.FormatBool(s.pooled))}, nil, nil, nil).Close(); err != nil {
		return fmt.Errorf("%s: %w", pgurl.Applying, err)
	}
	if s.pooled {
		s.local = setLocal(s.settings)
	}
	conn.CustomData()[sessionKey] = s
	return nil
}

// setLocal returns a statement that sets the settings for one transaction.
func setLocal(settings map[string]string) string {
	escape := strings.NewReplacer(`\`, `\\`, `'`, `''`).Replace
	var calls []string
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		calls = append(calls, fmt.Sprintf("pg_catalog.set_config(E'%s', E'%s', true)", escape(name), escape(settings[name])))
	}
	return "SELECT " + strings.Join(calls, ", ")
}

// begin returns the statement that begins a transaction. An empty isolation is the session's.
func (s session) begin(isolation string) string {
	return "BEGIN ISOLATION LEVEL " + cmp.Or(isolation, s.settings["default_transaction_isolation"], readCommitted)
}

// transact runs do in a transaction with the session's settings.
func transact(ctx context.Context, conn *pgx.Conn, isolation string, do func(pgx.Tx) error) error {
	s := sessionOf(conn)
	begin := s.begin(isolation)
	if s.pooled {
		begin += "; " + s.local
	}
	return pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{BeginQuery: begin}, do)
}

// alone runs each statement as a transaction of its own, in as few round trips as it can.
type alone struct{ conn *pgx.Conn }

// query runs a statement, and passes its rows to read.
func (a alone) query(ctx context.Context, read func(pgx.Rows) error, sql string, args ...any) error {
	s := sessionOf(a.conn)
	if s.pooled {
		return a.pipeline(ctx, true, read, sql, args)
	}
	rows, err := a.conn.Query(ctx, sql, append([]any{s.mode}, args...)...)
	return readAll(rows, err, read)
}

// QueryRow implements querier. The statement runs when the row is scanned.
func (a alone) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return firstRow(func(read func(pgx.Rows) error) error { return a.query(ctx, read, sql, args...) })
}

// overwriting runs each statement as alone.overwrite does.
type overwriting alone

// QueryRow implements querier. The statement runs when the row is scanned.
func (o overwriting) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return firstRow(func(read func(pgx.Rows) error) error { return alone(o).pipeline(ctx, false, read, sql, args) })
}

// firstRow is the first row of a query that has not run yet.
type firstRow func(read func(pgx.Rows) error) error

func (query firstRow) Scan(into ...any) error {
	missing := pgx.ErrNoRows // as the error of a batch, it would make pgx describe all statements again
	err := query(func(rows pgx.Rows) error {
		if !rows.Next() {
			return rows.Err()
		}
		missing = nil
		return rows.Scan(into...)
	})
	return cmp.Or(err, missing)
}

// overwrite runs a statement that locks the flow and replaces a value. It takes a second round
// trip, so that a write which was given up cannot replace a later one. If the network delays the
// statement, no commit follows it. If the network delays the commit, the later write waits for the
// lock. A late store or mark needs no such care: it repeats what is known.
func (a alone) overwrite(ctx context.Context, sql string, args ...any) error {
	return a.pipeline(ctx, false, func(pgx.Rows) error { return nil }, sql, args)
}

// pipeline sends the beginning of a transaction and a statement together. The commit goes with them
// if atOnce is set, and otherwise after the answer.
func (a alone) pipeline(ctx context.Context, atOnce bool, read func(pgx.Rows) error, sql string, args []any) error {
	s := sessionOf(a.conn)
	if s.pooled && s.settings["role"] != "" {
		// pgx describes a batch before it runs, and the role that logged in may not see the schema.
		return transact(ctx, a.conn, "", func(tx pgx.Tx) error {
			rows, err := tx.Query(ctx, sql, args...)
			return readAll(rows, err, read)
		})
	}
	var batch pgx.Batch
	batch.Queue(s.begin(""))
	if s.pooled {
		batch.Queue(s.local)
	}
	batch.Queue(sql, args...).Query(read)
	if atOnce {
		batch.Queue("COMMIT")
	}
	err := a.conn.SendBatch(ctx, &batch).Close()
	switch {
	case err == nil && !atOnce:
		_, err = a.conn.Exec(ctx, "COMMIT")
	case err != nil && a.conn.PgConn().TxStatus() != 'I':
		_, _ = a.conn.Exec(ctx, "ROLLBACK") // the pool closes a connection that stays in a transaction
	}
	return err
}

// readAll passes the rows of a query to read, and waits for the end of the statement.
func readAll(rows pgx.Rows, err error, read func(pgx.Rows) error) error {
	if err != nil {
		return err
	}
	err = read(rows)
	rows.Close()
	return cmp.Or(rows.Err(), err)
}

// noteDoubt marks a connection whose server stopped waiting for its synchronous standby. That
// warning has no code of its own, and its text is in the server's language. It is known by the
// function that raised it, or by its English text if a proxy leaves that out.
func noteDoubt(conn *pgconn.PgConn, n *pgconn.Notice) {
	if n.Routine == "SyncRepWaitForLSN" || n.Routine == "" && strings.Contains(n.Message, "wait for synchronous replication") {
		conn.CustomData()[doubtKey] = true
	}
}

// replicated returns the error of an operation, or ErrNotReplicated if it had none and its
// connection is marked. It removes the mark.
func replicated(conn *pgx.Conn, err error) error {
	notes := conn.PgConn().CustomData()
	if notes[doubtKey] == nil {
		return err
	}
	delete(notes, doubtKey)
	return cmp.Or(err, ErrNotReplicated)
}
