-- The states of the instances $1, for the console's index.
SELECT id, state, NULL AS key, started_at, ended_at FROM malote_saga WHERE id IN (SELECT value FROM json_each($1)) AND removed IS NOT TRUE
