-- Adds the saga of the event ?1, if it has one.
INSERT OR IGNORE INTO saga_state (saga, source, started_at, last_at)
SELECT saga, source, at, at FROM event WHERE n = ?1 AND saga IS NOT NULL
