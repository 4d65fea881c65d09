-- Among the next $3 lanes of consumer $1, makes those due whose head is a failed message of type $2. Its symptom tells it from a
-- deferred one. The epoch and the upsert: as in retry_now.sql.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT a.consumer, a.topic, a.key, malote.clock()
  FROM (SELECT * FROM malote.lane WHERE consumer = $1 AND due_at > (SELECT malote.clock()) ORDER BY due_at LIMIT $3) AS a
 CROSS JOIN LATERAL (SELECT p.type = $2 AND p.begun = 0 AND p.class NOT IN ('suspended', 'limited', 'unhandled')
                            AND p.history ~ '"symptom":"(error|slow)"' AS has_failed
                       FROM malote.parked p WHERE p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key
                      ORDER BY p.n LIMIT 1) AS head
 CROSS JOIN LATERAL (SELECT FROM malote.lane l
                      WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key
                        AND coalesce(head.has_failed AND l.epoch = a.epoch AND l.due_at = a.due_at AND NOT l.held, false)
                        FOR NO KEY UPDATE SKIP LOCKED) AS locked
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at
