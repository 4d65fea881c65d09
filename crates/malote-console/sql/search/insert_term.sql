-- Adds the term ?1 to the event ?2, unless its value, whose erasure hash is ?3, has been erased since.
INSERT OR IGNORE INTO term
SELECT ?1, n FROM event AS e WHERE n = ?2 AND NOT EXISTS (SELECT 1 FROM erasure WHERE key_hash = ?3 AND at >= e.at)
