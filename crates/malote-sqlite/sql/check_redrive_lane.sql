-- How a lane stands to somebody who is to wait in it at place $4: how many messages have been handled, whether a newer one
-- is being handled just now, and whether it would be the next. $1 consumer, $2 topic, $3 key.
SELECT l.passed, coalesce(head.n > $4 AND head.begun > 0 AND l.due_at > (SELECT now FROM malote_clock), 0) AS under_way,
       NOT l.held AND coalesce(head.n > $4, 1) AS next
  FROM malote_lane AS l
  LEFT JOIN malote_parked AS head ON head.n = (
       SELECT n FROM malote_parked AS p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY n LIMIT 1)
 WHERE l.consumer = +$1 AND l.topic = +$2 AND l.key = +$3
