-- The outbox row at position $1, with the columns of read_outbox.sql.
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers, payload, created_at, 'outbox' AS source
  FROM malote_outbox WHERE seq = $1
