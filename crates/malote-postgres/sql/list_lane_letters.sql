-- The dead letters of these lanes of consumer $1. A lane counts its own, so most calls read none. `asked`: as in pin_lanes.sql.
SELECT d.*
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
        LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.lane l USING (consumer, topic, key)
 CROSS JOIN LATERAL (SELECT d.id AS n, d.by, d.what, d.topic, d.record_key, d.header_names, d.header_values, d.record_payload
                       FROM malote.dead d
                      WHERE l.dead > 0 AND left(d.key, 200) = left(l.key, 200)
                        -- keeps the planner from the primary key, whose prefix matches all letters of the consumer
                        AND (d.by, d.topic, d.key) IS NOT DISTINCT FROM ('consumer ' || l.consumer, l.topic, l.key)
                      LIMIT 100) AS d
