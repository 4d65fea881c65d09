-- No attempt at messages $2 has begun after all: their runs do not count.
-- LIMIT: as in load_saga.sql.
-- coalesce hides a condition from the planner, which would expect few rows to meet it, and scan for those.
UPDATE malote.parked p SET begun = greatest(p.begun - 1, 0)
  FROM (SELECT unnest($2::int8[]) AS n LIMIT (SELECT cardinality($2))) AS asked
 WHERE p.n = asked.n AND coalesce(p.consumer = $1, false)
