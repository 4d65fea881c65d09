-- The events that one name stands for and that were read last. Each index has them in this order, so SQLite
-- merges without sorting. An event is repeated for each of its columns that has the name.
SELECT * FROM event WHERE key = ?1
UNION ALL SELECT * FROM event WHERE correlation = ?1
UNION ALL SELECT * FROM event WHERE saga = ?1
ORDER BY n DESC
