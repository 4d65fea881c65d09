-- Cancels an operation whose command has not arrived yet, or marks a pending one as compensated; a stored answer stays.
-- $1 consumer, $2 operation, $3 fingerprint.
INSERT INTO malote_operation (consumer, id, fingerprint, at) VALUES ($1, $2, $3, (SELECT now FROM malote_clock))
ON CONFLICT (consumer, id) DO UPDATE SET compensated = 1, at = excluded.at WHERE reference IS NOT NULL AND type IS NULL
