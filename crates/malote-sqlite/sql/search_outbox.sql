-- The first $3 outbox rows whose key, ID or correlation ID is among the names $1. Only PostgreSQL needs $2.
-- Parsing headers is slow, so they are first searched as text, unless $1 has special characters ($4).
WITH patterns AS MATERIALIZED (SELECT '*' || substr(value, 1, 100) || '*' AS pattern FROM json_each($1))
SELECT o.seq, o.id, o.type, s.topic, s.key, o.created_at, s.payload_bytes, s.published,
       CASE WHEN json_valid(o.headers) THEN o.headers ->> 'correlationid' END AS correlation_id
  FROM malote_outbox AS o CROSS JOIN malote_outbox_status AS s ON s.seq = o.seq
 WHERE coalesce(nullif(o.key, ''), nullif(o.aggregate_id, '')) IN (SELECT value FROM json_each($1))
    OR o.id IN (SELECT value FROM json_each($1))
    OR CASE WHEN ($4 OR EXISTS (SELECT 1 FROM patterns WHERE o.headers GLOB pattern)) AND json_valid(o.headers)
            THEN o.headers ->> 'correlationid' IN (SELECT value FROM json_each($1)) END
 ORDER BY o.seq LIMIT +$3
