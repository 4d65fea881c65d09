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

-- The name that a service had before any rename.
CREATE OR REPLACE FUNCTION malote.original_name(service text) RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN coalesce((SELECT latest.original FROM malote.consumer_name n
                       JOIN malote.consumer_name latest ON latest.consumer = coalesce(n.successor, n.consumer)
                      WHERE n.consumer = service), service);
END
$$;

-- A multipart body without its boundary, which clients draw anew for each attempt (RFC 2046). NULL for any other body.
CREATE OR REPLACE FUNCTION malote.form_content(body bytea) RETURNS bytea
LANGUAGE plpgsql STABLE AS $$
DECLARE
    boundary constant text := substring(encode(substr(body, 1, 256), 'escape') FROM $r$^(?:\r\n)?(--[^\\\r\n]+)\r\n$r$);
    parts text;
BEGIN
    IF boundary IS NULL THEN
        RETURN NULL;
    END IF;
    -- encode() writes no such escape
    parts := replace(E'\r\n' || encode(body, 'escape'), E'\r\n' || boundary, $e$\b$e$);
    RETURN CASE WHEN right(rtrim(parts, E'\r\n'), 4) = $e$\b--$e$ THEN convert_to(parts, 'UTF8') END;
END
$$;

-- The response that follows from a service's row among `requests`. NULL if there is none, or only the expired claim of a process in Rust.
CREATE OR REPLACE FUNCTION malote.find_response(service text, requests bytea[], fingerprint bytea, form_fingerprint bytea) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    candidate bytea;
    stored record;
BEGIN
    FOREACH candidate IN ARRAY requests LOOP
        SELECT (r.fingerprint = $3 OR r.form_fingerprint = $4) IS TRUE AS is_same, r.service, r.status, r.headers, r.body,
               r.lease_until - malote.clock() AS remaining
          INTO stored FROM malote.idempotency r WHERE r.request = candidate;
        CONTINUE WHEN NOT FOUND OR (stored.service <> $1 AND malote.original_name(stored.service) <> $1);
        IF stored.is_same AND stored.status IS NOT NULL THEN
            RETURN malote.http_response(stored.status, stored.headers::jsonb || '[["idempotency-replayed", "true"]]', stored.body);
        ELSIF NOT stored.is_same OR stored.remaining > '0' THEN
            RETURN malote.request_conflict(stored.is_same, stored.remaining);
        END IF;
    END LOOP;
    RETURN NULL;
END
$$;

-- Returns NULL, or the response if another transaction has the key. That one's row is invisible, and an INSERT would wait for
-- it. So one advisory lock excludes other requests, and a second one shows them the fingerprint.
CREATE OR REPLACE FUNCTION malote.lock_request(request bytea, fingerprint bytea) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    name constant text := malote.request_lock_name(request);
    content constant integer := hashtext(encode(fingerprint, 'hex'));
BEGIN
    IF pg_try_advisory_xact_lock(hashtextextended(name, 0)) THEN
        PERFORM pg_try_advisory_xact_lock_shared(hashtext(name), content);
        RETURN NULL;
    END IF;
    RETURN malote.request_conflict(content::oid = ALL (malote.locked_fingerprints(name)), '1 second');
END
$$;

CREATE OR REPLACE FUNCTION malote.request_lock_name(request bytea) RETURNS text
LANGUAGE sql IMMUTABLE AS $$ SELECT 'malote request malote. ' || encode(request, 'hex') $$;

CREATE OR REPLACE FUNCTION malote.locked_fingerprints(name text) RETURNS oid[]
LANGUAGE sql VOLATILE AS $$
    SELECT ARRAY(SELECT l.objid FROM pg_locks l JOIN pg_database d ON d.oid = l.database
                  WHERE l.locktype = 'advisory' AND l.objsubid = 2 AND l.classid = hashtext(name)::oid AND d.datname = current_database())
$$;

-- The first service to use a key takes its `common` row, which the edge and earlier releases know; any other takes its `own`. The caller
-- has locked `own`. NULL if the holder of `common` may be this service.
CREATE OR REPLACE FUNCTION malote.choose_request_row(service text, own bytea, common bytea) RETURNS bytea
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    name constant text := malote.request_lock_name(common);
    is_free constant boolean := pg_try_advisory_xact_lock(hashtextextended(name, 0));
    holder constant text := (SELECT r.service FROM malote.idempotency r WHERE r.request = common);
BEGIN
    RETURN CASE
        WHEN holder IS NOT NULL AND malote.original_name(holder) <> service THEN own
        WHEN is_free THEN common
        -- Only a call of 0.4.0's function locks a fingerprint under this name. With an old snapshot, a repeat could miss `own`.
        WHEN malote.locked_fingerprints(name) = '{}' AND current_setting('transaction_isolation') = 'read committed' THEN own
    END;
END
$$;

-- For calls of 0.4.0's begin_request() that have waited for the migration.
CREATE OR REPLACE FUNCTION malote.look_up_request(request bytea, fingerprint bytea) RETURNS json
LANGUAGE sql VOLATILE AS $$ SELECT malote.find_response(NULL, ARRAY[request], fingerprint, NULL) $$;
