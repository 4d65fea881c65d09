-- Envelopes of the keys $1 [key, …] that are not due yet, the next one first, at most $2.
SELECT id, type, topic, key, due_at FROM malote_scheduled
 WHERE key IN (SELECT value FROM json_each($1)) ORDER BY due_at, rowid LIMIT +$2
