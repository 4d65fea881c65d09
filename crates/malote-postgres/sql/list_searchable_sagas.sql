-- The states of the instances $1, for the console's index.
SELECT id, state, key, started_at, ended_at FROM malote.saga WHERE id = ANY ($1) AND removed IS NOT TRUE
