-- Records events that consumer $1 skips. $2: [[marker ID, day], …].
INSERT INTO malote.inbox (consumer, event_id, day, state)
SELECT $1, (value ->> 0)::uuid, (value ->> 1)::date, 'discarded' FROM json_array_elements($2::json) ORDER BY 2, 3
ON CONFLICT (consumer, event_id, day) DO NOTHING
