-- The path of publish() and reply(). Error messages never quote the payload.
--
-- PL/pgSQL initializes an expression when a transaction first reaches it, and a query at every execution. That costs more than
-- evaluating them, so the usual call must reach few, and small ones. Results are assigned to `ignored`, because PERFORM would
-- start the executor.

-- Validates an event, adds its ID and the attributes of the admission, and appends or schedules it. The errors mirror
-- Envelope::check in malote-core.
CREATE OR REPLACE FUNCTION malote.publish_event(type text, payload bytea, key text, topic text, headers json, due_at timestamptz, id_argument text)
RETURNS uuid LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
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
    ELSIF admission ? 'batch' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'publish() cannot tell which event of the batch is the cause',
            HINT = 'Use publish_for().';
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
       AND (inherited - '{source,correlationid,causationid,traceparent,tracestate,malotesaga,malotesagaversion,malotesagaid,
                          malotesagaoperation,malotesagaundoes,malotesagaorigin,malotesagarun}'::text[] = '{}') IS NOT FALSE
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
        -- a handler of 0.6.0 takes its event's record headers for an attribute, and may pass that on
        IF json_typeof(headers -> 'maloterecordheaders') = 'string' THEN
            headers := headers::jsonb - 'maloterecordheaders';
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
                keeps_uuid => (admission IS NULL OR admission ? 'http_request')
                              AND (attributes.given_id IN (headers ->> 'correlationid', headers ->> 'causationid')) IS NOT TRUE,
                is_header => id_argument IS NULL, destination => destination);
            IF claim.is_repeat THEN
                RETURN claim.id;
            END IF;
            id := claim.id;
        END IF;
    END IF;

    IF admission IS NULL OR admission ? 'http_request' THEN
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

-- The checks mirror Envelope::check and the reading of the headers in malote-core.
CREATE OR REPLACE FUNCTION malote.publish_bytes(type text, payload bytea, key text, topic text, headers json, due_at timestamptz DEFAULT NULL)
RETURNS uuid LANGUAGE plpgsql VOLATILE AS 'BEGIN RETURN malote.publish_event($1, $2, $3, $4, $5, $6, NULL); END';

-- Converts a text payload that has headers. In bytea, a replacement character may be data; in text, it shows that bytes were lost.
CREATE OR REPLACE FUNCTION malote.checked_text(type text, payload text, headers json) RETURNS bytea
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF strpos(headers::text, '"datacontenttype"') > 0 THEN
        IF malote.is_binary(headers ->> 'datacontenttype') AND position(decode('efbfbd', 'hex') IN convert_to(payload, 'UTF8')) > 0 THEN
            PERFORM malote.report_mistake(type, 'the payload looks like bytes that were damaged by a conversion to text',
                'Pass the bytes themselves, and cast the parameter to bytea.');
        END IF;
    END IF;
    RETURN convert_to(payload, 'UTF8');
END
$$;

-- Converts the payload for publish_event.
CREATE OR REPLACE FUNCTION malote.publish_payload(
    type text, payload text, key text, topic text, headers json, due_at timestamptz DEFAULT NULL, id text DEFAULT NULL
) RETURNS uuid LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF strpos(headers::text, '"datacontenttype"') > 0 THEN
        RETURN malote.publish_event(type, malote.checked_text(type, payload, headers), key, topic, headers, due_at, id);
    END IF;
    RETURN malote.publish_event(type, convert_to(payload, 'UTF8'), key, topic, headers, due_at, id);
END
$$;

CREATE OR REPLACE FUNCTION malote.publish_payload(text, json, text, text, json, timestamptz, text) RETURNS uuid
LANGUAGE sql VOLATILE AS $$SELECT malote.publish_event($1, pg_catalog.convert_to($2::text, 'UTF8'), $3, $4, $5, $6, $7)$$;

CREATE OR REPLACE FUNCTION malote.publish_payload(text, jsonb, text, text, json, timestamptz, text) RETURNS uuid
LANGUAGE sql VOLATILE AS $$SELECT malote.publish_event($1, pg_catalog.convert_to($2::text, 'UTF8'), $3, $4, $5, $6, $7)$$;

CREATE OR REPLACE FUNCTION malote.publish_payload(text, bytea, text, text, json, timestamptz, text) RETURNS uuid
LANGUAGE sql VOLATILE AS $$SELECT malote.publish_event($1, $2, $3, $4, $5, $6, $7)$$;
