-- Moves what is due to the outbox, in the order in which it was due, and then written: what was by $2 (by now, if null), at most $1. What somebody is taking
-- back in this instant is left out. The clock is asked once, so that the index is used.
-- ARRAY and the outer LIMIT make the planner expect one row, so it looks each id up instead of scanning the table.
WITH due AS MATERIALIZED (
    SELECT id FROM unnest(ARRAY(
        SELECT id FROM malote.scheduled
         WHERE due_at <= (SELECT least(malote.clock(), $2::timestamptz)) ORDER BY due_at, created_at, id LIMIT $1
           FOR UPDATE SKIP LOCKED)) AS id
     LIMIT (SELECT $1)
), moved AS (
    DELETE FROM malote.scheduled s USING due WHERE s.id = due.id RETURNING s.*
)
INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
SELECT id, type, topic, key, headers, payload FROM moved ORDER BY due_at, created_at, id
RETURNING id, type, key
