-- The latest requests with a key that were answered, of whichever callers. $1: key.
SELECT scope, status, done_at AS at, coalesce(headers, '[]') AS headers, body
  FROM malote_idempotency WHERE key = +$1 AND status IS NOT NULL ORDER BY done_at DESC LIMIT 10
