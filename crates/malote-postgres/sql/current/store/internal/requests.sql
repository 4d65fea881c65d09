-- Parts of begin_request(). The comments name files in crates/malote/src/edge.

CREATE OR REPLACE FUNCTION malote.http_response(status integer, headers jsonb, body bytea) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT json_build_object('status', status, 'headers', headers, 'body', replace(encode(body, 'base64'), E'\n', ''))
$$;

CREATE OR REPLACE FUNCTION malote.http_problem(status integer, kind text, title text, detail text, headers jsonb DEFAULT '[]') RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT malote.http_response(status, '[["content-type", "application/problem+json"]]' || headers, convert_to(row_to_json(p)::text, 'UTF8'))
      FROM (SELECT 'urn:malote:problem:' || kind AS type, title, status, detail) AS p
$$;

-- key.rs
CREATE OR REPLACE FUNCTION malote.parse_request_key(header text, OUT key text, OUT fault text)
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
CREATE OR REPLACE FUNCTION malote.length_prefixed(value text) RETURNS bytea
LANGUAGE sql STABLE AS $$ SELECT int8send(length(convert_to(value, 'UTF8'))) || convert_to(value, 'UTF8') $$;

-- `storable` in fingerprint.rs. The pattern finds control characters, whatever the database's locale and encoding.
CREATE OR REPLACE FUNCTION malote.storable_name(value text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN length(convert_to(value, 'UTF8')) > 255 OR starts_with(value, 'sha256:')
                     OR encode(convert_to(value, 'UTF8'), 'hex') ~ '^(?:..)*(?:[01]|7f|c2[89])'
                THEN 'sha256:' || encode(sha256(malote.length_prefixed(value)), 'hex') ELSE value END
$$;

-- The response to a request whose key is taken: execution.rs.
CREATE OR REPLACE FUNCTION malote.request_conflict(is_same boolean, remaining interval) RETURNS json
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
CREATE OR REPLACE FUNCTION malote.look_up_request(request bytea, fingerprint bytea) RETURNS json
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
CREATE OR REPLACE FUNCTION malote.lock_request(request bytea, fingerprint bytea) RETURNS json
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
