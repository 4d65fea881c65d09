-- The first record from ?1 to before ?2, with its time.
SELECT at, written_at FROM record WHERE at >= ?1 AND at < ?2 ORDER BY at LIMIT 1
