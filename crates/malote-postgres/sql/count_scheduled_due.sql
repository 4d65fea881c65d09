-- The time, how many envelopes are due by then, and how long until the first one is, in microseconds; 0 for one that is
-- late. The clock is asked once, and what is due is counted in its order, so that the index is used.
-- For a limit that it cannot see, the planner prefers the index to a scan and a sort.
WITH clock AS MATERIALIZED (SELECT malote.clock() AS now),
     first AS MATERIALIZED (SELECT min(due_at) AS due_at FROM malote.scheduled)
SELECT clock.now,
       CASE WHEN first.due_at <= clock.now THEN
           (SELECT count(*) FROM (SELECT FROM malote.scheduled WHERE due_at <= (SELECT now FROM clock)
                                   ORDER BY due_at LIMIT (SELECT 1000000)) AS late)
       ELSE 0 END AS due,
       CASE WHEN first.due_at <= clock.now THEN 0
            ELSE (extract(epoch FROM first.due_at - clock.now) * 1000000)::int8 END AS next
  FROM clock, first
