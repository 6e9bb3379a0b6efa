-- An outbox for Workpull. Each committed row becomes a job. An INSERT needs only id and body.
CREATE TABLE workpull_outbox (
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
CREATE INDEX ON workpull_outbox ((CASE lower(priority) WHEN 'high' THEN 0 WHEN 'low' THEN 2 ELSE 1 END), ((left(coalesce(lane::text, ''), 128) || ' ' || left(coalesce(group_name::text, ''), 128)) COLLATE "C"), created_at) WHERE coalesce(relay_error, '') = '';
CREATE INDEX ON workpull_outbox (created_at) WHERE relay_error <> '';

-- With these, the relay finds the rows that another row must not overtake.
CREATE INDEX ON workpull_outbox ((left(btrim(workpull_unique_key::text), 128) COLLATE "C"), created_at) WHERE workpull_unique_key IS NOT NULL;
CREATE INDEX ON workpull_outbox ((left(btrim(workpull_tag::text), 128) COLLATE "C")) WHERE workpull_tag IS NOT NULL;

-- The trigger wakes the relay. Of the transactions that commit together, only one notifies, so none waits for another.
CREATE OR REPLACE FUNCTION workpull_notify() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF pg_try_advisory_xact_lock(2003792491, TG_RELID::integer) THEN
    PERFORM pg_notify(TG_TABLE_NAME, '');
  END IF;
  RETURN NULL;
END $$;

CREATE CONSTRAINT TRIGGER workpull_notify AFTER INSERT ON workpull_outbox
  DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION workpull_notify();
