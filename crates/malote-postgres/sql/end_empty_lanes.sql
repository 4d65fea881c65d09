-- Ends these locked lanes. An empty one is removed, unless it has a dead letter; one that has messages after all
-- becomes due. A separate statement, so that it sees what was parked before the locks were taken.
-- `asked`: as in pin_lanes.sql. ORDER BY picks the index that has the key; EXISTS may get one that has only the consumer.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key,
           (SELECT p.n FROM malote.parked p
             WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1) IS NULL AS empty
      FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
            LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.lane l USING (consumer, topic, key)
), gone AS (
    DELETE FROM malote.lane l USING lane
     WHERE l.consumer = lane.consumer AND l.topic = lane.topic AND l.key = lane.key
       AND lane.empty AND l.dead <= 0 AND NOT l.held
)
UPDATE malote.lane l
   SET due_at = CASE WHEN NOT lane.empty THEN malote.clock() END
  FROM lane
 WHERE l.consumer = lane.consumer AND l.topic = lane.topic AND l.key = lane.key
   AND NOT (lane.empty AND l.dead <= 0 AND NOT l.held)
