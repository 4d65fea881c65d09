-- Dead letters of relays, acts on sagas that are still open, and what is not due yet, each counted up to $1, with
-- the lateness of the oldest that is due.
WITH RECURSIVE dead (by) AS (
    SELECT min(by) FROM malote_dead
    UNION ALL
    SELECT (SELECT min(d.by) FROM malote_dead AS d WHERE d.by > dead.by) FROM dead WHERE dead.by IS NOT NULL)
SELECT (SELECT coalesce(sum((SELECT count(*) FROM (SELECT 1 FROM malote_dead AS d WHERE d.by = dead.by LIMIT +$1))), 0)
          FROM dead WHERE dead.by LIKE 'relay %') AS relay_dead,
       (SELECT count(*) FROM (SELECT 1 FROM malote_saga_act WHERE done_at IS NULL LIMIT +$1)) AS open_acts,
       (SELECT count(*) FROM (SELECT 1 FROM malote_scheduled LIMIT +$1)) AS scheduled,
       (SELECT max((SELECT now FROM malote_clock) - min(due_at), 0) FROM malote_scheduled
         WHERE due_at <= (SELECT now FROM malote_clock)) AS late
