-- Lanes whose head waits for a process that handles its type, and that are not claimed.
-- $1 consumer, $2 the types, $3 at most so many.
SELECT p.topic, p.key, p.attempts, p.begun
  FROM json_each($2) AS each
 CROSS JOIN malote_parked AS p ON p.n IN (
       SELECT n FROM malote_parked
        WHERE consumer = +$1 AND class = 'unhandled' AND type = each.value ORDER BY n LIMIT +$3)
 CROSS JOIN malote_lane AS l ON l.consumer = p.consumer AND l.topic = p.topic AND l.key = p.key
 WHERE NOT l.held AND p.n = (
       SELECT n FROM malote_parked WHERE consumer = l.consumer AND topic = l.topic AND key = l.key ORDER BY n LIMIT 1)
 ORDER BY p.n LIMIT +$3
