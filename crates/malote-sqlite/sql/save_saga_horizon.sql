-- Notes the latest start among the tombstones that prune_tombstones.sql is about to remove, for insert_saga.sql. $1, $2: as there.
INSERT INTO malote_setting (name, value)
SELECT 'saga-horizon', born
  FROM (SELECT max(max(started_at, coalesce(CAST(origin AS INTEGER), 0))) AS born
          FROM (SELECT started_at, origin FROM malote_saga
                 WHERE removed AND ended_at <= (SELECT now FROM malote_clock) - $1 ORDER BY ended_at LIMIT +$2))
 WHERE born IS NOT NULL
ON CONFLICT (name) DO UPDATE SET value = max(value, excluded.value)
