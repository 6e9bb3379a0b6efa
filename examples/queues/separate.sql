-- Gives a queue that shares its number with another a new number, and moves its jobs there. It deletes no job.
-- docs/operate/queues.md has the command. It takes these variables of psql:
--   queue    the queue that moves, as namespace/name
--   jobs     a condition on workpull.jobs that is true for the jobs of that queue
--   records  yes if the periodic entries and the outcomes of tags belong to that queue, else no; needed only if there are any
--   apply    yes to keep the changes; without it, the script only shows what it would do
\set ON_ERROR_STOP on
\set QUIET on
BEGIN ISOLATION LEVEL READ COMMITTED;
LOCK workpull.flows IN EXCLUSIVE MODE;

SELECT max(number) AS old, count(*) > 1 AS shared FROM workpull.flows
WHERE number = (SELECT number FROM workpull.flows WHERE flow = :'queue') \gset
\if :shared
\else
    DO $$ BEGIN RAISE 'the variable queue must name a queue that shares its number with another'; END $$;
\endif

-- From version 8 of the schema on, a queue has records. Only one of the queues can have written them, because a producer
-- that knows records loads no queue with a shared number.
SELECT to_regclass('workpull.records') IS NOT NULL AS recent, 0 AS recorded, false AS has_records \gset
\if :recent
    SELECT coalesce(max(flow), 0) AS recorded, EXISTS (SELECT FROM workpull.records WHERE flow = :old AND key <> '') AS has_records FROM workpull.records \gset
\endif

SELECT setval(pg_get_serial_sequence('workpull.flows', 'number'),
    greatest(max(number), :recorded, (SELECT max(flow) FROM workpull.jobs), (SELECT max(flow) FROM workpull.completed)))
FROM workpull.flows \gset
UPDATE workpull.flows SET number = DEFAULT WHERE flow = :'queue' RETURNING number AS new \gset
UPDATE workpull.jobs SET flow = :new WHERE flow = :old AND (:jobs);
\if :has_records
    \if :{?records}
        UPDATE workpull.records SET flow = :new WHERE flow = :old AND :'records'::boolean;
    \else
        SELECT encode(substr(key, 2), 'escape') AS "periodic entry or tag" FROM workpull.records
        WHERE flow = :old AND substr(key, 1, 1) IN ('e', 'g', 's') ORDER BY key LIMIT 20;
        DO $$ BEGIN RAISE 'one of the queues has periodic entries or tags: add -v records=yes if it is the queue that moves, or else -v records=no'; END $$;
    \endif
\endif

-- Each queue keeps a list of its own finished jobs, by which it deletes them later.
INSERT INTO workpull.completed
SELECT moved.* FROM workpull.completed c, jsonb_populate_record(c, jsonb_build_object('flow', :new)) moved WHERE c.flow = :old;
UPDATE workpull.completed c
SET keys = ARRAY(SELECT key FROM workpull.jobs j WHERE j.flow = c.flow AND j.key = ANY (c.keys) AND j.state & 3 = 3)
WHERE flow IN (:old, :new);

-- The queues may have given one sequence number to two jobs, so the unfinished jobs get new ones.
SELECT greatest(max(cursor), (SELECT max(sequence) FROM workpull.jobs WHERE flow IN (:old, :new))) AS top
FROM workpull.flows WHERE number IN (:old, :new) \gset
UPDATE workpull.jobs j SET sequence = :top + n.place
FROM (SELECT flow, key, row_number() OVER (ORDER BY sequence) AS place FROM workpull.jobs WHERE flow IN (:old, :new) AND state & 2 = 0) n
WHERE j.flow = n.flow AND j.key = n.key;

-- From version 4 of the schema on, two counters tell which results are still to be deleted.
SELECT max(abs(version)) >= 4 AS results FROM workpull.migrations \gset
\if :results
    UPDATE workpull.flows f SET expired = 0, last_result = (SELECT coalesce(max(last), 0) FROM workpull.completed WHERE flow = f.number)
    WHERE number IN (:old, :new);
\endif

-- The new epoch makes a running producer restart.
UPDATE workpull.flows f SET epoch = epoch + 1, forgotten = 0,
    cursor = greatest(:top, (SELECT max(sequence) FROM workpull.jobs WHERE flow = f.number)),
    completed = greatest(completed, (SELECT max(last) FROM workpull.completed WHERE flow = f.number))
WHERE number IN (:old, :new);

SELECT string_agg(flow, ' and ') AS queue,
    (SELECT count(*) FROM workpull.jobs WHERE flow = number AND state & 2 = 0) AS "unfinished jobs",
    (SELECT count(*) FROM workpull.jobs WHERE flow = number AND state & 2 <> 0) AS "finished jobs"
FROM workpull.flows WHERE number IN (:old, :new) GROUP BY number;

\if :{?apply}
\else
    \set apply no
\endif
\if :apply
    COMMIT;
\else
    ROLLBACK;
    \echo 'No job was moved. If these counts are right, repeat the command with -v apply=yes.'
\endif
