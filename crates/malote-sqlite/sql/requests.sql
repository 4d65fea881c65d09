-- Idempotent HTTP requests.

-- name: claim_request
-- Claims requests that nobody has claimed, or whose claims are over; returns the owners of those that were to be had.
-- ?: caller, scope, key, fingerprint, owner, milliseconds; a row for each request.
INSERT INTO malote_idempotency AS held (caller, scope, key, fingerprint, owner, lease_until)
VALUES (?, ?, ?, ?, ?, (SELECT now FROM malote_clock) + ?)
ON CONFLICT (caller, scope, key) DO UPDATE
SET owner = excluded.owner, lease_until = excluded.lease_until
WHERE held.fingerprint = excluded.fingerprint
  AND held.status IS NULL
  AND held.lease_until <= (SELECT now FROM malote_clock)
RETURNING owner

-- name: find_requests
-- What `load_request` would show of requests, each with its index. An expired claim counts as none.
-- $1: [[caller, scope, key, fingerprint in hex], …].
SELECT asked.key AS "index", r.fingerprint = unhex(asked.value ->> 3) AS same, r.status, r.headers, r.body,
       r.lease_until - clock.now AS remaining
  FROM malote_clock AS clock CROSS JOIN json_each($1) AS asked CROSS JOIN malote_idempotency AS r
 WHERE r.caller = asked.value ->> 0 AND r.scope = asked.value ->> 1 AND r.key = asked.value ->> 2
   AND (r.status IS NOT NULL OR NOT same OR remaining > 0)

-- name: insert_responses
-- Writes requests with their responses, also over expired claims; touches no row for a key that is taken.
-- $1: [[caller, scope, key, fingerprint in hex, owner, status, headers, body in hex], …].
INSERT INTO malote_idempotency AS held (caller, scope, key, fingerprint, owner, status, headers, body, lease_until, done_at)
SELECT value ->> 0, value ->> 1, value ->> 2, unhex(value ->> 3), value ->> 4, value ->> 5, value -> 6, unhex(value ->> 7),
       clock.now, clock.now
  FROM malote_clock AS clock, json_each($1) WHERE true
ON CONFLICT (caller, scope, key) DO UPDATE
   SET owner = excluded.owner, status = excluded.status, headers = excluded.headers, body = excluded.body,
       done_at = excluded.done_at
 WHERE held.status IS NULL AND held.fingerprint = excluded.fingerprint AND held.lease_until <= excluded.done_at

-- name: list_requests
-- The latest requests with a key that were answered, of whichever callers. $1: key.
SELECT scope, status, done_at AS at, coalesce(headers, '[]') AS headers, body
  FROM malote_idempotency WHERE key = +$1 AND status IS NOT NULL ORDER BY done_at DESC LIMIT 10

-- name: load_request
-- What stands in the way of a claim.
-- $1 caller, $2 scope, $3 key, $4 fingerprint.
SELECT fingerprint = $4 AS same, status, headers, body,
       MAX(lease_until - (SELECT now FROM malote_clock), 1) AS remaining
FROM malote_idempotency WHERE caller = $1 AND scope = $2 AND key = $3

-- name: release_request
-- Frees a claim that came to nothing, if it is still the caller's own and has no answer.
-- $1 caller, $2 scope, $3 key, $4 owner.
DELETE FROM malote_idempotency
WHERE caller = $1 AND scope = $2 AND key = $3 AND owner = $4 AND status IS NULL

-- name: store_response
-- Records the answer, if the claim is still the caller's own: the number of rows says so.
-- $1 caller, $2 scope, $3 key, $4 owner, $5 status, $6 headers, $7 body.
UPDATE malote_idempotency
SET status = $5, headers = $6, body = $7, done_at = (SELECT now FROM malote_clock)
WHERE caller = $1 AND scope = $2 AND key = $3 AND owner = $4 AND status IS NULL
