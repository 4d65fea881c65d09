-- Dead letters, their redrive, and the lanes that they hold.

-- name: check_letter_lanes
-- For each of the dead letters $1: how many messages its lane has handled, less the redriven ones that precede it; whether
-- a newer message is being handled; whether it would be the head; whether it is parked already; and whether its topic is in a rebuild.
-- Also the preceding dead letter of its lane, and an older one that has failed again with an id above $2. coalesce: as in `page_dead`.
-- A sidecar's application commits a retry before the sidecar settles it. LATERAL with LIMIT forces an index lookup.
SELECT d.id,
       coalesce(l.passed, 0) - CASE WHEN l.redriven_n < d.place
           THEN greatest(0, l.redriven_to - greatest(l.redriven_from, d.passed_before)) ELSE 0 END AS passed,
       coalesce(newer.begun > 0 AND l.due_at > (SELECT malote.clock()) OR newer.state = 'done', false) AS under_way,
       coalesce((SELECT p.n > d.place FROM malote.parked p
                  WHERE l.busy AND p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key ORDER BY p.n LIMIT 1), true) AS next,
       -- as a range with ORDER BY, only the index that has `what` can serve it
       coalesce((SELECT p.what = d.what FROM malote.parked p
                  WHERE p.consumer = a.consumer AND p.what BETWEEN d.what AND d.what ORDER BY p.what LIMIT 1), false) AS is_parked,
       (a.consumer, a.topic) IN (SELECT consumer, topic FROM malote.consumer_seek s
                                   JOIN malote.consumer_offset o USING (consumer, topic, "partition")
                                  WHERE s.projection IS NOT NULL AND o.next_offset < s.until) AS is_rebuilding,
       (SELECT o.id FROM malote.dead o
         WHERE right(o.key, 200) = right(d.key, 200) AND coalesce((o.by, o.topic, o.key) = (d.by, d.topic, d.key), false)
           AND coalesce(o.n, o.id - 4611686018427387904) < d.place
         ORDER BY coalesce(o.n, o.id - 4611686018427387904) DESC LIMIT 1) AS previous,
       (SELECT o.id FROM malote.dead o
         WHERE right(o.key, 200) = right(d.key, 200) AND coalesce((o.by, o.topic, o.key) = (d.by, d.topic, d.key), false)
           AND o.n < d.place AND -o.id < -$2::int8 ORDER BY -o.id DESC LIMIT 1) AS failed_again
  FROM json_to_recordset($1::json) AS a (id int8, consumer text, topic text, key text)
 CROSS JOIN LATERAL (SELECT d.id, d.by, d.topic, d.key, d.what, d.passed_before, coalesce(d.n, d.id - 4611686018427387904) AS place
                       FROM malote.dead d WHERE d.id = a.id LIMIT 1) AS d
  LEFT JOIN LATERAL (SELECT *, l.due_at IS NOT NULL OR l.held AS busy FROM malote.lane l
                      WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key LIMIT 1) AS l ON true
  LEFT JOIN LATERAL (SELECT p.begun, (SELECT i.state FROM malote.inbox i
                                       WHERE i.consumer = p.consumer AND i.event_id = p.event_id AND i.day = p.day)
                       FROM malote.parked p
                      WHERE l.busy AND p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key AND p.n > d.place
                      ORDER BY p.n LIMIT 1) AS newer ON true

-- name: create_letter_lanes
-- Creates the missing lanes of the dead letters $1.
-- Locks the others in the order of `lock_lanes`. A key column in SET makes the lock FOR UPDATE, which waits for
-- transactions that handle or park a message of the lane.
INSERT INTO malote.lane AS l (consumer, topic, key)
SELECT consumer, topic, key FROM json_to_recordset($1::json) AS a (consumer text, topic text, key text)
 GROUP BY consumer, topic, key ORDER BY consumer COLLATE "C", topic COLLATE "C", key COLLATE "C"
ON CONFLICT (consumer, topic, key) DO UPDATE SET key = l.key WHERE false

-- name: end_letter_lanes
-- Removes those of the locked lanes $1 that have no state left.
DELETE FROM malote.lane
 WHERE ctid = ANY (ARRAY(SELECT (SELECT l.ctid FROM malote.lane l WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key)
                           FROM json_to_recordset($1::json) AS a (consumer text, topic text, key text)))
   AND dead <= 0 AND NOT held AND due_at IS NULL

-- name: increment_lane_dead
-- Counts one more dead letter in a lane. A lane created for this does not block later messages.
INSERT INTO malote.lane AS l (consumer, topic, key, dead) VALUES ($1, $2, $3, 1)
ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = l.dead + 1

-- name: insert_dead_letter
-- Sets aside what was given up; `fresh` is false when the same thing had been given up before: then it is the
-- same row, with its newest reason. `passed_before` is how many messages of the lane ($14, topic, $15)
-- were handled until now. It failed first when its history says so, but not in the future.
WITH old AS (SELECT id FROM malote.dead WHERE by = $1 AND what = $2)
INSERT INTO malote.dead (by, what, event_id, type, topic, "partition", "offset", reason, attempts,
                         record_key, header_names, header_values, record_payload,
                         day, key, class, history, correlation_id, trace, holds_key, first_at, passed_before)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13,
        $16, $15, $17, $18, $19, $20, $21, least(malote.clock(), $22::timestamptz),
        coalesce((SELECT passed FROM malote.lane WHERE consumer = $14 AND topic = $5 AND key = $15), 0))
ON CONFLICT (by, what) DO UPDATE
   SET reason = excluded.reason, attempts = greatest(dead.attempts, excluded.attempts), class = excluded.class,
       history = excluded.history, last_at = malote.clock(), holds_key = dead.holds_key OR excluded.holds_key
RETURNING NOT EXISTS (SELECT FROM old) AS fresh

-- name: list_dead
-- Dead letters with an id above $11, without their records. $1 to $10: see `Operator::filtered`.
-- `newer`: as in `check_letter_lanes`.
SELECT d.id, d.by, d.what, d.type, d.topic, d.key, d."partition", d."offset", d.class, d.reason, d.attempts, d.history,
       d.correlation_id, d.trace, d.first_at, d.last_at, d.holds_key, octet_length(d.record_payload)::int8 AS payload_bytes,
       greatest(0, coalesce(l.passed, 0) - d.passed_before - CASE WHEN l.redriven_n < coalesce(d.n, d.id - 4611686018427387904)
           THEN greatest(0, l.redriven_to - greatest(l.redriven_from, d.passed_before)) ELSE 0 END) AS newer
  FROM malote.dead d
  LEFT JOIN malote.lane l ON d.by LIKE 'consumer %' AND l.consumer = substr(d.by, 10) AND l.topic = d.topic AND l.key = d.key
 WHERE ($1::int8[] IS NULL OR d.id = ANY ($1)) AND ($2::text IS NULL OR d.by = $2) AND ($3::text IS NULL OR d.type = $3)
   AND ($4::text IS NULL OR d.topic = $4) AND ($5::text[] IS NULL OR d.key = ANY ($5)
        OR cardinality($5) > 1 AND right(d.key, 44) LIKE ' (saga %)'
           AND (left(d.key, -44) = ANY ($5) OR left(right(d.key, 37), 36) = ANY ($5))) AND ($6::text IS NULL OR d.class = $6)
   AND ($7::text IS NULL OR d.event_id::text = $7 OR d.correlation_id = $7 OR starts_with(d.what, $7 || ' from '))
   AND ($8::timestamptz IS NULL OR d.last_at >= $8) AND ($9::timestamptz IS NULL OR d.last_at < $9)
   AND d.id > $11
 ORDER BY d.id ASC
 LIMIT $10

-- name: list_dead_records
-- A page of dead letters: at most $2, after the id $1.
SELECT id AS n, by, what, topic, record_key, header_names, header_values, record_payload
  FROM malote.dead WHERE id > $1 ORDER BY id LIMIT $2

-- name: list_failure_details
-- The failure details of the events $1. `what` begins with the event's own ID, whereas `event_id` may be a derived one.
SELECT consumer, what, left(what, 36)::uuid AS event_id, failure_detail, record_payload FROM malote.parked
 WHERE left(what, 36) = ANY ($1::uuid[]::text[]) AND failure_detail IS NOT NULL
UNION ALL
SELECT substr(by, 10), what, left(what, 36)::uuid, failure_detail, record_payload FROM malote.dead
 WHERE left(what, 36) = ANY ($1::uuid[]::text[]) AND failure_detail IS NOT NULL

-- name: list_lane_letters
-- The dead letters of these lanes of consumer $1. A lane counts its own, so most calls read none. `asked`: as in `pin_lanes`.
SELECT d.*
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
        LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.lane l USING (consumer, topic, key)
 CROSS JOIN LATERAL (SELECT d.id AS n, d.by, d.what, d.topic, d.record_key, d.header_names, d.header_values, d.record_payload
                       FROM malote.dead d
                      WHERE l.dead > 0 AND left(d.key, 200) = left(l.key, 200)
                        -- keeps the planner from the primary key, whose prefix matches all letters of the consumer
                        AND (d.by, d.topic, d.key) IS NOT DISTINCT FROM ('consumer ' || l.consumer, l.topic, l.key)
                      LIMIT 100) AS d

-- name: list_letter_followers
-- At most $3 dead letters, by position, that share a lane with the dead letters $1. Only lanes with at most $2 dead
-- letters and, unless $4, a newer parked message. No lanes in which one has failed again with an id above $5.
-- The lookup by key: as in `list_lane_letters`. ORDER BY id: as in `measure_dead_letters`.
SELECT d.id
  FROM (SELECT DISTINCT by, topic, key FROM (SELECT * FROM malote.dead WHERE id = ANY ($1) ORDER BY id) AS page
         WHERE left(by, 9) = 'consumer ') AS a
 CROSS JOIN LATERAL (SELECT l.key FROM malote.lane l
                      WHERE l.consumer = substr(a.by, 10) AND l.topic = a.topic AND l.key = a.key AND l.dead BETWEEN 2 AND $2
                        AND ($4 OR (SELECT p.n FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key
                              ORDER BY p.n DESC LIMIT 1) > 0)
                        AND (SELECT o.id FROM malote.dead o
                              WHERE right(o.key, 200) = right(a.key, 200) AND coalesce((o.by, o.topic, o.key) = (a.by, a.topic, a.key), false)
                                AND o.n IS NOT NULL AND -o.id < -$5::int8 ORDER BY -o.id DESC LIMIT 1) IS NULL
                      LIMIT 1) AS l
 CROSS JOIN LATERAL (SELECT d.id, d.n FROM malote.dead d
                      WHERE left(d.key, 200) = left(l.key, 200) AND (d.by, d.topic, d.key) IS NOT DISTINCT FROM (a.by, a.topic, a.key)
                     OFFSET 0) AS d
 ORDER BY coalesce(d.n, d.id - 4611686018427387904) LIMIT $3

-- name: list_recovered
-- How attempts failed at the messages $1 that were handled in the end, or discarded.
SELECT consumer, what, history FROM malote.recovered WHERE what = ANY($1)

-- name: list_retryable
-- The heads of the lanes after ($11, $12, $13) that `retry_now` would make due. $1 to $10: see `Operator::filtered`.
-- coalesce and LIMIT: as in `page_dead`.
SELECT p.consumer, p.topic, p.key, p.what, p.type, p.attempts, p.parked_at, p.class, p.error, l.held, l.due_at
  FROM malote.lane l
 CROSS JOIN LATERAL (SELECT * FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key
                      ORDER BY p.n LIMIT 1) AS p
 WHERE (l.consumer, l.topic, l.key) > ($11, $12, $13)
   AND coalesce(l.due_at IS NOT NULL AND NOT l.held AND ($5::text[] IS NULL OR l.key = ANY ($5)
        OR cardinality($5) > 1 AND right(l.key, 44) LIKE ' (saga %)'
           AND (left(l.key, -44) = ANY ($5) OR left(right(l.key, 37), 36) = ANY ($5))), false)
   AND coalesce(($1::int8[] IS NULL OR p.n = ANY ($1)) AND ($2::text IS NULL OR p.consumer = $2 OR 'consumer ' || p.consumer = $2)
       AND ($3::text IS NULL OR p.type = $3)
       AND ($4::text IS NULL OR p.topic = $4) AND ($6::text IS NULL OR p.class = $6)
       AND ($7::text IS NULL OR p.event_id::text = $7 OR p.what = $7 OR starts_with(p.what, $7 || ' from ')
            OR convert_to($7, 'UTF8') = p.header_values[array_position(p.header_names, 'ce_correlationid')])
       AND ($8::timestamptz IS NULL OR p.parked_at >= $8) AND ($9::timestamptz IS NULL OR p.parked_at < $9)
       AND (SELECT b.n FROM malote.parked b WHERE b.consumer = p.consumer AND b.topic = p.topic AND b.key = p.key AND b.begun > 0
             ORDER BY b.n LIMIT 1) IS NULL, false)
 ORDER BY l.consumer, l.topic, l.key
 LIMIT (SELECT $10::int8)

-- name: load_dead_letters
-- The dead letters $1 with their records, by position. `place` is negative, so it precedes all other parked messages.
SELECT id, by, what, event_id, day, type, topic, key, "partition", "offset", class, reason, attempts, history,
       correlation_id, trace, passed_before, holds_key, (SELECT malote.clock()) AS now,
       coalesce(n, id - 4611686018427387904) AS place, record_key, header_names, header_values, record_payload
  FROM malote.dead WHERE id = ANY ($1) ORDER BY place

-- name: lock_dead_letters
-- Locks the dead letters $1 in a fixed order. Actions and the janitor lock them before inbox rows and lanes.
SELECT FROM malote.dead WHERE id = ANY ($1) ORDER BY id FOR UPDATE

-- name: lock_letter_inbox
-- Locks the inbox rows of the dead letters $1. LATERAL looks each one up in the index, whatever the statistics say.
SELECT count(*)
  FROM (SELECT * FROM json_to_recordset($1::json) AS a (consumer text, event_id uuid, day date) ORDER BY 1, 2, 3) AS a
 CROSS JOIN LATERAL (SELECT FROM malote.inbox i WHERE i.consumer = a.consumer AND i.event_id = a.event_id AND i.day = a.day
                        FOR NO KEY UPDATE) AS locked

-- name: mark_letter_inbox
-- Sets the inbox rows of the dead letters $1 to state $2. A row may be missing after a restore.
INSERT INTO malote.inbox (consumer, event_id, day, state)
SELECT DISTINCT consumer, event_id, day, $2::text FROM json_to_recordset($1::json) AS a (consumer text, event_id uuid, day date)
 WHERE event_id IS NOT NULL
ON CONFLICT (consumer, event_id, day) DO UPDATE SET state = excluded.state, at = excluded.at

-- name: measure_dead_letters
-- The record sizes of the dead letters $1, lane by lane and by position. Reads no payload.
-- The inner ORDER BY picks the index of ids, whatever the statistics say.
SELECT d.id, coalesce(octet_length(d.record_payload), 0)::int8 + coalesce(octet_length(d.record_key), 0)
             + (SELECT coalesce(sum(octet_length(value)), 0) FROM unnest(d.header_values) AS value) AS bytes,
       min(coalesce(d.n, d.id - 4611686018427387904)) OVER (PARTITION BY d.by, d.topic, d.key) AS lane
  FROM (SELECT * FROM malote.dead WHERE id = ANY ($1) ORDER BY id) AS d
 ORDER BY lane, coalesce(d.n, d.id - 4611686018427387904)

-- name: merge_repeats
-- Removes the waiting repeats of a saga's operation from these lanes of consumer $1, and marks them as handled. Lanes that are
-- being claimed or settled are skipped. `asked`: as in `pin_lanes`. coalesce: as in `uncount_runs`.
-- Another origin or other content is no repeat, and the participant must refuse it.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key
      FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
            LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.lane l USING (consumer, topic, key)
       FOR NO KEY UPDATE OF l SKIP LOCKED
), command AS MATERIALIZED (
    SELECT p.n, row_number() OVER (PARTITION BY lane.topic, lane.key, p.type, p.operation, p.origin, p.content ORDER BY p.n) AS number
      FROM lane
     CROSS JOIN LATERAL (
            SELECT p.n, p.type, p.header_names,
                   p.header_values[array_position(p.header_names, 'ce_malotesagaoperation')] AS operation,
                   p.header_values[array_position(p.header_names, 'ce_malotesagaorigin')] AS origin, sha256(p.record_payload) AS content
              FROM malote.parked p
             WHERE p.consumer = lane.consumer AND p.topic = lane.topic AND p.key = lane.key
             ORDER BY p.n LIMIT 1000) AS p
     WHERE p.operation IS NOT NULL AND 'ce_maloteonlyfor' <> ALL (p.header_names)
), merged AS (
    DELETE FROM malote.parked p
     USING (SELECT n FROM command WHERE number > 1 AND n > 0 LIMIT (SELECT count(*) FROM command)) AS repeat
     WHERE p.n = repeat.n AND coalesce(p.attempts = 0 AND p.begun = 0 AND p.class IS NULL, false)
    RETURNING p.consumer, p.event_id, p.day
)
UPDATE malote.inbox i SET state = 'done', at = malote.clock()
  FROM (SELECT * FROM merged LIMIT (SELECT count(*) FROM merged)) AS merged
 WHERE i.consumer = merged.consumer AND i.event_id = merged.event_id AND i.day = merged.day

-- name: page_dead
-- As `list_dead`, but by position: after position $11, and up to id $12.
-- coalesce and the subquery in LIMIT keep the plan on the index of positions. A sort for each page would take quadratic time.
SELECT d.id, d.by, d.what, d.type, d.topic, d.key, d."partition", d."offset", d.class, d.reason, d.attempts, d.history,
       d.correlation_id, d.trace, d.first_at, d.last_at, d.holds_key, octet_length(d.record_payload)::int8 AS payload_bytes,
       greatest(0, coalesce(l.passed, 0) - d.passed_before - CASE WHEN l.redriven_n < coalesce(d.n, d.id - 4611686018427387904)
           THEN greatest(0, l.redriven_to - greatest(l.redriven_from, d.passed_before)) ELSE 0 END) AS newer,
       coalesce(d.n + 4611686018427387904, d.id) AS position
  FROM malote.dead d
  LEFT JOIN LATERAL (SELECT * FROM malote.lane l
                      WHERE d.by LIKE 'consumer %' AND l.consumer = substr(d.by, 10) AND l.topic = d.topic AND l.key = d.key
                      LIMIT 1) AS l ON true
 WHERE coalesce(d.n + 4611686018427387904, d.id) > $11 AND ($1::int8[] IS NULL OR d.id = ANY ($1))
   AND coalesce(d.id <= $12 AND ($2::text IS NULL OR d.by = $2) AND ($3::text IS NULL OR d.type = $3)
       AND ($4::text IS NULL OR d.topic = $4) AND ($5::text[] IS NULL OR d.key = ANY ($5)
            OR cardinality($5) > 1 AND right(d.key, 44) LIKE ' (saga %)'
               AND (left(d.key, -44) = ANY ($5) OR left(right(d.key, 37), 36) = ANY ($5))) AND ($6::text IS NULL OR d.class = $6)
       AND ($7::text IS NULL OR d.event_id::text = $7 OR d.correlation_id = $7 OR starts_with(d.what, $7 || ' from '))
       AND ($8::timestamptz IS NULL OR d.last_at >= $8) AND ($9::timestamptz IS NULL OR d.last_at < $9), false)
 ORDER BY coalesce(d.n + 4611686018427387904, d.id)
 LIMIT (SELECT $10::int8)

-- name: park_dead_letters
-- Parks the dead letters $1 at their places, with their records unchanged. Their attempts count from zero.
INSERT INTO malote.parked (n, consumer, topic, key, what, event_id, day, type, history,
                           record_key, header_names, header_values, record_payload)
SELECT coalesce(d.n, d.id - 4611686018427387904), a.consumer, d.topic, a.key, d.what, d.event_id, a.day, d.type, a.history,
       d.record_key, d.header_names, d.header_values, d.record_payload
  FROM json_to_recordset($1::json) AS a (id int8, consumer text, key text, day date, history text)
 CROSS JOIN LATERAL (SELECT * FROM malote.dead d WHERE d.id = a.id LIMIT 1) AS d

-- name: record_overtaking
-- Counts messages that were handled in lanes with a dead letter, so that a redrive knows of them.
-- `asked`: as in `pin_lanes`.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key, asked.handled
      FROM (SELECT $1 AS consumer, topic, key, count(*) AS handled FROM unnest($2::text[], $3::text[]) AS a (topic, key)
             GROUP BY topic, key LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.lane l USING (consumer, topic, key)
     WHERE l.dead > 0
     ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
       FOR NO KEY UPDATE OF l
)
UPDATE malote.lane l
   SET passed = l.passed + lane.handled
  FROM lane
 WHERE l.consumer = lane.consumer AND l.topic = lane.topic AND l.key = lane.key

-- name: remove_dead_letters
-- Removes the dead letters $1, which were redriven or discarded.
DELETE FROM malote.dead WHERE id = ANY ($1)

-- name: reopen_discarded
-- Deletes the inbox rows of consumer $1 for the event $2, if an operator has discarded or erased it.
DELETE FROM malote.inbox
 WHERE consumer = $1 AND event_id = $2
   AND EXISTS (SELECT 1 FROM malote.inbox WHERE consumer = $1 AND event_id = $2 AND state = 'discarded')

-- name: reopen_inbox
-- Deletes inbox rows that consumer $1 wrote before a rebuild. Later rows stay, so a redelivery repeats nothing.
-- $2: [[event ID, day, source, topic, partition], …].
-- LIMIT: as in `pin_lanes`.
DELETE FROM malote.inbox i
 USING (SELECT s.consumer, (value ->> 0)::uuid AS event_id, (value ->> 1)::date AS day, value ->> 2 AS source, s.at
          FROM json_array_elements($2::json)
          JOIN malote.consumer_seek s ON s.consumer = $1 AND s.topic = value ->> 3 AND s."partition" = (value ->> 4)::int4
         WHERE s.projection IS NOT NULL LIMIT (SELECT json_array_length($2::json))) AS asked
 WHERE i.consumer = asked.consumer AND i.event_id = asked.event_id AND i.day = asked.day
   AND i.state = 'done' AND i.at <= asked.at AND coalesce(i.source, asked.source) = asked.source

-- name: save_failure_detail
-- Attaches the detail $3 to message $2 of consumer $1, unless that is gone or erased by now. With plain equality, a plan that
-- was made for an empty table would use another index, and read all parked messages of the consumer.
-- A row that is being claimed at this moment may be missed; its new attempt then reports its own failure.
WITH parked AS (
    UPDATE malote.parked SET failure_detail = $3
     WHERE ctid = (SELECT ctid FROM malote.parked WHERE (consumer, what) >= ($1, $2) ORDER BY consumer, what LIMIT 1)
       AND (consumer, what) IS NOT DISTINCT FROM ($1, $2)
)
UPDATE malote.dead SET failure_detail = $3 WHERE by = 'consumer ' || $1 AND what = $2 AND key IS NOT NULL

-- name: save_letter_histories
-- Keeps the failure histories of the dead letters $1, which are being discarded.
INSERT INTO malote.recovered (consumer, what, key, history)
SELECT substr(by, 10), what, coalesce(key, ''), history FROM malote.dead
 WHERE id = ANY ($1) AND left(by, 9) = 'consumer ' AND history <> '[]'
ON CONFLICT (what, consumer) DO UPDATE SET history = excluded.history, at = excluded.at

-- name: save_letter_place
-- A letter that had been redriven keeps its place $3 among the parked: it is as old as it was.
UPDATE malote.dead SET n = $3 WHERE by = $1 AND what = $2

-- name: summarize_failures
-- Counts dead letters, parked keys and stuck sagas by error text: at most $10 rows of each kind, and $11 texts. Types and keys take
-- turns, so that one with many texts hides no other. `total` also counts the texts that are left out.
-- $1 to $9 filter the messages: see `Operator::filtered`. $12 selects one kind.
WITH RECURSIVE definitions AS (
    (SELECT definition, version FROM malote.saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM definitions k
     CROSS JOIN LATERAL (SELECT s.definition, s.version FROM malote.saga s
                          WHERE NOT s.removed AND (s.definition, s.version) > (k.definition, k.version)
                          ORDER BY s.definition, s.version LIMIT 1) AS n
), failure AS (
    SELECT * FROM (
        SELECT 'dead' AS kind, d.by, coalesce(d.type, d.topic) COLLATE "C" AS what, d.type IS NOT NULL AS has_type, d.class,
               d.reason COLLATE "C" AS reason, coalesce(d.key, d.what) COLLATE "C" AS key, d.last_at AS at
          FROM malote.dead AS d
         WHERE coalesce($12, 'dead') = 'dead' AND ($1::int8[] IS NULL OR d.id IN (SELECT unnest($1)))
           AND coalesce(($2::text IS NULL OR d.by = $2) AND ($3::text IS NULL OR d.type = $3) AND ($4::text IS NULL OR d.topic = $4)
               AND ($5::text[] IS NULL OR d.key = ANY ($5)
                    OR cardinality($5) > 1 AND right(d.key, 44) LIKE ' (saga %)'
                       AND (left(d.key, -44) = ANY ($5) OR left(right(d.key, 37), 36) = ANY ($5))) AND ($6::text IS NULL OR d.class = $6)
               AND ($7::text IS NULL OR d.event_id::text = $7 OR starts_with(d.what, $7 || ' from ')
                    OR d.correlation_id = $7)
               AND ($8::timestamptz IS NULL OR d.last_at >= $8) AND ($9::timestamptz IS NULL OR d.last_at < $9), false)
         ORDER BY d.id DESC LIMIT $10) AS dead
    UNION ALL
    SELECT * FROM (
        SELECT 'parked', p.consumer, coalesce(p.type, p.topic), p.type IS NOT NULL, p.class, p.error, p.key, p.parked_at
          FROM malote.lane AS l
         CROSS JOIN LATERAL (SELECT * FROM malote.parked AS h
                              WHERE h.consumer = l.consumer AND h.topic = l.topic AND h.key = l.key
                              ORDER BY h.n LIMIT 1) AS p
         WHERE l.due_at IS NOT NULL AND NOT l.held AND coalesce($12, 'parked') = 'parked'
           AND (coalesce(p.class, '') <> 'limited' OR $6 = 'limited')
           AND coalesce(($2::text IS NULL OR p.consumer = $2) AND ($3::text IS NULL OR p.type = $3) AND ($4::text IS NULL OR p.topic = $4)
               AND ($5::text[] IS NULL OR p.key = ANY ($5)
                    OR cardinality($5) > 1 AND right(p.key, 44) LIKE ' (saga %)'
                       AND (left(p.key, -44) = ANY ($5) OR left(right(p.key, 37), 36) = ANY ($5))) AND ($6::text IS NULL OR p.class = $6)
               AND ($7::text IS NULL OR p.event_id::text = $7 OR starts_with(p.what, $7 || ' from ')
                    OR p.what = $7 OR convert_to($7, 'UTF8') = p.header_values[array_position(p.header_names, 'ce_correlationid')])
               AND ($8::timestamptz IS NULL OR p.parked_at >= $8) AND ($9::timestamptz IS NULL OR p.parked_at < $9), false)
         LIMIT $10) AS parked
    UNION ALL
    SELECT * FROM (
        SELECT 'stuck', CAST(NULL AS text), s.definition, true, CAST(NULL AS text),
               -- the reason as in `list_sagas`
               coalesce(CASE WHEN strpos(s.legs, '\u0000') = 0 THEN
                   (SELECT leg ->> 'id' || ': ' || (leg #>> '{state,reason}') FROM json_array_elements(s.legs::json) AS leg
                     WHERE leg #>> '{state,is}' = 'undo_failed' LIMIT 1) END, s.reason),
               CAST(s.id AS text), s.changed_at
          FROM definitions AS k
         CROSS JOIN LATERAL (SELECT * FROM malote.saga AS f
                              WHERE NOT f.removed AND f.definition = k.definition AND f.version = k.version
                                AND f.status = 'stuck' AND coalesce($12, 'stuck') = 'stuck' LIMIT $10) AS s LIMIT $10) AS stuck
), counted AS (
    SELECT kind, f.by, what, has_type, class, reason, count(*) AS count, min(at) AS since, min(key) AS first_key,
           max(key) AS last_key, row_number() OVER (PARTITION BY min(key) ORDER BY count(*) DESC) AS turn
      FROM failure AS f GROUP BY reason, kind, f.by, what, has_type, class
)
SELECT c.*, CAST(sum(count) OVER bucket AS bigint) AS total,
       row_number() OVER (bucket ORDER BY turn, count DESC, since DESC) AS place
  FROM counted AS c
WINDOW bucket AS (PARTITION BY kind, c.by, what, has_type, class)
 ORDER BY place LIMIT $11

-- name: update_letter_lanes
-- Applies the changes $1 (`LaneChange`) to locked lanes whose dead letters were redriven or discarded. All of them exist;
-- unlike a join, an upsert always uses the primary key.
INSERT INTO malote.lane (consumer, topic, key, dead, held, due_at)
SELECT a.consumer, a.topic, a.key, greatest(0, l.dead - a.letters), l.held AND NOT a.releases,
       CASE WHEN l.held AND NOT a.releases THEN NULL
            WHEN (SELECT p.n FROM malote.parked p
                   WHERE p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key ORDER BY p.n LIMIT 1) IS NULL THEN NULL
            WHEN a.has_new_head OR l.due_at IS NULL THEN malote.clock() + a.wait * interval '1 second'
            ELSE l.due_at END
  FROM json_to_recordset($1::json) AS a (consumer text, topic text, key text, letters int4, releases bool, has_new_head bool, wait float8)
 CROSS JOIN LATERAL (SELECT * FROM malote.lane l WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key LIMIT 1) AS l
ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = excluded.dead, held = excluded.held, due_at = excluded.due_at
