-- No call has begun for messages $2 of consumer $1. LIMIT: as in load_saga.sql.
UPDATE malote.parked p SET uncalled = true
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS what LIMIT (SELECT cardinality($2))) AS asked
 WHERE p.consumer = asked.consumer AND p.what = asked.what
