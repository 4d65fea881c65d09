-- A handler that cannot commit early: see internal/commit_guard.sql.

CREATE OR REPLACE FUNCTION malote.begin_handler(token text) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    ignored text;
BEGIN
    ignored := malote.guard_commit('finish_handler');
    IF malote.admit(token) THEN
        RETURN true;
    END IF;
    ignored := malote.clear_admission();
    RETURN false;
END
$$;

CREATE OR REPLACE FUNCTION malote.finish_handler() RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '')::jsonb;
BEGIN
    IF admission IS NULL OR current_setting('malote_admission.awaits', true) IS DISTINCT FROM 'finish_handler' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'finish_handler(): no handler is running in this transaction',
            HINT = 'A handler must not commit or roll back. Stop if begin_handler() or begin_batch() returns false.';
    ELSIF admission ? 'address' AND NOT admission ? 'has_reply' THEN
        RAISE integrity_constraint_violation USING MESSAGE = 'finish_handler(): a command was admitted, but reply() was not called';
    ELSIF admission ? 'batch' AND current_setting('malote_admission.child', true) <> '' THEN
        PERFORM malote.refuse_start_in_batch();
    END IF;
    RETURN malote.clear_admission();
END
$$;
