-- The origins of the sagas $1.
SELECT id, origin FROM malote_saga WHERE id IN (SELECT value FROM json_each($1))
