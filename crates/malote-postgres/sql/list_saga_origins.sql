-- The origins of the sagas $1.
SELECT id, origin FROM malote.saga WHERE id = ANY ($1::uuid[])
