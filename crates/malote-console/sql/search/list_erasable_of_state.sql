-- The events of the saga with the state ?1, if it started before an erasure.
SELECT e.n FROM saga_state AS s CROSS JOIN event AS e ON e.saga = s.saga WHERE s.id = ?1 AND s.started_at <= (SELECT max(at) FROM erasure)
