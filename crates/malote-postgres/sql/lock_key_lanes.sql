-- Waits for those who are at the lanes of key $1, its sagas' own ones too, and lets nobody else in.
SELECT FROM malote.lane WHERE key = $1 OR starts_with(key, $1 || ' (saga ') ORDER BY consumer, topic COLLATE "C" FOR UPDATE
