-- Like verify_outbox.sql: up to $4 rows after position $1 and up to $2 whose key, saga ID or correlation ID is among $3. The
-- headers are cut as text, which is several times faster than parsing them.
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers, ''::bytea AS payload,
       created_at, current_database() AS source, refused
  FROM malote.outbox
 WHERE seq > $1 AND seq <= $2
   AND (coalesce(nullif(key, ''), nullif(aggregate_id, '')) = ANY ($3::text[])
        OR split_part(split_part(headers::text, '"malotesagaid"', 2), '"', 2) = ANY ($3)
        OR split_part(split_part(headers::text, '"correlationid"', 2), '"', 2) = ANY ($3))
 ORDER BY seq LIMIT $4
