-- Deletes the term ?1 from the sagas that had started by the time ?2.
DELETE FROM state_term WHERE hash = ?1 AND (SELECT started_at FROM saga_state WHERE id = state_term.state) <= ?2
