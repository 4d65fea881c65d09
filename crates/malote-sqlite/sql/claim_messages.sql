-- Counts that a run of the first messages of lanes begins, and reads them. What ends a run sets the count back.
-- A first one that was tried before, or of which a run has begun and not ended, only where the lane says so; of several,
-- only those that have not been tried, nor begun, and of $4 bytes together. What waited for a handler waits no more, and has not failed while it did.
-- The time limit also restarts after a suspension or a limit, and before the first failure.
-- $1 consumer, $2 [[topic, key, at most so many, tried may be, begun may be], …], $3 the most of all.
UPDATE malote_parked
   SET class = nullif(class, 'unhandled'), begun = begun + 1,
       first_at = CASE WHEN class IN ('unhandled', 'suspended', 'limited') OR (attempts, history) = (0, '[]') THEN NULL ELSE first_at END
 WHERE n IN (
    SELECT n FROM (
        SELECT n, attempts, begun, lane, row_number() OVER line AS place, max(attempts + begun) OVER line AS tried,
               sum(bytes) OVER line AS bytes
          FROM (SELECT p.n, p.attempts, p.begun, coalesce(length(p.record_payload), 0) AS bytes, each.value AS lane
                  FROM json_each($2) AS each CROSS JOIN malote_parked AS p
                 WHERE p.n IN (SELECT q.n FROM malote_parked AS q
                                WHERE q.consumer = +$1 AND q.topic = each.value ->> 0 AND q.key = each.value ->> 1
                                ORDER BY q.n LIMIT +$3))
        WINDOW line AS (PARTITION BY lane ORDER BY n))
     WHERE CASE place WHEN 1 THEN (attempts = 0 OR lane ->> 3) AND (begun = 0 OR lane ->> 4)
                      ELSE place <= lane ->> 2 AND tried = 0 AND bytes <= $4 END)
RETURNING n, topic, key,
          (SELECT epoch FROM malote_lane AS l
            WHERE l.consumer = +$1 AND l.topic = malote_parked.topic AND l.key = malote_parked.key) AS epoch, what, event_id, day, attempts + 1 AS attempts, begun,
          max((SELECT now FROM malote_clock) - first_at, 0) AS age, history, record_key, record_headers, record_payload
