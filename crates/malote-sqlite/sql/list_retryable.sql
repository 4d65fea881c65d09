-- The heads of the lanes after ($11, $12, $13) that retry_now.sql would make due. $1 to $10: see `Operator::filtered`.
SELECT p.consumer, p.topic, p.key, p.what, p.type, p.attempts, p.parked_at, p.class, p.error, l.held, l.due_at
  FROM malote_lane AS l
 CROSS JOIN malote_parked AS p ON p.n = (
       SELECT n FROM malote_parked AS h WHERE h.consumer = l.consumer AND h.topic = l.topic AND h.key = l.key ORDER BY n LIMIT 1)
 WHERE (l.consumer, l.topic, l.key) > (+$11, +$12, +$13) AND +l.due_at IS NOT NULL AND NOT l.held
   AND ($1 IS NULL OR p.n IN (SELECT value FROM json_each($1)))
   AND ($2 IS NULL OR $2 IN (p.consumer, 'consumer ' || p.consumer))
   AND ($3 IS NULL OR p.type = $3)
   AND ($4 IS NULL OR p.topic = $4)
   AND ($5 IS NULL OR l.key IN (SELECT value FROM json_each($5))
        OR json_array_length($5) > 1 AND substr(l.key, -44) GLOB ' (saga *)'
           AND (substr(l.key, 1, length(l.key) - 44) IN (SELECT value FROM json_each($5))
                OR substr(l.key, -37, 36) IN (SELECT value FROM json_each($5))))
   AND ($6 IS NULL OR p.class = $6)
   AND ($7 IS NULL OR p.event_id = $7 OR substr(p.what, 1, length($7) + 6) = $7 || ' from '
        OR EXISTS (SELECT 1 FROM json_each(p.record_headers) AS header
                    WHERE header.value ->> 0 = 'ce_correlationid' AND header.value ->> 1 = lower(hex($7))))
   AND ($8 IS NULL OR p.parked_at >= $8)
   AND ($9 IS NULL OR p.parked_at < $9)
   AND NOT EXISTS (SELECT 1 FROM malote_parked AS b WHERE b.consumer = l.consumer AND b.topic = l.topic AND b.key = l.key AND b.begun > 0)
 ORDER BY l.consumer, l.topic, l.key LIMIT +$10
