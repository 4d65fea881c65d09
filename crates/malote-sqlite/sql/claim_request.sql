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
