-- Dead letters with an id above $11, without their records. $1 to $10: see `Operator::filtered`.
-- `newer`: as in check_letter_lanes.sql.
SELECT d.id, d.by, d.what, d.type, d.topic, d.key, d."partition", d."offset", d.class, d.reason, d.attempts, d.history,
       d.correlation_id, d.trace, d.first_at, d.last_at, d.holds_key, octet_length(d.record_payload)::int8 AS payload_bytes,
       greatest(0, coalesce(l.passed, 0) - d.passed_before - CASE WHEN l.redriven_n < coalesce(d.n, d.id - 4611686018427387904)
           THEN greatest(0, l.redriven_to - greatest(l.redriven_from, d.passed_before)) ELSE 0 END) AS newer
  FROM malote.dead d
  LEFT JOIN malote.lane l ON d.by LIKE 'consumer %' AND l.consumer = substr(d.by, 10) AND l.topic = d.topic AND l.key = d.key
 WHERE ($1::int8[] IS NULL OR d.id = ANY ($1)) AND ($2::text IS NULL OR d.by = $2) AND ($3::text IS NULL OR d.type = $3)
   AND ($4::text IS NULL OR d.topic = $4) AND ($5::text[] IS NULL OR d.key = ANY ($5)
        OR cardinality($5) > 1 AND right(d.key, 44) LIKE ' (saga %)'
           AND (left(d.key, -44) = ANY ($5) OR left(right(d.key, 37), 36) = ANY ($5))) AND ($6::text IS NULL OR d.class = $6)
   AND ($7::text IS NULL OR d.event_id::text = $7 OR d.correlation_id = $7 OR starts_with(d.what, $7 || ' from '))
   AND ($8::timestamptz IS NULL OR d.last_at >= $8) AND ($9::timestamptz IS NULL OR d.last_at < $9)
   AND d.id > $11
 ORDER BY d.id ASC
 LIMIT $10
