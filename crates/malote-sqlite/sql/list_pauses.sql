-- The paused consumers.
SELECT consumer, at, actor, reason FROM malote_pause ORDER BY consumer
