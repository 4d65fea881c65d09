-- Up to $5 outbox rows after position $1 and up to $2, written from $3 and before $4. The columns are those of
-- read_outbox.sql, with an empty payload.
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers, x'' AS payload,
       created_at, 'outbox' AS source, refused
  FROM malote_outbox
 WHERE seq > $1 AND seq <= $2 AND ($3 IS NULL OR created_at >= $3) AND ($4 IS NULL OR created_at < $4)
 ORDER BY seq LIMIT +$5
