-- Stores operation $2 of consumer $1 as pending (see migration 36), with reference $3, route $4 and fingerprint $5. It has a row
-- only if its compensation has arrived during its call. WHERE: as in store_operations.sql.
INSERT INTO malote.operation (consumer, id, reference, route, fingerprint, at)
SELECT $1, $2, $3, $4::jsonb, $5, malote.clock() + interval '8760000 hours' WHERE current_setting('transaction_deferrable')::bool
ON CONFLICT (consumer, id) DO UPDATE SET reference = excluded.reference, route = excluded.route, fingerprint = excluded.fingerprint, compensated = true
