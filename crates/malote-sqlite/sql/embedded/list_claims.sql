-- The live claims on store ?1 or service name ?2.
SELECT id, service, consumes, store, instance, term, is_active, database, expires_at - unixepoch('subsec') AS seconds_left FROM claim
 WHERE expires_at > unixepoch('subsec') AND (store = +?1 OR service = +?2) ORDER BY id
