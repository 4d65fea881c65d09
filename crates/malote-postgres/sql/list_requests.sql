-- The latest requests with the key $1 that were answered, of whichever callers.
SELECT scope, status, done_at AS at, coalesce(headers::text, '[]') AS headers, body
  FROM malote.idempotency WHERE key = $1 AND status IS NOT NULL ORDER BY done_at DESC LIMIT 10
