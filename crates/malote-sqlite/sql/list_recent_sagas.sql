-- Of each definition, the latest $2 sagas that have completed or turned back, and changed within $1 milliseconds; the
-- latest first. failed_leg: the step whose unknown outcome turned the saga back. A refusal and an expired wait are logged
-- as refused, and the steps that a cancellation interrupts become unknown only after the turn.
WITH RECURSIVE kind (definition, version) AS (
    SELECT * FROM (SELECT definition, version FROM malote_saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM kind AS k JOIN malote_saga AS n
        -- SQLite goes along the index only for what is equal, then greater
        ON n.rowid = coalesce(
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition = k.definition AND s.version > k.version
             ORDER BY s.version LIMIT 1),
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition > k.definition ORDER BY s.definition, s.version LIMIT 1))),
recent AS (
    SELECT s.id, s.definition, s.status,
           row_number() OVER (PARTITION BY s.definition ORDER BY s.changed_at DESC, s.id DESC) AS place
      FROM kind AS k CROSS JOIN json_each('["completed", "compensating", "compensated"]') AS w CROSS JOIN malote_saga AS s
     WHERE s.rowid IN (
           SELECT f.rowid FROM malote_saga AS f
            WHERE NOT f.removed AND f.definition = k.definition AND f.version = k.version AND f.status = w.value
              AND f.changed_at > (SELECT now FROM malote_clock) - $1
            ORDER BY f.changed_at DESC LIMIT +$2))
SELECT r.id, r.definition,
       CASE WHEN r.status <> 'completed' THEN
           (SELECT cause.leg FROM malote_saga_log AS cause
             WHERE cause.saga = r.id AND cause.what = 'unknown'
               AND cause.n = (SELECT turn.n - 1 FROM malote_saga_log AS turn
                               WHERE turn.saga = r.id AND turn.what = 'turned_back' AND turn.actor IS NULL
                               ORDER BY turn.n DESC LIMIT 1)) END AS failed_leg
  FROM recent AS r
 WHERE r.place <= +$2
 ORDER BY r.definition, r.place
