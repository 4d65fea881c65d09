-- The deletion of old rows.

-- name: leave_tombstones
-- Of these instances the tombstone stays, which a late second start meets. $1 [id, …].
UPDATE malote_saga SET removed = 1, state = '', legs = '[]', steps = '[]', reason = NULL, origin = substr(origin, 1, instr(origin, '.') - 1)
 WHERE id IN (SELECT value FROM json_each($1))

-- name: prune_audit
-- Old acts of people, the oldest first. The beginning of one that has not ended stays: some process is at it, or died at
-- it. So do those of its like that began after it, since nobody can tell whose end is whose. What follows a beginning,
-- of all that the same person did with the same target and reason, is its end. $1: milliseconds to keep; $2: at most
-- so many.
-- Erasures stay, because a console that rebuilds its index applies them again.
SELECT id FROM malote_audit AS a
 WHERE at <= (SELECT now FROM malote_clock) - $1 AND act <> 'erase'
   AND NOT (outcome = 'begun' AND EXISTS (
       SELECT 1 FROM malote_audit AS b
        WHERE b.id <= a.id AND b.outcome = 'begun' AND b.actor = a.actor AND b.act = a.act AND b.target = a.target
          AND b.reason = a.reason
          AND coalesce((SELECT o.outcome FROM malote_audit AS o
                         WHERE o.id > b.id AND o.actor = b.actor AND o.act = b.act AND o.target = b.target
                           AND o.reason = b.reason
                         ORDER BY o.id LIMIT 1), 'begun') = 'begun'))
 ORDER BY at, id LIMIT +$2

-- name: prune_dead
-- Old dead letters, the oldest first. One that holds its key waits for a person, however long.
-- $1: milliseconds to keep; $2: at most so many.
SELECT id FROM malote_dead
 WHERE last_at <= (SELECT now FROM malote_clock) - $1 AND NOT holds_key
 ORDER BY last_at LIMIT +$2

-- name: prune_declarations
-- Deletes the declarations of service $1 that have missed two renewals, which are $3 milliseconds apart. That is measured from the
-- previous renewal of declaration $2, so that neither a first start nor an outage deletes that of a running process.
DELETE FROM malote_declaration
 WHERE service = +$1
   AND renewed_at < (SELECT renewed_at - 2 * $3 FROM malote_declaration, malote_clock
                      WHERE service = +$1 AND id = +$2 AND renewed_at <= now - $3)

-- name: prune_flows
-- Flows that should have ended, or ended late, long ago. $1: milliseconds to keep; $2: at most so many.
SELECT rowid FROM malote_flow
 WHERE (ended_at IS NULL AND due_at <= (SELECT now FROM malote_clock) - $1)
    OR ended_at <= (SELECT now FROM malote_clock) - $1 LIMIT +$2

-- name: prune_inbox
-- Ended events whose whole day is older than they are kept, the oldest first; one that is parked or dead
-- is not among them, however old. Nor is one that was handled within that time: an event may come long after
-- its own day (or have no time at all), and a duplicate of it as long after that.
-- $1: milliseconds to keep; $2: at most so many.
SELECT consumer, event_id, day FROM malote_inbox
 WHERE state IN ('done', 'discarded') AND day < date(((SELECT now FROM malote_clock) - $1) / 1000, 'unixepoch')
   AND at <= (SELECT now FROM malote_clock) - $1
 ORDER BY at LIMIT +$2

-- name: prune_lost_sagas
-- Removes the notes of lost sagas that are older than $1 milliseconds.
DELETE FROM malote_saga_lost WHERE at <= (SELECT now FROM malote_clock) - $1

-- name: prune_operations
-- What was answered or called off long ago, the oldest first. $1: milliseconds to keep; $2: at most so many.
SELECT consumer, id FROM malote_operation WHERE at <= (SELECT now FROM malote_clock) - $1 ORDER BY at LIMIT +$2

-- name: prune_recovered
-- How attempts failed at messages that were handled long ago. $1: milliseconds to keep; $2: at most so many.
SELECT what, consumer FROM malote_recovered WHERE at <= (SELECT now FROM malote_clock) - $1 LIMIT +$2

-- name: prune_responses
-- Old answers, and claims whose owner never came back, the oldest first.
-- $1: milliseconds to keep; $2: at most so many.
SELECT rowid FROM malote_idempotency
 WHERE coalesce(done_at, lease_until) <= (SELECT now FROM malote_clock) - $1
 ORDER BY coalesce(done_at, lease_until) LIMIT +$2

-- name: prune_sagas
-- Sagas that ended long ago, the oldest first. $1: milliseconds to keep; $2: at most so many.
SELECT id FROM malote_saga
 WHERE NOT removed AND ended_at IS NOT NULL AND ended_at <= (SELECT now FROM malote_clock) - $1
 ORDER BY ended_at LIMIT +$2

-- name: prune_tombstones
-- Tombstones of sagas that ended longer ago than anything can start them again, the oldest first.
-- $1: milliseconds to keep; $2: at most so many.
SELECT id FROM malote_saga WHERE removed AND ended_at <= (SELECT now FROM malote_clock) - $1 ORDER BY ended_at LIMIT +$2

-- name: prune_traffic
-- Rows expire after a week, except those that show that a subscription has matched.
DELETE FROM malote_traffic WHERE activity <> 'received' AND last_at < (SELECT now - 7 * 86400000 FROM malote_clock)

-- name: remove_saga_acts
-- What people asked of these instances goes, where somebody has dealt with it; audit still tells of it. $1 [id, …].
DELETE FROM malote_saga_act WHERE done_at IS NOT NULL AND saga IN (SELECT value FROM json_each($1))

-- name: remove_saga_log
-- The history of these instances goes. $1 [id, …].
DELETE FROM malote_saga_log WHERE saga IN (SELECT value FROM json_each($1))

-- name: remove_saga_signals
-- The claims of these instances' signals. $1 [id, …].
DELETE FROM malote_saga_signal WHERE saga IN (SELECT value FROM json_each($1))

-- name: save_inbox_pruned
-- Records that inbox rows older than $1 milliseconds were deleted, so that `malote verify` does not report their events.
INSERT INTO malote_setting AS s (name, value) VALUES ('inbox-pruned', (SELECT now FROM malote_clock) - $1)
ON CONFLICT (name) DO UPDATE SET value = max(s.value, excluded.value)

-- name: save_saga_horizon
-- Notes the latest start among the tombstones that `prune_tombstones` is about to remove, for `insert_saga`. $1, $2: as there.
INSERT INTO malote_setting (name, value)
SELECT 'saga-horizon', born
  FROM (SELECT max(max(started_at, coalesce(CAST(origin AS INTEGER), 0))) AS born
          FROM (SELECT started_at, origin FROM malote_saga
                 WHERE removed AND ended_at <= (SELECT now FROM malote_clock) - $1 ORDER BY ended_at LIMIT +$2))
 WHERE born IS NOT NULL
ON CONFLICT (name) DO UPDATE SET value = max(value, excluded.value)
