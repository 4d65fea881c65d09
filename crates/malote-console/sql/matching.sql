-- The events of type ?1 from source ?2 ('' matches all), backwards from the position (?4, ?5) to the time ?3. The tally says in
-- which minutes to look.
SELECT e.at, e.n, e.key, e.correlation, e.saga FROM tally AS t
 CROSS JOIN event AS e
    ON e.at >= t.minute * 60000 AND e.at < (t.minute + 1) * 60000 AND e.source = t.source AND e.type = t.type
 WHERE ?1 IN ('', t.type) AND ?2 IN ('', t.source) AND t.minute BETWEEN ?3 / 60000 AND ?4 / 60000
   AND +e.at >= ?3 AND (+e.at, +e.n) <= (?4, ?5)
 ORDER BY t.minute DESC, e.at DESC, e.n DESC
