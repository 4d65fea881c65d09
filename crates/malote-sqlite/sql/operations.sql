-- A participant's operations and deferred replies.

-- name: cancel_operation
-- Cancels an operation whose command has not arrived yet, or marks a pending one as compensated; a stored answer stays.
-- $1 consumer, $2 operation, $3 fingerprint.
INSERT INTO malote_operation (consumer, id, fingerprint, at) VALUES ($1, $2, $3, (SELECT now FROM malote_clock))
ON CONFLICT (consumer, id) DO UPDATE SET compensated = 1, at = excluded.at WHERE reference IS NOT NULL AND type IS NULL

-- name: check_deferred
-- Whether the reply to operation $2 of consumer $1 was deferred.
SELECT route IS NOT NULL FROM malote_operation WHERE consumer = $1 AND id = $2

-- name: check_skip
-- Whether claimed command $1 has had no call, and its compensation is parked in its lane. An incident may be a restore that has
-- lost the trace of a call.
SELECT 1 FROM malote_parked AS p
 WHERE p.n = $1 AND p.uncalled AND p.begun = 1 AND p.history = '[]'
   AND NOT EXISTS (SELECT 1 FROM malote_incident WHERE at >= p.parked_at)
   AND (SELECT value ->> 1 FROM json_each(p.record_headers) WHERE value ->> 0 = 'ce_malotesagaoperation') IN (
        SELECT (SELECT value ->> 1 FROM json_each(q.record_headers) WHERE value ->> 0 = 'ce_malotesagaundoes')
          FROM malote_parked AS q
         WHERE q.consumer = p.consumer AND q.topic = p.topic AND q.key = p.key ORDER BY q.n LIMIT 1000)

-- name: defer_reply
-- Stores operation $2 of consumer $1 as pending (see migration 22), with reference $3, route $4 and fingerprint $5. It has a row
-- only if its compensation has arrived during its call.
INSERT INTO malote_operation (consumer, id, reference, route, fingerprint, at)
VALUES ($1, $2, $3, $4, $5, (SELECT now FROM malote_clock) + 8760000 * 3600000)
ON CONFLICT (consumer, id) DO UPDATE SET reference = excluded.reference, route = excluded.route, fingerprint = excluded.fingerprint, compensated = 1

-- name: find_deferred
-- The operation of consumer $1 that reference $2 names: of those that take a reply of type $3, the unanswered one.
SELECT id, route, type, compensated FROM malote_operation o INDEXED BY malote_operation_reference WHERE consumer = +$1 AND reference = +$2
 ORDER BY NOT EXISTS (SELECT 1 FROM json_each(o.route, '$.replies') r WHERE r.key = +$3), type IS NOT NULL LIMIT 1

-- name: list_operations
-- Whether consumer $1 has executed the operations $2. One with neither a reply nor a deferred reply was skipped.
SELECT id, (type IS NOT NULL OR route IS NOT NULL) AS executed
  FROM malote_operation WHERE consumer = $1 AND id IN (SELECT value FROM json_each($2))

-- name: load_operations
-- What is known of an operation. The write lock keeps whoever else asks about it waiting.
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
