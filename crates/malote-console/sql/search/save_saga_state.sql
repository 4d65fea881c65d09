-- Marks the saga ?1 of source ?2 as read. ?3 is the hash of its business key or ID; NULL if the source has no state of it.
UPDATE saga_state SET is_read = 1, key_hash = ?3 WHERE saga = ?1 AND source = ?2 AND NOT is_read RETURNING event
