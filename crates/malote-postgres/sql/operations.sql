-- A participant's operations and deferred replies.
--
-- A saga may send "charge the card" several times, and its compensation may even arrive first. All those sendings are one *operation*,
-- with one row here, so that the charge takes effect at most once. The row's columns tell its state:
--   * `type` is set: it was executed, and a repeated command gets this stored reply. With `is_held`, the reply was not sent, because
--     the step is part of a *run*: consecutive steps that the application executes in one request, where a later step replies for all.
--   * `route` is set, and `type` is not: it is pending, and the application replies later under `reference`. Its `at` lies 1000 years
--     ahead, so that retention keeps it.
--   * neither is set: its compensation came first, and the command is skipped.
--
-- malote marks its transactions by beginning them as DEFERRABLE. So a write that has `WHERE current_setting('transaction_deferrable')`
-- stores nothing once a handler has ended that transaction with its own COMMIT or ROLLBACK.
--
-- A *fingerprint* identifies a command's content and its saga, and a repeated command must match it. A message that cannot be handled yet
-- is *parked* in its *lane*, the queue of one consumer, topic and key. A worker *claims* a lane to handle its first message.

-- name: cancel_operation
-- Records that the compensation of operation $2 of consumer $1 has arrived. $3 is the fingerprint.
--   * No row: the command has not arrived yet. The new row has neither `type` nor `route`, so the command will be skipped.
--   * Pending: it is marked as `compensated`, and its retention begins now.
--   * Executed or skipped: it stays as it is.
INSERT INTO malote.operation AS o (consumer, id, fingerprint) VALUES ($1, $2, $3)
ON CONFLICT (consumer, id) DO UPDATE SET compensated = true, at = excluded.at WHERE o.reference IS NOT NULL AND o.type IS NULL

-- name: check_compensated
-- Returns a row if the compensation of operation $2 of consumer $1 has arrived before its deferred reply.
SELECT FROM malote.operation WHERE consumer = $1 AND id = $2 AND compensated

-- name: check_deferred
-- Whether the reply to operation $2 of consumer $1 was deferred.
SELECT route IS NOT NULL FROM malote.operation WHERE consumer = $1 AND id = $2

-- name: check_skip
-- Returns a row if the parked command $1 may be skipped, because its compensation is parked in the same lane: that one's header `undoes`
-- names the command's operation. Skipping is safe only if the command has had no effect:
--   * its handler is transactional ($2), so failed attempts were rolled back, or
--   * it was never called: it was parked before any call (`uncalled`), the present attempt is the only one begun, and none has failed
--     (`history`). A restore may have lost the trace of a call, so there must be no incident or server restart since it was parked.
-- coalesce hides these conditions from the planner, which would expect few rows to meet them, and scan for those.
SELECT FROM malote.parked p
 WHERE p.n = $1
   AND ($2 OR coalesce(p.uncalled AND p.begun = 1 AND p.history = '[]', false)
          AND coalesce(greatest((SELECT max(at) FROM malote.incident), pg_postmaster_start_time()) < p.parked_at, false))
   AND p.header_values[array_position(p.header_names, 'ce_malotesagaoperation')] IN (
        SELECT q.header_values[array_position(q.header_names, 'ce_malotesagaundoes')] FROM malote.parked q
         WHERE q.consumer = p.consumer AND q.topic = p.topic AND q.key = p.key ORDER BY q.n LIMIT 1000)

-- name: defer_reply
-- Stores operation $2 of consumer $1 as pending, with reference $3, route $4 and fingerprint $5. The *route* is what the later reply needs
-- of the command. A row exists already only if the compensation has arrived during the call, so a conflict sets `compensated`.
INSERT INTO malote.operation (consumer, id, reference, route, fingerprint, at)
SELECT $1, $2, $3, $4::jsonb, $5, malote.clock() + interval '8760000 hours' WHERE current_setting('transaction_deferrable')::bool
ON CONFLICT (consumer, id) DO UPDATE SET reference = excluded.reference, route = excluded.route, fingerprint = excluded.fingerprint, compensated = true

-- name: find_deferred
-- Locks the operation of consumer $1 that reference $2 names. If several have that reference, it prefers one that accepts a reply of type
-- $3, and among those an unanswered one. A route without a list of `replies` accepts any type. False sorts first.
SELECT id, route::text AS route, type, compensated FROM malote.operation o WHERE consumer = $1 AND reference = $2
 ORDER BY (nullif(o.route -> 'replies', 'null') ? $3) IS FALSE, type IS NOT NULL LIMIT 1 FOR UPDATE

-- name: list_held_replies
-- Those of the operations $2 of consumer $1 that have committed within a run, without sending their replies. It takes no lock, so it does
-- not wait for a step in progress. The LIMIT and the subquery make the planner look up each row by its key.
SELECT o.id, o.fingerprint
  FROM unnest((SELECT $2::text[])) AS wanted,
       LATERAL (SELECT id, fingerprint, is_held FROM malote.operation WHERE consumer = $1 AND id = wanted LIMIT 1) AS o
 WHERE o.is_held

-- name: list_operations
-- Whether consumer $1 has executed the operations $2. One with neither a reply nor a deferred reply was skipped.
SELECT id, (type IS NOT NULL OR route IS NOT NULL) AS executed
  FROM malote.operation WHERE consumer = $1 AND id = ANY ($2)

-- name: list_unsent_replies
-- The held replies of the operations $2 of consumer $1, with their positions in $2 from 1, unless a later step has replied for the run.
-- $3 and $4 identify each run's row in the inbox, the table of handled messages. Its `request` is positive until a later step has sent the
-- run's reply, and negative after that.
SELECT asked.number, o.type, o.topic, o.key, o.content_type, o.payload
  FROM unnest((SELECT $2::text[]), $3::uuid[], $4::date[]) WITH ORDINALITY AS asked (operation, event_id, day, number),
       LATERAL (SELECT * FROM malote.operation WHERE consumer = $1 AND id = asked.operation LIMIT 1) AS o
 WHERE o.is_held
   AND (SELECT i.request > 0 FROM malote.inbox i WHERE i.consumer = $1 AND i.event_id = asked.event_id AND i.day = asked.day)

-- name: load_operations
-- What is known of the operations $2 of consumer $1. It is a separate statement after `lock_operations`, so that its snapshot includes what
-- the previous holder of a lock has committed. The outer LIMIT cuts nothing off, but makes the planner expect one row and keep a plan with
-- index lookups. The inner one keeps it from reading all of a consumer's rows.
SELECT o.*
  FROM (SELECT * FROM unnest($2::text[]) AS id LIMIT (SELECT cardinality($2))) AS wanted,
       LATERAL (SELECT id, type, topic, key, content_type, payload, fingerprint FROM malote.operation
                 WHERE consumer = $1 AND id = wanted.id LIMIT 1) AS o

-- name: lock_operations
-- Serialises transactions on one operation, even before it has a row: a row inserted only to be locked would read as
-- "cancelled" once committed. An advisory lock ends with the transaction. Two names with one hash only wait for each
-- other. If two transactions lock several operations in different orders, the server detects the deadlock and one of
-- them is retried. $1 consumer, $2 operations.
SELECT pg_advisory_xact_lock(hashtextextended('malote operation malote. ' || $1 || ' ' || id, 0)) FROM unnest($2::text[]) AS id

-- name: remove_operation
-- Removes operation $2 of consumer $1, whose saga ended so long ago that a new saga is using its ID.
DELETE FROM malote.operation WHERE consumer = $1 AND id = $2

-- name: store_deferred_reply
-- Stores the reply to the deferred operation $2 of consumer $1. Its retention begins now.
UPDATE malote.operation SET type = $3, topic = $4, key = $5, content_type = $6, payload = $7, at = malote.clock()
 WHERE consumer = $1 AND id = $2

-- name: store_operations
-- Stores the replies of consumer $1 to the operations $2. An operation that has a row keeps it.
-- The WHERE stores nothing if a handler has rolled the transaction back, because the replies would then report work that was undone.
INSERT INTO malote.operation (consumer, id, type, topic, key, content_type, payload, fingerprint)
SELECT $1, * FROM unnest($2::text[], $3::text[], $4::text[], $5::text[], $6::text[], $7::bytea[], $8::text[])
 WHERE current_setting('transaction_deferrable')::bool
ON CONFLICT (consumer, id) DO NOTHING

-- name: wake_commands
-- Suppose that a command has failed and waits for its next attempt, and that its saga gives up and sends the compensation. That is
-- parked behind the command, and would have to wait too. So this makes the lanes $2, $3 of consumer $1 due at once if their first
-- message is such a command, and a later one makes its wait pointless:
--   * its compensation, if the command's type is in $4, whose handlers have no effect outside their transaction;
--   * a resend, if the command is from the consumer's own saga, and has failed or timed out. A command whose handler has only asked to be
--     called again later keeps its wait; or
--   * any message, such as a loop's next element, if the command is from the consumer's own saga, and an operator has skipped its step.
-- The statement has four parts:
--   * `asked` lists the lanes. Its LIMIT cuts nothing off, but makes the planner look up each lane by its key.
--   * `head` is the lane's first message. It awaits a retry if no attempt is in progress (`begun`), and it waits neither for a rate or
--     concurrency limit or a pause (`limited`) nor for another release that has its handler (`unhandled`).
--   * `locked` locks the lane. It omits one that was claimed meanwhile, which renews its `epoch`, or that a dead letter blocks (`held`).
--   * `later` searches the lane for such a message. An operation begins with its saga's ID, and ends with its step.
-- All these lanes exist, so nothing is inserted. It is an upsert because that always uses the primary key, unlike a join.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT a.consumer, a.topic, a.key, malote.clock()
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.lane a USING (consumer, topic, key)
 CROSS JOIN LATERAL (SELECT p.n,
                            p.header_values[array_position(p.header_names, 'ce_malotesagaoperation')] AS operation,
                            p.begun = 0 AND p.class NOT IN ('limited', 'unhandled') AS awaits_retry,
                            p.type = ANY ($4::text[]) AS is_transactional,
                            p.header_values[array_position(p.header_names, 'ce_source')] = convert_to($1, 'UTF8') AS is_of_own_saga,
                            p.history ~ '"symptom":"(error|slow)"' AS has_failed_or_timed_out
                       FROM malote.parked p WHERE p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key
                      ORDER BY p.n LIMIT 1) AS head
 CROSS JOIN LATERAL (SELECT FROM malote.lane l
                      WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key
                        AND coalesce(head.awaits_retry AND l.epoch = a.epoch AND l.due_at = a.due_at AND NOT l.held, false)
                        FOR NO KEY UPDATE SKIP LOCKED) AS locked
 WHERE EXISTS (
        SELECT FROM (SELECT q.n,
                            q.header_values[array_position(q.header_names, 'ce_malotesagaundoes')] AS undoes,
                            q.header_values[array_position(q.header_names, 'ce_malotesagaoperation')] AS operation
                       FROM malote.parked q WHERE q.consumer = a.consumer AND q.topic = a.topic AND q.key = a.key
                      ORDER BY q.n LIMIT 1000) AS later
         WHERE (head.is_transactional AND later.undoes = head.operation)
            OR (head.is_of_own_saga AND head.has_failed_or_timed_out AND later.n <> head.n AND later.operation = head.operation)
            OR (head.is_of_own_saga AND later.n <> head.n AND EXISTS (
                    SELECT FROM malote.saga_log s
                     WHERE s.saga = substring(encode(head.operation, 'escape') FROM '^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}')::uuid
                       AND s.what = 'skipped' AND position(convert_to(':' || s.leg, 'UTF8') IN head.operation) > 0)))
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at
