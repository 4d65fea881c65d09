-- At most $3 unclaimed lanes of consumer $1 whose head is a suspended message of type $2: from position $4 on (0 is the oldest, 1
-- the newest), or, if $4 is null, the newest that have had no attempt.
WITH suspended AS NOT MATERIALIZED (
    SELECT n, consumer, topic, key, attempts, begun, history FROM malote_parked
     WHERE consumer = +$1 AND type = +$2 AND class = 'suspended'
), head AS NOT MATERIALIZED (
    SELECT * FROM suspended AS s
     WHERE s.begun = 0
       AND s.n = (SELECT n FROM malote_parked WHERE consumer = s.consumer AND topic = s.topic AND key = s.key ORDER BY n LIMIT 1)
       AND NOT (SELECT held FROM malote_lane WHERE consumer = s.consumer AND topic = s.topic AND key = s.key)
), extent (oldest, newest) AS (
    SELECT (SELECT min(n) FROM suspended), (SELECT max(n) FROM suspended)
)
SELECT * FROM (SELECT * FROM head WHERE $4 IS NULL AND history = '[]' ORDER BY n DESC LIMIT +$3)
UNION ALL
SELECT * FROM (SELECT * FROM head WHERE n >= (SELECT oldest + CAST((newest - oldest) * $4 AS INTEGER) FROM extent)
                ORDER BY n LIMIT +$3)
