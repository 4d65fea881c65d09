-- Locks at most $3 lanes of consumer $1 whose head waits for a process that handles one of types $2. Skips lanes that
-- another process has claimed, even between this statement's snapshot and its lock.
-- The subqueries force one lookup per message: joins would read all of the consumer's lanes and messages.
SELECT l.topic, l.key
  FROM unnest($2::text[]) AS handled (type)
 CROSS JOIN LATERAL (SELECT p.n, p.consumer, p.topic, p.key FROM malote.parked p
                      WHERE p.consumer = $1 AND p.class = 'unhandled' AND p.type = handled.type
                      ORDER BY p.n LIMIT $3) AS waiting
 CROSS JOIN LATERAL (SELECT s.consumer, s.topic, s.key, s.epoch FROM malote.lane s
                      WHERE s.consumer = waiting.consumer AND s.topic = waiting.topic AND s.key = waiting.key
                      LIMIT 1) AS seen
  JOIN malote.lane l ON l.consumer = seen.consumer AND l.topic = seen.topic AND l.key = seen.key AND l.epoch = seen.epoch
 WHERE NOT l.held AND waiting.n = (SELECT p.n FROM malote.parked p
                                    WHERE p.consumer = waiting.consumer AND p.topic = waiting.topic AND p.key = waiting.key
                                    ORDER BY p.n LIMIT 1)
 ORDER BY waiting.n
 LIMIT $3
   FOR NO KEY UPDATE OF l SKIP LOCKED
