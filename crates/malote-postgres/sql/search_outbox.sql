-- The first $3 outbox rows whose key, ID or correlation ID is among the names $1. $2 has those that are UUIDs.
-- Parsing every row's headers would take several times as long as the scan, so the correlation ID is first cut out as text. It may
-- contain escapes only if $4. Headers in which its name occurs twice are parsed.
-- `+ 0` rules out the index, which is slower than a sequential scan and evicts the cache.
SELECT o.seq, o.id::text AS id, o.type, coalesce(o.topic, o.type) AS topic,
       coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) AS key, o.created_at, o.payload_bytes,
       NOT o.refused AND EXISTS (SELECT FROM malote.relay r WHERE o.seq <= r.high AND NOT r.gaps @> o.seq) AS published,
       o.headers ->> 'correlationid' AS correlation_id
  FROM (SELECT seq, id, type, topic, key, aggregate_id, created_at, refused, headers, octet_length(payload)::int8 AS payload_bytes
          FROM malote.outbox
         WHERE coalesce(nullif(key, ''), nullif(aggregate_id, '')) = ANY ($1::text[]) OR id = ANY ($2::uuid[])
            OR split_part(split_part(headers::text, '"correlationid"', 2), '"', 2) = ANY ($1::text[])
            OR CASE WHEN $4 AND strpos(split_part(split_part(headers::text, '"correlationid"', 2), '"', 2), chr(92)) > 0
                         OR split_part(headers::text, '"correlationid"', 3) <> ''
                    THEN headers ->> 'correlationid' = ANY ($1) END
         ORDER BY seq + 0 LIMIT $3) AS o
 ORDER BY o.seq
