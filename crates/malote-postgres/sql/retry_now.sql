-- Makes lanes due now whose head is one of the parked messages $1 (their numbers). Skips a lane that is claimed, even
-- between this statement's snapshot and its lock; one whose process crashed waits until its claim ends.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key, least(l.due_at, (SELECT malote.clock())) AS due_at
      FROM malote.lane AS seen
      JOIN malote.lane l ON l.consumer = seen.consumer AND l.topic = seen.topic AND l.key = seen.key
                        AND l.epoch = seen.epoch
     WHERE l.due_at IS NOT NULL AND NOT l.held
       AND (SELECT min(p.n) FROM malote.parked p
             WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key) = ANY ($1::int8[])
       AND NOT EXISTS (SELECT FROM malote.parked p
                        WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key AND p.begun > 0)
     ORDER BY l.consumer, l.topic, l.key
       FOR NO KEY UPDATE OF l SKIP LOCKED
)
UPDATE malote.lane l SET due_at = lane.due_at
  FROM lane WHERE l.consumer = lane.consumer AND l.topic = lane.topic AND l.key = lane.key
