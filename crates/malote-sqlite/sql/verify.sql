-- What `malote verify` reads.

-- name: verify_extent
-- What the outbox and the inbox cover, and the cursor of the relay that has come furthest.
SELECT now, oldest.seq AS first, CAST(oldest.created_at AS INTEGER) AS first_at,
       coalesce((SELECT max(seq) FROM malote_outbox), 0) AS last,
       coalesce((SELECT seq FROM sqlite_sequence WHERE name = 'malote_outbox'), 0) AS sequence,
       coalesce(r.high, 0) AS high, coalesce(r.gaps, '[]') AS gaps,
       (SELECT value FROM malote_setting WHERE name = 'replayable') AS replayable,
       (SELECT value FROM malote_setting WHERE name = 'inbox-pruned') AS inbox_pruned
  FROM malote_clock
  LEFT JOIN (SELECT seq, created_at FROM malote_outbox ORDER BY seq LIMIT 1) AS oldest
  LEFT JOIN (SELECT high, gaps FROM malote_relay ORDER BY high DESC LIMIT 1) AS r

-- name: verify_inbox
-- The states of these inbox rows of consumer $1. $2: [[event id, day], …].
SELECT i.event_id, i.day, i.source, i.state FROM json_each($2) AS each
 CROSS JOIN malote_inbox AS i ON i.consumer = +$1 AND i.event_id = each.value ->> 0 AND i.day = each.value ->> 1

-- name: verify_key_events
-- Like `verify_outbox`: up to $4 rows after position $1 and up to $2 whose key, saga ID or correlation ID is among $3.
WITH names AS MATERIALIZED (SELECT value FROM json_each($3))
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers, x'' AS payload,
       created_at, 'outbox' AS source, refused
  FROM malote_outbox
 WHERE seq > $1 AND seq <= $2
   AND (coalesce(nullif(key, ''), nullif(aggregate_id, '')) IN names
        OR CASE WHEN json_valid(headers) THEN headers ->> 'malotesagaid' IN names OR headers ->> 'correlationid' IN names END)
 ORDER BY seq LIMIT +$4

-- name: verify_key_work
-- The unfinished work of the keys and saga IDs $1. $2 has those that are UUIDs. A saga's lane has the key `KEY (saga ID)`.
-- Migration 22 explains an operation's `at`.
SELECT name, work, max((SELECT now FROM malote_clock) - min(since), 0) AS age
  FROM (SELECT key AS name, 'scheduled message' AS work, created_at AS since FROM malote_scheduled
         UNION ALL
        SELECT n.value, 'parked message', parked_at
          FROM malote_parked AS p,
               json_each(CASE WHEN substr(p.key, -44) GLOB ' (saga *)'
                              THEN json_array(substr(p.key, 1, length(p.key) - 44), substr(p.key, -37, 36)) ELSE json_array(p.key) END) AS n
         UNION ALL
        SELECT n.value, 'pending operation', at - 8760000 * 3600000
          FROM malote_operation, json_each(json_array(route ->> 'key', route ->> '$.address.malotesagaid')) AS n
         WHERE at > (SELECT now FROM malote_clock) + 4380000 * 3600000
         UNION ALL
        SELECT key, 'open flow', begun_at FROM malote_flow WHERE ended_at IS NULL
         UNION ALL
        SELECT id, status || ' saga', started_at FROM malote_saga WHERE id IN (SELECT value FROM json_each($2)) AND ended_at IS NULL)
 WHERE name IN (SELECT value FROM json_each($1))
 GROUP BY name, work

-- name: verify_outbox
-- Up to $5 outbox rows after position $1 and up to $2, written from $3 and before $4. The columns are those of
-- `read_outbox`, with an empty payload.
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers, x'' AS payload,
       created_at, 'outbox' AS source, refused
  FROM malote_outbox
 WHERE seq > $1 AND seq <= $2 AND ($3 IS NULL OR created_at >= $3) AND ($4 IS NULL OR created_at < $4)
 ORDER BY seq LIMIT +$5

-- name: verify_releases
-- The releases of all consumers.
SELECT consumer, types, since, seen_at FROM malote_release

-- name: verify_window
-- The last position among the next $2 outbox rows after $1. No index covers created_at, so pages are read within such a
-- window: a short period in a large outbox then makes no long statement.
SELECT max(seq) FROM (SELECT seq FROM malote_outbox WHERE seq > $1 ORDER BY seq LIMIT +$2)
