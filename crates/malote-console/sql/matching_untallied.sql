-- As matching.sql, for an index without a tally. It may read every event.
SELECT coalesce(correlation, saga, key) FROM event WHERE ?1 IN ('', type) AND ?2 IN ('', source) ORDER BY at DESC LIMIT +?3
