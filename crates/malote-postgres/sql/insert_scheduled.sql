-- Writes envelopes, each due at a time or after some microseconds by the database's clock. WHERE: as in append_outbox.sql.
INSERT INTO malote.scheduled (id, due_at, type, topic, key, headers, payload)
SELECT id, coalesce(at, malote.clock() + after * interval '1 microsecond'), type, topic, key, headers::json, payload
  FROM unnest($1::uuid[], $2::timestamptz[], $3::float8[], $4::text[], $5::text[], $6::text[], $7::text[], $8::bytea[])
       AS e (id, at, after, type, topic, key, headers, payload)
 WHERE current_setting('transaction_deferrable')::bool
