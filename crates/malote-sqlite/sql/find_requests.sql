-- What load_request.sql would show of requests, each with its index. An expired claim counts as none.
-- $1: [[caller, scope, key, fingerprint in hex], …].
SELECT asked.key AS "index", r.fingerprint = unhex(asked.value ->> 3) AS same, r.status, r.headers, r.body,
       r.lease_until - clock.now AS remaining
  FROM malote_clock AS clock CROSS JOIN json_each($1) AS asked CROSS JOIN malote_idempotency AS r
 WHERE r.caller = asked.value ->> 0 AND r.scope = asked.value ->> 1 AND r.key = asked.value ->> 2
   AND (r.status IS NOT NULL OR NOT same OR remaining > 0)
