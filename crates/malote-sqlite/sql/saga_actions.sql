-- Operators' actions on sagas.

-- name: claim_action
-- An act to deal with; no row where that is done. The write lock keeps everybody else from it.
SELECT id, saga, deed, actor, reason FROM malote_saga_act WHERE id = $1 AND done_at IS NULL

-- name: find_action_requests
-- The latest request for each of the actions $1.
SELECT r.saga, max(r.id) AS id
  FROM json_each($1) AS a CROSS JOIN malote_saga_act AS r ON r.saga = a.value ->> 'saga' AND r.deed = a.value ->> 'deed'
 GROUP BY a.key ORDER BY a.key

-- name: list_action_outcomes
-- The outcomes of those of the saga requests $1 that are finished.
SELECT id, outcome, denied FROM malote_saga_act WHERE id IN (SELECT value FROM json_each($1)) AND done_at IS NOT NULL ORDER BY id

-- name: list_open_acts
-- Acts on saga $1 that nobody has dealt with, the oldest first.
SELECT id, deed, actor, reason, asked_at FROM malote_saga_act WHERE saga = +$1 AND done_at IS NULL ORDER BY id

-- name: poll_open_actions
-- Acts that are still open, the oldest first. $1: numbered above this, $2: at most so many.
SELECT id FROM malote_saga_act WHERE done_at IS NULL AND id > $1 ORDER BY id LIMIT +$2

-- name: request_action
-- Asks for an act on an instance; no row where it is not there. $1 instance, $2 deed, $3 actor, $4 reason.
INSERT INTO malote_saga_act (saga, deed, actor, reason, asked_at)
SELECT id, $2, $3, $4, (SELECT now FROM malote_clock) FROM malote_saga WHERE id = $1 AND NOT removed
RETURNING id

-- name: request_actions
-- Requests the actions $1 with actor $2 and reason $3, if the saga exists and no equal request is pending.
INSERT INTO malote_saga_act (saga, deed, actor, reason, asked_at)
SELECT s.id, a.value ->> 'deed', $2, $3, (SELECT now FROM malote_clock)
  FROM json_each($1) AS a CROSS JOIN malote_saga AS s ON s.id = a.value ->> 'saga'
 WHERE NOT s.removed
   AND (SELECT count(*) = count(r.done_at) FROM malote_saga_act AS r WHERE r.saga = s.id AND r.deed = a.value ->> 'deed')

-- name: store_action_outcome
-- Records the outcome of an act, for whoever asked. $1 id, $2 outcome, $3 whether it was denied.
UPDATE malote_saga_act SET done_at = (SELECT now FROM malote_clock), outcome = $2, denied = $3
 WHERE id = $1 AND done_at IS NULL
