-- publish() and reply() use the declared topic, honour a given id, and report mistaken arguments.
-- Results are assigned to `ignored`, because PERFORM would start the executor.

-- Adds the attributes of an admission that the headers lack.
CREATE FUNCTION malote.inherit_headers(headers json, admission jsonb) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    inherited text;
BEGIN
    IF strpos(headers::text, '"') = 0 THEN
        RETURN coalesce(admission -> 'headers', '{}');
    END IF;
    SELECT string_agg(format(',%s:%s', to_json(a.key), a.value), '') INTO inherited FROM jsonb_each(admission -> 'headers') a
     WHERE NOT EXISTS (SELECT FROM json_each(headers) h WHERE json_typeof(h.value) <> 'null' AND malote.attribute_name(h.key) = a.key);
    -- last, where they also replace a header that is null
    RETURN concat(left(rtrim(headers::text, E' \t\r\n'), -1), inherited, '}');
END
$$;

-- Checks the headers, and returns what publish_event needs of them. `size` is their part of Envelope::size, without the source.
CREATE FUNCTION malote.read_headers(
    type text, key text, headers json, inherited jsonb,
    OUT given_id text, OUT source text, OUT content_type text, OUT is_correlated boolean, OUT size bigint
) LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    header record;
    attribute text;
    seen jsonb := '{}';
    fault text;
    ignored text;
BEGIN
    size := 0;
    IF headers::text = '{}' THEN
        RETURN;
    END IF;
    FOR header IN
        SELECT h.key AS name, h.value, h.value #>> '{}' AS text, json_typeof(h.value) AS kind FROM json_each(headers) h
    LOOP
        IF header.kind <> 'string' THEN
            CONTINUE WHEN header.kind = 'null';
            IF header.value::jsonb @? 'strict $.**{100}' OR header.value::jsonb @? 'strict $.** ? (@.type() == "number" && @.abs() > 1e308)' THEN
                RAISE invalid_parameter_value USING HINT = 'Pass it as a string.',
                    MESSAGE = format('header "%s" is nested too deeply or holds a number out of range', header.name);
            END IF;
        END IF;
        attribute := malote.attribute_name(header.name);
        IF header.name = ANY ('{id,Id,iD,ID}') THEN
            fault := CASE WHEN header.kind IN ('string', 'number') THEN malote.identifier_fault(header.text) ELSE 'is a JSON ' || header.kind END;
            IF fault IS NULL THEN
                given_id := header.text;
            ELSE
                -- as an id, it could make all events repeats of the first
                PERFORM malote.report_mistake(type, format('header "%s" %s, and is not used as the id', header.name, fault),
                    'Pass it as a plain string, or null for a generated id.');
            END IF;
        -- the caller cannot correct what it inherits
        ELSIF header.text IS DISTINCT FROM inherited ->> header.name AND NOT malote.is_plain_header(header.name, attribute, header.value::text) THEN
            ignored := malote.check_header(type, key, headers, header.name, header.value);
        END IF;
        IF seen ->> attribute <> header.text THEN
            PERFORM malote.report_mistake(type, format('header "%s" is given twice, and only one value is delivered', attribute),
                'Names are sent in lower case, with only the characters a-z and 0-9.');
        END IF;
        seen := seen || jsonb_build_object(attribute, header.text);

        CASE header.name
        WHEN 'source' THEN
            source := CASE WHEN NOT malote.is_blank(header.text) THEN header.text END;
        WHEN 'datacontenttype' THEN
            content_type := header.text;
        WHEN 'time' THEN
            ignored := malote.check_time(header.text);
        WHEN 'correlationid' THEN
            size := size + octet_length(convert_to(header.text, 'UTF8'));
        WHEN 'traceparent', 'tracestate' THEN
            size := size + 2 * octet_length(convert_to(header.text, 'UTF8'));
        ELSE
            size := size + octet_length(convert_to(header.name || header.text, 'UTF8')) + 4;
        END CASE;
    END LOOP;
    is_correlated := seen ? 'correlationid';
END
$$;

CREATE OR REPLACE FUNCTION malote.append_event(id uuid, type text, topic text, key text, headers json, payload bytea) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    ignored text;
BEGIN
    INSERT INTO malote.outbox (id, type, topic, key, headers, payload) VALUES ($1, $2, $3, $4, $5, $6);
    ignored := concat(malote.track_flows($2), malote.notify_relay());
    RETURN $1;
END
$$;

-- The errors mirror Envelope::check in malote-core.
CREATE FUNCTION malote.publish_event(type text, payload bytea, key text, topic text, headers json, due_at timestamptz, id_argument text)
RETURNS uuid LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    destination text;
    attributes record;
    claim record;
    id uuid;
    correlation_id text;
    size bigint;
    ignored text;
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
    attributes := malote.read_headers(type, key, headers, admission -> 'headers');
    size := 512 + attributes.size + octet_length(payload) + 2 * coalesce(octet_length(convert_to(key, 'UTF8')), 36)
            + octet_length(convert_to(type || coalesce(attributes.source, current_database()::text), 'UTF8'));
    IF attributes.given_id IS NOT NULL THEN
        headers := malote.prepend_header(headers, 'malotegivenid', attributes.given_id);
        size := size + octet_length(convert_to('malotegivenid' || attributes.given_id, 'UTF8')) + 4;
        -- so that operators find the event by it
        correlation_id := CASE WHEN length(attributes.given_id) <= 255 THEN attributes.given_id END;
    END IF;
    IF attributes.is_correlated IS NOT TRUE THEN
        size := size + coalesce(octet_length(convert_to(correlation_id, 'UTF8')), 36);
    END IF;
    IF size > 1000000 THEN
        RAISE program_limit_exceeded USING MESSAGE = format('the event takes %s bytes; the limit is 1000000', size),
            HINT = 'Store the data elsewhere and publish a reference.';
    END IF;
    ignored := malote.check_payload(type, payload, coalesce(attributes.content_type, 'application/json'));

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
    IF admission IS NULL THEN
        id := coalesce(id, gen_random_uuid());
    ELSE
        id := coalesce(id, malote.derived_id(admission, json_build_array(coalesce(topic, type), type, key)::text));
    END IF;
    IF attributes.is_correlated IS NOT TRUE THEN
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

CREATE OR REPLACE FUNCTION malote.publish_bytes(type text, payload bytea, key text, topic text, headers json, due_at timestamptz DEFAULT NULL)
RETURNS uuid LANGUAGE plpgsql VOLATILE AS 'BEGIN RETURN malote.publish_event($1, $2, $3, $4, $5, $6, NULL); END';

CREATE OR REPLACE FUNCTION malote.reply_bytes(type text, payload bytea, key text, topic text) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    reply_key constant text := CASE WHEN NOT malote.is_blank(key) THEN btrim(key) ELSE admission ->> 'key' END;
    reply_id uuid;
BEGIN
    IF admission IS NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply() needs an admitted command',
            HINT = 'Call admit() first, in the same transaction, and stop if it returns false.';
    ELSIF admission ? 'has_reply' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply() was called twice for one command';
    ELSIF NOT admission ? 'address' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply(): the admitted event is not a command',
            HINT = 'Name its type with the sidecar''s --command instead of --type.';
    END IF;
    IF key <> reply_key THEN
        PERFORM malote.report_mistake(type, 'the key is blank, or has outer spaces that reply() removes',
            'Omit it to use the command''s key.');
    END IF;
    reply_id := malote.publish_bytes(type, payload, reply_key, topic, (admission -> 'address')::json);
    UPDATE malote.operation o
       SET type = $1, topic = coalesce($4, malote.declared_topic($1, NULL)), key = reply_key,
           content_type = 'application/json', payload = $2
     WHERE o.consumer = admission ->> 'consumer' AND o.id = admission ->> 'operation';
    PERFORM set_config('malote_admission.current', (admission || '{"has_reply": true}')::text, true);
    RETURN reply_id;
END
$$;

GRANT EXECUTE ON FUNCTION malote.inherit_headers, malote.read_headers, malote.publish_event TO PUBLIC;

-- Converts the payload for publish_event. In bytea, a replacement character may be data; in text, it shows that bytes were lost.
CREATE FUNCTION malote.publish_payload(
    type text, payload text, key text, topic text, headers json, due_at timestamptz DEFAULT NULL, id text DEFAULT NULL
) RETURNS uuid LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF strpos(headers::text, '"datacontenttype"') > 0 THEN
        IF malote.is_binary(headers ->> 'datacontenttype') AND position(decode('efbfbd', 'hex') IN convert_to(payload, 'UTF8')) > 0 THEN
            PERFORM malote.report_mistake(type, 'the payload looks like bytes that were damaged by a conversion to text',
                'Pass the bytes themselves, and cast the parameter to bytea.');
        END IF;
    END IF;
    RETURN malote.publish_event(type, convert_to(payload, 'UTF8'), key, topic, headers, due_at, id);
END
$$;
GRANT EXECUTE ON FUNCTION malote.publish_payload TO PUBLIC;

DO $do$
DECLARE
    payload text;
    definition text;
BEGIN
    FOREACH payload IN ARRAY '{json,jsonb,bytea}'::text[] LOOP
        EXECUTE format(
            $f$CREATE FUNCTION malote.publish_payload(text, %1$s, text, text, json, timestamptz, text) RETURNS uuid
               LANGUAGE sql VOLATILE AS 'SELECT malote.publish_event($1, %2$s, $3, $4, $5, $6, $7)';
               GRANT EXECUTE ON FUNCTION malote.publish_payload(text, %1$s, text, text, json, timestamptz, text) TO PUBLIC$f$,
            payload, CASE payload WHEN 'bytea' THEN '$2' ELSE $f$convert_to($2::text, ''UTF8'')$f$ END);
    END LOOP;
    -- the overloads for a text payload change only their bodies
    FOR definition IN
        SELECT pg_get_functiondef(oid) FROM pg_proc
         WHERE proname = 'publish' AND proargtypes[1] = 'text'::regtype AND strpos(prosrc, 'publish_bytes') > 0
           AND pronamespace = (SELECT relnamespace FROM pg_class WHERE oid = 'malote.outbox'::regclass)
    LOOP
        EXECUTE replace(definition, $f$publish_bytes($1, convert_to($2::text, 'UTF8')$f$, 'publish_payload($1, $2');
    END LOOP;
END
$do$;

-- The overloads with `id`. The earlier ones stay, with their privileges and dependent objects, and keep all their calls:
--
--   * PostgreSQL prefers any of their payload types to anycompatible, also for an untyped argument;
--   * the parameters have the order of those that schedule. With the topic fourth, six untyped arguments would be ambiguous.
DO $do$
DECLARE
    o record;
BEGIN
    FOR o IN
        SELECT * FROM unnest('{text,uuid,numeric}'::text[]) AS key, unnest('{text,uuid,numeric}'::text[]) AS id,
                      (VALUES ('text', 'json'), ('varchar', 'jsonb')) AS h (type, headers)
    LOOP
        EXECUTE format(
            $f$CREATE FUNCTION malote.publish(
                type %1$s, payload anycompatible, key %2$s %5$s, due_at timestamptz DEFAULT NULL, headers %3$s DEFAULT '{}',
                topic text DEFAULT NULL, id %4$s DEFAULT NULL
            ) RETURNS uuid LANGUAGE sql VOLATILE
            AS 'SELECT malote.publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)';
            GRANT EXECUTE ON FUNCTION malote.publish(%1$s, anycompatible, %2$s, timestamptz, %3$s, text, %4$s) TO PUBLIC$f$,
            o.type, o.key, o.headers, o.id, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END);
    END LOOP;
END
$do$;
