-- Puts a dead letter back into its lane, at its place $7. $1 consumer, $2 topic, $3 key, $4 history, $5 the letter's id,
-- $6 the day of its event.
INSERT INTO malote_parked (n, consumer, topic, key, what, event_id, day, type, attempts, first_at, parked_at,
                           history, record_key, record_headers, record_payload)
SELECT $7, $1, $2, $3, what, event_id, $6, type, 0, NULL,
       (SELECT now FROM malote_clock), $4, record_key, record_headers, record_payload
  FROM malote_dead WHERE id = $5
ON CONFLICT (consumer, what) DO NOTHING
