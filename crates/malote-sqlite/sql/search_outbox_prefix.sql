-- Any $5 outbox rows with a key, ID or correlation ID that begins with $1 and is not in $4. IDs are text here, so their range
-- $2 to $3 is not needed. search_outbox.sql explains the headers; $6 is its $4.
SELECT o.seq, o.id, o.type, s.topic, s.key, o.created_at, s.payload_bytes, s.published,
       CASE WHEN json_valid(o.headers) THEN o.headers ->> 'correlationid' END AS correlation_id
  FROM malote_outbox AS o CROSS JOIN malote_outbox_status AS s ON s.seq = o.seq
 WHERE coalesce(nullif(o.key, ''), o.aggregate_id) BETWEEN +$1 AND $1 || char(1114111)
       AND coalesce(nullif(o.key, ''), o.aggregate_id) NOT IN (SELECT value FROM json_each($4))
    OR o.id BETWEEN +$1 AND $1 || char(1114111) AND o.id NOT IN (SELECT value FROM json_each($4))
    OR CASE WHEN ($6 OR o.headers GLOB (SELECT '*' || substr($1, 1, 100) || '*')) AND json_valid(o.headers)
            THEN o.headers ->> 'correlationid' BETWEEN $1 AND $1 || char(1114111)
                 AND o.headers ->> 'correlationid' NOT IN (SELECT value FROM json_each($4)) END
 LIMIT +$5
