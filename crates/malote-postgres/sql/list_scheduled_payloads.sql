-- A page of scheduled messages: at most $2, after the id $1 if there is one.
SELECT id, type, payload FROM malote.scheduled
 WHERE id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000') AND id IS DISTINCT FROM $1 ORDER BY id LIMIT $2
