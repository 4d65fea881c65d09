-- Locks at most $2 due lanes of consumer $1, the longest overdue first, and skips locked ones. Without a retry token
-- ($3) it looks for heads on their first attempt, among the first $4 lanes only; where $5 is false, for heads that did
-- not crash a process. The head seen here is a hint: it may change before the lock is taken. An empty lane is one that
-- could not be ended when its last message was handled.
SELECT l.topic, l.key, head.attempts IS NULL AS empty
  FROM (SELECT o.topic, o.key FROM malote.lane o
         WHERE o.consumer = $1 AND o.due_at <= (SELECT malote.clock()) ORDER BY o.due_at LIMIT $4) AS due
  JOIN malote.lane l ON l.consumer = $1 AND l.topic = due.topic AND l.key = due.key
  LEFT JOIN LATERAL (SELECT p.attempts, p.begun FROM malote.parked p
                      WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1)
       AS head ON true
 WHERE l.due_at <= malote.clock() AND ($3 OR coalesce(head.attempts, 0) = 0)
   AND ($5 OR coalesce(head.begun, 0) = 0)
 ORDER BY l.due_at
 LIMIT $2
   FOR NO KEY UPDATE OF l SKIP LOCKED
