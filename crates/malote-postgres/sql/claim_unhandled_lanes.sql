-- Locks at most $3 lanes of consumer $1 whose head waits for a process that handles one of types $2. Skips lanes that
-- another process has claimed, even between this statement's snapshot and its lock.
SELECT l.topic, l.key
  FROM unnest($2::text[]) AS handled (type)
 CROSS JOIN LATERAL (SELECT p.n, p.topic, p.key FROM malote.parked p
                      WHERE p.consumer = $1 AND p.class = 'unhandled' AND p.type = handled.type
                      ORDER BY p.n LIMIT $3) AS waiting
  JOIN malote.lane AS seen ON seen.consumer = $1 AND seen.topic = waiting.topic AND seen.key = waiting.key
  JOIN malote.lane l ON l.consumer = $1 AND l.topic = seen.topic AND l.key = seen.key AND l.epoch = seen.epoch
 WHERE NOT l.held AND NOT EXISTS (SELECT FROM malote.parked p
                                   WHERE p.consumer = $1 AND p.topic = l.topic AND p.key = l.key AND p.n < waiting.n)
 ORDER BY waiting.n
 LIMIT $3
   FOR NO KEY UPDATE OF l SKIP LOCKED
