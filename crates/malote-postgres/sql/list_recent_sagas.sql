-- Of each definition, the latest $2 sagas that have completed or turned back, and changed within $1 microseconds; the
-- latest first. failed_leg: the step whose unknown outcome turned the saga back. A refusal and an expired wait are logged
-- as refused, and the steps that a cancellation interrupts become unknown only after the turn.
WITH RECURSIVE kind AS (
    (SELECT definition, version FROM malote.saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM kind k
     CROSS JOIN LATERAL (SELECT s.definition, s.version FROM malote.saga s
                          WHERE NOT s.removed AND (s.definition, s.version) > (k.definition, k.version)
                          ORDER BY s.definition, s.version LIMIT 1) AS n
), recent AS (
    SELECT s.id, k.definition, w.status,
           row_number() OVER (PARTITION BY k.definition ORDER BY s.changed_at DESC, s.id DESC) AS place
      FROM kind k CROSS JOIN unnest(ARRAY['completed', 'compensating', 'compensated']) AS w (status)
     CROSS JOIN LATERAL (
           SELECT f.id, f.changed_at FROM malote.saga f
            WHERE NOT f.removed AND f.definition = k.definition AND f.version = k.version AND f.status = w.status
              AND f.changed_at > (SELECT malote.clock()) - $1::float8 * interval '1 microsecond'
            ORDER BY f.changed_at DESC LIMIT $2) AS s
)
SELECT r.id, r.definition,
       CASE WHEN r.status <> 'completed' THEN
           (SELECT cause.leg FROM malote.saga_log AS cause
             WHERE cause.saga = r.id AND cause.what = 'unknown'
               AND cause.n = (SELECT turn.n - 1 FROM malote.saga_log AS turn
                               WHERE turn.saga = r.id AND turn.what = 'turned_back' AND turn.actor IS NULL
                               ORDER BY turn.n DESC LIMIT 1)) END AS failed_leg
  FROM recent AS r
 WHERE r.place <= $2
 ORDER BY r.definition, r.place
