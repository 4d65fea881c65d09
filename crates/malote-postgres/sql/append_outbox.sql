-- Writes envelopes to the outbox, in the order given, in one round trip whatever their number.
-- ORDER BY: positions are handed out in this order. No RETURNING: nobody needs the positions here.
-- WHERE: only in a transaction that malote began, which has this mark; nothing is written once its user has ended it.
INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
SELECT e.id, e.type, e.topic, e.key, e.headers::json, e.payload
  FROM unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::text[], $6::bytea[])
       WITH ORDINALITY AS e (id, type, topic, key, headers, payload, n)
 WHERE current_setting('transaction_deferrable')::bool
 ORDER BY e.n
