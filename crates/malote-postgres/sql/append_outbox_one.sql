-- The same for one envelope, as most transactions have it: without the cost of a query for its rows.
INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
SELECT $1::uuid, $2::text, $3::text, $4::text, $5::json, $6::bytea
 WHERE current_setting('transaction_deferrable')::bool
