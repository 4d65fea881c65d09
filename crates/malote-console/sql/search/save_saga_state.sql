-- Marks the saga ?1 of source ?2 as read after ?3 events. Its start ?4 and its key's hash ?5 are NULL if they are unknown.
UPDATE saga_state
   SET events_read = max(events_read, ?3), started_at = min(started_at, coalesce(?4, started_at)), key_hash = coalesce(?5, key_hash)
 WHERE saga = ?1 AND source = ?2 RETURNING id
