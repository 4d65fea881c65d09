-- A page of scheduled messages: at most $2, after the id $1.
SELECT id, type, payload FROM malote_scheduled WHERE id > $1 ORDER BY id LIMIT +$2
