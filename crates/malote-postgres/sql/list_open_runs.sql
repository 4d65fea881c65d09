-- Runs of these that have begun and not ended. `asked`: as in pin_lanes.sql.
SELECT what, begun
  FROM (SELECT DISTINCT $1 AS consumer, unnest($2::text[]) AS what LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.run USING (consumer, what)
