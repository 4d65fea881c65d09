-- Writes down the answers of consumer $1 to operations; what is known already stays.
INSERT INTO malote.operation (consumer, id, type, topic, key, content_type, payload)
SELECT $1, * FROM unnest($2::text[], $3::text[], $4::text[], $5::text[], $6::text[], $7::bytea[])
ON CONFLICT (consumer, id) DO NOTHING
