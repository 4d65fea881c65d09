-- Dead letters of relays, acts on sagas that are still open, what is scheduled, each counted up to $1, how late what
-- is scheduled is, and the version of the tables.
WITH RECURSIVE dead AS (
    SELECT min(by) AS by FROM malote.dead
    UNION ALL
    SELECT (SELECT min(d.by) FROM malote.dead d WHERE d.by > dead.by) FROM dead WHERE dead.by IS NOT NULL
), source AS (
    (SELECT consumer, topic FROM malote.parked ORDER BY consumer, topic LIMIT 1)
    UNION ALL
    SELECT next.consumer, next.topic
      FROM source
     CROSS JOIN LATERAL (SELECT p.consumer, p.topic FROM malote.parked p
                          WHERE (p.consumer, p.topic) > (source.consumer, source.topic)
                          ORDER BY p.consumer, p.topic LIMIT 1) AS next
)
SELECT (SELECT count(*)
          FROM dead
         CROSS JOIN LATERAL (SELECT FROM malote.dead d WHERE d.by = dead.by LIMIT $1) AS letter
         WHERE dead.by LIKE 'relay %') AS relay_dead,
       (SELECT count(*) FROM (SELECT FROM malote.saga_act WHERE done_at IS NULL LIMIT $1) AS act) AS open_acts,
       (SELECT count(*) FROM (SELECT FROM malote.scheduled LIMIT $1) AS envelope) AS scheduled,
       -- one that list_scheduled_due.sql delays is not late
       (SELECT extract(epoch FROM malote.clock() - due_at)::float8 FROM malote.scheduled s
         WHERE due_at <= (SELECT malote.clock())
           AND (due_at <= (SELECT malote.clock() - interval '10 minutes') OR type LIKE '%.saga-timer.v1'
                OR NOT EXISTS (SELECT FROM source
                                WHERE (SELECT p.n FROM malote.parked p
                                        WHERE p.consumer = source.consumer AND p.topic = source.topic AND p.key = s.key
                                        ORDER BY p.n LIMIT 1) IS NOT NULL))
         ORDER BY due_at LIMIT 1) AS late_seconds,
       (SELECT coalesce(max(version), 0)::int8 FROM malote.migration) AS tables
