-- Idempotent HTTP requests in the caller's transaction. The rows and responses are those of crates/malote/src/edge, whose files
-- the comments name.

CREATE OR REPLACE FUNCTION malote.begin_request(service text, key text, method text, target text, body bytea, caller text DEFAULT NULL)
RETURNS json LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    parsed record;
    route text;
    original text;
    common bytea;
    own bytea;
    request_hash bytea;
    content_hash bytea;
    form_hash bytea;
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
    original := malote.original_name(service);
    common := sha256(malote.length_prefixed(caller) || malote.length_prefixed(route) || malote.length_prefixed(parsed.key));
    own := sha256(malote.length_prefixed(original) || common);
    content_hash := sha256(malote.length_prefixed(method) || malote.length_prefixed(target) || int8send(length(body)) || body);
    form_hash := sha256(malote.length_prefixed(target) || malote.form_content(body));

    ignored := malote.guard_commit('finish_request');
    -- a replay takes no lock
    response := malote.find_response(original, ARRAY[own, common], content_hash, form_hash);
    IF response IS NULL THEN
        response := malote.lock_request(own, coalesce(form_hash, content_hash));
        request_hash := CASE WHEN response IS NULL THEN malote.choose_request_row(original, own, common) END;
        -- the locks' last holder may have committed meanwhile
        response := coalesce(malote.find_response(original, ARRAY[own, common], content_hash, form_hash), response,
                             CASE WHEN request_hash IS NULL THEN malote.request_conflict(true, '1 second') END);
    END IF;
    IF response IS NULL THEN
        -- only an INSERT finds a row that is newer than the snapshot, and then fails
        IF request_hash = common AND current_setting('transaction_isolation') <> 'read committed' THEN
            ignored := malote.clear_admission(); -- the guard would look for the deleted row
            INSERT INTO malote.idempotency (request, caller, scope, key, fingerprint, owner, lease_until)
            VALUES (own, '', '', '', '', gen_random_uuid(), malote.clock()) ON CONFLICT DO NOTHING;
            DELETE FROM malote.idempotency r WHERE r.request = own;
            ignored := malote.guard_commit('finish_request');
        END IF;
        INSERT INTO malote.idempotency AS held (request, caller, scope, key, fingerprint, owner, lease_until, service, form_fingerprint)
        VALUES (request_hash, caller, route, parsed.key, content_hash, gen_random_uuid(), malote.clock(), original, form_hash)
        ON CONFLICT (request) DO UPDATE
           SET owner = excluded.owner, lease_until = excluded.lease_until, service = excluded.service, form_fingerprint = form_hash
         WHERE held.status IS NULL AND held.fingerprint = excluded.fingerprint AND held.lease_until <= excluded.lease_until;
        IF NOT FOUND THEN
            response := coalesce(malote.find_response(original, ARRAY[request_hash], content_hash, form_hash),
                                 malote.request_conflict(true, '1 second'));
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
CREATE OR REPLACE FUNCTION malote.finish_request(status integer, headers json, body bytea) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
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
