package postgres_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/workpull"
)

// exercise does each operation of a queue once, on an empty flow.
func exercise(t *testing.T, q *postgres.Queue) {
	t.Helper()
	must := func(doing string, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", doing, err)
		}
	}
	ctx, epoch, ids := t.Context(), holds(t, q), []string{"a"}
	_, err := q.Commit(ctx, epoch, workpull.NewWorkBatch(requests(t, payload(t, "x"), ids...), nil, nil))
	must("store", err)
	_, err = q.Payloads(ctx, epoch, ids)
	must("payloads", err)
	must("progress", q.SaveProgress(ctx, epoch, attempt(t, "a", 2)))
	must("window", q.KeepCompleted(ctx, epoch, time.Hour))
	must("save the starts", q.SaveStarts(ctx, epoch, []byte("starts")))
	_, err = q.Starts(ctx, epoch)
	must("read the starts", err)
	_, err = q.Commit(ctx, epoch, workpull.NewWorkBatch(nil, ids, ids).WithRecords(nil, []workpull.Record{{Key: "a", Value: []byte("outcome"), Once: true}}))
	must("confirm", err)
	_, err = q.Commit(ctx, epoch, workpull.WorkBatch{}.WithRecords(nil, []workpull.Record{{Key: "a", Value: []byte("other")}}))
	must("replace a record", err)
	if records, err := q.Records(ctx, "a", "b"); err != nil || len(records) != 1 {
		t.Fatalf("%d records: %v", len(records), err)
	}
	if value, ok, err := q.Result(ctx, "a"); err != nil || ok {
		t.Fatalf("result %q: %v", value, err)
	}
	if _, known, err := q.Completed(ctx, "a"); err != nil || !known {
		t.Fatalf("completed %t: %v", known, err)
	}
	_, _, err = q.Reload(ctx, epoch)
	must("reload", err)
	if err := q.Accept(ctx, epoch, "a"); !errors.Is(err, workpull.ErrQueueFenced) {
		t.Fatalf("accept in the older epoch: %v", err)
	}
}

// atCommit has the server run statements of PL/pgSQL at the commit of each change of a flow or a job.
func atCommit(t *testing.T, server *pgtest.Server, url, statements string) {
	t.Helper()
	if err := postgres.Migrate(t.Context(), url); err != nil {
		t.Fatal(err)
	}
	server.Exec(t, database(t, url), `
		CREATE FUNCTION at_commit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN `+statements+`; RETURN NULL; END $$;
		CREATE CONSTRAINT TRIGGER at_commit AFTER UPDATE ON workpull.flows INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION at_commit();
		CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT OR UPDATE ON workpull.jobs INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION at_commit()`)
}

// watch records settings at each commit. The function returns the distinct records since its last call.
func watch(t *testing.T, server *pgtest.Server, url string, settings ...string) (seen func(*testing.T) string) {
	t.Helper()
	server.Exec(t, database(t, url), "CREATE TABLE seen (settings text)")
	atCommit(t, server, url, "INSERT INTO public.seen SELECT concat_ws(' ', current_setting('"+strings.Join(settings, "'), current_setting('")+"'))")
	return func(t *testing.T) string {
		t.Helper()
		return ask[string](t, url, "WITH gone AS (DELETE FROM seen RETURNING *) SELECT string_agg(DISTINCT settings, '; ') FROM gone")
	}
}

// ways are the URLs of a database: its own, and those of a PgBouncer in each mode.
func ways(t *testing.T, server *pgtest.Server, url string) map[string]string {
	t.Helper()
	return map[string]string{
		"direct":           url,
		"session mode":     server.Pooler(t).URL(url),
		"transaction mode": server.Pooler(t, "pool_mode = transaction").URL(url),
	}
}

func TestOtherWarningsAreNoErrors(t *testing.T) {
	server := pgtest.Shared(t)
	for name, cause := range map[string]func(t *testing.T, url string){
		"collation version": func(t *testing.T, url string) {
			server.Exec(t, "postgres", "UPDATE pg_database SET datcollversion = '0' WHERE datname = '"+database(t, url)+"'")
		},
		"migration": func(t *testing.T, url string) {
			server.Exec(t, database(t, url), `
				CREATE FUNCTION audit() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN RAISE WARNING 'audited'; END $$;
				CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION audit()`)
		},
		"commit": func(t *testing.T, url string) {
			atCommit(t, server, url, "RAISE WARNING 'database must be vacuumed within 1000 transactions'")
		},
	} {
		t.Run(name, func(t *testing.T) {
			url := server.Database(t)
			cause(t, url)
			exercise(t, open(t, url, "warned"))
		})
	}
}

func TestCanceledWaitForTheStandbyIsSeenWhereWarningsAreOff(t *testing.T) {
	programs.Need(t, programs.Postgres, programs.PgBouncer)
	// Only the queue's sessions wait for the standby, because they turn synchronous_commit on.
	server := pgtest.New(t, "client_min_messages = error", "synchronous_commit = local", "synchronous_standby_names = 'nobody'")
	url := server.Database(t)
	local := url + "&synchronous_commit=local"
	all := ways(t, server, url)
	all["off in the URL"] = url + "&client_min_messages=error"
	for name, way := range all {
		t.Run(name, func(t *testing.T) {
			epoch := holds(t, open(t, local, name))
			q, batch := open(t, way, name), workpull.NewWorkBatch(requests(t, payload(t, "x"), "a"), nil, nil)
			back := make(chan error, 1)
			go func() {
				_, err := q.Commit(t.Context(), epoch, batch)
				back <- err
			}()
			await.True(t, "the commit waits for the standby", func() bool {
				return len(back) > 0 || ask[bool](t, url, "SELECT count(pg_cancel_backend(pid)) > 0 FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
			})
			if err := await.Value(t, "the commit comes back", back); !errors.Is(err, postgres.ErrNotReplicated) {
				t.Errorf("commit: %v, wanted %v", err, postgres.ErrNotReplicated)
			}
		})
	}
}

func TestSettingsHoldWithAndWithoutAPooler(t *testing.T) {
	programs.Need(t, programs.Postgres, programs.PgBouncer)
	server := pgtest.Shared(t)
	url := server.Database(t)
	seen := watch(t, server, url, "synchronous_commit", "transaction_isolation", "lock_timeout",
		"idle_in_transaction_session_timeout", "tcp_keepalives_idle", "jit", "application_name", "work_mem")
	server.Exec(t, "postgres", fmt.Sprintf(`
		ALTER DATABASE %[1]s SET synchronous_commit = off;
		ALTER DATABASE %[1]s SET default_transaction_isolation = 'repeatable read'`, database(t, url)))
	all := ways(t, server, url)
	all["pooler that drops parameters"] = server.Pooler(t, "pool_mode = transaction",
		"ignore_startup_parameters = options,synchronous_commit,default_transaction_isolation,jit,statement_timeout,lock_timeout,work_mem,"+
			"idle_in_transaction_session_timeout,client_connection_check_interval,tcp_keepalives_idle,tcp_keepalives_interval,tcp_keepalives_count,tcp_user_timeout").URL(url)
	for name, way := range all {
		t.Run(name, func(t *testing.T) {
			exercise(t, open(t, way+"&lock_timeout=7min&options=-c%20work_mem%3D5MB%20-c%20synchronous_commit%3Doff", name))
			// A load may be idle for longer.
			if got, want := seen(t), "on read committed 7min 10s 15 off workpull 5MB; on read committed 7min 30s 15 off workpull 5MB"; got != want {
				t.Errorf("commits had the settings %q, wanted %q", got, want)
			}
		})
	}
}

// All clients of this pooler share one session of the server.
func TestTransactionModeLeavesNothingInTheSession(t *testing.T) {
	programs.Need(t, programs.Postgres, programs.PgBouncer)
	server := pgtest.Shared(t)
	url := server.Pooler(t, "pool_mode = transaction", "default_pool_size = 1").URL(server.Database(t))
	state := func() string {
		return ask[string](t, url+"&default_query_exec_mode=simple_protocol", `
			SELECT concat_ws(' ', pg_backend_pid(), (SELECT count(*) FROM pg_prepared_statements),
				(SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()),
				(SELECT string_agg(name, ' ') FROM pg_settings WHERE source = 'session' AND name <> 'application_name' AND name NOT LIKE 'transaction%'))`)
	}
	before := state()
	exercise(t, open(t, url, "first")) // it migrates too
	exercise(t, open(t, url+"&role=postgres", "second"))
	if after := state(); after != before {
		t.Errorf("the session has %q, and had %q", after, before)
	}
}

func TestLargeCommitThroughAPooler(t *testing.T) {
	programs.Need(t, programs.Postgres, programs.PgBouncer)
	server := pgtest.Shared(t)
	q := open(t, server.Pooler(t, "pool_mode = transaction").URL(server.Database(t)), "large")
	large := requests(t, payload(t, strings.Repeat("x", 17<<20)), "a", "b")
	_, err := q.Commit(t.Context(), holds(t, q), workpull.NewWorkBatch(large, nil, []string{"never"}))
	if !errors.Is(err, workpull.ErrQueueConflict) {
		t.Fatalf("commit with a part that is refused: %v", err)
	}
	holds(t, q)
}

func TestDirectCommitIsOnePreparedStatement(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	q := open(t, url+"&log_statement=all&pool_max_conns=1", "direct")
	epoch := holds(t, q)
	before := len(server.Log())
	if _, err := q.Commit(t.Context(), epoch, workpull.NewWorkBatch(requests(t, payload(t, "x"), "a"), nil, nil)); err != nil {
		t.Fatal(err)
	}
	if log := server.Log()[before:]; strings.Count(log, "execute ") != 1 || !strings.Contains(log, "execute stmtcache_") || strings.Contains(log, "BEGIN") {
		t.Errorf("the server ran:\n%s", log)
	}
}
