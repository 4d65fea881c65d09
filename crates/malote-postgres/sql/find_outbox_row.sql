-- The outbox row at position $1, with the columns of read_outbox.sql.
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers::text AS headers, payload, created_at,
       current_database()::text AS source
  FROM malote.outbox WHERE seq = $1
