-- Idempotent HTTP requests.

-- name: check_request_committed
-- How many of the inbox rows of consumer $1 among $2 and $3 were committed by their requests, $4. LIMIT and the subquery: as in
-- `check_calls`.
SELECT count(*)
  FROM (SELECT unnest((SELECT $2::uuid[])), unnest($3::date[]), unnest($4::int8[])) AS e (event_id, day, request)
 CROSS JOIN LATERAL (SELECT request FROM malote.inbox i
                      WHERE i.consumer = $1 AND i.event_id = e.event_id AND i.day = e.day LIMIT 1) AS i
 WHERE i.request = e.request

-- name: claim_request
-- A claim on a request: makes its row, or shows the one that is there.
-- DO NOTHING locks nothing when the row is there, so a second request is told at once that the first
-- is running, even while the first writes its answer. No row at all means that somebody else's was
-- made in this instant, after this statement's snapshot: ask again.
WITH made AS (
    INSERT INTO malote.idempotency (request, caller, scope, key, fingerprint, owner, lease_until)
    VALUES (sha256($1), $2, $3, $4, $5, $6, malote.clock() + $7 * interval '1 microsecond')
    ON CONFLICT DO NOTHING
    RETURNING request
)
SELECT true AS won, true AS same, NULL::smallint AS status, NULL::text AS headers, NULL::bytea AS body,
       0::float8 AS remaining
  FROM made
UNION ALL
SELECT false, fingerprint = $5, status, coalesce(headers::text, '[]'), body,
       extract(epoch FROM lease_until - malote.clock())::float8
  FROM malote.idempotency
 WHERE request = sha256($1) AND NOT EXISTS (SELECT FROM made)

-- name: find_requests
-- What `claim_request` would show of the requests $1 with fingerprints $2, each with its number from 1. An expired
-- claim counts as none. LIMIT and the subquery: as in `check_calls`.
SELECT asked.number, r.fingerprint = asked.fingerprint AS same, r.status, coalesce(r.headers::text, '[]') AS headers, r.body,
       extract(epoch FROM r.lease_until - malote.clock())::float8 AS remaining
  FROM unnest((SELECT $1::bytea[]), $2::bytea[]) WITH ORDINALITY AS asked (name, fingerprint, number)
 CROSS JOIN LATERAL (SELECT * FROM malote.idempotency r WHERE r.request = sha256(asked.name) LIMIT 1) AS r
 WHERE r.status IS NOT NULL OR r.fingerprint <> asked.fingerprint OR r.lease_until > malote.clock()

-- name: insert_responses
-- Writes requests with their responses, also over expired claims; touches no row for a key that is taken.
-- The caller sorts them, as for `admit_events`. The first WHERE: as in `append_outbox`.
INSERT INTO malote.idempotency AS held
       (request, caller, scope, key, fingerprint, owner, status, headers, body, lease_until, done_at)
SELECT sha256(unnest($1::bytea[])), unnest($2::text[]), unnest($3::text[]), unnest($4::text[]), unnest($5::bytea[]),
       unnest($6::uuid[]), unnest($7::int2[]), unnest($8::text[])::json, unnest($9::bytea[]), now.at, now.at
  FROM (SELECT malote.clock() AS at) AS now
 WHERE current_setting('transaction_deferrable')::bool
ON CONFLICT (request) DO UPDATE
   SET owner = excluded.owner, status = excluded.status, headers = excluded.headers, body = excluded.body,
       done_at = excluded.done_at
 WHERE held.status IS NULL AND held.fingerprint = excluded.fingerprint AND held.lease_until <= excluded.done_at

-- name: list_requests
-- The latest requests with the key $1 that were answered, of whichever callers.
SELECT scope, status, done_at AS at, coalesce(headers::text, '[]') AS headers, body
  FROM malote.idempotency WHERE key = $1 AND status IS NOT NULL ORDER BY done_at DESC LIMIT 10

-- name: release_request
-- Releases the claim on a request that got no response.
DELETE FROM malote.idempotency WHERE request = sha256($1) AND owner = $2 AND status IS NULL

-- name: store_response
-- Stores the response, if the claim is still $2's and has none; touches no row otherwise. The last condition: as in
-- `append_outbox`.
UPDATE malote.idempotency
   SET status = $3, headers = $4::json, body = $5, done_at = malote.clock()
 WHERE request = sha256($1) AND owner = $2 AND status IS NULL AND current_setting('transaction_deferrable')::bool

-- name: take_over_request
-- Takes over a claim whose lease has passed, if it still has no answer. A row that its first owner is
-- writing to in this instant is skipped, not waited for.
UPDATE malote.idempotency
   SET owner = $3, lease_until = malote.clock() + $4 * interval '1 microsecond'
 WHERE request = (SELECT request FROM malote.idempotency
                   WHERE request = sha256($1) AND fingerprint = $2 AND status IS NULL AND lease_until <= malote.clock()
                     FOR UPDATE SKIP LOCKED)
