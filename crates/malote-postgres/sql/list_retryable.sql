-- The heads of the lanes after ($11, $12, $13) that retry_now.sql would make due. $1 to $10: see `Operator::filtered`.
-- coalesce and LIMIT: as in page_dead.sql.
SELECT p.consumer, p.topic, p.key, p.what, p.type, p.attempts, p.parked_at, p.class, p.error, l.held, l.due_at
  FROM malote.lane l
 CROSS JOIN LATERAL (SELECT * FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key
                      ORDER BY p.n LIMIT 1) AS p
 WHERE (l.consumer, l.topic, l.key) > ($11, $12, $13)
   AND coalesce(l.due_at IS NOT NULL AND NOT l.held AND ($5::text[] IS NULL OR l.key = ANY ($5)
        OR cardinality($5) > 1 AND right(l.key, 44) LIKE ' (saga %)'
           AND (left(l.key, -44) = ANY ($5) OR left(right(l.key, 37), 36) = ANY ($5))), false)
   AND coalesce(($1::int8[] IS NULL OR p.n = ANY ($1)) AND ($2::text IS NULL OR p.consumer = $2 OR 'consumer ' || p.consumer = $2)
       AND ($3::text IS NULL OR p.type = $3)
       AND ($4::text IS NULL OR p.topic = $4) AND ($6::text IS NULL OR p.class = $6)
       AND ($7::text IS NULL OR p.event_id::text = $7 OR p.what = $7 OR starts_with(p.what, $7 || ' from ')
            OR convert_to($7, 'UTF8') = p.header_values[array_position(p.header_names, 'ce_correlationid')])
       AND ($8::timestamptz IS NULL OR p.parked_at >= $8) AND ($9::timestamptz IS NULL OR p.parked_at < $9)
       AND (SELECT b.n FROM malote.parked b WHERE b.consumer = p.consumer AND b.topic = p.topic AND b.key = p.key AND b.begun > 0
             ORDER BY b.n LIMIT 1) IS NULL, false)
 ORDER BY l.consumer, l.topic, l.key
 LIMIT (SELECT $10::int8)
