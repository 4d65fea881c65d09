-- Parked messages, their lanes, and the retry budget.

-- name: claim_due_lanes
-- Lanes whose head is due, the longest overdue first, so that those which always fail cannot keep fresh
-- ones waiting. $1: consumer; $2: at most so many.
SELECT l.topic, l.key, coalesce(p.attempts, 0) AS attempts, coalesce(p.begun, 0) AS begun
  FROM malote_lane AS l
  LEFT JOIN malote_parked AS p ON p.n = (
       SELECT n FROM malote_parked WHERE consumer = l.consumer AND topic = l.topic AND key = l.key ORDER BY n LIMIT 1)
 WHERE l.consumer = +$1 AND l.due_at <= (SELECT now FROM malote_clock)
 ORDER BY l.due_at, l.topic, l.key LIMIT +$2

-- name: claim_lanes
-- Claims lanes: whoever claimed them before can change nothing from here on.
-- $1 consumer, $2 [[topic, key], …], $3 milliseconds.
UPDATE malote_lane SET epoch = random(), due_at = (SELECT now FROM malote_clock) + $3
 WHERE consumer = $1 AND (topic, key) IN (SELECT value ->> 0, value ->> 1 FROM json_each($2))

-- name: claim_limited_lanes
-- At most $3 unclaimed lanes of consumer $1 whose head waits for the limits of type $2, the oldest first.
SELECT n, topic, key, attempts, begun FROM malote_parked AS s
 WHERE s.consumer = +$1 AND s.type = +$2 AND s.class = 'limited' AND s.begun = 0
   AND s.n = (SELECT n FROM malote_parked WHERE consumer = s.consumer AND topic = s.topic AND key = s.key ORDER BY n LIMIT 1)
   AND NOT (SELECT held FROM malote_lane WHERE consumer = s.consumer AND topic = s.topic AND key = s.key)
 ORDER BY s.n LIMIT +$3

-- name: claim_messages
-- Counts that a run of the first messages of lanes begins, and reads them. What ends a run sets the count back.
-- A first one that was tried before, or of which a run has begun and not ended, only where the lane says so; of several,
-- only those that have not been tried, nor begun, and of $4 bytes together. What waited for a handler waits no more, and has not failed while it did.
-- The time limit also restarts after a suspension or a limit, and before the first failure.
-- $1 consumer, $2 [[topic, key, at most so many, tried may be, begun may be], …], $3 the most of all.
UPDATE malote_parked
   SET class = nullif(class, 'unhandled'), begun = begun + 1,
       first_at = CASE WHEN class IN ('unhandled', 'suspended', 'limited') OR (attempts, history) = (0, '[]') THEN NULL ELSE first_at END
 WHERE n IN (
    SELECT n FROM (
        SELECT n, attempts, begun, lane, row_number() OVER line AS place, max(attempts + begun) OVER line AS tried,
               sum(bytes) OVER line AS bytes
          FROM (SELECT p.n, p.attempts, p.begun, coalesce(length(p.record_payload), 0) AS bytes, each.value AS lane
                  FROM json_each($2) AS each CROSS JOIN malote_parked AS p
                 WHERE p.n IN (SELECT q.n FROM malote_parked AS q
                                WHERE q.consumer = +$1 AND q.topic = each.value ->> 0 AND q.key = each.value ->> 1
                                ORDER BY q.n LIMIT +$3))
        WINDOW line AS (PARTITION BY lane ORDER BY n))
     WHERE CASE place WHEN 1 THEN (attempts = 0 OR lane ->> 3) AND (begun = 0 OR lane ->> 4)
                      ELSE place <= lane ->> 2 AND tried = 0 AND bytes <= $4 END)
RETURNING n, topic, key,
          (SELECT epoch FROM malote_lane AS l
            WHERE l.consumer = +$1 AND l.topic = malote_parked.topic AND l.key = malote_parked.key) AS epoch, what, event_id, day, attempts + 1 AS attempts, begun,
          max((SELECT now FROM malote_clock) - first_at, 0) AS age, history, record_key, record_headers, record_payload

-- name: claim_suspended_lanes
-- At most $3 unclaimed lanes of consumer $1 whose head is a suspended message of type $2: from position $4 on (0 is the oldest, 1
-- the newest), or, if $4 is null, the newest that have had no attempt.
WITH suspended AS NOT MATERIALIZED (
    SELECT n, consumer, topic, key, attempts, begun, history FROM malote_parked
     WHERE consumer = +$1 AND type = +$2 AND class = 'suspended'
), head AS NOT MATERIALIZED (
    SELECT * FROM suspended AS s
     WHERE s.begun = 0
       AND s.n = (SELECT n FROM malote_parked WHERE consumer = s.consumer AND topic = s.topic AND key = s.key ORDER BY n LIMIT 1)
       AND NOT (SELECT held FROM malote_lane WHERE consumer = s.consumer AND topic = s.topic AND key = s.key)
), extent (oldest, newest) AS (
    SELECT (SELECT min(n) FROM suspended), (SELECT max(n) FROM suspended)
)
SELECT * FROM (SELECT * FROM head WHERE $4 IS NULL AND history = '[]' ORDER BY n DESC LIMIT +$3)
UNION ALL
SELECT * FROM (SELECT * FROM head WHERE n >= (SELECT oldest + CAST((newest - oldest) * $4 AS INTEGER) FROM extent)
                ORDER BY n LIMIT +$3)

-- name: claim_unhandled_lanes
-- Lanes whose head waits for a process that handles its type, and that are not claimed.
-- $1 consumer, $2 the types, $3 at most so many.
SELECT p.topic, p.key, p.attempts, p.begun
  FROM json_each($2) AS each
 CROSS JOIN malote_parked AS p ON p.n IN (
       SELECT n FROM malote_parked
        WHERE consumer = +$1 AND class = 'unhandled' AND type = each.value ORDER BY n LIMIT +$3)
 CROSS JOIN malote_lane AS l ON l.consumer = p.consumer AND l.topic = p.topic AND l.key = p.key
 WHERE NOT l.held AND p.n = (
       SELECT n FROM malote_parked WHERE consumer = l.consumer AND topic = l.topic AND key = l.key ORDER BY n LIMIT 1)
 ORDER BY p.n LIMIT +$3

-- name: count_claimed_lanes
-- How many of these lanes are still claimed by whoever tried them.
-- $1 consumer, $2 [[topic, key, epoch], …].
SELECT count(*) FROM json_each($2) AS each
 CROSS JOIN malote_lane AS l ON l.consumer = +$1 AND l.topic = each.value ->> 0 AND l.key = each.value ->> 1
                            AND l.epoch = each.value ->> 2

-- name: create_parking_lanes
-- Makes lanes for messages that are to be parked. One that has nothing parked becomes due with the first
-- of them; one that has a head already, or is held, stays as it is: what comes goes behind.
-- $1: consumer; $2: [{"topic", "key", "wait": milliseconds}, …], in order.
INSERT INTO malote_lane AS l (consumer, topic, key, due_at)
SELECT $1, each.value ->> 'topic', each.value ->> 'key', (SELECT now FROM malote_clock) + (each.value ->> 'wait')
  FROM json_each($2) AS each WHERE true ORDER BY each.key
    ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at
 WHERE l.due_at IS NULL AND NOT l.held

-- name: end_backoffs
-- Among the next $3 lanes of consumer $1, makes those due whose head is a failed message of type $2. Its symptom tells it from a
-- deferred one.
UPDATE malote_lane AS l SET due_at = (SELECT now FROM malote_clock)
 WHERE NOT held AND (consumer, topic, key) IN (
    SELECT consumer, topic, key FROM malote_lane WHERE consumer = +$1 AND due_at > (SELECT now FROM malote_clock) ORDER BY due_at LIMIT +$3)
   AND (SELECT p.type = $2 AND p.begun = 0 AND p.class NOT IN ('suspended', 'limited', 'unhandled')
               AND (instr(p.history, '"symptom":"error"') OR instr(p.history, '"symptom":"slow"'))
          FROM malote_parked AS p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1)

-- name: end_deferrals
-- Makes lanes due if their head is unclaimed, and its error contains one of the texts $3. $1 consumer, $2 [[topic, key], …].
UPDATE malote_lane AS l SET due_at = min(due_at, (SELECT now FROM malote_clock))
 WHERE consumer = $1 AND (topic, key) IN (SELECT value ->> 0, value ->> 1 FROM json_each($2)) AND due_at IS NOT NULL AND NOT held
   AND (SELECT p.begun = 0 AND EXISTS (SELECT 1 FROM json_each($3) WHERE instr(p.error, value))
          FROM malote_parked AS p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1)

-- name: end_lanes
-- Lanes of which nothing is parked, held or dead are free again. $1 consumer, $2 [[topic, key, …], …].
DELETE FROM malote_lane
 WHERE consumer = $1 AND (topic, key) IN (SELECT value ->> 0, value ->> 1 FROM json_each($2))
   AND due_at IS NULL AND NOT held AND dead <= 0

-- name: hold_lane
-- Holds a lane until an operator decides about its dead letter. Any claim on it ends. $1 consumer, $2 topic, $3 key.
UPDATE malote_lane SET held = 1, due_at = NULL, epoch = 0 WHERE consumer = $1 AND topic = $2 AND key = $3

-- name: list_holds
-- The holds that apply to service $1, as JSON. Apart from `load_identity`, which also runs on the schema of 0.4.0.
SELECT json_group_array(json_object('transport', transport_id, 'rival', held_by, 'is_copy', json(iif(is_copy, 'true', 'false'))))
  FROM malote_registration WHERE held_by IS NOT NULL AND (is_copy OR service = +$1)

-- name: list_parked
-- Parked messages, lane by lane, after message $14 of the lane ($11, $12, $13). $1 to $10: see `Operator::filtered`.
SELECT p.n, p.consumer, p.topic, p.key, p.what, p.type, p.attempts, p.parked_at, l.held, p.class, p.error,
       CASE WHEN p.n = (SELECT n FROM malote_parked AS h WHERE h.consumer = p.consumer AND h.topic = p.topic
                           AND h.key = p.key ORDER BY n LIMIT 1) THEN l.due_at END AS due_at
  FROM malote_parked AS p
  JOIN malote_lane AS l ON l.consumer = p.consumer AND l.topic = p.topic AND l.key = p.key
 WHERE ($1 IS NULL OR p.n IN (SELECT value FROM json_each($1)))
   AND ($2 IS NULL OR $2 IN (p.consumer, 'consumer ' || p.consumer))
   AND ($3 IS NULL OR p.type = $3)
   AND ($4 IS NULL OR p.topic = $4)
   AND ($5 IS NULL OR p.key IN (SELECT value FROM json_each($5))
        OR json_array_length($5) > 1 AND substr(p.key, -44) GLOB ' (saga *)'
           AND (substr(p.key, 1, length(p.key) - 44) IN (SELECT value FROM json_each($5))
                OR substr(p.key, -37, 36) IN (SELECT value FROM json_each($5))))
   AND ($6 IS NULL OR p.class = $6)
   AND ($7 IS NULL OR p.event_id = $7 OR substr(p.what, 1, length($7) + 6) = $7 || ' from '
        OR EXISTS (SELECT 1 FROM json_each(p.record_headers) AS header
                    WHERE header.value ->> 0 = 'ce_correlationid' AND header.value ->> 1 = lower(hex($7))))
   AND ($8 IS NULL OR p.parked_at >= $8)
   AND ($9 IS NULL OR p.parked_at < $9)
   AND (p.consumer, p.topic, p.key, p.n) > (+$11, +$12, +$13, +$14)
 ORDER BY p.consumer, p.topic, p.key, p.n LIMIT +$10

-- name: list_parked_records
-- A page of parked messages: at most $2, after the number $1.
SELECT n, 'consumer ' || consumer AS "by", what, topic, record_key, record_headers, record_payload
  FROM malote_parked WHERE n > $1 ORDER BY n LIMIT +$2

-- name: list_suspended
-- The types that have suspended messages, each counted up to $1. Types are found as in `list_unhandled`.
WITH RECURSIVE suspended (consumer, type) AS (
    SELECT * FROM (SELECT consumer, type FROM malote_parked WHERE class = 'suspended' ORDER BY consumer, type LIMIT 1)
    UNION ALL
    SELECT p.consumer, p.type
      FROM suspended AS s
      JOIN malote_parked AS p ON p.n = (
           SELECT n FROM malote_parked WHERE class = 'suspended' AND (consumer, type) > (s.consumer, s.type)
            ORDER BY consumer, type LIMIT 1)
), message AS NOT MATERIALIZED (
    SELECT consumer, type, n, parked_at, error FROM malote_parked WHERE class = 'suspended'
)
SELECT s.consumer, s.type,
       (SELECT count(*) FROM (SELECT 1 FROM message AS m WHERE m.consumer = s.consumer AND m.type = s.type LIMIT +$1)) AS keys,
       (SELECT (SELECT now FROM malote_clock) - m.parked_at FROM message AS m
         WHERE m.consumer = s.consumer AND m.type = s.type ORDER BY m.n LIMIT 1) AS age,
       (SELECT m.error FROM message AS m WHERE m.consumer = s.consumer AND m.type = s.type ORDER BY m.n DESC LIMIT 1) AS cause
  FROM suspended AS s

-- name: load_lanes
-- Which of these lanes are not free. $1: consumer; $2: [[topic, key], …].
SELECT l.topic, l.key, l.held OR l.due_at IS NOT NULL AS busy, l.dead > 0 AS passing
  FROM json_each($2) AS each
 CROSS JOIN malote_lane AS l ON l.consumer = +$1 AND l.topic = each.value ->> 0 AND l.key = each.value ->> 1

-- name: next_due_lane
-- In how many milliseconds a lane of a consumer is due; below zero when it is late. $1: consumer.
SELECT min(due_at) - (SELECT now FROM malote_clock) FROM malote_lane WHERE consumer = +$1 AND due_at IS NOT NULL

-- name: park_messages
-- Parks messages at the end of their lanes, in the order of the array. The same one again is the same row.
-- $1: consumer; $2: [{"topic", "key", "what", …}, …]; places of bytes in $3 are counted from 1.
-- $3: record keys and payloads one after the other; they travel beside the JSON so that they stay as they are.
-- A part of no bytes is NULL to substr.
INSERT INTO malote_parked (consumer, topic, key, what, event_id, day, type, attempts, first_at, parked_at,
                           class, error, history, record_key, record_headers, record_payload)
SELECT $1, v ->> 'topic', v ->> 'key', v ->> 'what', v ->> 'event_id', v ->> 'day', v ->> 'type',
       v ->> 'attempts', CASE WHEN v ->> 'class' IS NOT NULL THEN now END, now, v ->> 'class', v ->> 'error',
       v ->> 'history', CASE WHEN v ->> 'key_at' IS NOT NULL THEN coalesce(substr($3, v ->> 'key_at', v ->> 'key_length'), x'') END,
       v ->> 'headers', CASE WHEN v ->> 'at' IS NOT NULL THEN coalesce(substr($3, v ->> 'at', v ->> 'length'), x'') END
  FROM (SELECT each.key AS i, each.value AS v, (SELECT now FROM malote_clock) AS now FROM json_each($2) AS each)
 WHERE true ORDER BY i
    ON CONFLICT (consumer, what) DO NOTHING

-- name: postpone_retries
-- Keeps heads for another attempt. What this process has no handler for was not run: what it was suspected of, it still
-- is. $1 [[n, attempts, class, error, history], …].
UPDATE malote_parked AS p
   SET attempts = head.value ->> 1, begun = CASE head.value ->> 2 WHEN 'unhandled' THEN max(begun - 1, 0) ELSE 0 END,
       class = head.value ->> 2, error = head.value ->> 3,
       history = head.value ->> 4, first_at = coalesce(p.first_at, (SELECT now FROM malote_clock))
  FROM json_each($1) AS head
 WHERE p.n = head.value ->> 0

-- name: refill_retry_budget
-- How many second and later attempts a consumer may make now, all of its processes together: the bucket
-- fills with time, by one clock. $1 consumer, $2 a second, $3 what it holds.
INSERT INTO malote_budget AS b (consumer, tokens, at) VALUES ($1, $3, (SELECT now FROM malote_clock))
    ON CONFLICT (consumer) DO UPDATE
   SET tokens = min($3, b.tokens + max(excluded.at - b.at, 0) * $2 / 1000.0), at = excluded.at
RETURNING tokens

-- name: remove_holds
-- Removes the holds that apply to service $1 on transport $2, where it is active.
UPDATE malote_registration SET held_by = NULL, is_copy = NULL WHERE transport_id = $2 AND held_by IS NOT NULL AND (is_copy OR service = $1)

-- name: remove_parked
-- Takes messages out of their lanes. $1 [n, …].
DELETE FROM malote_parked WHERE n IN (SELECT value FROM json_each($1))

-- name: renew_claims
-- Extends claims. A claim keeps its epoch when it ends, so the head's open run shows that it has not ended.
-- $1 consumer, $2 [[topic, key, epoch], …], $3 milliseconds.
UPDATE malote_lane AS l SET due_at = (SELECT now FROM malote_clock) + $3
 WHERE consumer = +$1 AND (topic, key, epoch) IN (SELECT value ->> 0, value ->> 1, value ->> 2 FROM json_each($2))
   AND +due_at IS NOT NULL
   AND (SELECT begun FROM malote_parked WHERE consumer = l.consumer AND topic = l.topic AND key = l.key ORDER BY n LIMIT 1) > 0

-- name: retry_now
-- Makes the lanes $1 due now, unless they are held or claimed. One whose process crashed waits until its claim ends.
UPDATE malote_lane AS l SET due_at = min(due_at, (SELECT now FROM malote_clock))
 WHERE due_at IS NOT NULL AND NOT held AND (consumer, topic, key) IN (
    SELECT value ->> 'consumer', value ->> 'topic', value ->> 'key' FROM json_each($1))
   AND NOT EXISTS (SELECT 1 FROM malote_parked AS p
                    WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key AND p.begun > 0)

-- name: save_hold
-- Records a confirmed conflict of service $1 on transport $2.
UPDATE malote_registration SET held_by = $3, is_copy = $4 WHERE service = $1 AND transport_id = $2

-- name: set_lanes_due
-- When lanes may be tried again, or their claims end, from now; without a time at once if something of them is parked,
-- and else never. They are all there: this is no UPDATE because that would look at all lanes for each of these.
-- $1 consumer, $2 [[topic, key, milliseconds], …].
INSERT INTO malote_lane (consumer, topic, key, due_at)
SELECT $1, each.value ->> 0, each.value ->> 1,
       (SELECT now + coalesce(each.value ->> 2, 0) FROM malote_clock
         WHERE each.value ->> 2 IS NOT NULL
            OR EXISTS (SELECT 1 FROM malote_parked AS p
                        WHERE p.consumer = $1 AND p.topic = each.value ->> 0 AND p.key = each.value ->> 1))
  FROM json_each($2) AS each WHERE true
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at

-- name: spend_retry_budget
-- Takes from the bucket. $1 consumer, $2 how many.
UPDATE malote_budget SET tokens = tokens - $2 WHERE consumer = $1
