-- What a saga's coordinator checks and records after its database was restored from a backup.
--
-- Suppose that order 17 began after the backup. The restore has removed it, so it is *lost*, but its messages are still on the transport.
-- The coordinator stores what they show in `malote_saga_lost`, so that it can tell whether a new saga 17 is the same order or another.
--
-- An *origin* tells apart the sagas that have had one ID. It is START.HORIZON.HASHES, and a CAST to INTEGER reads its first number. The
-- *horizon* is the latest start among the sagas that had expired by then, that is, had ended so long ago that their IDs were free again.
-- A *leg* is a step, or one element of a step over a list.

-- name: check_lost_version
-- Returns a row if a restore has lost version $2 of saga $1 entirely. $3 is the time of that version's oldest unread message, so the
-- version existed then. It is lost if the database has neither a definition nor an instance that is as old. A definition without
-- `stored_at` is older than that column.
SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM malote_saga_definition WHERE definition = +$1 AND version = +$2 AND coalesce(stored_at <= +$3, true))
   AND NOT EXISTS (SELECT 1 FROM malote_saga WHERE definition = +$1 AND version = +$2 AND started_at <= +$3)

-- name: find_earlier_success
-- A success has arrived from service $5 for leg $3 of saga $2, in direction $4 (do or undo). The step may have taken effect twice, so this
-- searches the saga's history:
--   * `skipped`: whether an operator has skipped the leg.
--   * `source`: another service that has reported the same success, according to the inbox of consumer $1. A reply that arrived before its
--     command was sent is logged as `ignored`, without a leg. It counts if its reason begins with $6.
SELECT EXISTS (SELECT 1 FROM malote_saga_log WHERE saga = +$2 AND what = 'skipped' AND leg = +$3 AND direction = +$4) AS skipped,
       (SELECT min(i.source) FROM malote_saga_log l
         CROSS JOIN malote_inbox i ON i.consumer = +$1 AND i.event_id = l.envelope AND i.source <> +$5
         WHERE l.saga = +$2
           AND (l.what = 'done' AND l.leg = +$3 AND l.direction = +$4 OR l.what = 'ignored' AND l.leg IS NULL AND instr(l.reason, $6) = 1)
       ) AS source

-- name: list_saga_ends
-- One row for each of the IDs $1, to check whether an event that announces a saga's end comes from a lost saga. `has_ended` is NULL if no
-- saga has the ID. It may then have expired instead of being lost, which the database's present `horizon` tells.
SELECT wanted.value AS id, CASE WHEN s.id IS NOT NULL THEN s.ended_at IS NOT NULL END AS has_ended, s.origin,
       coalesce((SELECT value FROM malote_setting WHERE name = 'saga-horizon'), 0) AS horizon
  FROM json_each($1) AS wanted LEFT JOIN malote_saga AS s ON s.id = wanted.value

-- name: list_saga_origins
-- The origins of the sagas $1.
SELECT id, origin FROM malote_saga WHERE id IN (SELECT value FROM json_each($1))

-- name: load_saga_key
-- The key that signs starts, signals, cancellations and deadlines.
SELECT saga_key FROM malote_store_identity WHERE saga_key IS NOT NULL

-- name: save_lost_sagas
-- Stores the lost sagas $1. `cause` is the hash of the event that started one, and `inputs` lists its replies, timers and decisions.
-- A saga that exists with the same origin is stored only if it has lost an input. `inputs` may also have an entry "version:N", which is no
-- input. It sorts last, so a list that begins with it has nothing else.
-- An ID has one row, which belongs to the oldest saga that had not expired. So the new saga (`excluded`) takes the row from the stored one
-- (`l`) in the two cases of the last WHERE:
--   * it started no later than the stored one, and after that one's horizon. Equal starts mean the same saga, whose inputs are merged.
--   * the stored one started at or before the new one's horizon, so it had expired.
INSERT INTO malote_saga_lost AS l (saga, origin, cause, inputs, at)
SELECT value ->> 'saga', value ->> 'origin', value ->> 'cause', value ->> 'inputs', (SELECT now FROM malote_clock)
  FROM json_each($1) AS found
 WHERE (value ->> 'inputs' <> '[]' AND value ->> 'inputs' NOT LIKE '["version:%')
    OR value ->> 'origin' IS NOT (SELECT s.origin FROM malote_saga s WHERE s.id = found.value ->> 'saga')
ON CONFLICT (saga) DO UPDATE
   SET origin = excluded.origin, cause = excluded.cause, at = excluded.at,
       inputs = CASE WHEN CAST(l.origin AS INTEGER) = CAST(excluded.origin AS INTEGER)
                     THEN (SELECT json_group_array(DISTINCT atom)
                             FROM json_tree('[' || l.inputs || ',' || excluded.inputs || ']') WHERE atom IS NOT NULL)
                     ELSE excluded.inputs END
 WHERE CAST(excluded.origin AS INTEGER) BETWEEN CAST(substr(l.origin, instr(l.origin, '.') + 1) AS INTEGER) + 1 AND CAST(l.origin AS INTEGER)
    OR CAST(l.origin AS INTEGER) <= CAST(substr(excluded.origin, instr(excluded.origin, '.') + 1) AS INTEGER)

-- name: save_saga_origin
-- Gives saga $1 the origin $2, once it is known to be a lost saga that was started again.
UPDATE malote_saga SET origin = $2 WHERE id = $1
