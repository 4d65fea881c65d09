-- Moves up to $1 of the messages $2 to the outbox, if they are still due, in the order in which they were
-- due, and then written. It skips those that are being cancelled.
-- The advisory lock admits one process at a time: two would each take a part, and the later part might be sent first.
-- $3 lists the flows that the messages end (`within` is null) and begin, in order.
-- ARRAY and the outer LIMITs make the planner expect one row, so it looks each up instead of scanning the table.
WITH due AS MATERIALIZED (
    SELECT id FROM unnest(ARRAY(
        SELECT id FROM malote.scheduled
         WHERE id = ANY ($2::uuid[]) AND (SELECT pg_try_advisory_xact_lock(hashtextextended('malote timer malote.', 0)))
           AND due_at <= (SELECT malote.clock()) ORDER BY due_at, created_at, id LIMIT $1
           FOR UPDATE SKIP LOCKED)) AS id
     LIMIT (SELECT $1)
), moved AS (
    DELETE FROM malote.scheduled s USING due WHERE s.id = due.id RETURNING s.*
), published AS (
    INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
    SELECT id, type, topic, key, headers, payload FROM moved ORDER BY due_at, created_at, id
), changes AS (
    SELECT c.*, max(n) FILTER (WHERE within IS NULL) OVER (PARTITION BY consumer, type, key) AS last_end
      FROM ROWS FROM (json_to_recordset($3::json) AS (consumer text, type text, key text, event_id uuid, within float8))
           WITH ORDINALITY AS c (consumer, type, key, event_id, within, n)
     WHERE event_id = ANY (ARRAY(SELECT id FROM moved))
), ended AS (
    DELETE FROM malote.flow f
     USING (SELECT * FROM changes WHERE n = last_end LIMIT (SELECT count(*) FROM changes)) AS c
     WHERE f.ended_at IS NULL AND f.key = c.key AND f.consumer = c.consumer AND f.type = c.type
    RETURNING f.*
), late_and_begun AS (
    INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at, ended_at)
    SELECT consumer, type, key, event_id, begun_at, due_at, malote.clock() FROM ended WHERE due_at <= malote.clock()
    UNION ALL
    (SELECT DISTINCT ON (consumer, type, key) consumer, type, key, event_id, now, now + within * interval '1 microsecond', NULL::timestamptz
       FROM changes, malote.clock() AS now WHERE n > coalesce(last_end, -1) ORDER BY consumer, type, key, n)
)
SELECT count(*) AS moved FROM moved
