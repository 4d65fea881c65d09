-- Dead letters with an id above $11, without their records. $1 to $10: see `Operator::filtered`.
-- `newer`: as in check_letter_lanes.sql.
SELECT d.id, d.by, d.what, d.type, d.topic, d.key, d."partition", d."offset", d.class, d.reason, d.attempts,
       d.history, d.correlation_id, d.trace, d.first_at, d.last_at, d.holds_key,
       max(0, coalesce(l.passed, 0) - d.passed_before - CASE WHEN l.redriven_n < coalesce(d.n, d.id - 4611686018427387904)
           THEN max(0, l.redriven_to - max(l.redriven_from, d.passed_before)) ELSE 0 END) AS newer,
       length(d.record_payload) AS payload_bytes
  FROM malote_dead AS d
  LEFT JOIN malote_lane AS l
    ON d.by LIKE 'consumer %' AND l.consumer = substr(d.by, 10) AND l.topic = d.topic AND l.key = d.key
 WHERE d.id > $11
   AND ($1 IS NULL OR d.id IN (SELECT value FROM json_each($1)))
   AND ($2 IS NULL OR d.by = $2)
   AND ($3 IS NULL OR d.type = $3)
   AND ($4 IS NULL OR d.topic = $4)
   AND ($5 IS NULL OR d.id IN (
        SELECT id FROM malote_dead WHERE key IN (SELECT value FROM json_each($5))
        UNION ALL
        SELECT id FROM malote_dead
         WHERE json_array_length($5) > 1 AND substr(key, -44) GLOB ' (saga *)'
           AND (substr(key, 1, length(key) - 44) IN (SELECT value FROM json_each($5))
                OR substr(key, -37, 36) IN (SELECT value FROM json_each($5)))))
   AND ($6 IS NULL OR d.class = $6)
   AND ($7 IS NULL OR d.event_id = $7 OR d.correlation_id = $7 OR substr(d.what, 1, length($7) + 6) = $7 || ' from ')
   AND ($8 IS NULL OR d.last_at >= $8)
   AND ($9 IS NULL OR d.last_at < $9)
 ORDER BY d.id ASC LIMIT +$10
