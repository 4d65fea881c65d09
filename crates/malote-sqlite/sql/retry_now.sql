-- Makes the lanes $1 due now, unless they are held or claimed. One whose process crashed waits until its claim ends.
UPDATE malote_lane AS l SET due_at = min(due_at, (SELECT now FROM malote_clock))
 WHERE due_at IS NOT NULL AND NOT held AND (consumer, topic, key) IN (
    SELECT value ->> 'consumer', value ->> 'topic', value ->> 'key' FROM json_each($1))
   AND NOT EXISTS (SELECT 1 FROM malote_parked AS p
                    WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key AND p.begun > 0)
