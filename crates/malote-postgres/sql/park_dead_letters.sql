-- Parks the dead letters $1 at their places, with their records unchanged. Their attempts count from zero.
INSERT INTO malote.parked (n, consumer, topic, key, what, event_id, day, type, history,
                           record_key, header_names, header_values, record_payload)
SELECT coalesce(d.n, d.id - 4611686018427387904), a.consumer, d.topic, a.key, d.what, d.event_id, a.day, d.type, a.history,
       d.record_key, d.header_names, d.header_values, d.record_payload
  FROM json_to_recordset($1::json) AS a (id int8, consumer text, key text, day date, history text)
 CROSS JOIN LATERAL (SELECT * FROM malote.dead d WHERE d.id = a.id LIMIT 1) AS d
