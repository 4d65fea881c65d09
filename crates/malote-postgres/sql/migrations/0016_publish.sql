-- malote.publish() accepts the types that drivers send, validates the event as the relay would, and treats it like an event
-- from Rust: it gets a correlation id, and begins and ends flows.
--
--   publish        the overloads; each converts its arguments for publish_bytes
--   publish_bytes  validates, and adds the correlation id, or the attributes of the transaction's admission (migration 17)
--   derived_id     makes the id of an event that an admitted one causes
--   append_event   writes a valid event. The statements of OutboxSql call it, so its signature must not change
--   track_flows    applies the rules of must_lead_to, which services store in `setting`
--
-- Error messages never quote the payload.

-- SECURITY DEFINER, so that a writer needs no privileges beyond the outbox. It acts only on the row that the calling
-- transaction has just inserted.
--
-- A rule is named flow:["SERVICE","FIRST TYPE",["END TYPE",…]], and its value is the time limit in microseconds.
CREATE FUNCTION malote.track_flows(event_type text) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    rule record;
    event record;
    last_seq bigint;
BEGIN
    FOR rule IN
        SELECT r ->> 0 AS consumer, r ->> 1 AS begins, r -> 2 ? event_type AS ends, s.value AS within
          FROM malote.setting s,
               LATERAL (SELECT CASE WHEN starts_with(s.name, 'flow:') THEN substr(s.name, 6)::jsonb END) AS parsed (r)
         WHERE r ->> 1 = event_type OR r -> 2 ? event_type
         ORDER BY s.name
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

-- It belongs to the owner of the tables, even if a superuser migrates.
DO $$ BEGIN
    EXECUTE format('ALTER FUNCTION malote.track_flows(text) OWNER TO %s',
        (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.outbox'::regclass));
END $$;

CREATE FUNCTION malote.append_event(id uuid, type text, topic text, key text, headers json, payload bytea) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO malote.outbox (id, type, topic, key, headers, payload) VALUES ($1, $2, $3, $4, $5, $6);
    PERFORM malote.track_flows($2);
    RETURN $1;
END
$$;

-- As in malote_core's derived_id.rs, the id follows from the cause, the subject (topic, type and key), and the number of
-- events with that subject so far. The counts are spread over 256 settings, so that each stays short.
CREATE FUNCTION malote.derived_id(admission jsonb, subject text) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    hash constant text := left(encode(sha256(convert_to((admission ->> 'id_seed') || subject, 'UTF8')), 'hex'), 32);
    setting constant text := 'malote_admission.ids_' || left(hash, 2);
    counts constant jsonb := coalesce(nullif(current_setting(setting, true), ''), '{}');
    number constant integer := coalesce((counts ->> hash)::integer, 0) + 1;
    random constant text := encode(sha256(convert_to(hash || number, 'UTF8')), 'hex');
BEGIN
    PERFORM set_config(setting, (counts || jsonb_build_object(hash, number))::text, true);
    RETURN lpad(to_hex((admission ->> 'id_millis')::bigint), 12, '0') || '7' || left(random, 3) || '8' || right(random, 15);
END
$$;

-- The checks mirror Envelope::check and the reading of the headers in malote-core.
CREATE FUNCTION malote.publish_bytes(type text, payload bytea, key text, topic text, headers json, due_at timestamptz DEFAULT NULL)
RETURNS uuid LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- Unicode's White_Space in UTF-8, as hexadecimal digits: independent of the database's locale and encoding
    blank constant text := '^(0[9a-d]|20|c285|c2a0|e19a80|e2808[0-9a]|e280a[89f]|e2819f|e38080)*$';
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    id uuid := gen_random_uuid();
    inherited text;
    header record;
    time_text text;
    content_type text := 'application/json';
    source text := current_database();
    is_correlated boolean := false;
    size bigint;
BEGIN
    IF coalesce(encode(convert_to(type, 'UTF8'), 'hex'), '') ~ blank THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the event type is NULL or blank';
    END IF;
    IF coalesce(topic, type) !~ '^[a-zA-Z0-9._-]{1,249}$' OR coalesce(topic, type) IN ('.', '..') THEN
        RAISE invalid_parameter_value USING MESSAGE = format('invalid topic name "%s"', coalesce(topic, type)),
            HINT = 'Use 1 to 249 of the characters a-z A-Z 0-9 . _ - The topic defaults to the event type.';
    END IF;
    IF payload IS NULL THEN
        RAISE not_null_violation USING MESSAGE = 'the payload is NULL', HINT = 'Pass ''{}'' for an event without data.';
    END IF;
    IF encode(convert_to(key, 'UTF8'), 'hex') ~ blank THEN
        key := NULL;
    END IF;
    IF headers IS NULL OR json_typeof(headers) = 'null' THEN
        headers := '{}';
    ELSIF json_typeof(headers) <> 'object' THEN
        RAISE invalid_parameter_value USING MESSAGE = format('the headers are a JSON %s, not an object', json_typeof(headers)),
            HINT = 'If they are a string, they may have been encoded twice.';
    END IF;
    IF admission IS NOT NULL THEN
        id := malote.derived_id(admission, json_build_array(coalesce(topic, type), type, key)::text);
        SELECT string_agg(format('%s:%s', to_json(a.key), a.value), ',') INTO inherited FROM jsonb_each(admission -> 'headers') a
         WHERE NOT EXISTS (SELECT FROM json_each(headers) h WHERE json_typeof(h.value) <> 'null'
                              AND lower(regexp_replace(h.key, '[^a-zA-Z0-9]', '', 'g') COLLATE "C") = a.key);
        -- last, where they also replace a header that is null
        IF inherited IS NOT NULL THEN
            headers := concat(regexp_replace(headers::text, '[}]\s*$', ''), CASE WHEN headers::text ~ '"' THEN ',' END, inherited, '}');
        END IF;
    END IF;

    size := 512 + octet_length(convert_to(type, 'UTF8')) + octet_length(payload)
            + 2 * octet_length(convert_to(coalesce(key, id::text), 'UTF8'));
    FOR header IN
        SELECT h.key AS name, h.value, h.value #>> '{}' AS text FROM json_each(headers) h WHERE json_typeof(h.value) <> 'null'
    LOOP
        IF json_typeof(header.value) <> 'string' AND (header.value::jsonb @? 'strict $.**{100}'
            OR header.value::jsonb @? 'strict $.** ? (@.type() == "number" && @.abs() > 1e308)')
        THEN
            RAISE invalid_parameter_value USING HINT = 'Pass it as a string.',
                MESSAGE = format('header "%s" is nested too deeply or holds a number out of range', header.name);
        END IF;
        CASE header.name
        WHEN 'source' THEN
            source := CASE WHEN encode(convert_to(header.text, 'UTF8'), 'hex') ~ blank THEN current_database() ELSE header.text END;
        WHEN 'datacontenttype' THEN
            content_type := header.text;
        WHEN 'time' THEN
            time_text := btrim(header.text, E'" \t\r\n');
            IF time_text ~ ('^[0-9]{4}-[0-9]{2}-[0-9]{2}[T ]([01][0-9]|2[0-3]):[0-5][0-9](:([0-5][0-9]|60)([.][0-9]+)?)?'
                            '( ?([Zz]|[+-]([01][0-9]|2[0-3])(:?[0-5][0-9])?( UTC)?|GMT|UTC))?([[].*)?$')
               OR time_text ~* '^[0-9]{4}-[0-9]{2}-[0-9]{2}t([01][0-9]|2[0-3])(:[0-5][0-9]){2}([.][0-9]+)?(z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$'
            THEN
                -- fails if the day does not exist
                PERFORM left(time_text, 10)::date;
            ELSIF time_text !~ '^-?[0-9]{1,15}([.][0-9]+)?$' THEN
                RAISE invalid_datetime_format USING MESSAGE = format('header "time" is not a timestamp: "%s"', header.text),
                    HINT = 'Use RFC 3339, such as 2026-05-04T10:11:12Z, or omit the header.';
            END IF;
        WHEN 'correlationid' THEN
            size := size + octet_length(convert_to(header.text, 'UTF8'));
        WHEN 'traceparent', 'tracestate' THEN
            size := size + 2 * octet_length(convert_to(header.text, 'UTF8'));
        ELSE
            size := size + octet_length(convert_to(header.name || header.text, 'UTF8')) + 4;
        END CASE;
        -- Correlation-Id is sent as ce_correlationid, too
        is_correlated := is_correlated OR lower(regexp_replace(header.name, '[^a-zA-Z0-9]', '', 'g') COLLATE "C") = 'correlationid';
    END LOOP;
    IF NOT is_correlated THEN
        -- as text, which keeps the order and spelling of the other headers
        headers := regexp_replace(headers::text, '[{]',
            format('{"correlationid":"%s"%s', id, CASE WHEN headers::text ~ '"' THEN ',' END));
        size := size + 36;
    END IF;
    size := size + octet_length(convert_to(source, 'UTF8'));
    IF size > 1000000 THEN
        RAISE program_limit_exceeded USING MESSAGE = format('the event takes %s bytes; the limit is 1000000', size),
            HINT = 'Store the data elsewhere and publish a reference.';
    END IF;

    IF content_type ~* '\mjson\M' THEN
        BEGIN
            PERFORM convert_from(payload, 'UTF8')::json;
        EXCEPTION WHEN data_exception THEN
            RAISE invalid_text_representation USING MESSAGE = format('the payload is not valid %s', content_type),
                HINT = 'For another format, set the header "datacontenttype", such as application/octet-stream.';
        END;
    END IF;
    IF due_at IS NULL THEN
        RETURN malote.append_event(id, type, topic, key, headers, payload);
    ELSIF NOT isfinite(due_at) THEN
        RAISE invalid_parameter_value USING MESSAGE = 'due_at is infinite';
    END IF;
    INSERT INTO malote.scheduled (id, due_at, type, topic, key, headers, payload)
    VALUES (id, due_at, type, coalesce(topic, type), coalesce(key, id::text), headers, payload);
    RETURN id;
END
$$;

-- For databases whose default privileges revoke EXECUTE. A caller still needs INSERT on the outbox.
GRANT EXECUTE ON FUNCTION malote.track_flows, malote.append_event, malote.derived_id, malote.publish_bytes TO PUBLIC;

-- One overload for each combination of payload, key and headers. No call is ambiguous, because:
--
--   * an untyped payload or key resolves to text, which PostgreSQL prefers;
--   * only a text key has a default;
--   * the overloads for jsonb headers take the type as varchar, so untyped or omitted headers resolve to json.
--
-- There is no overload for text headers: untyped parameters would resolve to it, and break clients that bind a JSON value.
-- Those that schedule have due_at fourth and the headers fifth, where an untyped argument never prefers them.
-- The three earlier overloads are replaced in place, and keep their privileges.
DO $do$
DECLARE
    o record;
    signature text;
    is_new boolean;
BEGIN
    FOR o IN
        SELECT * FROM unnest('{text,json,jsonb,bytea}'::text[]) AS payload, unnest('{text,uuid,numeric}'::text[]) AS key,
                      (VALUES ('text', 'json'), ('varchar', 'jsonb')) AS h (type, headers)
    LOOP
        signature := format('malote.publish(%s, %s, %s, text, %s)', o.type, o.payload, o.key, o.headers);
        is_new := to_regprocedure(signature) IS NULL;
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.publish(
                type %s, payload %s, key %s %s, topic text DEFAULT NULL, headers %s DEFAULT '{}'
            ) RETURNS uuid LANGUAGE sql VOLATILE AS 'SELECT malote.publish_bytes($1, %s, $3::text, $4, $5::json)'$f$,
            o.type, o.payload, o.key, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END, o.headers,
            CASE o.payload WHEN 'bytea' THEN '$2' ELSE $f$convert_to($2::text, ''UTF8'')$f$ END);
        IF is_new THEN
            EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO PUBLIC', signature);
        END IF;
        EXECUTE format(
            $f$CREATE FUNCTION malote.publish(
                type %s, payload %s, key %s, due_at timestamptz, headers %s DEFAULT '{}', topic text DEFAULT NULL
            ) RETURNS uuid LANGUAGE sql VOLATILE AS 'SELECT malote.publish_bytes($1, %s, $3::text, $6, $5::json, $4)'$f$,
            o.type, o.payload, o.key, o.headers,
            CASE o.payload WHEN 'bytea' THEN '$2' ELSE $f$convert_to($2::text, ''UTF8'')$f$ END);
        EXECUTE format('GRANT EXECUTE ON FUNCTION malote.publish(%s, %s, %s, timestamptz, %s, text) TO PUBLIC',
            o.type, o.payload, o.key, o.headers);
    END LOOP;
END
$do$;
