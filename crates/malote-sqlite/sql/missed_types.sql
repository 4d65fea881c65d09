-- Events that were skipped while no process had their handler.

-- name: add_missed_events
-- Adds $4 events of type $3 on topic $2 for consumer $1. The oldest has the time $5.
INSERT INTO malote_missed_type AS stored (consumer, topic, type, events, first_at) VALUES ($1, $2, $3, $4, $5)
ON CONFLICT (consumer, topic, type) DO UPDATE
   SET events = stored.events + excluded.events, first_at = min(stored.first_at, excluded.first_at)

-- name: list_missed_types
-- The missed types of consumer $1.
SELECT topic, type, events, first_at FROM malote_missed_type WHERE consumer = $1

-- name: remove_missed_type
-- Removes type $2 of consumer $1 on topic $3.
DELETE FROM malote_missed_type WHERE consumer = $1 AND type = $2 AND topic = $3
RETURNING topic, type, events, first_at
