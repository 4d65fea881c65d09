-- Makes lanes due in which nothing waited: dead letters had been left behind in them. A lane in which
-- something waits keeps its time. `asked`: as in pin_lanes.sql. coalesce: as in uncount_runs.sql.
UPDATE malote.lane l
   SET due_at = malote.clock() + asked.wait * interval '1 microsecond'
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key, unnest($4::float8[]) AS wait
        LIMIT (SELECT cardinality($2))) AS asked
 WHERE l.consumer = asked.consumer AND l.topic = asked.topic AND l.key = asked.key
   AND coalesce(l.due_at IS NULL AND NOT l.held, false)
