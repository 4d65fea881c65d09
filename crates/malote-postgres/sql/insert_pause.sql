-- Pauses consumer $1, unless it is paused: $2 actor, $3 reason.
INSERT INTO malote.pause (consumer, actor, reason) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING
