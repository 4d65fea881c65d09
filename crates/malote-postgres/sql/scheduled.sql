-- Scheduled messages.

-- name: cancel_scheduled
-- Takes back envelopes that have not been sent. LIMIT: as in `load_saga`.
DELETE FROM malote.scheduled s
 USING (SELECT unnest($1::uuid[]) AS id LIMIT (SELECT cardinality($1))) AS cancelled
 WHERE s.id = cancelled.id

-- name: count_scheduled_due
-- The time, how many envelopes are due by then, and how long until the first one is, in microseconds; 0 for one that is
-- late. The clock is asked once, and what is due is counted in its order, so that the index is used.
-- For a limit that it cannot see, the planner prefers the index to a scan and a sort.
WITH clock AS MATERIALIZED (SELECT malote.clock() AS now),
     first AS MATERIALIZED (SELECT min(due_at) AS due_at FROM malote.scheduled)
SELECT clock.now,
       CASE WHEN first.due_at <= clock.now THEN
           (SELECT count(*) FROM (SELECT FROM malote.scheduled WHERE due_at <= (SELECT now FROM clock)
                                   ORDER BY due_at LIMIT (SELECT 1000000)) AS late)
       ELSE 0 END AS due,
       CASE WHEN first.due_at <= clock.now THEN 0
            ELSE (extract(epoch FROM first.due_at - clock.now) * 1000000)::int8 END AS next
  FROM clock, first

-- name: fire_scheduled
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

-- name: insert_scheduled
-- Writes envelopes, each due at a time or after some microseconds by the database's clock. WHERE: as in `append_outbox`.
INSERT INTO malote.scheduled (id, due_at, type, topic, key, headers, payload)
SELECT id, coalesce(at, malote.clock() + after * interval '1 microsecond'), type, topic, key, headers::json, payload
  FROM (SELECT unnest($1::uuid[]), unnest($2::timestamptz[]), unnest($3::float8[]), unnest($4::text[]), unnest($5::text[]),
               unnest($6::text[]), unnest($7::text[]), unnest($8::bytea[]))
       AS e (id, at, after, type, topic, key, headers, payload)
 WHERE current_setting('transaction_deferrable')::bool

-- name: list_scheduled
-- Envelopes that are not due yet, the next one first, at most $1.
SELECT id::text AS id, type, topic, key, due_at FROM malote.scheduled ORDER BY due_at, id LIMIT $1

-- name: list_scheduled_after
-- A page of scheduled messages, earliest first: at most $3, after the due time $1 and the id $2 if they are given.
SELECT s.id::text AS id, type, topic, key, due_at FROM malote.scheduled s
 WHERE due_at >= coalesce($1::timestamptz, '-infinity') AND ($2::uuid IS NULL OR (due_at, s.id) > ($1, $2))
 ORDER BY due_at, s.id LIMIT $3

-- name: list_scheduled_by_id
-- Of the envelopes $1 those that are not due yet: the timers of one saga.
SELECT id::text AS id, type, topic, key, due_at FROM malote.scheduled WHERE id = ANY($1) ORDER BY due_at, id

-- name: list_scheduled_by_key
-- Envelopes of the keys $1 that are not due yet, the next one first, at most $2.
SELECT id::text AS id, type, topic, key, due_at FROM malote.scheduled WHERE key = ANY($1) ORDER BY due_at, id LIMIT $2

-- name: list_scheduled_due
-- The first $1 messages that are due by $2, in the order of `fire_scheduled`. It locks nothing.
-- With $4, only those of type $3; otherwise all others. CASE hides that from the planner, which might give up the index.
-- A parked message with the same key may cancel one, and delays it by up to 10 minutes. A saga's coordinator checks its own timers.
WITH RECURSIVE source AS (
    (SELECT consumer, topic FROM malote.parked ORDER BY consumer, topic LIMIT 1)
    UNION ALL
    SELECT next.consumer, next.topic
      FROM source
     CROSS JOIN LATERAL (SELECT p.consumer, p.topic FROM malote.parked p
                          WHERE (p.consumer, p.topic) > (source.consumer, source.topic)
                          ORDER BY p.consumer, p.topic LIMIT 1) AS next
)
SELECT id, type, key FROM malote.scheduled s
 WHERE due_at <= (SELECT least(malote.clock(), $2::timestamptz))
   AND CASE WHEN type = $3::text THEN $4::boolean ELSE NOT $4::boolean END
   AND (due_at <= (SELECT malote.clock() - interval '10 minutes') OR type LIKE '%.saga-timer.v1'
        OR NOT EXISTS (SELECT FROM source
                        WHERE (SELECT p.n FROM malote.parked p
                                WHERE p.consumer = source.consumer AND p.topic = source.topic AND p.key = s.key
                                ORDER BY p.n LIMIT 1) IS NOT NULL))
 ORDER BY due_at, created_at, id LIMIT $1

-- name: list_scheduled_payloads
-- A page of scheduled messages: at most $2, after the id $1 if there is one.
SELECT id, type, payload FROM malote.scheduled
 WHERE id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000') AND id IS DISTINCT FROM $1 ORDER BY id LIMIT $2

-- name: next_scheduled
-- How long until the next envelope is due, in microseconds; 0 for one that is late.
SELECT greatest(0, extract(epoch FROM due_at - malote.clock()) * 1000000)::int8 AS next
  FROM malote.scheduled ORDER BY due_at LIMIT 1
