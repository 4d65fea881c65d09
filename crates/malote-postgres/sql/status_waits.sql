-- Up to $1 parked keys, grouped by what their first message waits for. A deferral or a throttle uses no attempt.
-- A redriven message (n < 0) is parked ahead of older ones, so its key's age also covers those up to the first ordinary one.
SELECT l.consumer, p.type, p.class, count(*) AS keys,
       p.attempts = 0 AND p.class IS NOT NULL AND NOT l.held AS is_deferred,
       coalesce(p.error LIKE 'saga % not found: its start has not committed%', false) AS lacks_saga,
       extract(epoch FROM malote.clock() - min(CASE WHEN p.n > 0 THEN p.parked_at ELSE (
           SELECT min(parked_at) FROM (
               (SELECT q.parked_at FROM malote.parked q
                 WHERE q.consumer = l.consumer AND q.topic = l.topic AND q.key = l.key AND q.n < 0 ORDER BY q.n LIMIT $1)
               UNION ALL
               (SELECT q.parked_at FROM malote.parked q
                 WHERE q.consumer = l.consumer AND q.topic = l.topic AND q.key = l.key AND q.n > 0 ORDER BY q.n LIMIT 1)
           ) AS queued) END))::float8 AS age,
       extract(epoch FROM malote.clock() - min(l.due_at))::float8 AS overdue
  FROM (SELECT consumer, topic, key, held, due_at FROM malote.lane WHERE due_at IS NOT NULL AND NOT held
         UNION ALL
        SELECT consumer, topic, key, held, due_at FROM malote.lane AS held_lane
         WHERE held AND EXISTS (SELECT 1 FROM malote.parked AS h
                                 WHERE h.consumer = held_lane.consumer AND h.topic = held_lane.topic AND h.key = held_lane.key)
         LIMIT $1) AS l
 CROSS JOIN LATERAL (SELECT h.n, h.type, h.class, h.attempts, h.error, h.parked_at FROM malote.parked h
                      WHERE h.consumer = l.consumer AND h.topic = l.topic AND h.key = l.key ORDER BY h.n LIMIT 1) AS p
 GROUP BY 1, 2, 3, 5, 6
