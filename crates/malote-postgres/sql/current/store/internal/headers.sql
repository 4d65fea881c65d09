-- The headers of a published event.

-- A header's name on the wire, as in malote-core's wire/write.rs.
CREATE OR REPLACE FUNCTION malote.attribute_name(header text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$ SELECT lower(regexp_replace(header, '[^a-zA-Z0-9]', '', 'g') COLLATE "C") $$;

-- As text, which keeps the order and spelling of the other headers.
CREATE OR REPLACE FUNCTION malote.prepend_header(headers json, name text, value text) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT concat('{"', name, '":', to_json(value), CASE WHEN strpos(headers::text, '"') > 0 THEN ',' END,
                  substr(headers::text, strpos(headers::text, '{') + 1))::json
$$;

-- Turns the argument `id` into the header.
CREATE OR REPLACE FUNCTION malote.add_id_header(headers json, id text) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    fault constant text := malote.identifier_fault(id);
BEGIN
    IF fault IS NOT NULL THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the id ' || fault, HINT = 'Pass it as a plain string, or NULL for a generated id.';
    ELSIF EXISTS (SELECT FROM json_each_text(headers) h WHERE lower(h.key COLLATE "C") = 'id' AND h.value <> id) THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the id differs from the header "id"', HINT = 'Pass only one of them.';
    END IF;
    RETURN malote.prepend_header(headers, 'id', id);
END
$$;

-- Turns the argument `record_headers` into the attribute that carries them; see malote-core's wire/record_headers.rs.
CREATE OR REPLACE FUNCTION malote.add_record_headers(headers json, record_headers json) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- publish_event would drop it
    IF json_typeof(record_headers) = 'string' THEN
        PERFORM malote.check_record_headers(record_headers);
    END IF;
    RETURN CASE
        -- publish_event refuses headers that are no object
        WHEN record_headers IS NULL OR json_typeof(headers) NOT IN ('object', 'null') THEN headers
        ELSE concat(CASE WHEN strpos(headers::text, '"') > 0 THEN left(rtrim(headers::text, E' \t\r\n'), -1) || ',' ELSE '{' END,
                    '"maloterecordheaders":', record_headers, '}')::json END;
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

-- Checks the headers, and returns what publish_event needs of them. `size` is their part of Envelope::size, without the source.
CREATE OR REPLACE FUNCTION malote.read_headers(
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
        ELSIF header.name = 'maloterecordheaders' THEN
            ignored := malote.check_record_headers(header.value);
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
