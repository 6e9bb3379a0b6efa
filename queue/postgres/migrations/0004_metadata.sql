-- A job's options and its result. Both are columns of the job, so they need no new
-- privilege on a table, and every program deletes them with the job.
--
-- No table is read or rewritten.

-- This lock holds up no producer. It stops autovacuum, which yields only after a second's wait.
SET LOCAL lock_timeout = '1500ms';
LOCK workpull.flows, workpull.jobs, workpull.completed IN SHARE UPDATE EXCLUSIVE MODE;

-- Every producer waits behind the next three statements, so together they wait less than a second.
-- flows is altered first, because every writer locks it first.
SET LOCAL lock_timeout = '300ms';

-- Both are counts of completed jobs. expire_1 has passed the jobs up to expired, and has
-- nothing to do after last_result.
ALTER TABLE workpull.flows ADD expired bigint NOT NULL DEFAULT 0, ADD last_result bigint NOT NULL DEFAULT 0;

-- Null is none. The options are null once the job is accepted and confirmed.
-- result_until stays when the result is deleted, to show that there was one.
ALTER TABLE workpull.jobs ADD options bytea, ADD result bytea, ADD result_until timestamptz,
    ALTER result SET STORAGE EXTERNAL;

-- The latest result_until of the row's jobs.
ALTER TABLE workpull.completed ADD results_until timestamptz;

-- expire_1 deletes expired results in the order of completion, and returns up to which count.
-- It reads at most steps rows of completed, and stops at the first that is not due. A result
-- with a long retention therefore delays the deletion of later ones, which result_1 hides.
CREATE FUNCTION workpull.expire_1(which integer, done bigint, moment timestamptz, steps integer)
RETURNS bigint LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET enable_bitmapscan = off SET enable_sort = off SET plan_cache_mode = force_generic_plan
AS $$
DECLARE
    due record;
BEGIN
    FOR due IN
        SELECT c.last, c.results_until, c.keys FROM workpull.completed c
        WHERE c.flow = which AND c.last > done
        ORDER BY c.last LIMIT steps
    LOOP
        EXIT WHEN due.results_until > moment;
        IF due.results_until IS NOT NULL THEN
            UPDATE workpull.jobs j SET result = NULL WHERE j.ctid = ANY (ARRAY(
                SELECT s.place FROM unnest(due.keys) AS k (key)
                CROSS JOIN LATERAL (
                    SELECT j.ctid AS place FROM workpull.jobs j WHERE j.flow = which AND j.key = k.key AND j.result IS NOT NULL OFFSET 0) s));
        END IF;
        done := due.last;
    END LOOP;
    RETURN done;
END $$;

-- commit_2 is commit_1 with four more arrays, and has its plans. Each of the four may be null
-- or end early. The first two go with new_keys, and the others with mark_keys. A job in
-- new_accepted is inserted as accepted. Retentions are in microseconds.
CREATE FUNCTION workpull.commit_2(
    flow_name text, writer bigint, proposed bigint,
    new_keys bytea[], new_ids bytea[], new_types bytea[], new_payloads bytea[],
    mark_keys bytea[], mark_bits smallint[],
    new_accepted boolean[], new_options bytea[], mark_results bytea[], mark_retentions bigint[],
    OUT before bigint, OUT known integer[], OUT sequences bigint[], OUT states smallint[], OUT types bytea[], OUT payloads bytea[])
LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET enable_nestloop = off SET jit = off SET plan_cache_mode = force_generic_plan
AS $$
DECLARE
    -- That many of the latest completed jobs stay known for the epoch.
    remembered CONSTANT bigint := 8192;
    -- A commit adds at most one row to completed. It forgets at most that many,
    -- and deletes the results of at most that many.
    steps CONSTANT integer := 4;
    f record;
    moment timestamptz := clock_timestamp();
    added bigint := 0;
    looked boolean;
    touched bigint;
    finished bytea[];
    finished_until timestamptz;
    gone bigint;
    cleared bigint;
    missing bigint;
    unaccepted bytea[];
BEGIN
    SELECT * INTO f FROM workpull.flows w WHERE w.flow = flow_name FOR NO KEY UPDATE;
    IF NOT FOUND OR f.epoch <> writer THEN
        RAISE EXCEPTION USING ERRCODE = 'WP001', MESSAGE = format('epoch %s, the queue''s is %s', writer, coalesce(f.epoch, 0));
    END IF;
    before := f.cursor;
    gone := f.forgotten;
    IF f.completed - remembered > gone THEN
        gone := workpull.forget_1(f.number, gone, f.completed - remembered, moment - f.kept * interval '1 microsecond', steps);
    END IF;
    cleared := f.completed;
    IF f.last_result > greatest(f.expired, gone) THEN
        cleared := workpull.expire_1(f.number, greatest(f.expired, gone), moment, steps);
    END IF;

    looked := proposed IS NOT NULL OR cardinality(new_keys) = 0;
    IF NOT looked THEN
        BEGIN
            INSERT INTO workpull.jobs (sequence, flow, state, key, message_id, type_url, payload, options)
            SELECT f.cursor + n.place, f.number, (n.accepted IS TRUE)::integer, n.key, n.id, n.type_url, n.payload, n.options
            FROM unnest(new_keys, new_ids, new_types, new_payloads, new_accepted, new_options)
                WITH ORDINALITY AS n (key, id, type_url, payload, accepted, options, place);
            added := cardinality(new_keys);
        EXCEPTION WHEN unique_violation THEN
            looked := true;
        END;
    END IF;
    IF looked AND cardinality(new_keys) > 0 THEN
        SELECT array_agg(n.place::integer), array_agg(j.sequence), array_agg(j.state), array_agg(j.type_url), array_agg(j.payload),
            array_agg(n.key) FILTER (WHERE n.accepted AND j.state & 1 = 0)
        INTO known, sequences, states, types, payloads, unaccepted
        FROM unnest(new_keys, new_accepted) WITH ORDINALITY AS n (key, accepted, place)
        CROSS JOIN LATERAL (SELECT * FROM workpull.jobs j WHERE j.flow = f.number AND j.key = n.key OFFSET 0) j;
        IF known IS NULL AND proposed <> f.cursor + 1 THEN
            RAISE EXCEPTION USING ERRCODE = 'WP002', DETAIL = '1',
                MESSAGE = format('proposes sequence %s, the cursor is %s', proposed, f.cursor);
        END IF;
        INSERT INTO workpull.jobs (sequence, flow, state, key, message_id, type_url, payload, options)
        SELECT f.cursor + row_number() OVER (ORDER BY n.place), f.number, (n.accepted IS TRUE)::integer, n.key, n.id, n.type_url, n.payload, n.options
        FROM unnest(new_keys, new_ids, new_types, new_payloads, new_accepted, new_options)
            WITH ORDINALITY AS n (key, id, type_url, payload, accepted, options, place)
        WHERE n.place <> ALL (coalesce(known, '{}'));
        added := cardinality(new_keys) - coalesce(cardinality(known), 0);
        -- A known job was not inserted, so it is accepted by a mark. No job in new_accepted has another mark.
        IF unaccepted IS NOT NULL THEN
            mark_keys := mark_keys || unaccepted;
            mark_bits := mark_bits || array_fill(1::smallint, ARRAY[cardinality(unaccepted)]);
        END IF;
    END IF;

    IF cardinality(mark_keys) > 0 THEN
        -- The results are read by subscript, to keep them out of the join's hash table.
        -- A result is written only if the job is neither confirmed nor dropped (state & 6).
        WITH found AS MATERIALIZED (
            SELECT s.place, m.bits, m.n::integer FROM unnest(mark_keys, mark_bits) WITH ORDINALITY AS m (key, bits, n)
            CROSS JOIN LATERAL (SELECT j.ctid AS place FROM workpull.jobs j WHERE j.flow = f.number AND j.key = m.key AND j.state & 3 <> 3 OFFSET 0) s),
        marked AS (
            UPDATE workpull.jobs j SET
                state = j.state | m.bits,
                confirmed_at = CASE WHEN m.bits & 2 <> 0 AND j.state & 2 = 0 THEN moment ELSE j.confirmed_at END,
                type_url = CASE WHEN (j.state | m.bits) & 3 = 3 THEN '' ELSE j.type_url END,
                payload = CASE WHEN (j.state | m.bits) & 3 = 3 THEN '' ELSE j.payload END,
                options = CASE WHEN (j.state | m.bits) & 3 <> 3 THEN j.options END,
                result = CASE WHEN j.state & 6 = 0 THEN mark_results[m.n] ELSE j.result END,
                result_until = CASE WHEN j.state & 6 = 0 THEN moment + mark_retentions[m.n] * interval '1 microsecond' ELSE j.result_until END
            FROM found m
            WHERE j.ctid = ANY (ARRAY(SELECT place FROM found)) AND j.ctid = m.place
            RETURNING j.key, j.state, j.result_until)
        SELECT count(*), array_agg(d.key) FILTER (WHERE d.state & 3 = 3), max(d.result_until) FILTER (WHERE d.state & 3 = 3)
        INTO touched, finished, finished_until FROM marked d;
        IF touched < cardinality(mark_keys) THEN
            SELECT min(m.place) INTO missing
            FROM unnest(mark_keys) WITH ORDINALITY AS m (key, place)
            WHERE NOT EXISTS (SELECT FROM workpull.jobs j WHERE j.flow = f.number AND j.key = m.key OFFSET 0);
            IF missing IS NOT NULL THEN
                RAISE EXCEPTION USING ERRCODE = 'WP002', DETAIL = (cardinality(new_keys) + missing)::text, MESSAGE = 'was never stored';
            END IF;
        END IF;
        IF finished IS NOT NULL THEN
            INSERT INTO workpull.completed (flow, last, at, keys, results_until)
            VALUES (f.number, f.completed + cardinality(finished), moment, finished, finished_until);
        END IF;
    END IF;

    IF added > 0 OR finished IS NOT NULL OR gone > f.forgotten OR f.expired < least(cleared, f.last_result) THEN
        UPDATE workpull.flows w SET
            cursor = f.cursor + added,
            completed = f.completed + coalesce(cardinality(finished), 0),
            forgotten = gone,
            expired = cleared,
            last_result = CASE WHEN finished_until IS NULL THEN f.last_result ELSE f.completed + cardinality(finished) END
        WHERE w.flow = flow_name;
    END IF;
END $$;

-- result_1 returns a job's result, or null once its retention is over. It returns no row
-- for a job that never had one.
CREATE FUNCTION workpull.result_1(flow_name text, of_key bytea)
RETURNS TABLE (result bytea) LANGUAGE sql STABLE
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off
AS $$
    SELECT CASE WHEN j.result_until > statement_timestamp() THEN j.result END
    FROM workpull.flows w
    CROSS JOIN LATERAL (SELECT * FROM workpull.jobs j WHERE j.flow = w.number AND j.key = of_key OFFSET 0) j
    WHERE w.flow = flow_name AND j.result_until IS NOT NULL
$$;

-- load_1 now refuses a program that would ignore the options of unfinished jobs. A program that
-- reads options sets workpull.reads_options to its level in its transaction, so that a later
-- migration can require a higher one. A refused load fences nobody.
CREATE OR REPLACE FUNCTION workpull.load_1(flow_name text, writer bigint, OUT which integer, OUT begun bigint, OUT at_cursor bigint)
LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp
AS $$
DECLARE
    f record;
BEGIN
    LOOP
        SELECT * INTO f FROM workpull.flows w WHERE w.flow = flow_name FOR NO KEY UPDATE;
        EXIT WHEN FOUND OR writer IS NOT NULL;
        INSERT INTO workpull.flows (flow) VALUES (flow_name) ON CONFLICT DO NOTHING;
    END LOOP;
    IF f.epoch IS DISTINCT FROM coalesce(writer, f.epoch) THEN
        RAISE EXCEPTION USING ERRCODE = 'WP001', MESSAGE = format('epoch %s, the queue''s is %s', writer, coalesce(f.epoch, 0));
    END IF;
    IF coalesce(nullif(current_setting('workpull.reads_options', true), '')::integer, 0) < 1 THEN
        IF EXISTS (SELECT FROM workpull.jobs j WHERE j.flow = f.number AND j.state & 2 = 0 AND j.options IS NOT NULL) THEN
            RAISE EXCEPTION USING ERRCODE = 'WP003',
                MESSAGE = 'unfinished jobs have options, which this version of Workpull would ignore: upgrade the producer, or finish or cancel those jobs with a newer one';
        END IF;
    END IF;
    UPDATE workpull.flows w SET
        epoch = f.epoch + 1,
        forgotten = workpull.forget_1(f.number, f.forgotten, f.completed, clock_timestamp() - f.kept * interval '1 microsecond', 2147483647)
    WHERE w.flow = flow_name;
    which := f.number;
    begun := f.epoch + 1;
    at_cursor := f.cursor;
END $$;

-- Each role that may call commit_1 may call the new functions, whatever the default privileges are.
DO $$
DECLARE
    grantee text;
BEGIN
    FOR grantee IN
        SELECT DISTINCT CASE WHEN a.grantee = 0 THEN 'PUBLIC' ELSE a.grantee::regrole::text END
        FROM pg_catalog.pg_proc p, pg_catalog.aclexplode(coalesce(p.proacl, pg_catalog.acldefault('f', p.proowner))) a
        WHERE p.oid = 'workpull.commit_1'::regproc
    LOOP
        EXECUTE 'GRANT EXECUTE ON FUNCTION workpull.commit_2, workpull.expire_1, workpull.result_1 TO ' || grantee;
    END LOOP;
END $$;
