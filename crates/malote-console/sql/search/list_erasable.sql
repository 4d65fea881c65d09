-- The events after ?1 and up to ?2 that precede an erasure, or whose saga's start does; with the hash of its business key.
SELECT n, at, min(at, coalesce((SELECT min(started_at) FROM saga_state AS s WHERE s.saga = e.saga), at)) AS start,
       key, correlation, saga, (SELECT max(key_hash) FROM saga_state AS s WHERE s.saga = e.saga)
  FROM event AS e WHERE n > ?1 AND n <= ?2 AND start <= (SELECT max(at) FROM erasure)
