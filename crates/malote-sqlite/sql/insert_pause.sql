-- Pauses consumer $1, unless it is paused: $2 actor, $3 reason.
INSERT INTO malote_pause (consumer, at, actor, reason) VALUES ($1, (SELECT now FROM malote_clock), $2, $3) ON CONFLICT DO NOTHING
