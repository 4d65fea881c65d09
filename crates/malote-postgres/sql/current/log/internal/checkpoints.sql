-- Returns whether the session is the outbox's last one, in this incarnation. If so, stores the cursor unless it is unchanged.
-- It sets its planner settings as append_and_notify does.
CREATE OR REPLACE FUNCTION malote.save_anchored_checkpoint(
    incarnation text, outbox_id bigint, session_id bigint, high bigint, gaps bigint[], anchor_seq bigint, anchor_id uuid
) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    last malote.checkpoint;
    ignored text;
BEGIN
    IF current_setting('enable_bitmapscan') = 'on' OR current_setting('enable_seqscan') = 'on' OR current_setting('jit') = 'on' THEN
        ignored := set_config('enable_seqscan', 'off', true) || set_config('enable_bitmapscan', 'off', true)
                || set_config('jit', 'off', true) || set_config('plan_cache_mode', 'force_generic_plan', true);
    END IF;
    SELECT * INTO last FROM malote.checkpoint WHERE outbox = outbox_id ORDER BY session DESC, serial DESC LIMIT 1;
    IF (last.session, malote.incarnation()) IS DISTINCT FROM (session_id, incarnation) THEN
        RETURN false;
    END IF;
    IF (last.high, last.gaps) IS DISTINCT FROM (high, gaps) THEN
        -- a new leader may close gaps before it has read a row
        IF anchor_id IS NULL AND high = last.high THEN
            anchor_seq := last.anchor_seq;
            anchor_id := last.anchor_id;
        END IF;
        IF current_setting('synchronous_commit') = 'off' THEN
            ignored := set_config('synchronous_commit', 'on', true);
        END IF;
        INSERT INTO malote.checkpoint (outbox, session, high, gaps, anchor_seq, anchor_id)
        VALUES (outbox_id, session_id, high, gaps, anchor_seq, anchor_id);
    END IF;
    RETURN true;
END $$;
