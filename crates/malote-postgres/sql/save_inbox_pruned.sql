-- Records that inbox rows older than $1 microseconds were deleted, so that `malote verify` does not report their events.
INSERT INTO malote.setting AS s (name, value)
VALUES ('inbox-pruned', (extract(epoch FROM malote.clock()) * 1000)::int8 - $1 / 1000)
ON CONFLICT (name) DO UPDATE SET value = greatest(s.value, excluded.value)
