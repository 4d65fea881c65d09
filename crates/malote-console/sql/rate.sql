-- Events by minute, source and type since ?1. The tally has only whole minutes, so the first one is counted.
SELECT minute, source, type, events FROM tally WHERE minute > ?1 / 60000
UNION ALL SELECT at / 60000, source, type, count(*) FROM event INDEXED BY event_at
 WHERE at >= ?1 AND at < (?1 / 60000 + 1) * 60000 GROUP BY 1, 2, 3
