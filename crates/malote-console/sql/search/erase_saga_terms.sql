-- Deletes the terms of the saga ?1: those of its state, and of its events up to the time ?2.
DELETE FROM term
 WHERE event IN (SELECT n FROM event WHERE saga = ?1 AND +at <= ?2
                 UNION ALL SELECT event FROM saga_state WHERE saga = ?1 AND key_hash IS NOT NULL)
