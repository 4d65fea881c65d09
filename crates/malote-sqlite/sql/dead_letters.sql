-- Dead letters, their redrive, and the lanes that they hold.

-- name: check_letter_lanes
-- For each of the dead letters $1: how many messages its lane has handled, less the redriven ones that precede it; whether
-- a newer message is being handled; whether it would be the head; whether it is parked already; and whether its topic is in a rebuild.
-- Also the preceding dead letter of its lane, and an older one that has failed again with an id above $2.
SELECT d.id,
       coalesce(l.passed, 0) - CASE WHEN l.redriven_n < coalesce(d.n, d.id - 4611686018427387904)
           THEN max(0, l.redriven_to - max(l.redriven_from, d.passed_before)) ELSE 0 END AS passed,
       coalesce((SELECT p.begun > 0 AND l.due_at > (SELECT now FROM malote_clock) FROM malote_parked AS p
                  WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key
                    AND p.n > coalesce(d.n, d.id - 4611686018427387904) ORDER BY p.n LIMIT 1), 0) AS under_way,
       coalesce((SELECT p.n > coalesce(d.n, d.id - 4611686018427387904) FROM malote_parked AS p
                  WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1), 1) AS next,
       EXISTS (SELECT 1 FROM malote_parked AS p WHERE p.consumer = a.value ->> 'consumer' AND p.what = d.what) AS is_parked,
       (a.value ->> 'consumer', a.value ->> 'topic')
                             IN (SELECT consumer, topic FROM malote_consumer_seek s
                                   JOIN malote_consumer_offset o USING (consumer, topic, "partition")
                                  WHERE s.projection IS NOT NULL AND o.next_offset < s.until) AS is_rebuilding,
       (SELECT o.id FROM malote_dead AS o
         WHERE o.key = d.key AND +o.by = d.by AND o.topic = d.topic
           AND coalesce(o.n, o.id - 4611686018427387904) < coalesce(d.n, d.id - 4611686018427387904)
         ORDER BY coalesce(o.n, o.id - 4611686018427387904) DESC LIMIT 1) AS previous,
       (SELECT o.id FROM malote_dead AS o
         WHERE o.key = d.key AND +o.by = d.by AND o.topic = d.topic
           AND o.n < coalesce(d.n, d.id - 4611686018427387904) AND -o.id < -$2 ORDER BY -o.id DESC LIMIT 1) AS failed_again
  FROM json_each($1) AS a
 CROSS JOIN malote_dead AS d ON d.id = a.value ->> 'id'
  LEFT JOIN malote_lane AS l ON l.consumer = a.value ->> 'consumer' AND l.topic = a.value ->> 'topic' AND l.key = a.value ->> 'key'

-- name: create_letter_lanes
-- Creates the missing lanes of the dead letters $1.
INSERT INTO malote_lane (consumer, topic, key)
SELECT value ->> 'consumer', value ->> 'topic', value ->> 'key' FROM json_each($1) WHERE true
ON CONFLICT DO NOTHING

-- name: decrement_lane_dead
-- A lane has one dead letter less. $1 consumer, $2 topic, $3 key.
UPDATE malote_lane SET dead = max(dead - 1, 0) WHERE consumer = $1 AND topic = $2 AND key = $3

-- name: end_letter_lanes
-- Removes those of the locked lanes $1 that have no state left.
DELETE FROM malote_lane
 WHERE (consumer, topic, key) IN (SELECT value ->> 'consumer', value ->> 'topic', value ->> 'key' FROM json_each($1))
   AND dead <= 0 AND NOT held AND due_at IS NULL

-- name: find_dead_letter
-- Whether this was set aside before. $1 by, $2 what.
SELECT id FROM malote_dead WHERE by = $1 AND what = $2

-- name: increment_lane_dead
-- Counts a dead letter of a lane. $1 consumer, $2 topic, $3 key.
INSERT INTO malote_lane AS l (consumer, topic, key, dead) VALUES ($1, $2, $3, 1)
    ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = l.dead + 1

-- name: insert_dead_letter
-- Sets something aside. The same thing again is the same row, with what is known now. $1-$15 as the
-- columns; $16: when it failed first by its history, which another
-- clock has written, and which is not in the future; $17 to $19: the record; $20: its
-- consumer, where it has a lane; $21: whether the lane is held because of it.
INSERT INTO malote_dead (by, what, event_id, day, type, topic, key, "partition", "offset", class, reason, attempts,
                         history, correlation_id, trace, first_at, last_at, record_key, record_headers,
                         record_payload, passed_before, holds_key)
SELECT $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15,
       min(coalesce($16, now), now), now, $17, $18, $19,
       coalesce((SELECT passed FROM malote_lane WHERE consumer = $20 AND topic = $6 AND key = $7), 0), $21
  FROM malote_clock WHERE true
    ON CONFLICT (by, what) DO UPDATE
   SET class = excluded.class, reason = excluded.reason, attempts = excluded.attempts, history = excluded.history,
       last_at = excluded.last_at, holds_key = holds_key OR excluded.holds_key

-- name: list_dead
-- Dead letters with an id above $11, without their records. $1 to $10: see `Operator::filtered`.
-- `newer`: as in `check_letter_lanes`.
SELECT d.id, d.by, d.what, d.type, d.topic, d.key, d."partition", d."offset", d.class, d.reason, d.attempts,
       d.history, d.correlation_id, d.trace, d.first_at, d.last_at, d.holds_key,
       max(0, coalesce(l.passed, 0) - d.passed_before - CASE WHEN l.redriven_n < coalesce(d.n, d.id - 4611686018427387904)
           THEN max(0, l.redriven_to - max(l.redriven_from, d.passed_before)) ELSE 0 END) AS newer,
       length(d.record_payload) AS payload_bytes
  FROM malote_dead AS d
  LEFT JOIN malote_lane AS l
    ON d.by LIKE 'consumer %' AND l.consumer = substr(d.by, 10) AND l.topic = d.topic AND l.key = d.key
 WHERE d.id > $11
   AND ($1 IS NULL OR d.id IN (SELECT value FROM json_each($1)))
   AND ($2 IS NULL OR d.by = $2)
   AND ($3 IS NULL OR d.type = $3)
   AND ($4 IS NULL OR d.topic = $4)
   AND ($5 IS NULL OR d.id IN (
        SELECT id FROM malote_dead WHERE key IN (SELECT value FROM json_each($5))
        UNION ALL
        SELECT id FROM malote_dead
         WHERE json_array_length($5) > 1 AND substr(key, -44) GLOB ' (saga *)'
           AND (substr(key, 1, length(key) - 44) IN (SELECT value FROM json_each($5))
                OR substr(key, -37, 36) IN (SELECT value FROM json_each($5)))))
   AND ($6 IS NULL OR d.class = $6)
   AND ($7 IS NULL OR d.event_id = $7 OR d.correlation_id = $7 OR substr(d.what, 1, length($7) + 6) = $7 || ' from ')
   AND ($8 IS NULL OR d.last_at >= $8)
   AND ($9 IS NULL OR d.last_at < $9)
 ORDER BY d.id ASC LIMIT +$10

-- name: list_dead_records
-- A page of dead letters: at most $2, after the id $1.
SELECT id AS n, "by", what, topic, record_key, record_headers, record_payload
  FROM malote_dead WHERE id > $1 ORDER BY id LIMIT +$2

-- name: list_lane_letters
-- The dead letters of lanes. A lane counts its own, so most calls read none. $1 consumer, $2 [[topic, key], …].
SELECT d.id AS n, d.by, d.what, d.topic, d.record_key, d.record_headers, d.record_payload
  FROM json_each($2) AS each
 CROSS JOIN malote_lane AS l ON l.consumer = +$1 AND l.topic = each.value ->> 0 AND l.key = each.value ->> 1 AND l.dead > 0
 CROSS JOIN malote_dead AS d ON d.id IN (
       SELECT id FROM malote_dead WHERE +by = 'consumer ' || l.consumer AND topic = l.topic AND key = l.key LIMIT 100)

-- name: list_letter_followers
-- At most $3 dead letters, by position, that share a lane with the dead letters $1. Only lanes with at most $2 dead
-- letters and, unless $4, a newer parked message. No lanes in which one has failed again with an id above $5.
SELECT d.id
  FROM (SELECT DISTINCT by, topic, key FROM malote_dead WHERE id IN (SELECT value FROM json_each($1)) AND +by LIKE 'consumer %') AS a
 CROSS JOIN malote_lane AS l ON l.consumer = substr(a.by, 10) AND l.topic = a.topic AND l.key = a.key
 CROSS JOIN malote_dead AS d ON d.key = l.key AND +d.by = a.by AND d.topic = l.topic
 WHERE l.dead BETWEEN 2 AND +$2
   AND ($4 OR (SELECT max(p.n) FROM malote_parked AS p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key) > 0)
   AND (SELECT o.id FROM malote_dead AS o
         WHERE o.key = a.key AND +o.by = a.by AND o.topic = a.topic
           AND o.n IS NOT NULL AND -o.id < -$5 ORDER BY -o.id DESC LIMIT 1) IS NULL
 ORDER BY coalesce(d.n, d.id - 4611686018427387904) LIMIT +$3

-- name: list_recovered
-- How attempts failed at the messages $1 [what, …] that were handled in the end, or discarded.
SELECT consumer, what, history FROM malote_recovered WHERE what IN (SELECT value FROM json_each($1))

-- name: list_retryable
-- The heads of the lanes after ($11, $12, $13) that `retry_now` would make due. $1 to $10: see `Operator::filtered`.
SELECT p.consumer, p.topic, p.key, p.what, p.type, p.attempts, p.parked_at, p.class, p.error, l.held, l.due_at
  FROM malote_lane AS l
 CROSS JOIN malote_parked AS p ON p.n = (
       SELECT n FROM malote_parked AS h WHERE h.consumer = l.consumer AND h.topic = l.topic AND h.key = l.key ORDER BY n LIMIT 1)
 WHERE (l.consumer, l.topic, l.key) > (+$11, +$12, +$13) AND +l.due_at IS NOT NULL AND NOT l.held
   AND ($1 IS NULL OR p.n IN (SELECT value FROM json_each($1)))
   AND ($2 IS NULL OR $2 IN (p.consumer, 'consumer ' || p.consumer))
   AND ($3 IS NULL OR p.type = $3)
   AND ($4 IS NULL OR p.topic = $4)
   AND ($5 IS NULL OR l.key IN (SELECT value FROM json_each($5))
        OR json_array_length($5) > 1 AND substr(l.key, -44) GLOB ' (saga *)'
           AND (substr(l.key, 1, length(l.key) - 44) IN (SELECT value FROM json_each($5))
                OR substr(l.key, -37, 36) IN (SELECT value FROM json_each($5))))
   AND ($6 IS NULL OR p.class = $6)
   AND ($7 IS NULL OR p.event_id = $7 OR substr(p.what, 1, length($7) + 6) = $7 || ' from '
        OR EXISTS (SELECT 1 FROM json_each(p.record_headers) AS header
                    WHERE header.value ->> 0 = 'ce_correlationid' AND header.value ->> 1 = lower(hex($7))))
   AND ($8 IS NULL OR p.parked_at >= $8)
   AND ($9 IS NULL OR p.parked_at < $9)
   AND NOT EXISTS (SELECT 1 FROM malote_parked AS b WHERE b.consumer = l.consumer AND b.topic = l.topic AND b.key = l.key AND b.begun > 0)
 ORDER BY l.consumer, l.topic, l.key LIMIT +$10

-- name: load_dead_letter
-- A dead letter with its record, and what time it is. Its place among the parked is in front of all that was ever parked,
-- behind the letters of its key that were given up before it: in the order of their numbers. $1: id.
SELECT *, coalesce(n, id - 4611686018427387904) AS place, (SELECT now FROM malote_clock) AS now
  FROM malote_dead WHERE id = $1

-- name: load_dead_letters
-- The dead letters $1 with their records, by position. `place` is negative, so it precedes all other parked messages.
SELECT *, coalesce(n, id - 4611686018427387904) AS place, (SELECT now FROM malote_clock) AS now
  FROM malote_dead WHERE id IN (SELECT value FROM json_each($1)) ORDER BY place

-- name: mark_letter_inbox
-- Sets the inbox rows of the dead letters $1 to state $2. A row may be missing after a restore.
INSERT INTO malote_inbox (consumer, event_id, day, state, at)
SELECT value ->> 'consumer', value ->> 'event_id', value ->> 'day', $2, (SELECT now FROM malote_clock) FROM json_each($1)
 WHERE value ->> 'event_id' IS NOT NULL
ON CONFLICT (consumer, event_id, day) DO UPDATE SET state = excluded.state, at = excluded.at

-- name: measure_dead_letters
-- The record sizes of the dead letters $1, lane by lane and by position. Reads no payload.
SELECT d.id, coalesce(length(d.record_payload), 0) + coalesce(length(d.record_key), 0) + length(d.record_headers) AS bytes,
       min(coalesce(d.n, d.id - 4611686018427387904)) OVER (PARTITION BY d.by, d.topic, d.key) AS lane
  FROM malote_dead AS d WHERE d.id IN (SELECT value FROM json_each($1)) ORDER BY lane, coalesce(d.n, d.id - 4611686018427387904)

-- name: merge_repeats
-- Removes the waiting repeats of a saga's operation from lanes. $1 consumer, $2 [[topic, key], …].
-- Another origin or other content is no repeat, and the participant must refuse it.
DELETE FROM malote_parked
 WHERE attempts = 0 AND begun = 0 AND class IS NULL AND n IN (
    SELECT n FROM (
        SELECT n, row_number() OVER (PARTITION BY topic, key, type, operation, origin, record_payload ORDER BY n) AS number
          FROM (SELECT p.n, p.topic, p.key, p.type, p.record_payload,
                       (SELECT value ->> 1 FROM json_each(p.record_headers) WHERE value ->> 0 = 'ce_malotesagaorigin') AS origin,
                       (SELECT value ->> 1 FROM json_each(p.record_headers)
                         WHERE value ->> 0 = 'ce_malotesagaoperation') AS operation
                  FROM json_each($2) AS each CROSS JOIN malote_parked AS p
                 WHERE p.n IN (SELECT q.n FROM malote_parked AS q
                                WHERE q.consumer = +$1 AND q.topic = each.value ->> 0 AND q.key = each.value ->> 1
                                ORDER BY q.n LIMIT 1000)
                   AND NOT instr(p.record_headers, '"ce_maloteonlyfor"'))
         WHERE operation IS NOT NULL)
     WHERE number > 1 AND n > 0)
RETURNING event_id, day

-- name: page_dead
-- As `list_dead`, but by position: after position $11, and up to id $12.
SELECT d.id, d.by, d.what, d.type, d.topic, d.key, d."partition", d."offset", d.class, d.reason, d.attempts,
       d.history, d.correlation_id, d.trace, d.first_at, d.last_at, d.holds_key,
       max(0, coalesce(l.passed, 0) - d.passed_before - CASE WHEN l.redriven_n < coalesce(d.n, d.id - 4611686018427387904)
           THEN max(0, l.redriven_to - max(l.redriven_from, d.passed_before)) ELSE 0 END) AS newer,
       length(d.record_payload) AS payload_bytes, coalesce(d.n + 4611686018427387904, d.id) AS position
  FROM malote_dead AS d
  LEFT JOIN malote_lane AS l
    ON d.by LIKE 'consumer %' AND l.consumer = substr(d.by, 10) AND l.topic = d.topic AND l.key = d.key
 WHERE coalesce(d.n + 4611686018427387904, d.id) > +$11 AND +d.id <= $12
   AND ($1 IS NULL OR d.id IN (SELECT value FROM json_each($1)))
   AND ($2 IS NULL OR d.by = $2)
   AND ($3 IS NULL OR d.type = $3)
   AND ($4 IS NULL OR d.topic = $4)
   AND ($5 IS NULL OR d.key IN (SELECT value FROM json_each($5))
        OR json_array_length($5) > 1 AND substr(d.key, -44) GLOB ' (saga *)'
           AND (substr(d.key, 1, length(d.key) - 44) IN (SELECT value FROM json_each($5))
                OR substr(d.key, -37, 36) IN (SELECT value FROM json_each($5))))
   AND ($6 IS NULL OR d.class = $6)
   AND ($7 IS NULL OR d.event_id = $7 OR d.correlation_id = $7 OR substr(d.what, 1, length($7) + 6) = $7 || ' from ')
   AND ($8 IS NULL OR d.last_at >= $8)
   AND ($9 IS NULL OR d.last_at < $9)
 ORDER BY coalesce(d.n + 4611686018427387904, d.id) LIMIT +$10

-- name: park_dead_letters
-- Parks the dead letters $1 at their places, with their records unchanged. Their attempts count from zero.
INSERT INTO malote_parked (n, consumer, topic, key, what, event_id, day, type, history, parked_at,
                           record_key, record_headers, record_payload)
SELECT coalesce(d.n, d.id - 4611686018427387904), a.value ->> 'consumer', d.topic, a.value ->> 'key', d.what, d.event_id,
       a.value ->> 'day', d.type, a.value ->> 'history', (SELECT now FROM malote_clock),
       d.record_key, d.record_headers, d.record_payload
  FROM json_each($1) AS a CROSS JOIN malote_dead AS d ON d.id = a.value ->> 'id'

-- name: record_overtaking
-- Counts messages that were handled in lanes of which something is dead. $1: consumer;
-- $2: [[topic, key, how many], …], each lane once.
UPDATE malote_lane AS l
   SET passed = l.passed + (SELECT each.value ->> 2 FROM json_each($2) AS each
                             WHERE each.value ->> 0 = l.topic AND each.value ->> 1 = l.key)
 WHERE consumer = $1 AND dead > 0
   AND (topic, key) IN (SELECT each.value ->> 0, each.value ->> 1 FROM json_each($2) AS each)

-- name: record_redriven
-- Extends or restarts each lane's run of redriven messages, before `record_overtaking` counts them. $1 consumer,
-- $2 [[topic, key, n], …]. The upsert: as in `set_lanes_due`.
INSERT INTO malote_lane AS l (consumer, topic, key, redriven_to, redriven_n)
SELECT $1, value ->> 0, value ->> 1, count(*), max(value ->> 2) FROM json_each($2) GROUP BY 2, 3
ON CONFLICT (consumer, topic, key) DO UPDATE
   SET redriven_from = CASE WHEN l.redriven_to < l.passed THEN l.passed ELSE l.redriven_from END,
       redriven_to = l.passed + excluded.redriven_to,
       redriven_n = max(coalesce(l.redriven_n, excluded.redriven_n), excluded.redriven_n)
 WHERE l.dead > 0

-- name: remove_dead
-- Takes a dead letter out. $1: id.
DELETE FROM malote_dead WHERE id = $1

-- name: remove_dead_letters
-- Removes the dead letters $1, which were redriven or discarded.
DELETE FROM malote_dead WHERE id IN (SELECT value FROM json_each($1))

-- name: reopen_discarded
-- Deletes the inbox rows of consumer $1 for the event $2, if an operator has discarded or erased it.
DELETE FROM malote_inbox
 WHERE consumer = +$1 AND event_id = +$2
   AND EXISTS (SELECT 1 FROM malote_inbox WHERE consumer = +$1 AND event_id = +$2 AND state = 'discarded')

-- name: reopen_inbox
-- Deletes inbox rows that consumer $1 wrote before a rebuild. Later rows stay, so a redelivery repeats nothing.
-- $2: [[event ID, day, source, topic, partition], …].
DELETE FROM malote_inbox WHERE (consumer, event_id, day) IN (
    SELECT i.consumer, i.event_id, i.day FROM json_each($2)
     CROSS JOIN malote_consumer_seek s ON s.consumer = +$1 AND s.topic = value ->> 3 AND s."partition" = value ->> 4
     CROSS JOIN malote_inbox i ON i.consumer = s.consumer AND i.event_id = value ->> 0 AND i.day = value ->> 1
     WHERE s.projection IS NOT NULL AND i.state = 'done' AND i.at <= s.at AND coalesce(i.source, value ->> 2) = value ->> 2)

-- name: save_letter_histories
-- Keeps the failure histories of the dead letters $1, which are being discarded.
INSERT INTO malote_recovered (consumer, what, key, history, at)
SELECT substr(by, 10), what, coalesce(key, ''), history, (SELECT now FROM malote_clock) FROM malote_dead
 WHERE id IN (SELECT value FROM json_each($1)) AND by LIKE 'consumer %' AND history <> '[]'
ON CONFLICT (what, consumer) DO UPDATE SET history = excluded.history, at = excluded.at

-- name: save_letter_place
-- A letter that had been redriven keeps its place among the parked: it is as old as it was. $1 by, $2 what, $3 place.
UPDATE malote_dead SET n = $3 WHERE by = $1 AND what = $2

-- name: summarize_failures
-- Counts dead letters, parked keys and stuck sagas by error text: at most $10 rows of each kind, and $11 texts. Types and keys take
-- turns, so that one with many texts hides no other. `total` also counts the texts that are left out.
-- $1 to $9 filter the messages: see `Operator::filtered`. $12 selects one kind.
WITH RECURSIVE definitions (definition, version) AS (
    SELECT * FROM (SELECT definition, version FROM malote_saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM definitions AS k JOIN malote_saga AS n
        -- SQLite goes along the index only for what is equal, then greater
        ON n.rowid = coalesce(
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition = k.definition AND s.version > k.version
             ORDER BY s.version LIMIT 1),
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition > k.definition ORDER BY s.definition, s.version LIMIT 1))), failure AS (
    SELECT * FROM (
        SELECT 'dead' AS kind, d.by, coalesce(d.type, d.topic) AS what, d.type IS NOT NULL AS has_type, d.class,
               d.reason AS reason, coalesce(d.key, d.what) AS key, d.last_at AS at
          FROM malote_dead AS d
         WHERE coalesce($12, 'dead') = 'dead' AND ($1 IS NULL OR d.id IN (SELECT value FROM json_each($1)))
           AND coalesce(($2 IS NULL OR d.by = $2) AND ($3 IS NULL OR d.type = $3) AND ($4 IS NULL OR d.topic = $4)
               AND ($5 IS NULL OR d.key IN (SELECT value FROM json_each($5))
                    OR json_array_length($5) > 1 AND substr(d.key, -44) GLOB ' (saga *)'
                       AND (substr(d.key, 1, length(d.key) - 44) IN (SELECT value FROM json_each($5))
                            OR substr(d.key, -37, 36) IN (SELECT value FROM json_each($5)))) AND ($6 IS NULL OR d.class = $6)
               AND ($7 IS NULL OR d.event_id = $7 OR substr(d.what, 1, length($7) + 6) = $7 || ' from '
                    OR d.correlation_id = $7)
               AND ($8 IS NULL OR d.last_at >= $8) AND ($9 IS NULL OR d.last_at < $9), false)
         ORDER BY d.id DESC LIMIT +$10) AS dead
    UNION ALL
    SELECT * FROM (
        SELECT 'parked', p.consumer, coalesce(p.type, p.topic), p.type IS NOT NULL, p.class, p.error, p.key, p.parked_at
          FROM malote_lane AS l
         CROSS JOIN malote_parked AS p
            ON p.n = (SELECT min(h.n) FROM malote_parked AS h
                       WHERE h.consumer = l.consumer AND h.topic = l.topic AND h.key = l.key)
         WHERE l.due_at IS NOT NULL AND NOT l.held AND coalesce($12, 'parked') = 'parked'
           AND (coalesce(p.class, '') <> 'limited' OR $6 = 'limited')
           AND coalesce(($2 IS NULL OR p.consumer = $2) AND ($3 IS NULL OR p.type = $3) AND ($4 IS NULL OR p.topic = $4)
               AND ($5 IS NULL OR p.key IN (SELECT value FROM json_each($5))
                    OR json_array_length($5) > 1 AND substr(p.key, -44) GLOB ' (saga *)'
                       AND (substr(p.key, 1, length(p.key) - 44) IN (SELECT value FROM json_each($5))
                            OR substr(p.key, -37, 36) IN (SELECT value FROM json_each($5)))) AND ($6 IS NULL OR p.class = $6)
               AND ($7 IS NULL OR p.event_id = $7 OR substr(p.what, 1, length($7) + 6) = $7 || ' from '
                    OR EXISTS (SELECT 1 FROM json_each(p.record_headers) AS header
                                WHERE header.value ->> 0 = 'ce_correlationid' AND header.value ->> 1 = lower(hex($7))))
               AND ($8 IS NULL OR p.parked_at >= $8) AND ($9 IS NULL OR p.parked_at < $9), false)
         LIMIT +$10) AS parked
    UNION ALL
    SELECT * FROM (
        SELECT 'stuck', CAST(NULL AS text), s.definition, true, CAST(NULL AS text),
               -- the reason as in `list_sagas`
               coalesce((SELECT (leg.value ->> '$.id') || ': ' || (leg.value ->> '$.state.reason') FROM json_each(s.legs) AS leg
                          WHERE leg.value ->> '$.state.is' = 'undo_failed' LIMIT 1), s.reason),
               CAST(s.id AS text), s.changed_at
          FROM definitions AS k CROSS JOIN malote_saga AS s
         WHERE NOT s.removed AND s.definition = k.definition AND s.version = k.version AND s.status = 'stuck' AND coalesce($12, 'stuck') = 'stuck' LIMIT +$10) AS stuck
), counted AS (
    SELECT kind, f.by, what, has_type, class, reason, count(*) AS count, min(at) AS since, min(key) AS first_key,
           max(key) AS last_key, row_number() OVER (PARTITION BY min(key) ORDER BY count(*) DESC) AS turn
      FROM failure AS f GROUP BY reason, kind, f.by, what, has_type, class
)
SELECT c.*, CAST(sum(count) OVER bucket AS bigint) AS total,
       row_number() OVER (bucket ORDER BY turn, count DESC, since DESC) AS place
  FROM counted AS c
WINDOW bucket AS (PARTITION BY kind, c.by, what, has_type, class)
 ORDER BY place LIMIT +$11

-- name: update_letter_lanes
-- Applies the changes $1 (`LaneChange`) to locked lanes whose dead letters were redriven or discarded. All of them exist;
-- unlike a join, an upsert always uses the primary key.
INSERT INTO malote_lane (consumer, topic, key, dead, held, due_at)
SELECT l.consumer, l.topic, l.key, max(0, l.dead - (a.value ->> 'letters')), l.held AND NOT a.value ->> 'releases',
       CASE WHEN l.held AND NOT a.value ->> 'releases' THEN NULL
            WHEN NOT EXISTS (SELECT 1 FROM malote_parked AS p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key) THEN NULL
            WHEN a.value ->> 'has_new_head' OR l.due_at IS NULL
            THEN (SELECT now FROM malote_clock) + CAST((a.value ->> 'wait') * 1000 AS INTEGER)
            ELSE l.due_at END
  FROM json_each($1) AS a CROSS JOIN malote_lane AS l
 WHERE l.consumer = a.value ->> 'consumer' AND l.topic = a.value ->> 'topic' AND l.key = a.value ->> 'key'
ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = excluded.dead, held = excluded.held, due_at = excluded.due_at
