-- Parts of admit() and begin_batch().

-- With autocommit, an event would count as handled before the application's work has begun. A statement that also does the work
-- needs no BEGIN, so this refuses only a single SELECT that calls no other function.
CREATE OR REPLACE FUNCTION malote.refuse_autocommit(statement text) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
    query constant text := regexp_replace(statement, '--[^\n]*|/\*([^*]|\*+[^*/])*\*+/', ' ', 'g');
BEGIN
    IF query ~* '^\s*select\M[^;]*\madmit"?\s*\([^;]*[\s;]*$' AND query !~* '\m(?!(admit|cast|from|select)\M)\w+"?\s*\(' THEN
        RAISE no_active_sql_transaction USING MESSAGE = 'admit() was called outside a transaction',
            HINT = 'Call it after BEGIN, in the transaction that handles the event.';
    END IF;
END
$$;

-- Returns false. An application that ignores this result must not repeat the effect.
CREATE OR REPLACE FUNCTION malote.refuse_request() RETURNS boolean
LANGUAGE sql VOLATILE AS $$ SELECT set_config('transaction_read_only', 'on', true) IS NULL $$;

-- Keeps the order between an admitted event and redrives in its lane, which the caller has locked.
CREATE OR REPLACE FUNCTION malote.enter_lane(admission jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF (admission ->> 'id')::uuid <> (
        SELECT p.event_id FROM malote.parked p
         WHERE p.consumer = admission ->> 'consumer' AND p.topic = admission ->> 'topic' AND p.key = admission ->> 'lane'
         ORDER BY p.n LIMIT 1)
    THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'admit(): an earlier event with this key has just been redriven',
            HINT = 'Roll back. The sidecar retries this event after that one.';
    END IF;
    -- as in record_overtaking.sql; a retry is counted when the sidecar settles it
    UPDATE malote.lane l SET passed = l.passed + 1
     WHERE l.consumer = admission ->> 'consumer' AND l.topic = admission ->> 'topic' AND l.key = admission ->> 'lane'
       AND l.dead > 0 AND admission ? 'own_id';
END
$$;

-- Sets a timeout for the rest of the transaction, unless the application has set a shorter one.
CREATE OR REPLACE FUNCTION malote.limit_timeout(setting text, milliseconds text) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN CASE WHEN current_setting(setting)::interval NOT BETWEEN interval '1 millisecond' AND milliseconds::bigint * interval '1 millisecond'
                THEN set_config(setting, milliseconds, true) END;
END
$$;

-- A token is SIGNATURE.BODY. A sidecar signs it with the key in token_key, which proves that it uses this database.
-- The planner inlines this function, so it sets no search path.
CREATE OR REPLACE FUNCTION malote.token_signature(secret bytea, body bytea) RETURNS text
LANGUAGE sql IMMUTABLE AS $$ SELECT encode(sha256(secret || sha256(secret || body)), 'hex') $$;

-- Does not check the signature.
CREATE OR REPLACE FUNCTION malote.token_fields(token text) RETURNS text
LANGUAGE sql STABLE AS $$ SELECT convert_from(decode(split_part(token, '.', 2), 'base64'), 'UTF8') $$;

-- Keeps the fields of a batch's tokens for publish_for, and returns the batch's own admission.
CREATE OR REPLACE FUNCTION malote.store_batch(fields text[]) RETURNS text
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    PERFORM set_config('malote_admission.batch_' || n % 16, string_agg(line, E'\n' ORDER BY n), true)
       FROM unnest(fields) WITH ORDINALITY AS t (line, n) GROUP BY n % 16;
    RETURN set_config('malote_admission.current', json_build_object('batch', cardinality(fields))::text, true);
END
$$;

-- The fields of an effect's token that is no longer admitted. It takes the operation's lock. `caller` is the function that an error names.
CREATE OR REPLACE FUNCTION malote.lock_late_attempt(token text, caller text) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    body constant text := split_part(token, '.', 2);
    attempt jsonb;
BEGIN
    -- as in admit
    PERFORM FROM malote.token_key k
     WHERE malote.token_signature(k.secret, convert_to(body, 'UTF8')) = split_part(token, '.', 1);
    IF NOT FOUND THEN
        RAISE invalid_parameter_value USING MESSAGE = caller || '(): the token is not from a sidecar of this database',
            HINT = 'The application and the sidecar''s --store must use the same database and schema.';
    END IF;
    attempt := convert_from(decode(body, 'base64'), 'UTF8');
    IF attempt ->> 'operation' IS NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = caller || '(): the token is not that of a saga''s command';
    END IF;
    PERFORM pg_advisory_xact_lock(
        hashtextextended('malote operation malote. ' || (attempt ->> 'consumer') || ' ' || (attempt ->> 'operation'), 0));
    RETURN attempt;
END
$$;
