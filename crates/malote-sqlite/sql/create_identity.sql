-- Gives the store the ID $1, or that of its checkpoint, which copies from an earlier release share.
INSERT INTO malote_store_identity (one, id) VALUES (1, coalesce((SELECT value FROM malote_setting WHERE name = 'log:outbox'), $1))
ON CONFLICT DO NOTHING
