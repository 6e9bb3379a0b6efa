package outbox_test

import (
	"crypto/rand"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/relay/internal/outbox"
	"github.com/workpull/operator/relay/internal/relaytest"
)

func TestTables(t *testing.T) {
	t.Parallel()
	s := newSite(t)

	for _, name := range []string{outbox.DefaultTable, "Shop.Outbox", `"My ""shop"""."Post.ausgänge $$ %s"`} {
		t.Run("the definition of "+name+" notifies, and gets no advice", func(t *testing.T) {
			r := s.rig(t, `CREATE SCHEMA IF NOT EXISTS shop; CREATE SCHEMA IF NOT EXISTS "My ""shop"""`, definitionOf(t, name))
			r.config.Table, r.config.PollInterval = name, never
			r.start()
			r.log.Await(t, working)
			r.exec("INSERT INTO " + name + " (body) VALUES ('1')")
			r.leaves()
			assert.Equal(t, 1, r.log.Count("\n"))
		})
	}

	const jsonType, textType, octets = "application/json", "text/plain; charset=utf-8", "application/octet-stream"
	for name, c := range map[string]struct{ columns, rest, values, id, contentType, body, advice string }{
		"bytea":        {columns: "id text, body bytea", values: `'bytes', '\x00ff0a'`, id: "bytes", contentType: octets, body: "\x00\xff\n", advice: "ADD COLUMN relay_error"},
		"json":         {columns: "id bigint, body json", values: `-9007199254740993, E'{"b": 1,\n"a": "<ä>"}'`, id: "-9007199254740993", contentType: jsonType, body: "{\"b\": 1,\n\"a\": \"<ä>\"}"},
		"jsonb":        {columns: "id uuid, body jsonb", values: `'0190c5a2-7e3b-7000-8000-00000000000a', '{"b":1,"a":2}'`, id: "0190c5a2-7e3b-7000-8000-00000000000a", contentType: jsonType, body: `{"a": 2, "b": 1}`},
		"varchar":      {columns: "id char(20), body varchar(10)", values: `'padded', '\x41'`, id: "padded", contentType: textType, body: `\x41`},
		"no body":      {columns: "id text, body bytea", values: "'empty', NULL", id: "empty", contentType: octets},
		"empty values": {columns: "id text, body text, priority text, headers text, content_type text, relay_error text", values: "'blanks', 'x', '', '', '', ''", id: "blanks", contentType: textType, body: "x"},
		"other columns": {columns: "id text PRIMARY KEY, body bytea NOT NULL, due timestamptz NOT NULL DEFAULT now(), size int, place text", rest: "; CREATE INDEX ON workpull_outbox (due)",
			values: "'due', 'x'", id: "due", contentType: octets, body: "x", advice: "ignores these columns: place, size"},
	} {
		t.Run("a table with "+name, func(t *testing.T) {
			r := s.rig(t, "CREATE TABLE workpull_outbox ("+c.columns+")"+c.rest, "INSERT INTO workpull_outbox VALUES ("+c.values+")")
			r.start()
			r.leaves()
			contentType, body := r.body(c.id)
			assert.Equal(t, c.contentType, contentType)
			assert.Equal(t, c.body, body)
			assert.Contains(t, r.log.String(), c.advice)
		})
	}

	t.Run("each column reaches the job, whatever the formats of the session are", func(t *testing.T) {
		r := s.rig(t, regexp.MustCompile(`group_name +text`).ReplaceAllString(definitionOf(t, outbox.DefaultTable), "group_name bigint"))
		r.relayURL.Store(r.url + "&timezone=Asia/Kathmandu&datestyle=German&intervalstyle=iso_8601&default_transaction_isolation=serializable")
		runAt := time.Now().Add(time.Hour).Truncate(time.Second).UTC()
		r.exec(`INSERT INTO workpull_outbox (id, body, content_type, headers, priority, group_name, max_attempts, timeout, run_at, deadline)
			SELECT 'options', '{}', 'application/x-mail', '{"kind": "mail", "n": 7}', 'Low', 42, 3, '1 day 1.5 seconds', at, at + '1 hour'
			FROM CAST('` + runAt.Format(time.RFC3339) + `' AS timestamptz) at`)
		r.start()
		r.leaves()
		assert.Equal(t, job.Options{Timeout: job.Duration(24*time.Hour + 1500*time.Millisecond), RunAt: runAt, Deadline: runAt.Add(time.Hour),
			MaxAttempts: 3, Priority: job.Low, Group: "42", Kind: "mail"}, r.producer.Job(t, "options").Options)
		answer, err := r.producer.Admin.Send(t.Context(), http.MethodGet, "/v1/jobs/options/body", nil)
		require.NoError(t, err)
		for name, value := range map[string]string{"Content-Type": "application/x-mail", "Workpull-Header-Kind": "mail", "Workpull-Header-N": "7"} {
			assert.Equal(t, value, answer.Header.Get(name))
		}
	})

	t.Run("columns are added and dropped while the relay runs", func(t *testing.T) {
		r := s.rig(t, minimalTable)
		r.start()
		r.log.Await(t, working)
		r.exec("ALTER TABLE workpull_outbox ADD priority text; INSERT INTO workpull_outbox VALUES ('added', '', 'high')")
		r.leaves()
		assert.Equal(t, job.High, r.producer.Job(t, "added").Priority)
		r.exec("ALTER TABLE workpull_outbox DROP priority;" + insert("dropped"))
		r.leaves()
	})

	t.Run("rows of different partitions have the same ctid", func(t *testing.T) {
		r := s.rig(t, `CREATE TABLE workpull_outbox (id text, body json, created_at timestamptz DEFAULT now(), relay_error text) PARTITION BY RANGE (id);
			CREATE TABLE a PARTITION OF workpull_outbox FOR VALUES FROM ('a') TO ('b'); CREATE TABLE b PARTITION OF workpull_outbox FOR VALUES FROM ('b') TO ('c');
			CREATE TABLE w PARTITION OF workpull_outbox FOR VALUES FROM ('w') TO ('x'); CREATE INDEX ON workpull_outbox (created_at)`, insert("a-1", "b-1", "workpull:1"))
		holder := r.connect()
		execOn(t, holder, "BEGIN; SELECT FROM b FOR UPDATE")
		r.start()
		r.reason("workpull:1")
		r.leaves("b-1", "workpull:1")
		execOn(t, holder, "COMMIT")
		r.producer.Job(t, "b-1")
		assert.Zero(t, r.log.Count(advice))
	})

	for name, children := range map[string]string{
		"partitions": "PARTITION BY LIST (group_name); CREATE TABLE a PARTITION OF workpull_outbox FOR VALUES IN ('a'); CREATE TABLE b PARTITION OF workpull_outbox DEFAULT",
		"children":   "; CREATE TABLE a () INHERITS (workpull_outbox); CREATE TABLE b () INHERITS (workpull_outbox)",
	} {
		t.Run("rows of different "+name+" have the same ctid, transaction and id", func(t *testing.T) {
			r := s.rig(t, "CREATE TABLE workpull_outbox (id text, body text, group_name text, relay_error text) "+children,
				"INSERT INTO a SELECT '"+name+"' || i, 'a', 'a' FROM generate_series(1, 20) i; INSERT INTO b SELECT id, 'b', 'b' FROM a")
			r.start()
			r.until("SELECT count(*) = count(relay_error) FROM workpull_outbox", "true")
			assert.Equal(t, "20", r.query("SELECT count(*) FROM workpull_outbox"))
			assert.Zero(t, r.log.Count("cannot be deleted"))
		})
	}

	t.Run("the advised index ends the advice", func(t *testing.T) {
		r := s.rig(t, "CREATE TABLE workpull_outbox (id text, body text, priority varchar, group_name uuid, created_at timestamp, relay_error varchar)")
		stop := r.start()
		r.log.Await(t, working)
		stop()
		var line struct{ Advice string }
		require.NoError(t, json.NewDecoder(strings.NewReader(r.log.String())).Decode(&line))
		_, statement, _ := strings.Cut(line.Advice, "run: ")
		r.exec(statement + insert("indexed"))
		r.start()
		r.leaves()
		assert.Equal(t, 1, r.log.Count(advice))
	})

	t.Run("a batch reads only its rows, also if the statistics say that the table is empty", func(t *testing.T) {
		r := s.usual(t, "ALTER TABLE workpull_outbox SET (autovacuum_enabled = false); DROP TRIGGER workpull_notify ON workpull_outbox", "VACUUM ANALYZE workpull_outbox",
			"INSERT INTO workpull_outbox (id, body) SELECT 'stale-' || i, '{}' FROM generate_series(1, 3000) i")
		batches := r.afterFirstBatch(func() { <-r.stopping })
		stop := r.start()
		r.producer.Job(t, "stale-4")
		stop()
		require.EqualValues(t, 1, batches.Load())
		const counters = " FROM pg_stat_user_tables WHERE relid = 'workpull_outbox'::regclass"
		r.until("SELECT n_tup_del"+counters, "4") // the server publishes them when the relay's session ends
		assert.Equal(t, "true", r.query("SELECT seq_tup_read + idx_tup_fetch < 100"+counters), r.query("SELECT (seq_tup_read, idx_tup_fetch)"+counters))
	})
}

func TestEncodings(t *testing.T) {
	if testing.Short() {
		t.Skip("each encoding needs a database of its own: make test-long runs it")
	}
	t.Parallel()
	producer := relaytest.NewProducer(t)
	for _, encoding := range []string{"LATIN1", "SQL_ASCII"} {
		t.Run(encoding, func(t *testing.T) {
			server, database := pgtest.Shared(t), "db_"+strings.ToLower(rand.Text())
			server.Exec(t, "postgres", "CREATE DATABASE "+database+" TEMPLATE template0 ENCODING "+encoding)
			long := encoding + strings.Repeat("ü", 240)
			r := site{server.URL(database), producer}.usual(t, `INSERT INTO workpull_outbox (id, body, group_name, headers) VALUES
				('`+long+`', '"größe"', 'bücher', NULL), ('quoted', '{}', NULL, NULL), (E'byte-\374', '{}', E'\374', NULL)`)
			r.exec("UPDATE workpull_outbox SET priority = 'höchste' WHERE id = 'quoted'")
			r.start()
			r.until("SELECT count(*) = count(relay_error) FROM workpull_outbox", "true")
			_, body := r.body(long)
			assert.Equal(t, `"größe"`, body)
			assert.Equal(t, "bücher", r.producer.Job(t, long).Group)
			assert.Contains(t, r.reason("quoted"), "h?chste")
			assert.Equal(t, encoding == "SQL_ASCII", r.query("SELECT count(*) FROM workpull_outbox WHERE relay_error LIKE '%wanted UTF-8'") == "1", "only SQL_ASCII can have bytes that are no text")
			assert.Zero(t, r.log.Count(failure))
		})
	}
}

// The relay names the fault and its remedy, and submits nothing until the fault is gone.
func TestFaults(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	const allRights = "GRANT SELECT, UPDATE, DELETE ON workpull_outbox TO ROLE_;"
	for name, c := range map[string]struct{ fault, message, remedy string }{
		"no SELECT":     {"REVOKE SELECT ON workpull_outbox FROM ROLE_", "run GRANT SELECT, UPDATE, DELETE ON ROLE_.workpull_outbox TO ROLE_", allRights},
		"no UPDATE":     {"REVOKE UPDATE ON workpull_outbox FROM ROLE_; ALTER TABLE workpull_outbox DROP relay_error", "run GRANT", allRights},
		"no DELETE":     {"REVOKE DELETE ON workpull_outbox FROM ROLE_", "run GRANT", allRights},
		"no USAGE":      {"REVOKE USAGE ON SCHEMA ROLE_ FROM ROLE_", "USAGE", "GRANT USAGE ON SCHEMA ROLE_ TO ROLE_"},
		"no table":      {"ALTER TABLE workpull_outbox RENAME TO other", "no table", "ALTER TABLE other RENAME TO workpull_outbox"},
		"no body":       {"ALTER TABLE workpull_outbox RENAME body TO payload", "has no column body", "ALTER TABLE workpull_outbox RENAME payload TO body"},
		"a local time":  {"ALTER TABLE workpull_outbox ALTER run_at TYPE timestamp", "without time zone; wanted timestamp with time zone", "ALTER TABLE workpull_outbox ALTER run_at TYPE timestamptz"},
		"read-only":     {"ALTER ROLE ROLE_ SET default_transaction_read_only = on", "read-only", "ALTER ROLE ROLE_ RESET ALL"},
		"a publication": {"ALTER TABLE workpull_outbox DROP seq; CREATE PUBLICATION ROLE_ FOR TABLE workpull_outbox", "give it a primary key", "ALTER TABLE workpull_outbox ADD PRIMARY KEY (id)"},
		"row security":  {"ALTER TABLE workpull_outbox ENABLE ROW LEVEL SECURITY", "Row security hides", "CREATE POLICY relay ON workpull_outbox TO ROLE_ USING (true)"},
	} {
		t.Run(name, func(t *testing.T) {
			r := s.usual(t, insert(name))
			r.role(allRights + c.fault)
			r.start()
			r.log.Await(t, strings.ReplaceAll(c.message, "ROLE_", r.schema))
			assert.NotContains(t, r.producer.IDs(t), name)
			r.exec(strings.ReplaceAll(c.remedy, "ROLE_", r.schema))
			r.leaves()
			r.producer.Job(t, name)
		})
	}

	t.Run("a name without its quotes", func(t *testing.T) {
		r := s.rig(t, definitionOf(t, `"MailOutbox"`))
		r.config.Table = "MailOutbox"
		r.start()
		r.log.Await(t, "did you mean "+r.schema+`.\"MailOutbox\"?`)
	})

	t.Run("a standby", func(t *testing.T) {
		if testing.Short() {
			t.Skip("it needs two servers of its own: make test-long runs it")
		}
		primary := pgtest.New(t)
		r := site{primary.URL("postgres"), s.producer}.usual(t, insert("promoted"))
		standby := primary.Standby(t, "second")
		r.relayURL.Store(standby.URL("postgres") + "&search_path=" + r.schema)
		r.start()
		r.log.Await(t, "as a standby is")
		assert.NotContains(t, r.producer.IDs(t), "promoted")
		standby.Promote(t)
		r.producer.Job(t, "promoted")
	})

	t.Run("a wrong password in a file that is then replaced", func(t *testing.T) {
		if testing.Short() {
			t.Skip("it builds the relay's program: make test-long runs it")
		}
		r, file := s.usual(t, insert("rotated")), filepath.Join(t.TempDir(), "url")
		r.role(allRights)
		write := func(password string) {
			r.logIn(r.schema, password)
			require.NoError(t, os.WriteFile(file+".new", []byte(r.relayURL.Load().(string)+"\n"), 0o600))
			require.NoError(t, os.Rename(file+".new", file))
		}
		write("outdated")
		process := relaytest.StartRelay(t, "postgres", "--database-url-file", file, "--producer", r.producer.URL)
		process.Log.Await(t, "password authentication failed")
		write("secret")
		r.leaves()
		assert.NotRegexp(t, "outdated|secret", process.Log.String())
	})
}

func TestInvalidNames(t *testing.T) {
	for _, name := range []string{"", "a b", "a.b.c", `"a`, `""`, "1a", "a.", "a; SELECT 1", "my-outbox", "\"a\nb\""} {
		_, err := outbox.Definition(name)
		assert.ErrorContains(t, err, "wanted a name as SQL writes it", name)
	}
}
