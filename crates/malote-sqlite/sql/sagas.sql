-- Saga instances and their history.
--
-- Each order that runs as a saga is one row of `malote_saga`, with its state and the progress of its steps (`legs`). A coordinator reads
-- that row, decides, and saves it only over the `revision` that it has read. Long after its end, the row becomes a *tombstone*
-- (`removed`), which only keeps its ID from being started again.
--
-- A saga's `heading` is `do` until it *turns back* and compensates, and `on_request` says that a person asked for that. `entries` counts
-- its history, and `steps` names the steps that it waits for. One step can have a leg for each element of a list, named STEP#ELEMENT.
-- A saga is *idle* from its last change, or from its next timer (`waits_until`) if that is later. Times are in milliseconds.
--
-- `malote_saga_lost` has what the broker's messages show of *lost* sagas, which a restore has removed. The *origin* tells a saga from a
-- lost one with its ID. It is START.HORIZON.STATE.CAUSE: its start, the time up to which ended sagas have been forgotten, a hash of its
-- initial state, and a hash of the event that started it. So a cast to INTEGER gives the start, and the last 16 characters the cause.
--
-- `+$1` is the same value as `$1`. The plus keeps SQLite from compiling the statement anew for each value.

-- name: append_saga_log
-- Adds to the history of an instance. $1 the instance, $2 trace, $3 [{n, what, leg, direction, attempt, envelope,
-- reason, actor}, …].
INSERT INTO malote_saga_log (saga, n, at, what, leg, direction, attempt, envelope, reason, actor, trace)
SELECT $1, e.value ->> 'n', (SELECT now FROM malote_clock), e.value ->> 'what', e.value ->> 'leg',
       e.value ->> 'direction', e.value ->> 'attempt', e.value ->> 'envelope', e.value ->> 'reason',
       e.value ->> 'actor', $2
  FROM json_each($3) AS e

-- name: find_sagas
-- At most $3 sagas whose IDs lie between $1 and $2. This completes an ID of which an operator has typed only the beginning.
SELECT id FROM malote_saga WHERE NOT removed AND id BETWEEN $1 AND $2 ORDER BY id LIMIT +$3

-- name: find_signal_target
-- The saga ?1 and its *outline*: the stored description of its version's steps, which says what signals it takes.
SELECT s.definition, s.version, s.ended_at IS NOT NULL AS has_ended, s.removed, d.outline, s.origin, s.heading, s.legs
  FROM malote_saga s LEFT JOIN malote_saga_definition d USING (definition, version) WHERE s.id = +?1

-- name: find_signal_claim
-- The hash of the signal that has decided attempt $3 of step $2 of saga $1, or still may. The history shows if the coordinator has
-- ignored it instead, as it does an invalid one. The redrive of a signal that was applied is ignored too, but changes nothing.
-- An early signal's entry is stored as ignored, with attempt 0.
SELECT digest FROM malote_saga_signal AS s
 WHERE saga = +$1 AND step = +$2 AND attempt = +$3
   AND (SELECT max(l.what IN ('done', 'refused')) OR NOT max(l.what IN ('ignored', 'unreadable')) FROM malote_saga_log AS l
         WHERE l.saga = s.saga AND l.envelope = s.envelope AND l.attempt IS NOT 0) IS NOT 0

-- name: save_signal_claim
-- $1 to $3: as in `find_signal_claim`; $4: the signal's hash; $5: the ID of its message.
INSERT OR REPLACE INTO malote_saga_signal (saga, step, attempt, digest, envelope) VALUES ($1, $2, $3, $4, $5)

-- name: insert_saga
-- Writes a new instance. Returns no row if an instance or a tombstone has this ID.
-- $1 id, $2 revision, $3 status, $4 heading, $5 on_request, $6 reason, $7 state, $8 legs, $9 entries, $10 steps, $11 whether it has
-- ended already (up to here as in `save_saga`), $12 definition, $13 version, $14 the hashes of its origin.
-- The origin's start is kept above the horizon, so that a new saga never looks forgotten. Without `WHERE true`, SQLite would read
-- ON CONFLICT as the condition of a join.
-- It returns what is known of the saga's past:
--   * `lost`, `inputs`: the origin of a lost saga with this ID, and the replies, timers and decisions that it had.
--   * `twin`: a lost saga with another ID that the same event started. Both might do the same work, so an operator has to decide.
--   * `cancellation`, `unproven`, `seed`, `is_validated`: only the PostgreSQL store has these.
INSERT INTO malote_saga (id, revision, status, heading, on_request, reason, state, legs, entries, steps, definition,
                         version, started_at, changed_at, ended_at, origin)
SELECT $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $12, $13, now, now, CASE WHEN $11 THEN now END,
       max(now, horizon + 1) || '.' || horizon || '.' || $14
  FROM malote_clock, (SELECT coalesce((SELECT value FROM malote_setting WHERE name = 'saga-horizon'), 0) AS horizon)
 WHERE true
ON CONFLICT (id) DO NOTHING
RETURNING origin, (SELECT l.origin FROM malote_saga_lost l WHERE l.saga = $1) AS lost,
       coalesce((SELECT l.inputs FROM malote_saga_lost l WHERE l.saga = $1), '[]') AS inputs,
       (SELECT l.saga FROM malote_saga_lost l
         -- A twin has this saga's cause. If this ID was lost too (`own`), the twin must have started earlier.
         -- One event may start several sagas, so a lost saga that exists again with that cause (`o`) is no twin.
         WHERE l.cause = substr($14, -16)
           AND (SELECT CAST(l.origin AS INTEGER) < CAST(own.origin AS INTEGER)
                  FROM malote_saga_lost own WHERE own.saga = $1) IS NOT FALSE
           AND coalesce((SELECT instr(o.origin, l.cause) FROM malote_saga o WHERE o.id = l.saga), 0) = 0 LIMIT 1) AS twin,
       NULL AS cancellation, NULL AS unproven, NULL AS seed, NULL AS is_validated

-- name: list_recent_sagas
-- Of each definition, the latest $2 sagas that have completed or turned back, and changed within $1 milliseconds; the
-- latest first. `kind` lists each definition and version by jumping along the index, where DISTINCT would read all rows.
-- `failed_leg` is the step that turned the saga back because its outcome is unknown: its entry `unknown` comes right before the entry
-- `turned_back`. Other causes give NULL. A refusal and an expired wait are logged as `refused`, and the steps that a cancellation
-- interrupts become `unknown` only after the turn.
WITH RECURSIVE kind (definition, version) AS (
    SELECT * FROM (SELECT definition, version FROM malote_saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM kind AS k JOIN malote_saga AS n
        -- The next version of this definition, or else the next definition. These are two lookups, so that each can seek in the index.
        ON n.rowid = coalesce(
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition = k.definition AND s.version > k.version
             ORDER BY s.version LIMIT 1),
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition > k.definition ORDER BY s.definition, s.version LIMIT 1))),
recent AS (
    SELECT s.id, s.definition, s.status,
           row_number() OVER (PARTITION BY s.definition ORDER BY s.changed_at DESC, s.id DESC) AS place
      FROM kind AS k CROSS JOIN json_each('["completed", "compensating", "compensated"]') AS w CROSS JOIN malote_saga AS s
     WHERE s.rowid IN (
           SELECT f.rowid FROM malote_saga AS f
            WHERE NOT f.removed AND f.definition = k.definition AND f.version = k.version AND f.status = w.value
              AND f.changed_at > (SELECT now FROM malote_clock) - $1
            ORDER BY f.changed_at DESC LIMIT +$2))
SELECT r.id, r.definition,
       CASE WHEN r.status <> 'completed' THEN
           (SELECT cause.leg FROM malote_saga_log AS cause
             WHERE cause.saga = r.id AND cause.what = 'unknown'
               AND cause.n = (SELECT turn.n - 1 FROM malote_saga_log AS turn
                               WHERE turn.saga = r.id AND turn.what = 'turned_back' AND turn.actor IS NULL
                               ORDER BY turn.n DESC LIMIT 1)) END AS failed_leg
  FROM recent AS r
 WHERE r.place <= +$2
 ORDER BY r.definition, r.place

-- name: list_saga_log
-- The history of an instance from its beginning.
SELECT n, at, what, leg, direction, attempt, envelope, reason, actor, trace
  FROM malote_saga_log WHERE saga = +$1 ORDER BY n

-- name: list_saga_logs
-- The histories of the instances $1.
SELECT saga, n, at, what, leg, direction, attempt, envelope, reason, actor, trace
  FROM malote_saga_log WHERE saga IN (SELECT value FROM json_each($1)) ORDER BY saga, n

-- name: list_sagas
-- Sagas, the longest idle first. $1 definition, $2 version (NULL matches all), $3 statuses [name, …],
-- $4 idle for so many milliseconds, $5 a step that waits or is open (NULL: any), $6 at most so many.
-- Each definition, version and status is looked up separately, along the index and no further than $6 rows, so that a list
-- costs the same however many have ended. `kind` lists each definition and version by jumping along the index.
WITH RECURSIVE kind (definition, version) AS (
    SELECT * FROM (SELECT definition, version FROM malote_saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM kind AS k JOIN malote_saga AS n
        -- The next version of this definition, or else the next definition. These are two lookups, so that each can seek in the index.
        ON n.rowid = coalesce(
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition = k.definition AND s.version > k.version
             ORDER BY s.version LIMIT 1),
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition > k.definition ORDER BY s.definition, s.version LIMIT 1)))
SELECT s.id, s.definition, s.version, s.status, s.steps, s.started_at, s.changed_at,
       -- If a compensation has failed, its step and reason replace the reason for which the saga turned back.
       coalesce((SELECT (leg.value ->> '$.id') || ': ' || (leg.value ->> '$.state.reason') FROM json_each(s.legs) AS leg
                  WHERE s.status = 'stuck' AND leg.value ->> '$.state.is' = 'undo_failed' LIMIT 1), s.reason) AS reason
  FROM kind AS k CROSS JOIN json_each($3) AS w CROSS JOIN malote_saga AS s
 WHERE ($1 IS NULL OR k.definition = $1) AND ($2 IS NULL OR k.version = $2)
   AND s.rowid IN (
       SELECT * FROM (
           -- The unfinished sagas. If $4 is 0, the largest integer lets those that wait for a timer pass too.
           SELECT f.rowid FROM malote_saga AS f
            WHERE f.ended_at IS NULL AND f.definition = k.definition AND f.version = k.version AND f.status = w.value
              AND max(f.changed_at, f.waits_until) <= iif($4 > 0, (SELECT now FROM malote_clock) - $4, 9223372036854775807)
              AND ($5 IS NULL OR EXISTS (SELECT 1 FROM json_each(f.steps) AS step
                    WHERE step.value = $5 OR substr(step.value, 1, length($5) + 1) = $5 || '#'))
            ORDER BY max(f.changed_at, f.waits_until) ASC LIMIT +$6)
       UNION ALL
       SELECT * FROM (
           -- The sagas that have ended. Any other status becomes NULL, and matches nothing.
           SELECT f.rowid FROM malote_saga AS f
            WHERE NOT f.removed AND f.definition = k.definition AND f.version = k.version
              AND f.status = iif(w.value IN ('completed', 'compensated', 'abandoned'), w.value, NULL)
              AND f.changed_at <= (SELECT now FROM malote_clock) - coalesce($4, 0)
            ORDER BY f.changed_at ASC LIMIT +$6))
 ORDER BY max(s.changed_at, s.waits_until) ASC, s.id LIMIT +$6

-- name: list_sagas_by_id
-- The instances $1, without their states.
SELECT id, definition, version, status, heading, on_request, reason, '' AS state, legs, entries, revision, removed, NULL AS key,
       started_at, max(changed_at, waits_until) AS idle_since
  FROM malote_saga WHERE id IN (SELECT value FROM json_each($1)) AND removed IS NOT TRUE

-- name: load_saga
-- Instance $1, or its tombstone. The columns from `lost` on are explained at `insert_saga`, above. A twin matters only before the first
-- step, while there are no legs.
SELECT id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, removed, origin,
       (SELECT l.origin FROM malote_saga_lost l WHERE l.saga = $1) AS lost,
       coalesce((SELECT l.inputs FROM malote_saga_lost l WHERE l.saga = $1), '[]') AS inputs,
       (SELECT l.saga FROM malote_saga_lost l
         WHERE s.legs = '[]' AND l.cause = substr(s.origin, -16)
           AND (SELECT CAST(l.origin AS INTEGER) < CAST(own.origin AS INTEGER)
                  FROM malote_saga_lost own WHERE own.saga = $1) IS NOT FALSE
           AND coalesce((SELECT instr(o.origin, l.cause) FROM malote_saga o WHERE o.id = l.saga), 0) = 0 LIMIT 1) AS twin,
       NULL AS cancellation, NULL AS unproven, NULL AS seed, NULL AS is_validated
  FROM malote_saga AS s WHERE id = $1

-- name: page_sagas
-- At most $6 sagas by ID, beginning with $7, that have not changed after $8 (NULL: now). The filters are $1 definition, $2 version,
-- $3 statuses, $4 milliseconds of idleness, and $5 a step that it waits for. NULL in $1, $2 or $5 matches all.
-- `undo_failure` is the step and the reason of a failed compensation. `pending`: whether an operator's action on it has yet to be executed.
SELECT s.id, s.definition, s.version, s.status, s.heading, s.on_request, s.reason, s.state, s.legs, s.entries, s.revision,
       s.removed, s.steps, s.started_at, s.changed_at,
       (SELECT (leg.value ->> '$.id') || ': ' || (leg.value ->> '$.state.reason') FROM json_each(s.legs) AS leg
         WHERE s.status = 'stuck' AND leg.value ->> '$.state.is' = 'undo_failed' LIMIT 1) AS undo_failure,
       (SELECT count(*) > count(a.done_at) FROM malote_saga_act AS a WHERE a.saga = s.id) AS pending
  FROM malote_saga AS s
 WHERE s.id >= +$7 AND NOT s.removed AND s.status IN (SELECT value FROM json_each($3))
   AND ($1 IS NULL OR s.definition = $1) AND ($2 IS NULL OR s.version = $2)
   AND max(s.changed_at, iif($4 > 0, s.waits_until, 0)) <= coalesce($8, (SELECT now FROM malote_clock)) - $4
   AND ($5 IS NULL OR EXISTS (SELECT 1 FROM json_each(s.steps) AS step
         WHERE step.value = $5 OR substr(step.value, 1, length($5) + 1) = $5 || '#'))
 ORDER BY s.id LIMIT +$6

-- name: save_saga
-- Writes a changed instance, unless its revision is no longer the one that was read.
-- $1 id, $2 revision, $3 status, $4 heading, $5 on_request, $6 reason, $7 state, $8 legs, $9 entries, $10 steps, $11 whether it has ended.
-- A change that only logs something, such as a duplicate, keeps `changed_at`, so that a saga that stands still does not look alive.
-- `waits_until` becomes the time of its earliest timer, or 0 without any. $12 is the delay of the earliest new timer, and $13 lists the IDs
-- of those that were set before. One that is no longer scheduled has fired, and counts as 0.
UPDATE malote_saga
   SET status = $3, heading = $4, on_request = $5, reason = $6, state = $7, legs = $8, entries = $9, steps = $10,
       revision = revision + 1,
       changed_at = CASE WHEN status = $3 AND legs = $8 AND state = $7 THEN changed_at ELSE (SELECT now FROM malote_clock) END,
       waits_until = CASE WHEN status = $3 AND legs = $8 THEN waits_until ELSE
           (SELECT coalesce(min(at), 0) FROM (
                SELECT now + $12 AS at FROM malote_clock
                UNION ALL
                SELECT coalesce((SELECT t.due_at FROM malote_scheduled AS t WHERE t.id = timer.value), 0)
                  FROM json_each($13) AS timer)) END,
       ended_at = CASE WHEN $11 THEN coalesce(ended_at, (SELECT now FROM malote_clock)) END
 WHERE id = $1 AND NOT removed AND revision = $2

-- name: show_saga
-- An instance, or its tombstone, for an operator.
SELECT id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, removed
  FROM malote_saga WHERE id = $1
