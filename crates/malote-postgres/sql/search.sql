-- Searches by key, ID or prefix.

-- name: complete_names
-- Names that begin with $2, in order, at most $3. $1: of which rows, and which names. An event whose id another source came
-- with before has an inbox row under another id; its own one begins its name. A header need not be text: what is not ASCII
-- is written out.
SELECT DISTINCT name COLLATE "C" AS name FROM (
    SELECT coalesce(nullif(key, ''), nullif(aggregate_id, ''), id::text) AS name FROM malote.outbox WHERE $1 = 'outbox key'
    UNION ALL SELECT id::text FROM malote.outbox WHERE $1 = 'outbox event'
    UNION ALL SELECT headers ->> 'correlationid' FROM malote.outbox WHERE $1 = 'outbox event'
    UNION ALL SELECT key FROM malote.parked WHERE $1 = 'parked key'
    UNION ALL SELECT split_part(what, ' from ', 1) FROM malote.parked WHERE $1 = 'parked event' AND event_id IS NOT NULL
    UNION ALL SELECT encode(header_values[array_position(header_names, 'ce_correlationid')], 'escape') FROM malote.parked
               WHERE $1 = 'parked event'
    UNION ALL SELECT key FROM malote.dead WHERE $1 = 'dead key'
    UNION ALL SELECT split_part(what, ' from ', 1) FROM malote.dead WHERE $1 = 'dead event' AND event_id IS NOT NULL AND starts_with(what, $2)
    UNION ALL SELECT correlation_id FROM malote.dead WHERE $1 = 'dead event') AS names
 WHERE starts_with(name, $2) ORDER BY 1 LIMIT $3

-- name: find_in_inbox
-- Which of these events consumer $1 has handled already, and from which source each came.
-- LIMIT forces one lookup per event: a join would read the consumer's whole inbox. The subquery: as in `check_calls`.
SELECT i.event_id, i.day, i.source
  FROM unnest((SELECT $2::uuid[]), $3::date[]) AS e (event_id, day)
 CROSS JOIN LATERAL (SELECT event_id, day, source FROM malote.inbox
                      WHERE consumer = $1 AND event_id = e.event_id AND day = e.day LIMIT 1) AS i

-- name: list_payloads
-- What the events at the positions $1 of the outbox say.
SELECT id::text AS id, payload FROM malote.outbox WHERE seq = ANY($1)

-- name: list_searchable_sagas
-- The states of the instances $1, for the console's index.
SELECT id, state, key, started_at, ended_at FROM malote.saga WHERE id = ANY ($1) AND removed IS NOT TRUE

-- name: search_outbox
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

-- name: search_outbox_prefix
-- Any $5 outbox rows with a key, ID or correlation ID that begins with $1 and is not in $4. Such IDs lie between $2 and $3.
-- `search_outbox` explains the headers; $6 is its $4. For a parallel plan, MATERIALIZED hides the limit, and the equality makes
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
