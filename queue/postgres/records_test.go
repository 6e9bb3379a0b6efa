package postgres

import (
	"bytes"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/workpull"
)

// recordBatch returns a batch that writes a record for each key.
func recordBatch(keys ...string) workpull.WorkBatch {
	var records []workpull.Record
	for _, key := range keys {
		records = append(records, workpull.Record{Key: key, Value: []byte("value")})
	}
	return workpull.WorkBatch{}.WithRecords(nil, records)
}

// recordKeys returns the keys of the first records.
func (w *writer) recordKeys() (keys []string) {
	w.t.Helper()
	records, err := w.Records(w.t.Context(), "", "\xff")
	require.NoError(w.t, err)
	for _, r := range records {
		keys = append(keys, r.Key)
	}
	return keys
}

// requireTakesRecords writes, replaces, sweeps and reads records in a flow that has none.
func (w *writer) requireTakesRecords() {
	w.t.Helper()
	w.must(recordBatch("a", "b"))
	w.must(workpull.WorkBatch{}.WithRecords([]workpull.Sweep{{From: "a", To: "b", Limit: 1}}, recordBatch("b").Records()))
	require.Equal(w.t, []string{"b"}, w.recordKeys())
}

// withRole makes a role, and returns its name and its URL.
func withRole(t *testing.T, url, prefix string) (role, as string) {
	t.Helper()
	admin := &program{Conn: connect(t, url)}
	role = prefix + "_" + admin.Config().Database
	admin.must(t, "CREATE ROLE "+role+" LOGIN PASSWORD 'w'")
	_, rest, _ := strings.Cut(url, "@")
	return role, "postgres://" + role + ":w@" + rest
}

// The roles have what the manual of schema 7 gave them, and nobody grants more.
func TestAnUpgradeFromSchema7NeedsNoNewGrant(t *testing.T) {
	for _, migrator := range []string{"the owner's producer", "the owner", "an administrator"} {
		t.Run(migrator, func(t *testing.T) {
			url := pgtest.Shared(t).Database(t)
			admin := &program{Conn: connect(t, url)}
			owner, asOwner := withRole(t, url, "owner")
			role, asWriter := withRole(t, url, "writer")
			reader, asReader := withRole(t, url, "reader")
			admin.must(t, "ALTER DATABASE "+admin.Config().Database+" OWNER TO "+owner)
			require.NoError(t, migrate(t.Context(), connect(t, asOwner), first(t, 7)))
			admin.must(t, fmt.Sprintf(strings.Replace(grants, ", workpull.records", "", 1), role))
			admin.must(t, fmt.Sprintf("GRANT USAGE ON SCHEMA workpull TO %[1]s; GRANT SELECT ON ALL TABLES IN SCHEMA workpull TO %[1]s; GRANT SELECT ON ALL SEQUENCES IN SCHEMA workpull TO %[1]s", reader))
			require.NoError(t, load(t, asWriter, "f").commit(t, []string{"stored"}, nil))

			w := &writer{Queue: New(asWriter, "f"), t: t}
			t.Cleanup(func() { _ = w.Close() })
			_, _, err := w.Load(t.Context())
			require.ErrorContains(t, err, "run 'workpull migrate --grant "+role+"' with the URL of the database's owner")
			switch migrator {
			case "the owner":
				require.NoError(t, Migrate(t.Context(), asOwner))
			case "an administrator":
				require.NoError(t, Migrate(t.Context(), url))
			}
			newWriter(t, asOwner, "the owner's").requireTakesRecords()
			require.Equal(t, []string{"stored"}, w.loadIDs())
			w.requireTakesRecords()

			out, err := client(t, nil, "pg_dump", "--schema=workpull", asReader)
			require.NoError(t, err, out)
			_, err = connect(t, asReader).Exec(t.Context(), "DELETE FROM workpull.records")
			require.Equal(t, codeNoRight, code(err))
			_, err = MigrateAndGrant(t.Context(), asOwner, reader)
			require.NoError(t, err, "the owner can still grant everything")
		})
	}
}

func TestARoleThatMayNotWriteRecordsLoadsNoJobs(t *testing.T) {
	for _, privilege := range []string{"INSERT ON workpull.records", "EXECUTE ON FUNCTION workpull.change_records_1"} {
		url := pgtest.Shared(t).Database(t)
		as, role := restricted(t, url, knownVersions())
		w := newWriter(t, as, "f")
		(&program{Conn: connect(t, url)}).must(t, fmt.Sprintf("REVOKE %s FROM %q", privilege, role))
		_, err := w.Probe(t.Context())
		require.ErrorContains(t, err, "--grant "+role, privilege)
		_, _, err = w.Load(t.Context())
		require.ErrorContains(t, err, "--grant "+role, privilege)
	}
}

// A parallel pg_restore can finish the other tables while it still fills that of the records.
func TestALoadWaitsUntilTheRecordsAreRestored(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	w := newWriter(t, url, "f")
	(&program{Conn: connect(t, url)}).must(t, "ALTER TABLE workpull.records DROP CONSTRAINT records_pkey")
	_, _, err := w.Load(t.Context())
	require.ErrorIs(t, err, ErrRestoring)
}

// These are the commands of docs/operate/queues.md.
func TestDumpsOfThisSchemaAndOfTheOneBeforeAreRestored(t *testing.T) {
	url := pgtest.Shared(t).Restore(t, "testdata/schema-7.sql")
	must := func(program string, arguments ...string) {
		t.Helper()
		out, err := client(t, nil, program, arguments...)
		require.NoError(t, err, out)
	}
	older, newer := filepath.Join(t.TempDir(), "older"), filepath.Join(t.TempDir(), "newer")
	restore := []string{"--clean", "--if-exists", "--single-transaction", "--dbname=" + url}
	must("pg_dump", "--schema=workpull", "--format=custom", "--file="+older, url)
	w := newWriter(t, url, "default/sample")
	jobs := w.loadIDs()
	w.must(recordBatch("dumped"))
	must("pg_dump", "--schema=workpull", "--format=custom", "--file="+newer, url)
	w.must(recordBatch("later"))

	must("pg_restore", append(restore, newer)...)
	require.Equal(t, jobs, w.loadIDs())
	require.Equal(t, []string{"dumped"}, w.recordKeys())

	out, err := client(t, nil, "pg_restore", append(restore, older)...)
	require.Error(t, err)
	require.Contains(t, out, "cannot drop schema workpull")
	must("psql", url, "-c", "DROP SCHEMA workpull CASCADE")
	must("pg_restore", append(restore, older)...)
	require.Equal(t, jobs, w.loadIDs())
	w.requireTakesRecords()
}

func TestRecordsBeyondOneStatementAreWrittenAfterTheSweeps(t *testing.T) {
	w := newWriter(t, pgtest.Shared(t).Database(t), "f")
	w.must(recordBatch("swept"))
	large := bytes.Repeat([]byte{1}, statementBytes/2)
	batch := batchOf(t, "", []string{"job"}, nil, nil).WithRecords([]workpull.Sweep{{To: "z", Limit: 9}}, []workpull.Record{{Key: "a", Value: large}, {Key: "b", Value: large}})
	p, err := plan(batch)
	require.NoError(t, err)
	require.Len(t, p.statements, 2)
	w.must(batch)
	require.Equal(t, []string{"a", "b"}, w.recordKeys())
	require.Equal(t, []string{"job"}, w.loadIDs())
}

// The plans are made while the table is empty, and the server gathers no statistics.
func TestOperationsReadOnlyTheirRecords(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	require.NoError(t, Migrate(t.Context(), url))
	s, q := load(t, url, "planned"), New(url, "planned") // the queue opens no connection
	s.must(t, "ALTER TABLE workpull.records SET (autovacuum_enabled = off)")
	commit := func(batch workpull.WorkBatch) func() {
		return func() {
			p, err := plan(batch)
			require.NoError(t, err)
			require.NoError(t, q.execute(t.Context(), s.Conn, position{epoch: s.epoch}, p.statements[0], nil, new(progress)))
		}
	}
	operations := map[string]struct {
		do   func()
		rows int // that it may read
	}{
		"a job":  {commit(batchOf(t, "", []string{"a"}, []string{"a"}, []string{"a"})), 0},
		"write":  {commit(recordBatch("150000", "150001", "new")), 10},
		"remove": {commit(workpull.WorkBatch{}.WithRecords(nil, []workpull.Record{{Key: "160000"}, {Key: "absent"}})), 10},
		"sweep":  {commit(workpull.WorkBatch{}.WithRecords([]workpull.Sweep{{From: "12", To: "15", Limit: 5}, {From: "17", To: "2", Limit: 5}}, nil)), 30},
		"page":   {func() { s.must(t, "SELECT workpull.records_1('planned', '11', '2', 10, 1000)") }, 30},
	}
	for range 6 { // the server keeps a plan from the sixth call on
		for _, o := range operations {
			o.do()
		}
	}
	s.must(t, "INSERT INTO workpull.records SELECT 1, n::text::bytea, 'value' FROM generate_series(100000, 199999) n ON CONFLICT DO NOTHING")
	read := func() (rows int) {
		const query = "SELECT pg_stat_get_xact_tuples_returned('workpull.records'::regclass) + pg_stat_get_xact_tuples_returned('workpull.records_pkey'::regclass)"
		require.NoError(t, s.QueryRow(t.Context(), query).Scan(&rows))
		return rows
	}
	s.must(t, "BEGIN") // it counts what one transaction reads
	for name, o := range operations {
		before := read()
		o.do()
		require.LessOrEqual(t, read()-before, o.rows, name)
	}
}

func TestRecordsThatAreWrittenOnceGoWithTheirBatchOrNotAtAll(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	old, w, beside := newWriter(t, url, "f"), newWriter(t, url, "f"), newWriter(t, url, "beside")
	once := func(batch workpull.WorkBatch, keys ...string) workpull.WorkBatch {
		var records []workpull.Record
		for _, key := range keys {
			records = append(records, workpull.Record{Key: key, Value: []byte("value of " + key), Once: true})
		}
		return batch.WithRecords(nil, records)
	}
	_, err := old.Commit(t.Context(), old.epoch, once(workpull.WorkBatch{}, "fenced"))
	require.ErrorIs(t, err, workpull.ErrQueueFenced)
	_, err = w.Commit(t.Context(), w.epoch, once(batchOf(t, "", nil, nil, []string{"never"}), "refused"))
	require.ErrorIs(t, err, workpull.ErrQueueConflict)

	ids := []string{"job"}
	batch := once(batchOf(t, "", ids, ids, ids), "a", "b")
	p, err := plan(batch)
	require.NoError(t, err)
	require.False(t, p.statements[0].records.replaces, "it needs no second round trip")
	w.must(batch)
	w.must(batch) // as after a lost answer
	records, err := w.Records(t.Context(), "", "z")
	require.NoError(t, err)
	require.Equal(t, []workpull.Record{{Key: "a", Value: []byte("value of a")}, {Key: "b", Value: []byte("value of b")}}, records)
	require.Empty(t, beside.recordKeys())
}
