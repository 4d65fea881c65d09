-- The paused consumers.
SELECT consumer, at, actor, reason FROM malote.pause ORDER BY consumer
