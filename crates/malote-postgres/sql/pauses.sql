-- Pauses and limits of consumers and their types.

-- name: insert_pause
-- Pauses consumer $1, unless it is paused: $2 actor, $3 reason.
INSERT INTO malote.pause (consumer, actor, reason) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING

-- name: list_known_types
-- The types that consumer $1 has subscribed to, received, or limits for. Patterns are left out, and the caller removes a release's marks.
SELECT each.value AS type FROM malote.release, unnest(types) AS each (value)
 WHERE consumer = $1 AND each.value NOT LIKE '%*%'
UNION
SELECT type FROM malote.traffic WHERE service = $1 AND activity = 'received'
UNION
SELECT type FROM malote.type_limit WHERE consumer = $1
 ORDER BY 1

-- name: list_pauses
-- The paused consumers.
SELECT consumer, at, actor, reason FROM malote.pause ORDER BY consumer

-- name: list_restrictions
-- malote_core::internal::Restrictions of consumer $1: its types' limits, its own pause (no type), and the types that have
-- limited messages (no limits).
WITH RECURSIVE waiting (type) AS (
    SELECT min(type) FROM malote.parked WHERE consumer = $1 AND class = 'limited'
    UNION ALL
    SELECT (SELECT min(p.type) FROM malote.parked p WHERE p.consumer = $1 AND p.class = 'limited' AND p.type > waiting.type)
      FROM waiting WHERE waiting.type IS NOT NULL
)
SELECT type, paused, messages, period_ms, concurrency FROM malote.type_limit WHERE consumer = $1
UNION ALL
SELECT NULL, true, NULL, NULL, NULL FROM malote.pause WHERE consumer = $1
UNION ALL
SELECT type, false, NULL, NULL, NULL FROM waiting WHERE type IS NOT NULL

-- name: list_type_limits
-- The pauses and limits of types.
SELECT consumer, type, paused, messages, period_ms, concurrency, at, actor, reason FROM malote.type_limit
 ORDER BY consumer, type, paused

-- name: remove_pause
-- Resumes consumer $1.
DELETE FROM malote.pause WHERE consumer = $1

-- name: remove_type_limit
-- Ends the pause of type $2 of consumer $1 if $3 is true, and otherwise its limits.
DELETE FROM malote.type_limit WHERE consumer = $1 AND type = $2 AND paused = $3

-- name: save_type_limit
-- Pauses or limits type $2 of consumer $1. A row with the same values keeps its time, actor and reason.
INSERT INTO malote.type_limit AS l (consumer, type, paused, messages, period_ms, concurrency, at, actor, reason)
VALUES ($1, $2, $3, $4, $5, $6, malote.clock(), $7, $8)
ON CONFLICT (consumer, type, paused) DO UPDATE
   SET messages = excluded.messages, period_ms = excluded.period_ms, concurrency = excluded.concurrency,
       at = excluded.at, actor = excluded.actor, reason = excluded.reason
 WHERE (l.messages, l.period_ms, l.concurrency) IS DISTINCT FROM (excluded.messages, excluded.period_ms, excluded.concurrency)
