-- Operators' actions on sagas, such as the retry of a stuck order.
--
-- The command that an operator runs has no saga definitions. So it stores a *request*: a row of `saga_act`, whose column `deed` is the
-- action as JSON. A process that has the saga's code claims the request, executes it, and stores the outcome, for which the command waits.
-- A request is *pending*, or open, until `done_at` is set. A `removed` saga has ended long ago, and takes no action.

-- name: claim_action
-- Locks request $1 to execute it. Returns no row if it is done, or another transaction has locked it.
SELECT id, saga, deed, actor, reason FROM malote.saga_act WHERE id = $1 AND done_at IS NULL FOR UPDATE SKIP LOCKED

-- name: find_action_requests
-- The latest request for each of the actions $1, a JSON array of sagas with their actions.
SELECT a.saga, r.id FROM json_to_recordset($1::json) AS a (saga uuid, deed text)
 CROSS JOIN LATERAL (SELECT max(r.id) FILTER (WHERE r.deed = a.deed) AS id FROM malote.saga_act r WHERE r.saga = a.saga) AS r
 WHERE r.id IS NOT NULL

-- name: list_action_outcomes
-- The outcomes of those of the saga requests $1 that are finished.
SELECT id, outcome, denied FROM malote.saga_act WHERE id = ANY ($1) AND done_at IS NOT NULL ORDER BY id

-- name: list_open_acts
-- The pending requests for saga $1, the oldest first.
SELECT id, deed, actor, reason, asked_at FROM malote.saga_act WHERE saga = $1 AND done_at IS NULL ORDER BY id

-- name: lock_action_requests
-- Serializes batches of saga requests, so that each sees the other's pending ones. Locking the sagas would block coordinators.
SELECT pg_advisory_xact_lock(hashtextextended('malote saga requests malote. ', 0))

-- name: poll_open_actions
-- At most $2 pending requests with IDs above $1, the oldest first.
SELECT id FROM malote.saga_act WHERE done_at IS NULL AND id > $1 ORDER BY id LIMIT $2

-- name: request_action
-- Requests action $2 on saga $1, with actor $3 and reason $4. Returns no row if the saga is missing or removed.
INSERT INTO malote.saga_act (saga, deed, actor, reason)
SELECT id, $2, $3, $4 FROM malote.saga WHERE id = $1 AND NOT removed
RETURNING id

-- name: request_actions
-- Requests the actions $1 with actor $2 and reason $3, if the saga exists and no equal request is pending.
-- The two counts are equal if every such request is done, or there is none.
INSERT INTO malote.saga_act (saga, deed, actor, reason)
SELECT a.saga, a.deed, $2, $3 FROM json_to_recordset($1::json) AS a (saga uuid, deed text)
 WHERE (SELECT NOT s.removed FROM malote.saga s WHERE s.id = a.saga)
   AND (SELECT count(*) = count(r.done_at) FROM malote.saga_act r WHERE r.saga = a.saga AND r.deed = a.deed)

-- name: store_action_outcome
-- Stores the outcome $2 of request $1, and whether it was denied ($3).
UPDATE malote.saga_act SET done_at = malote.clock(), outcome = $2, denied = $3 WHERE id = $1 AND done_at IS NULL
