-- Open flows.

-- name: begin_flows
-- Records flows that begin. ?: [{"consumer", "type", "key", "event_id", "within": milliseconds}, …]
INSERT INTO malote_flow (consumer, type, key, event_id, begun_at, due_at)
SELECT f.value ->> 'consumer', f.value ->> 'type', f.value ->> 'key', f.value ->> 'event_id', now, now + (f.value ->> 'within')
  FROM json_each(?) AS f, malote_clock

-- name: end_flows
-- Ends the open flows that are in time; those that are late have ended before. $1: [[consumer, type, key], …];
-- $2: the events [id, …] with which others began.
DELETE FROM malote_flow
 WHERE rowid IN (SELECT f.rowid FROM json_each($1) AS e CROSS JOIN malote_flow AS f
                  WHERE f.ended_at IS NULL AND f.key = e.value ->> 2 AND f.consumer = e.value ->> 0
                    AND f.type = e.value ->> 1 AND f.event_id NOT IN (SELECT value FROM json_each($2)))

-- name: end_flows_late
-- Ends the open flows that are late by now: each stays for a while, to be counted. $1: [[consumer, type, key], …];
-- $2: the events [id, …] with which others began.
UPDATE malote_flow SET ended_at = (SELECT now FROM malote_clock)
 WHERE rowid IN (SELECT f.rowid FROM json_each($1) AS e CROSS JOIN malote_flow AS f
                  WHERE f.ended_at IS NULL AND f.key = e.value ->> 2 AND f.consumer = e.value ->> 0
                    AND f.type = e.value ->> 1 AND f.event_id NOT IN (SELECT value FROM json_each($2)))
   AND due_at <= (SELECT now FROM malote_clock)

-- name: list_open_flows
-- Open flows with the keys $1. As in the view malote_stuck_flow, those are left out whose end a running release would not
-- notice.
SELECT f.consumer, f.type, f.key, f.event_id, f.begun_at, f.due_at
  FROM malote_flow AS f
 WHERE f.ended_at IS NULL AND f.key IN (SELECT value FROM json_each($1))
   AND NOT EXISTS (SELECT 1 FROM malote_release AS r
                    WHERE r.consumer = f.consumer AND r.seen_at > f.begun_at - 300000
                      AND NOT EXISTS (SELECT 1 FROM json_each(r.types) AS t WHERE t.value = 'flow ' || f.type))
 ORDER BY f.due_at, f.key

-- name: list_stuck_flows
-- Flows that have not ended in their time, the longest overdue first. $1: at most so many.
SELECT consumer, type, key, event_id, begun_at, due_at FROM malote_stuck_flow ORDER BY due_at, key LIMIT +$1
