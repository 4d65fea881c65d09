-- Parked messages, their lanes, and the retry budget.

-- name: check_late_lanes
-- Returns a row if a lane of consumer $1 has been due for over $2 microseconds. The subquery: as in `next_due_lane`.
SELECT FROM malote.lane WHERE consumer = $1 AND due_at < (SELECT malote.clock() - $2 * interval '1 microsecond')
 ORDER BY due_at LIMIT 1

-- name: claim_due_lanes
-- Locks at most $2 due lanes of consumer $1, the longest overdue first, and skips locked ones. Without a retry token
-- ($3) it looks for heads on their first attempt, among the first $4 lanes only; where $5 is false, for heads that did
-- not crash a process. The head seen here is a hint: it may change before the lock is taken. An empty lane is one that
-- could not be ended when its last message was handled.
-- ARRAY and LIMIT: as in `fire_scheduled`. IS TRUE keeps the lookup of a lane off the partial index, which lacks the key.
SELECT l.topic, l.key, head.attempts IS NULL AS empty
  FROM (SELECT * FROM unnest(ARRAY(SELECT o FROM malote.lane o
                                    WHERE o.consumer = $1 AND o.due_at <= (SELECT malote.clock())
                                    ORDER BY o.due_at LIMIT $4))
         LIMIT (SELECT $4)) AS due
  JOIN malote.lane l USING (consumer, topic, key)
  LEFT JOIN LATERAL (SELECT p.attempts, p.begun FROM malote.parked p
                      WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1)
       AS head ON true
 WHERE (l.due_at <= malote.clock()) IS TRUE AND ($3 OR coalesce(head.attempts, 0) = 0)
   AND ($5 OR coalesce(head.begun, 0) = 0)
 ORDER BY l.due_at
 LIMIT $2
   FOR NO KEY UPDATE OF l SKIP LOCKED

-- name: claim_heads
-- Claims the heads of lanes that this transaction has locked, for $5 microseconds, and counts that a run of
-- each begins: one that kills the process has been counted. A statement of its own, so that it sees what was at
-- the head when the lock was had. Second attempts take a token each; $4 are left. Of those of which a run has
-- begun and not ended only the first is claimed, and none where $6 is false. What waited for a handler waits no more, and
-- has not failed while it did. The time limit also restarts after a suspension or a limit, and before the first failure.
-- `asked`: as in `pin_lanes`.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key, l.due_at, head.n, head.attempts, head.begun,
           count(*) FILTER (WHERE head.attempts > 0) OVER line AS retries,
           count(*) FILTER (WHERE head.begun > 0) OVER line AS suspects
      FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
            LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.lane l USING (consumer, topic, key)
     CROSS JOIN LATERAL (SELECT p.n, p.attempts, p.begun FROM malote.parked p
                          WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key
                          ORDER BY p.n LIMIT 1) AS head
    WINDOW line AS (ORDER BY l.due_at, l.topic, l.key)
), taken AS (
    SELECT * FROM lane WHERE (attempts = 0 OR retries <= $4) AND (begun = 0 OR ($6 AND suspects = 1))
), claimed AS (
    UPDATE malote.lane l
       SET epoch = pg_current_xact_id()::text::int8, due_at = malote.clock() + $5 * interval '1 microsecond'
      FROM taken
     WHERE l.consumer = taken.consumer AND l.topic = taken.topic AND l.key = taken.key
    RETURNING l.topic, l.key, l.epoch
), spent AS (
    UPDATE malote.budget SET tokens = tokens - (SELECT count(*) FROM taken WHERE attempts > 0) WHERE consumer = $1
), head AS (
    UPDATE malote.parked p
       SET class = nullif(p.class, 'unhandled'), begun = p.begun + 1,
           first_at = CASE WHEN p.class IN ('unhandled', 'suspended', 'limited') OR (p.attempts, p.history) = (0, '[]') THEN NULL
                           ELSE p.first_at END
      FROM taken
     WHERE p.n = taken.n
    RETURNING p.*
)
SELECT head.n, head.topic, head.key, claimed.epoch, head.what, head.event_id, head.day, head.attempts + 1 AS attempts,
       head.begun, head.history,
       extract(epoch FROM malote.clock() - head.first_at)::float8 AS age,
       head.record_key, head.header_names, head.header_values, head.record_payload
  FROM head
  JOIN taken ON taken.n = head.n
  JOIN claimed ON claimed.topic = taken.topic AND claimed.key = taken.key
 ORDER BY taken.due_at, taken.topic, taken.key

-- name: claim_limited_lanes
-- Locks at most $3 lanes of consumer $1 whose head waits for the limits of type $2, the oldest first. Skips claimed lanes as
-- `claim_unhandled_lanes` does.
WITH picked AS (
    SELECT s.consumer, s.topic, s.key FROM malote.parked s
     WHERE s.consumer = $1 AND s.type = $2 AND s.class = 'limited' AND s.begun = 0
       AND s.n = (SELECT p.n FROM malote.parked p
                   WHERE p.consumer = s.consumer AND p.topic = s.topic AND p.key = s.key ORDER BY p.n LIMIT 1)
       AND NOT (SELECT l.held FROM malote.lane l WHERE l.consumer = s.consumer AND l.topic = s.topic AND l.key = s.key)
     ORDER BY s.n LIMIT $3
)
SELECT l.topic, l.key
  FROM picked
 CROSS JOIN LATERAL (SELECT s.consumer, s.topic, s.key, s.epoch FROM malote.lane s
                      WHERE s.consumer = picked.consumer AND s.topic = picked.topic AND s.key = picked.key
                      LIMIT 1) AS seen
  JOIN malote.lane l ON l.consumer = seen.consumer AND l.topic = seen.topic AND l.key = seen.key AND l.epoch = seen.epoch
   FOR NO KEY UPDATE OF l SKIP LOCKED

-- name: claim_next_messages
-- What follows in each of these lanes, claimed for $4 microseconds and counted: at most $5 messages that only waited, of
-- $7 bytes together, or one. One of which a run has begun and not ended follows alone, and only where $6 is true. What
-- may not follow makes its lane due, so that it is claimed like any other. No row of a lane: nothing is there.
-- `asked`: as in `pin_lanes`.
WITH waiting AS MATERIALIZED (
    SELECT asked.consumer, asked.topic, asked.key, asked.most, asked.suspect, first.n, first.attempts,
           row_number() OVER line AS place, sum(first.bytes) OVER line AS bytes,
           bool_and(first.attempts = 0 AND first.begun = 0) OVER line AS fresh
      FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key, unnest($5::int8[]) AS most,
                   unnest($6::bool[]) AS suspect LIMIT (SELECT cardinality($2))) AS asked
     CROSS JOIN LATERAL (
            SELECT p.n, p.attempts, p.begun, coalesce(octet_length(p.record_payload), 0) AS bytes
              FROM malote.parked p
             WHERE p.consumer = asked.consumer AND p.topic = asked.topic AND p.key = asked.key
             ORDER BY p.n LIMIT greatest(asked.most, 1)) AS first
    WINDOW line AS (PARTITION BY asked.topic, asked.key ORDER BY first.n)
), taken AS MATERIALIZED (
    SELECT topic, key, n FROM waiting
     WHERE most > 0 AND CASE place WHEN 1 THEN fresh OR (attempts = 0 AND suspect) ELSE fresh AND bytes <= $7 END
), lane AS (
    UPDATE malote.lane l
       SET due_at = malote.clock() + CASE WHEN first.taken THEN $4::float8 ELSE 0 END * interval '1 microsecond'
      FROM (SELECT consumer, topic, key, EXISTS (SELECT FROM taken WHERE taken.n = waiting.n) AS taken
              FROM waiting WHERE place = 1) AS first
     WHERE l.consumer = first.consumer AND l.topic = first.topic AND l.key = first.key
    RETURNING l.topic, l.key, l.epoch
), counted AS (
    UPDATE malote.parked p SET class = nullif(p.class, 'unhandled'), begun = p.begun + 1,
           first_at = CASE WHEN p.class IN ('unhandled', 'suspended', 'limited') OR (p.attempts, p.history) = (0, '[]') THEN NULL
                           ELSE p.first_at END
      FROM taken WHERE p.n = taken.n
    RETURNING p.*
)
SELECT lane.topic, lane.key, lane.epoch, counted.n, counted.what, counted.event_id, counted.day,
       counted.attempts + 1 AS attempts, counted.begun, counted.history,
       extract(epoch FROM malote.clock() - counted.first_at)::float8 AS age,
       counted.record_key, counted.header_names, counted.header_values, counted.record_payload
  FROM lane
  LEFT JOIN counted ON counted.topic = lane.topic AND counted.key = lane.key
 ORDER BY counted.n

-- name: claim_suspended_lanes
-- Locks at most $3 lanes of consumer $1 whose head is a suspended message of type $2: from position $4 on (0 is the oldest, 1 the
-- newest), or, if $4 is null, the newest that have had no attempt. Skips claimed lanes as `claim_unhandled_lanes` does.
WITH suspended AS NOT MATERIALIZED (
    SELECT n, consumer, topic, key, begun, history FROM malote.parked
     WHERE consumer = $1 AND type = $2 AND class = 'suspended'
), head AS NOT MATERIALIZED (
    SELECT * FROM suspended s
     WHERE s.begun = 0
       AND s.n = (SELECT p.n FROM malote.parked p
                   WHERE p.consumer = s.consumer AND p.topic = s.topic AND p.key = s.key ORDER BY p.n LIMIT 1)
       AND NOT (SELECT l.held FROM malote.lane l WHERE l.consumer = s.consumer AND l.topic = s.topic AND l.key = s.key)
), picked AS (
    (SELECT * FROM head WHERE $4::float8 IS NULL AND history = '[]' ORDER BY n DESC LIMIT $3)
    UNION ALL
    (SELECT * FROM head WHERE $4 IS NOT NULL AND n >= (SELECT min(n) + ((max(n) - min(n)) * $4)::int8 FROM suspended)
      ORDER BY n LIMIT $3)
)
SELECT l.topic, l.key
  FROM picked
 CROSS JOIN LATERAL (SELECT s.consumer, s.topic, s.key, s.epoch FROM malote.lane s
                      WHERE s.consumer = picked.consumer AND s.topic = picked.topic AND s.key = picked.key
                      LIMIT 1) AS seen
  JOIN malote.lane l ON l.consumer = seen.consumer AND l.topic = seen.topic AND l.key = seen.key AND l.epoch = seen.epoch
   FOR NO KEY UPDATE OF l SKIP LOCKED

-- name: claim_unhandled_lanes
-- Locks at most $3 lanes of consumer $1 whose head waits for a process that handles one of types $2. Skips lanes that
-- another process has claimed, even between this statement's snapshot and its lock.
-- The subqueries force one lookup per message: joins would read all of the consumer's lanes and messages.
SELECT l.topic, l.key
  FROM unnest($2::text[]) AS handled (type)
 CROSS JOIN LATERAL (SELECT p.n, p.consumer, p.topic, p.key FROM malote.parked p
                      WHERE p.consumer = $1 AND p.class = 'unhandled' AND p.type = handled.type
                      ORDER BY p.n LIMIT $3) AS waiting
 CROSS JOIN LATERAL (SELECT s.consumer, s.topic, s.key, s.epoch FROM malote.lane s
                      WHERE s.consumer = waiting.consumer AND s.topic = waiting.topic AND s.key = waiting.key
                      LIMIT 1) AS seen
  JOIN malote.lane l ON l.consumer = seen.consumer AND l.topic = seen.topic AND l.key = seen.key AND l.epoch = seen.epoch
 WHERE NOT l.held AND waiting.n = (SELECT p.n FROM malote.parked p
                                    WHERE p.consumer = waiting.consumer AND p.topic = waiting.topic AND p.key = waiting.key
                                    ORDER BY p.n LIMIT 1)
 ORDER BY waiting.n
 LIMIT $3
   FOR NO KEY UPDATE OF l SKIP LOCKED

-- name: create_parking_lanes
-- Makes the lanes that are not there. Those that are were locked before, and are left out: DO NOTHING
-- would wait for whoever is changing them, who may be waiting for this transaction. LIMIT: as in `pin_lanes`.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT l.consumer, l.topic, l.key, malote.clock() + l.wait * interval '1 microsecond'
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key, unnest($4::float8[]) AS wait
        LIMIT (SELECT cardinality($2))) AS l
 WHERE NOT EXISTS (SELECT FROM malote.lane there
                    WHERE there.consumer = l.consumer AND there.topic = l.topic AND there.key = l.key)
 ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
ON CONFLICT DO NOTHING

-- name: end_backoffs
-- Among the next $3 lanes of consumer $1, makes those due whose head is a failed message of type $2. Its symptom tells it from a
-- deferred one. The epoch and the upsert: as in `retry_now`.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT a.consumer, a.topic, a.key, malote.clock()
  FROM (SELECT * FROM malote.lane WHERE consumer = $1 AND due_at > (SELECT malote.clock()) ORDER BY due_at LIMIT $3) AS a
 CROSS JOIN LATERAL (SELECT p.type = $2 AND p.begun = 0 AND p.class NOT IN ('suspended', 'limited', 'unhandled')
                            AND p.history ~ '"symptom":"(error|slow)"' AS has_failed
                       FROM malote.parked p WHERE p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key
                      ORDER BY p.n LIMIT 1) AS head
 CROSS JOIN LATERAL (SELECT FROM malote.lane l
                      WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key
                        AND coalesce(head.has_failed AND l.epoch = a.epoch AND l.due_at = a.due_at AND NOT l.held, false)
                        FOR NO KEY UPDATE SKIP LOCKED) AS locked
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at

-- name: end_deferrals
-- Makes these lanes of consumer $1 due if their head is unclaimed, and its error contains one of the texts $4.
-- `asked`: as in `pin_lanes`. The epoch and the upsert: as in `retry_now`.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT a.consumer, a.topic, a.key, locked.due_at
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.lane a USING (consumer, topic, key)
 CROSS JOIN LATERAL (SELECT p.begun = 0 AND EXISTS (SELECT FROM unnest($4::text[]) AS marker WHERE strpos(p.error, marker) > 0) AS is_deferred
                       FROM malote.parked p WHERE p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key
                      ORDER BY p.n LIMIT 1) AS head
 CROSS JOIN LATERAL (SELECT least(l.due_at, (SELECT malote.clock())) AS due_at FROM malote.lane l
                      WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key
                        AND coalesce(head.is_deferred AND l.epoch = a.epoch AND l.due_at = a.due_at AND NOT l.held, false)
                        FOR NO KEY UPDATE SKIP LOCKED) AS locked
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at

-- name: end_empty_lanes
-- Ends these locked lanes. An empty one is removed, unless it has a dead letter; one that has messages after all
-- becomes due. A separate statement, so that it sees what was parked before the locks were taken.
-- `asked`: as in `pin_lanes`. ORDER BY picks the index that has the key; EXISTS may get one that has only the consumer.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key,
           (SELECT p.n FROM malote.parked p
             WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1) IS NULL AS empty
      FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
            LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.lane l USING (consumer, topic, key)
), gone AS (
    DELETE FROM malote.lane l USING lane
     WHERE l.consumer = lane.consumer AND l.topic = lane.topic AND l.key = lane.key
       AND lane.empty AND l.dead <= 0 AND NOT l.held
)
UPDATE malote.lane l
   SET due_at = CASE WHEN NOT lane.empty THEN malote.clock() END
  FROM lane
 WHERE l.consumer = lane.consumer AND l.topic = lane.topic AND l.key = lane.key
   AND NOT (lane.empty AND l.dead <= 0 AND NOT l.held)

-- name: hold_lane
-- Holds a lane until an operator decides about its dead letter. Any claim on it ends.
UPDATE malote.lane SET held = true, due_at = NULL, epoch = 0 WHERE consumer = $1 AND topic = $2 AND key = $3

-- name: list_parked
-- Parked messages, lane by lane, after message $14 of the lane ($11, $12, $13). $1 to $10: see `Operator::filtered`.
-- coalesce and LIMIT: as in `page_dead`.
SELECT p.n, p.consumer, p.topic, p.key, p.what, p.type, p.attempts, p.parked_at, p.class, p.error, l.held,
       CASE WHEN p.n = (SELECT h.n FROM malote.parked h
                         WHERE h.consumer = p.consumer AND h.topic = p.topic AND h.key = p.key
                         ORDER BY h.n LIMIT 1) THEN l.due_at END AS due_at
  FROM malote.parked p
 CROSS JOIN LATERAL (SELECT * FROM malote.lane l WHERE l.consumer = p.consumer AND l.topic = p.topic AND l.key = p.key LIMIT 1) AS l
 WHERE (p.consumer, p.topic, p.key, p.n) > ($11, $12, $13, $14)
   AND coalesce(($1::int8[] IS NULL OR p.n = ANY ($1)) AND ($2::text IS NULL OR p.consumer = $2 OR 'consumer ' || p.consumer = $2)
       AND ($3::text IS NULL OR p.type = $3)
       AND ($4::text IS NULL OR p.topic = $4) AND ($5::text[] IS NULL OR p.key = ANY ($5)
            OR cardinality($5) > 1 AND right(p.key, 44) LIKE ' (saga %)'
               AND (left(p.key, -44) = ANY ($5) OR left(right(p.key, 37), 36) = ANY ($5))) AND ($6::text IS NULL OR p.class = $6)
       AND ($7::text IS NULL OR p.event_id::text = $7 OR p.what = $7 OR starts_with(p.what, $7 || ' from ')
            OR convert_to($7, 'UTF8') = p.header_values[array_position(p.header_names, 'ce_correlationid')])
       AND ($8::timestamptz IS NULL OR p.parked_at >= $8) AND ($9::timestamptz IS NULL OR p.parked_at < $9), false)
 ORDER BY p.consumer, p.topic, p.key, p.n
 LIMIT (SELECT $10::int8)

-- name: list_parked_records
-- A page of parked messages: at most $2, after the number $1.
SELECT n, 'consumer ' || consumer AS by, what, topic, record_key, header_names, header_values, record_payload
  FROM malote.parked WHERE n > $1 ORDER BY n LIMIT $2

-- name: list_suspended
-- The types that have suspended messages, each counted up to $1. Types are found as in `list_unhandled`.
WITH RECURSIVE suspended AS (
    (SELECT consumer, type FROM malote.parked WHERE class = 'suspended' ORDER BY consumer, type LIMIT 1)
    UNION ALL
    SELECT next.consumer, next.type
      FROM suspended s
     CROSS JOIN LATERAL (SELECT p.consumer, p.type FROM malote.parked p
                          WHERE p.class = 'suspended' AND (p.consumer, p.type) > (s.consumer, s.type)
                          ORDER BY p.consumer, p.type LIMIT 1) AS next
), message AS NOT MATERIALIZED (
    SELECT consumer, type, n, parked_at, error FROM malote.parked WHERE class = 'suspended'
)
SELECT s.consumer, s.type,
       (SELECT count(*) FROM (SELECT FROM message m WHERE m.consumer = s.consumer AND m.type = s.type LIMIT $1) AS m) AS keys,
       (SELECT greatest(0, extract(epoch FROM malote.clock() - m.parked_at))::float8 FROM message m
         WHERE m.consumer = s.consumer AND m.type = s.type ORDER BY m.n LIMIT 1) AS age,
       (SELECT m.error FROM message m WHERE m.consumer = s.consumer AND m.type = s.type ORDER BY m.n DESC LIMIT 1) AS cause
  FROM suspended s

-- name: load_lanes
-- Whether something waits or is held in these lanes of consumer $1, which this transaction keeps. A statement of its
-- own: with KEY SHARE PostgreSQL may give a row as it was before a change that it has just waited for.
-- `kept`: as `asked` in `pin_lanes`.
SELECT l.topic, l.key, (l.due_at IS NOT NULL OR l.held) AS busy
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
        LIMIT (SELECT cardinality($2))) AS kept
  JOIN malote.lane l USING (consumer, topic, key)

-- name: lock_empty_lanes
-- Locks lanes against transactions that park messages in them. Skips a locked lane, whose holder may be waiting for
-- this transaction. `asked`: as in `pin_lanes`.
SELECT l.topic, l.key
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
        LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.lane l USING (consumer, topic, key)
   FOR UPDATE OF l SKIP LOCKED

-- name: lock_lanes
-- Locks these lanes of consumer $1 for update, and creates missing ones as free. All transactions lock lanes in this
-- order. Existing lanes are only locked, not changed.
INSERT INTO malote.lane AS l (consumer, topic, key)
SELECT $1, asked.topic, asked.key
  FROM unnest($2::text[], $3::text[]) AS asked (topic, key)
 ORDER BY asked.topic COLLATE "C", asked.key COLLATE "C"
ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = l.dead WHERE false

-- name: next_due_lane
-- Whether a lane of consumer $1 is due, and how long until the next one is, in microseconds. The clock is
-- asked once, in a subquery: compared with each row it would keep the index from being used.
SELECT EXISTS (SELECT FROM malote.lane WHERE consumer = $1 AND due_at <= (SELECT malote.clock())) AS overdue,
       (SELECT greatest(0, extract(epoch FROM l.due_at - malote.clock()) * 1000000)::int8
          FROM malote.lane l
         WHERE l.consumer = $1 AND l.due_at > (SELECT malote.clock()) ORDER BY l.due_at LIMIT 1) AS next

-- name: park_messages
-- Parks messages at the end of their lanes, in the order given. Headers come in two flat arrays, of which
-- each message has those from `first` to `last`. The foreign key keeps the lane from going meanwhile. What is
-- parked already stays as it is.
INSERT INTO malote.parked (consumer, topic, key, what, event_id, day, type, attempts, first_at, class, error, history,
                           record_key, header_names, header_values, record_payload)
SELECT $1, p.topic, p.key, p.what, p.event_id, p.day, p.type, p.attempts,
       CASE WHEN p.class IS NOT NULL THEN malote.clock() END, p.class, p.error, p.history,
       p.record_key, ($16::text[])[p.first:p.last], ($17::bytea[])[p.first:p.last], p.record_payload
  FROM unnest($2::text[], $3::text[], $4::text[], $5::uuid[], $6::date[], $7::text[], $8::int4[], $9::text[], $10::text[],
              $11::text[], $12::bytea[], $13::bytea[], $14::int4[], $15::int4[])
       WITH ORDINALITY AS p (topic, key, what, event_id, day, type, attempts, class, error, history, record_key,
                             record_payload, first, last, n)
 ORDER BY p.n
ON CONFLICT (consumer, what) DO NOTHING

-- name: pin_lanes
-- Keeps these lanes of consumer $1, where they exist, from being removed until the transaction ends. KEY SHARE blocks
-- no claim, and the fixed order prevents deadlocks.
-- `asked` gets each lane looked up by its whole key. LIMIT cuts nothing off, but makes the planner expect one row. It also
-- hides that the consumer is a constant: the planner would read all of that consumer's rows, and expect a few.
SELECT l.topic, l.key
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
        LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.lane l USING (consumer, topic, key)
 ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
   FOR KEY SHARE OF l

-- name: postpone_empty_lanes
-- Looks at these lanes again in $4 microseconds: nothing is parked in them, and somebody is about to put
-- something there. `asked`: as in `pin_lanes`.
UPDATE malote.lane l SET due_at = malote.clock() + $4 * interval '1 microsecond'
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
        LIMIT (SELECT cardinality($2))) AS asked
 WHERE l.consumer = asked.consumer AND l.topic = asked.topic AND l.key = asked.key

-- name: postpone_retries
-- Puts the next attempts at heads off, each for so many microseconds. That ends their claims: whoever did not hear of
-- it cannot give them back. What this process has no handler for was not run: what it was suspected of, it still is.
-- LIMIT: as in `load_saga`. coalesce: as in `uncount_runs`.
WITH head AS MATERIALIZED (
    SELECT * FROM unnest($2::int8[], $3::float8[], $4::int4[], $5::text[], $6::text[], $7::text[])
                  AS h (n, wait, attempts, class, error, history)
     LIMIT (SELECT cardinality($2))
), kept AS (
    UPDATE malote.parked p
       SET attempts = head.attempts, begun = CASE head.class WHEN 'unhandled' THEN greatest(p.begun - 1, 0) ELSE 0 END,
           class = head.class, error = head.error, history = head.history,
           first_at = coalesce(p.first_at, malote.clock())
      FROM head
     WHERE p.n = head.n AND coalesce(p.consumer = $1, false)
    RETURNING p.consumer, p.topic, p.key, head.wait
)
UPDATE malote.lane l SET due_at = malote.clock() + kept.wait * interval '1 microsecond', epoch = 0
  FROM kept
 WHERE l.consumer = kept.consumer AND l.topic = kept.topic AND l.key = kept.key

-- name: refill_retry_budget
-- Fills the bucket of consumer $1 by $2 tokens a second up to $3, and says what is in it. Its lock makes
-- those who claim for one consumer take turns. The clock is read under that lock (a default would be read
-- before it, and whoever waited would turn the bucket's time back: filled twice). A clock that was set back
-- takes nothing away.
INSERT INTO malote.budget AS b (consumer, tokens)
VALUES ($1, $3)
ON CONFLICT (consumer) DO UPDATE
   SET tokens = least($3, b.tokens + $2 * greatest(0, extract(epoch FROM malote.clock() - b.at)::float8)),
       at = malote.clock()
RETURNING tokens

-- name: refund_retry_budget
-- Returns $2 tokens to the bucket of consumer $1. The next refill caps it.
UPDATE malote.budget SET tokens = tokens + $2 WHERE consumer = $1

-- name: remove_holds
-- Removes the holds that apply to service $1 on transport $2, where it is active.
UPDATE malote.registration SET held_by = NULL, is_copy = NULL WHERE transport_id = $2 AND held_by IS NOT NULL AND (is_copy OR service = $1)

-- name: remove_parked
-- Locks lanes, of those claimed under these epochs, in the one order in which everybody locks lanes; takes messages $5
-- out of them, and says in the inbox what became of them ($6), and when: how long their rows are kept counts from
-- there. Those that were handled are counted for `check_letter_lanes`. Fewer lanes than were asked for
-- tell that a claim was over.
-- `asked`: as in `pin_lanes`. IS TRUE prevents a join, which may read all that is parked in a lane.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key
      FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key, unnest($4::int8[]) AS epoch
            LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.lane l ON l.consumer = asked.consumer AND l.topic = asked.topic AND l.key = asked.key
                        AND l.epoch = asked.epoch
     ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
       FOR NO KEY UPDATE OF l
), gone AS (
    DELETE FROM malote.parked p USING (SELECT unnest($5::int8[]) AS n LIMIT (SELECT cardinality($5))) AS settled
     WHERE p.n = settled.n AND ((p.consumer, p.topic, p.key) IN (SELECT * FROM lane)) IS TRUE
    RETURNING p.n, p.consumer, p.topic, p.key, p.event_id, p.day
), seen AS (
    UPDATE malote.inbox i SET state = $6, at = malote.clock() FROM gone
     WHERE i.consumer = gone.consumer AND i.event_id = gone.event_id AND i.day = gone.day
), passed AS (
    UPDATE malote.lane l
       SET passed = l.passed + handled.count, redriven_n = greatest(l.redriven_n, handled.redriven_n),
           redriven_from = CASE WHEN handled.redriven > 0 AND l.redriven_to < l.passed THEN l.passed ELSE l.redriven_from END,
           redriven_to = CASE WHEN handled.redriven > 0 THEN l.passed + handled.redriven ELSE l.redriven_to END
      FROM (SELECT consumer, topic, key, count(*), count(*) FILTER (WHERE n < 0) AS redriven,
                   max(n) FILTER (WHERE n < 0) AS redriven_n
              FROM gone GROUP BY consumer, topic, key) AS handled
     WHERE l.consumer = handled.consumer AND l.topic = handled.topic AND l.key = handled.key
       AND l.dead > 0 AND $6 = 'done'
)
SELECT (SELECT count(*) FROM lane) AS lanes, (SELECT count(*) FROM gone) AS messages

-- name: renew_claims
-- Makes the claims on these lanes, under the epochs $4, last for $5 microseconds. A claim keeps its epoch when it ends, so the
-- head's open run shows that it has not ended, and `due_at` that it has not ended between this statement's snapshot and its lock.
-- `asked`: as in `pin_lanes`. The upsert: as in `update_letter_lanes`.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT asked.consumer, asked.topic, asked.key, malote.clock() + $5 * interval '1 microsecond'
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key, unnest($4::int8[]) AS epoch
        LIMIT (SELECT cardinality($2))) AS asked
 CROSS JOIN LATERAL (SELECT l.due_at FROM malote.lane l
                      WHERE l.consumer = asked.consumer AND l.topic = asked.topic AND l.key = asked.key LIMIT 1) AS seen
 CROSS JOIN LATERAL (SELECT FROM malote.lane l
                      WHERE l.consumer = asked.consumer AND l.topic = asked.topic AND l.key = asked.key
                        AND coalesce(l.epoch = asked.epoch AND l.due_at = seen.due_at, false)
                        FOR NO KEY UPDATE SKIP LOCKED) AS locked
 WHERE (SELECT p.begun FROM malote.parked p
         WHERE p.consumer = asked.consumer AND p.topic = asked.topic AND p.key = asked.key ORDER BY p.n LIMIT 1) > 0
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at

-- name: retry_now
-- Makes the lanes $1 due now, unless they are held or claimed. One whose process crashed waits until its claim ends.
-- The epoch shows a claim between this statement's snapshot and its lock. The upsert: as in `update_letter_lanes`.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT a.consumer, a.topic, a.key, locked.due_at
  FROM (SELECT DISTINCT * FROM json_to_recordset($1::json) AS a (consumer text, topic text, key text)) AS a
 CROSS JOIN LATERAL (SELECT l.epoch FROM malote.lane l WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key LIMIT 1) AS seen
 CROSS JOIN LATERAL (SELECT least(l.due_at, (SELECT malote.clock())) AS due_at FROM malote.lane l
                      WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key
                        AND coalesce(l.epoch = seen.epoch AND l.due_at IS NOT NULL AND NOT l.held, false)
                        FOR NO KEY UPDATE SKIP LOCKED) AS locked
 WHERE (SELECT p.n FROM malote.parked p WHERE p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key AND p.begun > 0
         ORDER BY p.n LIMIT 1) IS NULL
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at

-- name: save_hold
-- Records a confirmed conflict of service $1 on transport $2.
UPDATE malote.registration SET held_by = $3, is_copy = $4 WHERE service = $1 AND transport_id = $2

-- name: schedule_lane_heads
-- Makes lanes due in which nothing waited: dead letters had been left behind in them. A lane in which
-- something waits keeps its time. `asked`: as in `pin_lanes`. coalesce: as in `uncount_runs`.
UPDATE malote.lane l
   SET due_at = malote.clock() + asked.wait * interval '1 microsecond'
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key, unnest($4::float8[]) AS wait
        LIMIT (SELECT cardinality($2))) AS asked
 WHERE l.consumer = asked.consumer AND l.topic = asked.topic AND l.key = asked.key
   AND coalesce(l.due_at IS NULL AND NOT l.held, false)
