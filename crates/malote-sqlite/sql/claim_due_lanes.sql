-- Lanes whose head is due, the longest overdue first, so that those which always fail cannot keep fresh
-- ones waiting. $1: consumer; $2: at most so many.
SELECT l.topic, l.key, coalesce(p.attempts, 0) AS attempts, coalesce(p.begun, 0) AS begun
  FROM malote_lane AS l
  LEFT JOIN malote_parked AS p ON p.n = (
       SELECT n FROM malote_parked WHERE consumer = l.consumer AND topic = l.topic AND key = l.key ORDER BY n LIMIT 1)
 WHERE l.consumer = +$1 AND l.due_at <= (SELECT now FROM malote_clock)
 ORDER BY l.due_at, l.topic, l.key LIMIT +$2
