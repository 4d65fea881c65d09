-- What `malote verify` reads.

-- name: verify_extent
-- What the outbox and the inbox cover, and the cursor of the relay that has come furthest.
SELECT malote.clock() AS now, oldest.seq AS first, oldest.created_at AS first_at,
       coalesce((SELECT max(seq) FROM malote.outbox), 0) AS last,
       (SELECT CASE WHEN is_called THEN last_value ELSE 0 END FROM malote.outbox_seq_seq) AS sequence,
       coalesce(r.high, 0) AS high,
       (SELECT coalesce(json_agg(json_build_array(lower(gap), upper(gap) - 1)), '[]')::text FROM unnest(r.gaps) AS gap) AS gaps,
       (SELECT value FROM malote.setting WHERE name = 'replayable') AS replayable,
       (SELECT value FROM malote.setting WHERE name = 'inbox-pruned') AS inbox_pruned
  FROM (SELECT) AS one
  LEFT JOIN (SELECT seq, created_at FROM malote.outbox ORDER BY seq LIMIT 1) AS oldest ON true
  LEFT JOIN (SELECT high, gaps FROM malote.relay ORDER BY high DESC LIMIT 1) AS r ON true

-- name: verify_inbox
-- The states of these inbox rows of consumer $1. LIMIT forces one index lookup per row: a hash or merge join would read the
-- consumer's whole inbox for each page.
SELECT i.event_id, i.day, i.source, i.state
  FROM unnest($2::uuid[], $3::date[]) AS e (event_id, day)
 CROSS JOIN LATERAL (SELECT * FROM malote.inbox
                      WHERE consumer = $1 AND event_id = e.event_id AND day = e.day LIMIT 1) AS i

-- name: verify_key_events
-- Like `verify_outbox`: up to $4 rows after position $1 and up to $2 whose key, saga ID or correlation ID is among $3. The
-- headers are cut as text, which is several times faster than parsing them.
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers, ''::bytea AS payload,
       created_at, current_database() AS source, refused
  FROM malote.outbox
 WHERE seq > $1 AND seq <= $2
   AND (coalesce(nullif(key, ''), nullif(aggregate_id, '')) = ANY ($3::text[])
        OR split_part(split_part(headers::text, '"malotesagaid"', 2), '"', 2) = ANY ($3)
        OR split_part(split_part(headers::text, '"correlationid"', 2), '"', 2) = ANY ($3))
 ORDER BY seq LIMIT $4

-- name: verify_key_work
-- The unfinished work of the keys and saga IDs $1. $2 has those that are UUIDs. A saga's lane has the key `KEY (saga ID)`.
SELECT name, work, greatest(extract(epoch FROM malote.clock() - min(since)), 0)::float8 AS age
  FROM (SELECT key AS name, 'scheduled message' AS work, created_at AS since FROM malote.scheduled
         UNION ALL
        SELECT name, 'parked message', parked_at
          FROM malote.parked, unnest(CASE WHEN right(key, 44) LIKE ' (saga %)' THEN ARRAY[left(key, -44), left(right(key, 37), 36)]
                                          ELSE ARRAY[key] END) AS name
         UNION ALL
        SELECT name, 'pending operation', since FROM malote.pending_operation, unnest(ARRAY[key, saga]) AS name
         UNION ALL
        SELECT key, 'open flow', begun_at FROM malote.flow WHERE ended_at IS NULL
         UNION ALL
        SELECT id::text, status || ' saga', started_at FROM malote.saga WHERE id = ANY ($2::uuid[]) AND ended_at IS NULL) AS unfinished
 WHERE name = ANY ($1::text[])
 GROUP BY name, work

-- name: verify_outbox
-- Up to $5 outbox rows after position $1 and up to $2, written from $3 and before $4. The columns are those of
-- `read_outbox`, with an empty payload.
SELECT seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers, ''::bytea AS payload,
       created_at, current_database() AS source, refused
  FROM malote.outbox
 WHERE seq > $1 AND seq <= $2
   AND ($3::timestamptz IS NULL OR created_at >= $3) AND ($4::timestamptz IS NULL OR created_at < $4)
 ORDER BY seq LIMIT $5

-- name: verify_releases
-- The releases of all consumers.
SELECT consumer, array_to_json(types)::text AS types, since, seen_at FROM malote.release

-- name: verify_window
-- The last position among the next $2 outbox rows after $1. No index covers created_at, so pages are read within such a
-- window: a short period in a large outbox then makes no long statement.
SELECT max(seq) AS last FROM (SELECT seq FROM malote.outbox WHERE seq > $1 ORDER BY seq LIMIT $2) AS next
