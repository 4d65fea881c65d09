-- Makes the result of signal_saga(), and of Rust's `signal`, agree with what the coordinator will do with the signal.
--
-- Suppose that an order waits two days for a manager's approval. signal_saga() only writes the approval to the outbox, and yet tells its
-- caller whether it counts. So the first signal for a wait claims a row of `saga_signal`, and so does the wait's deadline. Whichever has
-- that row wins: another signal after an approval returns false, and a deadline lets an accepted signal go first.
--
-- A *wait* is a step that waits for a signal. The *outline* is the stored description of a saga's steps, which saga_steps() returns. In it,
-- a wait is a command of a reserved type, and `asks.done` and `asks.refused` name the signals that approve and refuse. That type's name is
-- split in two below, because a migration replaces its prefix by the schema's name.

-- Whether an unfinished saga can still use a signal of this type, or has used one. It follows saga/machine/signals.rs in malote-core.
-- A *leg* has the progress of a step, and a saga's heading is 'do' until it begins to compensate. The cases are, in order:
--   * a signal has come before the saga reached the wait: only its repetition counts;
--   * a valid signal conflicts with a parallel function, which an operator must repair: none counts;
--   * the wait is open: it counts if the saga goes forward, and has not left the step out;
--   * the wait has missed its deadline: it counts if the saga is stuck there, and has not turned back;
--   * the wait has had its signal: only a repetition counts.
-- A leg's `doing.answer` is `done` or `refused` once the wait is over. Without any leg, a signal counts while the saga goes forward.
-- If a wait has both its own leg and that of an early signal, ORDER BY picks the latter, since false sorts first.
CREATE OR REPLACE FUNCTION malote.accepts_signal(instance malote.saga, type text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT coalesce((
        SELECT CASE WHEN leg ->> 'id' <> step ->> 'name' THEN leg #>> '{doing,sent,kind}' = $2
                    WHEN starts_with(leg #>> '{state,reason}', 'cannot apply the reply: a function that ran beside') THEN false
                    WHEN leg #>> '{doing,answer}' IS NULL THEN instance.heading = 'do' AND leg #>> '{state,is}' <> 'left_out'
                    WHEN starts_with(leg #>> '{state,reason}', 'no signal within ') THEN instance.heading = 'do'
                    ELSE step #>> ARRAY['asks', leg #>> '{doing,answer}', 'type'] IS NOT DISTINCT FROM $2 END
          FROM malote.saga_steps(instance) AS step, json_array_elements(malote.readable_json(instance.legs)) AS leg
         WHERE $2 IN (step #>> '{asks,done,type}', step #>> '{asks,refused,type}') AND step #>> '{asks,command,type}' = 'malote' || '.saga.wait.v1'
           -- an early signal is kept in a leg of its own
           AND leg ->> 'id' IN (step ->> 'name', '@signal#' || (step ->> 'name'))
         ORDER BY leg ->> 'id' = step ->> 'name' LIMIT 1), instance.heading = 'do')
$$;

-- Whether a row is that of a signal which has decided its wait, or still may. The history shows if the coordinator has ignored it
-- instead, as it does an invalid one.
CREATE OR REPLACE FUNCTION malote.holds_wait(claim malote.saga_signal) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF claim.envelope IS NULL OR NOT has_table_privilege('malote.saga_log', 'SELECT') THEN
        RETURN claim.type IS NOT NULL;
    END IF;
    -- The redrive of a signal that was applied is ignored too. An early signal's entry is stored as ignored, with attempt 0.
    RETURN (SELECT bool_or(l.what IN ('done', 'refused')) OR NOT bool_or(l.what IN ('ignored', 'unreadable')) FROM malote.saga_log l
             WHERE l.saga = claim.saga AND l.envelope = claim.envelope AND l.attempt IS DISTINCT FROM 0) IS NOT FALSE;
END
$$;

-- Whether a signal is the first for its wait, or repeats that one. It waits for a transaction that has accepted another.
-- The row is for one attempt, so a wait that is retried takes a signal again. `envelope` is the ID of the signal's message. `is_open` is
-- false if the saga has had a signal for this wait. That one has no row if an operator has sent it.
-- Without `holds_deadline`, a deadline that has fired does not wait for the signal.
CREATE OR REPLACE FUNCTION malote.claim_signal(saga uuid, step text, attempt bigint, type text, digest text, envelope uuid, is_open boolean,
                                               holds_deadline boolean) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    first malote.saga_signal;
BEGIN
    -- a role that was granted its tables one by one, before `saga_signal` existed, cannot claim, so its signal is accepted
    IF NOT has_table_privilege('malote.saga_signal', 'INSERT') THEN
        RETURN true;
    END IF;
    -- a later signal writes nothing, so it makes no other transaction wait or fail
    SELECT * INTO first FROM malote.saga_signal s WHERE (s.saga, s.step, s.attempt) = ($1, $2, $3);
    IF is_open AND NOT malote.holds_wait(first) THEN
        INSERT INTO malote.saga_signal AS s VALUES ($1, $2, $3, $4, NOT holds_deadline, $5, $6)
        -- the update changes nothing, but locks and returns the row that came first
        ON CONFLICT ON CONSTRAINT saga_signal_pkey DO UPDATE SET type = s.type
        RETURNING s.* INTO first;
    END IF;
    IF malote.holds_wait(first) THEN
        -- a row from before 0.7.0 has no digest, so nothing is known to repeat it
        RETURN (first.type = $4 AND first.digest = $5) IS TRUE;
    ELSIF NOT is_open THEN
        RETURN false;
    END IF;
    -- The row is an ignored signal's or the deadline's, which may have fired after the caller read the saga. So the saga is read again.
    -- The signal counts if the saga waits or is stuck at this step, which its column `steps` says, or has not reached it.
    UPDATE malote.saga_signal g SET type = $4, is_overdue = NOT holds_deadline, digest = $5, envelope = $6 FROM malote.saga s
     WHERE (g.saga, g.step, g.attempt) = ($1, $2, $3) AND s.id = g.saga AND s.ended_at IS NULL AND malote.accepts_signal(s, $4)
       AND (malote.readable_json(s.steps)::jsonb ? $2
            OR NOT EXISTS (SELECT FROM json_array_elements(malote.readable_json(s.legs)) AS leg WHERE leg ->> 'id' = $2));
    RETURN FOUND;
END
$$;

-- Finds the wait (`awaiting`) that takes this type, and claims it. `SignalClaim` in malote-core does the same for Rust's `signal`.
CREATE OR REPLACE FUNCTION malote.claim_wait(instance malote.saga, type text, payload text, envelope uuid) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    awaiting text;
    wait_attempt bigint;
    has_signal boolean;
BEGIN
    SELECT step ->> 'name' INTO awaiting FROM malote.saga_steps(instance) AS step
     WHERE $2 IN (step #>> '{asks,done,type}', step #>> '{asks,refused,type}') AND step #>> '{asks,command,type}' = 'malote' || '.saga.wait.v1';
    -- a saga of test_saga() has no outline, so its wait is not found
    IF NOT FOUND THEN
        RETURN true;
    END IF;
    SELECT max((leg #>> '{doing,attempt}')::bigint) FILTER (WHERE leg ->> 'id' = awaiting),
           bool_or(leg ->> 'id' <> awaiting
                   OR leg #>> '{doing,answer}' IS NOT NULL AND starts_with(leg #>> '{state,reason}', 'no signal within ') IS NOT TRUE)
      INTO wait_attempt, has_signal FROM json_array_elements(malote.readable_json(instance.legs)) AS leg
     WHERE leg ->> 'id' IN (awaiting, '@signal#' || awaiting);
    RETURN malote.claim_signal(instance.id, awaiting, coalesce(wait_attempt, 1), type,
                               encode(sha256(convert_to(malote.normal_json(payload), 'UTF8')), 'hex'), envelope, has_signal IS NOT TRUE, true);
END
$$;

-- Claims the row for a wait's deadline. Returns whether the deadline must be sent again, so that it follows an accepted signal:
--   * a signal has committed: true, but only once (`is_overdue`), because the coordinator may reject that signal as invalid;
--   * a signal's transaction is still open, so the lock times out: true each time.
CREATE OR REPLACE FUNCTION malote.yield_to_signal(saga uuid, step text, attempt bigint) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp SET lock_timeout = '20ms' AS $$
DECLARE
    has_signal boolean;
BEGIN
    INSERT INTO malote.saga_signal AS s VALUES ($1, $2, $3, NULL, true)
    ON CONFLICT ON CONSTRAINT saga_signal_pkey DO UPDATE SET is_overdue = true WHERE NOT s.is_overdue
    RETURNING s.type IS NOT NULL INTO has_signal;
    RETURN has_signal IS TRUE;
EXCEPTION WHEN lock_not_available THEN
    RETURN true;
END
$$;
