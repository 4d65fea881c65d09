-- The formats of topics, and the dead letters that lacked one.

-- name: count_unreadable_letters
-- Counts the consumers' dead letters that were no events, among the newest $1.
SELECT substr(by, 10) AS consumer, topic, count(*) AS letters, max(id) AS newest
  FROM (SELECT id, by, topic, type, key FROM malote.dead ORDER BY id DESC LIMIT (SELECT $1::int8)) AS recent
 WHERE type IS NULL AND key IS NULL AND substr(by, 1, 9) = 'consumer '
 GROUP BY by, topic ORDER BY by, topic

-- name: list_topic_formats
-- The format of each topic that has one.
SELECT topic, format FROM malote.topic_format

-- name: page_unreadable_letters
-- At most $4 dead letters of consumer $1 on the topics $2 that were no events, with IDs after $3.
SELECT id FROM malote.dead
 WHERE id > $3 AND substr(by, 1, 9) = 'consumer ' AND substr(by, 10) = $1 AND topic = ANY ($2)
   AND type IS NULL AND key IS NULL
 ORDER BY id LIMIT (SELECT $4::int8)

-- name: save_topic_format
-- Stores format $2 for topic $1. An existing row is replaced only if it has $3, the format that was checked.
INSERT INTO malote.topic_format AS stored (topic, format) VALUES ($1, $2)
ON CONFLICT (topic) DO UPDATE SET format = excluded.format WHERE stored.format = $3
