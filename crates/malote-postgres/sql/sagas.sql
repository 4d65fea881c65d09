-- Saga instances and their history.
--
-- Each order that runs as a saga is one row of `saga`, with its state and the progress of its steps (`legs`). A coordinator locks that row,
-- decides, and saves it only over the `revision` that it has read, together with new entries in `saga_log`. Long after its end, the row
-- becomes a *tombstone* (`removed`), which only keeps its ID from being started again. The *origin* tells two sagas with one ID apart after
-- a restore. It is START.HORIZON.STATE.CAUSE: its start, the latest start among the tombstones that had expired by then, and hashes of the
-- initial state and of the event that started the saga.
-- `saga_lost` has what the broker's messages show of *lost* sagas, which a restore has removed. The other statements list sagas for
-- operators.
--
-- A saga's `heading` is `do` until it *turns back* and compensates, and `on_request` says that a person asked for that. `entries` counts
-- its history, and `steps` names the steps that it waits for. One step can have a leg for each element of a list, named STEP#ELEMENT.

-- name: append_saga_log
-- Writes the first entries of a new instance's history.
INSERT INTO malote.saga_log (saga, trace, n, what, leg, direction, attempt, envelope, reason, actor)
SELECT * FROM unnest($1::uuid[], $2::text[], $3::int8[], $4::text[], $5::text[], $6::text[], $7::int8[], $8::uuid[],
                     $9::text[], $10::text[])

-- name: find_sagas
-- Completes an ID of which an operator has typed the beginning. Returns at most $3 IDs between $1 and $2.
SELECT id FROM malote.saga WHERE NOT removed AND id BETWEEN $1 AND $2 ORDER BY id LIMIT $3

-- name: find_signal_target
-- Saga $1 and the *outline* of its version, which describes its steps. It takes no lock: the signal's sender may hold rows that a step of
-- the saga waits for, which would be a deadlock.
SELECT s.definition, s.version, s.ended_at IS NOT NULL AS has_ended, s.removed, d.outline, s.origin, s.heading, s.legs
  FROM malote.saga s LEFT JOIN malote.saga_definition d USING (definition, version) WHERE s.id = $1

-- name: claim_signal
-- Whether a signal is the first for attempt $3 of step $2 of saga $1, or repeats that one. The arguments are those of `SignalClaim`.
-- A signal from Rust does not overtake a deadline that has fired, as on SQLite.
SELECT malote.claim_signal($1, $2, $3, $4, $5, $6, $7, false)

-- name: insert_saga
-- Writes a new instance. Returns no row if an instance or a tombstone has this ID, and waits for a concurrent insert of it.
-- $1 to $10 are arrays of one element, in the order of the columns, because `save_saga` takes the same parameters. $11 says whether it has
-- ended, $12 is the definition, $13 the version, and $14 the hashes of its origin.
-- It returns what is known of the saga's past:
--   * `lost`, `inputs`: the origin of a lost saga with this ID, and the replies, timers and decisions that it had.
--   * `twin`: a lost saga with another ID that the same event started. Both might do the same work, so an operator has to decide.
--   * `cancellation`, `unproven`: the reason of an accepted cancellation, and whether one without a valid signature was found on the
--     broker. Both are left empty here.
--   * `seed`: the text from which the idempotency keys of its steps are derived, if its version has `unique_keys`.
--   * `is_validated`: whether a client library has validated its initial state.
INSERT INTO malote.saga AS s (id, revision, status, heading, on_request, reason, state, legs, entries, steps, definition,
                         version, started_at, changed_at, ended_at, origin)
SELECT $1[1], $2[1], $3[1], $4[1], $5[1], $6[1], $7[1], $8[1], $9[1], $10[1], $12, $13, now, now, CASE WHEN $11[1] THEN now END,
       malote.new_origin($14)
  FROM malote.clock() AS now
ON CONFLICT (id) DO NOTHING
RETURNING s.origin, (SELECT l.origin FROM malote.saga_lost l WHERE l.saga = s.id) AS lost,
       coalesce((SELECT l.inputs FROM malote.saga_lost l WHERE l.saga = s.id), '[]') AS inputs,
       (SELECT l.saga FROM malote.saga_lost l
         -- A twin has this saga's cause (part 4 of the origin).
         -- If this ID was lost too (`own`), the twin must have an earlier start (part 1).
         -- One event may start several sagas, so a lost saga that exists again with that cause (`o`) is no twin.
         WHERE l.cause = split_part(s.origin, '.', 4)
           AND (SELECT split_part(l.origin, '.', 1)::int8 < split_part(own.origin, '.', 1)::int8
                  FROM malote.saga_lost own WHERE own.saga = s.id) IS NOT FALSE
           AND coalesce((SELECT strpos(o.origin, l.cause) FROM malote.saga o WHERE o.id = l.saga), 0) = 0 LIMIT 1) AS twin,
       NULL::text AS cancellation, false AS unproven, s.seed, s.is_validated

-- name: list_recent_sagas
-- Of each definition, the latest $2 sagas that have completed or turned back, and changed within $1 microseconds, the latest first.
-- `kind` lists each definition and version by jumping along the index, where DISTINCT would read all rows.
-- `failed_leg` is the step that turned the saga back because its outcome is unknown: its entry `unknown` comes right before the entry
-- `turned_back`. Other causes give NULL. A refusal and an expired wait are logged as `refused`, and the steps that a cancellation
-- interrupts become `unknown` only after the turn.
WITH RECURSIVE kind AS (
    (SELECT definition, version FROM malote.saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM kind k
     CROSS JOIN LATERAL (SELECT s.definition, s.version FROM malote.saga s
                          WHERE NOT s.removed AND (s.definition, s.version) > (k.definition, k.version)
                          ORDER BY s.definition, s.version LIMIT 1) AS n
), recent AS (
    SELECT s.id, k.definition, w.status,
           row_number() OVER (PARTITION BY k.definition ORDER BY s.changed_at DESC, s.id DESC) AS place
      FROM kind k CROSS JOIN unnest(ARRAY['completed', 'compensating', 'compensated']) AS w (status)
     CROSS JOIN LATERAL (
           SELECT f.id, f.changed_at FROM malote.saga f
            WHERE NOT f.removed AND f.definition = k.definition AND f.version = k.version AND f.status = w.status
              AND f.changed_at > (SELECT malote.clock()) - $1::float8 * interval '1 microsecond'
            ORDER BY f.changed_at DESC LIMIT $2) AS s
)
SELECT r.id, r.definition,
       CASE WHEN r.status <> 'completed' THEN
           (SELECT cause.leg FROM malote.saga_log AS cause
             WHERE cause.saga = r.id AND cause.what = 'unknown'
               AND cause.n = (SELECT turn.n - 1 FROM malote.saga_log AS turn
                               WHERE turn.saga = r.id AND turn.what = 'turned_back' AND turn.actor IS NULL
                               ORDER BY turn.n DESC LIMIT 1)) END AS failed_leg
  FROM recent AS r
 WHERE r.place <= $2
 ORDER BY r.definition, r.place

-- name: list_saga_log
-- The history of an instance from its beginning.
SELECT n, at, what, leg, direction, attempt, envelope, reason, actor, trace FROM malote.saga_log WHERE saga = $1 ORDER BY n

-- name: list_saga_logs
-- The histories of the instances $1.
SELECT saga, n, at, what, leg, direction, attempt, envelope, reason, actor, trace
  FROM malote.saga_log WHERE saga = ANY ($1) ORDER BY saga, n

-- name: list_saga_snapshots
-- The instances $1 without a lock, for a sidecar that is about to call the application's functions for their steps. LIMIT forces an index
-- lookup for each ID. The subquery hides the array's length, or a short array would be planned anew at each call.
SELECT s.*, malote.is_saga_unchanged(s.id, s.revision) AS is_unchanged
  FROM unnest((SELECT $1::uuid[])) AS wanted,
       LATERAL (SELECT id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, removed
                  FROM malote.saga WHERE id = wanted LIMIT 1) AS s

-- name: list_sagas
-- At most $6 sagas, the longest idle first. The filters are $1 definition, $2 version, $3 statuses, $4 microseconds of idleness, and $5 a
-- step that it waits for. NULL in $1, $2 or $5 matches all.
-- `kind` lists each definition and version by jumping along the index. Each is then looked up with each status, for at most $6 rows, so
-- the cost does not depend on how many sagas have ended.
-- The first branch of the lateral union has the unfinished sagas, and the second those that have ended. An unfinished saga is not idle
-- before its next timer (`waits_until`), which may lie in the future. So if $4 is 0, the limit is 'infinity', which includes all of them.
WITH RECURSIVE kind AS (
    (SELECT definition, version FROM malote.saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM kind k
     CROSS JOIN LATERAL (SELECT s.definition, s.version FROM malote.saga s
                          WHERE NOT s.removed AND (s.definition, s.version) > (k.definition, k.version)
                          ORDER BY s.definition, s.version LIMIT 1) AS n
)
SELECT s.id, s.definition, s.version, s.status, s.steps, s.started_at, s.changed_at,
       -- If a compensation has failed, show that failure instead of the reason for turning back. json's operators fail on a \u0000.
       coalesce(CASE WHEN s.status = 'stuck' AND strpos(s.legs, '\u0000') = 0 THEN
           (SELECT leg ->> 'id' || ': ' || (leg #>> '{state,reason}') FROM json_array_elements(s.legs::json) AS leg
             WHERE leg #>> '{state,is}' = 'undo_failed' LIMIT 1) END, s.reason) AS reason
  FROM kind k CROSS JOIN unnest($3::text[]) AS w (status)
 CROSS JOIN LATERAL (
       (SELECT f.id, f.definition, f.version, f.status, f.reason, f.legs, f.steps, f.started_at, f.changed_at,
               greatest(f.changed_at, f.waits_until) AS idle_since
          FROM malote.saga f
         WHERE w.status NOT IN ('completed', 'compensated', 'abandoned')
           AND f.ended_at IS NULL AND f.definition = k.definition AND f.version = k.version AND f.status = w.status
           AND greatest(f.changed_at, f.waits_until)
               <= (SELECT CASE WHEN $4::float8 = 0 THEN 'infinity' ELSE malote.clock() - $4 * interval '1 microsecond' END)
           AND ($5::text IS NULL OR EXISTS (SELECT FROM json_array_elements_text(f.steps::json) AS step
                 WHERE step = $5 OR starts_with(step, $5 || '#')))
         ORDER BY idle_since ASC LIMIT $6)
       UNION ALL
       (SELECT f.id, f.definition, f.version, f.status, f.reason, f.legs, f.steps, f.started_at, f.changed_at, f.changed_at
          FROM malote.saga f
         WHERE w.status IN ('completed', 'compensated', 'abandoned')
           AND NOT f.removed AND f.definition = k.definition AND f.version = k.version AND f.status = w.status
           AND f.changed_at <= (SELECT malote.clock()) - $4 * interval '1 microsecond'
         ORDER BY f.changed_at ASC LIMIT $6)) AS s
 WHERE ($1::text IS NULL OR k.definition = $1) AND ($2::int8 IS NULL OR k.version = $2)
 ORDER BY s.idle_since ASC, s.id LIMIT $6

-- name: list_sagas_by_id
-- The instances $1, without their states.
SELECT id, definition, version, status, heading, on_request, reason, '' AS state, legs, entries, revision, removed, key,
       started_at, greatest(changed_at, waits_until) AS idle_since
  FROM malote.saga WHERE id = ANY ($1) AND removed IS NOT TRUE

-- name: load_instance
-- Identifies this copy of the database, not a saga. The text differs on another server, in another database, or in another schema.
SELECT concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), oid, 'malote.store_identity'::regclass::oid) AS instance
  FROM pg_database WHERE datname = current_database()

-- name: load_saga
-- Locks and reads instances, or their tombstones, in the order of their ids so that two batches do not deadlock.
-- LIMIT cuts nothing off: it makes the planner expect one row, so it looks each id up in the index and keeps that plan. Otherwise it would
-- plan anew for each short array, and scan the table for long ones.
-- The columns from `lost` on are what is known of the saga's past, as in `insert_saga`: a lost saga with this ID (`lost`, `inputs`), a lost
-- one with another ID that the same event started (`twin`), and cancellations with and without a valid signature (`cancellation`,
-- `unproven`).
SELECT id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, removed, origin,
       (SELECT l.origin FROM malote.saga_lost l WHERE l.saga = s.id) AS lost,
       coalesce((SELECT l.inputs FROM malote.saga_lost l WHERE l.saga = s.id), '[]') AS inputs,
       (SELECT l.saga FROM malote.saga_lost l
         -- A twin matters only before the first step, while there are no legs.
         -- A twin has this saga's cause (part 4 of the origin).
         -- If this ID was lost too (`own`), the twin must have an earlier start (part 1).
         -- One event may start several sagas, so a lost saga that exists again with that cause (`o`) is no twin.
         WHERE s.legs = '[]' AND l.cause = split_part(s.origin, '.', 4)
           AND (SELECT split_part(l.origin, '.', 1)::int8 < split_part(own.origin, '.', 1)::int8
                  FROM malote.saga_lost own WHERE own.saga = s.id) IS NOT FALSE
           AND coalesce((SELECT strpos(o.origin, l.cause) FROM malote.saga o WHERE o.id = l.saga), 0) = 0 LIMIT 1) AS twin,
       -- A cancellation that was recovered from the broker has an origin, and may be meant for a lost saga with this ID. It applies only if
       -- the two origins share a hash (parts 3 and 4), or one of them is missing.
       (SELECT c.reason FROM malote.saga_cancellation c
         WHERE c.saga = s.id AND c.unproven_at IS NULL
           AND ((string_to_array(c.origin, '.'))[3:] && (string_to_array(s.origin, '.'))[3:]) IS NOT FALSE
         ORDER BY c.envelope LIMIT 1) AS cancellation,
       (SELECT true FROM malote.saga_cancellation c WHERE c.saga = s.id AND c.unproven_at IS NOT NULL ORDER BY c.envelope LIMIT 1) AS unproven,
       -- Release 0.5.0 left `is_validated` NULL. A saga that was started in SQL (it has a `key`) then counts as validated once a step is
       -- done, because that step has accepted the state.
       seed, coalesce(is_validated, key IS NOT NULL AND strpos(legs, '"is":"done"') > 0) AS is_validated
  FROM (SELECT * FROM unnest($1::uuid[]) AS id LIMIT (SELECT cardinality($1))) AS wanted
  JOIN malote.saga s USING (id)
 ORDER BY id FOR NO KEY UPDATE OF s

-- name: page_sagas
-- At most $6 sagas by ID, beginning with $7, that have not changed after $8 (NULL: now). The filters are $1 definition, $2 version, $3
-- statuses, $4 microseconds of idleness, and $5 a step that it waits for. NULL in $1, $2 or $5 matches all.
-- `undo_failure` is the step and the reason of a failed compensation. json's operators fail on a \u0000, so such legs give none.
-- `pending`: whether an operator's action on it has yet to be executed.
SELECT s.id, s.definition, s.version, s.status, s.heading, s.on_request, s.reason, s.state, s.legs, s.entries, s.revision,
       s.removed, s.steps, s.started_at, s.changed_at,
       CASE WHEN s.status = 'stuck' AND strpos(s.legs, '\u0000') = 0 THEN
           (SELECT leg ->> 'id' || ': ' || (leg #>> '{state,reason}') FROM json_array_elements(s.legs::json) AS leg
             WHERE leg #>> '{state,is}' = 'undo_failed' LIMIT 1) END AS undo_failure,
       (SELECT count(*) > count(a.done_at) FROM malote.saga_act a WHERE a.saga = s.id) AS pending
  FROM malote.saga s
 -- coalesce and the subquery in LIMIT keep the plan on the index of IDs. A sort for each page would take quadratic time.
 WHERE s.id >= $7
   AND coalesce(NOT s.removed AND s.status = ANY ($3::text[])
       AND ($1::text IS NULL OR s.definition = $1) AND ($2::int8 IS NULL OR s.version = $2)
       AND greatest(s.changed_at, CASE WHEN $4::float8 > 0 THEN s.waits_until END)
           <= coalesce($8::timestamptz, (SELECT malote.clock())) - $4::float8 * interval '1 microsecond'
       AND ($5::text IS NULL OR EXISTS (SELECT FROM json_array_elements_text(s.steps::json) AS step
             WHERE step = $5 OR starts_with(step, $5 || '#'))), false)
 ORDER BY s.id LIMIT (SELECT $6::int8)

-- name: save_saga
-- Writes changed instances ($1 to $11) over the revisions that were read, and adds to their histories ($12 to $21). Returns a row for each
-- one that still had its revision. A change that only logs something, such as a duplicate, keeps `changed_at`, so that a saga that stands
-- still does not look alive.
-- For speed: LIMIT cuts nothing off, but makes the planner expect one row and look each ID up in the index. IS NOT TRUE keeps it off the
-- partial indexes. unnest is in the select list, because in FROM each array would be copied to a tuple store.
WITH written AS (
    UPDATE malote.saga s
       SET status = c.status, heading = c.heading, on_request = c.on_request, reason = c.reason, state = c.state,
           legs = c.legs, entries = c.entries, steps = c.steps, revision = s.revision + 1,
           changed_at = CASE WHEN (s.status, s.legs, s.state) = (c.status, c.legs, c.state) THEN s.changed_at
                             ELSE malote.clock() END,
           -- A saga does not count as idle before its earliest timer. `wait` is the delay of the earliest new timer, or NULL, and
           -- `stored_timers` has the IDs of those that were set before. One that is no longer in `scheduled` has fired, so the wait is
           -- over (-infinity).
           waits_until = CASE WHEN (s.status, s.legs) = (c.status, c.legs) THEN s.waits_until
                              WHEN c.stored_timers = '' THEN malote.clock() + c.wait
                              ELSE least(malote.clock() + c.wait,
                                   (SELECT min(coalesce((SELECT t.due_at FROM malote.scheduled t WHERE t.id = timer::uuid), '-infinity'))
                                      FROM unnest(string_to_array(c.stored_timers, ',')) AS timer)) END,
           ended_at = CASE WHEN c.ended THEN coalesce(s.ended_at, malote.clock()) END
      FROM (SELECT unnest($1) AS id, unnest($2) AS revision, unnest($3) AS status, unnest($4) AS heading,
                   unnest($5) AS on_request, unnest($6) AS reason, unnest($7) AS state, unnest($8) AS legs,
                   unnest($9) AS entries, unnest($10) AS steps, unnest($11) AS ended,
                   unnest($22) * interval '1 microsecond' AS wait, unnest($23) AS stored_timers
             LIMIT (SELECT cardinality($1))) AS c
     WHERE s.id = c.id AND s.removed IS NOT TRUE AND s.revision = c.revision
       -- malote marks its transactions by beginning them as DEFERRABLE. If application code has ended the transaction with its own COMMIT
       -- or ROLLBACK, the mark is gone, and nothing is written.
       AND current_setting('transaction_deferrable')::bool
    RETURNING s.id
), history AS (
    INSERT INTO malote.saga_log (saga, trace, n, what, leg, direction, attempt, envelope, reason, actor)
    SELECT * FROM (SELECT unnest($12), unnest($13), unnest($14), unnest($15), unnest($16), unnest($17), unnest($18),
                          unnest($19), unnest($20), unnest($21)) AS e (saga)
     WHERE e.saga = ANY (ARRAY(SELECT id FROM written))
)
SELECT FROM written

-- name: save_saga_version
-- Upgrades saga $1, which this transaction has locked, to version $2.
UPDATE malote.saga SET version = $2 WHERE id = $1

-- name: show_saga
-- An instance, or its tombstone, to look at.
SELECT id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, removed
  FROM malote.saga WHERE id = $1
