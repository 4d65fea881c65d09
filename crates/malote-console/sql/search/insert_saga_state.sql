-- Queues the saga of the event ?1, if it has one.
INSERT OR IGNORE INTO saga_state (event, saga, source) SELECT n, saga, source FROM event WHERE n = ?1 AND saga IS NOT NULL
