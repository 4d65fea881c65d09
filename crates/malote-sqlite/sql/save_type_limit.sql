-- Pauses or limits type $2 of consumer $1. A row with the same values keeps its time, actor and reason.
INSERT INTO malote_type_limit AS l (consumer, type, paused, messages, period_ms, concurrency, at, actor, reason)
VALUES ($1, $2, $3, $4, $5, $6, (SELECT now FROM malote_clock), $7, $8)
ON CONFLICT (consumer, type, paused) DO UPDATE
   SET messages = excluded.messages, period_ms = excluded.period_ms, concurrency = excluded.concurrency,
       at = excluded.at, actor = excluded.actor, reason = excluded.reason
 WHERE (l.messages, l.period_ms, l.concurrency) IS NOT (excluded.messages, excluded.period_ms, excluded.concurrency)
