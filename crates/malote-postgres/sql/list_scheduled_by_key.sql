-- Envelopes of the keys $1 that are not due yet, the next one first, at most $2.
SELECT id::text AS id, type, topic, key, due_at FROM malote.scheduled WHERE key = ANY($1) ORDER BY due_at, id LIMIT $2
