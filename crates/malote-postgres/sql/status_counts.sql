-- Dead letters of relays, acts on sagas that are still open, what is scheduled, each counted up to $1, how late what
-- is scheduled is, and the version of the tables.
WITH RECURSIVE dead AS (
    SELECT min(by) AS by FROM malote.dead
    UNION ALL
    SELECT (SELECT min(d.by) FROM malote.dead d WHERE d.by > dead.by) FROM dead WHERE dead.by IS NOT NULL
)
SELECT (SELECT count(*)
          FROM dead
         CROSS JOIN LATERAL (SELECT FROM malote.dead d WHERE d.by = dead.by LIMIT $1) AS letter
         WHERE dead.by LIKE 'relay %') AS relay_dead,
       (SELECT count(*) FROM (SELECT FROM malote.saga_act WHERE done_at IS NULL LIMIT $1) AS act) AS open_acts,
       (SELECT count(*) FROM (SELECT FROM malote.scheduled LIMIT $1) AS envelope) AS scheduled,
       (SELECT extract(epoch FROM malote.clock() - min(due_at))::float8 FROM malote.scheduled
        HAVING min(due_at) <= malote.clock()) AS late_seconds,
       (SELECT coalesce(max(version), 0)::int8 FROM malote.migration) AS tables
