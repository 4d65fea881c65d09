-- The outbox, as publishers and operators use it.

-- name: advance_sequence
-- Sets the outbox's sequence to $1.
INSERT INTO sqlite_sequence (name, seq) VALUES ('malote_outbox', $1)

-- name: append_outbox
-- Writes envelopes to the outbox, in the order of the array, in one statement whatever their number.
-- First ?: all payloads one after the other. They travel beside the JSON so that their bytes stay as they are.
-- Second ?: [{…, "at": place of the payload in the first, counted from 1, "length": its bytes}, …]
-- A part of no bytes is NULL to substr. ORDER BY: positions are handed out in this order.
INSERT INTO malote_outbox (id, type, topic, key, headers, payload, created_at)
SELECT each.value ->> 'id', each.value ->> 'type', each.value ->> 'topic', each.value ->> 'key',
       each.value -> 'headers', coalesce(substr(?, each.value ->> 'at', each.value ->> 'length'), x''),
       (SELECT now FROM malote_clock)
  FROM json_each(?) AS each
 ORDER BY each.key

-- name: append_outbox_one
-- What `append_outbox` does, for one envelope: half the work without its JSON.
-- ?: id, type, topic, key, headers, payload
INSERT INTO malote_outbox (id, type, topic, key, headers, payload, created_at)
VALUES (?, ?, ?, ?, ?, ?, (SELECT now FROM malote_clock))

-- name: find_outbox_row
-- The outbox row at position $1, with the columns of `read_outbox`.
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers, payload, created_at, 'outbox' AS source
  FROM malote_outbox WHERE seq = $1

-- name: forget_sequence
-- sqlite_sequence has no key for an upsert; `advance_sequence` follows.
DELETE FROM sqlite_sequence WHERE name = 'malote_outbox'

-- name: last_position
-- The last position of the outbox that was handed out.
SELECT coalesce((SELECT seq FROM sqlite_sequence WHERE name = 'malote_outbox'), 0) AS last

-- name: list_outbox
-- Outbox rows after position $12 and up to $13; with $11, only pending ones. $1 to $10: see `Operator::filtered`.
-- A row has neither an owner ($2) nor a failure class ($6), so these filters match nothing.
SELECT o.seq, o.id, o.type, s.topic, s.key, o.created_at, s.payload_bytes, s.published, o.refused
  FROM malote_outbox AS o JOIN malote_outbox_status AS s ON s.seq = o.seq
 WHERE o.seq > max($12, CASE WHEN $11 THEN
           -- so far a relay is past everything
           (SELECT coalesce(max(coalesce((gaps ->> '$[0][0]') - 1, high)), 0) FROM malote_relay) ELSE 0 END)
   AND ($1 IS NULL OR o.seq IN (SELECT value FROM json_each($1)))
   AND ($3 IS NULL OR o.type = $3)
   AND ($4 IS NULL OR s.topic = $4)
   AND ($5 IS NULL OR s.key IN (SELECT value FROM json_each($5)))
   AND ($7 IS NULL OR o.id = $7
        OR CASE WHEN json_valid(o.headers) THEN o.headers ->> 'correlationid' = $7 END)
   AND ($8 IS NULL OR o.created_at >= $8)
   AND ($9 IS NULL OR o.created_at < $9)
   AND (NOT $11 OR NOT (s.published OR s.refused))
   AND $2 IS NULL AND $6 IS NULL AND o.seq <= +$13
 ORDER BY o.seq ASC LIMIT +$10

-- name: load_replay_limit
-- Since when consumers are sure to remember what they have handled, as far as the service's own settings tell; $1
-- seconds ago where no process has written them down.
SELECT (SELECT now FROM malote_clock) - coalesce((SELECT value FROM malote_setting WHERE name = 'replayable'), $1) * 1000 AS since

-- name: save_replay_limit
-- Records how old an event may be to be replayed, in seconds; nothing where it stands there already. $1: seconds.
INSERT INTO malote_setting AS s (name, value) VALUES ('replayable', $1)
ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE s.value <> excluded.value
