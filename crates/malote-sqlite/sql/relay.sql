-- The relay's lease, cursor and reads.

-- name: count_strays
-- The time of the first row behind the cursor that was written after $1, and how many rows were written from then on.
SELECT first, (SELECT count(*) FROM malote_outbox WHERE created_at >= first)
  FROM (SELECT min(o.created_at) AS first FROM malote_cursor AS c, malote_outbox AS o
         WHERE o.seq <= c.high AND o.created_at > +$1
           AND NOT EXISTS (SELECT 1 FROM json_each(c.gaps) AS gap WHERE o.seq BETWEEN gap.value ->> 0 AND gap.value ->> 1))

-- name: describe_refused
-- Says in a dead letter ($2, $3) what the refused row ($1) is, as far as the row can be read.
UPDATE malote_dead AS d
   SET type = coalesce(d.type, row.type), topic = coalesce(nullif(d.topic, ''), row.topic), key = coalesce(d.key, row.key)
  FROM (SELECT CAST(type AS TEXT) AS type, CAST(coalesce(nullif(topic, ''), type) AS TEXT) AS topic,
               substr(CAST(coalesce(nullif(key, ''), nullif(aggregate_id, ''), id) AS TEXT), 1, 1024) AS key
          FROM malote_outbox WHERE seq = +$1) AS row
 WHERE d.by = +$2 AND d.what = +$3

-- name: lease_left
-- How many milliseconds, one at least, somebody else's lease has left. $1: relay, or janitor.
SELECT max(max(expires_at) - (SELECT now FROM malote_clock), 1) FROM malote_relay
 WHERE name = $1 OR NOT ($1 LIKE 'janitor %' OR name LIKE 'janitor %')

-- name: list_refused
-- Which of these rows of the outbox were refused. $1: [position, …].
SELECT seq FROM malote_outbox WHERE refused AND seq IN (SELECT value FROM json_each($1)) ORDER BY seq

-- name: load_outbox_state
-- malote_core::internal::OutboxState. $1, $2: position and event of an anchor. A row behind the stored cursor may have been
-- removed as published.
SELECT NULL AS server, coalesce(c.high, 0) AS high, iif(c.saved_at <= (SELECT now FROM malote_clock), c.saved_at, NULL) AS saved_at,
       coalesce((SELECT seq FROM sqlite_sequence WHERE name = 'malote_outbox'), 0) AS last,
       (SELECT coalesce(max(seq), 0) FROM malote_outbox) AS top,
       coalesce(c.has_strays, false) AS has_strays,
       EXISTS (SELECT 1 FROM malote_incident WHERE kind = 'outbox-stopped') AS is_stopped,
       coalesce((SELECT instr(lower(replace(id, '-', '')), +$2) IS 0 FROM malote_outbox WHERE seq = +$1),
                +$1 > coalesce(c.high, 0)) AS lost_anchor
  FROM (SELECT 1) LEFT JOIN malote_cursor AS c ON true

-- name: mark_refused
-- Says that a row of the outbox will not be published. $1: its position.
UPDATE malote_outbox SET refused = 1 WHERE seq = $1

-- name: move_strays
-- Moves the rows written from $1 on to positions above $2, in their order.
UPDATE malote_outbox SET seq = moved.seq
  FROM (SELECT seq AS old, +$2 + row_number() OVER (ORDER BY seq) AS seq FROM malote_outbox WHERE created_at >= +$1) AS moved
 WHERE malote_outbox.seq = moved.old

-- name: read_outbox
-- Reads a window of the outbox: the rows in the gaps $1 = [[from, to], …] and those above $2, by
-- position, at most $3, up to the one with which the payloads come to $4 bytes. One statement, so one
-- snapshot; each branch walks the primary key and stops early, and the size of a payload is known without
-- reading it. The cast lets a row in that was written by hand with text where the bytes belong.
WITH wanted AS (
    SELECT * FROM (
        SELECT o.seq, octet_length(o.payload) AS bytes FROM json_each($1) AS gap
         CROSS JOIN malote_outbox AS o ON o.seq BETWEEN gap.value ->> 0 AND gap.value ->> 1
         ORDER BY o.seq LIMIT +$3)
    UNION ALL
    SELECT * FROM (SELECT o.seq, octet_length(o.payload) FROM malote_outbox AS o WHERE o.seq > $2 ORDER BY o.seq LIMIT +$3)
), measured AS (
    SELECT seq, bytes, sum(bytes) OVER (ORDER BY seq ROWS UNBOUNDED PRECEDING) AS so_far
      FROM (SELECT * FROM wanted ORDER BY seq LIMIT +$3)
)
SELECT o.seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers,
       CASE WHEN bytes <= $4 THEN CAST(payload AS BLOB) END AS payload, created_at, 'outbox' AS source, so_far >= $4 AS cut
  FROM measured CROSS JOIN malote_outbox AS o ON o.seq = measured.seq
 WHERE so_far - bytes < $4 ORDER BY o.seq

-- name: release_lease
-- Gives a lease back; the cursor stays. Says nothing of a lease that is somebody else's by now.
-- $1: relay; $2: incarnation; $3: epoch.
UPDATE malote_relay SET incarnation = NULL, expires_at = (SELECT now FROM malote_clock)
WHERE name = $1 AND incarnation = $2 AND epoch = $3

-- name: remove_other_leases
-- Removes what relays of other names have left: the one that has just taken the lease goes on from there. $1: relay.
DELETE FROM malote_relay WHERE $1 NOT LIKE 'janitor %' AND name <> $1 AND name NOT LIKE 'janitor %'

-- name: remove_published
-- Removes rows that are published and old enough, a bounded number, oldest first. Never above what a relay has
-- stored, whatever the caller believes. It is the one that has come furthest: another is left of a former name, and
-- would keep everything. A row from further ahead than that has its time from a wrong clock or by hand, and would stay for
-- ever. $1: the caller's floor; $2: at most so many; $3: milliseconds to keep.
DELETE FROM malote_outbox WHERE seq IN (
    SELECT seq FROM (
        SELECT seq, created_at FROM malote_outbox
        WHERE seq <= MIN($1, (SELECT MAX(COALESCE((gaps ->> '$[0][0]') - 1, high)) FROM malote_relay))
        ORDER BY seq LIMIT +$2)
    WHERE abs((SELECT now FROM malote_clock) - created_at) >= $3)

-- name: reset_relay
-- Ends the relay's lease: the next leader starts from the stored cursor.
UPDATE malote_relay SET incarnation = NULL, saved_high = high, saved_at = (SELECT now FROM malote_clock)
 WHERE name NOT LIKE 'janitor %'

-- name: save_cursor
-- Stores the cursor and renews the lease, in one statement with the fence: whoever lost the lease
-- changes nothing. A relay of an earlier release asks for the lease of its own name only: where one is at work, this one
-- makes way. $1: relay; $2: incarnation; $3: epoch; $4: high; $5: gaps; $6: milliseconds.
-- $7, $8: the anchor, as in `load_outbox_state`. saved_at is never before the time of a row that was read.
UPDATE malote_relay
SET high = $4, gaps = $5, expires_at = (SELECT now FROM malote_clock) + $6, saved_high = $4,
    saved_at = iif(saved_high = +$4 AND gaps = '[]', saved_at, max(
        coalesce(saved_at, 0), (SELECT now FROM malote_clock),
        coalesce((SELECT created_at FROM malote_outbox WHERE seq = +$4), 0),
        coalesce((SELECT created_at FROM malote_outbox WHERE seq <= +$4 ORDER BY seq LIMIT 1), 0)))
WHERE name = $1 AND incarnation = $2 AND epoch = $3
  AND NOT EXISTS (SELECT 1 FROM malote_relay AS other
                   WHERE other.name <> $1 AND other.name NOT LIKE 'janitor %' AND other.incarnation IS NOT NULL
                     AND other.expires_at > (SELECT now FROM malote_clock))
  AND +$7 <= coalesce((SELECT seq FROM sqlite_sequence WHERE name = 'malote_outbox'), 0)
  AND (+$7 <= high OR EXISTS (SELECT 1 FROM malote_outbox WHERE seq = +$7 AND instr(lower(replace(id, '-', '')), +$8) IS NOT 0))
  AND NOT EXISTS (SELECT 1 FROM malote_cursor WHERE has_strays)

-- name: take_lease
-- Takes the lease of this outbox when it is free or over, renews it when it is ours already; no row means that it is
-- somebody else's. There is one for each outbox, whatever its relays are called, and whoever takes it goes on where the last
-- one has come. Earlier releases make a row for each name: while one of those is held, all others wait. A janitor's lease is
-- in the same table, is for itself, and comes nowhere. The epoch grows whenever the lease changes hands, and only then.
-- $1: relay; $2: incarnation; $3: milliseconds.
INSERT INTO malote_relay AS held (name, incarnation, epoch, expires_at, high, gaps)
SELECT $1, $2, coalesce(last.epoch, 0) + 1, now + $3, coalesce(last.high, 0), coalesce(last.gaps, '[]')
  FROM malote_clock
  LEFT JOIN (SELECT epoch, high, gaps FROM malote_relay ORDER BY high DESC LIMIT 1) AS last ON $1 NOT LIKE 'janitor %'
 WHERE true
   AND ($1 LIKE 'janitor %' OR NOT EXISTS (SELECT 1 FROM malote_relay WHERE name <> $1 AND name NOT LIKE 'janitor %' AND incarnation IS NOT NULL AND expires_at > now))
ON CONFLICT (name) DO UPDATE
SET epoch = held.epoch + (held.incarnation IS NOT excluded.incarnation),
    incarnation = excluded.incarnation,
    expires_at = excluded.expires_at,
    high = excluded.high,
    gaps = excluded.gaps
WHERE held.incarnation IS excluded.incarnation
   OR held.incarnation IS NULL
   OR held.expires_at <= (SELECT now FROM malote_clock)
RETURNING epoch, high, gaps,
          COALESCE((SELECT seq FROM sqlite_sequence WHERE name = 'malote_outbox'), 0) AS last
