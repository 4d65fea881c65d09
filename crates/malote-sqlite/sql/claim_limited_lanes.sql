-- At most $3 unclaimed lanes of consumer $1 whose head waits for the limits of type $2, the oldest first.
SELECT n, topic, key, attempts, begun FROM malote_parked AS s
 WHERE s.consumer = +$1 AND s.type = +$2 AND s.class = 'limited' AND s.begun = 0
   AND s.n = (SELECT n FROM malote_parked WHERE consumer = s.consumer AND topic = s.topic AND key = s.key ORDER BY n LIMIT 1)
   AND NOT (SELECT held FROM malote_lane WHERE consumer = s.consumer AND topic = s.topic AND key = s.key)
 ORDER BY s.n LIMIT +$3
