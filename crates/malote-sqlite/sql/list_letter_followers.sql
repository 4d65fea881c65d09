-- At most $3 dead letters, by position, that share a lane with the dead letters $1. Only lanes with at most $2 dead
-- letters and, unless $4, a newer parked message. No lanes in which one has failed again with an id above $5.
SELECT d.id
  FROM (SELECT DISTINCT by, topic, key FROM malote_dead WHERE id IN (SELECT value FROM json_each($1)) AND +by LIKE 'consumer %') AS a
 CROSS JOIN malote_lane AS l ON l.consumer = substr(a.by, 10) AND l.topic = a.topic AND l.key = a.key
 CROSS JOIN malote_dead AS d ON d.key = l.key AND +d.by = a.by AND d.topic = l.topic
 WHERE l.dead BETWEEN 2 AND +$2
   AND ($4 OR (SELECT max(p.n) FROM malote_parked AS p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key) > 0)
   AND (SELECT o.id FROM malote_dead AS o
         WHERE o.key = a.key AND +o.by = a.by AND o.topic = a.topic
           AND o.n IS NOT NULL AND -o.id < -$5 ORDER BY -o.id DESC LIMIT 1) IS NULL
 ORDER BY coalesce(d.n, d.id - 4611686018427387904) LIMIT +$3
