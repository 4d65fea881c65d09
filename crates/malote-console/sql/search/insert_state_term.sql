-- Adds the term ?1 to the state ?2, unless its value, whose erasure hash is ?3, has been erased since the saga started.
INSERT OR IGNORE INTO state_term
SELECT ?1, id FROM saga_state AS s WHERE id = ?2 AND NOT EXISTS (SELECT 1 FROM erasure WHERE key_hash = ?3 AND at >= s.started_at)
