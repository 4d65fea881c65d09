-- A checkpoint names the highest outbox row that its relay had read. A restored outbox lacks that row, even after new rows
-- have taken its position. Earlier releases leave both columns NULL.
ALTER TABLE malote.checkpoint ADD COLUMN anchor_seq bigint, ADD COLUMN anchor_id uuid;

-- Like save_checkpoint, which earlier releases call.
CREATE FUNCTION malote.save_anchored_checkpoint(
    incarnation text, outbox_id bigint, session_id bigint, high bigint, gaps bigint[], anchor_seq bigint, anchor_id uuid
) RETURNS boolean
LANGUAGE plpgsql SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    last malote.checkpoint;
BEGIN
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
        PERFORM malote.require_durability();
        INSERT INTO malote.checkpoint (outbox, session, high, gaps, anchor_seq, anchor_id)
        VALUES (outbox_id, session_id, high, gaps, anchor_seq, anchor_id);
    END IF;
    RETURN true;
END $$;

-- It gets the owner and the privileges of save_checkpoint.
DO $$
DECLARE
    model pg_proc := (SELECT p FROM pg_proc p WHERE oid = 'malote.save_checkpoint'::regproc);
    item record;
BEGIN
    EXECUTE format('ALTER FUNCTION malote.save_anchored_checkpoint OWNER TO %s', model.proowner::regrole);
    FOR item IN SELECT * FROM aclexplode(coalesce(model.proacl, acldefault('f', model.proowner))) LOOP
        EXECUTE format('GRANT EXECUTE ON FUNCTION malote.save_anchored_checkpoint TO %s',
                       CASE item.grantee WHEN 0 THEN 'PUBLIC' ELSE item.grantee::regrole::text END);
    END LOOP;
END $$;
