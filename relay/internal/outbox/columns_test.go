package outbox_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestColumns(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	tomorrow := time.Now().Add(24 * time.Hour).Truncate(time.Second).UTC()
	times := strings.NewReplacer("TOMORROW", "'"+tomorrow.Format(time.RFC3339)+"'", "EPOCH", fmt.Sprint(tomorrow.Unix()))
	all := job.Options{Priority: job.High, Group: "acme", MaxAttempts: 3, RunAt: tomorrow}
	atOnce, later := job.Options{Priority: job.High, Group: "acme", MaxAttempts: 3}, job.Options{RunAt: tomorrow}
	lastID := 0

	// outcome has the options of a row's job, or a part of the reason for which the row is set aside.
	type outcome struct {
		options        job.Options
		reason, logged string
	}
	check := func(r *rig, id string, want outcome) {
		if r.log.Await(r.t, want.logged); want.reason != "" {
			r.log.Await(r.t, setAside)
			assert.Contains(r.t, r.query("SELECT to_json(o) FROM workpull_outbox o"), want.reason)
			assert.NotContains(r.t, r.producer.IDs(r.t), id)
		} else {
			r.leaves()
			got := r.producer.Job(r.t, id)
			assert.Equal(r.t, want.options, job.Options{Priority: got.Priority, Group: got.Group, MaxAttempts: got.MaxAttempts, RunAt: got.RunAt})
		}
		assert.Zero(r.t, r.log.Count(failure))
	}

	const django, sequelize = "headers, priority, max_attempts, created_at, relay_error, ", `"createdAt", "updatedAt", `
	for _, c := range []struct {
		orm, columns, values string
		outcome
	}{
		{"django", django + `"group", scheduled_at`, "'{}', 'high', 3, now(), '', 'acme', TOMORROW", outcome{options: all}},
		{"django", django + `"group"`, "'{}', 'urgent', 3, now(), '', ''", outcome{reason: `\"urgent`}},
		{"django-foreign-key", django + "run_at", `'{"request_id": null}', '', NULL, now(), '', TOMORROW`, outcome{options: later, logged: "group_id does not set a job's group"}},
		{"sqlalchemy", "headers, priority, group_name, max_attempts", "'null', 'HIGH', 'acme', 3", outcome{options: atOnce}},
		{"sqlalchemy", "available_at", "TOMORROW", outcome{reason: "the column available_at has the later time"}},
		{"sequelize", sequelize + `priority, "groupName", "maxAttempts", "runAt"`, "now(), now(), 'high', 'acme', 3, TOMORROW", outcome{options: all}},
		{"sequelize", sequelize + `"runAt"`, "now(), now(), NULL", outcome{logged: `maxAttempts\" has \"0\", which is left out`}},
		{"knex", `priority, "group", "maxAttempts", "runAfter"`, "'high', 'acme', 3, TOMORROW", outcome{options: all}},
		{"prisma", `priority, "groupName", "maxAttempts", "runAt"`, "'HIGH', 'acme', 3, now() - interval '1 second'", outcome{options: atOnce, logged: "has no time zone"}},
		{"prisma", `"runAt"`, "TOMORROW", outcome{reason: `the column \"runAt\" has the later time`}},
	} {
		t.Run("a table of "+c.orm, func(t *testing.T) {
			definition, err := os.ReadFile("testdata/" + c.orm + ".sql")
			require.NoError(t, err)
			lastID++
			r := s.rig(t, string(definition), fmt.Sprintf("INSERT INTO workpull_outbox (id, body, %s) VALUES (%d, '{}', %s)", c.columns, lastID, times.Replace(c.values)))
			r.start()
			check(r, fmt.Sprint(lastID), c.outcome)
		})
	}

	for name, c := range map[string]struct {
		columns, values string
		outcome
	}{
		"another name for the time":     {"eta timestamptz", "TOMORROW", outcome{options: later, logged: "waits for the time in the column eta"}},
		"a time that has passed":        {"available_at timestamptz", "now()", outcome{}},
		"a time as text":                {`"notBefore" text`, "TOMORROW", outcome{options: later}},
		"a text that is no time":        {"schedule text", "'daily'", outcome{}},
		"seconds since 1970":            {"available_at bigint", "EPOCH", outcome{options: later}},
		"a time in an unknown form":     {`"runAt" text`, "'Sun, 03 Jan 2027 19:00:00 GMT'", outcome{reason: "may be a later time"}},
		"a time among the headers":      {"headers json", "json_build_object('Workpull-Run-At', (TOMORROW)::timestamptz)", outcome{options: later}},
		"options among the headers":     {"headers json", `'{"workpull-priority": "high", "Workpull-Group": "acme", "Workpull-Max-Attempts": 3, "Workpull-Run-At": ""}'`, outcome{options: atOnce}},
		"a misspelled option":           {"headers json", `'{"Workpull-Delay": "24h"}'`, outcome{reason: "wanted the option runAt"}},
		"postponed":                     {"postponed_until timestamptz", "TOMORROW", outcome{options: later}},
		"milliseconds since 1970":       {`"runAt" bigint`, "EPOCH000", outcome{options: later}},
		"a time that never comes":       {"next_attempt_at timestamptz", "'infinity'", outcome{reason: "366 days"}},
		"a date":                        {"send_on date", "current_date + 3", outcome{reason: "the column send_on"}},
		"a delay":                       {"delay_seconds integer", "3600", outcome{reason: "the column delay_seconds"}},
		"an unexplained interval":       {"wait_for interval", "'2 days'", outcome{reason: "the column wait_for has the delay"}},
		"an empty interval":             {"wait_for interval", "'0'", outcome{}},
		"no delay":                      {"delay interval", "'0'", outcome{}},
		"the present in the east":       {"created_at timestamp, eta timestamp", "timezone('Asia/Tokyo', now()), timezone('Asia/Tokyo', now())", outcome{}},
		"an hour ahead in the west":     {"created_at timestamp, eta timestamp", "timezone('America/Lima', now()), timezone('America/Lima', now() + '1h')", outcome{reason: "the column eta"}},
		"two spellings of run_at":       {`run_at timestamptz, "runAt" timestamptz`, "now(), TOMORROW", outcome{options: later}},
		"an empty run_at":               {"run_at timestamptz, scheduled_at timestamptz", "NULL, TOMORROW", outcome{options: later}},
		"run_at before another time":    {"run_at timestamptz, scheduled_at timestamptz", "TOMORROW, now() + '9 days'", outcome{options: later}},
		"an unexplained time":           {"charge_at timestamptz", "now() + '30 days'", outcome{reason: "wanted a column run_at"}},
		"an unexplained hour":           {"delete_at timestamptz", "now() + '1h'", outcome{reason: "the column delete_at"}},
		"an unexplained local time":     {"charge_at timestamp", "now() + '3h'", outcome{reason: "wanted a column run_at"}},
		"an unexplained text":           {`"chargeAt" text`, "TOMORROW", outcome{reason: "wanted a column run_at"}},
		"an unexplained number":         {"charge_at bigint", "EPOCH", outcome{reason: "wanted a column run_at"}},
		"an unexplained stamp":          {"charge_ts bigint", "EPOCH", outcome{reason: "wanted a column run_at"}},
		"a record far ahead":            {"event_time timestamptz", "TOMORROW", outcome{reason: "wanted a column run_at"}},
		"another time beside run_at":    {"run_at timestamptz, check_in timestamptz", "NULL, TOMORROW", outcome{}},
		"times that are no start":       {"expires_at timestamptz, updated_at timestamptz, charge_at timestamptz, depends_on text", "TOMORROW, TOMORROW, now(), 'order 2027'", outcome{}},
		"records with a zone or a skew": {"occurred_at timestamp, order_date date, received_at timestamptz", "timezone('Asia/Tokyo', now()), timezone('Asia/Tokyo', now()), now() + '5 min'", outcome{}},
		"an exact and a similar name":   {`"groupName" text, group_name text`, "'other', 'acme'", outcome{options: job.Options{Group: "acme"}, logged: `columns: \"groupName`}},
		"two similar names":             {`"groupName" text, "group" text`, "'a', 'b'", outcome{logged: "could both be group_name"}},
		"a lane among the headers":      {"headers json", `'{"Workpull-Lane": "mails"}'`, outcome{reason: `the lane \"mails\" does not exist`}},
		"a number of a lane":            {"lane integer", "5", outcome{logged: "The relay has no lane"}},
		"a text that names no lane":     {"lane text", "'Oslo to Rome'", outcome{reason: "the name of a lane"}},
		"a similar name for a lane":     {`"Lane" text`, "'Oslo to Rome'", outcome{logged: "which is left out"}},
		"a similar name of a bad type":  {`"Priority" integer`, "5", outcome{logged: "has the type integer"}},
	} {
		t.Run("a running relay gets "+name, func(t *testing.T) {
			r := s.rig(t, "CREATE TABLE workpull_outbox (id text, body text, relay_error text)")
			r.start()
			r.log.Await(t, working)
			r.exec("ALTER TABLE workpull_outbox ADD " + strings.ReplaceAll(c.columns, ", ", ", ADD ") +
				"; INSERT INTO workpull_outbox VALUES ('" + name + "', '', NULL, " + times.Replace(c.values) + ")")
			check(r, name, c.outcome)
		})
	}

	for column, values := range map[string][2]string{
		"status text":             {"'SENT'", "'pending'"},
		"published boolean":       {"true", "false"},
		`"processedAt" timestamp`: {"now()", "NULL"},
		"deleted_at timestamptz":  {"now()", "NULL"},
		"is_sent smallint":        {"1", "0"},
	} {
		t.Run("a history in "+column+" stops the relay until it is gone", func(t *testing.T) {
			old, fresh := "old "+column, "new "+column
			r := s.rig(t, fmt.Sprintf("CREATE TABLE workpull_outbox (id text, body text, %s); INSERT INTO workpull_outbox VALUES ('%s', '', %s), ('%s', '', %s)",
				column, old, values[0], fresh, values[1]))
			r.start()
			r.log.Await(t, "delete or move the rows WHERE")
			r.until("SELECT count(*) FROM workpull_outbox", "2")
			r.exec("DELETE FROM workpull_outbox WHERE id = '" + old + "'")
			r.leaves()
			r.producer.Job(t, fresh)
			assert.NotContains(t, r.producer.IDs(t), old)
		})
	}

	t.Run("rows that differ only in a column for their kind are no repetitions", func(t *testing.T) {
		r := s.rig(t, `CREATE TABLE workpull_outbox (id text, body text, kind text, "eventType" text, relay_error text);
			INSERT INTO workpull_outbox VALUES ('order-7', '', 'mail', 'paid'), ('order-7', '', 'mail', 'paid'),
				('order-7', '', 'invoice', 'paid'), ('order-7', '', 'mail', 'sent')`)
		r.start()
		r.until(`SELECT string_agg(concat_ws(' ', kind, "eventType", relay_error <> ''), ', ' ORDER BY kind) FROM workpull_outbox`, "invoice paid t, mail sent t")
	})

	t.Run("the present in the database's zone is not a later time", func(t *testing.T) {
		r := s.rig(t, "CREATE TABLE workpull_outbox (id text, body text, available_at timestamp DEFAULT timezone('Asia/Tokyo', now()))", insert("tokyo"))
		r.role("GRANT ALL ON workpull_outbox TO ROLE_; ALTER ROLE ROLE_ SET timezone = 'Asia/Tokyo'")
		r.start()
		check(r, "tokyo", outcome{})
	})

	t.Run("enums, nested domains and capitals have an index that ends the advice", func(t *testing.T) {
		r := s.rig(t, `CREATE TYPE level AS ENUM ('LOW', 'HIGH', 'it''s 5%'); CREATE DOMAIN plain AS level; CREATE DOMAIN nested AS plain;
			CREATE TABLE workpull_outbox ("Id" text, "Body" text, "Priority" nested, "GroupName" level, "CreatedAt" timestamp, "RelayError" text)`)
		stop := r.start()
		r.log.Await(t, working)
		stop()
		var line struct{ Advice string }
		require.NoError(t, json.NewDecoder(strings.NewReader(r.log.String())).Decode(&line))
		_, statement, _ := strings.Cut(line.Advice, "run: ")
		r.exec(statement + "INSERT INTO workpull_outbox VALUES ('second', '', 'LOW', 'HIGH'), ('first', '', 'HIGH', 'LOW')")
		r.start()
		r.until("SELECT count(*) FROM workpull_outbox", "0")
		ids := r.producer.IDs(t)
		assert.Equal(t, []string{"first", "second"}, ids[len(ids)-2:])
		assert.Equal(t, 1, r.log.Count(advice))
	})

	t.Run("odd metadata is mended", func(t *testing.T) {
		r := s.usual(t, `INSERT INTO workpull_outbox (id, body, content_type, headers) VALUES
			('odd', '{}', 'application/json;utf-8', '{"request_id": null, "a b": [1, 2], "note": "a\nb"}'),
			('many', '{}', NULL, (SELECT jsonb_object_agg(i, i) || '{"kind": "mail"}' FROM generate_series(1, 300) i)),
			('largest', '{}', NULL, jsonb_build_object('a', repeat('<', 16383), 'bc', repeat('x', 16383)))`)
		r.start()
		r.leaves()
		headerOf := func(id string) map[string]string {
			header, err := r.producer.Admin.JobHeader(t.Context(), id)
			require.NoError(t, err)
			return header
		}
		assert.Subset(t, headerOf("odd"), map[string]string{"a-b": "[1,2]", "note": `"a\nb"`})
		assert.Equal(t, "mail", headerOf("many")["kind"])
		assert.Len(t, headerOf("largest")["a"], 16383)
		assert.Equal(t, 1, r.log.Count(`request_id\" is null`))
	})
}
