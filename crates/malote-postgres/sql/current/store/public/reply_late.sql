-- Sends the success of an effect whose request is no longer admitted. Returns false if the operation has this reply already.
--
-- An unanswered operation stores the reply, so that no retry calls the effect again. A refused or compensated one stays as it is, and
-- the attribute malotesagalate makes the coordinator report the contradiction.
CREATE OR REPLACE FUNCTION malote.reply_late(token text, type text, payload text, topic text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_custom_plan SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    body constant text := split_part(token, '.', 2);
    own_admission constant text := coalesce(current_setting('malote_admission.current', true), '');
    attempt jsonb;
    service text;
    operation_id text;
    destination text;
    is_stored boolean;
BEGIN
    IF num_nulls(token, type, payload) > 0 THEN
        RAISE null_value_not_allowed USING MESSAGE = 'reply_late() needs a token, a type and a payload';
    END IF;
    -- as in admit
    PERFORM FROM malote.token_key k
     WHERE malote.token_signature(k.secret, convert_to(body, 'UTF8')) = split_part(token, '.', 1);
    IF NOT FOUND THEN
        RAISE invalid_parameter_value USING MESSAGE = 'reply_late(): the token is not from a sidecar of this database',
            HINT = 'The application and the sidecar''s --store must use the same database and schema.';
    END IF;
    attempt := convert_from(decode(body, 'base64'), 'UTF8');
    service := attempt ->> 'consumer';
    operation_id := attempt ->> 'operation';
    IF operation_id IS NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply_late(): the token is not that of a saga''s command';
    END IF;

    destination := malote.declared_topic(type, topic);
    PERFORM pg_advisory_xact_lock(hashtextextended('malote operation malote. ' || service || ' ' || operation_id, 0));
    INSERT INTO malote.operation (consumer, id, type, topic, key, content_type, payload, fingerprint)
    VALUES (service, operation_id, $2, destination, attempt ->> 'key', 'application/json', convert_to($3, 'UTF8'), attempt ->> 'fingerprint')
    ON CONFLICT DO NOTHING;
    is_stored := FOUND;
    IF NOT is_stored AND EXISTS (
        SELECT FROM malote.operation o WHERE o.consumer = service AND o.id = operation_id
           AND (o.type = $2 OR o.type IS NULL AND o.reference IS NOT NULL))
    THEN
        RETURN false;
    END IF;

    -- the ID must differ from that of the reply which another attempt has sent
    PERFORM set_config('malote_admission.current', jsonb_build_object(
        'key', attempt -> 'key', 'headers', attempt -> 'headers',
        'id_seed', gen_random_uuid(), 'id_millis', floor(extract(epoch FROM malote.clock()) * 1000))::text, true);
    PERFORM malote.publish_bytes(type, convert_to(payload, 'UTF8'), attempt ->> 'key', destination,
        ((attempt -> 'address') || CASE WHEN is_stored THEN '{}' ELSE '{"malotesagalate": "true"}' END::jsonb)::json);
    PERFORM set_config('malote_admission.current', own_admission, true);
    RETURN true;
END
$$;
