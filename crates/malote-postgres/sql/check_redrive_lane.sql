-- For a redrive to place $4 of a locked lane: how many messages have been handled, whether a newer one is being handled
-- now, and whether the redriven one would be next.
SELECT l.passed, coalesce(head.n > $4 AND head.begun > 0 AND l.due_at > malote.clock(), false) AS under_way,
       coalesce(head.n > $4, true) AS next
  FROM malote.lane l
  LEFT JOIN LATERAL (SELECT p.n, p.begun FROM malote.parked p
                      WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1)
       AS head ON true
 WHERE l.consumer = $1 AND l.topic = $2 AND l.key = $3
