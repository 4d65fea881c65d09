-- The erasure of a key.

-- name: count_erasable
-- The number of dead letters and parked messages with key $1, or record key $2.
SELECT (SELECT count(*) FROM malote.dead WHERE key = $1 OR record_key = $2)
     + (SELECT count(*) FROM malote.parked WHERE key = $1 OR starts_with(key, $1 || ' (saga ')) AS count

-- name: erase_dead
-- Takes out of dead letters what they hold of key $1: that something was given up, when and by whom stays.
UPDATE malote.dead
   SET key = NULL, record_key = NULL, header_names = '{}', header_values = '{}', record_payload = NULL, reason = 'erased',
       history = '[]', correlation_id = NULL, trace = NULL, holds_key = false
 WHERE key = $1 OR record_key = $2

-- name: erase_flows
-- Removes the flows of key $1: they are expected to end no more.
DELETE FROM malote.flow WHERE key = $1

-- name: erase_inbox
-- Marks the parked messages of key $1 as discarded, except one that a sidecar's application has just handled.
INSERT INTO malote.inbox AS i (consumer, event_id, day, state)
SELECT DISTINCT consumer, event_id, day, 'discarded' FROM malote.parked
 WHERE (key = $1 OR starts_with(key, $1 || ' (saga ')) AND event_id IS NOT NULL AND day IS NOT NULL
ON CONFLICT (consumer, event_id, day) DO UPDATE SET state = excluded.state, at = excluded.at WHERE i.state <> 'done'

-- name: erase_lanes
-- Removes the lanes of key $1, which contain its text. One that a new message has created meanwhile stays.
DELETE FROM malote.lane l
 WHERE (key = $1 OR starts_with(key, $1 || ' (saga '))
   AND (SELECT p.n FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1) IS NULL

-- name: erase_parked
-- Removes the parked messages of key $1. One that was parked in a new lane after `erase_inbox` stays.
DELETE FROM malote.parked p
 WHERE (key = $1 OR starts_with(key, $1 || ' (saga '))
   AND (SELECT i.state FROM malote.inbox i
         WHERE i.consumer = p.consumer AND i.event_id = p.event_id AND i.day = p.day) IS DISTINCT FROM 'parked'

-- name: erase_recovered
-- Removes how attempts failed at messages of key $1, which may name it.
DELETE FROM malote.recovered WHERE key = $1 OR starts_with(key, $1 || ' (saga ')

-- name: list_erasable_letters
-- The dead letters of `erase_dead`.
SELECT id FROM malote.dead WHERE key = $1 OR record_key = $2

-- name: list_erasures
-- The erasures since $1. Each console polls this.
SELECT id, at, actor, act, target, reason, outcome FROM malote.audit WHERE at >= $1 AND act = 'erase'

-- name: lock_key_inbox
-- Locks the inbox rows that `admit` may lock before the lanes of key $1: those of the lanes' heads.
SELECT FROM (SELECT * FROM malote.lane WHERE key = $1 OR starts_with(key, $1 || ' (saga ')
              ORDER BY consumer COLLATE "C", topic COLLATE "C", key COLLATE "C") AS l
 CROSS JOIN LATERAL (SELECT p.event_id, p.day FROM malote.parked p
                      WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1) AS head
 CROSS JOIN LATERAL (SELECT FROM malote.inbox i WHERE i.consumer = l.consumer AND i.event_id = head.event_id AND i.day = head.day
                        FOR NO KEY UPDATE) AS locked

-- name: lock_key_lanes
-- Locks the lanes of key $1, including those of its sagas, and waits for their current holders.
SELECT FROM malote.lane WHERE key = $1 OR starts_with(key, $1 || ' (saga ')
 ORDER BY consumer COLLATE "C", topic COLLATE "C", key COLLATE "C" FOR UPDATE

-- name: lock_key_letters
-- Locks the dead letters of `erase_dead`, in the order of `lock_dead_letters`.
SELECT FROM malote.dead WHERE key = $1 OR record_key = $2 ORDER BY id FOR UPDATE
