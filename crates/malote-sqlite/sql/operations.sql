-- A participant's operations and deferred replies.
--
-- A saga may send "charge the card" several times, and its compensation may even arrive first. All those sendings are one *operation*,
-- with one row here, so that the charge takes effect at most once. The row's columns tell its state:
--   * `type` is set: it was executed, and a repeated command gets this stored reply.
--   * `route` is set, and `type` is not: it is *pending*. Its handler has deferred the reply, and sends it later under `reference`.
--   * neither is set: its compensation came first, and the command is skipped.
--
-- A *fingerprint* identifies a command's content and its saga, and a repeated command must match it. A message that cannot be handled yet
-- is *parked* in its *lane*, the queue of one consumer, topic and key.
--
-- `+$1` is the same value as `$1`. The plus keeps SQLite from compiling the statement anew for each value.

-- name: cancel_operation
-- Cancels an operation whose command has not arrived yet, or marks a pending one as compensated; a stored answer stays.
-- $1 consumer, $2 operation, $3 fingerprint.
INSERT INTO malote_operation (consumer, id, fingerprint, at) VALUES ($1, $2, $3, (SELECT now FROM malote_clock))
ON CONFLICT (consumer, id) DO UPDATE SET compensated = 1, at = excluded.at WHERE reference IS NOT NULL AND type IS NULL

-- name: check_deferred
-- Whether the reply to operation $2 of consumer $1 was deferred.
SELECT route IS NOT NULL FROM malote_operation WHERE consumer = $1 AND id = $2

-- name: check_skip
-- Returns a row if the parked command $1 may be skipped, because its compensation is parked in the same lane: that one's header `undoes`
-- names the command's operation. A header is a JSON pair of name and value.
-- Skipping is safe only if the command's handler was never called: it was parked before any call (`uncalled`), the present attempt is the
-- only one begun, and none has failed (`history`). A restore may have lost the trace of a call, so there must be no incident since it was
-- parked.
SELECT 1 FROM malote_parked AS p
 WHERE p.n = $1 AND p.uncalled AND p.begun = 1 AND p.history = '[]'
   AND NOT EXISTS (SELECT 1 FROM malote_incident WHERE at >= p.parked_at)
   AND (SELECT value ->> 1 FROM json_each(p.record_headers) WHERE value ->> 0 = 'ce_malotesagaoperation') IN (
        SELECT (SELECT value ->> 1 FROM json_each(q.record_headers) WHERE value ->> 0 = 'ce_malotesagaundoes')
          FROM malote_parked AS q
         WHERE q.consumer = p.consumer AND q.topic = p.topic AND q.key = p.key ORDER BY q.n LIMIT 1000)

-- name: defer_reply
-- Stores operation $2 of consumer $1 as pending, with reference $3, route $4 and fingerprint $5. The *route* is what the later reply needs
-- of the command. `at` is set 1000 years ahead, so that retention keeps the row.
-- A row exists already only if the compensation has arrived during the call, so a conflict sets `compensated`.
INSERT INTO malote_operation (consumer, id, reference, route, fingerprint, at)
VALUES ($1, $2, $3, $4, $5, (SELECT now FROM malote_clock) + 8760000 * 3600000)
ON CONFLICT (consumer, id) DO UPDATE SET reference = excluded.reference, route = excluded.route, fingerprint = excluded.fingerprint, compensated = 1

-- name: find_deferred
-- The operation of consumer $1 that reference $2 names. If several have that reference, it prefers one whose route lists a reply of type
-- $3, and among those an unanswered one. False sorts first.
SELECT id, route, type, compensated FROM malote_operation o INDEXED BY malote_operation_reference WHERE consumer = +$1 AND reference = +$2
 ORDER BY NOT EXISTS (SELECT 1 FROM json_each(o.route, '$.replies') r WHERE r.key = +$3), type IS NOT NULL LIMIT 1

-- name: list_operations
-- Whether consumer $1 has executed the operations $2. One with neither a reply nor a deferred reply was skipped.
SELECT id, (type IS NOT NULL OR route IS NOT NULL) AS executed
  FROM malote_operation WHERE consumer = $1 AND id IN (SELECT value FROM json_each($2))

-- name: load_operations
-- The stored reply and the fingerprint of operation $2 of consumer $1. It takes no lock, because SQLite has one writer at a time.
SELECT type, topic, key, content_type, payload, fingerprint FROM malote_operation WHERE consumer = $1 AND id = $2

-- name: remove_operation
-- Removes operation $2 of consumer $1.
DELETE FROM malote_operation WHERE consumer = $1 AND id = $2

-- name: store_deferred_reply
-- Stores the reply to the deferred operation $2 of consumer $1. Its retention begins now.
UPDATE malote_operation SET type = $3, topic = $4, key = $5, content_type = $6, payload = $7, at = (SELECT now FROM malote_clock)
 WHERE consumer = $1 AND id = $2

-- name: store_operations
-- Records the answer to an operation; what is known already stays. $1 consumer, $2 operation, $3 type, $4 topic,
-- $5 key, $6 content type, $7 payload, $8 fingerprint.
INSERT INTO malote_operation (consumer, id, type, topic, key, content_type, payload, fingerprint, at)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, (SELECT now FROM malote_clock))
ON CONFLICT (consumer, id) DO NOTHING
