-- The types of which messages wait for a process that handles them, each counted up to $1. The different consumers and
-- types are few, and each is looked up in the index.
WITH RECURSIVE waiting (consumer, type) AS (
    SELECT * FROM (SELECT consumer, type FROM malote_parked WHERE class = 'unhandled' ORDER BY consumer, type LIMIT 1)
    UNION ALL
    SELECT p.consumer, p.type
      FROM waiting AS w
      JOIN malote_parked AS p ON p.n = (
           SELECT n FROM malote_parked WHERE class = 'unhandled' AND (consumer, type) > (w.consumer, w.type)
            ORDER BY consumer, type LIMIT 1))
SELECT w.consumer, w.type,
       (SELECT count(*) FROM (SELECT 1 FROM malote_parked AS p
                               WHERE p.consumer = w.consumer AND p.type = w.type AND p.class = 'unhandled' LIMIT +$1)) AS keys,
       (SELECT (SELECT now FROM malote_clock) - p.parked_at FROM malote_parked AS p
         WHERE p.consumer = w.consumer AND p.type = w.type AND p.class = 'unhandled' ORDER BY p.n LIMIT 1) AS age
  FROM waiting AS w
