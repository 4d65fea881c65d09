-- Saga instances and their history.

-- name: append_saga_log
-- Adds to the history of an instance. $1 the instance, $2 trace, $3 [{n, what, leg, direction, attempt, envelope,
-- reason, actor}, …].
INSERT INTO malote_saga_log (saga, n, at, what, leg, direction, attempt, envelope, reason, actor, trace)
SELECT $1, e.value ->> 'n', (SELECT now FROM malote_clock), e.value ->> 'what', e.value ->> 'leg',
       e.value ->> 'direction', e.value ->> 'attempt', e.value ->> 'envelope', e.value ->> 'reason',
       e.value ->> 'actor', $2
  FROM json_each($3) AS e

-- name: find_sagas
-- Sagas whose ids lie between $1 and $2, at most $3: whoever types the beginning of an id means one of them.
SELECT id FROM malote_saga WHERE NOT removed AND id BETWEEN $1 AND $2 ORDER BY id LIMIT +$3

-- name: find_signal_target
-- The saga ?1 and its stored outline.
SELECT s.definition, s.version, s.ended_at IS NOT NULL AS has_ended, s.removed, d.outline, s.origin
  FROM malote_saga s LEFT JOIN malote_saga_definition d USING (definition, version) WHERE s.id = +?1

-- name: insert_saga
-- Writes a new instance; no row where one of this id is there, or its tombstone is. $1 id, $2 revision, $3 status,
-- $4 heading, $5 on_request, $6 reason, $7 state, $8 legs, $9 entries, $10 steps, $11 whether it has ended already (up
-- to here as in `save_saga`), $12 definition, $13 version, $14 the hashes of its origin. It returns a Provenance.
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
         WHERE l.cause = substr($14, -16)
           AND (SELECT CAST(l.origin AS INTEGER) < CAST(own.origin AS INTEGER)
                  FROM malote_saga_lost own WHERE own.saga = $1) IS NOT FALSE
           AND coalesce((SELECT instr(o.origin, l.cause) FROM malote_saga o WHERE o.id = l.saga), 0) = 0 LIMIT 1) AS twin,
       NULL AS cancellation, NULL AS unproven, NULL AS seed, NULL AS is_validated

-- name: list_recent_sagas
-- Of each definition, the latest $2 sagas that have completed or turned back, and changed within $1 milliseconds; the
-- latest first. failed_leg: the step whose unknown outcome turned the saga back. A refusal and an expired wait are logged
-- as refused, and the steps that a cancellation interrupts become unknown only after the turn.
WITH RECURSIVE kind (definition, version) AS (
    SELECT * FROM (SELECT definition, version FROM malote_saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM kind AS k JOIN malote_saga AS n
        -- SQLite goes along the index only for what is equal, then greater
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
-- Sagas, the longest idle first. $1 definition, $2 version (what is NULL chooses all), $3 statuses [name, …],
-- $4 idle for so many milliseconds, $5 a step that waits or is open (NULL: any), $6 at most so many.
-- Each definition, version and status is gone into by itself, along the index and no further than $6 rows: a list
-- costs the same however many have ended.
WITH RECURSIVE kind (definition, version) AS (
    SELECT * FROM (SELECT definition, version FROM malote_saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM kind AS k JOIN malote_saga AS n
        -- SQLite goes along the index only for what is equal, then greater
        ON n.rowid = coalesce(
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition = k.definition AND s.version > k.version
             ORDER BY s.version LIMIT 1),
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition > k.definition ORDER BY s.definition, s.version LIMIT 1)))
SELECT s.id, s.definition, s.version, s.status, s.steps, s.started_at, s.changed_at,
       -- of one that cannot be undone, why not, and not why it has turned back
       coalesce((SELECT (leg.value ->> '$.id') || ': ' || (leg.value ->> '$.state.reason') FROM json_each(s.legs) AS leg
                  WHERE s.status = 'stuck' AND leg.value ->> '$.state.is' = 'undo_failed' LIMIT 1), s.reason) AS reason
  FROM kind AS k CROSS JOIN json_each($3) AS w CROSS JOIN malote_saga AS s
 WHERE ($1 IS NULL OR k.definition = $1) AND ($2 IS NULL OR k.version = $2)
   AND s.rowid IN (
       SELECT * FROM (
           SELECT f.rowid FROM malote_saga AS f
            WHERE f.ended_at IS NULL AND f.definition = k.definition AND f.version = k.version AND f.status = w.value
              AND max(f.changed_at, f.waits_until) <= iif($4 > 0, (SELECT now FROM malote_clock) - $4, 9223372036854775807)
              AND ($5 IS NULL OR EXISTS (SELECT 1 FROM json_each(f.steps) AS step
                    WHERE step.value = $5 OR substr(step.value, 1, length($5) + 1) = $5 || '#'))
            ORDER BY max(f.changed_at, f.waits_until) ASC LIMIT +$6)
       UNION ALL
       SELECT * FROM (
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
-- An instance, or its tombstone. One event may start several sagas, so one that has been started again is no twin.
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
-- Sagas by id, beginning with $7, that have not changed after $8 (NULL: now). $1 to $6 and `undo_failure`: as in `list_sagas`.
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
-- Writes a changed instance over the revision that was read; no row where it is another one. $1 id, $2 revision,
-- $3 status, $4 heading, $5 on_request, $6 reason, $7 state, $8 legs, $9 entries, $10 steps, $11 whether it has
-- ended (when it did so first is kept). What was only noted, such as a duplicate, is no change: it would make what
-- stands still look alive. $12 and $13: the fields of SagaTimers. A stored timer that is missing has fired.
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
