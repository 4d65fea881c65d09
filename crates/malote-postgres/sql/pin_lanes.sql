-- Keeps these lanes of consumer $1, where they exist, from being removed until the transaction ends. KEY SHARE blocks
-- no claim, and the fixed order prevents deadlocks.
SELECT l.topic, l.key
  FROM malote.lane l
  JOIN unnest($2::text[], $3::text[]) AS asked (topic, key) ON l.topic = asked.topic AND l.key = asked.key
 WHERE l.consumer = $1
 ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
   FOR KEY SHARE OF l
