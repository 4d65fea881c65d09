-- A row if the name ?1 stands for an event of type ?2 from source ?3 ('' matches all), after the position (?4, ?5) and before
-- the time ?6.
SELECT 1 FROM event
 WHERE (key = ?1 OR correlation = ?1 OR saga = ?1) AND ?2 IN ('', type) AND ?3 IN ('', source)
   AND (+at, +n) > (?4, ?5) AND +at < ?6
 LIMIT 1
