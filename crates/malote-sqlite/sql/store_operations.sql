-- Records the answer to an operation; what is known already stays. $1 consumer, $2 operation, $3 type, $4 topic,
-- $5 key, $6 content type, $7 payload, $8 fingerprint.
INSERT INTO malote_operation (consumer, id, type, topic, key, content_type, payload, fingerprint, at)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, (SELECT now FROM malote_clock))
ON CONFLICT (consumer, id) DO NOTHING
