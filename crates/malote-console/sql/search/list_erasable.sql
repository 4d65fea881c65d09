-- The events after ?1 and up to ?2 that precede an erasure, each with the hash of its saga's business key.
SELECT n, at, key, correlation, saga, (SELECT max(key_hash) FROM saga_state AS s WHERE s.saga = e.saga)
  FROM event AS e WHERE n > ?1 AND n <= ?2 AND +at <= (SELECT max(at) FROM erasure)
