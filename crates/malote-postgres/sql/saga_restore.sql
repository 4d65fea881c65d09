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
--
-- The *inbox* has a row for each message that a consumer has handled (`done`), has set aside for a retry (`parked`), or has failed for good
-- (`dead`).

-- name: check_lost_version
-- Returns a row if a restore has lost version $2 of saga $1 entirely. $3 is the time of that version's oldest unread message, so the
-- version existed then. It is lost if the database has neither a definition nor an instance that is as old. A definition without
-- `stored_at` is older than that column.
SELECT 1 WHERE NOT EXISTS (SELECT FROM malote.saga_definition WHERE definition = $1 AND version = $2 AND coalesce(stored_at <= $3, true))
   AND NOT EXISTS (SELECT FROM malote.saga WHERE definition = $1 AND version = $2 AND started_at <= $3)

-- name: check_unproven_cancellations
-- Returns a row if saga $2 has an unproven cancellation that is still undecided. The inbox row of its message, for consumer $1, tells:
--   * `parked` or `dead`: undecided, because it is neither applied nor discarded.
--   * written by this transaction (xmin): undecided, because the row says `done` before the message is handled.
--   * no row: undecided, because it has yet to be consumed. But if it was last found on the broker (`unproven_at`) over a day ago, the row
--     may have been pruned, and the cancellation no longer counts.
SELECT true AS found FROM malote.saga_cancellation c
 WHERE c.saga = $2 AND c.unproven_at IS NOT NULL
   AND coalesce((SELECT bool_or(i.state IN ('parked', 'dead') OR i.xmin = pg_current_xact_id()::xid)
                   FROM malote.inbox i WHERE i.consumer = $1 AND i.event_id = c.envelope),
                c.unproven_at > malote.clock() - interval '1 day')
 LIMIT 1

-- name: find_earlier_success
-- A success has arrived from service $5 for leg $3 of saga $2, in direction $4 (do or undo). The step may have taken effect twice, so this
-- searches the saga's history:
--   * `skipped`: whether an operator has skipped the leg.
--   * `source`: another service that has reported the same success. The inbox of consumer $1 has the sender of each logged reply.
-- Such a reply is logged as `done`, unless it was *early*: after a restore, it can arrive before the saga has sent its command again. It is
-- then logged as `ignored`, without a leg, and is recognised by its type, with which the reason begins ($6).
SELECT EXISTS (SELECT FROM malote.saga_log WHERE saga = $2 AND what = 'skipped' AND leg = $3 AND direction = $4) AS skipped,
       (SELECT min((SELECT min(i.source) FROM malote.inbox i WHERE i.consumer = $1 AND i.event_id = l.envelope AND i.source <> $5))
          FROM malote.saga_log l
         WHERE l.saga = $2
           AND (l.what = 'done' AND l.leg = $3 AND l.direction = $4 OR l.what = 'ignored' AND l.leg IS NULL AND starts_with(l.reason, $6))
       ) AS source

-- name: list_saga_ends
-- For each of the IDs $1: whether the saga has ended (NULL if it has no row), its origin, and the database's present horizon. They show
-- whether a restore has lost the end that an event announces. The inner LIMIT keeps the planner on the index.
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
-- A stored cancellation is overwritten only while it is unproven.
INSERT INTO malote.saga_cancellation AS c (saga, envelope, reason, origin, unproven_at)
SELECT DISTINCT ON (saga, envelope) saga, envelope, reason, origin, CASE WHEN NOT is_proven THEN malote.clock() END
  FROM unnest($1::uuid[], $2::uuid[], $3::text[], $4::text[], $5::bool[]) AS found (saga, envelope, reason, origin, is_proven)
 WHERE NOT EXISTS (SELECT FROM malote.saga s WHERE s.id = found.saga AND s.ended_at IS NOT NULL)
 ORDER BY saga, envelope, is_proven DESC
    ON CONFLICT (saga, envelope) DO UPDATE SET reason = excluded.reason, origin = excluded.origin, unproven_at = excluded.unproven_at
 WHERE c.unproven_at IS NOT NULL
RETURNING saga

-- name: save_lost_sagas
-- Stores the lost sagas $1. `cause` is the hash of the event that started one.
INSERT INTO malote.saga_lost AS l (saga, origin, cause, inputs, at)
SELECT saga, origin, cause, inputs, malote.clock()
  FROM json_to_recordset($1::json) AS found (saga uuid, origin text, cause text, inputs text)
 -- A saga that exists with the same origin is stored only if it has lost an input. `inputs` may also have an entry "version:N", which is no
 -- input. It sorts last, so a list that begins with it has nothing else.
 WHERE (inputs <> '[]' AND inputs NOT LIKE '["version:%')
    OR origin IS DISTINCT FROM (SELECT s.origin FROM malote.saga s WHERE s.id = found.saga)
ON CONFLICT (saga) DO UPDATE
   SET origin = excluded.origin, cause = excluded.cause, at = excluded.at,
       -- Part 1 of an origin is its start. Equal starts mean the same saga, whose inputs are merged.
       inputs = CASE WHEN split_part(l.origin, '.', 1)::int8 = split_part(excluded.origin, '.', 1)::int8
                     -- as JSON text, whose escapes the database's encoding may need
                     THEN (SELECT concat('[', string_agg(DISTINCT input::text, ','), ']')
                             FROM unnest(ARRAY[l.inputs, excluded.inputs]) AS list, json_array_elements(list::json) AS input)
                     ELSE excluded.inputs END
 -- An ID has one row, which belongs to the oldest saga that had not been forgotten. Part 2 of an origin is its horizon. So the new saga
 -- (`excluded`) takes the row from the stored one (`l`) in two cases:
 --   * it started no later than the stored one, and after that one's horizon, so it was still remembered then.
 --   * the stored one started at or before the new one's horizon, so it had been forgotten, and its ID was free again.
 WHERE split_part(excluded.origin, '.', 1)::int8 BETWEEN split_part(l.origin, '.', 2)::int8 + 1 AND split_part(l.origin, '.', 1)::int8
    OR split_part(l.origin, '.', 1)::int8 <= split_part(excluded.origin, '.', 2)::int8

-- name: save_saga_origin
-- Gives saga $1 the origin $2. It *continues* a lost saga: it is the same order, started again, and may take that one's replies.
UPDATE malote.saga SET origin = $2 WHERE id = $1

-- name: save_saga_seed
-- Gives saga $1 the seed $2 of the lost saga that it continues. The *seed* is a text from which the idempotency keys of its steps are
-- derived. With the same keys, a payment provider recognises a repeated charge.
UPDATE malote.saga SET seed = $2 WHERE id = $1

-- name: yield_to_signal
-- Returns a row if the deadline of attempt $3 at step $2 of saga $1 must be sent again. The step waits for a signal, such as an approval,
-- and one that was already accepted has to be handled before the deadline.
SELECT true AS found WHERE malote.yield_to_signal($1, $2, $3)
