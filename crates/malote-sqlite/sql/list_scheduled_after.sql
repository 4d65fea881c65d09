-- A page of scheduled messages, earliest first: at most $3, after the due time $1 and the id $2 if they are given.
SELECT id, type, topic, key, due_at FROM malote_scheduled
 WHERE due_at >= coalesce($1, -9223372036854775807) AND ($2 IS NULL OR (due_at, id) > ($1, $2))
 ORDER BY due_at, id LIMIT +$3
