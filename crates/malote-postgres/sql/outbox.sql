-- The outbox, as publishers and operators use it.

-- name: advance_sequence
-- Sets the outbox's sequence to $1. No rollback undoes this.
SELECT setval('malote.outbox_seq_seq', $1)

-- name: append_outbox
-- Writes envelopes to the outbox, in one round trip whatever their number.
-- unnest in the select list walks the arrays side by side, so positions are handed out in their order. In FROM, each array
-- would be copied to a tuple store first.
-- WHERE: only in a transaction that malote began, which has this mark; nothing is written once its user has ended it.
INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
SELECT unnest($1::uuid[]), unnest($2::text[]), unnest($3::text[]), unnest($4::text[]), unnest($5::text[])::json,
       unnest($6::bytea[])
 WHERE current_setting('transaction_deferrable')::bool

-- name: append_outbox_one
-- The same for one envelope, as most transactions have it: without the cost of a query for its rows.
INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
SELECT $1::uuid, $2::text, $3::text, $4::text, $5::json, $6::bytea
 WHERE current_setting('transaction_deferrable')::bool

-- name: find_outbox_row
-- The outbox row at position $1, with the columns of `read_outbox`.
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers::text AS headers, payload, created_at,
       current_database()::text AS source
  FROM malote.outbox WHERE seq = $1

-- name: last_position
-- The last position that was handed out, by anyone, whether or not it was committed; 0 before the first.
SELECT CASE WHEN is_called THEN last_value ELSE 0 END AS last FROM malote.outbox_seq_seq

-- name: list_outbox
-- Outbox rows after position $12 and up to $13; with $11, only pending ones. $1 to $10: see `Operator::filtered`.
-- A row has neither an owner ($2) nor a failure class ($6), so these filters match nothing.
SELECT o.seq, o.id::text AS id, o.type, coalesce(o.topic, o.type) AS topic,
       coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) AS key, o.created_at, octet_length(o.payload)::int8 AS payload_bytes,
       status.published, o.refused
  FROM malote.outbox o
 CROSS JOIN LATERAL (SELECT NOT o.refused AND EXISTS (SELECT FROM malote.relay r WHERE o.seq <= r.high AND NOT r.gaps @> o.seq) AS published)
       AS status
 -- below the first gap of a relay nothing is pending, so that is not read
 WHERE o.seq > greatest($12, CASE WHEN $11 THEN
           (SELECT max(CASE WHEN isempty(gaps) THEN high ELSE lower(gaps) - 1 END) FROM malote.relay) ELSE 0 END)
   AND ($1::int8[] IS NULL OR o.seq = ANY ($1)) AND $2::text IS NULL AND ($3::text IS NULL OR o.type = $3)
   AND ($4::text IS NULL OR coalesce(o.topic, o.type) = $4)
   AND ($5::text[] IS NULL OR coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) = ANY ($5)) AND $6::text IS NULL
   AND ($7::text IS NULL OR o.id::text = $7 OR o.headers ->> 'correlationid' = $7)
   AND ($8::timestamptz IS NULL OR o.created_at >= $8) AND ($9::timestamptz IS NULL OR o.created_at < $9)
   AND (NOT $11 OR NOT (status.published OR o.refused))
   AND coalesce(o.seq <= $13, false)
 ORDER BY o.seq ASC
 LIMIT $10

-- name: load_replay_limit
-- Since when consumers are sure to remember what they have handled, as far as the service's own settings tell; $1
-- seconds ago where no process has written them down.
SELECT malote.clock() - coalesce((SELECT value FROM malote.setting WHERE name = 'replayable'), $1) * interval '1 second' AS since

-- name: lock_outbox
-- Keeps writers and relays out until the transaction ends. Readers go on.
SET LOCAL lock_timeout = '5s'; SET LOCAL idle_in_transaction_session_timeout = '5s';
LOCK TABLE malote.outbox, malote.relay IN EXCLUSIVE MODE

-- name: save_replay_limit
-- Records how old an event may be to be replayed, in seconds; nothing where it stands there already.
INSERT INTO malote.setting AS s (name, value) VALUES ('replayable', $1)
ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE s.value <> excluded.value
