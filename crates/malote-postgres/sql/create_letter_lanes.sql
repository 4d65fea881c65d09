-- Creates the missing lanes of the dead letters $1.
-- Locks the others in the order of lock_lanes.sql. A key column in SET makes the lock FOR UPDATE, which waits for
-- transactions that handle or park a message of the lane.
INSERT INTO malote.lane AS l (consumer, topic, key)
SELECT consumer, topic, key FROM json_to_recordset($1::json) AS a (consumer text, topic text, key text)
 GROUP BY consumer, topic, key ORDER BY consumer COLLATE "C", topic COLLATE "C", key COLLATE "C"
ON CONFLICT (consumer, topic, key) DO UPDATE SET key = l.key WHERE false
