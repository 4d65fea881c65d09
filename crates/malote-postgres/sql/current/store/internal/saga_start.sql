-- Starts a saga that is defined by a JSON document, for start_saga() and start_checked_saga().
--
-- An application stores an order and starts its saga in one transaction. That inserts the saga's row, and writes a message to the outbox,
-- on which the coordinator runs the first step. The saga's ID follows from its name and business key, so a second start of the same order
-- finds the row, and returns false.

-- A hash of this database's ID. It goes into idempotency keys, so that staging and production do not send a provider the same ones.
-- A saga may start before the first process has created that ID, so this creates it if necessary. It takes the ID of the outbox's
-- checkpoint (`log:outbox`), which earlier copies of the database share, or else a random positive number.
-- SECURITY DEFINER, because an application's role can read neither table.
CREATE OR REPLACE FUNCTION malote.key_space() RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM malote.store_identity) THEN
        INSERT INTO malote.store_identity (id)
        VALUES (coalesce((SELECT s.value FROM malote.setting s WHERE s.name = 'log:outbox'),
                         uuid_hash_extended(gen_random_uuid(), 0) & 9223372036854775807 | 1))
        ON CONFLICT DO NOTHING;
    END IF;
    RETURN (SELECT left(encode(sha256(convert_to('keys ' || i.id, 'UTF8')), 'hex'), 16) FROM malote.store_identity i);
END
$$;

-- Fails a batch in which start_instance() has started a saga whose cause matters.
CREATE OR REPLACE FUNCTION malote.refuse_start_in_batch() RETURNS void
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RAISE feature_not_supported USING
        MESSAGE = format('a handler or step that starts saga "%s" cannot share a transaction', current_setting('malote_admission.child')),
        DETAIL = 'If that saga or one that it starts has unique_keys, its idempotency keys depend on this event or step.',
        HINT = 'Roll back. The sidecar sends each one again alone.';
END
$$;

-- Without a `version`, it starts the highest. `is_validated`: whether a client library has checked the state against its type.
CREATE OR REPLACE FUNCTION malote.start_instance(service text, saga text, state text, version integer, is_validated boolean) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    instance malote.saga;
    key_field text;
    key json;
    unhashed_defaults text;
    has_unique_keys boolean;
BEGIN
    LOOP
        -- most documents need no parsing
        SELECT d.definition, d.version, d.key, d.unhashed_defaults,
               CASE WHEN strpos(d.document, '"unique_keys"') > 0 THEN malote.readable_json(d.document) ->> 'unique_keys' = 'true' END
          INTO instance.definition, instance.version, key_field, unhashed_defaults, has_unique_keys FROM malote.saga_document d
         WHERE d.definition = $2 AND d.service = $1 AND d.version = coalesce($4, d.version) ORDER BY d.version DESC LIMIT 1;
        EXIT WHEN FOUND;
        -- No document is stored yet. `malote dev`, and a sidecar without a declaration file, fetch it from the application, which is
        -- already running and may call this first. They announce that by a setting, so wait for the document: `saga-document-wait` has the
        -- seconds to wait, and `declaration-pending` the time at which the announcement expires.
        EXIT WHEN NOT has_table_privilege('malote.setting', 'SELECT');
        EXIT WHEN NOT EXISTS (
            SELECT FROM malote.setting s WHERE clock_timestamp() < CASE s.name
                WHEN 'saga-document-wait' THEN statement_timestamp() + s.value * interval '1 second'
                WHEN 'declaration-pending' THEN least(statement_timestamp() + interval '15 seconds', to_timestamp(s.value)) END);
        PERFORM pg_sleep(0.1);
    END LOOP;
    IF key_field IS NULL THEN
        RAISE undefined_object USING
            MESSAGE = format('service "%s" has no document for %ssaga "%s"', service, 'version ' || version || ' of ', saga),
            DETAIL = (SELECT 'Stored: ' || coalesce(string_agg(format('%s version %s of service %s', d.definition, d.version, d.service), ', '
                                                               ORDER BY d.definition, d.version), 'none') || '.' FROM malote.saga_document d),
            HINT = 'Declare the saga, then restart the sidecar or run "malote migrate". A saga that is defined in Rust is started in Rust.';
    ELSIF octet_length(state) > 1000000 THEN
        RAISE program_limit_exceeded USING MESSAGE = format('the state takes %s bytes; the limit is 1000000', octet_length(state)),
            HINT = 'Store the data elsewhere and pass a reference.';
    ELSIF json_typeof(malote.require_json('the state', state)) <> 'object' THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the state is not a JSON object', HINT = 'Serialize it once, and pass it as text.';
    END IF;

    key := malote.readable_json(state) -> key_field;
    instance.key := CASE json_typeof(key) WHEN 'string' THEN key #>> '{}' WHEN 'number' THEN malote.key_as_integer(key::text) END;
    IF instance.key IS NULL OR malote.is_blank(instance.key) OR length(instance.key) > 255 OR instance.key ~ '[[:cntrl:]]' THEN
        RAISE invalid_parameter_value USING MESSAGE = format('the state has no valid key in its field "%s"', key_field),
            HINT = 'Set it to an integer, or to a string of 1 to 255 printable characters.';
    END IF;
    instance.id := malote.saga_id(saga, instance.key);
    -- the *origin* tells this saga from one with the same ID that a restore has lost: two times, then one or two hashes
    instance.origin := malote.new_origin(
        malote.origin_hashes(instance.id, instance.definition, malote.without_defaults(state, unhashed_defaults)));
    IF has_unique_keys THEN
        -- The steps' idempotency keys are derived from the *seed*. It has the origin's last hash: that of the event or the parent's
        -- call that started the saga, or else of the state. So another order that reuses this business key gets other keys.
        instance.seed := malote.key_space() || '.' || substring(instance.origin FROM '[^.]+$');
    END IF;

    -- ON CONFLICT alone would wait for a coordinator that has updated the row
    INSERT INTO malote.saga (id, key, definition, version, status, heading, on_request, state, legs, entries, revision, steps, origin,
                             seed, is_validated, seeds_children)
    SELECT instance.id, instance.key, instance.definition, instance.version, 'running', 'do', false, $3, '[]', 0, 0, '[]', instance.origin,
           instance.seed, $5, true
     WHERE NOT EXISTS (SELECT FROM malote.saga s WHERE s.id = instance.id)
    ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    -- A batch does not say which of its events or steps is the cause. Its closing call fails, since a handler could catch an error here.
    -- A child without `unique_keys` passes its origin on to its own children, which may have them.
    IF nullif(current_setting('malote_admission.current', true), '')::jsonb ? 'batch' THEN
        IF EXISTS (SELECT FROM malote.saga_document d WHERE strpos(d.document, '"unique_keys"') > 0) THEN
            PERFORM set_config('malote_admission.child', saga, true);
        END IF;
    END IF;
    -- a timer message without a name tells the coordinator to begin
    PERFORM malote.send_to_saga(service, instance, '{"timer":null}');
    RETURN true;
END
$$;
