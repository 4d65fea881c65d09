-- Several events in one transaction of an application.
--
-- During a batch, malote_admission.current is {"batch": SIZE}. The events' admissions are the lines of 16 further settings, so
-- that publish_for reads only a short one.

-- After false, some inbox rows may be written. The guard stays, so they cannot commit.
CREATE FUNCTION malote.begin_batch(tokens json) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    secret constant bytea := (SELECT k.secret FROM malote.token_key k);
    fields text[];
    admissions jsonb[];
    admission jsonb;
    conflicts integer[];
    number integer;
    ignored text;
BEGIN
    ignored := malote.guard_commit('finish_handler');
    IF json_typeof(tokens) = 'array' THEN
        fields := ARRAY(
            SELECT CASE WHEN encode(sha256(secret || sha256(secret || convert_to(t.body, 'UTF8'))), 'hex') = t.signature
                        THEN convert_from(decode(t.body, 'base64'), 'UTF8') END
              FROM (SELECT split_part(token, '.', 1), split_part(token, '.', 2) FROM json_array_elements_text(tokens) token OFFSET 0)
                   AS t (signature, body));
    END IF;
    IF coalesce(cardinality(fields), 0) = 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'begin_batch() needs a JSON array of at least one token',
            HINT = 'Pass the member "maloteattempt" of each event.';
    ELSIF array_position(fields, NULL) IS NOT NULL THEN
        RAISE invalid_parameter_value USING
            MESSAGE = format('begin_batch(): token %s is not from a sidecar of this database', array_position(fields, NULL)),
            HINT = 'The application and the sidecar''s --store must use the same database and schema.';
    END IF;
    admissions := fields::jsonb[];
    IF EXISTS (SELECT FROM unnest(admissions) a WHERE a ? 'address') THEN
        RAISE invalid_parameter_value USING MESSAGE = 'begin_batch(): a command cannot be part of a batch';
    END IF;

    -- the trigger's condition
    ignored := set_config('malote_admission.statement', 'begin_batch', true);
    -- in the order of admit_events.sql, so that two batches do not deadlock
    WITH event AS (
        SELECT DISTINCT ON (1, 2, 3) a ->> 'consumer' AS consumer, (a ->> 'id')::uuid AS event_id, (a ->> 'day')::date AS day,
               a ->> 'source' AS source, (a ->> 'request')::bigint AS request, n
          FROM unnest(admissions) WITH ORDINALITY AS t (a, n) ORDER BY 1, 2, 3, n
    ), inserted AS (
        INSERT INTO malote.inbox (consumer, event_id, day, source, request, at)
        SELECT consumer, event_id, day, source, request, (SELECT malote.clock()) FROM event
        ON CONFLICT (consumer, event_id, day) DO NOTHING RETURNING consumer, event_id, day
    )
    SELECT ARRAY(SELECT generate_series(1, cardinality(admissions))
                 EXCEPT SELECT n FROM event JOIN inserted USING (consumer, event_id, day) ORDER BY 1)
      INTO conflicts;
    -- a duplicate, a retry, or an id that another source has used
    FOREACH number IN ARRAY conflicts LOOP
        IF NOT malote.admit(tokens ->> (number - 1)) THEN
            RETURN false;
        END IF;
        ignored := set_config('malote_admission.current', '', true);
    END LOOP;

    -- the timeout and the lanes: as in admit, in the order of pin_lanes.sql
    IF current_setting('idle_in_transaction_session_timeout')::interval
       NOT BETWEEN interval '1 millisecond' AND (admissions[1] ->> 'timeout_ms')::bigint * interval '1 millisecond'
    THEN
        ignored := set_config('idle_in_transaction_session_timeout', admissions[1] ->> 'timeout_ms', true);
    END IF;
    FOR admission IN
        SELECT a FROM unnest(admissions) WITH ORDINALITY AS t (a, n)
         WHERE EXISTS (SELECT FROM malote.lane) AND n <> ALL (conflicts)
         ORDER BY (a ->> 'topic') COLLATE "C", (a ->> 'lane') COLLATE "C"
    LOOP
        PERFORM FROM malote.lane l
         WHERE l.consumer = admission ->> 'consumer' AND l.topic = admission ->> 'topic' AND l.key = admission ->> 'lane' FOR KEY SHARE;
        IF FOUND THEN
            PERFORM malote.enter_lane(admission);
        END IF;
    END LOOP;

    -- see migration 35
    PERFORM malote.end_flows(t.token)
       FROM ROWS FROM (unnest(admissions), json_array_elements_text(tokens)) AS t (a, token) WHERE t.a ? 'flows';

    PERFORM set_config('malote_admission.batch_' || n % 16, string_agg(line, E'\n' ORDER BY n), true)
       FROM unnest(fields) WITH ORDINALITY AS t (line, n) GROUP BY n % 16;
    RETURN set_config('malote_admission.current', json_build_object('batch', cardinality(fields))::text, true) IS NOT NULL;
END
$$;

-- derived_id counts by cause, so the ids are those of single deliveries, in whichever order the positions are used.
CREATE FUNCTION malote.publish_for(
    "position" integer, type text, payload text, key text DEFAULT NULL, topic text DEFAULT NULL, headers json DEFAULT NULL,
    due_at timestamptz DEFAULT NULL, id text DEFAULT NULL
) RETURNS uuid LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    batch constant text := nullif(current_setting('malote_admission.current', true), '');
    size constant integer := (batch::jsonb -> 'batch')::integer;
    event_id uuid;
    ignored text;
BEGIN
    IF size IS NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'publish_for() needs a batch',
            HINT = 'Call begin_batch() first, in the same transaction, or use publish().';
    ELSIF ($1 BETWEEN 1 AND size) IS NOT TRUE THEN
        RAISE invalid_parameter_value USING MESSAGE = format('publish_for(): the position must be between 1 and %s', size);
    END IF;
    ignored := set_config('malote_admission.current',
        split_part(current_setting('malote_admission.batch_' || $1 % 16), E'\n', ($1 + 15) / 16), true);
    event_id := malote.publish_payload(type, payload, key, topic, headers, due_at, id);
    ignored := set_config('malote_admission.current', batch, true);
    RETURN event_id;
END
$$;

-- They run with the caller's privileges.
DO $$
DECLARE
    name text;
BEGIN
    FOREACH name IN ARRAY '{begin_batch, publish_for}'::text[] LOOP
        EXECUTE format('ALTER FUNCTION malote.%1$I OWNER TO %2$s; GRANT EXECUTE ON FUNCTION malote.%1$I TO PUBLIC',
            name, (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.inbox'::regclass));
    END LOOP;
END $$;

-- As in migration 28, except that it refuses a batch, and that an idempotent request (migration 33) is no cause.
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
