-- The first record from ?1 to before ?2, with its age in milliseconds.
SELECT at, now - written_at FROM record, log_clock WHERE at >= ?1 AND at < ?2 ORDER BY at LIMIT 1
