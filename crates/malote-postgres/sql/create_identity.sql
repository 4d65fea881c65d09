-- Gives the store the ID $1, or that of its checkpoint, which copies from an earlier release share.
INSERT INTO malote.store_identity (id) VALUES (coalesce((SELECT value FROM malote.setting WHERE name = 'log:outbox'), $1))
ON CONFLICT DO NOTHING
