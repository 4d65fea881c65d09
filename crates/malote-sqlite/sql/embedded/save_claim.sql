-- Stores a claim for ?9 seconds, if it is live or ?10 says that it is new.
REPLACE INTO claim (id, service, consumes, store, instance, term, is_active, database, expires_at)
SELECT ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, unixepoch('subsec') + ?9
 WHERE ?10 OR EXISTS (SELECT 1 FROM claim WHERE id = ?1 AND expires_at > unixepoch('subsec'))
