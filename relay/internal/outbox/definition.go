package outbox

import (
	"fmt"
	"regexp"
)

// DefaultTable is the name of an outbox, unless the user gives another.
const DefaultTable = "workpull_outbox"

const identifier = `(?:[\pL_][\pL0-9_$]*|"(?:[^"\pC]|"")+")`

var tableName = regexp.MustCompile(`^(` + identifier + `\.)?(` + identifier + `)$`)

// splitName returns a table's schema with the dot after it, or "", and the rest of its name.
func splitName(name string) (schema, bare string, _ error) {
	parts := tableName.FindStringSubmatch(name)
	if parts == nil {
		return "", "", fmt.Errorf(`the table is %.100q; wanted a name as SQL writes it, such as outbox, shop.outbox or "Outbox"`, name)
	}
	return parts[1], parts[2], nil
}

// CheckName returns an error unless a text is the name of a table.
func CheckName(name string) error {
	_, _, err := splitName(name)
	return err
}

// The trigger is deferred and takes a lock, because PostgreSQL commits transactions that notify one after the other.
// If each transaction notified, the application could commit only as often as its disk syncs.
const definition = `-- An outbox for Workpull. Each committed row becomes a job. An INSERT needs only id and body.
CREATE TABLE %[1]s (
  id           text NOT NULL DEFAULT gen_random_uuid(), -- the job's id; one that is known creates no second job
  body         json NOT NULL,                           -- or jsonb, text or bytea
  content_type text,
  headers      jsonb,                                   -- such as {"kind": "mail"}
  priority     text,                                    -- high, normal or low
  group_name   text,
  run_at       timestamptz,
  deadline     timestamptz,
  max_attempts integer,
  timeout      interval,
  lane         text,                                    -- without it, the job's kind decides
  workpull_start_by   timestamptz,                      -- the job no longer starts after this time
  workpull_unique_key text,                             -- the job replaces a waiting one with this key
  workpull_tag        text,
  workpull_after      text,                             -- the job waits for all jobs with this tag
  created_at   timestamptz NOT NULL DEFAULT clock_timestamp(),
  relay_error  text,                                    -- why the row is set aside; NULL submits it again
  seq          bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);

-- The relay reads the rows in this order.
%[3]s
CREATE INDEX ON %[1]s (created_at) WHERE relay_error <> '';

-- With these, the relay finds the rows that another row must not overtake.
%[4]s
%[5]s

-- The trigger wakes the relay. Of the transactions that commit together, only one notifies, so none waits for another.
CREATE OR REPLACE FUNCTION %[2]sworkpull_notify() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF pg_try_advisory_xact_lock(2003792491, TG_RELID::integer) THEN
    PERFORM pg_notify(TG_TABLE_NAME, '');
  END IF;
  RETURN NULL;
END $$;

CREATE CONSTRAINT TRIGGER workpull_notify AFTER INSERT ON %[1]s
  DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION %[2]sworkpull_notify();
`

// Definition returns the SQL that creates an outbox with all columns.
func Definition(name string) (string, error) {
	schema, _, err := splitName(name)
	if err != nil {
		return "", err
	}
	t := table{name: name, columns: map[string]attribute{}}
	for _, c := range allColumns {
		t.columns[c.name] = attribute{Name: c.name}
	}
	return fmt.Sprintf(definition, name, schema, t.createIndex(), t.createKeyIndex(), t.createTagIndex()), nil
}
