-- Writes envelopes to the outbox, in one round trip whatever their number.
-- unnest in the select list walks the arrays side by side, so positions are handed out in their order. In FROM, each array
-- would be copied to a tuple store first.
-- WHERE: only in a transaction that malote began, which has this mark; nothing is written once its user has ended it.
INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
SELECT unnest($1::uuid[]), unnest($2::text[]), unnest($3::text[]), unnest($4::text[]), unnest($5::text[])::json,
       unnest($6::bytea[])
 WHERE current_setting('transaction_deferrable')::bool
