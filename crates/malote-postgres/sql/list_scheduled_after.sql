-- A page of scheduled messages, earliest first: at most $3, after the due time $1 and the id $2 if they are given.
SELECT s.id::text AS id, type, topic, key, due_at FROM malote.scheduled s
 WHERE due_at >= coalesce($1::timestamptz, '-infinity') AND ($2::uuid IS NULL OR (due_at, s.id) > ($1, $2))
 ORDER BY due_at, s.id LIMIT $3
