-- Gives the store the new ID $1. Its relay starts a new checkpoint.
WITH checkpoint AS (DELETE FROM malote.setting WHERE name = 'log:outbox'),
     holds AS (UPDATE malote.registration SET held_by = NULL, is_copy = NULL WHERE is_copy)
UPDATE malote.store_identity SET id = $1, takeover_instance = NULL, takeover_at = NULL
