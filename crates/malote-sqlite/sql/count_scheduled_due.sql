-- The time, how many envelopes are due by then, and in how many milliseconds the first one is; below zero when it is late.
WITH clock AS MATERIALIZED (SELECT now FROM malote_clock)
SELECT now, (SELECT count(*) FROM malote_scheduled WHERE due_at <= (SELECT now FROM clock)) AS due,
       (SELECT min(due_at) FROM malote_scheduled) - now AS next
  FROM clock
