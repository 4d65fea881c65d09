-- Keeps those of these lanes of consumer $1 that are there from ending until the transaction does. KEY SHARE keeps no
-- claim waiting; the order is one for all, so that nobody waits in a circle.
SELECT l.topic, l.key
  FROM malote.lane l
  JOIN unnest($2::text[], $3::text[]) AS asked (topic, key) ON l.topic = asked.topic AND l.key = asked.key
 WHERE l.consumer = $1
 ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
   FOR KEY SHARE OF l
