-- Releases the claim on a request that got no response.
DELETE FROM malote.idempotency WHERE request = sha256($1) AND owner = $2 AND status IS NULL
