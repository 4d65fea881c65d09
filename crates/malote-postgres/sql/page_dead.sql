-- As list_dead.sql, but by position: after position $11, and up to id $12.
-- coalesce and the subquery in LIMIT keep the plan on the index of positions. A sort for each page would take quadratic time.
SELECT d.id, d.by, d.what, d.type, d.topic, d.key, d."partition", d."offset", d.class, d.reason, d.attempts, d.history,
       d.correlation_id, d.trace, d.first_at, d.last_at, d.holds_key, octet_length(d.record_payload)::int8 AS payload_bytes,
       greatest(0, coalesce(l.passed, 0) - d.passed_before - CASE WHEN l.redriven_n < coalesce(d.n, d.id - 4611686018427387904)
           THEN greatest(0, l.redriven_to - greatest(l.redriven_from, d.passed_before)) ELSE 0 END) AS newer,
       coalesce(d.n + 4611686018427387904, d.id) AS position
  FROM malote.dead d
  LEFT JOIN LATERAL (SELECT * FROM malote.lane l
                      WHERE d.by LIKE 'consumer %' AND l.consumer = substr(d.by, 10) AND l.topic = d.topic AND l.key = d.key
                      LIMIT 1) AS l ON true
 WHERE coalesce(d.n + 4611686018427387904, d.id) > $11 AND ($1::int8[] IS NULL OR d.id = ANY ($1))
   AND coalesce(d.id <= $12 AND ($2::text IS NULL OR d.by = $2) AND ($3::text IS NULL OR d.type = $3)
       AND ($4::text IS NULL OR d.topic = $4) AND ($5::text[] IS NULL OR d.key = ANY ($5)
            OR cardinality($5) > 1 AND right(d.key, 44) LIKE ' (saga %)'
               AND (left(d.key, -44) = ANY ($5) OR left(right(d.key, 37), 36) = ANY ($5))) AND ($6::text IS NULL OR d.class = $6)
       AND ($7::text IS NULL OR d.event_id::text = $7 OR d.correlation_id = $7 OR starts_with(d.what, $7 || ' from '))
       AND ($8::timestamptz IS NULL OR d.last_at >= $8) AND ($9::timestamptz IS NULL OR d.last_at < $9), false)
 ORDER BY coalesce(d.n + 4611686018427387904, d.id)
 LIMIT (SELECT $10::int8)
