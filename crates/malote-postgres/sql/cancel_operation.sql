-- Cancels an operation whose command has not arrived yet, or marks a pending one as compensated; a stored answer stays.
-- $1 consumer, $2 operation, $3 fingerprint.
INSERT INTO malote.operation AS o (consumer, id, fingerprint) VALUES ($1, $2, $3)
ON CONFLICT (consumer, id) DO UPDATE SET compensated = true, at = excluded.at WHERE o.reference IS NOT NULL AND o.type IS NULL
