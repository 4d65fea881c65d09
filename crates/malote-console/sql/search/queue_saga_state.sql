-- Has the state of the saga of the event ?1 read again.
UPDATE saga_state SET events = events + 1, last_at = max(last_at, e.at) FROM event AS e WHERE e.n = ?1 AND saga_state.saga = e.saga
