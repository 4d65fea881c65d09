-- Says that a row of the outbox ($1) will not be published, and in its dead letter ($2, $3) what it is, as far as the row
-- can be read.
WITH row AS (
    UPDATE malote.outbox SET refused = true WHERE seq = $1
    RETURNING type, coalesce(nullif(topic, ''), type) AS topic, coalesce(nullif(key, ''), nullif(aggregate_id, ''), id::text) AS key
)
UPDATE malote.dead AS d
   SET type = coalesce(d.type, row.type), topic = coalesce(nullif(d.topic, ''), row.topic), key = coalesce(d.key, left(row.key, 1024))
  FROM row WHERE d.by = $2 AND d.what = $3
