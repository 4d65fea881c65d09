-- At most $1 open incidents with ids after $2 and up to $3; only the ids $4, unless that is NULL.
SELECT id, at, kind, service, topic, detail FROM malote_incident
 WHERE id > +$2 AND id <= +$3 AND ($4 IS NULL OR id IN (SELECT value FROM json_each($4))) ORDER BY id LIMIT +$1
