-- Writes requests with their responses, also over expired claims; touches no row for a key that is taken.
-- The caller sorts them, as for admit_events.sql. The first WHERE: as in append_outbox.sql.
INSERT INTO malote.idempotency AS held
       (request, caller, scope, key, fingerprint, owner, status, headers, body, lease_until, done_at)
SELECT sha256(unnest($1::bytea[])), unnest($2::text[]), unnest($3::text[]), unnest($4::text[]), unnest($5::bytea[]),
       unnest($6::uuid[]), unnest($7::int2[]), unnest($8::text[])::json, unnest($9::bytea[]), now.at, now.at
  FROM (SELECT malote.clock() AS at) AS now
 WHERE current_setting('transaction_deferrable')::bool
ON CONFLICT (request) DO UPDATE
   SET owner = excluded.owner, status = excluded.status, headers = excluded.headers, body = excluded.body,
       done_at = excluded.done_at
 WHERE held.status IS NULL AND held.fingerprint = excluded.fingerprint AND held.lease_until <= excluded.done_at
