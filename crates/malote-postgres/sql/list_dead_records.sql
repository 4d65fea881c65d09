-- A page of dead letters: at most $2, after the id $1.
SELECT id AS n, by, what, topic, record_key, header_names, header_values, record_payload
  FROM malote.dead WHERE id > $1 ORDER BY id LIMIT $2
