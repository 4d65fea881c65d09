-- Sends the success of an effect whose request is no longer admitted. Returns false if the operation has this reply already.
--
-- An unanswered operation stores the reply, so that no retry calls the effect again. A refused or compensated one stays as it is, and
-- the attribute malotesagalate makes the coordinator report the contradiction.
CREATE OR REPLACE FUNCTION malote.reply_late(token text, type text, payload text, topic text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_custom_plan SET search_path = pg_catalog, pg_temp AS $$
DECLARE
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
    attempt := malote.lock_late_attempt(token, 'reply_late');
    service := attempt ->> 'consumer';
    operation_id := attempt ->> 'operation';
    destination := malote.declared_topic(type, topic);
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

-- The same for an effect that has deferred its reply. `type` and `topic` are those of its success. Returns false if the operation has a
-- reference or that success already.
--
-- An unanswered operation becomes pending. If it was refused or compensated, the provider has accepted work that nothing will undo. A
-- success without a result then makes the coordinator report that, and send_reply() answers `compensated` after a compensation.
CREATE OR REPLACE FUNCTION malote.record_pending(token text, reference text, type text, topic text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_custom_plan SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    own_admission constant text := coalesce(current_setting('malote_admission.current', true), '');
    attempt jsonb;
    stored malote.operation;
BEGIN
    IF num_nulls(token, reference, type) > 0 THEN
        RAISE null_value_not_allowed USING MESSAGE = 'record_pending() needs a token, a reference and a type';
    END IF;
    attempt := malote.lock_late_attempt(token, 'record_pending');
    SELECT * INTO stored FROM malote.operation o WHERE o.consumer = attempt ->> 'consumer' AND o.id = attempt ->> 'operation';
    IF stored.reference IS NOT NULL OR stored.type = $3 THEN
        RETURN false;
    END IF;

    -- the IDs must differ from those of another attempt's messages
    PERFORM set_config('malote_admission.current', ((attempt - 'follows') || jsonb_build_object(
        'id_seed', gen_random_uuid(), 'id_millis', floor(extract(epoch FROM malote.clock()) * 1000)))::text, true);
    IF stored.id IS NOT NULL THEN
        PERFORM malote.publish_bytes($3, '{}', attempt ->> 'key', malote.declared_topic($3, $4),
            ((attempt -> 'address') || '{"malotesagalate": "true", "malotesagaundone": "true"}')::json);
    END IF;
    IF stored.type IS NULL THEN
        PERFORM malote.reply_later($2);
        UPDATE malote.operation o SET compensated = true, at = malote.clock() WHERE o.consumer = stored.consumer AND o.id = stored.id;
    END IF;
    PERFORM set_config('malote_admission.current', own_admission, true);
    RETURN true;
END
$$;
