-- For a redrive to place $4 of a locked lane: how many messages have been handled, whether a newer one is being handled
-- now, and whether the redriven one would be next. A sidecar's application commits a retry before the sidecar settles it.
SELECT l.passed, coalesce(head.n > $4 AND (head.begun > 0 AND l.due_at > malote.clock() OR i.state = 'done'), false) AS under_way,
       coalesce(head.n > $4, true) AS next
  FROM malote.lane l
  LEFT JOIN LATERAL (SELECT p.n, p.begun, p.event_id, p.day FROM malote.parked p
                      WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1)
       AS head ON true
  LEFT JOIN malote.inbox i ON i.consumer = l.consumer AND i.event_id = head.event_id AND i.day = head.day
 WHERE l.consumer = $1 AND l.topic = $2 AND l.key = $3
