-- Records events that consumer $1 skips. $2: [[marker ID, day], …].
INSERT INTO malote_inbox (consumer, event_id, day, state, at)
SELECT $1, value ->> 0, value ->> 1, 'discarded', now FROM json_each($2), malote_clock WHERE true
ON CONFLICT (consumer, event_id, day) DO NOTHING
