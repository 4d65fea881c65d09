-- Up to $1 parked keys, grouped by what their first message waits for. A deferral or a throttle uses no attempt.
-- A redriven message (n < 0) is parked ahead of older ones, so its key's age also covers those up to the first ordinary one.
SELECT l.consumer, p.type, p.class, count(*) AS keys,
       p.attempts = 0 AND p.class IS NOT NULL AND NOT l.held AS is_deferred,
       coalesce(p.error LIKE 'saga % not found: its start has not committed%', false) AS lacks_saga,
       (SELECT now FROM malote_clock) - min(CASE WHEN p.n > 0 THEN p.parked_at ELSE (
           SELECT min(+q.parked_at) FROM malote_parked AS q
            WHERE q.consumer = l.consumer AND q.topic = l.topic AND q.key = l.key
              AND q.n <= coalesce((SELECT f.n FROM malote_parked AS f
                                    WHERE f.consumer = l.consumer AND f.topic = l.topic AND f.key = l.key AND f.n > 0
                                    ORDER BY f.n LIMIT 1), 0)) END) AS age,
       (SELECT now FROM malote_clock) - min(l.due_at) AS overdue
  FROM (SELECT consumer, topic, key, held, due_at FROM malote_lane WHERE due_at IS NOT NULL AND NOT held
         UNION ALL
        SELECT consumer, topic, key, held, due_at FROM malote_lane AS held_lane
         WHERE held AND EXISTS (SELECT 1 FROM malote_parked AS h
                                 WHERE h.consumer = held_lane.consumer AND h.topic = held_lane.topic AND h.key = held_lane.key)
         LIMIT +$1) AS l
 CROSS JOIN malote_parked AS p ON p.n = (SELECT min(h.n) FROM malote_parked AS h
                                          WHERE h.consumer = l.consumer AND h.topic = l.topic AND h.key = l.key)
 GROUP BY 1, 2, 3, 5, 6
