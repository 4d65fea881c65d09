-- How the relay distributes each Kafka topic's keys.

-- name: list_placements
-- Each topic's partitioner and partition count, and a marker if this role cannot store one.
SELECT topic, partitioner, partitions FROM malote.placement
UNION ALL
SELECT 'read only', '', NULL WHERE NOT has_table_privilege('malote.placement', 'INSERT')

-- name: save_placement
-- Stores partitioner $2 and count $3 for topic $1. An existing row is replaced only if it has $4 and $5, so that of two relays
-- that decide at once, only one goes on to publish.
INSERT INTO malote.placement AS stored (topic, partitioner, partitions) VALUES ($1, $2, $3)
ON CONFLICT (topic) DO UPDATE SET partitioner = excluded.partitioner, partitions = excluded.partitions
 WHERE stored.partitioner = $4 AND stored.partitions = $5
