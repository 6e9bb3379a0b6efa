package suite

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/relay/internal/relaytest"
)

// outbox is the table that `workpull-relay table` prints, with a body of bytes.
type outbox struct {
	t      *testing.T
	server *pgtest.Server
	url    string
	conn   *pgx.Conn
}

func openOutbox(t *testing.T, ownServer bool) source {
	o := &outbox{t: t}
	if ownServer {
		o.server = pgtest.New(t)
	} else {
		o.server = pgtest.Shared(t)
	}
	o.url = o.server.Database(t)
	o.connect()
	table := relaytest.StartRelay(t, "table")
	require.Zero(t, table.Wait(t), table.Log)
	// Without compression, large bodies take less time.
	_, err := o.conn.Exec(await.Context(t), table.Log.String()+`
		ALTER TABLE workpull_outbox ALTER body TYPE bytea USING '';
		ALTER TABLE workpull_outbox ALTER body SET STORAGE EXTERNAL`)
	require.NoError(t, err)
	return o
}

func (o *outbox) connect() {
	conn, err := pgx.Connect(await.Context(o.t), o.url)
	require.NoError(o.t, err)
	o.t.Cleanup(func() { _ = conn.PgConn().Conn().Close() }) // the server may have ended it
	o.conn = conn
}

func (o *outbox) command() (arguments, environment []string) {
	return []string{"postgres", "--database-url", o.url}, nil
}

func (o *outbox) largestBody() int { return 1e9 }

func (o *outbox) carries(m message) bool { return len(m.body) <= o.largestBody() }

func (o *outbox) publish(messages ...message) {
	var transaction pgx.Batch
	for _, m := range messages {
		transaction.Queue(`
			INSERT INTO workpull_outbox (id, body, content_type, headers, priority, group_name, run_at, deadline, max_attempts, timeout, lane,
				workpull_unique_key, workpull_tag, workpull_after)
			SELECT $1, coalesce($2, ''::bytea), nullif($3, ''), $4, o.* FROM jsonb_to_record(coalesce($5, '{}'::jsonb))
			AS o(priority text, "group" text, "runAt" timestamptz, deadline timestamptz, "maxAttempts" integer, timeout interval, lane text,
				"uniqueKey" text, tag text, after text)`,
			m.id, m.body, m.contentType, m.headers, m.options)
	}
	require.NoError(o.t, o.conn.SendBatch(await.Context(o.t), &transaction).Close())
}

func (o *outbox) left() (n int) {
	require.NoError(o.t, o.conn.QueryRow(await.Context(o.t), "SELECT count(*) FROM workpull_outbox WHERE relay_error IS NULL").Scan(&n))
	return n
}

func (o *outbox) setAside() (reasons map[string]string) {
	const query = "SELECT json_object_agg(id, relay_error) FROM workpull_outbox WHERE relay_error IS NOT NULL"
	require.NoError(o.t, o.conn.QueryRow(await.Context(o.t), query).Scan(&reasons))
	return reasons
}

func (o *outbox) stop() { require.NoError(o.t, o.server.Stop()) }

func (o *outbox) kill() { require.NoError(o.t, o.server.Kill()) }

func (o *outbox) start() {
	require.NoError(o.t, o.server.Start())
	o.connect()
}
