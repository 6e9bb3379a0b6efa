-- No two flows have the same number. Logical replication copies no sequences, so after a move the
-- sequence gives out numbers again. The insert in load_1 now conflicts for those, and its loop takes
-- the next. That protects older programs too.
--
-- This fails while two flows share a number. The other flows then go on with version 5.

-- The locks are taken as in version 4.
SET LOCAL lock_timeout = '1500ms';
LOCK workpull.flows IN SHARE UPDATE EXCLUSIVE MODE;
SET LOCAL lock_timeout = '300ms';

CREATE UNIQUE INDEX ON workpull.flows (number);
