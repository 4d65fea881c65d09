-- The same step of several sagas in one transaction of an application. It keeps its admissions as a batch of events does.

-- After false, some rows may be written. The guard stays, so they cannot commit.
CREATE OR REPLACE FUNCTION malote.begin_commands(tokens json) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    token text;
    fields text[];
    ignored text;
BEGIN
    ignored := malote.guard_commit('finish_handler');
    IF json_typeof(tokens) IS DISTINCT FROM 'array' OR json_array_length(tokens) = 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'begin_commands() needs a JSON array of at least one token',
            HINT = 'Pass the member "maloteattempt" of each command.';
    END IF;
    FOREACH token IN ARRAY ARRAY(SELECT json_array_elements_text(tokens)) LOOP
        IF NOT malote.admit(token) THEN
            RETURN false;
        END IF;
        fields := fields || current_setting('malote_admission.current');
        ignored := set_config('malote_admission.current', '', true);
    END LOOP;
    ignored := malote.store_batch(fields);
    RETURN set_config('malote_admission.current', concat('{"batch": ', cardinality(fields), ', "address": {}}'), true) IS NOT NULL;
END
$$;

-- `replies` has an array of the type, the payload and the topic for each command, in the order of the tokens. All three are strings.
CREATE OR REPLACE FUNCTION malote.finish_with_replies(replies json) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    batch constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    reply json;
    n integer := 0;
    ignored text;
BEGIN
    IF (batch ?& '{batch,address}' AND current_setting('malote_admission.awaits', true) = 'finish_handler') IS NOT TRUE THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'finish_with_replies(): no batch of commands is running in this transaction',
            HINT = 'A handler must not commit or roll back. Stop if begin_commands() returns false.';
    ELSIF json_typeof(replies) IS DISTINCT FROM 'array' OR json_array_length(replies) <> (batch ->> 'batch')::integer THEN
        RAISE integrity_constraint_violation USING
            MESSAGE = format('finish_with_replies() needs a JSON array of %s replies', batch ->> 'batch');
    ELSIF current_setting('malote_admission.child', true) <> '' THEN
        PERFORM malote.refuse_start_in_batch();
    END IF;
    FOREACH reply IN ARRAY ARRAY(SELECT json_array_elements(replies)) LOOP
        n := n + 1;
        ignored := set_config('malote_admission.current',
                              split_part(current_setting('malote_admission.batch_' || n % 16), E'\n', (n + 15) / 16), true);
        ignored := malote.reply_bytes(reply ->> 0, convert_to(reply ->> 1, 'UTF8'), NULL, reply ->> 2);
    END LOOP;
    RETURN malote.clear_admission();
END
$$;
