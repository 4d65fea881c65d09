-- Keeps how attempts failed at messages that a consumer has handled in the end. $1: consumer; $2: [[what, key, history], …].
INSERT INTO malote_recovered (consumer, what, key, history, at)
SELECT $1, value ->> 0, value ->> 1, value ->> 2, (SELECT now FROM malote_clock) FROM json_each($2) WHERE true
ON CONFLICT (what, consumer) DO UPDATE SET history = excluded.history, at = excluded.at
