-- A page of parked messages: at most $2, after the number $1.
SELECT n, 'consumer ' || consumer AS by, what, topic, record_key, header_names, header_values, record_payload
  FROM malote.parked WHERE n > $1 ORDER BY n LIMIT $2
