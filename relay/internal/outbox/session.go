package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/workpull/operator/internal/sleep"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/workpull/operator/internal/pgurl"
	"github.com/workpull/operator/relay/internal/relay"
)

const (
	// exchangeTimeout bounds one round trip to the database.
	exchangeTimeout = 30 * time.Second
	// lockLifetime is how long the rows of a relay that has frozen or lost its network stay locked.
	lockLifetime = relay.SubmitTimeout + 15*time.Second
)

// applySettings sets the members of a JSON object until the end of the transaction.
const applySettings = "SELECT pg_catalog.set_config(key, value, true) FROM pg_catalog.json_each_text($1)"

// session is a connection of a relay. A pooler may run each transaction in another session of the server, so each
// transaction applies the settings itself, and no statement is prepared.
type session struct {
	conn     *pgx.Conn
	settings string // a JSON object
	encoding string // of the database
	pooled   bool
	notified bool
}

func connect(ctx context.Context, database *pgurl.Config) (*session, error) {
	s, config := new(session), database.Pool.ConnConfig
	config.DefaultQueryExecMode = pgx.QueryExecModeExec
	config.OnNotification = func(*pgconn.PgConn, *pgconn.Notification) { s.notified = true }
	ctx, cancel := context.WithTimeout(ctx, exchangeTimeout)
	defer cancel()
	var err error
	if s.conn, err = pgx.ConnectConfig(ctx, config); err != nil {
		return nil, pgurl.Explain(err, config)
	}
	var pid uint32
	var linux bool
	const query = "SELECT pg_catalog.pg_backend_pid(), pg_catalog.getdatabaseencoding()::text, pg_catalog.version() LIKE '%linux%'"
	if err := s.conn.QueryRow(ctx, query).Scan(&pid, &s.encoding, &linux); err != nil {
		s.close(ctx)
		return nil, pgurl.Explain(err, config)
	}
	s.pooled = database.Pooled || pid != s.conn.PgConn().PID() // a pooler gives its clients process ids of its own
	s.settings = settingsOf(database, s.encoding, linux)
	if err := s.commit(ctx, s.begin()); err != nil {
		s.close(ctx)
		return nil, pgurl.Explain(fmt.Errorf("%s: %w", pgurl.Applying, err), config)
	}
	return s, nil
}

// settingsOf returns the URL's settings, and those on which the relay depends.
func settingsOf(database *pgurl.Config, serverEncoding string, linux bool) string {
	lifetime := strconv.FormatInt(lockLifetime.Milliseconds(), 10)
	settings := map[string]string{}
	// A session is not idle while it sends a large batch that the relay does not read. Only Linux can limit that time.
	if linux {
		settings["tcp_user_timeout"] = lifetime
	}
	maps.Copy(settings, database.Settings)
	maps.Copy(settings, map[string]string{
		"idle_in_transaction_session_timeout": lifetime,
		// An outbox is usually empty, so its statistics are wrong when it fills. Sorting it for each batch would be slow.
		"enable_sort": "off", "jit": "off",
		// The planner would read a table of some megabytes as a whole, to delete one batch by its ctids.
		"enable_seqscan": "off",
		"timezone":       "UTC", "bytea_output": "hex", "client_encoding": "UTF8",
	})
	if serverEncoding == "SQL_ASCII" { // one row that is not UTF-8 would fail each query
		settings["client_encoding"] = serverEncoding
	}
	text, _ := json.Marshal(settings) // strings always encode
	return string(text)
}

// storable returns a reason that the database can store, even in a varchar(255).
func (s *session) storable(reason string) string {
	return fmt.Sprintf("%.255s", strings.Map(func(r rune) rune {
		if r == 0 || r > unicode.MaxASCII && s.encoding != "UTF8" {
			return '?'
		}
		return r
	}, reason))
}

func (s *session) close(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	_ = s.conn.Close(ctx) // the server rolls back, also if it gets no farewell
}

// begin returns a batch of statements that begins a transaction.
func (s *session) begin() *pgx.Batch {
	b := new(pgx.Batch)
	b.Queue("BEGIN ISOLATION LEVEL READ COMMITTED")
	b.Queue(applySettings, s.settings)
	return b
}

// send runs statements in one round trip. After an error, the session must be rolled back or closed.
func (s *session) send(ctx context.Context, b *pgx.Batch) error {
	if b.Len() == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, exchangeTimeout)
	defer cancel()
	err := s.conn.SendBatch(ctx, b).Close()
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("the database did not answer within %s: check the network, and look in pg_stat_activity for a lock on the table", exchangeTimeout)
	}
	if err != nil && s.conn.IsClosed() {
		return fmt.Errorf("the connection to the database is lost (%w)", err)
	}
	return err
}

// commit runs statements, and commits their transaction.
func (s *session) commit(ctx context.Context, b *pgx.Batch) error {
	b.Queue("COMMIT")
	return s.send(ctx, b)
}

func (s *session) rollBack(ctx context.Context) error {
	b := new(pgx.Batch)
	b.Queue("ROLLBACK")
	return s.send(ctx, b)
}

// listen subscribes to a channel. It does not through a pooler, which could pass the notifications to its other clients.
func (s *session) listen(ctx context.Context, channel string) error {
	if s.pooled {
		return nil
	}
	b := s.begin()
	b.Queue("LISTEN " + pgx.Identifier{channel}.Sanitize())
	return s.commit(ctx, b)
}

func (s *session) forgetNotifications() { s.notified = false }

// wait sleeps for rest. Then it waits for at most d, until a notification has come since forgetNotifications.
func (s *session) wait(ctx context.Context, rest, d time.Duration) (notified bool, _ error) {
	if rest > 0 {
		if err := sleep.For(ctx, rest); err != nil {
			return false, err
		}
	}
	if s.notified || d == 0 {
		return s.notified, nil
	}
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	if err := s.conn.PgConn().WaitForNotification(ctx); err != nil && (ctx.Err() == nil || s.conn.IsClosed()) {
		return false, fmt.Errorf("wait for new rows: %w", err)
	}
	return s.notified, nil
}
