-- Detects headers that are valid, but evidently not what the caller meant.

-- A shortcut for the usual headers, which need no check_header. `value` is JSON.
CREATE OR REPLACE FUNCTION malote.is_plain_header(name text, attribute text, value text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT name = attribute AND value ~ '^"[a-z0-9_:/-]+"$' AND CASE WHEN name = 'traceparent'
        THEN value LIKE '"00-________________________________-________________-0_"'
        ELSE octet_length(value) < 36 AND value <> ALL (ARRAY['"undefined"', '"null"']) AND name NOT LIKE 'data%'
             AND name <> ALL ('{"",sequence,specversion,type,partitionkey,malotegivenid,tracestate}') END
$$;

-- Reports a header that would not reach a consumer as it was given. The rules mirror rows/outbox.rs and wire/ in malote-core,
-- and the sidecar's request.
CREATE OR REPLACE FUNCTION malote.check_header(type text, key text, headers json, name text, value json) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    attribute constant text := malote.attribute_name(name);
    content constant text := value #>> '{}';
    -- what is wrong, and the fix
    fault text[];
BEGIN
    IF attribute = ANY ('{id,source,time,datacontenttype}') AND name <> attribute THEN
        fault := ARRAY['is not delivered', format('Name it "%s".', attribute)];
    ELSIF attribute = ANY ('{ceid,cesource,cetime,cecorrelationid,cecausationid,cetraceparent}') AND name ~* '^ce[-_]' THEN
        fault := ARRAY[format('is delivered as "%s"', attribute), format('Name it "%s".', substr(attribute, 3))];
    ELSIF attribute = ANY ('{"",data,sequence,specversion,type,partitionkey,malotegivenid}') THEN
        IF content IS DISTINCT FROM (CASE attribute WHEN 'specversion' THEN '1.0' WHEN 'type' THEN type WHEN 'partitionkey' THEN key END) THEN
            fault := ARRAY['is not delivered', CASE attribute
                WHEN '' THEN 'A name needs one of the characters a-z A-Z 0-9.'
                WHEN 'partitionkey' THEN 'Pass it as the argument "key".'
                ELSE 'The name is reserved; choose another.' END];
        END IF;
    ELSIF attribute = 'traceparent' THEN
        IF content !~ '^([0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}(-[!-~]*)?)?$' OR length(content) > 4096 THEN
            fault := ARRAY['is not a W3C trace context', 'Pass a string of the form 00-TRACEID-SPANID-FLAGS.'];
        END IF;
    ELSIF attribute = 'tracestate' THEN
        IF content <> '' AND (name <> attribute OR coalesce(headers ->> 'traceparent', '') = ''
                              OR content ~ E'[^\t -~]' OR length(content) > 4096)
        THEN
            fault := ARRAY['is not delivered with the trace',
                           'Pass "traceparent" and "tracestate" in lower case, with at most 4096 printable ASCII characters.'];
        END IF;
    ELSIF content = '' THEN
        fault := ARRAY['is empty', 'A sidecar omits empty attributes. Pass null, or omit the header.'];
    ELSIF json_typeof(value) <> 'string' THEN
        IF attribute = ANY ('{source,datacontenttype,correlationid,causationid}') AND json_typeof(value) <> 'number' THEN
            fault := ARRAY['is a JSON ' || json_typeof(value), 'Pass a string.'];
        ELSIF attribute <> 'time' AND EXISTS (
            -- the relay reads a number as a 64-bit integer, or else as a double
            SELECT FROM jsonb_path_query(value::jsonb, 'strict $.** ? (@.type() == "number")') AS j, CAST(j AS numeric) AS n
             WHERE CASE WHEN scale(n) = 0 THEN n NOT BETWEEN -9223372036854775808 AND 18446744073709551615
                        ELSE scale(n) > 300 OR n::float8::text::numeric <> n END)
        THEN
            fault := ARRAY['holds a number that is rounded in delivery', 'Pass a string.'];
        ELSE
            fault := ARRAY['looks like ' || malote.detect_encoding(content), 'Pass a string.'];
        END IF;
    ELSIF attribute = 'correlationid' AND octet_length(convert_to(content, 'UTF8')) > 4096 THEN
        fault := ARRAY['is not delivered', 'The limit is 4096 bytes.'];
    ELSIF attribute = ANY ('{source,correlationid,causationid}') THEN
        fault := ARRAY[malote.identifier_fault(content), 'Pass the value as a plain string, or null for the default.'];
    ELSIF attribute = 'datacontenttype' AND content ~* '^[[:space:]"]*application/cloudevents' THEN
        fault := ARRAY['makes consumers ignore the type, the id and the other headers',
                       'Pass the CloudEvent''s data as the payload, and its attributes as headers.'];
    ELSE
        fault := ARRAY['looks like ' || malote.detect_encoding(content), 'Pass the value as a plain string.'];
    END IF;
    IF fault[1] IS NOT NULL THEN
        PERFORM malote.report_mistake(type, format('header "%s" %s', name, fault[1]), fault[2]);
    END IF;
END
$$;

-- Raises an error for what malote-core's wire/time.rs cannot read.
CREATE OR REPLACE FUNCTION malote.check_time(value text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    bare constant text := btrim(value, E'" \t\r\n');
BEGIN
    IF bare ~ ('^[0-9]{4}-[0-9]{2}-[0-9]{2}[T ]([01][0-9]|2[0-3]):[0-5][0-9](:([0-5][0-9]|60)([.][0-9]+)?)?'
               '( ?([Zz]|[+-]([01][0-9]|2[0-3])(:?[0-5][0-9])?( UTC)?|GMT|UTC))?([[].*)?$')
       OR bare ~* '^[0-9]{4}-[0-9]{2}-[0-9]{2}t([01][0-9]|2[0-3])(:[0-5][0-9]){2}([.][0-9]+)?(z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$'
    THEN
        -- fails if the day does not exist
        PERFORM left(bare, 10)::date;
    ELSIF bare !~ '^-?[0-9]{1,15}([.][0-9]+)?$' THEN
        RAISE invalid_datetime_format USING MESSAGE = format('header "time" is not a timestamp: "%s"', value),
            HINT = 'Use RFC 3339, such as 2026-05-04T10:11:12Z, or omit the header.';
    END IF;
END
$$;

-- Raises an error for what malote-core's wire/record_headers.rs refuses.
CREATE OR REPLACE FUNCTION malote.check_record_headers(headers json) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    header record;
BEGIN
    IF json_typeof(headers) <> 'object' THEN
        RAISE invalid_parameter_value USING MESSAGE = format('the record headers are a JSON %s, not an object', json_typeof(headers)),
            HINT = 'If they are a string, they may have been encoded twice.';
    END IF;
    FOR header IN SELECT h.key AS name, json_typeof(h.value) AS kind FROM json_each(headers) h WHERE json_typeof(h.value) <> 'null' LOOP
        IF lower(header.name COLLATE "C") ~ '^(ce[-_]|malote-)|^(content-type|traceparent|tracestate|)$' THEN
            RAISE invalid_parameter_value USING MESSAGE = format('the name "%s" of a record header is reserved', header.name),
                HINT = 'Pass CloudEvents attributes, the content type and the trace as headers, or choose another name.';
        ELSIF header.kind <> 'string' THEN
            RAISE invalid_parameter_value USING MESSAGE = format('record header "%s" is a JSON %s', header.name, header.kind),
                HINT = 'Pass a string.';
        END IF;
    END LOOP;
END
$$;
