-- The types of which messages wait for a process that handles them, each counted up to $1. The different consumers and
-- types are few, and each is looked up in the index.
WITH RECURSIVE waiting AS (
    (SELECT consumer, type FROM malote.parked WHERE class = 'unhandled' ORDER BY consumer, type LIMIT 1)
    UNION ALL
    SELECT next.consumer, next.type
      FROM waiting
     CROSS JOIN LATERAL (SELECT p.consumer, p.type FROM malote.parked p
                          WHERE p.class = 'unhandled' AND (p.consumer, p.type) > (waiting.consumer, waiting.type)
                          ORDER BY p.consumer, p.type LIMIT 1) AS next
)
SELECT w.consumer, w.type, counted.keys,
       (SELECT greatest(0, extract(epoch FROM malote.clock() - p.parked_at))::float8 FROM malote.parked p
         WHERE p.consumer = w.consumer AND p.type = w.type AND p.class = 'unhandled' ORDER BY p.n LIMIT 1) AS age
  FROM waiting w
 CROSS JOIN LATERAL (
       SELECT count(*) AS keys FROM (SELECT FROM malote.parked p
                                      WHERE p.consumer = w.consumer AND p.type = w.type AND p.class = 'unhandled'
                                      LIMIT $1) AS p) AS counted
