-- Saga definitions and documents.

-- name: define_sagas
-- Records that a process has code for a definition. $1 definition, $2 version, $3 outline.
INSERT INTO malote_saga_definition (definition, version, outline, seen_at, stored_at)
VALUES ($1, $2, $3, (SELECT now FROM malote_clock), (SELECT now FROM malote_clock))
ON CONFLICT (definition, version) DO UPDATE SET outline = excluded.outline, seen_at = excluded.seen_at

-- name: list_saga_definitions
-- Definitions that processes said they have code for.
SELECT outline FROM malote_saga_definition ORDER BY definition, version

-- name: list_saga_timer_types
-- The timer types of this database's coordinators.
SELECT DISTINCT each.value AS type FROM malote_release, json_each(types) AS each WHERE each.value LIKE '%.saga-timer.v1' ORDER BY 1

-- name: list_saga_versions
-- For how long no process has said that it has code for a version: one that is under way and was not heard of for
-- minutes stands still.
SELECT definition, version, (SELECT now FROM malote_clock) - seen_at AS age
  FROM malote_saga_definition ORDER BY definition, version
