-- Records are keys with values beside a flow's jobs. The producer keeps its periodic entries and the outcomes of tagged
-- jobs in them. No other table is read, rewritten or locked.
CREATE TABLE workpull.records (
    flow  integer NOT NULL,
    key   bytea NOT NULL,
    value bytea NOT NULL,
    PRIMARY KEY (flow, key)
) WITH (
    fillfactor = 80,
    autovacuum_vacuum_threshold = 10000, autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_cost_delay = 0,
    toast.autovacuum_vacuum_threshold = 10000, toast.autovacuum_vacuum_scale_factor = 0.02, toast.autovacuum_vacuum_cost_delay = 0
);
ALTER TABLE workpull.records ALTER value SET STORAGE EXTERNAL;

-- Each role gets the privileges that it has for the jobs. So a producer's role needs no new grant, whoever migrates,
-- and a role that makes backups can still read the whole schema.
DO $$
DECLARE
    has record;
BEGIN
    FOR has IN
        SELECT a.privilege_type, CASE a.grantee WHEN 0 THEN 'PUBLIC' ELSE a.grantee::regrole::text END AS grantee,
            CASE WHEN a.grantee <> 0 AND (a.is_grantable OR a.grantee = c.relowner) THEN 'WITH GRANT OPTION' END AS passes
        FROM pg_class c, aclexplode(coalesce(c.relacl, acldefault('r', c.relowner))) a
        WHERE c.oid = 'workpull.jobs'::regclass AND a.grantee <> (SELECT relowner FROM pg_class WHERE oid = 'workpull.records'::regclass)
    LOOP
        EXECUTE format('GRANT %s ON workpull.records TO %s %s', has.privilege_type, has.grantee, has.passes);
    END LOOP;
END $$;

-- change_records_1 carries out sweeps, and then writes records. An empty value removes its record. It must follow a
-- commit in the same transaction, which has locked the flow and checked the epoch.
CREATE FUNCTION workpull.change_records_1(
    flow_name text, sweep_from bytea[], sweep_to bytea[], sweep_limit integer[], new_keys bytea[], new_values bytea[])
RETURNS void LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET enable_sort = off SET jit = off SET plan_cache_mode = force_generic_plan
AS $$
DECLARE
    which integer := (SELECT w.number FROM workpull.flows w WHERE w.flow = flow_name);
BEGIN
    DELETE FROM workpull.records r WHERE r.ctid = ANY (ARRAY(
        SELECT found.ctid FROM unnest(sweep_from, sweep_to, sweep_limit) AS s (lower, upper, most)
        CROSS JOIN LATERAL (SELECT ctid FROM workpull.records WHERE flow = which AND key >= s.lower AND key < s.upper ORDER BY key LIMIT s.most) found
        UNION ALL
        SELECT found.ctid FROM unnest(new_keys, new_values) AS n (key, value)
        CROSS JOIN LATERAL (SELECT ctid FROM workpull.records WHERE flow = which AND key = n.key OFFSET 0) found
        WHERE n.value = ''));
    INSERT INTO workpull.records (flow, key, value)
    SELECT which, n.key, n.value FROM unnest(new_keys, new_values) AS n (key, value) WHERE n.value <> ''
    ON CONFLICT (flow, key) DO UPDATE SET value = excluded.value;
END $$;

-- records_1 returns the first records of a range, up to the one at which their values reach a size. The server knows
-- the length of a value without reading it.
CREATE FUNCTION workpull.records_1(flow_name text, lower bytea, upper bytea, most integer, most_bytes bigint)
RETURNS TABLE (key bytea, value bytea) LANGUAGE sql STABLE
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET enable_sort = off SET jit = off
AS $$
    SELECT page.key, page.value FROM (
        SELECT r.key, r.value, sum(octet_length(r.value)) OVER (ORDER BY r.key) - octet_length(r.value) AS before FROM (
            SELECT r.key, r.value FROM workpull.records r
            WHERE r.flow = (SELECT w.number FROM workpull.flows w WHERE w.flow = flow_name) AND r.key >= lower AND r.key < upper
            ORDER BY r.key LIMIT most) r) page
    WHERE page.before < most_bytes ORDER BY page.key
$$;
