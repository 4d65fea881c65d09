-- Locks the lanes of key $1, including those of its sagas, and waits for their current holders.
SELECT FROM malote.lane WHERE key = $1 OR starts_with(key, $1 || ' (saga ')
 ORDER BY consumer COLLATE "C", topic COLLATE "C", key COLLATE "C" FOR UPDATE
