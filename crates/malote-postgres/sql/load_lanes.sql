-- Whether something waits or is held in these lanes of consumer $1, which this transaction keeps. A statement of its
-- own: with KEY SHARE PostgreSQL may give a row as it was before a change that it has just waited for.
SELECT l.topic, l.key, (l.due_at IS NOT NULL OR l.held) AS busy
  FROM malote.lane l
  JOIN unnest($2::text[], $3::text[]) AS kept (topic, key) ON l.topic = kept.topic AND l.key = kept.key
 WHERE l.consumer = $1
