-- Records that inbox rows older than $1 milliseconds were deleted, so that `malote verify` does not report their events.
INSERT INTO malote_setting AS s (name, value) VALUES ('inbox-pruned', (SELECT now FROM malote_clock) - $1)
ON CONFLICT (name) DO UPDATE SET value = max(s.value, excluded.value)
