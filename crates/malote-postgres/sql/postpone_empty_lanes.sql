-- Looks at these lanes again in $4 microseconds: nothing is parked in them, and somebody is about to put
-- something there. `asked`: as in pin_lanes.sql.
UPDATE malote.lane l SET due_at = malote.clock() + $4 * interval '1 microsecond'
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
        LIMIT (SELECT cardinality($2))) AS asked
 WHERE l.consumer = asked.consumer AND l.topic = asked.topic AND l.key = asked.key
