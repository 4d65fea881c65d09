-- The next ?3 sagas of source ?1 after the row ?2 whose states may have changed.
SELECT id, saga, events, last_at FROM saga_state WHERE source = ?1 AND events_read < events AND id > ?2 ORDER BY id LIMIT +?3
