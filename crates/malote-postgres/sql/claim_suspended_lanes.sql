-- Locks at most $3 lanes of consumer $1 whose head is a suspended message of type $2: from position $4 on (0 is the oldest, 1 the
-- newest), or, if $4 is null, the newest that have had no attempt. Skips claimed lanes as claim_unhandled_lanes.sql does.
WITH suspended AS NOT MATERIALIZED (
    SELECT n, consumer, topic, key, begun, history FROM malote.parked
     WHERE consumer = $1 AND type = $2 AND class = 'suspended'
), head AS NOT MATERIALIZED (
    SELECT * FROM suspended s
     WHERE s.begun = 0
       AND s.n = (SELECT p.n FROM malote.parked p
                   WHERE p.consumer = s.consumer AND p.topic = s.topic AND p.key = s.key ORDER BY p.n LIMIT 1)
       AND NOT (SELECT l.held FROM malote.lane l WHERE l.consumer = s.consumer AND l.topic = s.topic AND l.key = s.key)
), picked AS (
    (SELECT * FROM head WHERE $4::float8 IS NULL AND history = '[]' ORDER BY n DESC LIMIT $3)
    UNION ALL
    (SELECT * FROM head WHERE $4 IS NOT NULL AND n >= (SELECT min(n) + ((max(n) - min(n)) * $4)::int8 FROM suspended)
      ORDER BY n LIMIT $3)
)
SELECT l.topic, l.key
  FROM picked
 CROSS JOIN LATERAL (SELECT s.consumer, s.topic, s.key, s.epoch FROM malote.lane s
                      WHERE s.consumer = picked.consumer AND s.topic = picked.topic AND s.key = picked.key
                      LIMIT 1) AS seen
  JOIN malote.lane l ON l.consumer = seen.consumer AND l.topic = seen.topic AND l.key = seen.key AND l.epoch = seen.epoch
   FOR NO KEY UPDATE OF l SKIP LOCKED
