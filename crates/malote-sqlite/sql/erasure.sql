-- The erasure of a key.

-- name: count_erasable
-- The number of dead letters and parked messages with key $1, or record key $2.
SELECT (SELECT count(*) FROM malote_dead WHERE key = +$1 OR record_key = $2)
     + (SELECT count(*) FROM malote_parked WHERE key = +$1 OR substr(key, 1, length($1) + 7) = $1 || ' (saga ') AS count

-- name: erase_dead
-- Removes what dead letters hold of a key. That they were, when, and of which type stays. What could not be read as an
-- event has the record's key only. $1: key; $2: the record's key.
UPDATE malote_dead
   SET key = NULL, reason = '(erased)', history = '[]', correlation_id = NULL, trace = NULL, holds_key = 0,
       record_key = NULL, record_headers = '[]', record_payload = NULL
 WHERE key = $1 OR record_key = $2

-- name: erase_flows
-- Removes the flows of a key: they are expected to end no more. $1: key.
DELETE FROM malote_flow WHERE key = $1

-- name: erase_inbox
-- What was parked of a key was not handled and never will be; should it come again, it is known. $1: key.
UPDATE malote_inbox SET state = 'discarded', at = (SELECT now FROM malote_clock)
 WHERE (consumer, event_id, day) IN (
    SELECT consumer, event_id, day FROM malote_parked WHERE (key = $1 OR substr(key, 1, length($1) + 7) = $1 || ' (saga ')
       AND event_id IS NOT NULL)

-- name: erase_lanes
-- Removes the lanes of a key, which name it. $1: key.
DELETE FROM malote_lane WHERE key = $1 OR substr(key, 1, length($1) + 7) = $1 || ' (saga '

-- name: erase_parked
-- Removes what is parked of a key. $1: key.
DELETE FROM malote_parked WHERE key = $1 OR substr(key, 1, length($1) + 7) = $1 || ' (saga '

-- name: erase_recovered
-- Removes how attempts failed at messages of a key, which may name it. $1: key.
DELETE FROM malote_recovered WHERE key = $1 OR substr(key, 1, length($1) + 7) = $1 || ' (saga '

-- name: list_erasable_letters
-- The dead letters of `erase_dead`.
SELECT id FROM malote_dead WHERE key = +$1 OR record_key = $2

-- name: list_erasures
-- The erasures since $1. Each console polls this.
SELECT id, at, actor, act, target, reason, outcome FROM malote_audit WHERE at >= $1 AND act = 'erase'
