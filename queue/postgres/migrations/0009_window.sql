-- A new job takes the key of a completed job whose window is over, although that job's row is still there. Only
-- functions change. They keep their privileges, and no table is locked.

-- forget_1 now spares a later job that has taken the key.
CREATE OR REPLACE FUNCTION workpull.forget_1(which integer, done bigint, up_to bigint, before timestamptz, steps integer)
RETURNS bigint LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET enable_bitmapscan = off SET enable_sort = off SET plan_cache_mode = force_generic_plan
AS $$
DECLARE
    due record;
BEGIN
    FOR due IN
        SELECT c.last, c.at, c.keys FROM workpull.completed c
        WHERE c.flow = which AND c.last > done AND c.last <= up_to
        ORDER BY c.last LIMIT steps
    LOOP
        EXIT WHEN due.at > before;
        DELETE FROM workpull.jobs j WHERE j.ctid = ANY (ARRAY(
            SELECT s.place FROM unnest(due.keys) AS k (key)
            CROSS JOIN LATERAL (SELECT j.ctid AS place FROM workpull.jobs j WHERE j.flow = which AND j.key = k.key
                AND j.state & 3 = 3 AND j.confirmed_at <= due.at OFFSET 0) s));
        DELETE FROM workpull.completed c WHERE c.flow = which AND c.last = due.last;
        done := due.last;
    END LOOP;
    RETURN done;
END $$;

-- commit_3 now deletes such a row when it meets one. It also removes a completed job's errors, as it does the payload.
CREATE OR REPLACE FUNCTION workpull.commit_3(
    flow_name text, writer bigint, proposed bigint,
    new_keys bytea[], new_ids bytea[], new_types bytea[], new_payloads bytea[],
    mark_keys bytea[], mark_bits smallint[],
    new_accepted boolean[], new_options bytea[], mark_results bytea[], mark_retentions bigint[], new_digests bytea[],
    OUT before bigint, OUT known integer[], OUT sequences bigint[], OUT states smallint[], OUT types bytea[], OUT payloads bytea[], OUT digests bytea[])
LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET enable_nestloop = off SET enable_sort = off SET jit = off SET plan_cache_mode = force_generic_plan
AS $$
DECLARE
    f record;
    -- The counters, and the place of the row that has them. The cursor is in before.
    done bigint;
    gone bigint;
    cleared bigint;
    with_result bigint;
    commits bigint;
    newest tid;
    -- The writer's epoch, its loaded, and its count of acknowledged commits. Older programs set none.
    own bigint[] := nullif(current_setting('workpull.writer', true), '');
    -- Whether gone, cleared or commits has moved.
    moved boolean;
    moment timestamptz := clock_timestamp();
    reached bigint;
    added bigint := 0;
    looked boolean;
    touched bigint;
    finished bytea[];
    finished_until timestamptz;
    missing bigint;
    unaccepted bytea[];
BEGIN
    SELECT w.number, w.epoch, w.loaded, w.kept, w.completed INTO f FROM workpull.flows w WHERE w.flow = flow_name FOR NO KEY UPDATE;
    IF NOT FOUND OR f.epoch <> writer THEN
        RAISE EXCEPTION USING ERRCODE = 'WP001', MESSAGE = format('epoch %s, the queue''s is %s', writer, coalesce(f.epoch, 0));
    END IF;
    -- At a higher level, the snapshot is older than the lock. The update makes the server refuse a commit that waited for this one.
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        UPDATE workpull.flows w SET epoch = writer WHERE w.flow = flow_name;
    END IF;
    SELECT c.last, c.cursor, c.forgotten, c.expired, c.last_result, c.written, c.ctid INTO done, before, gone, cleared, with_result, commits, newest
    FROM workpull.completed c WHERE c.flow = f.number AND c.last > f.completed ORDER BY c.last DESC LIMIT 1;
    IF NOT FOUND THEN
        SELECT w.completed, w.cursor, w.forgotten, w.expired, w.last_result, w.written INTO done, before, gone, cleared, with_result, commits
        FROM workpull.flows w WHERE w.flow = flow_name;
    END IF;
    IF own[2] <> f.loaded OR own[3] > commits THEN
        RAISE EXCEPTION USING ERRCODE = 'WP001', MESSAGE = format('epoch %s is not as its writer left it', writer);
    END IF;
    -- A repeated commit counts once, so that the count is never ahead of the writer's after an acknowledgement.
    IF own[3] = commits THEN
        commits := commits + 1;
        moved := true;
    END IF;
    -- The latest 8192 completed jobs keep their rows for the epoch, so that their marks may be repeated. A commit adds at
    -- most one row to completed. It forgets at most 4, and deletes the results of at most 4.
    IF done - 8192 > gone THEN
        reached := workpull.forget_1(f.number, gone, done - 8192, moment - f.kept * interval '1 microsecond', 4);
        IF reached > gone THEN
            gone := reached;
            moved := true;
        END IF;
    END IF;
    IF with_result > greatest(cleared, gone) THEN
        reached := workpull.expire_1(f.number, greatest(cleared, gone), moment, 4);
        moved := moved OR reached > cleared;
        cleared := reached;
    END IF;

    looked := proposed IS NOT NULL OR cardinality(new_keys) = 0;
    IF NOT looked THEN
        BEGIN
            IF cardinality(new_keys) = 1 THEN -- for one job, unnest costs more than the insert
                INSERT INTO workpull.jobs (sequence, flow, state, key, message_id, type_url, payload, options, digest)
                VALUES (before + 1, f.number, (new_accepted[1] IS TRUE)::integer, new_keys[1], new_ids[1], new_types[1], new_payloads[1], new_options[1], new_digests[1]);
            ELSE
                INSERT INTO workpull.jobs (sequence, flow, state, key, message_id, type_url, payload, options, digest)
                SELECT before + n.place, f.number, (n.accepted IS TRUE)::integer, n.key, n.id, n.type_url, n.payload, n.options, n.digest
                FROM unnest(new_keys, new_ids, new_types, new_payloads, new_accepted, new_options, new_digests)
                    WITH ORDINALITY AS n (key, id, type_url, payload, accepted, options, digest, place);
            END IF;
            added := cardinality(new_keys);
        EXCEPTION WHEN unique_violation THEN
            looked := true;
        END;
    END IF;
    IF looked AND cardinality(new_keys) > 0 THEN
        IF f.kept > 0 THEN
            DELETE FROM workpull.jobs j WHERE j.ctid = ANY (ARRAY(
                SELECT s.place FROM unnest(new_keys) AS n (key)
                CROSS JOIN LATERAL (SELECT j.ctid AS place FROM workpull.jobs j WHERE j.flow = f.number AND j.key = n.key AND j.state & 3 = 3
                    AND j.confirmed_at <= moment - f.kept * interval '1 microsecond' OFFSET 0) s));
        END IF;
        SELECT array_agg(n.place::integer), array_agg(j.sequence), array_agg(j.state), array_agg(j.type_url), array_agg(j.payload), array_agg(j.digest),
            array_agg(n.key) FILTER (WHERE n.accepted AND j.state & 1 = 0)
        INTO known, sequences, states, types, payloads, digests, unaccepted
        FROM unnest(new_keys, new_accepted) WITH ORDINALITY AS n (key, accepted, place)
        CROSS JOIN LATERAL (SELECT * FROM workpull.jobs j WHERE j.flow = f.number AND j.key = n.key OFFSET 0) j;
        IF known IS NULL AND proposed <> before + 1 THEN
            RAISE EXCEPTION USING ERRCODE = 'WP002', DETAIL = '1',
                MESSAGE = format('proposes sequence %s, the cursor is %s', proposed, before);
        END IF;
        INSERT INTO workpull.jobs (sequence, flow, state, key, message_id, type_url, payload, options, digest)
        SELECT before + row_number() OVER (ORDER BY n.place), f.number, (n.accepted IS TRUE)::integer, n.key, n.id, n.type_url, n.payload, n.options, n.digest
        FROM unnest(new_keys, new_ids, new_types, new_payloads, new_accepted, new_options, new_digests)
            WITH ORDINALITY AS n (key, id, type_url, payload, accepted, options, digest, place)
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
                progress = CASE WHEN (j.state | m.bits) & 3 = 3 THEN '' ELSE j.progress END,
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
    END IF;

    IF finished IS NOT NULL THEN
        INSERT INTO workpull.completed (flow, last, at, keys, results_until, cursor, forgotten, expired, last_result, written)
        VALUES (f.number, done + cardinality(finished), moment, finished, finished_until, before + added, gone,
            CASE WHEN with_result > greatest(cleared, gone) THEN cleared ELSE done END,
            CASE WHEN finished_until IS NULL THEN with_result ELSE done + cardinality(finished) END, commits);
    ELSIF newest IS NOT NULL AND before / 64 = (before + added) / 64 AND (own[3] IS NULL OR commits % 64 <> 0) AND (added > 0 OR moved) THEN
        UPDATE workpull.completed c SET cursor = before + added, forgotten = gone, expired = cleared, written = commits WHERE c.ctid = newest;
    ELSIF added > 0 OR moved THEN
        -- After 64 stored jobs or commits, a new row bounds the versions of the last one. It counts as a completed job, to have a key of its own.
        INSERT INTO workpull.completed (flow, last, at, keys, cursor, forgotten, expired, last_result, written)
        VALUES (f.number, done + 1, moment, '{}', before + added, gone, cleared, with_result, commits);
    END IF;
END $$;

-- completed_2 now leaves out a job whose key is free.
CREATE OR REPLACE FUNCTION workpull.completed_2(flow_name text, of_keys bytea[])
RETURNS TABLE (place bigint, sequence bigint, state smallint, confirmed_at timestamptz, digest bytea) LANGUAGE sql STABLE
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET jit = off
AS $$
    SELECT k.place, j.sequence, j.state, j.confirmed_at, j.digest
    FROM workpull.flows w
    CROSS JOIN unnest(of_keys) WITH ORDINALITY AS k (key, place)
    CROSS JOIN LATERAL (SELECT * FROM workpull.jobs j WHERE j.flow = w.number AND j.key = k.key AND j.state & 2 <> 0 OFFSET 0) j
    WHERE w.flow = flow_name AND (w.kept = 0 OR j.state & 1 = 0 OR j.confirmed_at > statement_timestamp() - w.kept * interval '1 microsecond')
$$;
