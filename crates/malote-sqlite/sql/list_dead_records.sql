-- A page of dead letters: at most $2, after the id $1.
SELECT id AS n, "by", what, topic, record_key, record_headers, record_payload
  FROM malote_dead WHERE id > $1 ORDER BY id LIMIT +$2
