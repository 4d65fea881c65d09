-- Stores operation $2 of consumer $1 as pending (see migration 22), with reference $3, route $4 and fingerprint $5. It has a row
-- only if its compensation has arrived during its call.
INSERT INTO malote_operation (consumer, id, reference, route, fingerprint, at)
VALUES ($1, $2, $3, $4, $5, (SELECT now FROM malote_clock) + 8760000 * 3600000)
ON CONFLICT (consumer, id) DO UPDATE SET reference = excluded.reference, route = excluded.route, fingerprint = excluded.fingerprint, compensated = 1
