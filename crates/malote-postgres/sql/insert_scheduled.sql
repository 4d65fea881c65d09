-- Writes envelopes, each due at a time or after some microseconds by the database's clock. WHERE: as in append_outbox.sql.
INSERT INTO malote.scheduled (id, due_at, type, topic, key, headers, payload)
SELECT id, coalesce(at, malote.clock() + after * interval '1 microsecond'), type, topic, key, headers::json, payload
  FROM (SELECT unnest($1::uuid[]), unnest($2::timestamptz[]), unnest($3::float8[]), unnest($4::text[]), unnest($5::text[]),
               unnest($6::text[]), unnest($7::text[]), unnest($8::bytea[]))
       AS e (id, at, after, type, topic, key, headers, payload)
 WHERE current_setting('transaction_deferrable')::bool
