-- Dead letters of relays, acts on sagas that are still open, and what is not due yet, each counted up to $1, with
-- the lateness of the oldest that is due.
WITH RECURSIVE dead (by) AS (
    SELECT min(by) FROM malote_dead
    UNION ALL
    SELECT (SELECT min(d.by) FROM malote_dead AS d WHERE d.by > dead.by) FROM dead WHERE dead.by IS NOT NULL),
source (consumer, topic) AS MATERIALIZED (
    SELECT * FROM (SELECT consumer, topic FROM malote_parked ORDER BY consumer, topic LIMIT 1)
    UNION ALL
    SELECT p.consumer, p.topic
      FROM source
      JOIN malote_parked AS p ON p.n = (
           SELECT n FROM malote_parked WHERE (consumer, topic) > (source.consumer, source.topic)
            ORDER BY consumer, topic LIMIT 1))
SELECT (SELECT coalesce(sum((SELECT count(*) FROM (SELECT 1 FROM malote_dead AS d WHERE d.by = dead.by LIMIT +$1))), 0)
          FROM dead WHERE dead.by LIKE 'relay %') AS relay_dead,
       (SELECT count(*) FROM (SELECT 1 FROM malote_saga_act WHERE done_at IS NULL LIMIT +$1)) AS open_acts,
       (SELECT count(*) FROM (SELECT 1 FROM malote_scheduled LIMIT +$1)) AS scheduled,
       -- one that fire_scheduled.sql delays is not late
       (SELECT max((SELECT now FROM malote_clock) - s.due_at, 0) FROM malote_scheduled AS s
         WHERE s.due_at <= (SELECT now FROM malote_clock)
           AND (s.due_at <= (SELECT now - 600000 FROM malote_clock) OR s.type GLOB '*.saga-timer.v1'
                OR NOT EXISTS (SELECT 1 FROM source CROSS JOIN malote_parked AS p
                                WHERE p.consumer = source.consumer AND p.topic = source.topic AND p.key = s.key))
         ORDER BY s.due_at LIMIT 1) AS late
