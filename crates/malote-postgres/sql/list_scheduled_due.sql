-- The first $1 messages that are due by $2, in the order of fire_scheduled.sql. It locks nothing.
SELECT id, type, key FROM malote.scheduled
 WHERE due_at <= (SELECT least(malote.clock(), $2::timestamptz)) ORDER BY due_at, created_at, id LIMIT $1
