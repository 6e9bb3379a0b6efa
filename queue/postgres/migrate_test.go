package postgres

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/workpull"
)

func connect(t testing.TB, url string) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// first are the migrations up to a version, and others after them.
func first(t testing.TB, versions int, others ...string) fstest.MapFS {
	t.Helper()
	names, err := fs.Glob(migrations(), "*.sql")
	if err != nil {
		t.Fatal(err)
	}
	files := fstest.MapFS{}
	for _, name := range names[:versions] {
		text, err := fs.ReadFile(migrations(), name)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = &fstest.MapFile{Data: text}
	}
	for i := 0; i < len(others); i += 2 {
		files[others[i]] = &fstest.MapFile{Data: []byte(others[i+1])}
	}
	return files
}

// TestUpgrade: a database of version 1 that holds a flow is brought up to date,
// and the flow goes on where it was.
func TestUpgrade(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	conn := connect(t, url)
	if err := migrate(t.Context(), conn, first(t, 1)); err != nil {
		t.Fatal(err)
	}
	if v, err := version(t.Context(), conn); err != nil || v != 1 {
		t.Fatalf("version %d: %v, wanted 1", v, err)
	}
	if _, err := conn.Exec(t.Context(), `
		INSERT INTO workpull.flows (flow, epoch, cursor) VALUES ('old', 7, 3);
		INSERT INTO workpull.jobs (sequence, flow, state, key, message_id, type_url, payload) VALUES (2, 1, 1, 'a', '', 't', 'x')`,
		pgx.QueryExecModeSimpleProtocol); err != nil {
		t.Fatal(err)
	}
	q := New(url, "old")
	defer q.Close()
	state, epoch, err := q.Load(t.Context())
	if err != nil || epoch.Value() != 8 || state.Cursor() != 3 || state.Len() != 1 || !state.Messages()[0].Accepted() {
		t.Errorf("loaded epoch %d, cursor %d, %d jobs: %v", epoch.Value(), state.Cursor(), state.Len(), err)
	}
	// Once more changes nothing.
	if err := Migrate(t.Context(), url); err != nil {
		t.Error(err)
	}
}

// A program that is connected while a newer one migrates goes on, with what it was
// doing as well, and the newer one finds all that it did.
func TestConnectedProgramOutlivesMigration(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	if err := migrate(t.Context(), connect(t, url), first(t, 2)); err != nil {
		t.Fatal(err)
	}
	old := load(t, url, "old")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(old.commit(t, []string{"a", "b", "c"}, nil))
	must(old.commit(t, []string{"d"}, []string{"a"}))
	holder, err := connect(t, url).Begin(t.Context())
	must(err)
	_, err = holder.Exec(t.Context(), "SELECT FROM workpull.flows FOR UPDATE")
	must(err)
	underway := make(chan error, 1)
	go func() { underway <- old.commit(t, []string{"e"}, []string{"b"}) }()
	const waiting = "SELECT count(*) = %d FROM pg_stat_activity WHERE datname = '%s' AND wait_event_type = 'Lock'"
	server.Until(t, "postgres", fmt.Sprintf(waiting, 1, old.Config().Database))
	migrated := make(chan error, 1)
	go func() { migrated <- Migrate(t.Context(), url) }()
	server.Until(t, "postgres", fmt.Sprintf(waiting, 2, old.Config().Database)) // version 4 waits for the tables
	must(holder.Commit(t.Context()))
	must(await.Value(t, "the migration", migrated))
	must(await.Value(t, "the commit that was under way", underway))
	must(old.commit(t, []string{"f", "d"}, []string{"c"}))

	q := New(url, "old")
	defer q.Close()
	state, _, err := q.Load(t.Context())
	must(err)
	var ids []string
	for _, m := range state.Messages() {
		ids = append(ids, m.MessageID())
	}
	if want := []string{"d", "e", "f"}; !slices.Equal(ids, want) || state.Cursor() != 6 {
		t.Errorf("loaded %q, cursor %d, wanted %q and 6", ids, state.Cursor(), want)
	}
	if err := old.commit(t, nil, []string{"d"}); code(err) != codeFenced {
		t.Errorf("commit of the older program after the load: %v", err)
	}
}

// Programs of the first release start with a database that a newer program has migrated,
// since pods keep their image when the operator is upgraded. They ask for the highest
// version, and know 2.
func TestTheFirstReleaseStartsAfterMigration(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	if err := Migrate(t.Context(), url); err != nil {
		t.Fatal(err)
	}
	conn := connect(t, url)
	var asked int
	if err := conn.QueryRow(t.Context(), "SELECT coalesce(max(version), 0) FROM workpull.migrations").Scan(&asked); err != nil || asked != 2 {
		t.Errorf("the first release finds version %d: %v, wanted 2", asked, err)
	}
	if err := migrate(t.Context(), conn, first(t, 2)); err != nil {
		t.Errorf("a program that knows version 2: %v", err)
	}
}

// TestMigrationsRace: processes that start together migrate once.
func TestMigrationsRace(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	var all sync.WaitGroup
	for range 6 {
		all.Go(func() {
			if err := Migrate(t.Context(), url); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	names, err := fs.Glob(migrations(), "*.sql")
	if err != nil {
		t.Fatal(err)
	}
	if v, err := version(t.Context(), connect(t, url)); err != nil || v != len(names) {
		t.Errorf("version %d: %v, wanted %d", v, err, len(names))
	}
}

// TestFailedMigration: one that fails changes nothing, those before it stay, and
// it can be tried again.
func TestFailedMigration(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	conn := connect(t, url)
	bad := first(t, 1, "0002_bad.sql", "CREATE TABLE workpull.half (a integer); SELECT 1/0")
	if err := migrate(t.Context(), conn, bad); err == nil || !strings.Contains(err.Error(), "0002_bad.sql") {
		t.Fatalf("a bad migration: %v", err)
	}
	var half bool
	if err := conn.QueryRow(t.Context(), "SELECT to_regclass('workpull.half') IS NOT NULL").Scan(&half); err != nil || half {
		t.Errorf("half of it is there: %t, %v", half, err)
	}
	if v, err := version(t.Context(), conn); err != nil || v != 1 {
		t.Errorf("version %d: %v, wanted 1", v, err)
	}
	if err := Migrate(t.Context(), url); err != nil {
		t.Error(err)
	}
	for _, files := range []fstest.MapFS{first(t, 0, "0002_a.sql", ""), first(t, 1, "0003_b.sql", ""), first(t, 0, "1_a.sql", "")} {
		if err := migrate(t.Context(), conn, files); err == nil || errors.Is(err, ErrNewerSchema) {
			t.Errorf("migrations with a hole: %v", err)
		}
	}
}

// TestNewerSchema: a database that a newer version migrated is left alone.
func TestNewerSchema(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	conn := connect(t, url)
	if err := migrate(t.Context(), conn, first(t, knownVersions(), fmt.Sprintf("%04d_new.sql", knownVersions()+1), "ALTER TABLE workpull.flows ADD news text")); err != nil {
		t.Fatal(err)
	}
	q := New(url, "f")
	defer q.Close()
	_, _, err := q.Load(t.Context())
	if !errors.Is(err, ErrNewerSchema) || errors.Is(err, workpull.ErrQueueConflict) || errors.Is(err, workpull.ErrQueueFenced) {
		t.Errorf("load: %v, wanted %v", err, ErrNewerSchema)
	}
	if err := Migrate(t.Context(), url); !errors.Is(err, ErrNewerSchema) {
		t.Errorf("migrate: %v, wanted %v", err, ErrNewerSchema)
	}
}

// TestGrants: with the rights that docs/operate/queues.md lists, and no others, a
// role does all that a queue does, but for the migrations, which it says.
func TestGrants(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	_, rest, _ := strings.Cut(url, "@")
	_, name, _ := strings.Cut(rest, "/")
	name, _, _ = strings.Cut(name, "?")
	server.Exec(t, name, "DROP ROLE IF EXISTS writer")
	server.Exec(t, name, "CREATE ROLE writer LOGIN PASSWORD 'w'")
	t.Cleanup(func() { server.Exec(t, name, "DROP OWNED BY writer; DROP ROLE writer") })
	as := "postgres://writer:w@" + rest
	q := New(as, "granted")
	defer q.Close()
	if _, _, err := q.Load(t.Context()); err == nil || !strings.Contains(err.Error(), `role "writer" lacks the privileges`) {
		t.Fatalf("load without rights: %v", err)
	}
	if err := migrate(t.Context(), connect(t, url), migrations()); err != nil {
		t.Fatal(err)
	}
	server.Exec(t, name, `
		GRANT USAGE ON SCHEMA workpull TO writer;
		GRANT SELECT ON workpull.migrations TO writer;
		GRANT SELECT, INSERT, UPDATE, DELETE ON workpull.flows, workpull.jobs, workpull.completed, workpull.records TO writer`)
	_, epoch, err := q.Load(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	payload, err := workpull.NewReliablePayload("t", []byte("x"))
	if err != nil {
		t.Fatal(err)
	}
	request, err := workpull.NewStoreRequest("a", 0, payload)
	if err != nil {
		t.Fatal(err)
	}
	progress, err := workpull.NewJobProgress("a", workpull.ProgressCounts{Attempt: 2}, nil, time.Unix(1, 0), workpull.FateNone)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := q.Commit(t.Context(), epoch, workpull.NewWorkBatch([]workpull.StoreRequest{request}, nil, nil)); err != nil {
		t.Error(err)
	}
	if _, err := q.Payloads(t.Context(), epoch, []string{"a"}); err != nil {
		t.Error(err)
	}
	if err := q.SaveProgress(t.Context(), epoch, []workpull.JobProgress{progress}); err != nil {
		t.Error(err)
	}
	if err := q.KeepCompleted(t.Context(), epoch, time.Hour); err != nil {
		t.Error(err)
	}
	if _, err := q.Commit(t.Context(), epoch, workpull.NewWorkBatch(nil, []string{"a"}, []string{"a"})); err != nil {
		t.Error(err)
	}
	if _, known, err := q.Completed(t.Context(), "a"); err != nil || !known {
		t.Errorf("completed %t: %v", known, err)
	}
	(&writer{q, t, epoch}).requireTakesRecords()
	if _, _, err := q.Reload(t.Context(), epoch); err != nil { // and forgets
		t.Error(err)
	}
}

func TestMigrationHasNoTimeLimit(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	server.Exec(t, connect(t, url).Config().Database, `
		CREATE FUNCTION limited() RETURNS event_trigger LANGUAGE plpgsql AS $$
		BEGIN ASSERT current_setting('statement_timeout') = '0', 'the migration has a time limit'; END $$;
		CREATE EVENT TRIGGER limited ON ddl_command_end EXECUTE FUNCTION limited()`)
	// Another process is in a long migration.
	other := connect(t, url)
	if _, err := other.Exec(t.Context(), "SELECT pg_advisory_lock($1)", int64(lock)); err != nil {
		t.Fatal(err)
	}
	back := make(chan error, 1)
	go func() { back <- Migrate(t.Context(), url+"&lock_timeout=500ms") }()
	await.True(t, "the migration waits beyond lock_timeout", func() (so bool) {
		const query = "SELECT count(*) > 0 FROM pg_locks WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid)) AND waitstart < clock_timestamp() - interval '1s'"
		return len(back) > 0 || other.QueryRow(t.Context(), query).Scan(&so) == nil && so
	})
	if err := other.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := await.Value(t, "the migration", back); err != nil {
		t.Error(err)
	}
}

// A reader holds the lock that pg_dump takes, for as long as the test wants.
func TestMigrationYieldsToALongReader(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	dump := &program{Conn: connect(t, url+"&application_name=pg_dump")}
	require.NoError(t, migrate(t.Context(), dump.Conn, first(t, 3)))
	dump.must(t, "BEGIN; LOCK workpull.jobs IN ACCESS SHARE MODE")

	w := &writer{Queue: New(url+"&lock_timeout=1h", "f"), t: t}
	t.Cleanup(func() { _ = w.Close() })
	loaded := make(chan error, 1)
	go func() {
		_, _, err := w.Load(t.Context())
		loaded <- err
	}()
	require.ErrorContains(t, await.Value(t, "the load", loaded), "another session holds a lock")

	err := Migrate(t.Context(), url+"&lock_timeout=100ms")
	require.ErrorContains(t, err, fmt.Sprintf("in use by process %d (role '%s', application 'pg_dump')", dump.PgConn().PID(), dump.Config().User))

	// Migrate tries again. It runs in another database, to leave this migration to the producer.
	other := pgtest.Shared(t).Database(t)
	reader := &program{Conn: connect(t, other)}
	require.NoError(t, migrate(t.Context(), reader.Conn, first(t, 3)))
	reader.must(t, "BEGIN; LOCK workpull.jobs IN ACCESS SHARE MODE")
	migrated := make(chan error, 1)
	go func() { migrated <- Migrate(t.Context(), other+"&lock_timeout=1h") }()
	pgtest.Shared(t).Until(t, "postgres", fmt.Sprintf("SELECT count(*) > 0 FROM pg_stat_activity WHERE datname = '%s' AND query ILIKE 'rollback'", reader.Config().Database))
	reader.must(t, "COMMIT")
	require.NoError(t, await.Value(t, "the migration", migrated))

	dump.must(t, "COMMIT")
	w.load()
	w.must(batchOf(t, "options", []string{"a"}, []string{"a"}, nil))
}
