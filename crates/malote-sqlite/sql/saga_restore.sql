-- What a coordinator checks and records after a restore.

-- name: check_lost_version
-- A row if version $2 of saga $1 had neither a stored definition nor an instance by $3.
SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM malote_saga_definition WHERE definition = +$1 AND version = +$2 AND coalesce(stored_at <= +$3, true))
   AND NOT EXISTS (SELECT 1 FROM malote_saga WHERE definition = +$1 AND version = +$2 AND started_at <= +$3)

-- name: find_earlier_success
-- For a success of leg $3 in direction $4 of saga $2, from source $5: whether an operator has skipped the leg, and another source of
-- such a success in the inbox of consumer $1. An early reply has no leg, and counts if its reason has the prefix $6.
SELECT EXISTS (SELECT 1 FROM malote_saga_log WHERE saga = +$2 AND what = 'skipped' AND leg = +$3 AND direction = +$4) AS skipped,
       (SELECT min(i.source) FROM malote_saga_log l
         CROSS JOIN malote_inbox i ON i.consumer = +$1 AND i.event_id = l.envelope AND i.source <> +$5
         WHERE l.saga = +$2
           AND (l.what = 'done' AND l.leg = +$3 AND l.direction = +$4 OR l.what = 'ignored' AND l.leg IS NULL AND instr(l.reason, $6) = 1)
       ) AS source

-- name: list_saga_ends
-- An EndedSaga for each of the IDs $1.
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
-- Stores the lost sagas $1, except those that exist and have lost no input. A row gives way to an older instance, unless that
-- has expired: its start, the first part of an origin, is within the other's horizon, the second. The inputs of one instance add up.
-- The inputs are sorted, so a version is first only if there is nothing else.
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
-- Gives saga $1, which continues a lost one, the origin $2.
UPDATE malote_saga SET origin = $2 WHERE id = $1
