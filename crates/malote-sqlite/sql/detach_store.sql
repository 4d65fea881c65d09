-- Gives the store the new ID $1. Its relay starts a new checkpoint.
DELETE FROM malote_setting WHERE name = 'log:outbox';
UPDATE malote_registration SET held_by = NULL, is_copy = NULL WHERE is_copy;
UPDATE malote_store_identity SET id = $1, takeover_instance = NULL, takeover_at = NULL
