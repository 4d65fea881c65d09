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
