-- Makes the claims on these lanes, under the epochs $4, last for $5 microseconds. A claim keeps its epoch when it ends, so the
-- head's open run shows that it has not ended, and `due_at` that it has not ended between this statement's snapshot and its lock.
-- `asked`: as in pin_lanes.sql. The upsert: as in update_letter_lanes.sql.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT asked.consumer, asked.topic, asked.key, malote.clock() + $5 * interval '1 microsecond'
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key, unnest($4::int8[]) AS epoch
        LIMIT (SELECT cardinality($2))) AS asked
 CROSS JOIN LATERAL (SELECT l.due_at FROM malote.lane l
                      WHERE l.consumer = asked.consumer AND l.topic = asked.topic AND l.key = asked.key LIMIT 1) AS seen
 CROSS JOIN LATERAL (SELECT FROM malote.lane l
                      WHERE l.consumer = asked.consumer AND l.topic = asked.topic AND l.key = asked.key
                        AND coalesce(l.epoch = asked.epoch AND l.due_at = seen.due_at, false)
                        FOR NO KEY UPDATE SKIP LOCKED) AS locked
 WHERE (SELECT p.begun FROM malote.parked p
         WHERE p.consumer = asked.consumer AND p.topic = asked.topic AND p.key = asked.key ORDER BY p.n LIMIT 1) > 0
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at
