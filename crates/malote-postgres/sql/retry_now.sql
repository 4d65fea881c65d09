-- Makes the lanes $1 due now, unless they are held or claimed. One whose process crashed waits until its claim ends.
-- The epoch shows a claim between this statement's snapshot and its lock. The upsert: as in update_letter_lanes.sql.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT a.consumer, a.topic, a.key, locked.due_at
  FROM (SELECT DISTINCT * FROM json_to_recordset($1::json) AS a (consumer text, topic text, key text)) AS a
 CROSS JOIN LATERAL (SELECT l.epoch FROM malote.lane l WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key LIMIT 1) AS seen
 CROSS JOIN LATERAL (SELECT least(l.due_at, (SELECT malote.clock())) AS due_at FROM malote.lane l
                      WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key
                        AND coalesce(l.epoch = seen.epoch AND l.due_at IS NOT NULL AND NOT l.held, false)
                        FOR NO KEY UPDATE SKIP LOCKED) AS locked
 WHERE (SELECT p.n FROM malote.parked p WHERE p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key AND p.begun > 0
         ORDER BY p.n LIMIT 1) IS NULL
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at
