-- Parked messages, lane by lane, after message $14 of the lane ($11, $12, $13). $1 to $10: see `Operator::filtered`.
-- coalesce and LIMIT: as in page_dead.sql.
SELECT p.n, p.consumer, p.topic, p.key, p.what, p.type, p.attempts, p.parked_at, p.class, p.error, l.held,
       CASE WHEN p.n = (SELECT h.n FROM malote.parked h
                         WHERE h.consumer = p.consumer AND h.topic = p.topic AND h.key = p.key
                         ORDER BY h.n LIMIT 1) THEN l.due_at END AS due_at
  FROM malote.parked p
 CROSS JOIN LATERAL (SELECT * FROM malote.lane l WHERE l.consumer = p.consumer AND l.topic = p.topic AND l.key = p.key LIMIT 1) AS l
 WHERE (p.consumer, p.topic, p.key, p.n) > ($11, $12, $13, $14)
   AND coalesce(($1::int8[] IS NULL OR p.n = ANY ($1)) AND ($2::text IS NULL OR p.consumer = $2 OR 'consumer ' || p.consumer = $2)
       AND ($3::text IS NULL OR p.type = $3)
       AND ($4::text IS NULL OR p.topic = $4) AND ($5::text[] IS NULL OR p.key = ANY ($5)
            OR cardinality($5) > 1 AND right(p.key, 44) LIKE ' (saga %)'
               AND (left(p.key, -44) = ANY ($5) OR left(right(p.key, 37), 36) = ANY ($5))) AND ($6::text IS NULL OR p.class = $6)
       AND ($7::text IS NULL OR p.event_id::text = $7 OR p.what = $7 OR starts_with(p.what, $7 || ' from ')
            OR convert_to($7, 'UTF8') = p.header_values[array_position(p.header_names, 'ce_correlationid')])
       AND ($8::timestamptz IS NULL OR p.parked_at >= $8) AND ($9::timestamptz IS NULL OR p.parked_at < $9), false)
 ORDER BY p.consumer, p.topic, p.key, p.n
 LIMIT (SELECT $10::int8)
