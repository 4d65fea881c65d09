-- Counts messages that were handled in lanes with a dead letter, so that a redrive knows of them.
-- `asked`: as in pin_lanes.sql.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key, asked.handled
      FROM (SELECT $1 AS consumer, topic, key, count(*) AS handled FROM unnest($2::text[], $3::text[]) AS a (topic, key)
             GROUP BY topic, key LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.lane l USING (consumer, topic, key)
     WHERE l.dead > 0
     ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
       FOR NO KEY UPDATE OF l
)
UPDATE malote.lane l
   SET passed = l.passed + lane.handled
  FROM lane
 WHERE l.consumer = lane.consumer AND l.topic = lane.topic AND l.key = lane.key
