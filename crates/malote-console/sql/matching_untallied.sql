-- As matching.sql, without the tally. With a type or source, it may read every event of the period.
SELECT at, n, key, correlation, saga FROM event
 WHERE ?1 IN ('', type) AND ?2 IN ('', source) AND at BETWEEN ?3 AND ?4 AND (+at, +n) <= (?4, ?5)
 ORDER BY at DESC, n DESC
