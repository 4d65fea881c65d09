-- As list_dead.sql, but by position: after position $11, and up to id $12.
SELECT d.id, d.by, d.what, d.type, d.topic, d.key, d."partition", d."offset", d.class, d.reason, d.attempts,
       d.history, d.correlation_id, d.trace, d.first_at, d.last_at, d.holds_key,
       max(0, coalesce(l.passed, 0) - d.passed_before - CASE WHEN l.redriven_n < coalesce(d.n, d.id - 4611686018427387904)
           THEN max(0, l.redriven_to - max(l.redriven_from, d.passed_before)) ELSE 0 END) AS newer,
       length(d.record_payload) AS payload_bytes, coalesce(d.n + 4611686018427387904, d.id) AS position
  FROM malote_dead AS d
  LEFT JOIN malote_lane AS l
    ON d.by LIKE 'consumer %' AND l.consumer = substr(d.by, 10) AND l.topic = d.topic AND l.key = d.key
 WHERE coalesce(d.n + 4611686018427387904, d.id) > +$11 AND +d.id <= $12
   AND ($1 IS NULL OR d.id IN (SELECT value FROM json_each($1)))
   AND ($2 IS NULL OR d.by = $2)
   AND ($3 IS NULL OR d.type = $3)
   AND ($4 IS NULL OR d.topic = $4)
   AND ($5 IS NULL OR d.key IN (SELECT value FROM json_each($5))
        OR json_array_length($5) > 1 AND substr(d.key, -44) GLOB ' (saga *)'
           AND (substr(d.key, 1, length(d.key) - 44) IN (SELECT value FROM json_each($5))
                OR substr(d.key, -37, 36) IN (SELECT value FROM json_each($5))))
   AND ($6 IS NULL OR d.class = $6)
   AND ($7 IS NULL OR d.event_id = $7 OR d.correlation_id = $7 OR substr(d.what, 1, length($7) + 6) = $7 || ' from ')
   AND ($8 IS NULL OR d.last_at >= $8)
   AND ($9 IS NULL OR d.last_at < $9)
 ORDER BY coalesce(d.n + 4611686018427387904, d.id) LIMIT +$10
