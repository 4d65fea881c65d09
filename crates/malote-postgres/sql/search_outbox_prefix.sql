-- Any $5 outbox rows with a key, ID or correlation ID that begins with $1 and is not in $4. Such IDs lie between $2 and $3.
-- search_outbox.sql explains the headers; $6 is its $4. For a parallel plan, MATERIALIZED hides the limit, and the equality makes
-- the planner expect few rows. The scan still stops at the limit.
WITH matching AS MATERIALIZED (
    SELECT seq, id, type, topic, key, aggregate_id, created_at, refused, headers, octet_length(payload)::int8 AS payload_bytes
      FROM malote.outbox,
           LATERAL (SELECT coalesce(nullif(key, ''), aggregate_id) AS own_key,
                           split_part(split_part(headers::text, '"correlationid"', 2), '"', 2) AS unparsed,
                           replace(replace(replace($1, '!', '!!'), '%', '!%'), '_', '!_') || '%' AS pattern) AS names
     WHERE CASE WHEN own_key LIKE pattern ESCAPE '!' AND own_key <> ALL ($4::text[]) THEN 'match'
                WHEN $2 IS NOT NULL AND id BETWEEN $2 AND $3 AND id::text <> ALL ($4) THEN 'match'
                WHEN (unparsed LIKE pattern ESCAPE '!' OR $6 AND strpos(unparsed, chr(92)) > 0
                      OR split_part(headers::text, '"correlationid"', 3) <> '')
                     AND starts_with(headers ->> 'correlationid', $1) AND headers ->> 'correlationid' <> ALL ($4) THEN 'match'
           END = 'match'
)
SELECT o.seq, o.id::text AS id, o.type, coalesce(o.topic, o.type) AS topic,
       coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) AS key, o.created_at, o.payload_bytes,
       NOT o.refused AND EXISTS (SELECT FROM malote.relay r WHERE o.seq <= r.high AND NOT r.gaps @> o.seq) AS published,
       o.headers ->> 'correlationid' AS correlation_id
  FROM matching AS o LIMIT $5
