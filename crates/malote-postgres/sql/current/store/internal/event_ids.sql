-- Records a given id, and returns the event's id: the given one if it is a UUID that `keeps_uuid` allows and no other
-- recorded event has, and otherwise the hash. It waits for a transaction that has recorded the same id.
-- The id is NULL if the event needs a generated one.
CREATE OR REPLACE FUNCTION malote.claim_id(
    given text, source text, topic text, type text, key text, payload bytea, due_at timestamptz, keeps_uuid boolean, is_header boolean,
    destination text, OUT id uuid, OUT is_repeat boolean
) LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    given_uuid constant uuid := CASE WHEN given ~* '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN given END;
    digits constant text := encode(sha256(convert_to(
        to_json(ARRAY[source, topic, type, coalesce(given_uuid::text, given)])::text, 'UTF8')), 'hex');
    -- version 8; consumers deduplicate by it, so it must never change
    own_hash constant uuid := left(digits, 12) || '8' || substr(digits, 13, 3) || '8' || substr(digits, 16, 15);
    own_resolved constant bytea := substr(sha256(convert_to(
        to_json(ARRAY[source, destination, type, coalesce(given_uuid::text, given)])::text, 'UTF8')), 1, 16);
    key_hash constant bytea := sha256(convert_to(coalesce(key, ''), 'UTF8'));
    content_hash constant bytea := sha256(sha256(payload) || coalesce(timestamptz_send(due_at), ''));
    own_checksum constant bytea := substr(key_hash, 1, 4) || substr(content_hash, 1, 4);
    fix constant text := 'An id identifies one event. Pass the identifier of an entity as the key.';
    first record;
BEGIN
    FOREACH id IN ARRAY ARRAY[coalesce(CASE WHEN keeps_uuid THEN given_uuid END, own_hash), own_hash] LOOP
        INSERT INTO malote.publisher_given_id (hash, event_id, checksum, expires_at, resolved)
        VALUES (own_hash, id, own_checksum, greatest(now(), due_at) + interval '30 days', own_resolved) ON CONFLICT DO NOTHING;
        is_repeat := NOT FOUND;
        IF NOT is_repeat THEN
            RETURN;
        END IF;
        SELECT g.event_id, g.checksum, g.header_may_repeat INTO first FROM malote.publisher_given_id g
         WHERE g.hash = own_hash OR g.resolved = own_resolved;
        CONTINUE WHEN NOT FOUND;
        id := first.event_id;
        IF first.checksum = own_checksum THEN
            RETURN;
        ELSIF is_header AND first.header_may_repeat AND NOT malote.is_strict_mode(type) THEN
            RAISE WARNING 'header "id" was already published with other content; this call publishes a new event'
                USING DETAIL = format('The first event, of type "%s", is %s.', type, id),
                      HINT = 'Pass the argument "id" to publish once, or rename the header.';
            id := NULL;
            is_repeat := false;
        ELSIF substr(first.checksum, 1, 4) <> substr(key_hash, 1, 4) THEN
            PERFORM malote.report_mistake(type, 'the id was already published with another key; this call publishes nothing', fix);
        ELSE
            -- no error in strict mode either: a provider may count its attempts in the payload
            RAISE WARNING 'the id was already published with another payload or due_at; this call publishes nothing'
                USING DETAIL = format('The first event, of type "%s", is %s.', type, id), HINT = fix;
        END IF;
        RETURN;
    END LOOP;
    RAISE unique_violation USING MESSAGE = format('event id %s was given to another event', id);
END
$$;

-- As in malote_core's derived_id.rs, the id follows from the cause, the subject (topic, type and key), and the number of
-- events with that subject so far.
--
-- One setting lists the subjects of the first 250 events. Further ones are counted in 256 settings, so that each stays short. Those
-- last as long as the session, and PostgreSQL 15 scans all settings after each function with a SET clause.
-- Both counts are added, because a transaction may have begun with the function of migration 16.
CREATE OR REPLACE FUNCTION malote.derived_id(admission jsonb, subject text) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    hash constant text := left(encode(sha256(convert_to((admission ->> 'id_seed') || subject, 'UTF8')), 'hex'), 32);
    setting constant text := 'malote_admission.ids_' || left(hash, 2);
    listed constant text := current_setting('malote_admission.ids', true);
    counts jsonb;
    counted integer;
    number integer;
    random text;
    ignored text;
BEGIN
    IF concat(listed, current_setting(setting, true)) = '' THEN
        number := 1;
        ignored := set_config('malote_admission.ids', hash, true);
    ELSE
        counts := coalesce(nullif(current_setting(setting, true), ''), '{}');
        counted := coalesce((counts ->> hash)::integer, 0) + 1;
        number := counted + coalesce(octet_length(listed) - octet_length(replace(listed, hash, '')), 0) / 32;
        IF octet_length(listed) > 8192 THEN
            ignored := set_config(setting, (counts || jsonb_build_object(hash, counted))::text, true);
        ELSE
            ignored := set_config('malote_admission.ids', concat(listed, ' ', hash), true);
        END IF;
    END IF;
    random := encode(sha256(concat(hash, number)::bytea), 'hex');
    RETURN concat(lpad(to_hex((admission ->> 'id_millis')::bigint), 12, '0'), '7', left(random, 3), '8', right(random, 15))::uuid;
END
$$;
