-- Lowers the cost of publish(). Its rows, errors and warnings are unchanged, and the functions keep their owners and privileges.
--
-- PL/pgSQL initializes an expression when a transaction first reaches it, and a query at every execution. That costs more than
-- evaluating them, so the usual call must reach few, and small ones.

-- See migration 16.
CREATE OR REPLACE FUNCTION malote.track_flows(event_type text) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    rule record;
    event record;
    last_seq bigint;
BEGIN
    -- most types have no rule; a backslash may be an escape in the type
    PERFORM FROM malote.setting WHERE strpos(name, event_type) > 0 OR name LIKE E'%\\\\%';
    IF NOT FOUND THEN
        RETURN;
    END IF;
    FOR rule IN
        SELECT r ->> 0 AS consumer, r ->> 1 AS begins, r -> 2 ? event_type AS ends, within
          -- OFFSET keeps the planner from repeating the cast for each use
          FROM (SELECT substr(name, 6)::jsonb, value FROM malote.setting WHERE left(name, 5) = 'flow:' ORDER BY name OFFSET 0) AS s (r, within)
         WHERE r ->> 1 = event_type OR r -> 2 ? event_type
    LOOP
        last_seq := currval('malote.outbox_seq_seq');
        SELECT o.id, coalesce(o.key, o.id::text) AS key INTO event
          FROM malote.outbox o WHERE o.seq = last_seq AND o.tx = pg_current_xact_id() AND o.type = event_type;
        EXIT WHEN NOT FOUND;
        -- the store shortens such keys with a hash that PostgreSQL lacks
        IF octet_length(event.key) > 1024 THEN
            RAISE WARNING 'must_lead_to does not track event %: its key is longer than 1024 bytes', event.id;
            EXIT;
        END IF;
        -- it would run as the owner, whoever has created it
        LOCK TABLE malote.flow IN ROW EXCLUSIVE MODE;
        IF EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'malote.flow'::regclass AND NOT tgisinternal) THEN
            RAISE object_not_in_prerequisite_state USING MESSAGE = 'the table malote.flow has a trigger; drop it';
        END IF;
        IF rule.ends THEN
            WITH ended AS (
                DELETE FROM malote.flow f
                 WHERE f.ended_at IS NULL AND f.key = event.key AND f.consumer = rule.consumer AND f.type = rule.begins
                RETURNING f.*
            )
            INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at, ended_at)
            SELECT consumer, type, key, event_id, begun_at, due_at, malote.clock() FROM ended WHERE due_at <= malote.clock();
        END IF;
        IF rule.begins = event_type THEN
            INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at)
            SELECT rule.consumer, rule.begins, event.key, event.id, at, at + rule.within * interval '1 microsecond'
              FROM malote.clock() AS at;
        END IF;
    END LOOP;
END
$$;

-- As in malote_core's derived_id.rs, the id follows from the cause, the subject (topic, type and key), and the number of
-- events with that subject so far.
--
-- One setting lists the subjects of the first 32 events. Further ones are counted in 256 settings, so that each stays short. Those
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
        number := counted + coalesce(cardinality(array_positions(string_to_array(listed, ' '), hash)), 0);
        IF octet_length(listed) > 1024 THEN
            ignored := set_config(setting, (counts || jsonb_build_object(hash, counted))::text, true);
        ELSE
            ignored := set_config('malote_admission.ids', concat(listed, ' ', hash), true);
        END IF;
    END IF;
    random := encode(sha256(concat(hash, number)::bytea), 'hex');
    RETURN concat(lpad(to_hex((admission ->> 'id_millis')::bigint), 12, '0'), '7', left(random, 3), '8', right(random, 15))::uuid;
END
$$;

-- Adds the attributes of an admission that the headers lack.
CREATE OR REPLACE FUNCTION malote.inherit_headers(headers json, admission jsonb) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    missing jsonb;
BEGIN
    IF strpos(headers::text, '"') = 0 THEN
        RETURN coalesce(admission -> 'headers', '{}');
    END IF;
    missing := (admission -> 'headers')
               - ARRAY(SELECT malote.attribute_name(h.key) FROM json_each(headers) h WHERE json_typeof(h.value) <> 'null');
    -- last, where they also replace a header that is null; json_strip_nulls removes the spaces
    RETURN left(rtrim(headers::text, E' \t\r\n'), -1)
           || CASE WHEN missing <> '{}' THEN ',' || substr(json_strip_nulls(missing::json)::text, 2) ELSE '}' END;
END
$$;

-- The errors mirror Envelope::check in malote-core.
CREATE OR REPLACE FUNCTION malote.publish_event(type text, payload bytea, key text, topic text, headers json, due_at timestamptz, id_argument text)
RETURNS uuid LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    admission_text constant text := nullif(current_setting('malote_admission.current', true), '');
    admission constant jsonb := admission_text::jsonb;
    inherited constant jsonb := admission -> 'headers';
    destination text;
    attributes record;
    claim record;
    id uuid;
    correlation_id text;
    is_correlated boolean;
    size bigint;
    ignored boolean;
BEGIN
    IF malote.is_blank(type) IS NOT FALSE THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the event type is NULL or blank';
    END IF;
    destination := malote.declared_topic(type, topic);
    IF destination ~ '[^a-zA-Z0-9._-]' OR octet_length(destination) > 249 OR destination = ANY ('{"",.,..}') THEN
        RAISE invalid_parameter_value USING MESSAGE = format('invalid topic name "%s"', destination),
            HINT = 'Use 1 to 249 of the characters a-z A-Z 0-9 . _ - The topic defaults to the event type.';
    END IF;
    IF payload IS NULL THEN
        RAISE not_null_violation USING MESSAGE = 'the payload is NULL', HINT = 'Pass ''{}'' for an event without data.';
    END IF;
    IF key IS NOT NULL AND malote.identifier_fault(key) IS NOT NULL THEN
        -- the admitted event's key is its producer's mistake
        IF key IS DISTINCT FROM coalesce(admission ->> 'key', admission ->> 'lane') THEN
            PERFORM malote.report_mistake(type, 'the key ' || malote.identifier_fault(key),
                'Pass it as a plain string, or NULL for an unordered event.');
        END IF;
        key := CASE WHEN NOT malote.is_blank(key) THEN key END;
    END IF;
    IF due_at IS NOT NULL THEN
        IF NOT isfinite(due_at) THEN
            RAISE invalid_parameter_value USING MESSAGE = 'due_at is infinite';
        ELSIF due_at > '20000-01-01Z' OR due_at BETWEEN '1970-01-10Z' AND '1970-03-01Z' THEN
            PERFORM malote.report_mistake(type, format('due_at is in the year %s', extract(year FROM due_at)),
                'Check whether the Unix time counts seconds or milliseconds.');
        END IF;
    END IF;

    -- No rule applies to the attributes that a sidecar passes on, so they need reading only near the size limit.
    -- In the size, no text counts more than twice.
    IF coalesce(headers::text, '{}') = '{}' AND id_argument IS NULL
       AND (inherited - '{source,correlationid,causationid,traceparent,tracestate}'::text[] = '{}') IS NOT FALSE
       AND octet_length(payload) < 900000 AND octet_length(concat(type, key, admission_text)) < 40000 AND getdatabaseencoding() = 'UTF8'
    THEN
        headers := coalesce(inherited::json, '{}');
        is_correlated := inherited ->> 'correlationid' IS NOT NULL;
        ignored := malote.check_payload(type, payload, 'application/json') IS NULL;
    ELSE
        IF json_typeof(headers) IS DISTINCT FROM 'object' THEN
            IF json_typeof(headers) <> 'null' THEN
                RAISE invalid_parameter_value USING MESSAGE = format('the headers are a JSON %s, not an object', json_typeof(headers)),
                    HINT = 'If they are a string, they may have been encoded twice.';
            END IF;
            headers := '{}';
        END IF;
        IF id_argument IS NOT NULL THEN
            headers := malote.add_id_header(headers, id_argument);
        END IF;
        IF admission IS NOT NULL THEN
            headers := malote.inherit_headers(headers, admission);
        END IF;
        attributes := malote.read_headers(type, key, headers, inherited);
        is_correlated := attributes.is_correlated;
        size := 512 + attributes.size + octet_length(payload) + 2 * coalesce(octet_length(convert_to(key, 'UTF8')), 36)
                + octet_length(convert_to(type || coalesce(attributes.source, current_database()::text), 'UTF8'));
        IF attributes.given_id IS NOT NULL THEN
            headers := malote.prepend_header(headers, 'malotegivenid', attributes.given_id);
            size := size + octet_length(convert_to('malotegivenid' || attributes.given_id, 'UTF8')) + 4;
            -- so that operators find the event by it
            correlation_id := CASE WHEN length(attributes.given_id) <= 255 THEN attributes.given_id END;
        END IF;
        IF is_correlated IS NOT TRUE THEN
            size := size + coalesce(octet_length(convert_to(correlation_id, 'UTF8')), 36);
        END IF;
        IF size > 1000000 THEN
            RAISE program_limit_exceeded USING MESSAGE = format('the event takes %s bytes; the limit is 1000000', size),
                HINT = 'Store the data elsewhere and publish a reference.';
        END IF;
        ignored := malote.check_payload(type, payload, coalesce(attributes.content_type, 'application/json')) IS NULL;

        -- no id follows from the declared topic, which may change between two calls
        IF attributes.given_id IS NOT NULL THEN
            claim := malote.claim_id(
                attributes.given_id, coalesce(attributes.source, current_database()::text), coalesce(topic, type), type, key, payload, due_at,
                -- otherwise it may be the id of an earlier event, and consumers would drop this one
                keeps_uuid => admission IS NULL AND (attributes.given_id IN (headers ->> 'correlationid', headers ->> 'causationid')) IS NOT TRUE,
                is_header => id_argument IS NULL, destination => destination);
            IF claim.is_repeat THEN
                RETURN claim.id;
            END IF;
            id := claim.id;
        END IF;
    END IF;

    IF admission IS NULL THEN
        id := coalesce(id, gen_random_uuid());
    ELSE
        id := coalesce(id, malote.derived_id(admission, json_build_array(coalesce(topic, type), type, key)::text));
    END IF;
    IF is_correlated IS NOT TRUE THEN
        headers := malote.prepend_header(headers, 'correlationid', coalesce(correlation_id, id::text));
    END IF;
    IF due_at IS NULL THEN
        RETURN malote.append_event(id, type, coalesce(topic, nullif(destination, type)), key, headers, payload);
    END IF;
    INSERT INTO malote.scheduled (id, due_at, type, topic, key, headers, payload)
    VALUES (id, due_at, type, destination, coalesce(key, id::text), headers, payload);
    RETURN id;
END
$$;
