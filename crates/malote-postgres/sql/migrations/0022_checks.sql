-- Detects arguments of publish() that are valid, but evidently not what the caller meant. Messages never quote the payload.
-- See docs/decisions/0061-publish-honours-or-refuses.md.

-- Earlier releases accepted these calls, so only strict mode refuses them.
CREATE FUNCTION malote.report_mistake(type text, mistake text, fix text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF malote.is_strict_mode(type) THEN
        RAISE invalid_parameter_value USING MESSAGE = mistake, HINT = fix,
            DETAIL = format('Strict mode refuses this event of type "%s".', type);
    END IF;
    RAISE WARNING USING MESSAGE = mistake, HINT = fix, DETAIL = format('Strict mode would refuse this event of type "%s".', type);
END
$$;

-- Unicode's White_Space in UTF-8, as hexadecimal digits: independent of the database's locale and encoding.
CREATE FUNCTION malote.is_blank(value text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT value COLLATE "C" NOT BETWEEN '!' AND '~'
       AND encode(convert_to(value, 'UTF8'), 'hex') ~ '^(0[9a-d]|20|c285|c2a0|e19a80|e2808[0-9a]|e280a[89f]|e2819f|e38080)*$'
$$;

-- A header's name on the wire, as in malote-core's wire/write.rs.
CREATE FUNCTION malote.attribute_name(header text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$ SELECT lower(regexp_replace(header, '[^a-zA-Z0-9]', '', 'g') COLLATE "C") $$;

CREATE FUNCTION malote.is_binary(content_type text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT content_type ~* 'octet-stream|proto|avro|thrift|msgpack|cbor|bson|zip|zstd|pdf|^(image|audio|video)/'
       AND content_type !~* 'json|xml|^text/'
$$;

-- Names the accidental conversion that has produced a text; NULL if there is none.
CREATE FUNCTION malote.detect_encoding(value text) RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN CASE
        WHEN value ~ E'^\\\\x[0-9a-f]*$' THEN 'bytes written as hexadecimal text'
        WHEN value ~ '^[{]("type": ?"Buffer", ?"data": ?[[]|"data": [[][0-9, ]*], "type": "Buffer"[}]$)' THEN 'the JSON of a Node.js Buffer'
        WHEN value ~ '^(b''.*''|b".*"|(bytearray[(]b|UUID[(])[''"].*[)]|[[]?[{]''[^'']*'': .*[]}]|<.* at 0x[0-9a-fA-F]+>)$' THEN 'a Python repr'
        -- JavaScript, Java, Ruby, Go, .NET and PHP
        WHEN value ~ $r$(?x)^( \[object\ \w+\].* | (\[[BC] | ([a-z]\w*\.)+[A-Z][\w$]*)@[0-9a-f]{5,8} | Optional\[.*\] | \#<[A-Z].*> | map\[.*\]
                              | System\.(Byte\[\]|Collections\..*\]) | Resource\ id\ \#[0-9]+ )$ $r$ THEN 'an object''s default string form'
    END;
END
$$;

-- What is wrong with a key or an id; NULL if nothing is. Unrelated events would share such a value, or related ones would not.
CREATE FUNCTION malote.identifier_fault(value text) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF value = ANY ('{undefined,"null",None,<nil>,NaN,Optional.empty,00000000-0000-0000-0000-000000000000}') THEN
        RETURN 'looks like a missing value';
    -- the usual case
    ELSIF value ~ '^[a-zA-Z0-9_:/-]+$' THEN
        RETURN NULL;
    END IF;
    RETURN CASE
        WHEN malote.is_blank(value) THEN 'is blank'
        WHEN value ~ '^"[^"]*"$' THEN 'looks like a JSON string with its quotes'
        WHEN value ~ '^-?[0-9]([.][0-9]+)?(e[+]|E)[0-9]+$' THEN 'looks like a rounded floating-point number'
        WHEN value = '{}' THEN 'looks like an object''s default string form'
        ELSE 'looks like ' || malote.detect_encoding(value)
    END;
END
$$;

-- As detect_encoding, for a payload that is not JSON. It reads only the two ends of a long one.
CREATE FUNCTION malote.detect_bytes_encoding(payload bytea, content_type text) RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    ends constant text := replace(
        encode(substr(payload, 1, 100) || substr(payload, greatest(101, length(payload) - 29)), 'escape'), E'\\\\', E'\\');
BEGIN
    IF malote.is_binary(content_type)
       AND ends ~ '^([[{]?-?[0-9]{1,3}(, ?-?[0-9]{1,3}){2}[-0-9, ]*[]}]?|[{]"0":[0-9]+,"1":[0-9":,]+[}])$'
    THEN
        RETURN 'bytes written as a list of numbers';
    END IF;
    RETURN malote.detect_encoding(ends);
END
$$;

-- As detect_encoding, for valid JSON.
CREATE FUNCTION malote.detect_json_encoding(payload json) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    content text;
BEGIN
    IF json_typeof(payload) <> 'string' THEN
        RETURN malote.detect_encoding(payload::text);
    END IF;
    content := payload #>> '{}';
    -- Go and Jackson write bytes so
    IF content ~ '^(eyJ|W3s)[a-zA-Z0-9+/]+=*$' THEN
        PERFORM convert_from(decode(content, 'base64'), 'UTF8')::json;
        RETURN 'JSON that was encoded twice, through Base64';
    ELSIF content ~ '^[[:space:]"]*[[{]' THEN
        PERFORM content::json;
        RETURN 'JSON that was encoded twice';
    END IF;
    RETURN malote.detect_encoding(content);
EXCEPTION WHEN data_exception OR statement_too_complex THEN
    RETURN malote.detect_encoding(content);
END
$$;

CREATE FUNCTION malote.check_payload(type text, payload bytea, content_type text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    document json;
    encoding text;
BEGIN
    IF content_type = 'application/json' OR content_type ~* $r$\mjson\M$r$ THEN
        BEGIN
            document := convert_from(payload, 'UTF8')::json;
        EXCEPTION WHEN data_exception THEN
            encoding := malote.detect_bytes_encoding(payload, content_type);
            RAISE invalid_text_representation USING
                MESSAGE = concat('the payload is not valid ', content_type, ': it looks like ' || encoding),
                HINT = 'Serialize JSON to a string. For another format, set the header "datacontenttype", and cast bytes to bytea.';
        END;
        -- the usual case; jsonb puts a Buffer's type last
        IF json_typeof(document) <> 'string'
           AND position('"Buffer"' IN substr(payload, 1, 20) || substr(payload, length(payload) - 9)) = 0
        THEN
            RETURN;
        END IF;
        encoding := malote.detect_json_encoding(document);
    ELSE
        encoding := malote.detect_bytes_encoding(payload, content_type);
    END IF;
    IF encoding IS NOT NULL THEN
        PERFORM malote.report_mistake(type, 'the payload looks like ' || encoding, CASE WHEN document IS NULL
            THEN 'Pass the bytes themselves, and cast the parameter to bytea.'
            ELSE 'Serialize the value once, and pass it as text: some drivers serialize a json or jsonb parameter again.' END);
    END IF;
END
$$;

-- A shortcut for the usual headers, which need no check_header. `value` is JSON.
CREATE FUNCTION malote.is_plain_header(name text, attribute text, value text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT name = attribute AND value ~ '^"[a-z0-9_:/-]+"$' AND CASE WHEN name = 'traceparent'
        THEN value LIKE '"00-________________________________-________________-0_"'
        ELSE octet_length(value) < 36 AND value <> ALL (ARRAY['"undefined"', '"null"']) AND name NOT LIKE 'data%'
             AND name <> ALL ('{"",sequence,specversion,type,partitionkey,malotegivenid,tracestate}') END
$$;

-- Reports a header that would not reach a consumer as it was given. The rules mirror rows/outbox.rs and wire/ in malote-core,
-- and the sidecar's request.
CREATE FUNCTION malote.check_header(type text, key text, headers json, name text, value json) RETURNS void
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
CREATE FUNCTION malote.check_time(value text) RETURNS void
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

-- For databases whose default privileges revoke EXECUTE.
GRANT EXECUTE ON FUNCTION malote.report_mistake, malote.is_blank, malote.attribute_name, malote.detect_encoding,
    malote.identifier_fault, malote.detect_bytes_encoding, malote.detect_json_encoding, malote.check_payload, malote.check_header,
    malote.check_time, malote.is_binary, malote.is_plain_header TO PUBLIC;
