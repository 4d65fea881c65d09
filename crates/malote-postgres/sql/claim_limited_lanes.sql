-- Locks at most $3 lanes of consumer $1 whose head waits for the limits of type $2, the oldest first. Skips claimed lanes as
-- claim_unhandled_lanes.sql does.
WITH picked AS (
    SELECT s.consumer, s.topic, s.key FROM malote.parked s
     WHERE s.consumer = $1 AND s.type = $2 AND s.class = 'limited' AND s.begun = 0
       AND s.n = (SELECT p.n FROM malote.parked p
                   WHERE p.consumer = s.consumer AND p.topic = s.topic AND p.key = s.key ORDER BY p.n LIMIT 1)
       AND NOT (SELECT l.held FROM malote.lane l WHERE l.consumer = s.consumer AND l.topic = s.topic AND l.key = s.key)
     ORDER BY s.n LIMIT $3
)
SELECT l.topic, l.key
  FROM picked
 CROSS JOIN LATERAL (SELECT s.consumer, s.topic, s.key, s.epoch FROM malote.lane s
                      WHERE s.consumer = picked.consumer AND s.topic = picked.topic AND s.key = picked.key
                      LIMIT 1) AS seen
  JOIN malote.lane l ON l.consumer = seen.consumer AND l.topic = seen.topic AND l.key = seen.key AND l.epoch = seen.epoch
   FOR NO KEY UPDATE OF l SKIP LOCKED
