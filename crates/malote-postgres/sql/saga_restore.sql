-- What a coordinator checks and records after a restore.
--
-- Suppose that the database is restored from before order 42 began, while the broker still has that order's messages, and other services
-- have executed its commands. Order 42 is then a *lost* saga. A new order with its key gets the same ID, and must not take those replies.
-- So each saga has an *origin*, START.HORIZON.HASHES: its start in milliseconds, the time up to which ended sagas had been forgotten by
-- then, and hashes of its initial state and of the event that caused it. `saga_lost` keeps the origins and the *inputs* (replies, timers
-- and decisions) that the unread messages show of lost sagas. A *leg* is a step, or one element of a step.
--
-- A cancellation is also stored in `saga_cancellation`, so that a saga sees it before its point of no return. It is *unproven* if it was
-- found on the broker without the database's signature.

-- name: check_lost_version
-- A row if version $2 of saga $1 had neither a stored definition nor an instance by $3.
SELECT 1 WHERE NOT EXISTS (SELECT FROM malote.saga_definition WHERE definition = $1 AND version = $2 AND coalesce(stored_at <= $3, true))
   AND NOT EXISTS (SELECT FROM malote.saga WHERE definition = $1 AND version = $2 AND started_at <= $3)

-- name: check_unproven_cancellations
-- A row if saga $2 has an unproven cancellation that consumer $1 has neither applied nor had discarded. An inbox row of this
-- transaction says `done` before its message is handled. A cancellation without a row has yet to be consumed, unless the last scan
-- that found it is so old that the row may have been pruned.
SELECT true AS found FROM malote.saga_cancellation c
 WHERE c.saga = $2 AND c.unproven_at IS NOT NULL
   AND coalesce((SELECT bool_or(i.state IN ('parked', 'dead') OR i.xmin = pg_current_xact_id()::xid)
                   FROM malote.inbox i WHERE i.consumer = $1 AND i.event_id = c.envelope),
                c.unproven_at > malote.clock() - interval '1 day')
 LIMIT 1

-- name: find_earlier_success
-- For a success of leg $3 in direction $4 of saga $2, from source $5: whether an operator has skipped the leg, and another source of
-- such a success in the inbox of consumer $1. An early reply has no leg, and counts if its reason has the prefix $6.
SELECT EXISTS (SELECT FROM malote.saga_log WHERE saga = $2 AND what = 'skipped' AND leg = $3 AND direction = $4) AS skipped,
       (SELECT min((SELECT min(i.source) FROM malote.inbox i WHERE i.consumer = $1 AND i.event_id = l.envelope AND i.source <> $5))
          FROM malote.saga_log l
         WHERE l.saga = $2
           AND (l.what = 'done' AND l.leg = $3 AND l.direction = $4 OR l.what = 'ignored' AND l.leg IS NULL AND starts_with(l.reason, $6))
       ) AS source

-- name: list_saga_ends
-- An EndedSaga for each of the IDs $1. The inner LIMIT keeps the planner on the index.
SELECT wanted.id, s.has_ended, s.origin, coalesce((SELECT value FROM malote.setting WHERE name = 'saga-horizon'), 0) AS horizon
  FROM unnest($1::uuid[]) AS wanted (id)
  LEFT JOIN LATERAL (SELECT ended_at IS NOT NULL AS has_ended, origin FROM malote.saga WHERE id = wanted.id LIMIT 1) AS s ON true

-- name: list_saga_origins
-- The origins of the sagas $1.
SELECT id, origin FROM malote.saga WHERE id = ANY ($1::uuid[])

-- name: load_saga_key
-- The key that signs starts, signals, cancellations and deadlines.
SELECT saga_key FROM malote.store_identity

-- name: restore_cancellations
-- Stores the cancellations of the sagas $1, with the messages $2, the reasons $3 and the origins $4, unless the saga has ended.
-- $5: whether each is proven. A missing saga gets one too: after a restore, the handler that started it runs again.
INSERT INTO malote.saga_cancellation AS c (saga, envelope, reason, origin, unproven_at)
SELECT DISTINCT ON (saga, envelope) saga, envelope, reason, origin, CASE WHEN NOT is_proven THEN malote.clock() END
  FROM unnest($1::uuid[], $2::uuid[], $3::text[], $4::text[], $5::bool[]) AS found (saga, envelope, reason, origin, is_proven)
 WHERE NOT EXISTS (SELECT FROM malote.saga s WHERE s.id = found.saga AND s.ended_at IS NOT NULL)
 ORDER BY saga, envelope, is_proven DESC
    ON CONFLICT (saga, envelope) DO UPDATE SET reason = excluded.reason, origin = excluded.origin, unproven_at = excluded.unproven_at
 WHERE c.unproven_at IS NOT NULL
RETURNING saga

-- name: save_lost_sagas
-- Stores the lost sagas $1, except those that exist with the same origin and have lost no input. A note of the saga's version is no
-- input; the list is sorted, so that note is first only if there is nothing else.
-- If the ID has a row already, the row is kept for the saga that started first, and the inputs of one saga add up. But a saga whose
-- start is not after the other's horizon had been forgotten, so its ID was free again, and the later saga gets the row.
INSERT INTO malote.saga_lost AS l (saga, origin, cause, inputs, at)
SELECT saga, origin, cause, inputs, malote.clock()
  FROM json_to_recordset($1::json) AS found (saga uuid, origin text, cause text, inputs text)
 WHERE (inputs <> '[]' AND inputs NOT LIKE '["version:%')
    OR origin IS DISTINCT FROM (SELECT s.origin FROM malote.saga s WHERE s.id = found.saga)
ON CONFLICT (saga) DO UPDATE
   SET origin = excluded.origin, cause = excluded.cause, at = excluded.at,
       inputs = CASE WHEN split_part(l.origin, '.', 1)::int8 = split_part(excluded.origin, '.', 1)::int8
                     -- as JSON text, whose escapes the database's encoding may need
                     THEN (SELECT concat('[', string_agg(DISTINCT input::text, ','), ']')
                             FROM unnest(ARRAY[l.inputs, excluded.inputs]) AS list, json_array_elements(list::json) AS input)
                     ELSE excluded.inputs END
 WHERE split_part(excluded.origin, '.', 1)::int8 BETWEEN split_part(l.origin, '.', 2)::int8 + 1 AND split_part(l.origin, '.', 1)::int8
    OR split_part(l.origin, '.', 1)::int8 <= split_part(excluded.origin, '.', 2)::int8

-- name: save_saga_origin
-- Gives saga $1, which continues a lost one, the origin $2.
UPDATE malote.saga SET origin = $2 WHERE id = $1

-- name: save_saga_seed
-- Gives saga $1 the seed $2 of the lost saga that it continues.
UPDATE malote.saga SET seed = $2 WHERE id = $1

-- name: yield_to_signal
-- A row if the deadline of attempt $3 at the wait $2 of saga $1 must be repeated after a signal.
SELECT true AS found WHERE malote.yield_to_signal($1, $2, $3)
