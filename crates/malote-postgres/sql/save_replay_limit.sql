-- Records how old an event may be to be replayed, in seconds; nothing where it stands there already.
INSERT INTO malote.setting AS s (name, value) VALUES ('replayable', $1)
ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE s.value <> excluded.value
