-- What append_outbox.sql does, for one envelope: half the work without its JSON.
-- ?: id, type, topic, key, headers, payload
INSERT INTO malote_outbox (id, type, topic, key, headers, payload, created_at)
VALUES (?, ?, ?, ?, ?, ?, (SELECT now FROM malote_clock))
