-- Deletes the terms of the state of the saga ?1.
DELETE FROM state_term WHERE state IN (SELECT id FROM saga_state WHERE saga = ?1)
