-- Extends claims. A claim keeps its epoch when it ends, so the head's open run shows that it has not ended.
-- $1 consumer, $2 [[topic, key, epoch], …], $3 milliseconds.
UPDATE malote_lane AS l SET due_at = (SELECT now FROM malote_clock) + $3
 WHERE consumer = +$1 AND (topic, key, epoch) IN (SELECT value ->> 0, value ->> 1, value ->> 2 FROM json_each($2))
   AND +due_at IS NOT NULL
   AND (SELECT begun FROM malote_parked WHERE consumer = l.consumer AND topic = l.topic AND key = l.key ORDER BY n LIMIT 1) > 0
