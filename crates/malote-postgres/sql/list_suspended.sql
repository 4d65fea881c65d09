-- The types that have suspended messages, each counted up to $1. Types are found as in list_unhandled.sql.
WITH RECURSIVE suspended AS (
    (SELECT consumer, type FROM malote.parked WHERE class = 'suspended' ORDER BY consumer, type LIMIT 1)
    UNION ALL
    SELECT next.consumer, next.type
      FROM suspended s
     CROSS JOIN LATERAL (SELECT p.consumer, p.type FROM malote.parked p
                          WHERE p.class = 'suspended' AND (p.consumer, p.type) > (s.consumer, s.type)
                          ORDER BY p.consumer, p.type LIMIT 1) AS next
), message AS NOT MATERIALIZED (
    SELECT consumer, type, n, parked_at, error FROM malote.parked WHERE class = 'suspended'
)
SELECT s.consumer, s.type,
       (SELECT count(*) FROM (SELECT FROM message m WHERE m.consumer = s.consumer AND m.type = s.type LIMIT $1) AS m) AS keys,
       (SELECT greatest(0, extract(epoch FROM malote.clock() - m.parked_at))::float8 FROM message m
         WHERE m.consumer = s.consumer AND m.type = s.type ORDER BY m.n LIMIT 1) AS age,
       (SELECT m.error FROM message m WHERE m.consumer = s.consumer AND m.type = s.type ORDER BY m.n DESC LIMIT 1) AS cause
  FROM suspended s
