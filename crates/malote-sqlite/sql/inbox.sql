-- The inbox.

-- name: admit_events
-- Remembers that a consumer handles these events; returns those that are new. The conflict is named:
-- only the inbox's own key means that an event is known, any other constraint is an error. With each comes whether all
-- lanes are free, which is so nearly always, and spares the look at them.
-- $1: consumer; $2: [[event id, day, source], …]. `WHERE true` keeps ON CONFLICT apart from a join's ON.
INSERT INTO malote_inbox (consumer, event_id, day, at, source)
SELECT $1, each.value ->> 0, each.value ->> 1, (SELECT now FROM malote_clock), each.value ->> 2
  FROM json_each($2) AS each WHERE true
    ON CONFLICT (consumer, event_id, day) DO NOTHING
RETURNING event_id, day, NOT EXISTS (SELECT 1 FROM malote_lane) AS free

-- name: admit_one_event
-- What `admit_events` does, for one event: half the work without its JSON. $1: consumer; $2: event id; $3: day; $4: source.
INSERT INTO malote_inbox (consumer, event_id, day, at, source)
VALUES ($1, $2, $3, (SELECT now FROM malote_clock), $4)
    ON CONFLICT (consumer, event_id, day) DO NOTHING
RETURNING event_id, day, NOT EXISTS (SELECT 1 FROM malote_lane) AS free

-- name: list_failed_attempts
-- How the attempts at the parked messages $1 [what, …] went.
SELECT consumer, what, history FROM malote_parked WHERE what IN (SELECT value FROM json_each($1))

-- name: list_handled
-- What consumers did with the events $1 [id, …]. The key of the table begins with the consumer, so each is looked up separately.
WITH RECURSIVE consumers (name) AS (
    SELECT min(consumer) FROM malote_inbox
    UNION ALL SELECT (SELECT min(consumer) FROM malote_inbox WHERE consumer > name) FROM consumers WHERE name IS NOT NULL)
SELECT i.consumer, i.event_id, i.source, i.state, i.at FROM consumers
 CROSS JOIN json_each($1) AS each CROSS JOIN malote_inbox AS i ON i.consumer = name AND i.event_id = each.value
 ORDER BY i.at

-- name: mark_inbox
-- Says in the inbox what became of events, and when: how long a row is kept counts from there.
-- $1: consumer; $2: [[event id, day], …]; $3: state.
UPDATE malote_inbox SET state = $3, at = (SELECT now FROM malote_clock)
 WHERE consumer = $1 AND (event_id, day) IN (SELECT each.value ->> 0, each.value ->> 1 FROM json_each($2) AS each)

-- name: renew_inbox
-- Keeps rows of the inbox as long as if they had been written now. $1: consumer; $2: [[event id, day], …].
UPDATE malote_inbox AS i SET at = coalesce(
       -- an unfinished rebuild must still recognise the row as older than itself
       (SELECT min(s.at) FROM malote_consumer_seek s JOIN malote_consumer_offset o USING (consumer, topic, "partition")
         WHERE s.consumer = i.consumer AND s.projection IS NOT NULL AND o.next_offset < s.until AND s.at >= i.at),
       (SELECT now FROM malote_clock))
 WHERE consumer = $1 AND (event_id, day) IN (SELECT each.value ->> 0, each.value ->> 1 FROM json_each($2) AS each)

-- name: save_failed_attempts
-- Keeps how attempts failed at messages that a consumer has handled in the end. $1: consumer; $2: [[what, key, history], …].
INSERT INTO malote_recovered (consumer, what, key, history, at)
SELECT $1, value ->> 0, value ->> 1, value ->> 2, (SELECT now FROM malote_clock) FROM json_each($2) WHERE true
ON CONFLICT (what, consumer) DO UPDATE SET history = excluded.history, at = excluded.at
