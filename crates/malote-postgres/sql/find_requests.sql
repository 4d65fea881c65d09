-- What claim_request.sql would show of the requests $1 with fingerprints $2, each with its number from 1. An expired
-- claim counts as none. LIMIT and the subquery: as in check_calls.sql.
SELECT asked.number, r.fingerprint = asked.fingerprint AS same, r.status, coalesce(r.headers::text, '[]') AS headers, r.body,
       extract(epoch FROM r.lease_until - malote.clock())::float8 AS remaining
  FROM unnest((SELECT $1::bytea[]), $2::bytea[]) WITH ORDINALITY AS asked (name, fingerprint, number)
 CROSS JOIN LATERAL (SELECT * FROM malote.idempotency r WHERE r.request = sha256(asked.name) LIMIT 1) AS r
 WHERE r.status IS NOT NULL OR r.fingerprint <> asked.fingerprint OR r.lease_until > malote.clock()
