-- Idempotent HTTP requests in the caller's transaction. The rows and responses are those of crates/malote/src/edge, whose files
-- the comments name.

-- It shares the inbox's function, which check_handover.sql knows to be harmless.
CREATE CONSTRAINT TRIGGER require_transaction AFTER INSERT OR UPDATE OF lease_until ON malote.idempotency DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW WHEN (current_setting('malote_admission.awaits', true) = 'finish_request') EXECUTE FUNCTION malote.require_transaction();

CREATE FUNCTION malote.http_response(status integer, headers jsonb, body bytea) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT json_build_object('status', status, 'headers', headers, 'body', replace(encode(body, 'base64'), E'\n', ''))
$$;

CREATE FUNCTION malote.http_problem(status integer, kind text, title text, detail text, headers jsonb DEFAULT '[]') RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT malote.http_response(status, '[["content-type", "application/problem+json"]]' || headers, convert_to(row_to_json(p)::text, 'UTF8'))
      FROM (SELECT 'urn:malote:problem:' || kind AS type, title, status, detail) AS p
$$;

-- key.rs
CREATE FUNCTION malote.parse_request_key(header text, OUT key text, OUT fault text)
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    rest text;
BEGIN
    key := btrim(header, E' \t');
    IF key ~ E'[^\t -~]' THEN
        fault := 'The idempotency key holds characters other than printable ASCII. Use letters, digits and - _ . only.';
    ELSIF starts_with(key, '"') THEN
        rest := regexp_replace(key, $r$^"(?:[^"\\\t]|\\["\\])*$r$, '');
        IF starts_with(rest, E'\t') THEN
            fault := 'The idempotency key holds a control character. Leave it out.';
        ELSIF rest <> '"' THEN
            fault := 'The quotes around the idempotency key do not match. Write "key", or key without quotes.';
        END IF;
        key := regexp_replace(left(substr(key, 2), -1), $r$\\(.)$r$, $r$\1$r$, 'g');
    ELSIF key ~ E'[\t ",]' THEN
        fault := 'The idempotency key holds a space, a comma or a quote. Leave it out, or put the whole key in double quotes.';
    END IF;
    fault := coalesce(fault, CASE
        WHEN btrim(key) = '' THEN 'The idempotency key is empty. Send a value of your own, such as a new UUID.'
        WHEN length(key) > 255 THEN 'The idempotency key is longer than 255 bytes. Send a shorter one, such as a new UUID.'
    END);
END
$$;

-- A field of `digest` in fingerprint.rs.
CREATE FUNCTION malote.length_prefixed(value text) RETURNS bytea
LANGUAGE sql STABLE AS $$ SELECT int8send(length(convert_to(value, 'UTF8'))) || convert_to(value, 'UTF8') $$;

-- `storable` in fingerprint.rs. The pattern finds control characters, whatever the database's locale and encoding.
CREATE FUNCTION malote.storable_name(value text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN length(convert_to(value, 'UTF8')) > 255 OR starts_with(value, 'sha256:')
                     OR encode(convert_to(value, 'UTF8'), 'hex') ~ '^(?:..)*(?:[01]|7f|c2[89])'
                THEN 'sha256:' || encode(sha256(malote.length_prefixed(value)), 'hex') ELSE value END
$$;

-- The response to a request whose key is taken: execution.rs.
CREATE FUNCTION malote.request_conflict(is_same boolean, remaining interval) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN is_same THEN malote.http_problem(409, 'request-running', 'Request still running',
        'The first request with this key is still running, or the process that ran it has died. Send the request again '
        'for its answer: after the time in Retry-After at the latest, it runs or has run.',
        jsonb_build_array(ARRAY['retry-after', greatest(1, ceil(extract(epoch FROM remaining)))::text]))
    ELSE malote.http_problem(422, 'key-reused', 'Idempotency key reused',
        'This key was used for another request: other data, or the same data written differently. Repeat a request '
        'byte for byte, and use a new key for a new one.')
    END
$$;

-- The response that follows from a request's row. NULL if there is none, or only the expired claim of a process in Rust.
CREATE FUNCTION malote.look_up_request(request bytea, fingerprint bytea) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    stored record;
BEGIN
    SELECT r.fingerprint = $2 AS is_same, r.status, r.headers, r.body, r.lease_until - malote.clock() AS remaining
      INTO stored FROM malote.idempotency r WHERE r.request = $1;
    IF stored.is_same AND stored.status IS NOT NULL THEN
        RETURN malote.http_response(stored.status, stored.headers::jsonb || '[["idempotency-replayed", "true"]]', stored.body);
    ELSIF NOT stored.is_same OR stored.remaining > '0' THEN
        RETURN malote.request_conflict(stored.is_same, stored.remaining);
    END IF;
    RETURN NULL;
END
$$;

-- Returns NULL, or the response if another transaction has the key. That one's row is invisible, and an INSERT would wait for
-- it. So one advisory lock excludes other requests, and a second one shows them the fingerprint.
CREATE FUNCTION malote.lock_request(request bytea, fingerprint bytea) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    name constant text := 'malote request malote. ' || encode(request, 'hex');
    content constant integer := hashtext(encode(fingerprint, 'hex'));
BEGIN
    IF pg_try_advisory_xact_lock(hashtextextended(name, 0)) THEN
        PERFORM pg_try_advisory_xact_lock_shared(hashtext(name), content);
        RETURN NULL;
    END IF;
    PERFORM FROM pg_locks l JOIN pg_database d ON d.oid = l.database
      WHERE l.locktype = 'advisory' AND l.objsubid = 2 AND l.classid = hashtext(name)::oid AND l.objid <> content::oid
        AND d.datname = current_database();
    RETURN coalesce(malote.look_up_request(request, fingerprint), malote.request_conflict(NOT FOUND, '1 second'));
END
$$;

CREATE FUNCTION malote.begin_request(service text, key text, method text, target text, body bytea, caller text DEFAULT NULL)
RETURNS json LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    parsed record;
    route text;
    request_hash bytea;
    content_hash bytea;
    response json;
    ignored text;
BEGIN
    IF (service <> '' AND method <> '' AND target <> '') IS NOT TRUE THEN
        RAISE invalid_parameter_value USING MESSAGE = 'begin_request() needs a service, a method and a target';
    ELSIF key IS NULL THEN
        RETURN malote.http_problem(400, 'key-missing', 'Idempotency key missing',
            'This request needs a key, so that it takes effect once however often it is sent: add the header '
            'Idempotency-Key with a value of your own, such as a new UUID, and repeat it with every retry.');
    END IF;
    parsed := malote.parse_request_key(key);
    IF parsed.fault IS NOT NULL THEN
        RETURN malote.http_problem(400, 'key-malformed', 'Idempotency key malformed', parsed.fault);
    END IF;
    body := coalesce(body, '');
    caller := malote.storable_name(coalesce(caller, 'anonymous'));
    route := malote.storable_name(method || ' ' || split_part(target, '?', 1));
    request_hash := sha256(malote.length_prefixed(caller) || malote.length_prefixed(route) || malote.length_prefixed(parsed.key));
    content_hash := sha256(malote.length_prefixed(method) || malote.length_prefixed(target) || int8send(length(body)) || body);

    ignored := malote.guard_commit('finish_request');
    -- a replay takes no lock
    response := coalesce(malote.look_up_request(request_hash, content_hash), malote.lock_request(request_hash, content_hash));
    IF response IS NULL THEN
        INSERT INTO malote.idempotency AS held (request, caller, scope, key, fingerprint, owner, lease_until)
        VALUES (request_hash, caller, route, parsed.key, content_hash, gen_random_uuid(), malote.clock())
        ON CONFLICT (request) DO UPDATE SET owner = excluded.owner, lease_until = excluded.lease_until
         WHERE held.status IS NULL AND held.fingerprint = excluded.fingerprint AND held.lease_until <= excluded.lease_until;
        IF NOT FOUND THEN
            response := coalesce(malote.look_up_request(request_hash, content_hash), malote.request_conflict(true, '1 second'));
        END IF;
    END IF;
    IF response IS NOT NULL THEN
        ignored := malote.clear_admission();
        RETURN response;
    END IF;

    -- an application that freezes must not hold the key for ever; this is the edge's default lease
    IF current_setting('idle_in_transaction_session_timeout') = '0' THEN
        ignored := set_config('idle_in_transaction_session_timeout', '30s', true);
    END IF;
    ignored := set_config('malote_admission.current',
        json_build_object('http_request', encode(request_hash, 'hex'), 'headers', json_build_object('source', service))::text, true);
    RETURN NULL;
END
$$;

-- Returns whether the response is stored: `is_final` in execution.rs, and stored_response.rs.
CREATE FUNCTION malote.finish_request(status integer, headers json, body bytea) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    request_hash constant bytea := decode(nullif(current_setting('malote_admission.current', true), '')::json ->> 'http_request', 'hex');
    pairs constant jsonb := coalesce(nullif(headers::jsonb, 'null'), '[]');
    is_stored constant boolean := status < 500 AND status NOT IN (401, 405, 408, 425, 429);
BEGIN
    IF (status BETWEEN 200 AND 999) IS NOT TRUE THEN
        RAISE invalid_parameter_value USING MESSAGE = 'finish_request(): the status must be between 200 and 999';
    ELSIF jsonb_typeof(pairs) <> 'array'
          OR pairs @? 'strict $[*] ? (@.type() != "array" || @.size() != 2 || @[*].type() != "string")'
    THEN
        RAISE invalid_parameter_value USING MESSAGE = 'finish_request(): the headers are not an array of pairs of strings',
            HINT = 'For example: [["content-type", "application/json"]].';
    ELSIF NOT is_stored THEN
        DELETE FROM malote.idempotency r WHERE r.request = request_hash;
    ELSIF length(body) > 1048576 THEN
        RAISE program_limit_exceeded USING MESSAGE = format('finish_request(): the body has %s bytes; the limit is 1048576', length(body));
    ELSE
        UPDATE malote.idempotency r
           SET status = $1, body = coalesce($3, ''), done_at = malote.clock(), headers = (
               SELECT coalesce(json_agg(ARRAY[name, pair ->> 1] ORDER BY n), '[]')
                 FROM jsonb_array_elements(pairs) WITH ORDINALITY AS h (pair, n), lower((pair ->> 0) COLLATE "C") AS name
                WHERE name <> ALL ('{connection,content-length,date,keep-alive,set-cookie,trailer,transfer-encoding,upgrade}')
                  AND name <> 'idempotency-replayed' AND pair ->> 1 !~ E'[^\t -~]')
         WHERE r.request = request_hash;
    END IF;
    IF NOT FOUND THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'finish_request(): no request is running in this transaction',
            HINT = 'A handler must not commit or roll back. Stop if begin_request() returns a response.';
    END IF;
    PERFORM malote.clear_admission();
    RETURN is_stored;
END
$$;

-- They run with the caller's privileges.
DO $$
DECLARE
    name text;
BEGIN
    FOREACH name IN ARRAY '{http_response, http_problem, parse_request_key, length_prefixed, storable_name, request_conflict,
                            look_up_request, lock_request, begin_request, finish_request}'::text[] LOOP
        EXECUTE format('ALTER FUNCTION malote.%1$I OWNER TO %2$s; GRANT EXECUTE ON FUNCTION malote.%1$I TO PUBLIC',
            name, (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.idempotency'::regclass));
    END LOOP;
END $$;
