-- Outbox rows after position $12 and up to $13; with $11, only pending ones. $1 to $10: see `Operator::filtered`.
-- A row has neither an owner ($2) nor a failure class ($6), so these filters match nothing.
SELECT o.seq, o.id::text AS id, o.type, coalesce(o.topic, o.type) AS topic,
       coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) AS key, o.created_at, octet_length(o.payload)::int8 AS payload_bytes,
       status.published, o.refused
  FROM malote.outbox o
 CROSS JOIN LATERAL (SELECT NOT o.refused AND EXISTS (SELECT FROM malote.relay r WHERE o.seq <= r.high AND NOT r.gaps @> o.seq) AS published)
       AS status
 -- below the first gap of a relay nothing is pending, so that is not read
 WHERE o.seq > greatest($12, CASE WHEN $11 THEN
           (SELECT max(CASE WHEN isempty(gaps) THEN high ELSE lower(gaps) - 1 END) FROM malote.relay) ELSE 0 END)
   AND ($1::int8[] IS NULL OR o.seq = ANY ($1)) AND $2::text IS NULL AND ($3::text IS NULL OR o.type = $3)
   AND ($4::text IS NULL OR coalesce(o.topic, o.type) = $4)
   AND ($5::text[] IS NULL OR coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) = ANY ($5)) AND $6::text IS NULL
   AND ($7::text IS NULL OR o.id::text = $7 OR o.headers ->> 'correlationid' = $7)
   AND ($8::timestamptz IS NULL OR o.created_at >= $8) AND ($9::timestamptz IS NULL OR o.created_at < $9)
   AND (NOT $11 OR NOT (status.published OR o.refused))
   AND coalesce(o.seq <= $13, false)
 ORDER BY o.seq ASC
 LIMIT $10
