-- The flows of the latest events of type ?1 from source ?2, at most ?3; '' matches all. The tally says in which minutes to look.
SELECT coalesce(e.correlation, e.saga, e.key) FROM tally AS t
 CROSS JOIN event AS e
    ON e.at >= t.minute * 60000 AND e.at < (t.minute + 1) * 60000 AND e.source = t.source AND e.type = t.type
 WHERE ?1 IN ('', t.type) AND ?2 IN ('', t.source)
 ORDER BY t.minute DESC, e.at DESC LIMIT +?3
