-- The types that have suspended messages, each counted up to $1. Types are found as in list_unhandled.sql.
WITH RECURSIVE suspended (consumer, type) AS (
    SELECT * FROM (SELECT consumer, type FROM malote_parked WHERE class = 'suspended' ORDER BY consumer, type LIMIT 1)
    UNION ALL
    SELECT p.consumer, p.type
      FROM suspended AS s
      JOIN malote_parked AS p ON p.n = (
           SELECT n FROM malote_parked WHERE class = 'suspended' AND (consumer, type) > (s.consumer, s.type)
            ORDER BY consumer, type LIMIT 1)
), message AS NOT MATERIALIZED (
    SELECT consumer, type, n, parked_at, error FROM malote_parked WHERE class = 'suspended'
)
SELECT s.consumer, s.type,
       (SELECT count(*) FROM (SELECT 1 FROM message AS m WHERE m.consumer = s.consumer AND m.type = s.type LIMIT +$1)) AS keys,
       (SELECT (SELECT now FROM malote_clock) - m.parked_at FROM message AS m
         WHERE m.consumer = s.consumer AND m.type = s.type ORDER BY m.n LIMIT 1) AS age,
       (SELECT m.error FROM message AS m WHERE m.consumer = s.consumer AND m.type = s.type ORDER BY m.n DESC LIMIT 1) AS cause
  FROM suspended AS s
