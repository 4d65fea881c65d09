-- Locks at most $2 due lanes of consumer $1, the longest overdue first, and skips locked ones. Without a retry token
-- ($3) it looks for heads on their first attempt, among the first $4 lanes only; where $5 is false, for heads that did
-- not crash a process. The head seen here is a hint: it may change before the lock is taken. An empty lane is one that
-- could not be ended when its last message was handled.
-- ARRAY and LIMIT: as in fire_scheduled.sql. IS TRUE keeps the lookup of a lane off the partial index, which lacks the key.
SELECT l.topic, l.key, head.attempts IS NULL AS empty
  FROM (SELECT * FROM unnest(ARRAY(SELECT o FROM malote.lane o
                                    WHERE o.consumer = $1 AND o.due_at <= (SELECT malote.clock())
                                    ORDER BY o.due_at LIMIT $4))
         LIMIT (SELECT $4)) AS due
  JOIN malote.lane l USING (consumer, topic, key)
  LEFT JOIN LATERAL (SELECT p.attempts, p.begun FROM malote.parked p
                      WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1)
       AS head ON true
 WHERE (l.due_at <= malote.clock()) IS TRUE AND ($3 OR coalesce(head.attempts, 0) = 0)
   AND ($5 OR coalesce(head.begun, 0) = 0)
 ORDER BY l.due_at
 LIMIT $2
   FOR NO KEY UPDATE OF l SKIP LOCKED
