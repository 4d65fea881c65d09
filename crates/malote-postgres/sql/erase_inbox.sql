-- Marks the parked messages of key $1 as discarded, except one that a sidecar's application has just handled.
INSERT INTO malote.inbox AS i (consumer, event_id, day, state)
SELECT DISTINCT consumer, event_id, day, 'discarded' FROM malote.parked
 WHERE (key = $1 OR starts_with(key, $1 || ' (saga ')) AND event_id IS NOT NULL AND day IS NOT NULL
ON CONFLICT (consumer, event_id, day) DO UPDATE SET state = excluded.state, at = excluded.at WHERE i.state <> 'done'
