-- As rate.sql, for an index without a tally.
SELECT at / 60000, source, type, count(*) FROM event WHERE at >= ?1 GROUP BY 1, 2, 3
