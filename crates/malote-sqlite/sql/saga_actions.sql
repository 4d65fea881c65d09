-- Operators' actions on sagas, such as the retry of a stuck order.
--
-- The command that an operator runs has no saga definitions. So it stores a *request*: a row of `malote_saga_act`,
-- whose column `deed` is the action as JSON. A process that has the saga's code claims the request, executes it, and
-- stores the outcome, for which the command waits. A request is *pending*, or open, until `done_at` is set. A `removed`
-- saga has ended long ago, and takes no action.
--
-- A `+` before a parameter keeps SQLite from compiling the statement again for each value. `CROSS JOIN` makes it read
-- the left table first.

-- name: claim_action
-- Reads request $1 to execute it. Returns no row if it is done. The database's write lock excludes other processes.
SELECT id, saga, deed, actor, reason FROM malote_saga_act WHERE id = $1 AND done_at IS NULL

-- name: find_action_requests
-- The latest request for each of the actions $1, a JSON array of sagas with their actions.
SELECT r.saga, max(r.id) AS id
  FROM json_each($1) AS a CROSS JOIN malote_saga_act AS r ON r.saga = a.value ->> 'saga' AND r.deed = a.value ->> 'deed'
 GROUP BY a.key ORDER BY a.key

-- name: list_action_outcomes
-- The outcomes of those of the saga requests $1 that are finished.
SELECT id, outcome, denied FROM malote_saga_act WHERE id IN (SELECT value FROM json_each($1)) AND done_at IS NOT NULL ORDER BY id

-- name: list_open_acts
-- The pending requests for saga $1, the oldest first.
SELECT id, deed, actor, reason, asked_at FROM malote_saga_act WHERE saga = +$1 AND done_at IS NULL ORDER BY id

-- name: poll_open_actions
-- At most $2 pending requests with IDs above $1, the oldest first.
SELECT id FROM malote_saga_act WHERE done_at IS NULL AND id > $1 ORDER BY id LIMIT +$2

-- name: request_action
-- Requests action $2 on saga $1, with actor $3 and reason $4. Returns no row if the saga is missing or removed.
INSERT INTO malote_saga_act (saga, deed, actor, reason, asked_at)
SELECT id, $2, $3, $4, (SELECT now FROM malote_clock) FROM malote_saga WHERE id = $1 AND NOT removed
RETURNING id

-- name: request_actions
-- Requests the actions $1 with actor $2 and reason $3, if the saga exists and no equal request is pending.
-- The two counts are equal if every such request is done, or there is none.
INSERT INTO malote_saga_act (saga, deed, actor, reason, asked_at)
SELECT s.id, a.value ->> 'deed', $2, $3, (SELECT now FROM malote_clock)
  FROM json_each($1) AS a CROSS JOIN malote_saga AS s ON s.id = a.value ->> 'saga'
 WHERE NOT s.removed
   AND (SELECT count(*) = count(r.done_at) FROM malote_saga_act AS r WHERE r.saga = s.id AND r.deed = a.value ->> 'deed')

-- name: store_action_outcome
-- Stores the outcome $2 of request $1, and whether it was denied ($3).
UPDATE malote_saga_act SET done_at = (SELECT now FROM malote_clock), outcome = $2, denied = $3
 WHERE id = $1 AND done_at IS NULL
