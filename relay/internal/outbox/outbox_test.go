package outbox_test

import (
	"fmt"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/relay/internal/relaytest"
)

func insert(ids ...string) string {
	return "INSERT INTO workpull_outbox (id, body) VALUES ('" + strings.Join(ids, "', '{}'), ('") + "', '{}');"
}

func TestTransactions(t *testing.T) {
	t.Parallel()
	s := newSite(t)

	t.Run("a commit makes a job, and a rollback makes none", func(t *testing.T) {
		r := s.usual(t)
		r.start()
		r.exec("BEGIN;" + insert("rolled-back") + "ROLLBACK")
		r.exec("BEGIN; SAVEPOINT s;" + insert("undone") + "ROLLBACK TO s;" + insert("committed") + "COMMIT")
		r.leaves()
		assert.Equal(t, []string{"committed"}, r.producer.IDs(t))
	})

	t.Run("a row that is committed after later ones becomes a job", func(t *testing.T) {
		r := s.usual(t)
		slow := r.connect()
		execOn(t, slow, "BEGIN;"+insert("begun-first"))
		r.start()
		r.exec(insert("begun-second"))
		r.leaves()
		require.NotContains(t, r.producer.IDs(t), "begun-first")
		execOn(t, slow, "COMMIT")
		r.producer.Job(t, "begun-first")
	})

	t.Run("a row that the application has locked holds up no other", func(t *testing.T) {
		r := s.usual(t, insert("locked", "free"))
		holder := r.connect()
		execOn(t, holder, "BEGIN; SELECT FROM workpull_outbox WHERE id = 'locked' FOR UPDATE")
		r.start()
		r.leaves("locked")
		execOn(t, holder, "COMMIT")
		r.leaves()
	})

	t.Run("a repeated id creates no second job", func(t *testing.T) {
		r := s.usual(t, insert("twice", "twice"))
		r.start()
		r.leaves()
		r.exec(`INSERT INTO workpull_outbox (id, body) VALUES ('twice', '"other"')`)
		assert.Contains(t, r.reason("twice"), "the id belongs to a job with another body")
		_, body := r.body("twice")
		assert.Equal(t, "{}", body)
	})

	for _, typ := range []string{"json", "jsonb", "text", "bytea"} {
		t.Run("a row of the type "+typ+" whose answer was lost is deleted, not set aside", func(t *testing.T) {
			r := s.rig(t, "CREATE TABLE workpull_outbox (id text, relay_error text, body "+typ+")",
				`INSERT INTO workpull_outbox (id, body) VALUES ('lost-`+typ+`', '{"long": 1.50,  "b": [1e3, "ü"], "b": null}'), ('empty-`+typ+`', NULL)`)
			batches := r.afterFirstBatch(func() { panic(http.ErrAbortHandler) })
			r.start()
			r.leaves()
			assert.EqualValues(t, 2, batches.Load())
		})
	}

	t.Run("a row that is too large for the relay's memory is set aside", func(t *testing.T) {
		r := s.usual(t, insert("fits", "too-large"))
		r.config.LargestRow = int64(len("fits{}"))
		r.start()
		assert.Contains(t, r.reason("too-large"), "a higher memory limit")
		r.leaves("too-large")
	})

	t.Run("a notification wakes the relay", func(t *testing.T) {
		r := s.usual(t)
		r.config.PollInterval = never
		r.start()
		r.log.Await(t, working)
		for _, id := range []string{"wakes", "wakes-again"} {
			r.exec(insert(id))
			r.leaves()
		}
	})

	t.Run("a row whose trigger finds the lock taken does not wait, and becomes a job", func(t *testing.T) {
		r := s.usual(t)
		r.start()
		holder := r.connect()
		execOn(t, holder, "BEGIN; SET CONSTRAINTS ALL IMMEDIATE;"+insert("holds-the-lock"))
		require.Equal(t, "false", r.query("pg_try_advisory_xact_lock(2003792491, 'workpull_outbox'::regclass::integer)"))
		r.exec(insert("silent"))
		r.producer.Job(t, "silent")
	})

	t.Run("a relay that is told to stop finishes its batch", func(t *testing.T) {
		r := s.usual(t, insert("last"))
		r.afterFirstBatch(func() { <-r.stopping })
		stop := r.start()
		r.producer.Job(t, "last")
		stop()
		assert.Equal(t, "0", r.query("SELECT count(*) FROM workpull_outbox"))
		assert.Zero(t, r.log.Count(failure))
	})

	t.Run("a relay that waits for a lock on the table stops at once", func(t *testing.T) {
		r := s.usual(t)
		stop := r.start()
		r.log.Await(t, working)
		execOn(t, r.connect(), "BEGIN; LOCK workpull_outbox")
		r.until("SELECT count(*) FROM pg_locks WHERE relation = 'workpull_outbox'::regclass AND NOT granted", "1")
		stop()
		assert.Zero(t, r.log.Count(failure))
	})

	t.Run("a relay says that it has lost its connection, and connects again", func(t *testing.T) {
		r := s.usual(t)
		holder := r.connect()
		r.start()
		r.log.Await(t, working)
		execOn(t, holder, "BEGIN; LOCK workpull_outbox;"+insert("after-the-loss"))
		r.until("SELECT bool_or(pg_terminate_backend(pid)) FROM (SELECT pid FROM pg_locks WHERE relation = 'workpull_outbox'::regclass AND NOT granted OFFSET 0) waiting", "true")
		r.log.Await(t, "the connection to the database is lost")
		execOn(t, holder, "COMMIT")
		r.leaves()
	})

	t.Run("the server limits how long a frozen relay keeps its locks, also in the middle of a large batch", func(t *testing.T) {
		r := s.usual(t, insert("limited"), `CREATE TABLE seen (limits text);
			CREATE RULE see AS ON DELETE TO workpull_outbox DO ALSO INSERT INTO seen
			VALUES (current_setting('idle_in_transaction_session_timeout') || ' ' || current_setting('tcp_user_timeout'))`)
		r.start()
		r.leaves()
		want := map[bool]string{true: "1min 60000", false: "1min 0"}[runtime.GOOS == "linux"]
		assert.Equal(t, want, r.query("SELECT DISTINCT limits FROM seen"))
	})

	t.Run("two relays share a table through PgBouncer in transaction mode", func(t *testing.T) {
		pooler := pgtest.Shared(t).Pooler(t, "pool_mode = transaction", "default_pool_size = 2")
		r := s.usual(t)
		r.relayURL.Store(pooler.URL(r.url))
		r.start()
		r.start()
		before := len(r.producer.IDs(t))
		var writers sync.WaitGroup
		for writer := range 3 {
			conn := r.connect()
			writers.Go(func() {
				for i := range 30 {
					_, err := conn.Exec(t.Context(), insert(fmt.Sprint("pooled-", writer, "-", i)))
					assert.NoError(t, err)
				}
			})
		}
		writers.Wait()
		r.leaves()
		assert.Len(t, r.producer.IDs(t), before+90)
		assert.Zero(t, r.log.Count(failure))

		for range 2 { // the open transactions take both sessions of the pool
			conn := connect(t, pooler.URL(s.url))
			execOn(t, conn, "BEGIN")
			var left string
			require.NoError(t, conn.QueryRow(t.Context(), "SELECT concat(current_setting('enable_sort'), (SELECT pg_listening_channels()))").Scan(&left))
			assert.Equal(t, "on", left, "the pool's other clients get no setting and no channel of the relay")
		}
	})
}

func TestAFullBacklog(t *testing.T) {
	t.Parallel()
	r := newSite(t, "--max-pending=20").usual(t,
		"INSERT INTO workpull_outbox (id, body, group_name) SELECT 'flood-' || i, '{}', 'b' FROM generate_series(1, 2000) i")
	r.config.PollInterval = never // a relay without room looks again by itself
	r.start()
	r.log.Await(t, "until the producer has room")
	require.Len(t, r.producer.IDs(t), 20)
	assert.Equal(t, "flood-20", r.producer.IDs(t)[19], "a group's rows are submitted in their order")

	// Each large row fills a request, and only two of them have room.
	r.exec(`INSERT INTO workpull_outbox (id, body, group_name) SELECT 'large-' || i, to_json(repeat('x', 600000)), 'd' FROM generate_series(1, 10) i;
		INSERT INTO workpull_outbox (id, body, group_name, priority) VALUES ('before', '{}', 'a', NULL), ('after', '{}', 'c', NULL),
			('no-group', '{}', NULL, NULL), ('urgent', '{}', 'b', 'HIGH'), ('behind-large', '{}', 'e', NULL)`)
	for _, id := range []string{"before", "after", "no-group", "urgent", "behind-large", "large-2"} {
		r.producer.Job(t, id)
	}

	_, err := r.producer.Admin.Send(t.Context(), http.MethodPost, "/v1/cancel?group=b", nil)
	require.NoError(t, err)
	r.producer.Job(t, "flood-21")
	assert.Equal(t, "0", r.query("SELECT count(relay_error) FROM workpull_outbox"))
	assert.Zero(t, r.log.Count(failure))
}

func TestAFullLaneHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	r := newSite(t, "--max-pending=20", relaytest.LanesFlag(t, "imports", "mails")).usual(t,
		"INSERT INTO workpull_outbox (id, body, lane) SELECT 'flood-' || i, '{}', 'imports' FROM generate_series(1, 2000) i")
	r.start()
	r.log.Await(t, "until the producer has room")
	r.exec("INSERT INTO workpull_outbox (id, body, lane) VALUES ('mail', '{}', 'mails'), ('plain', '{}', NULL)")
	assert.Equal(t, "mails", r.producer.Job(t, "mail").Lane)
	assert.Empty(t, r.producer.Job(t, "plain").Lane)
	assert.Zero(t, r.log.Count(advice), "the usual index serves this order")
}
