-- The pauses and limits of types.
SELECT consumer, type, paused, messages, period_ms, concurrency, at, actor, reason FROM malote.type_limit
 ORDER BY consumer, type, paused
