-- How the relay distributes each Kafka topic's keys.

-- name: list_placements
-- Each topic's partitioner and partition count.
SELECT topic, partitioner, partitions, is_waiting FROM malote_placement

-- name: save_placement
-- Stores the placement $2 to $4 for topic $1. An existing row is replaced only if it has $5 to $7, so that of two relays that
-- decide at once, only one goes on to publish.
INSERT INTO malote_placement AS stored (topic, partitioner, partitions, is_waiting) VALUES ($1, $2, $3, $4)
ON CONFLICT (topic) DO UPDATE SET partitioner = excluded.partitioner, partitions = excluded.partitions, is_waiting = excluded.is_waiting
 WHERE stored.partitioner IS $5 AND stored.partitions = $6 AND stored.is_waiting = $7
