-- See docs/design/sagas.md, and the table `operation`.

CREATE OR REPLACE FUNCTION malote.reply_later(reference text) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    service constant text := admission ->> 'consumer';
    -- a test token has the type as its topic
    command constant text := coalesce(admission ->> 'type', admission ->> 'topic');
    operation_id constant text := coalesce(admission ->> 'operation', gen_random_uuid()::text);
    fault constant text := CASE WHEN reference IS NULL THEN 'is NULL' WHEN octet_length(reference) > 255 THEN 'has more than 255 bytes'
                                ELSE malote.identifier_fault(reference) END;
BEGIN
    IF (admission ? 'address') IS NOT TRUE THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply_later() needs an admitted command',
            HINT = 'Call it in the handler of a command, instead of reply().';
    ELSIF admission ? 'has_reply' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply_later(): the command''s reply is sent or deferred already';
    ELSIF fault IS NOT NULL THEN
        RAISE invalid_parameter_value USING MESSAGE = 'reply_later(): the reference ' || fault,
            HINT = 'Pass a plain string that identifies this operation, such as the provider''s ID for it.';
    END IF;
    -- Replaces the row that admit has written: only an INSERT detects a clash without a subtransaction.
    DELETE FROM malote.operation o WHERE o.consumer = service AND o.id = operation_id;
    INSERT INTO malote.operation (consumer, id, fingerprint, at, reference, route)
    VALUES (service, operation_id, admission ->> 'fingerprint', malote.clock() + interval '8760000 hours', $1, jsonb_build_object(
        'command', command, 'key', admission -> 'key', 'replies', malote.declared_replies(service, command),
        'address', admission -> 'address', 'headers', admission -> 'headers'))
    ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        RAISE unique_violation USING MESSAGE = 'reply_later(): another unanswered operation has this reference',
            HINT = 'Use a reference for one operation at a time. A compensation needs its own.';
    END IF;
    -- A step with parts may be a loop of this service's own saga, which then goes on with the next part. The operation's ID is
    -- SAGA:do:ATTEMPT:STEP#PART. The role of a mere participant may lack the right to read sagas.
    IF operation_id ~ '^[0-9a-f-]{36}:do:.*#' AND has_table_privilege('malote.saga_document', 'SELECT') THEN
        PERFORM malote.send_to_saga(d.service, s, json_build_object('timer', 'deferred ' || operation_id))
           FROM malote.saga s JOIN malote.saga_document d USING (definition, version)
          WHERE s.id = left(operation_id, 36)::uuid AND d.service = admission ->> 'consumer';
    END IF;
    IF admission ? 'follows' THEN
        PERFORM malote.end_run(admission, false);
    END IF;
    RETURN set_config('malote_admission.current', (admission || '{"has_reply": true}')::text, true) IS NOT NULL;
END
$$;

-- `keys` is {"TYPE": {"FIELD": VALUE}}. The command's ordering key would not do: a saga's document chooses it.
CREATE OR REPLACE FUNCTION malote.reply_later_checked(reference text, keys text) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_custom_plan SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    expected constant jsonb := malote.readable_json(coalesce(keys, '{}'));
BEGIN
    IF jsonb_typeof(expected) <> 'object' OR expected @? 'strict $.* ? (@.type() != "object")' THEN
        RAISE invalid_parameter_value USING MESSAGE = 'reply_later_checked(): the keys are not an object of objects',
            HINT = 'For example: {"card.charged.v1": {"order": "o1"}}.';
    END IF;
    PERFORM malote.reply_later(reference);
    UPDATE malote.operation o SET route = o.route || jsonb_build_object('keys', expected)
     WHERE o.consumer = current_setting('malote_admission.current')::jsonb ->> 'consumer' AND o.reference = $1 AND o.type IS NULL;
    RETURN true;
END
$$;

-- An application's connection would keep a generic plan from when the table was empty (docs/design/speed.md).
CREATE OR REPLACE FUNCTION malote.send_reply(service text, reference text, type text, payload text, topic text DEFAULT NULL) RETURNS text
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_custom_plan SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    own_admission constant text := coalesce(current_setting('malote_admission.current', true), '');
    deferred record;
    replies jsonb;
    field text;
    destination text;
BEGIN
    IF num_nulls(service, reference, type, payload) > 0 THEN
        RAISE null_value_not_allowed USING MESSAGE = 'send_reply() needs a service, a reference, a type and a payload';
    END IF;
    -- as find_deferred.sql, which knows no renamed steps
    SELECT o.id, o.route, o.type, o.compensated INTO deferred FROM malote.operation o WHERE o.consumer = $1 AND o.reference = $2
     ORDER BY (nullif(o.route -> 'replies', 'null') ? malote.matching_reply($1, o.route -> 'replies', $3)) IS FALSE, o.type IS NOT NULL
     LIMIT 1 FOR UPDATE;
    IF NOT FOUND THEN
        RAISE no_data_found USING MESSAGE = format('send_reply(): service "%s" has no operation with this reference', service),
            HINT = 'The transaction that calls reply_later() may not have committed yet. Try again later.';
    END IF;
    replies := coalesce(nullif(deferred.route -> 'replies', 'null'), malote.declared_replies(service, deferred.route ->> 'command'));
    IF NOT replies ? type THEN
        type := malote.matching_reply(service, replies, type);
    END IF;
    IF NOT replies ? type THEN
        RAISE invalid_parameter_value USING MESSAGE = format('send_reply(): %s is not a reply to %s', type, deferred.route ->> 'command'),
            HINT = format('Send %s.', (SELECT string_agg(name, ' or ' ORDER BY name) FROM jsonb_object_keys(replies) AS name));
    ELSIF deferred.type IS NOT NULL THEN
        RETURN 'duplicate';
    ELSIF deferred.route -> 'keys' ? type THEN
        -- Go writes an unset field as its zero value
        SELECT k.key INTO field FROM jsonb_each_text(deferred.route -> 'keys' -> type) AS k
         WHERE malote.readable_json(payload) ->> k.key NOT IN (k.value, '', '0', '00000000-0000-0000-0000-000000000000');
        IF FOUND THEN
            RAISE invalid_parameter_value USING MESSAGE = format('send_reply(): the reply''s key "%s" differs from its command''s', field),
                HINT = 'Check that the reference belongs to this key.';
        END IF;
    END IF;

    -- the reply's cause is its command, whatever this transaction handles
    PERFORM set_config('malote_admission.current', jsonb_build_object(
        'key', deferred.route -> 'key', 'headers', jsonb_strip_nulls(deferred.route -> 'headers') || jsonb_build_object('source', service),
        'id_seed', gen_random_uuid(), 'id_millis', floor(extract(epoch FROM malote.clock()) * 1000))::text, true);
    -- a deploy may have changed the topic since the deferral
    destination := coalesce(topic, malote.declared_replies(service, deferred.route ->> 'command') ->> type, replies ->> type,
                            malote.declared_topic(type, NULL));
    -- the attribute keeps a function's result out of its saga's state, because its undo has not got it
    PERFORM malote.publish_bytes(type, convert_to(payload, 'UTF8'), deferred.route ->> 'key', destination,
        ((deferred.route -> 'address') || CASE WHEN deferred.compensated THEN '{"malotesagaundone": "true"}' ELSE '{}' END::jsonb)::json);
    PERFORM set_config('malote_admission.current', own_admission, true);

    UPDATE malote.operation o
       SET type = $3, topic = destination, key = o.route ->> 'key', content_type = 'application/json', payload = convert_to($4, 'UTF8'),
           at = malote.clock()
     WHERE o.consumer = $1 AND o.id = deferred.id;
    RETURN CASE WHEN deferred.compensated THEN 'compensated' ELSE 'sent' END;
END
$$;
