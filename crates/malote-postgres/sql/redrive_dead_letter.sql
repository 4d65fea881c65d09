-- Puts dead letter $1 back into the lane ($2, topic, $3) with history $4, at its place $6. Its attempts count anew; nothing
-- that came with it is changed.
INSERT INTO malote.parked (n, consumer, topic, key, what, event_id, day, type, history,
                           record_key, header_names, header_values, record_payload)
SELECT $6, $2, d.topic, $3, d.what, d.event_id, $5, d.type, $4, d.record_key, d.header_names, d.header_values, d.record_payload
  FROM malote.dead d
 WHERE d.id = $1
ON CONFLICT (consumer, what) DO NOTHING
