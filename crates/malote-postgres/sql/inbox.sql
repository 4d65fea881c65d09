-- The inbox.

-- name: admit_batch
-- Follows BEGIN in its message, so the arguments are literals. They include no key and no payload.
SELECT event_id, day FROM malote.admit_batch($1, $2, $3, $4)

-- name: admit_events
-- Remembers that consumer $1 handles these events, each with its source; returns those that are new.
-- The caller sorts them, and they are written in that order (see `append_outbox`): two batches that meet wait for each
-- other in one direction only. A known event is a normal outcome, not an error; and
-- only this key makes it known: a violation of any other rule is one.
INSERT INTO malote.inbox (consumer, event_id, day, source)
SELECT $1, unnest($2::uuid[]), unnest($3::date[]), unnest($4::text[])
ON CONFLICT (consumer, event_id, day) DO NOTHING
RETURNING event_id, day

-- name: check_calls
-- The inbox rows of consumer $1 among $2 and $3, and the numbers (from 1) of its busy lanes among $4 and $5.
-- Then the numbers of the calls whose operations ($6) and sagas ($7, with the origins $8) are as PendingCall expects.
-- LIMIT: an index lookup for each, whatever the tables held when the plan was made. The subquery around a parameter hides its
-- length; otherwise a short array would look cheaper with a custom plan, and be planned at each call.
SELECT i.event_id, i.day, i.source, NULL::int8 AS number, NULL::bool AS is_busy
  FROM (SELECT unnest((SELECT $2::uuid[])), unnest($3::date[])) AS e (event_id, day)
 CROSS JOIN LATERAL (SELECT * FROM malote.inbox i
                      WHERE i.consumer = $1 AND i.event_id = e.event_id AND i.day = e.day LIMIT 1) AS i
UNION ALL
SELECT NULL, NULL, NULL, asked.number, true
  FROM unnest((SELECT $4::text[]), $5::text[]) WITH ORDINALITY AS asked (topic, key, number)
 CROSS JOIN LATERAL (SELECT * FROM malote.lane l
                      WHERE l.consumer = $1 AND l.topic = asked.topic AND l.key = asked.key LIMIT 1) AS l
 WHERE l.due_at IS NOT NULL OR l.held
UNION ALL
SELECT NULL, NULL, NULL, asked.number, false
  FROM unnest((SELECT $6::text[]), $7::uuid[], $8::text[], $4, $5) WITH ORDINALITY AS asked (operation, saga, origin, topic, key, number)
 WHERE CASE WHEN asked.operation IS NULL THEN asked.saga IS NOT NULL
            ELSE coalesce((SELECT false FROM malote.operation o WHERE o.consumer = $1 AND o.id = asked.operation),
                          (SELECT false FROM malote.lane l WHERE l.consumer = $1 AND l.topic = asked.topic AND l.key = asked.key),
                          true) END
   AND (asked.saga IS NULL OR asked.origin = (SELECT s.origin FROM malote.saga s WHERE s.id = asked.saga))

-- name: list_failed_attempts
-- How the attempts at the parked messages $1 went.
SELECT consumer, what, history FROM malote.parked WHERE what = ANY($1)

-- name: list_handled
-- What consumers did with the events $1. The key of the table begins with the consumer, so each is looked up separately.
WITH RECURSIVE consumers (name) AS (
    (SELECT consumer FROM malote.inbox ORDER BY consumer LIMIT 1)
    UNION ALL
    SELECT (SELECT i.consumer FROM malote.inbox i WHERE i.consumer > c.name ORDER BY i.consumer LIMIT 1)
      FROM consumers c WHERE c.name IS NOT NULL)
SELECT i.* FROM (
    -- an event may have a second row for release 0.1.0, which is always done
    SELECT DISTINCT ON (i.consumer, i.event_id, i.source) i.consumer, i.event_id, i.source, i.state, i.at
      FROM consumers c JOIN malote.inbox i ON i.consumer = c.name AND i.event_id = ANY($1)
     ORDER BY i.consumer, i.event_id, i.source, i.state = 'done', i.day) i
 ORDER BY i.at

-- name: mark_inbox
-- Says of events what became of them, and when: how long a row is kept counts from there. `asked`: as in `pin_lanes`.
UPDATE malote.inbox i
   SET state = $4, at = malote.clock()
  FROM (SELECT $1 AS consumer, unnest($2::uuid[]) AS event_id, unnest($3::date[]) AS day
        LIMIT (SELECT cardinality($2))) AS asked
 WHERE i.consumer = asked.consumer AND i.event_id = asked.event_id AND i.day = asked.day

-- name: renew_inbox
-- Restarts the retention of inbox rows. A locked row is left to the transaction that holds it. A parked one is kept
-- anyway, and its time is part of a sidecar's token.
-- `asked`: as in `pin_lanes`.
WITH free AS (
    SELECT i.consumer, i.event_id, i.day
      FROM (SELECT $1 AS consumer, unnest($2::uuid[]) AS event_id, unnest($3::date[]) AS day
            LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.inbox i USING (consumer, event_id, day)
     WHERE i.state <> 'parked'
       FOR NO KEY UPDATE OF i SKIP LOCKED
)
UPDATE malote.inbox i SET at = coalesce(
       -- an unfinished rebuild must still recognise the row as older than itself
       (SELECT min(s.at) FROM malote.consumer_seek s JOIN malote.consumer_offset o USING (consumer, topic, "partition")
         WHERE s.consumer = i.consumer AND s.projection IS NOT NULL AND o.next_offset < s.until AND s.at >= i.at),
       malote.clock())
  FROM free WHERE i.consumer = free.consumer AND i.event_id = free.event_id AND i.day = free.day

-- name: save_failed_attempts
-- Keeps how attempts failed at messages that consumer $1 has handled in the end. $2: what; $3: key; $4: history.
INSERT INTO malote.recovered (consumer, what, key, history)
SELECT $1, each.what, each.key, each.history FROM unnest($2::text[], $3::text[], $4::text[]) AS each (what, key, history)
ON CONFLICT (what, consumer) DO UPDATE SET history = excluded.history, at = excluded.at
