package outbox_test

import (
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
)

// trigger returns the SQL for a trigger that runs before an event on each row.
func trigger(event, body string) string {
	return "CREATE FUNCTION own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN " + body + " END $$;" +
		"CREATE TRIGGER own BEFORE " + event + " ON workpull_outbox FOR EACH ROW EXECUTE FUNCTION own();"
}

func TestRefusedRows(t *testing.T) {
	t.Parallel()
	s := newSite(t)

	t.Run("a row gets its reason, and is submitted again when that is removed", func(t *testing.T) {
		r := s.usual(t, "INSERT INTO workpull_outbox (id, body, priority) VALUES ('marked', '{}', 'urgent')", insert("after-marked"))
		r.start()
		assert.Contains(t, r.reason("marked"), "urgent")
		r.leaves("marked")
		r.exec("UPDATE workpull_outbox SET priority = 'high', relay_error = NULL")
		r.leaves()
		r.producer.Job(t, "marked")
		assert.Equal(t, 1, r.log.Count(setAside))
	})

	t.Run("each invalid value has a reason", func(t *testing.T) {
		r := s.usual(t, "ALTER TABLE workpull_outbox ALTER relay_error TYPE varchar(255)")
		r.start()
		for id, c := range map[string]struct{ column, value, reason string }{
			"":           {"priority", "NULL", "no id"},
			"workpull:7": {"priority", "NULL", "workpull:"},
			"headers":    {"headers", `'["kind", "mail"]'`, "not a JSON object"},
			"group":      {"group_name", "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 500) i)", "128"},
			"run-at":     {"run_at", "'infinity'", "infinity"},
			"deadline":   {"deadline", "now() - interval '1 hour'", "deadline"},
			"attempts":   {"max_attempts", "0", "1000"},
			"timeout":    {"timeout", "'1 year'", "168h"},
		} {
			r.exec("INSERT INTO workpull_outbox (id, body, " + c.column + ") VALUES ('" + id + "', '{}', " + c.value + ")")
			assert.Contains(t, r.reason(id), c.reason)
		}
		assert.Zero(t, r.log.Count(failure))
	})

	t.Run("without relay_error, a row is skipped until it changes or the column is added", func(t *testing.T) {
		r := s.rig(t, minimalTable, insert("workpull:1", "workpull:2"), "INSERT INTO workpull_outbox VALUES (NULL, '')", insert("after-skipped"))
		r.start()
		r.leaves("workpull:1", "workpull:2")
		r.exec("UPDATE workpull_outbox SET id = 'mended' WHERE id = 'workpull:1'")
		r.leaves("workpull:2")
		assert.Equal(t, 3, r.log.Count(setAside))
		r.exec("ALTER TABLE workpull_outbox ADD relay_error text")
		r.until("SELECT count(relay_error) FROM workpull_outbox", "2")
		assert.Zero(t, r.log.Count(failure))
	})

	t.Run("skipped rows count towards their limit only while they exist", func(t *testing.T) {
		if testing.Short() {
			t.Skip("it refuses 15,000 rows: make test-long runs it")
		}
		const withoutIDs = "INSERT INTO workpull_outbox SELECT NULL, '' FROM generate_series(1, 5001);"
		r := s.rig(t, minimalTable, withoutIDs)
		skipped := func(n int) { await.True(t, "the rows are skipped", func() bool { return r.log.Count(setAside) == n }) }
		r.start()
		skipped(5001)
		r.exec("DELETE FROM workpull_outbox;" + withoutIDs)
		skipped(2 * 5001)
		require.Zero(t, r.log.Count(failure))
		r.exec(withoutIDs)
		r.log.Await(t, "more than 10000 rows")
		r.exec("DELETE FROM workpull_outbox;" + insert("after-the-limit"))
		r.leaves()
	})

	for name, obstacle := range map[string]string{
		"a trigger that fails":            trigger("UPDATE", "RAISE 'rows are immutable';"),
		"a trigger that skips the update": trigger("UPDATE", "RETURN NULL;"),
		"a trigger that clears it":        trigger("UPDATE", "NEW.relay_error = NULL; RETURN NEW;"),
		"a constraint":                    "ALTER TABLE workpull_outbox ADD CHECK (length(relay_error) < 5)",
	} {
		t.Run("a row is skipped if its reason meets "+name, func(t *testing.T) {
			bad := []string{"workpull:1", "workpull:2", "workpull:3", "workpull:4", "workpull:5"}
			r := s.usual(t, obstacle, insert(bad...), insert(name))
			r.start()
			r.leaves(bad...)
			r.exec(insert(name + ", later"))
			r.leaves(bad...)
			assert.Equal(t, len(bad), r.log.Count("cannot be written to relay_error"))
			assert.Zero(t, r.log.Count(failure))
		})
	}
}

func TestRowsThatCannotBeDeleted(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	const reference = "CREATE UNIQUE INDEX ON workpull_outbox (id); CREATE TABLE orders (mail text REFERENCES workpull_outbox (id) "

	for name, obstacle := range map[string]func(*rig){
		"a foreign key":          func(r *rig) { r.exec(reference + "); INSERT INTO orders VALUES ('kept')") },
		"a deferred foreign key": func(r *rig) { r.exec(reference + "INITIALLY DEFERRED); INSERT INTO orders VALUES ('kept')") },
		"a trigger that updates instead": func(r *rig) {
			r.exec(trigger("DELETE", "IF OLD.id <> 'kept' THEN RETURN OLD; END IF; UPDATE workpull_outbox SET body = body WHERE id = OLD.id; RETURN NULL;"))
		},
		"row security": func(r *rig) {
			r.role(`GRANT SELECT, UPDATE, DELETE ON workpull_outbox TO ROLE_; ALTER TABLE workpull_outbox ENABLE ROW LEVEL SECURITY;
				CREATE POLICY everything ON workpull_outbox USING (true); CREATE POLICY keep ON workpull_outbox AS RESTRICTIVE FOR DELETE USING (id <> 'kept')`)
		},
	} {
		t.Run("a row is set aside because of "+name, func(t *testing.T) {
			r := s.usual(t, insert("before", "kept", "after"))
			obstacle(r)
			batches := r.countBatches()
			r.start()
			assert.Contains(t, r.reason("kept"), "the job is stored, but its row cannot be deleted")
			r.exec(insert("later"))
			r.leaves("kept")
			assert.EqualValues(t, 2, batches.Load())
			assert.Zero(t, r.log.Count(failure))
		})
	}

	for name, cascade := range map[string]string{
		"a cascade": "ALTER TABLE workpull_outbox ADD parent bigint REFERENCES workpull_outbox ON DELETE CASCADE; UPDATE workpull_outbox SET parent = 1",
		"a deferred trigger": `CREATE FUNCTION own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN DELETE FROM workpull_outbox WHERE OLD.seq = 1; RETURN NULL; END $$;
			CREATE CONSTRAINT TRIGGER own AFTER DELETE ON workpull_outbox INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION own()`,
	} {
		t.Run(name+" deletes no row that is not a job yet", func(t *testing.T) {
			r := s.usual(t, insert("parent"), "INSERT INTO workpull_outbox (id, body, priority) VALUES ('"+name+"', '{}', 'low')", cascade)
			r.start()
			assert.Contains(t, r.reason("parent"), "would delete other rows")
			r.leaves("parent")
			r.producer.Job(t, name)
		})
	}

	t.Run("without relay_error, the relay submits nothing until the row is gone", func(t *testing.T) {
		r := s.rig(t, minimalTable, insert("kept", "after"), reference+"); INSERT INTO orders VALUES ('kept')")
		batches, connections := r.countBatches(), r.countConnections()
		r.start()
		r.log.Await(t, "can neither be deleted nor set aside")
		r.exec(insert("waits"))
		before := connections.Load()
		await.True(t, "the relay has tried again", func() bool { return connections.Load() > before+1 })
		r.leaves("kept", "waits")
		assert.EqualValues(t, 1, batches.Load())
		r.exec("DELETE FROM orders")
		r.leaves()
	})

	t.Run("a privilege that is revoked during a batch sets no row aside", func(t *testing.T) {
		r := s.usual(t, insert("revoked"))
		r.role("GRANT SELECT, UPDATE, DELETE ON workpull_outbox TO ROLE_")
		admin := r.connect()
		batches := r.afterFirstBatch(func() {
			_, err := admin.Exec(t.Context(), "REVOKE DELETE ON workpull_outbox FROM "+r.schema)
			assert.NoError(t, err)
		})
		r.start()
		r.log.Await(t, "lacks a privilege")
		r.exec("GRANT DELETE ON workpull_outbox TO " + r.schema)
		r.leaves()
		assert.EqualValues(t, 1, batches.Load())
	})
}

func TestADatabaseThatFailsBetweenSubmitAndDelete(t *testing.T) {
	t.Parallel()
	s := newSite(t)

	t.Run("the rows are deleted after a crash, and not submitted again", func(t *testing.T) {
		if testing.Short() {
			t.Skip("it needs a server of its own: make test-long runs it")
		}
		server := pgtest.New(t)
		r := site{server.URL("postgres"), s.producer}.usual(t, insert("crash-1", "crash-2"))
		batches := r.afterFirstBatch(func() { assert.NoError(t, server.Kill()) })
		r.start()
		r.log.Await(t, failure)
		require.NoError(t, server.Start())
		r.db = r.connect()
		r.leaves()
		assert.EqualValues(t, 1, batches.Load())
	})

	// cut ends the relay's connection after the first batch. The password then stays wrong until the test mends it.
	cut := func(r *rig) (batches *atomic.Int32) {
		r.role("GRANT ALL ON workpull_outbox TO ROLE_")
		admin := r.connect()
		return r.afterFirstBatch(func() {
			r.logIn(r.schema, "wrong")
			_, err := admin.Exec(r.t.Context(), "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = '"+r.schema+"'")
			assert.NoError(r.t, err)
		})
	}

	t.Run("the rows are deleted over the next connection, and not submitted again", func(t *testing.T) {
		r := s.usual(t, insert("cut-1", "cut-2"))
		batches := cut(r)
		r.start()
		r.log.Await(t, failure)
		r.logIn(r.schema, "secret")
		r.leaves()
		assert.EqualValues(t, 1, batches.Load())
	})

	t.Run("a new row in the place of a stored one is not deleted", func(t *testing.T) {
		r := s.usual(t, insert("old"))
		cut(r)
		r.start()
		r.log.Await(t, failure)
		r.exec("TRUNCATE workpull_outbox;" + insert("in-its-place"))
		r.logIn(r.schema, "secret")
		r.producer.Job(t, "in-its-place")
	})

	t.Run("a new row with the place and the id of a stored one is not deleted", func(t *testing.T) {
		r := s.usual(t, insert("reused"))
		cut(r)
		r.start()
		r.log.Await(t, failure)
		r.exec("TRUNCATE workpull_outbox; INSERT INTO workpull_outbox (id, body) VALUES ('reused', '2')")
		r.logIn(r.schema, "secret")
		assert.Contains(t, r.reason("reused"), "another")
	})

	t.Run("a relay that stops makes a last attempt", func(t *testing.T) {
		r := s.usual(t, insert("stopped"))
		cut(r)
		r.onClose = func() { r.logIn(r.schema, "secret") }
		stop := r.start()
		r.log.Await(t, failure)
		stop()
		assert.Equal(t, "0", r.query("SELECT count(*) FROM workpull_outbox"))
	})

	t.Run("a relay that stops says so if it cannot", func(t *testing.T) {
		r := s.usual(t, insert("left"))
		cut(r)
		stop := r.start()
		r.log.Await(t, failure)
		stop()
		assert.Equal(t, 1, r.log.Count("messages that have become jobs stay in their source"))
	})
}
