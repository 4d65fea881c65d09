-- Locks lanes against transactions that park messages in them. Skips a locked lane, whose holder may be waiting for
-- this transaction.
SELECT l.topic, l.key
  FROM malote.lane l
  JOIN unnest($2::text[], $3::text[]) AS asked (topic, key) ON l.topic = asked.topic AND l.key = asked.key
 WHERE l.consumer = $1
   FOR UPDATE OF l SKIP LOCKED
