-- The identity of the log, and the claims on it.

-- name: list_claims
-- The live claims on store ?1 or service name ?2.
SELECT id, service, consumes, store, instance, term, is_active, database, expires_at - unixepoch('subsec') AS seconds_left FROM claim
 WHERE expires_at > unixepoch('subsec') AND (store = +?1 OR service = +?2) ORDER BY id

-- name: load_identity
-- The log's ID and its file.
SELECT id, file FROM log_identity, pragma_database_list WHERE name = 'main'

-- name: remove_expired_claims
-- Removes the claims of processes that have stopped.
DELETE FROM claim WHERE expires_at <= unixepoch('subsec')

-- name: save_claim
-- Stores a claim for ?9 seconds, if it is live or ?10 says that it is new.
REPLACE INTO claim (id, service, consumes, store, instance, term, is_active, database, expires_at)
SELECT ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, unixepoch('subsec') + ?9
 WHERE ?10 OR EXISTS (SELECT 1 FROM claim WHERE id = ?1 AND expires_at > unixepoch('subsec'))
