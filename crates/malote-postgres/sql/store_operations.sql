-- Records the answers of consumer $1 to operations; what is known already stays.
-- WHERE: as in append_outbox.sql. An answer must not outlive work that a later handler's ROLLBACK has undone.
INSERT INTO malote.operation (consumer, id, type, topic, key, content_type, payload, fingerprint)
SELECT $1, * FROM unnest($2::text[], $3::text[], $4::text[], $5::text[], $6::text[], $7::bytea[], $8::text[])
 WHERE current_setting('transaction_deferrable')::bool
ON CONFLICT (consumer, id) DO NOTHING
