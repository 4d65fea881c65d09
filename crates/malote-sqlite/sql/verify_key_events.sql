-- Like verify_outbox.sql: up to $4 rows after position $1 and up to $2 whose key, saga ID or correlation ID is among $3.
WITH names AS MATERIALIZED (SELECT value FROM json_each($3))
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers, x'' AS payload,
       created_at, 'outbox' AS source, refused
  FROM malote_outbox
 WHERE seq > $1 AND seq <= $2
   AND (coalesce(nullif(key, ''), nullif(aggregate_id, '')) IN names
        OR CASE WHEN json_valid(headers) THEN headers ->> 'malotesagaid' IN names OR headers ->> 'correlationid' IN names END)
 ORDER BY seq LIMIT +$4
