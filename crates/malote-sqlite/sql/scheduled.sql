-- Scheduled messages.

-- name: cancel_scheduled
-- Cancels envelopes that have not been sent. $1: [id, …].
DELETE FROM malote_scheduled WHERE id IN (SELECT value FROM json_each($1))

-- name: count_scheduled_due
-- The time, how many envelopes are due by then, and in how many milliseconds the first one is; below zero when it is late.
WITH clock AS MATERIALIZED (SELECT now FROM malote_clock)
SELECT now, (SELECT count(*) FROM malote_scheduled WHERE due_at <= (SELECT now FROM clock)) AS due,
       (SELECT min(due_at) FROM malote_scheduled) - now AS next
  FROM clock

-- name: fire_scheduled
-- Copies what is due to the outbox, in the order in which it was due. $1: at most so many;
-- $2: what was due by then, by now if null.
-- A parked message with the same key may cancel one, and delays it by up to 10 minutes. A saga's coordinator checks its own timers.
WITH RECURSIVE source (consumer, topic) AS MATERIALIZED (
    SELECT * FROM (SELECT consumer, topic FROM malote_parked ORDER BY consumer, topic LIMIT 1)
    UNION ALL
    SELECT p.consumer, p.topic
      FROM source
      JOIN malote_parked AS p ON p.n = (
           SELECT n FROM malote_parked WHERE (consumer, topic) > (source.consumer, source.topic)
            ORDER BY consumer, topic LIMIT 1))
INSERT INTO malote_outbox (id, type, topic, key, headers, payload, created_at)
SELECT s.id, s.type, s.topic, s.key, s.headers, s.payload, (SELECT now FROM malote_clock)
  FROM malote_scheduled AS s WHERE s.due_at <= (SELECT min(now, ifnull($2, now)) FROM malote_clock)
   AND (s.due_at <= (SELECT now - 600000 FROM malote_clock) OR s.type GLOB '*.saga-timer.v1'
        OR NOT EXISTS (SELECT 1 FROM source CROSS JOIN malote_parked AS p
                        WHERE p.consumer = source.consumer AND p.topic = source.topic AND p.key = s.key))
 ORDER BY s.due_at, s.rowid LIMIT +$1

-- name: insert_scheduled
-- Keeps an envelope until its time, which is measured by the database's clock from now, or is a time.
-- A clock that shows whole milliseconds is up to one behind: one more, and nothing is ever early.
-- $1 id, $2 type, $3 topic, $4 key, $5 headers, $6 payload, $7 milliseconds from now, or $8 since 1970.
INSERT INTO malote_scheduled (id, due_at, type, topic, key, headers, payload, created_at)
SELECT $1, coalesce($8, now + $7 + 1), $2, $3, $4, $5, $6, now FROM malote_clock

-- name: list_scheduled
-- Envelopes that are not due yet, the next one first. $1: at most so many.
SELECT id, type, topic, key, due_at FROM malote_scheduled ORDER BY due_at, rowid LIMIT +$1

-- name: list_scheduled_after
-- A page of scheduled messages, earliest first: at most $3, after the due time $1 and the id $2 if they are given.
SELECT id, type, topic, key, due_at FROM malote_scheduled
 WHERE due_at >= coalesce($1, -9223372036854775807) AND ($2 IS NULL OR (due_at, id) > ($1, $2))
 ORDER BY due_at, id LIMIT +$3

-- name: list_scheduled_by_id
-- Of the envelopes $1 [id, …] those that are not due yet: the timers of one saga.
SELECT id, type, topic, key, due_at FROM malote_scheduled
 WHERE id IN (SELECT value FROM json_each($1)) ORDER BY due_at, rowid

-- name: list_scheduled_by_key
-- Envelopes of the keys $1 [key, …] that are not due yet, the next one first, at most $2.
SELECT id, type, topic, key, due_at FROM malote_scheduled
 WHERE key IN (SELECT value FROM json_each($1)) ORDER BY due_at, rowid LIMIT +$2

-- name: list_scheduled_payloads
-- A page of scheduled messages: at most $2, after the id $1.
SELECT id, type, payload FROM malote_scheduled WHERE id > $1 ORDER BY id LIMIT +$2

-- name: next_scheduled
-- In how many milliseconds the next envelope is due; below zero when it is late.
SELECT min(due_at) - (SELECT now FROM malote_clock) FROM malote_scheduled

-- name: remove_fired
-- Removes what was copied to the outbox, in the same transaction. $1: how many were copied.
DELETE FROM malote_scheduled WHERE id IN (SELECT id FROM malote_outbox ORDER BY seq DESC LIMIT +$1)
RETURNING id, type, key
