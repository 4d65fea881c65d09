-- Gives new positions to the rows written from $1 on, in the order of their old ones.
WITH moved AS (DELETE FROM malote.outbox WHERE created_at >= $1 RETURNING *)
INSERT INTO malote.outbox (id, type, topic, key, aggregate_type, aggregate_id, headers, payload, created_at)
SELECT id, type, topic, key, aggregate_type, aggregate_id, headers, payload, created_at FROM moved ORDER BY seq
