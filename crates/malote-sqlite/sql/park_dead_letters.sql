-- Parks the dead letters $1 at their places, with their records unchanged. Their attempts count from zero.
INSERT INTO malote_parked (n, consumer, topic, key, what, event_id, day, type, history, parked_at,
                           record_key, record_headers, record_payload)
SELECT coalesce(d.n, d.id - 4611686018427387904), a.value ->> 'consumer', d.topic, a.value ->> 'key', d.what, d.event_id,
       a.value ->> 'day', d.type, a.value ->> 'history', (SELECT now FROM malote_clock),
       d.record_key, d.record_headers, d.record_payload
  FROM json_each($1) AS a CROSS JOIN malote_dead AS d ON d.id = a.value ->> 'id'
