-- malote_core::internal::Restrictions of consumer $1: its types' limits, its own pause (no type), and the types that have
-- limited messages (no limits).
WITH RECURSIVE waiting (type) AS (
    SELECT min(type) FROM malote_parked WHERE consumer = +$1 AND class = 'limited'
    UNION ALL
    SELECT (SELECT min(p.type) FROM malote_parked p WHERE p.consumer = +$1 AND p.class = 'limited' AND p.type > waiting.type)
      FROM waiting WHERE waiting.type IS NOT NULL
)
SELECT type, paused, messages, period_ms, concurrency FROM malote_type_limit WHERE consumer = +$1
UNION ALL
SELECT NULL, true, NULL, NULL, NULL FROM malote_pause WHERE consumer = +$1
UNION ALL
SELECT type, false, NULL, NULL, NULL FROM waiting WHERE type IS NOT NULL
