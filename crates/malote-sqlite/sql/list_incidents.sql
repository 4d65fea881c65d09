-- Open incidents, oldest first, at most $1.
SELECT id, at, kind, service, topic, detail FROM malote_incident ORDER BY id LIMIT +$1
