-- Parked messages, lane by lane, after message $14 of the lane ($11, $12, $13). $1 to $10: see `Operator::filtered`.
SELECT p.n, p.consumer, p.topic, p.key, p.what, p.type, p.attempts, p.parked_at, l.held, p.class, p.error,
       CASE WHEN p.n = (SELECT n FROM malote_parked AS h WHERE h.consumer = p.consumer AND h.topic = p.topic
                           AND h.key = p.key ORDER BY n LIMIT 1) THEN l.due_at END AS due_at
  FROM malote_parked AS p
  JOIN malote_lane AS l ON l.consumer = p.consumer AND l.topic = p.topic AND l.key = p.key
 WHERE ($1 IS NULL OR p.n IN (SELECT value FROM json_each($1)))
   AND ($2 IS NULL OR $2 IN (p.consumer, 'consumer ' || p.consumer))
   AND ($3 IS NULL OR p.type = $3)
   AND ($4 IS NULL OR p.topic = $4)
   AND ($5 IS NULL OR p.key IN (SELECT value FROM json_each($5))
        OR json_array_length($5) > 1 AND substr(p.key, -44) GLOB ' (saga *)'
           AND (substr(p.key, 1, length(p.key) - 44) IN (SELECT value FROM json_each($5))
                OR substr(p.key, -37, 36) IN (SELECT value FROM json_each($5))))
   AND ($6 IS NULL OR p.class = $6)
   AND ($7 IS NULL OR p.event_id = $7 OR substr(p.what, 1, length($7) + 6) = $7 || ' from '
        OR EXISTS (SELECT 1 FROM json_each(p.record_headers) AS header
                    WHERE header.value ->> 0 = 'ce_correlationid' AND header.value ->> 1 = lower(hex($7))))
   AND ($8 IS NULL OR p.parked_at >= $8)
   AND ($9 IS NULL OR p.parked_at < $9)
   AND (p.consumer, p.topic, p.key, p.n) > (+$11, +$12, +$13, +$14)
 ORDER BY p.consumer, p.topic, p.key, p.n LIMIT +$10
