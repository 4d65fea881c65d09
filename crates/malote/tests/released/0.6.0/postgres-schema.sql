CREATE SCHEMA malote;
CREATE SCHEMA malote_log;
CREATE FUNCTION malote.clock() RETURNS timestamp with time zone
    LANGUAGE sql PARALLEL SAFE
    AS $$SELECT clock_timestamp()$$;
CREATE TABLE malote.saga (
    id uuid NOT NULL,
    definition text NOT NULL,
    version bigint NOT NULL,
    status text NOT NULL,
    heading text NOT NULL,
    on_request boolean NOT NULL,
    reason text,
    state text NOT NULL,
    legs text NOT NULL,
    entries bigint NOT NULL,
    revision bigint NOT NULL,
    steps text NOT NULL,
    started_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    changed_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    ended_at timestamp with time zone,
    removed boolean DEFAULT false NOT NULL,
    key text,
    waits_until timestamp with time zone,
    origin text,
    seed text,
    is_validated boolean
)
WITH (fillfactor='80', vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE FUNCTION malote.accepts_signal(instance malote.saga, type text) RETURNS boolean
    LANGUAGE sql STABLE
    AS $_$
    SELECT coalesce((
        SELECT CASE WHEN leg ->> 'id' <> step ->> 'name' THEN leg #>> '{doing,sent,kind}' = $2
                    WHEN leg #>> '{doing,answer}' IS NULL THEN instance.heading = 'do' AND leg #>> '{state,is}' <> 'left_out'
                    WHEN starts_with(leg #>> '{state,reason}', 'no signal within ') THEN instance.heading = 'do'
                    ELSE step #>> ARRAY['asks', leg #>> '{doing,answer}', 'type'] IS NOT DISTINCT FROM $2 END
          FROM "malote".saga_steps(instance) AS step, json_array_elements("malote".readable_json(instance.legs)) AS leg
         WHERE $2 IN (step #>> '{asks,done,type}', step #>> '{asks,refused,type}') AND step #>> '{asks,command,type}' = 'malote' || '.saga.wait.v1'
           -- an early signal is kept in a leg of its own
           AND leg ->> 'id' IN (step ->> 'name', '@signal#' || (step ->> 'name'))
         ORDER BY leg ->> 'id' = step ->> 'name' LIMIT 1), instance.heading = 'do')
$_$;
CREATE FUNCTION malote.add_id_header(headers json, id text) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
    fault constant text := "malote".identifier_fault(id);
BEGIN
    IF fault IS NOT NULL THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the id ' || fault, HINT = 'Pass it as a plain string, or NULL for a generated id.';
    ELSIF EXISTS (SELECT FROM json_each_text(headers) h WHERE lower(h.key COLLATE "C") = 'id' AND h.value <> id) THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the id differs from the header "id"', HINT = 'Pass only one of them.';
    END IF;
    RETURN "malote".prepend_header(headers, 'id', id);
END
$$;
CREATE FUNCTION malote.add_partition(parent regclass, suffix text, first text, beyond text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    part text := (SELECT format('%s.%I', relnamespace::regnamespace, relname || '_' || suffix) FROM pg_class WHERE oid = parent);
BEGIN
    EXECUTE format('CREATE TABLE %s (LIKE %s INCLUDING DEFAULTS INCLUDING CONSTRAINTS INCLUDING INDEXES INCLUDING STORAGE)', part, parent);
    EXECUTE format('ALTER TABLE %s ATTACH PARTITION %s FOR VALUES FROM (%L) TO (%L)', parent, part, first, beyond);
    PERFORM "malote".configure_partition(part::regclass), "malote".grant_like(part::regclass, parent);
END $$;
CREATE FUNCTION malote.admit(token text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
#variable_conflict use_column
DECLARE
    body constant text := split_part(token, '.', 2);
    fields text;
    admission jsonb;
    service text;
    request_id bigint;
    operation_id text;
    is_admitted boolean;
    ignored text;
BEGIN
    IF coalesce(token, '') = '' THEN
        RAISE null_value_not_allowed USING MESSAGE = 'admit() needs a token', HINT = 'Pass the request''s Malote-Attempt header.';
    END IF;
    -- returning false would skip work that no retry makes up for
    IF current_setting('malote_admission.current', true) <> '' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'admit() was called twice in one transaction',
            HINT = 'Call it once for each request. A connection must not return to its pool with an open transaction.';
    END IF;
    PERFORM FROM "malote".token_key k
     WHERE encode(sha256(k.secret || sha256(k.secret || convert_to(body, 'UTF8'))), 'hex') = split_part(token, '.', 1);
    IF NOT FOUND THEN
        RAISE invalid_parameter_value USING MESSAGE = 'admit(): the token is not from a sidecar of this database',
            HINT = 'The application and the sidecar''s --store must use the same database and schema.';
    END IF;
    -- in the simple query protocol, the first statement has the transaction's time
    IF statement_timestamp() = transaction_timestamp() THEN
        PERFORM "malote".refuse_autocommit(current_query());
    END IF;
    -- unlike PERFORM, an assignment does not start the executor
    ignored := set_config('malote_admission.statement', current_query(), true);
    fields := convert_from(decode(body, 'base64'), 'UTF8');
    admission := fields;
    service := admission ->> 'consumer';
    request_id := admission ->> 'request';
    operation_id := admission ->> 'operation';
    IF operation_id IS NOT NULL THEN
        -- the lock of lock_operations.sql; the empty topic marks the row as awaiting its reply
        PERFORM pg_advisory_xact_lock(hashtextextended('malote operation "malote". ' || service || ' ' || operation_id, 0));
        INSERT INTO "malote".operation (consumer, id, topic, fingerprint) VALUES (service, operation_id, '', admission ->> 'fingerprint')
        ON CONFLICT (consumer, id) DO NOTHING;
        IF NOT FOUND THEN
            -- it is answered or compensated; the sidecar repeats the reply
            RETURN "malote".refuse_request();
        END IF;
    END IF;
    IF admission ? 'follows' THEN
        IF NOT "malote".continue_run(admission) THEN
            DELETE FROM "malote".operation o WHERE o.consumer = service AND o.id = operation_id;
            RETURN "malote".refuse_request();
        END IF;
        is_admitted := true;
    ELSE
        INSERT INTO "malote".inbox (consumer, event_id, day, source, request)
        VALUES (service, (admission ->> 'id')::uuid, (admission ->> 'day')::date, admission ->> 'source', request_id)
        ON CONFLICT (consumer, event_id, day) DO NOTHING;
        is_admitted := FOUND;
    END IF;
    IF NOT is_admitted AND admission ? 'own_id' THEN
        -- another source may have used the id; see malote_core::inbox
        INSERT INTO "malote".inbox (consumer, event_id, day, source, request)
        SELECT service, (admission ->> 'own_id')::uuid, i.day, admission ->> 'source', request_id FROM "malote".inbox i
         WHERE i.consumer = service AND i.event_id = (admission ->> 'id')::uuid AND i.day = (admission ->> 'day')::date
           AND i.source <> admission ->> 'source'
        ON CONFLICT (consumer, event_id, day) DO NOTHING;
        is_admitted := FOUND;
    ELSIF NOT is_admitted THEN
        -- a retry; the sidecar revokes its token by changing `at`
        UPDATE "malote".inbox i SET state = 'done', at = "malote".clock(), request = request_id
         WHERE i.consumer = service AND i.event_id = (admission ->> 'id')::uuid AND i.day = (admission ->> 'day')::date
           AND i.state = 'parked' AND i.at = (admission ->> 'at')::timestamptz;
        is_admitted := FOUND;
    END IF;
    IF NOT is_admitted THEN
        IF operation_id IS NOT NULL THEN
            DELETE FROM "malote".operation o WHERE o.consumer = service AND o.id = operation_id;
        END IF;
        PERFORM FROM "malote".inbox i
         WHERE i.consumer = service AND i.event_id = (admission ->> 'id')::uuid AND i.day = (admission ->> 'day')::date
           AND i.request = request_id;
        IF FOUND THEN
            RAISE WARNING 'admit() returns false, because an earlier transaction has committed this request'
                USING HINT = 'All work for an event belongs in one transaction.';
        END IF;
        RETURN "malote".refuse_request();
    END IF;
    -- an application that freezes must not hold its key for ever
    IF current_setting('idle_in_transaction_session_timeout')::interval
       NOT BETWEEN interval '1 millisecond' AND (admission ->> 'timeout_ms')::bigint * interval '1 millisecond'
    THEN
        ignored := set_config('idle_in_transaction_session_timeout', admission ->> 'timeout_ms', true);
    END IF;
    -- a redrive waits for this lock
    PERFORM FROM "malote".lane l
     WHERE l.consumer = service AND l.topic = admission ->> 'topic' AND l.key = admission ->> 'lane' FOR KEY SHARE;
    IF FOUND THEN
        PERFORM "malote".enter_lane(admission);
    END IF;
    IF admission ? 'flows' THEN
        PERFORM "malote".end_flows(token);
    END IF;
    RETURN set_config('malote_admission.current', fields, true) IS NOT NULL;
END
$$;
CREATE FUNCTION malote.admit_batch(text, uuid[], integer[], text[], OUT event_id uuid, OUT day integer) RETURNS SETOF record
    LANGUAGE plpgsql
    SET lock_timeout TO '500ms'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
#variable_conflict use_column
BEGIN
    -- one time for all rows, because each later one may rewrite an entry of the BRIN index
    RETURN QUERY INSERT INTO "malote".inbox (consumer, event_id, day, source, at)
                 SELECT $1, unnest($2), date 'epoch' + unnest($3), unnest($4), (SELECT "malote".clock())
                 ON CONFLICT (consumer, event_id, day) DO NOTHING RETURNING event_id, day - date 'epoch';
    RETURN QUERY SELECT NULL::uuid, NULL::int4 FROM "malote".lane WHERE consumer = $1 LIMIT 1;
END $_$;
CREATE FUNCTION malote.append_event(id uuid, type text, topic text, key text, headers json, payload bytea) RETURNS uuid
    LANGUAGE plpgsql
    AS $_$
DECLARE
    ignored text;
BEGIN
    INSERT INTO "malote".outbox (id, type, topic, key, headers, payload) VALUES ($1, $2, $3, $4, $5, $6);
    ignored := concat("malote".track_flows($2), "malote".notify_relay());
    RETURN $1;
END
$_$;
CREATE FUNCTION malote.attribute_name(header text) RETURNS text
    LANGUAGE sql IMMUTABLE
    AS $$ SELECT lower(regexp_replace(header, '[^a-zA-Z0-9]', '', 'g') COLLATE "C") $$;
CREATE FUNCTION malote.authorize_maintenance(parent regclass) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    caller name := coalesce(nullif(current_setting('role'), 'none'), session_user);
BEGIN
    IF NOT has_table_privilege(caller, parent, 'DELETE') THEN
        RAISE insufficient_privilege USING MESSAGE = format('permission denied: maintaining %s needs DELETE on it', parent);
    END IF;
    -- an older snapshot would hide rows from the checks
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        RAISE invalid_transaction_state USING MESSAGE = 'partition maintenance needs a READ COMMITTED transaction';
    END IF;
    RETURN (SELECT pg_has_role(caller, relowner, 'USAGE') FROM pg_class WHERE oid = parent);
END $$;
CREATE FUNCTION malote.begin_batch(tokens json) RETURNS boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    secret constant bytea := (SELECT k.secret FROM "malote".token_key k);
    fields text[];
    admissions jsonb[];
    admission jsonb;
    inserted "malote".inbox[];
    conflicts integer[] := '{}';
    has_command boolean;
    has_flows boolean;
    number integer;
    ignored text;
BEGIN
    ignored := "malote".guard_commit('finish_handler');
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
    SELECT bool_or(a ? 'address'), bool_or(a ? 'flows') INTO has_command, has_flows FROM unnest(admissions) a;
    IF has_command THEN
        RAISE invalid_parameter_value USING MESSAGE = 'begin_batch(): a command cannot be part of a batch';
    END IF;
    -- the trigger's condition
    ignored := set_config('malote_admission.statement', 'begin_batch', true);
    -- In the order of admit_events.sql, so that two batches do not deadlock. RETURNING ends the trigger's condition, because the
    -- first row suffices to guard the commit. The same statement restores it, before an immediate trigger requeues that row.
    WITH new AS (
        INSERT INTO "malote".inbox AS i (consumer, event_id, day, source, request, at)
        SELECT a ->> 'consumer', (a ->> 'id')::uuid, (a ->> 'day')::date, a ->> 'source', (a ->> 'request')::bigint, (SELECT "malote".clock())
          FROM unnest(admissions) WITH ORDINALITY AS t (a, n) ORDER BY 1, 2, 3, n
        ON CONFLICT (consumer, event_id, day) DO NOTHING RETURNING i, (SELECT set_config('malote_admission.statement', '', true))
    )
    SELECT coalesce(array_agg(i), '{}'), set_config('malote_admission.statement', 'begin_batch', true) INTO inserted, ignored FROM new;
    IF cardinality(inserted) < cardinality(admissions) THEN
        conflicts := ARRAY(
            SELECT generate_series(1, cardinality(admissions))
            EXCEPT
            SELECT min(n) FROM unnest(admissions) WITH ORDINALITY AS t (a, n)
              JOIN unnest(inserted) i ON (i.consumer, i.event_id, i.day) = (a ->> 'consumer', (a ->> 'id')::uuid, (a ->> 'day')::date)
             GROUP BY i.consumer, i.event_id, i.day ORDER BY 1);
    END IF;
    -- a duplicate, a retry, or an id that another source has used
    FOREACH number IN ARRAY conflicts LOOP
        IF NOT "malote".admit(tokens ->> (number - 1)) THEN
            RETURN false;
        END IF;
        ignored := set_config('malote_admission.current', '', true);
    END LOOP;
    -- the timeout and the lanes: as in admit, in the order of pin_lanes.sql
    ignored := "malote".limit_timeout('idle_in_transaction_session_timeout', admissions[1] ->> 'timeout_ms');
    FOR admission IN
        SELECT a FROM unnest(admissions) WITH ORDINALITY AS t (a, n)
         WHERE EXISTS (SELECT FROM "malote".lane) AND n <> ALL (conflicts)
         ORDER BY (a ->> 'topic') COLLATE "C", (a ->> 'lane') COLLATE "C"
    LOOP
        PERFORM FROM "malote".lane l
         WHERE l.consumer = admission ->> 'consumer' AND l.topic = admission ->> 'topic' AND l.key = admission ->> 'lane' FOR KEY SHARE;
        IF FOUND THEN
            PERFORM "malote".enter_lane(admission);
        END IF;
    END LOOP;
    -- see migration 35
    IF has_flows THEN
        PERFORM "malote".end_flows(t.token)
           FROM ROWS FROM (unnest(admissions), json_array_elements_text(tokens)) AS t (a, token) WHERE t.a ? 'flows';
    END IF;
    RETURN "malote".store_batch(fields) IS NOT NULL;
END
$$;
CREATE FUNCTION malote.begin_commands(tokens json) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    token text;
    fields text[];
    ignored text;
BEGIN
    ignored := "malote".guard_commit('finish_handler');
    IF json_typeof(tokens) IS DISTINCT FROM 'array' OR json_array_length(tokens) = 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'begin_commands() needs a JSON array of at least one token',
            HINT = 'Pass the member "maloteattempt" of each command.';
    END IF;
    FOREACH token IN ARRAY ARRAY(SELECT json_array_elements_text(tokens)) LOOP
        IF NOT "malote".admit(token) THEN
            RETURN false;
        END IF;
        fields := fields || current_setting('malote_admission.current');
        ignored := set_config('malote_admission.current', '', true);
    END LOOP;
    ignored := "malote".store_batch(fields);
    RETURN set_config('malote_admission.current', concat('{"batch": ', cardinality(fields), ', "address": {}}'), true) IS NOT NULL;
END
$$;
CREATE FUNCTION malote.begin_event(token text, consumer text, topic text, timeout_ms integer, request bigint, id uuid, day date, source text, lane text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
#variable_conflict use_column
DECLARE
    body constant text := split_part(token, '.', 2);
    fields constant text := convert_from(decode(body, 'base64'), 'UTF8');
    ignored text;
BEGIN
    IF concat(current_setting('malote_admission.awaits', true), current_setting('malote_admission.current', true)) <> ''
       OR strpos(fields, '"address"') > 0 OR strpos(fields, '"flows"') > 0
    THEN
        RETURN "malote".begin_handler(token);
    END IF;
    ignored := set_config('malote_admission.awaits', 'finish_handler', true) || set_config('malote_admission.statement', 'begin_event', true);
    INSERT INTO "malote".inbox (consumer, request, event_id, day, source)
    SELECT $2, $5, $6, $7, $8 FROM "malote".token_key k
     WHERE encode(sha256(k.secret || sha256(k.secret || convert_to(body, 'UTF8'))), 'hex') = split_part(token, '.', 1)
    ON CONFLICT (consumer, event_id, day) DO NOTHING;
    IF NOT FOUND THEN
        ignored := "malote".clear_admission();
        RETURN "malote".begin_handler(token);
    END IF;
    ignored := set_config('malote_admission.current', fields, true);
    IF current_setting('idle_in_transaction_session_timeout') = '0' THEN
        ignored := set_config('idle_in_transaction_session_timeout', timeout_ms::text, true);
    ELSE
        ignored := "malote".limit_timeout('idle_in_transaction_session_timeout', timeout_ms::text);
    END IF;
    PERFORM FROM "malote".lane l WHERE l.consumer = $2 AND l.topic = $3 AND l.key = $9 FOR KEY SHARE;
    IF FOUND THEN
        PERFORM "malote".enter_lane(fields::jsonb);
    END IF;
    RETURN true;
END
$_$;
CREATE FUNCTION malote.begin_events(tokens text[], consumer text, topic text, timeout_ms integer, requests bigint[], ids uuid[], days date[], sources text[], lanes text[]) RETURNS boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
#variable_conflict use_column
DECLARE
    signing_key constant bytea := (SELECT k.secret FROM "malote".token_key k);
    inserted bigint;
    lane_key text;
    ignored text;
BEGIN
    ignored := "malote".mark_outbox();
    PERFORM FROM unnest(tokens) token
     WHERE encode(sha256(signing_key || sha256(signing_key || substr(convert_to(token, 'UTF8'), 66))), 'hex') IS DISTINCT FROM split_part(token, '.', 1);
    -- a batch has one type, so its first token stands for all
    IF FOUND OR (cardinality(tokens) > 1) IS NOT TRUE OR "malote".token_fields(tokens[1])::jsonb ?| '{address,flows}' THEN
        RETURN "malote".begin_batch(to_json(tokens));
    END IF;
    ignored := "malote".guard_commit('finish_handler') || set_config('malote_admission.statement', 'begin_batch', true);
    WITH new AS (
        INSERT INTO "malote".inbox (consumer, event_id, day, source, request, at)
        SELECT $2, unnest(ids), unnest(days), unnest(sources), unnest(requests), (SELECT "malote".clock()) ORDER BY 2, 3
        ON CONFLICT (consumer, event_id, day) DO NOTHING RETURNING (SELECT set_config('malote_admission.statement', '', true))
    )
    SELECT count(*), set_config('malote_admission.statement', 'begin_batch', true) INTO inserted, ignored FROM new;
    IF inserted <> cardinality(tokens) THEN
        RETURN "malote".refuse_request();
    END IF;
    FOR lane_key IN
        SELECT l.key FROM "malote".lane l WHERE l.consumer = $2 AND l.topic = $3 AND l.key = ANY (lanes) ORDER BY l.key COLLATE "C" FOR KEY SHARE
    LOOP
        PERFORM "malote".enter_lane("malote".token_fields(tokens[n])::jsonb) FROM unnest(array_positions(lanes, lane_key)) n;
    END LOOP;
    ignored := "malote".limit_timeout('idle_in_transaction_session_timeout', timeout_ms::text);
    -- publish_for unpacks them if it is called
    ignored := set_config('malote_admission.tokens', array_to_string(tokens, ' '), true);
    RETURN set_config('malote_admission.current', concat('{"batch": ', inserted, ', "packed": true}'), true) IS NOT NULL;
END
$_$;
CREATE FUNCTION malote.begin_handler(token text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    ignored text;
BEGIN
    ignored := "malote".guard_commit('finish_handler');
    IF "malote".admit(token) THEN
        RETURN true;
    END IF;
    ignored := "malote".clear_admission();
    RETURN false;
END
$$;
CREATE FUNCTION malote.begin_request(service text, key text, method text, target text, body bytea, caller text DEFAULT NULL::text) RETURNS json
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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
        RETURN "malote".http_problem(400, 'key-missing', 'Idempotency key missing',
            'This request needs a key, so that it takes effect once however often it is sent: add the header '
            'Idempotency-Key with a value of your own, such as a new UUID, and repeat it with every retry.');
    END IF;
    parsed := "malote".parse_request_key(key);
    IF parsed.fault IS NOT NULL THEN
        RETURN "malote".http_problem(400, 'key-malformed', 'Idempotency key malformed', parsed.fault);
    END IF;
    body := coalesce(body, '');
    caller := "malote".storable_name(coalesce(caller, 'anonymous'));
    route := "malote".storable_name(method || ' ' || split_part(target, '?', 1));
    original := "malote".original_name(service);
    common := sha256("malote".length_prefixed(caller) || "malote".length_prefixed(route) || "malote".length_prefixed(parsed.key));
    own := sha256("malote".length_prefixed(original) || common);
    content_hash := sha256("malote".length_prefixed(method) || "malote".length_prefixed(target) || int8send(length(body)) || body);
    form_hash := sha256("malote".length_prefixed(target) || "malote".form_content(body));
    ignored := "malote".guard_commit('finish_request');
    -- a replay takes no lock
    response := "malote".find_response(original, ARRAY[own, common], content_hash, form_hash);
    IF response IS NULL THEN
        response := "malote".lock_request(own, coalesce(form_hash, content_hash));
        request_hash := CASE WHEN response IS NULL THEN "malote".choose_request_row(original, own, common) END;
        -- the locks' last holder may have committed meanwhile
        response := coalesce("malote".find_response(original, ARRAY[own, common], content_hash, form_hash), response,
                             CASE WHEN request_hash IS NULL THEN "malote".request_conflict(true, '1 second') END);
    END IF;
    IF response IS NULL THEN
        -- only an INSERT finds a row that is newer than the snapshot, and then fails
        IF request_hash = common AND current_setting('transaction_isolation') <> 'read committed' THEN
            ignored := "malote".clear_admission(); -- the guard would look for the deleted row
            INSERT INTO "malote".idempotency (request, caller, scope, key, fingerprint, owner, lease_until)
            VALUES (own, '', '', '', '', gen_random_uuid(), "malote".clock()) ON CONFLICT DO NOTHING;
            DELETE FROM "malote".idempotency r WHERE r.request = own;
            ignored := "malote".guard_commit('finish_request');
        END IF;
        INSERT INTO "malote".idempotency AS held (request, caller, scope, key, fingerprint, owner, lease_until, service, form_fingerprint)
        VALUES (request_hash, caller, route, parsed.key, content_hash, gen_random_uuid(), "malote".clock(), original, form_hash)
        ON CONFLICT (request) DO UPDATE
           SET owner = excluded.owner, lease_until = excluded.lease_until, service = excluded.service, form_fingerprint = form_hash
         WHERE held.status IS NULL AND held.fingerprint = excluded.fingerprint AND held.lease_until <= excluded.lease_until;
        IF NOT FOUND THEN
            response := coalesce("malote".find_response(original, ARRAY[request_hash], content_hash, form_hash),
                                 "malote".request_conflict(true, '1 second'));
        END IF;
    END IF;
    IF response IS NOT NULL THEN
        ignored := "malote".clear_admission();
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
CREATE FUNCTION malote.build_index(kind text, name text, definition text, bytes numeric) RETURNS SETOF text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    -- an interrupted concurrent build leaves an invalid index
    IF to_regclass(format('"malote".%I', name)) IS NOT NULL THEN
        RETURN NEXT format('DROP INDEX CONCURRENTLY "malote".%I', name);
    ELSIF bytes <= pg_size_bytes('32 MB') THEN
        EXECUTE format('CREATE %s %I ON %s', kind, name, definition);
        RETURN;
    END IF;
    RETURN NEXT format('CREATE %s CONCURRENTLY %I ON %s', kind, name, definition);
END $$;
CREATE FUNCTION malote.can_hand_over(server timestamp with time zone, anchor_seq bigint, anchor_id uuid) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    IF server = pg_postmaster_start_time()
       AND has_table_privilege('"malote".outbox'::regclass, 'SELECT')
       AND has_sequence_privilege('"malote".outbox_seq_seq'::regclass, 'SELECT')
    THEN
        PERFORM FROM pg_catalog.pg_class
          WHERE oid = '"malote".outbox'::regclass AND NOT (relhastriggers OR relhasrules OR relrowsecurity)
            AND (anchor_seq = 0 OR EXISTS (SELECT FROM "malote".outbox WHERE seq = anchor_seq AND coalesce(id = anchor_id, true)));
        RETURN FOUND;
    END IF;
    RETURN false;
END
$$;
CREATE FUNCTION malote.cancel(id uuid) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
    DELETE FROM "malote".scheduled s WHERE s.id = $1;
    RETURN FOUND;
END
$_$;
CREATE FUNCTION malote.cancel_saga(service text, saga text, key text, reason text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    instance constant "malote".saga := "malote".require_saga(service, saga, key);
    message uuid;
    is_accepted boolean;
BEGIN
    is_accepted := instance.ended_at IS NULL AND (instance.heading = 'undo' OR NOT EXISTS (
        SELECT FROM "malote".saga_steps(instance) AS step, json_array_elements("malote".readable_json(instance.legs)) AS leg
         WHERE step ->> 'kind' = 'pivot' AND step ->> 'name' = split_part(leg ->> 'id', '#', 1) AND leg #>> '{state,is}' <> 'refused'));
    IF NOT instance.removed THEN
        message := "malote".send_to_saga(service, instance, json_build_object('timer', false, 'cancel', json_build_object(
            'reason', left(reason, 1000),
            'denied', CASE WHEN instance.ended_at IS NOT NULL THEN 'the saga has ended'
                           WHEN NOT is_accepted THEN 'the saga is past the pivot and can only go forward' END)));
    END IF;
    INSERT INTO "malote".saga_cancellation SELECT instance.id, message, coalesce(left($4, 1000), '') WHERE is_accepted;
    RETURN is_accepted;
END
$_$;
CREATE FUNCTION malote.canonical_condition(condition jsonb) RETURNS jsonb
    LANGUAGE plpgsql IMMUTABLE STRICT
    AS $_$
DECLARE
    junction constant text := CASE WHEN condition ? 'all' THEN 'all' WHEN condition ? 'any' THEN 'any' END;
    terms jsonb;
BEGIN
    IF junction IS NULL THEN
        RETURN (SELECT jsonb_object_agg(key, CASE jsonb_typeof(value)
                           WHEN 'object' THEN value - '$comment'
                           WHEN 'array' THEN (SELECT coalesce(jsonb_agg(item ORDER BY item::text COLLATE "C"), '[]') FROM jsonb_array_elements(value) AS item)
                           ELSE value END)
                  FROM jsonb_each(nullif(condition, 'null')) WHERE key <> '$comment');
    END IF;
    SELECT jsonb_agg("malote".canonical_condition(term) ORDER BY n) INTO terms
      FROM jsonb_array_elements(condition -> junction) WITH ORDINALITY AS listed (term, n);
    RETURN CASE jsonb_array_length(terms) WHEN 1 THEN terms -> 0 ELSE jsonb_build_object(junction, terms) END;
END
$_$;
CREATE FUNCTION malote.canonical_duration(duration text) RETURNS text
    LANGUAGE plpgsql IMMUTABLE STRICT
    AS $$
DECLARE
    units constant text[] := '{d,h,m,s,ms}';
    sizes constant bigint[] := '{86400000,3600000,60000,1000,1}';
    total constant numeric := (SELECT sum(term[1]::numeric * sizes[array_position(units, term[2])])
                                 FROM regexp_matches(duration, '([0-9]+)(ms|[dhms])', 'g') AS term);
BEGIN
    FOR n IN 1..5 LOOP
        IF total % sizes[n] = 0 THEN
            RETURN div(total, sizes[n])::text || units[n];
        END IF;
    END LOOP;
    RETURN duration;
END
$$;
CREATE FUNCTION malote.canonical_mapping(mapping jsonb, root text) RETURNS jsonb
    LANGUAGE plpgsql IMMUTABLE STRICT
    AS $_$
BEGIN
    IF jsonb_typeof(mapping) = 'array' THEN
        RETURN (SELECT coalesce(jsonb_object_agg(rtrim(name, '?'), root || '.' || name), '{}') FROM jsonb_array_elements_text(mapping) AS name);
    ELSIF NOT jsonb_path_exists(mapping, '$.*.*') THEN
        RETURN mapping;
    END IF;
    RETURN (SELECT jsonb_object_agg(key, CASE
                       WHEN jsonb_typeof(value) <> 'object' THEN value
                       WHEN value ? 'nullable' THEN jsonb_build_object('nullable', rtrim(value ->> 'nullable', '?') || '?')
                       WHEN value ? 'fields' THEN jsonb_build_object('fields', "malote".canonical_mapping(value -> 'fields', root))
                       ELSE value - '$comment' END)
              FROM jsonb_each(mapping));
END
$_$;
CREATE FUNCTION malote.canonical_saga(document jsonb) RETURNS jsonb
    LANGUAGE plpgsql IMMUTABLE STRICT
    AS $_$
BEGIN
    RETURN "malote".stated_members(document || jsonb_build_object(
        'steps', "malote".canonical_steps(document -> 'steps', true),
        'messages', (SELECT jsonb_object_agg(key, entry)
                       FROM jsonb_each(nullif(document -> 'messages', 'null')), LATERAL (SELECT jsonb_strip_nulls(value) - '$comment') AS stated (entry)
                      WHERE entry <> '{}'),
        'on_end', (SELECT jsonb_object_agg(key, "malote".stated_members(
                              value || jsonb_build_object('fields', "malote".canonical_mapping(value -> 'fields', 'state'))))
                     FROM jsonb_each("malote".stated_members(document -> 'on_end')))));
END
$_$;
CREATE FUNCTION malote.canonical_steps(steps jsonb, has_names boolean) RETURNS jsonb
    LANGUAGE plpgsql IMMUTABLE STRICT
    AS $$
DECLARE
    result jsonb := '[]';
    step jsonb;
    retry jsonb;
BEGIN
    FOR n IN 0..coalesce(jsonb_array_length(nullif(steps, 'null')), 0) - 1 LOOP
        step := steps -> n;
        IF step ? 'parallel' THEN
            step := "malote".canonical_steps(step -> 'parallel', true);
            result := result || CASE jsonb_array_length(step) WHEN 1 THEN step -> 0 ELSE jsonb_build_object('parallel', step) END;
            CONTINUE;
        END IF;
        retry := nullif(step -> 'retry', 'null');
        result := result || "malote".stated_members(step || jsonb_build_object(
            'name', CASE WHEN has_names THEN coalesce(step ->> 'name', step ->> 'send', step ->> 'wait', 'sleep') ELSE step ->> 'name' END,
            'within', "malote".canonical_duration(coalesce(step ->> 'within', retry ->> 'deadline',
                CASE WHEN step -> 'stuck_on_failure' = 'true' AND retry IS NULL THEN '5m' WHEN step ? 'send' THEN '30s' END)),
            'sleep', "malote".canonical_duration(step ->> 'sleep'),
            'retry', CASE WHEN retry IS NOT NULL THEN jsonb_build_object(
                'attempts', coalesce(nullif(retry -> 'attempts', 'null'), '20'),
                'within', "malote".canonical_duration(coalesce(retry ->> 'within', '1d')),
                'backoff', jsonb_build_object('first', "malote".canonical_duration(coalesce(retry #>> '{backoff,first}', '200ms')),
                                              'most', "malote".canonical_duration(coalesce(retry #>> '{backoff,most}', '10m')))) END,
            'each', CASE WHEN step ? 'each' THEN "malote".stated_members(step -> 'each') END,
            'when', "malote".canonical_condition(step -> 'when'),
            'fields', "malote".canonical_mapping(step -> 'fields', 'state'),
            'done', "malote".canonical_mapping(step -> 'done', 'reply'),
            'refused', "malote".canonical_mapping(step -> 'refused', 'reply'),
            'undo', "malote".canonical_steps(step -> 'undo', false)));
    END LOOP;
    RETURN result;
END
$$;
CREATE FUNCTION malote.check_header(type text, key text, headers json, name text, value json) RETURNS void
    LANGUAGE plpgsql
    AS $_$
DECLARE
    attribute constant text := "malote".attribute_name(name);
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
            fault := ARRAY['looks like ' || "malote".detect_encoding(content), 'Pass a string.'];
        END IF;
    ELSIF attribute = 'correlationid' AND octet_length(convert_to(content, 'UTF8')) > 4096 THEN
        fault := ARRAY['is not delivered', 'The limit is 4096 bytes.'];
    ELSIF attribute = ANY ('{source,correlationid,causationid}') THEN
        fault := ARRAY["malote".identifier_fault(content), 'Pass the value as a plain string, or null for the default.'];
    ELSIF attribute = 'datacontenttype' AND content ~* '^[[:space:]"]*application/cloudevents' THEN
        fault := ARRAY['makes consumers ignore the type, the id and the other headers',
                       'Pass the CloudEvent''s data as the payload, and its attributes as headers.'];
    ELSE
        fault := ARRAY['looks like ' || "malote".detect_encoding(content), 'Pass the value as a plain string.'];
    END IF;
    IF fault[1] IS NOT NULL THEN
        PERFORM "malote".report_mistake(type, format('header "%s" %s', name, fault[1]), fault[2]);
    END IF;
END
$_$;
CREATE FUNCTION malote.check_outbox_mark() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    IF NOT "malote".mark_outbox() THEN
        RAISE triggered_data_change_violation USING MESSAGE = 'SQL has published ahead of the events that the batch holds',
            HINT = 'The events are delivered singly.';
    END IF;
END
$$;
CREATE FUNCTION malote.check_payload(type text, payload bytea, content_type text) RETURNS void
    LANGUAGE plpgsql
    AS $_$
DECLARE
    document json;
    encoding text;
BEGIN
    IF content_type = 'application/json' OR content_type ~* $r$\mjson\M$r$ THEN
        BEGIN
            document := convert_from(payload, 'UTF8')::json;
        EXCEPTION WHEN data_exception THEN
            encoding := "malote".detect_bytes_encoding(payload, content_type);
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
        encoding := "malote".detect_json_encoding(document);
    ELSE
        encoding := "malote".detect_bytes_encoding(payload, content_type);
    END IF;
    IF encoding IS NOT NULL THEN
        PERFORM "malote".report_mistake(type, 'the payload looks like ' || encoding, CASE WHEN document IS NULL
            THEN 'Pass the bytes themselves, and cast the parameter to bytea.'
            ELSE 'Serialize the value once, and pass it as text: some drivers serialize a json or jsonb parameter again.' END);
    END IF;
END
$_$;
CREATE FUNCTION malote.check_time(value text) RETURNS void
    LANGUAGE plpgsql
    AS $_$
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
$_$;
CREATE FUNCTION malote.choose_request_row(service text, own bytea, common bytea) RETURNS bytea
    LANGUAGE plpgsql
    AS $$
DECLARE
    name constant text := "malote".request_lock_name(common);
    is_free constant boolean := pg_try_advisory_xact_lock(hashtextextended(name, 0));
    holder constant text := (SELECT r.service FROM "malote".idempotency r WHERE r.request = common);
BEGIN
    RETURN CASE
        WHEN holder IS NOT NULL AND "malote".original_name(holder) <> service THEN own
        WHEN is_free THEN common
        -- Only a call of 0.4.0's function locks a fingerprint under this name. With an old snapshot, a repeat could miss `own`.
        WHEN "malote".locked_fingerprints(name) = '{}' AND current_setting('transaction_isolation') = 'read committed' THEN own
    END;
END
$$;
CREATE FUNCTION malote.claim_id(given text, source text, topic text, type text, key text, payload bytea, due_at timestamp with time zone, keeps_uuid boolean, is_header boolean, destination text, OUT id uuid, OUT is_repeat boolean) RETURNS record
    LANGUAGE plpgsql
    AS $_$
DECLARE
    given_uuid constant uuid := CASE WHEN given ~* '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN given END;
    digits constant text := encode(sha256(convert_to(
        to_json(ARRAY[source, topic, type, coalesce(given_uuid::text, given)])::text, 'UTF8')), 'hex');
    -- version 8; consumers deduplicate by it, so it must never change
    own_hash constant uuid := left(digits, 12) || '8' || substr(digits, 13, 3) || '8' || substr(digits, 16, 15);
    own_resolved constant bytea := substr(sha256(convert_to(
        to_json(ARRAY[source, destination, type, coalesce(given_uuid::text, given)])::text, 'UTF8')), 1, 16);
    key_hash constant bytea := sha256(convert_to(coalesce(key, ''), 'UTF8'));
    content_hash constant bytea := sha256(sha256(payload) || coalesce(timestamptz_send(due_at), ''));
    own_checksum constant bytea := substr(key_hash, 1, 4) || substr(content_hash, 1, 4);
    fix constant text := 'An id identifies one event. Pass the identifier of an entity as the key.';
    first record;
BEGIN
    FOREACH id IN ARRAY ARRAY[coalesce(CASE WHEN keeps_uuid THEN given_uuid END, own_hash), own_hash] LOOP
        INSERT INTO "malote".publisher_given_id (hash, event_id, checksum, expires_at, resolved)
        VALUES (own_hash, id, own_checksum, greatest(now(), due_at) + interval '30 days', own_resolved) ON CONFLICT DO NOTHING;
        is_repeat := NOT FOUND;
        IF NOT is_repeat THEN
            RETURN;
        END IF;
        SELECT g.event_id, g.checksum, g.header_may_repeat INTO first FROM "malote".publisher_given_id g
         WHERE g.hash = own_hash OR g.resolved = own_resolved;
        CONTINUE WHEN NOT FOUND;
        id := first.event_id;
        IF first.checksum = own_checksum THEN
            RETURN;
        ELSIF is_header AND first.header_may_repeat AND NOT "malote".is_strict_mode(type) THEN
            RAISE WARNING 'header "id" was already published with other content; this call publishes a new event'
                USING DETAIL = format('The first event, of type "%s", is %s.', type, id),
                      HINT = 'Pass the argument "id" to publish once, or rename the header.';
            id := NULL;
            is_repeat := false;
        ELSIF substr(first.checksum, 1, 4) <> substr(key_hash, 1, 4) THEN
            PERFORM "malote".report_mistake(type, 'the id was already published with another key; this call publishes nothing', fix);
        ELSE
            -- no error in strict mode either: a provider may count its attempts in the payload
            RAISE WARNING 'the id was already published with another payload or due_at; this call publishes nothing'
                USING DETAIL = format('The first event, of type "%s", is %s.', type, id), HINT = fix;
        END IF;
        RETURN;
    END LOOP;
    RAISE unique_violation USING MESSAGE = format('event id %s was given to another event', id);
END
$_$;
CREATE FUNCTION malote.claim_wait(instance malote.saga, type text) RETURNS boolean
    LANGUAGE plpgsql
    AS $_$
DECLARE
    awaiting text;
    wait_attempt bigint;
    first "malote".saga_signal;
BEGIN
    -- a role that was granted only some tables before this one existed
    IF NOT has_table_privilege('"malote".saga_signal', 'INSERT') THEN
        RETURN true;
    END IF;
    SELECT step ->> 'name', coalesce((
               SELECT (leg #>> '{doing,attempt}')::bigint FROM json_array_elements("malote".readable_json(instance.legs)) AS leg
                WHERE leg ->> 'id' = step ->> 'name'), 1)
      INTO awaiting, wait_attempt FROM "malote".saga_steps(instance) AS step
     WHERE $2 IN (step #>> '{asks,done,type}', step #>> '{asks,refused,type}') AND step #>> '{asks,command,type}' = 'malote' || '.saga.wait.v1';
    -- test_saga() stores no outline
    IF NOT FOUND THEN
        RETURN true;
    END IF;
    -- a later signal writes nothing, so it makes no other transaction wait or fail
    SELECT * INTO first FROM "malote".saga_signal s WHERE (s.saga, s.step, s.attempt) = (instance.id, awaiting, wait_attempt);
    IF first.type IS NULL THEN
        INSERT INTO "malote".saga_signal AS s VALUES (instance.id, awaiting, wait_attempt, $2)
        ON CONFLICT (saga, step, attempt) DO UPDATE SET type = s.type
        RETURNING s.* INTO first;
    END IF;
    IF first.type IS NOT NULL THEN
        RETURN first.type = $2;
    END IF;
    -- The deadline came first, perhaps after `instance` was read. Only a wait that is stuck at it still takes a signal.
    UPDATE "malote".saga_signal g SET type = $2 FROM "malote".saga s
     WHERE (g.saga, g.step, g.attempt) = (instance.id, awaiting, wait_attempt) AND s.id = g.saga
       AND s.ended_at IS NULL AND "malote".accepts_signal(s, $2) AND "malote".readable_json(s.steps)::jsonb ? awaiting;
    RETURN FOUND;
END
$_$;
CREATE FUNCTION malote.clear_admission() RETURNS boolean
    LANGUAGE sql
    AS $$
    SELECT concat(set_config('malote_admission.awaits', '', true), set_config('malote_admission.requeued', '', true),
                  set_config('malote_admission.current', '', true), set_config('malote_admission.statement', '', true)) = ''
$$;
CREATE FUNCTION malote.clear_uncalled() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    NEW.uncalled := false;
    RETURN NEW;
END $$;
CREATE FUNCTION malote.configure_partition(part regclass) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    key_index name := (SELECT p.key_index FROM "malote".list_partitions() p WHERE p.part = $1);
BEGIN
    EXECUTE format('ALTER TABLE %s SET (vacuum_truncate = off, toast.vacuum_truncate = off, vacuum_index_cleanup = on,
                                        autovacuum_vacuum_scale_factor = 0.02)', part);
    IF key_index IS NOT NULL AND (SELECT relreplident = 'd' FROM pg_class WHERE oid = part)
       AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = part AND indisprimary) THEN
        EXECUTE format('ALTER TABLE %s REPLICA IDENTITY USING INDEX %I', part, key_index);
    END IF;
END $_$;
CREATE FUNCTION malote.continue_run(admission jsonb) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
DECLARE
    service constant text := admission ->> 'consumer';
    own_request constant bigint := admission ->> 'request';
BEGIN
    UPDATE "malote".inbox i SET request = own_request
     WHERE i.consumer = service AND i.event_id = (admission ->> 'id')::uuid AND i.day = (admission ->> 'day')::date
       AND i.request = abs(own_request)
       AND (SELECT o.is_held FROM "malote".operation o WHERE o.consumer = service AND o.id = admission #>> '{follows,operation}')
       AND NOT EXISTS (SELECT FROM "malote".lane l WHERE l.consumer = service AND l.topic = admission ->> 'topic' AND l.key = admission ->> 'lane')
       AND "malote".is_saga_unchanged((admission #>> '{address,malotesagaid}')::uuid, (admission #>> '{follows,revision}')::bigint);
    RETURN FOUND;
END
$$;
CREATE FUNCTION malote.create_inbox_partition(first date) RETURNS void
    LANGUAGE plpgsql STRICT SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    PERFORM "malote".authorize_maintenance('"malote".inbox');
    PERFORM "malote".add_partition('"malote".inbox', to_char(first, 'YYYYMMDD'), first::text, (first + 1)::text);
END $$;
CREATE FUNCTION malote.create_outbox_partition(first bigint, beyond bigint, margin bigint) RETURNS void
    LANGUAGE plpgsql STRICT SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    PERFORM "malote".authorize_maintenance('"malote".outbox');
    PERFORM "malote".add_partition('"malote".outbox', first::text, first::text, beyond::text);
    IF (SELECT is_called AND last_value + greatest(margin, 0) >= first FROM "malote".outbox_seq_seq) THEN
        RAISE lock_not_available USING MESSAGE = 'the positions are too close to the new partition';
    END IF;
END $$;
CREATE FUNCTION malote.declared_replies(service text, command text) RETURNS jsonb
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
    SELECT jsonb_object_agg(reply ->> 'type', reply ->> 'topic' ORDER BY d.started_at)
      FROM "malote".declaration d, json_array_elements(d.content -> 'topology' -> 'routes') AS route,
           json_array_elements(route -> 'emits') AS reply
     WHERE d.service = $1 AND route -> 'consumes' ->> 'type' = $2
$_$;
CREATE FUNCTION malote.declared_topic(type text, topic text) RETURNS text
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    d record;
    latest record;
    declared jsonb := '[]';
    is_ambiguous boolean := false;
    is_strict boolean;
BEGIN
    FOR d IN SELECT service, strict_mode, started_at, emits -> type AS topics FROM "malote".declaration LOOP
        IF d.topics ? topic THEN
            RETURN topic;
        END IF;
        is_strict := d.strict_mode AND is_strict IS NOT false;
        CONTINUE WHEN d.topics IS NULL;
        IF declared = '[]' THEN
            latest := d;
        ELSE
            is_ambiguous := is_ambiguous OR (d.service <> latest.service AND d.topics <> latest.topics);
            IF d.started_at > latest.started_at THEN
                latest := d;
            END IF;
        END IF;
        declared := declared || d.topics;
    END LOOP;
    IF topic IS NULL AND declared <> '[]' THEN
        IF NOT is_ambiguous AND jsonb_array_length(latest.topics) = 1 THEN
            IF latest.strict_mode OR latest.topics ? type THEN
                RETURN latest.topics ->> 0;
            ELSIF NOT EXISTS (SELECT FROM "malote".setting WHERE name = 'topic-defaults-to-type') THEN
                RETURN latest.topics ->> 0;
            END IF;
        ELSIF declared ? type THEN
            RETURN type;
        END IF;
    END IF;
    -- The caller may be any service of this database, so all must be strict, and all must declare what they emit.
    IF is_strict IS NOT true OR type IS NULL THEN
        RETURN coalesce(topic, type);
    ELSIF EXISTS (SELECT FROM "malote".declaration GROUP BY service HAVING bool_and(emits = '{}')) THEN
        RETURN coalesce(topic, type);
    ELSIF NOT "malote".is_strict_mode(NULL) THEN
        RETURN coalesce(topic, type);
    ELSIF (topic IS NOT NULL OR declared = '[]')
          AND EXISTS (SELECT FROM "malote".setting WHERE name = 'declaration-pending' AND value > extract(epoch FROM "malote".clock())) THEN
        -- the declaration is read from the running application, which may publish before it listens
        RAISE WARNING 'event type "%" is not declared on topic "%" yet', type, coalesce(topic, type);
        RETURN coalesce(topic, type);
    ELSIF declared = '[]' THEN
        RAISE invalid_parameter_value USING MESSAGE = format('event type "%s" is not declared', type),
            HINT = format('Correct the type, or add it to the service''s "emits". Declared types: %s.',
                (SELECT string_agg(DISTINCT t, ', ' ORDER BY t) FROM "malote".declaration, jsonb_object_keys(emits) t));
    END IF;
    RAISE invalid_parameter_value USING
        MESSAGE = CASE WHEN topic IS NULL THEN format('event type "%s" is declared on several topics', type)
                       ELSE format('event type "%s" is not declared on topic "%s"', type, topic) END,
        HINT = format('Pass a declared topic: %s.',
            (SELECT string_agg(DISTINCT t, ', ' ORDER BY t) FROM jsonb_array_elements_text(declared) t));
END
$$;
CREATE FUNCTION malote.derived_id(admission jsonb, subject text) RETURNS uuid
    LANGUAGE plpgsql
    AS $$
DECLARE
    hash constant text := left(encode(sha256(convert_to((admission ->> 'id_seed') || subject, 'UTF8')), 'hex'), 32);
    setting constant text := 'malote_admission.ids_' || left(hash, 2);
    listed constant text := current_setting('malote_admission.ids', true);
    counts jsonb;
    counted integer;
    number integer;
    random text;
    ignored text;
BEGIN
    IF concat(listed, current_setting(setting, true)) = '' THEN
        number := 1;
        ignored := set_config('malote_admission.ids', hash, true);
    ELSE
        counts := coalesce(nullif(current_setting(setting, true), ''), '{}');
        counted := coalesce((counts ->> hash)::integer, 0) + 1;
        number := counted + coalesce(octet_length(listed) - octet_length(replace(listed, hash, '')), 0) / 32;
        IF octet_length(listed) > 8192 THEN
            ignored := set_config(setting, (counts || jsonb_build_object(hash, counted))::text, true);
        ELSE
            ignored := set_config('malote_admission.ids', concat(listed, ' ', hash), true);
        END IF;
    END IF;
    random := encode(sha256(concat(hash, number)::bytea), 'hex');
    RETURN concat(lpad(to_hex((admission ->> 'id_millis')::bigint), 12, '0'), '7', left(random, 3), '8', right(random, 15))::uuid;
END
$$;
CREATE FUNCTION malote.detect_bytes_encoding(payload bytea, content_type text) RETURNS text
    LANGUAGE plpgsql IMMUTABLE
    AS $_$
DECLARE
    ends constant text := replace(
        encode(substr(payload, 1, 100) || substr(payload, greatest(101, length(payload) - 29)), 'escape'), E'\\\\', E'\\');
BEGIN
    IF "malote".is_binary(content_type)
       AND ends ~ '^([[{]?-?[0-9]{1,3}(, ?-?[0-9]{1,3}){2}[-0-9, ]*[]}]?|[{]"0":[0-9]+,"1":[0-9":,]+[}])$'
    THEN
        RETURN 'bytes written as a list of numbers';
    END IF;
    RETURN "malote".detect_encoding(ends);
END
$_$;
CREATE FUNCTION malote.detect_encoding(value text) RETURNS text
    LANGUAGE plpgsql IMMUTABLE
    AS $_$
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
$_$;
CREATE FUNCTION malote.detect_json_encoding(payload json) RETURNS text
    LANGUAGE plpgsql STABLE
    AS $_$
DECLARE
    content text;
BEGIN
    IF json_typeof(payload) <> 'string' THEN
        RETURN "malote".detect_encoding(payload::text);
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
    RETURN "malote".detect_encoding(content);
EXCEPTION WHEN data_exception OR statement_too_complex THEN
    RETURN "malote".detect_encoding(content);
END
$_$;
CREATE FUNCTION malote.drop_partition(parent regclass, first text, beyond text) RETURNS void
    LANGUAGE plpgsql STRICT SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    part regclass;
BEGIN
    IF parent NOT IN ('"malote".outbox'::regclass, '"malote".inbox'::regclass) THEN
        RAISE insufficient_privilege USING MESSAGE = format('permission denied: %s is neither the outbox nor the inbox', parent);
    END IF;
    PERFORM "malote".authorize_maintenance(parent);
    EXECUTE format('LOCK TABLE ONLY %s IN ACCESS EXCLUSIVE MODE', parent);
    part := "malote".lock_partition(parent, first, beyond);
    IF pg_relation_size(part) > 0 THEN
        RAISE lock_not_available USING MESSAGE = 'the partition is not empty';
    END IF;
    EXECUTE format('DROP TABLE %s', part);
END $$;
CREATE FUNCTION malote.empty_inbox_partition(first date, beyond date, keep interval) RETURNS void
    LANGUAGE plpgsql STRICT SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    cutoff timestamptz := "malote".clock() - greatest(keep, interval '0');
    part regclass;
    is_needed boolean;
BEGIN
    PERFORM "malote".authorize_maintenance('"malote".inbox');
    part := "malote".lock_partition('"malote".inbox', first::text, beyond::text);
    EXECUTE format($check$SELECT EXISTS (SELECT FROM %1$s WHERE state IN ('parked', 'dead'))
                              OR EXISTS (SELECT FROM %1$s WHERE at > $1)$check$, part) INTO is_needed USING cutoff;
    IF is_needed OR beyond > (cutoff AT TIME ZONE 'UTC')::date THEN
        RAISE lock_not_available USING MESSAGE = 'the partition has rows that are open or recent';
    END IF;
    EXECUTE format('TRUNCATE TABLE ONLY %s', part);
END $_$;
CREATE FUNCTION malote.empty_outbox_partition(first bigint, beyond bigint) RETURNS void
    LANGUAGE plpgsql STRICT SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    IF NOT "malote".authorize_maintenance('"malote".outbox')
       AND NOT EXISTS (SELECT FROM "malote".relay WHERE high >= beyond - 1 AND NOT gaps && int8range(first, beyond)) THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'the partition may have unpublished rows';
    END IF;
    EXECUTE format('TRUNCATE TABLE ONLY %s', "malote".lock_partition('"malote".outbox', first::text, beyond::text));
END $$;
CREATE FUNCTION malote.end_flows(token text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_custom_plan'
    AS $$
DECLARE
    body constant text := split_part(token, '.', 2);
    admission jsonb;
BEGIN
    PERFORM FROM "malote".token_key k
     WHERE encode(sha256(k.secret || sha256(k.secret || convert_to(body, 'UTF8'))), 'hex') = split_part(token, '.', 1);
    IF NOT FOUND THEN
        RAISE invalid_parameter_value USING MESSAGE = 'end_flows(): the token is not from a sidecar of this database';
    END IF;
    -- a trigger would run as the owner
    LOCK TABLE "malote".flow IN ROW EXCLUSIVE MODE;
    IF EXISTS (SELECT FROM pg_trigger WHERE tgrelid = '"malote".flow'::regclass AND NOT tgisinternal) THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'the table "malote".flow has a trigger; drop it';
    END IF;
    admission := convert_from(decode(body, 'base64'), 'UTF8');
    WITH ended AS (
        DELETE FROM "malote".flow f
         WHERE f.ended_at IS NULL AND f.key = admission -> 'flows' ->> 'key' AND f.consumer = admission ->> 'consumer'
           AND admission -> 'flows' -> 'types' ? f.type
        RETURNING f.*
    )
    INSERT INTO "malote".flow (consumer, type, key, event_id, begun_at, due_at, ended_at)
    SELECT consumer, type, key, event_id, begun_at, due_at, "malote".clock() FROM ended WHERE due_at <= "malote".clock();
END
$$;
CREATE FUNCTION malote.end_run(admission jsonb, has_replied boolean) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF has_replied <> ((admission ->> 'request')::bigint < 0) THEN
        UPDATE "malote".inbox i SET request = -i.request
         WHERE i.consumer = admission ->> 'consumer' AND i.event_id = (admission ->> 'id')::uuid AND i.day = (admission ->> 'day')::date;
    END IF;
END
$$;
CREATE FUNCTION malote.enter_lane(admission jsonb) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF (admission ->> 'id')::uuid <> (
        SELECT p.event_id FROM "malote".parked p
         WHERE p.consumer = admission ->> 'consumer' AND p.topic = admission ->> 'topic' AND p.key = admission ->> 'lane'
         ORDER BY p.n LIMIT 1)
    THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'admit(): an earlier event with this key has just been redriven',
            HINT = 'Roll back. The sidecar retries this event after that one.';
    END IF;
    -- as in record_overtaking.sql; a retry is counted when the sidecar settles it
    UPDATE "malote".lane l SET passed = l.passed + 1
     WHERE l.consumer = admission ->> 'consumer' AND l.topic = admission ->> 'topic' AND l.key = admission ->> 'lane'
       AND l.dead > 0 AND admission ? 'own_id';
END
$$;
CREATE FUNCTION malote.erase_failure_detail() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    NEW.failure_detail := NULL;
    RETURN NEW;
END $$;
CREATE FUNCTION malote.find_response(service text, requests bytea[], fingerprint bytea, form_fingerprint bytea) RETURNS json
    LANGUAGE plpgsql
    AS $_$
DECLARE
    candidate bytea;
    stored record;
BEGIN
    FOREACH candidate IN ARRAY requests LOOP
        SELECT (r.fingerprint = $3 OR r.form_fingerprint = $4) IS TRUE AS is_same, r.service, r.status, r.headers, r.body,
               r.lease_until - "malote".clock() AS remaining
          INTO stored FROM "malote".idempotency r WHERE r.request = candidate;
        CONTINUE WHEN NOT FOUND OR (stored.service <> $1 AND "malote".original_name(stored.service) <> $1);
        IF stored.is_same AND stored.status IS NOT NULL THEN
            RETURN "malote".http_response(stored.status, stored.headers::jsonb || '[["idempotency-replayed", "true"]]', stored.body);
        ELSIF NOT stored.is_same OR stored.remaining > '0' THEN
            RETURN "malote".request_conflict(stored.is_same, stored.remaining);
        END IF;
    END LOOP;
    RETURN NULL;
END
$_$;
CREATE FUNCTION malote.finish_handler() RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '')::jsonb;
BEGIN
    IF admission IS NULL OR current_setting('malote_admission.awaits', true) IS DISTINCT FROM 'finish_handler' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'finish_handler(): no handler is running in this transaction',
            HINT = 'A handler must not commit or roll back. Stop if begin_handler() or begin_batch() returns false.';
    ELSIF admission ? 'address' AND NOT admission ? 'has_reply' THEN
        RAISE integrity_constraint_violation USING MESSAGE = 'finish_handler(): a command was admitted, but reply() was not called';
    END IF;
    RETURN "malote".clear_admission();
END
$$;
CREATE FUNCTION malote.finish_request(status integer, headers json, body bytea) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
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
        DELETE FROM "malote".idempotency r WHERE r.request = request_hash;
    ELSIF length(body) > 1048576 THEN
        RAISE program_limit_exceeded USING MESSAGE = format('finish_request(): the body has %s bytes; the limit is 1048576', length(body));
    ELSE
        UPDATE "malote".idempotency r
           SET status = $1, body = coalesce($3, ''), done_at = "malote".clock(), headers = (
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
    PERFORM "malote".clear_admission();
    RETURN is_stored;
END
$_$;
CREATE FUNCTION malote.finish_upgrade() RETURNS SETOF text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '200ms'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
    old record;
    has_rows boolean;
BEGIN
    -- interrupts autovacuum, and blocks no reader or writer
    PERFORM set_config('lock_timeout', (extract(epoch FROM current_setting('deadlock_timeout')::interval)::int + 2) || 's', true);
    LOCK TABLE "malote".outbox, "malote".inbox IN SHARE UPDATE EXCLUSIVE MODE;
    SET LOCAL lock_timeout = '200ms';
    LOCK TABLE "malote".outbox, "malote".inbox IN ACCESS EXCLUSIVE MODE;
    FOR old IN SELECT * FROM "malote".list_partitions() WHERE NOT is_fixed LOOP
        has_rows := pg_relation_size(old.part) > 0;
        -- at a stricter level, the snapshot is older than the lock
        IF has_rows AND current_setting('transaction_isolation') = 'read committed' THEN
            EXECUTE format('SELECT true FROM %s ORDER BY %s LIMIT 1', old.part, old.key) INTO has_rows;
        END IF;
        IF has_rows IS NOT TRUE THEN
            EXECUTE format('DROP TABLE %s', old.part);
        END IF;
    END LOOP;
    RETURN QUERY SELECT "malote".index_inbox_ages()
                 UNION ALL SELECT "malote".replace_primary_key('"malote".outbox')
                 UNION ALL SELECT "malote".replace_primary_key('"malote".inbox');
    IF FOUND THEN
        RETURN NEXT 'SELECT "malote".finish_upgrade()';
    END IF;
    PERFORM "malote".configure_partition(part) FROM "malote".list_partitions();
END $$;
CREATE FUNCTION malote.finish_with_event(type text, topic text, id uuid, key text, headers json, payload bytea) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
    IF current_setting('malote_admission.statement', true) IS DISTINCT FROM 'begin_event'
       OR current_setting('malote_admission.ids', true) <> '' OR getdatabaseencoding() <> 'UTF8'
    THEN
        PERFORM "malote".publish_event(type, payload, key, topic, NULL, NULL, NULL);
        RETURN "malote".finish_handler();
    END IF;
    topic := nullif("malote".declared_topic(type, topic), CASE WHEN topic IS NULL THEN type END);
    INSERT INTO "malote".outbox (type, topic, id, key, headers, payload) VALUES ($1, $2, $3, $4, $5, $6);
    RETURN "malote".track_flows(type) IS NOT NULL AND "malote".clear_admission();
END
$_$;
CREATE FUNCTION malote.finish_with_events(types text[], topics text[], type_numbers integer[], positions integer[], ids uuid[], keys text[], headers text[], payloads bytea[]) RETURNS boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    is_plain constant boolean := (current_setting('malote_admission.ids', true) <> '') IS NOT TRUE AND getdatabaseencoding() = 'UTF8';
    has_flows boolean := false;
    stored_topics text[];
BEGIN
    FOR n IN 1 .. cardinality(types) LOOP
        stored_topics[n] := nullif("malote".declared_topic(types[n], topics[n]), CASE WHEN topics[n] IS NULL THEN types[n] END);
        has_flows := has_flows OR "malote".may_have_flows(types[n]);
    END LOOP;
    IF is_plain AND has_flows THEN
        PERFORM "malote".append_event(e.id, types[e.n], stored_topics[e.n], e.key, e.attributes::json, e.payload)
           FROM unnest(type_numbers, ids, keys, headers, payloads) AS e (n, id, key, attributes, payload);
    ELSIF is_plain THEN
        INSERT INTO "malote".outbox (id, type, topic, key, headers, payload)
        SELECT unnest(ids), types[unnest(type_numbers)], stored_topics[unnest(type_numbers)], unnest(keys), unnest(headers)::json,
               unnest(payloads);
    ELSE
        PERFORM CASE e.place WHEN 0 THEN "malote".publish_event(types[e.n], e.payload, e.key, topics[e.n], NULL, NULL, NULL)
                ELSE "malote".publish_for(e.place, types[e.n], convert_from(e.payload, 'UTF8'), e.key, topics[e.n]) END
           FROM unnest(type_numbers, positions, keys, payloads) AS e (n, place, key, payload);
    END IF;
    RETURN "malote".finish_handler();
END
$$;
CREATE FUNCTION malote.finish_with_replies(replies json) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    batch constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    reply json;
    n integer := 0;
    ignored text;
BEGIN
    IF (batch ?& '{batch,address}' AND current_setting('malote_admission.awaits', true) = 'finish_handler') IS NOT TRUE THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'finish_with_replies(): no batch of commands is running in this transaction',
            HINT = 'A handler must not commit or roll back. Stop if begin_commands() returns false.';
    ELSIF json_typeof(replies) IS DISTINCT FROM 'array' OR json_array_length(replies) <> (batch ->> 'batch')::integer THEN
        RAISE integrity_constraint_violation USING
            MESSAGE = format('finish_with_replies() needs a JSON array of %s replies', batch ->> 'batch');
    END IF;
    FOREACH reply IN ARRAY ARRAY(SELECT json_array_elements(replies)) LOOP
        n := n + 1;
        ignored := set_config('malote_admission.current',
                              split_part(current_setting('malote_admission.batch_' || n % 16), E'\n', (n + 15) / 16), true);
        ignored := "malote".reply_bytes(reply ->> 0, convert_to(reply ->> 1, 'UTF8'), NULL, reply ->> 2);
    END LOOP;
    RETURN "malote".clear_admission();
END
$$;
CREATE FUNCTION malote.form_content(body bytea) RETURNS bytea
    LANGUAGE plpgsql STABLE
    AS $_$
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
$_$;
CREATE FUNCTION malote.grant_like(new regclass, existing regclass) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    privilege record;
BEGIN
    FOR privilege IN
        SELECT privilege_type, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role
          FROM pg_class, aclexplode(relacl) WHERE oid = existing AND grantee <> relowner
    LOOP
        EXECUTE format('GRANT %s ON %s TO %s', privilege.privilege_type, new, privilege.role);
    END LOOP;
END $$;
CREATE FUNCTION malote.guard_commit(awaited text) RETURNS text
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF concat(current_setting('malote_admission.awaits', true), current_setting('malote_admission.current', true)) <> '' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'this transaction has an unfinished handler or request',
            HINT = 'Finish it or roll back first. A connection must not return to its pool with an open transaction.';
    END IF;
    RETURN set_config('malote_admission.awaits', awaited, true);
END
$$;
CREATE FUNCTION malote.http_problem(status integer, kind text, title text, detail text, headers jsonb DEFAULT '[]'::jsonb) RETURNS json
    LANGUAGE sql STABLE
    AS $$
    SELECT "malote".http_response(status, '[["content-type", "application/problem+json"]]' || headers, convert_to(row_to_json(p)::text, 'UTF8'))
      FROM (SELECT 'urn:malote:problem:' || kind AS type, title, status, detail) AS p
$$;
CREATE FUNCTION malote.http_response(status integer, headers jsonb, body bytea) RETURNS json
    LANGUAGE sql STABLE
    AS $$
    SELECT json_build_object('status', status, 'headers', headers, 'body', replace(encode(body, 'base64'), E'\n', ''))
$$;
CREATE FUNCTION malote.identifier_fault(value text) RETURNS text
    LANGUAGE plpgsql STABLE
    AS $_$
BEGIN
    IF value = ANY ('{undefined,"null",None,<nil>,NaN,Optional.empty,00000000-0000-0000-0000-000000000000}') THEN
        RETURN 'looks like a missing value';
    -- the usual case
    ELSIF value ~ '^[a-zA-Z0-9_:/-]+$' THEN
        RETURN NULL;
    END IF;
    RETURN CASE
        WHEN "malote".is_blank(value) THEN 'is blank'
        WHEN value ~ '^"[^"]*"$' THEN 'looks like a JSON string with its quotes'
        WHEN value ~ '^-?[0-9]([.][0-9]+)?(e[+]|E)[0-9]+$' THEN 'looks like a rounded floating-point number'
        WHEN value = '{}' THEN 'looks like an object''s default string form'
        ELSE 'looks like ' || "malote".detect_encoding(value)
    END;
END
$_$;
CREATE FUNCTION malote.index_inbox_ages() RETURNS SETOF text
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
    SELECT "malote".build_index('INDEX', name || '_age',
               format($i$%s (%s) WHERE state IN ('done', 'discarded')$i$, part, CASE name WHEN 'inbox_rest' THEN 'day, at' ELSE 'at' END),
               pg_relation_size(part))
      FROM "malote".list_partitions() WHERE lacks_age_index AND is_owned
$_$;
CREATE FUNCTION malote.inherit_headers(headers json, admission jsonb) RETURNS json
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
    missing jsonb;
BEGIN
    IF strpos(headers::text, '"') = 0 THEN
        RETURN coalesce(admission -> 'headers', '{}');
    END IF;
    missing := (admission -> 'headers')
               - ARRAY(SELECT "malote".attribute_name(h.key) FROM json_each(headers) h WHERE json_typeof(h.value) <> 'null');
    -- last, where they also replace a header that is null; json_strip_nulls removes the spaces
    RETURN left(rtrim(headers::text, E' \t\r\n'), -1)
           || CASE WHEN missing <> '{}' THEN ',' || substr(json_strip_nulls(missing::json)::text, 2) ELSE '}' END;
END
$$;
CREATE FUNCTION malote.is_binary(content_type text) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
    SELECT content_type ~* 'octet-stream|proto|avro|thrift|msgpack|cbor|bson|zip|zstd|pdf|^(image|audio|video)/'
       AND content_type !~* 'json|xml|^text/'
$$;
CREATE FUNCTION malote.is_blank(value text) RETURNS boolean
    LANGUAGE sql STABLE
    AS $_$
    SELECT value COLLATE "C" NOT BETWEEN '!' AND '~'
       AND encode(convert_to(value, 'UTF8'), 'hex') ~ '^(0[9a-d]|20|c285|c2a0|e19a80|e2808[0-9a]|e280a[89f]|e2819f|e38080)*$'
$_$;
CREATE FUNCTION malote.is_plain_header(name text, attribute text, value text) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $_$
    SELECT name = attribute AND value ~ '^"[a-z0-9_:/-]+"$' AND CASE WHEN name = 'traceparent'
        THEN value LIKE '"00-________________________________-________________-0_"'
        ELSE octet_length(value) < 36 AND value <> ALL (ARRAY['"undefined"', '"null"']) AND name NOT LIKE 'data%'
             AND name <> ALL ('{"",sequence,specversion,type,partitionkey,malotegivenid,tracestate}') END
$_$;
CREATE FUNCTION malote.is_saga_unchanged(saga uuid, revision bigint) RETURNS boolean
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET enable_seqscan TO 'off'
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
    RETURN EXISTS (SELECT FROM "malote".saga s WHERE s.id = $1 AND s.revision = $2 AND s.xmax IN ('0', s.xmin))
       AND NOT EXISTS (SELECT FROM "malote".saga_cancellation c WHERE c.saga = $1);
END
$_$;
CREATE FUNCTION malote.is_strict_mode(type text) RETURNS boolean
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    SELECT coalesce(bool_and(strict_mode) FILTER (WHERE emits ? type), bool_and(strict_mode) AND NOT EXISTS (
               SELECT FROM "malote".release WHERE seen_at > "malote".clock() - interval '7 days'
                                            AND consumer NOT IN (SELECT service FROM "malote".declaration)), false)
      FROM "malote".declaration
$$;
CREATE FUNCTION malote.key_as_integer(key text) RETURNS text
    LANGUAGE plpgsql IMMUTABLE
    AS $_$
BEGIN
    IF key ~ '^[-+]?[0-9]{1,200}([.][0-9]{1,200})?([eE][-+]?[0-9]{1,2})?$' THEN
        RETURN CASE WHEN key::numeric = trunc(key::numeric) THEN trunc(key::numeric)::text END;
    END IF;
    RETURN NULL;
END
$_$;
CREATE FUNCTION malote.key_as_uuid(key text) RETURNS uuid
    LANGUAGE sql IMMUTABLE
    AS $_$
    SELECT CASE WHEN key ~ replace('^([0-9a-fA-F]{32}|U|[{]U[}]|urn:uuid:U)$', 'U', '[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}')
                THEN replace(key, 'urn:uuid:', '')::uuid END
$_$;
CREATE FUNCTION malote.key_space() RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM "malote".store_identity) THEN
        INSERT INTO "malote".store_identity (id)
        VALUES (coalesce((SELECT s.value FROM "malote".setting s WHERE s.name = 'log:outbox'),
                         uuid_hash_extended(gen_random_uuid(), 0) & 9223372036854775807 | 1))
        ON CONFLICT DO NOTHING;
    END IF;
    RETURN (SELECT left(encode(sha256(convert_to('keys ' || i.id, 'UTF8')), 'hex'), 16) FROM "malote".store_identity i);
END
$$;
CREATE FUNCTION malote.length_prefixed(value text) RETURNS bytea
    LANGUAGE sql STABLE
    AS $$ SELECT int8send(length(convert_to(value, 'UTF8'))) || convert_to(value, 'UTF8') $$;
CREATE FUNCTION malote.limit_timeout(setting text, milliseconds text) RETURNS text
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN CASE WHEN current_setting(setting)::interval NOT BETWEEN interval '1 millisecond' AND milliseconds::bigint * interval '1 millisecond'
                THEN set_config(setting, milliseconds, true) END;
END
$$;
CREATE FUNCTION malote.list_partitions() RETURNS TABLE(parent regclass, part regclass, name text, is_fixed boolean, is_owned boolean, key text, key_index name, lacks_age_index boolean)
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    SELECT t.parent, c.oid, c.relname, c.relname IN ('outbox_rest', 'inbox_rest', 'inbox_undated'), pg_has_role(c.relowner, 'USAGE'), t.key,
           (SELECT n.relname FROM pg_index x JOIN pg_class n ON n.oid = x.indexrelid
             WHERE x.indrelid = c.oid AND x.indisunique AND x.indisvalid AND NOT x.indisprimary
               AND pg_get_indexdef(n.oid) LIKE '% USING btree (' || t.key || ')' LIMIT 1),
           c.relname IN ('inbox_rest', 'inbox_undated') AND NOT EXISTS (
               SELECT FROM pg_index x JOIN pg_class n ON n.oid = x.indexrelid
                WHERE x.indrelid = c.oid AND x.indisvalid AND n.relname = c.relname || '_age')
      FROM (VALUES ('"malote".outbox'::regclass, 'seq'), ('"malote".inbox', 'consumer, event_id, day')) AS t (parent, key)
      JOIN pg_inherits i ON i.inhparent = t.parent JOIN pg_class c ON c.oid = i.inhrelid
$$;
CREATE FUNCTION malote.lock_partition(parent regclass, first text, beyond text) RETURNS regclass
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    part regclass := (SELECT c.oid FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid
                       WHERE i.inhparent = parent
                         AND pg_get_expr(c.relpartbound, c.oid) = format('FOR VALUES FROM (%L) TO (%L)', first, beyond));
BEGIN
    IF part IS NULL THEN
        RAISE undefined_table USING MESSAGE = format('%s has no partition from %s to %s', parent, first, beyond);
    END IF;
    EXECUTE format('LOCK TABLE ONLY %s IN ACCESS EXCLUSIVE MODE', part);
    -- it would run as the owner, whoever has created it
    IF EXISTS (SELECT FROM pg_trigger WHERE tgrelid = part AND tgtype & 32 <> 0) THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = format('%s has a TRUNCATE trigger; drop it', part);
    END IF;
    RETURN part;
END $$;
CREATE FUNCTION malote.lock_request(request bytea, fingerprint bytea) RETURNS json
    LANGUAGE plpgsql
    AS $$
DECLARE
    name constant text := "malote".request_lock_name(request);
    content constant integer := hashtext(encode(fingerprint, 'hex'));
BEGIN
    IF pg_try_advisory_xact_lock(hashtextextended(name, 0)) THEN
        PERFORM pg_try_advisory_xact_lock_shared(hashtext(name), content);
        RETURN NULL;
    END IF;
    RETURN "malote".request_conflict(content::oid = ALL ("malote".locked_fingerprints(name)), '1 second');
END
$$;
CREATE FUNCTION malote.locked_fingerprints(name text) RETURNS oid[]
    LANGUAGE sql
    AS $$
    SELECT ARRAY(SELECT l.objid FROM pg_locks l JOIN pg_database d ON d.oid = l.database
                  WHERE l.locktype = 'advisory' AND l.objsubid = 2 AND l.classid = hashtext(name)::oid AND d.datname = current_database())
$$;
CREATE FUNCTION malote.look_up_request(request bytea, fingerprint bytea) RETURNS json
    LANGUAGE sql
    AS $$ SELECT "malote".find_response(NULL, ARRAY[request], fingerprint, NULL) $$;
CREATE FUNCTION malote.mark_outbox() RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    previous constant text := current_setting('malote_admission.mark', true);
    latest bigint;
BEGIN
    BEGIN
        latest := currval('"malote".outbox_seq_seq');
    EXCEPTION WHEN object_not_in_prerequisite_state THEN
        -- the session has not appended yet
        latest := 0;
    END;
    RETURN set_config('malote_admission.mark', latest::text, true) IS NOT DISTINCT FROM previous;
END
$$;
CREATE FUNCTION malote.may_continue_run(admission jsonb) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN coalesce((SELECT i.at FROM "malote".inbox i
                      WHERE i.consumer = admission ->> 'consumer' AND i.event_id = (admission ->> 'id')::uuid
                        AND i.day = (admission ->> 'day')::date)
                    > "malote".clock() - (admission ->> 'run_ms')::bigint * interval '1 millisecond', false);
END
$$;
CREATE FUNCTION malote.may_have_flows(event_type text) RETURNS boolean
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    PERFORM FROM "malote".setting WHERE left(name, 5) = 'flow:' AND (strpos(name, event_type) > 0 OR name LIKE E'%\\\\%');
    RETURN FOUND;
END
$$;
CREATE FUNCTION malote.member_difference(stored jsonb, given jsonb, is_lower boolean) RETURNS text
    LANGUAGE plpgsql IMMUTABLE STRICT
    SET jit TO 'off'
    AS $$
BEGIN
    IF stored = given THEN
        RETURN NULL;
    END IF;
    RETURN (SELECT path FROM (VALUES (stored, 1), (given, -1)) AS schemas (root, sign), "malote".schema_fields(root) AS path
             WHERE path ~ '[.[]' GROUP BY path HAVING sum(sign) > 0 OR (sum(sign) < 0 AND NOT is_lower) ORDER BY path LIMIT 1);
END
$$;
CREATE FUNCTION malote.new_origin(hashes text) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    horizon constant bigint := coalesce((SELECT s.value FROM "malote".setting s WHERE s.name = 'saga-horizon'), 0);
BEGIN
    RETURN concat_ws('.', greatest(floor(extract(epoch FROM "malote".clock()) * 1000)::bigint, horizon + 1), horizon, hashes);
END
$$;
CREATE FUNCTION malote.note_lineage(is_witness boolean) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET "TimeZone" TO 'UTC'
    AS $$
DECLARE
    server text;
    timeline bigint;
    known text[];
    changed text[];
BEGIN
    -- managed servers may withhold either
    BEGIN
        server := (pg_control_system()).system_identifier;
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR internal_error THEN
    END;
    BEGIN
        timeline := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state OR internal_error THEN
    END;
    known := ARRAY(SELECT name FROM "malote".setting WHERE starts_with(name, 'lineage:'));
    WITH stored AS (
        INSERT INTO "malote".setting AS s (name, value)
        SELECT 'lineage:' || part, value FROM (
            VALUES ('server', server::bigint), ('timeline', timeline), ('tables', '"malote".saga'::regclass::oid::bigint),
                   ('database', (SELECT oid::bigint FROM pg_database WHERE datname = current_database()))) AS parts (part, value)
         WHERE value IS NOT NULL
        ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE s.value <> excluded.value
        RETURNING name)
    SELECT array_agg(name) INTO changed FROM stored WHERE name = ANY (known) AND NOT (is_witness AND name = 'lineage:timeline');
    IF changed IS NULL THEN
        RETURN;
    END IF;
    INSERT INTO "malote".incident (kind, service, detail)
    SELECT 'database-restored', own.service, concat(
               'the database was restored, moved or failed over. Unfinished sagas of functions: ', count(s.id) FILTER (WHERE s.ended_at IS NULL),
               '. Last change to a saga: ' || to_char(max(s.changed_at), 'YYYY-MM-DD"T"HH24:MI:SS"Z"'))
      FROM (SELECT DISTINCT service, definition FROM "malote".saga_document WHERE document ~ '"stuck_on_failure"\s*:\s*true') AS own
      LEFT JOIN "malote".saga s USING (definition) GROUP BY own.service;
END
$$;
CREATE FUNCTION malote.notify_relay() RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    -- the function behind pg_sequences; a SELECT from the sequence would take a predicate lock
    IF coalesce(pg_sequence_last_value('"malote".notify_until'), 0) - currval('"malote".outbox_seq_seq') NOT BETWEEN 0 AND 31 THEN
        RETURN;
    END IF;
    IF current_setting('max_prepared_transactions') = '0'
       -- malote's shared transactions have this mark, and run again after a timeout
       AND (current_setting('lock_timeout')::interval NOT BETWEEN '1 ms' AND '999 ms' OR current_setting('transaction_deferrable')::bool)
       AND pg_notification_queue_usage() < 0.25
    THEN
        -- the channel has the schema's name without quotes, and is truncated as by LISTEN
        PERFORM pg_notify(replace('"malote".outbox', '"', '')::name::text, '');
    END IF;
END
$$;
CREATE FUNCTION malote.origin_hashes(saga uuid, definition text, state text) RETURNS text
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    cause constant text := nullif(current_setting('malote_admission.current', true), '')::jsonb #>> '{headers,causationid}';
BEGIN
    -- jsonb ignores spacing and the order of members, but would write out all digits of a large exponent
    IF state !~ '[,:[][[:space:]]*-?[0-9.]+[eE][-+]?[0-9]{3}' THEN
        BEGIN
            state := "malote".readable_json(state)::jsonb::text;
        EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
            NULL;
        END;
    END IF;
    RETURN concat_ws('.', left(encode(sha256(convert_to(saga::text || 'state' || state, 'UTF8')), 'hex'), 16),
                     left(encode(sha256(convert_to(definition || 'cause' || cause, 'UTF8')), 'hex'), 16));
END
$$;
CREATE FUNCTION malote.original_name(service text) RETURNS text
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    RETURN coalesce((SELECT latest.original FROM "malote".consumer_name n
                       JOIN "malote".consumer_name latest ON latest.consumer = coalesce(n.successor, n.consumer)
                      WHERE n.consumer = service), service);
END
$$;
CREATE FUNCTION malote.parse_request_key(header text, OUT key text, OUT fault text) RETURNS record
    LANGUAGE plpgsql IMMUTABLE
    AS $_$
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
$_$;
CREATE FUNCTION malote.prepend_header(headers json, name text, value text) RETURNS json
    LANGUAGE sql STABLE
    AS $$
    SELECT concat('{"', name, '":', to_json(value), CASE WHEN strpos(headers::text, '"') > 0 THEN ',' END,
                  substr(headers::text, strpos(headers::text, '{') + 1))::json
$$;
CREATE FUNCTION malote.publish(type text, payload bytea, key numeric, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload bytea, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload bytea, key uuid, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload json, key numeric, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload json, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload json, key uuid, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key numeric, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key uuid, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key numeric, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key uuid, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload bytea, key numeric, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload bytea, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload bytea, key uuid, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload json, key numeric, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload json, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload json, key uuid, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key numeric, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key uuid, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key numeric, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key uuid, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload bytea, key numeric, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload bytea, key text, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload bytea, key uuid, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload json, key numeric, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload json, key text, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload json, key uuid, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key numeric, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key text, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key uuid, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key numeric, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key text, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key uuid, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload bytea, key numeric, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload bytea, key text, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload bytea, key uuid, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload json, key numeric, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload json, key text, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload json, key uuid, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key numeric, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key text, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key uuid, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key numeric, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key text, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key uuid, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload anycompatible, key numeric, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text, id numeric DEFAULT NULL::numeric) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type text, payload anycompatible, key numeric, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text, id text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type text, payload anycompatible, key numeric, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text, id uuid DEFAULT NULL::uuid) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type text, payload anycompatible, key text DEFAULT NULL::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text, id numeric DEFAULT NULL::numeric) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type text, payload anycompatible, key text DEFAULT NULL::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text, id text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type text, payload anycompatible, key text DEFAULT NULL::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text, id uuid DEFAULT NULL::uuid) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type text, payload anycompatible, key uuid, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text, id numeric DEFAULT NULL::numeric) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type text, payload anycompatible, key uuid, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text, id text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type text, payload anycompatible, key uuid, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text, id uuid DEFAULT NULL::uuid) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type character varying, payload anycompatible, key numeric, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text, id numeric DEFAULT NULL::numeric) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type character varying, payload anycompatible, key numeric, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text, id text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type character varying, payload anycompatible, key numeric, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text, id uuid DEFAULT NULL::uuid) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type character varying, payload anycompatible, key text DEFAULT NULL::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text, id numeric DEFAULT NULL::numeric) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type character varying, payload anycompatible, key text DEFAULT NULL::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text, id text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type character varying, payload anycompatible, key text DEFAULT NULL::text, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text, id uuid DEFAULT NULL::uuid) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type character varying, payload anycompatible, key uuid, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text, id numeric DEFAULT NULL::numeric) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type character varying, payload anycompatible, key uuid, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text, id text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish(type character varying, payload anycompatible, key uuid, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text, id uuid DEFAULT NULL::uuid) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)$_$;
CREATE FUNCTION malote.publish_bytes(type text, payload bytea, key text, topic text, headers json, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE plpgsql
    AS $_$BEGIN RETURN "malote".publish_event($1, $2, $3, $4, $5, $6, NULL); END$_$;
CREATE FUNCTION malote.publish_event(type text, payload bytea, key text, topic text, headers json, due_at timestamp with time zone, id_argument text) RETURNS uuid
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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
    IF "malote".is_blank(type) IS NOT FALSE THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the event type is NULL or blank';
    ELSIF admission ? 'batch' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'publish() cannot tell which event of the batch is the cause',
            HINT = 'Use publish_for().';
    END IF;
    destination := "malote".declared_topic(type, topic);
    IF destination ~ '[^a-zA-Z0-9._-]' OR octet_length(destination) > 249 OR destination = ANY ('{"",.,..}') THEN
        RAISE invalid_parameter_value USING MESSAGE = format('invalid topic name "%s"', destination),
            HINT = 'Use 1 to 249 of the characters a-z A-Z 0-9 . _ - The topic defaults to the event type.';
    END IF;
    IF payload IS NULL THEN
        RAISE not_null_violation USING MESSAGE = 'the payload is NULL', HINT = 'Pass ''{}'' for an event without data.';
    END IF;
    IF key IS NOT NULL AND "malote".identifier_fault(key) IS NOT NULL THEN
        -- the admitted event's key is its producer's mistake
        IF key IS DISTINCT FROM coalesce(admission ->> 'key', admission ->> 'lane') THEN
            PERFORM "malote".report_mistake(type, 'the key ' || "malote".identifier_fault(key),
                'Pass it as a plain string, or NULL for an unordered event.');
        END IF;
        key := CASE WHEN NOT "malote".is_blank(key) THEN key END;
    END IF;
    IF due_at IS NOT NULL THEN
        IF NOT isfinite(due_at) THEN
            RAISE invalid_parameter_value USING MESSAGE = 'due_at is infinite';
        ELSIF due_at > '20000-01-01Z' OR due_at BETWEEN '1970-01-10Z' AND '1970-03-01Z' THEN
            PERFORM "malote".report_mistake(type, format('due_at is in the year %s', extract(year FROM due_at)),
                'Check whether the Unix time counts seconds or milliseconds.');
        END IF;
    END IF;
    -- No rule applies to the attributes that a sidecar passes on, so they need reading only near the size limit.
    -- In the size, no text counts more than twice.
    IF coalesce(headers::text, '{}') = '{}' AND id_argument IS NULL
       AND (inherited - '{source,correlationid,causationid,traceparent,tracestate,malotesaga,malotesagaversion,malotesagaid,
                          malotesagaoperation,malotesagaundoes,malotesagaorigin,malotesagarun}'::text[] = '{}') IS NOT FALSE
       AND octet_length(payload) < 900000 AND octet_length(concat(type, key, admission_text)) < 40000 AND getdatabaseencoding() = 'UTF8'
    THEN
        headers := coalesce(inherited::json, '{}');
        is_correlated := inherited ->> 'correlationid' IS NOT NULL;
        ignored := "malote".check_payload(type, payload, 'application/json') IS NULL;
    ELSE
        IF json_typeof(headers) IS DISTINCT FROM 'object' THEN
            IF json_typeof(headers) <> 'null' THEN
                RAISE invalid_parameter_value USING MESSAGE = format('the headers are a JSON %s, not an object', json_typeof(headers)),
                    HINT = 'If they are a string, they may have been encoded twice.';
            END IF;
            headers := '{}';
        END IF;
        IF id_argument IS NOT NULL THEN
            headers := "malote".add_id_header(headers, id_argument);
        END IF;
        IF admission IS NOT NULL THEN
            headers := "malote".inherit_headers(headers, admission);
        END IF;
        attributes := "malote".read_headers(type, key, headers, inherited);
        is_correlated := attributes.is_correlated;
        size := 512 + attributes.size + octet_length(payload) + 2 * coalesce(octet_length(convert_to(key, 'UTF8')), 36)
                + octet_length(convert_to(type || coalesce(attributes.source, current_database()::text), 'UTF8'));
        IF attributes.given_id IS NOT NULL THEN
            headers := "malote".prepend_header(headers, 'malotegivenid', attributes.given_id);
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
        ignored := "malote".check_payload(type, payload, coalesce(attributes.content_type, 'application/json')) IS NULL;
        -- no id follows from the declared topic, which may change between two calls
        IF attributes.given_id IS NOT NULL THEN
            claim := "malote".claim_id(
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
        id := coalesce(id, "malote".derived_id(admission, json_build_array(coalesce(topic, type), type, key)::text));
    END IF;
    IF is_correlated IS NOT TRUE THEN
        headers := "malote".prepend_header(headers, 'correlationid', coalesce(correlation_id, id::text));
    END IF;
    IF due_at IS NULL THEN
        RETURN "malote".append_event(id, type, coalesce(topic, nullif(destination, type)), key, headers, payload);
    END IF;
    INSERT INTO "malote".scheduled (id, due_at, type, topic, key, headers, payload)
    VALUES (id, due_at, type, destination, coalesce(key, id::text), headers, payload);
    RETURN id;
END
$$;
CREATE FUNCTION malote.publish_for("position" integer, type text, payload text, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT NULL::json, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, id text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    batch jsonb := nullif(current_setting('malote_admission.current', true), '');
    size constant integer := (batch -> 'batch')::integer;
    route constant text := ARRAY[type, topic];
    is_plain constant boolean := num_nonnulls(headers, due_at, id) = 0;
    fields text;
    admission jsonb;
    event_id uuid;
    ignored text;
BEGIN
    IF size IS NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'publish_for() needs a batch',
            HINT = 'Call begin_batch() first, in the same transaction, or use publish().';
    ELSIF ($1 BETWEEN 1 AND size) IS NOT TRUE THEN
        RAISE invalid_parameter_value USING MESSAGE = format('publish_for(): the position must be between 1 and %s', size);
    END IF;
    IF batch ? 'packed' THEN
        batch := "malote".store_batch(ARRAY(
            SELECT "malote".token_fields(unnest(string_to_array(current_setting('malote_admission.tokens'), ' ')))));
    END IF;
    fields := split_part(current_setting('malote_admission.batch_' || $1 % 16), E'\n', ($1 + 15) / 16);
    -- the limits are those of publish_event
    IF is_plain AND batch ? route AND "malote".identifier_fault(key) IS NULL
       AND octet_length(payload) < 900000 AND octet_length(type || key || fields) < 40000
    THEN
        admission := fields;
        IF admission -> 'headers' ? 'correlationid' THEN
            ignored := "malote".check_payload(type, convert_to(payload, 'UTF8'), 'application/json');
            event_id := "malote".derived_id(admission, json_build_array(coalesce(topic, type), type, key)::text);
            INSERT INTO "malote".outbox (id, type, topic, key, headers, payload)
            VALUES (event_id, type, batch ->> route, key, (admission ->> 'headers')::json, convert_to(payload, 'UTF8'));
            RETURN event_id;
        END IF;
    END IF;
    ignored := set_config('malote_admission.current', fields, true);
    event_id := "malote".publish_payload(type, payload, key, topic, headers, due_at, id);
    IF is_plain AND NOT batch ? route AND getdatabaseencoding() = 'UTF8' AND NOT "malote".may_have_flows(type) THEN
        batch := batch || jsonb_build_object(route, coalesce(topic, nullif("malote".declared_topic(type, NULL), type)));
    END IF;
    ignored := set_config('malote_admission.current', batch::text, true);
    RETURN event_id;
END
$_$;
CREATE FUNCTION malote.publish_payload(text, bytea, text, text, json, timestamp with time zone, text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_event($1, $2, $3, $4, $5, $6, $7)$_$;
CREATE FUNCTION malote.publish_payload(text, json, text, text, json, timestamp with time zone, text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_event($1, pg_catalog.convert_to($2::text, 'UTF8'), $3, $4, $5, $6, $7)$_$;
CREATE FUNCTION malote.publish_payload(text, jsonb, text, text, json, timestamp with time zone, text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_event($1, pg_catalog.convert_to($2::text, 'UTF8'), $3, $4, $5, $6, $7)$_$;
CREATE FUNCTION malote.publish_payload(type text, payload text, key text, topic text, headers json, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone, id text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    IF strpos(headers::text, '"datacontenttype"') > 0 THEN
        IF "malote".is_binary(headers ->> 'datacontenttype') AND position(decode('efbfbd', 'hex') IN convert_to(payload, 'UTF8')) > 0 THEN
            PERFORM "malote".report_mistake(type, 'the payload looks like bytes that were damaged by a conversion to text',
                'Pass the bytes themselves, and cast the parameter to bytea.');
        END IF;
    END IF;
    RETURN "malote".publish_event(type, convert_to(payload, 'UTF8'), key, topic, headers, due_at, id);
END
$$;
CREATE FUNCTION malote.read_headers(type text, key text, headers json, inherited jsonb, OUT given_id text, OUT source text, OUT content_type text, OUT is_correlated boolean, OUT size bigint) RETURNS record
    LANGUAGE plpgsql
    AS $_$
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
        attribute := "malote".attribute_name(header.name);
        IF header.name = ANY ('{id,Id,iD,ID}') THEN
            fault := CASE WHEN header.kind IN ('string', 'number') THEN "malote".identifier_fault(header.text) ELSE 'is a JSON ' || header.kind END;
            IF fault IS NULL THEN
                given_id := header.text;
            ELSE
                -- as an id, it could make all events repeats of the first
                PERFORM "malote".report_mistake(type, format('header "%s" %s, and is not used as the id', header.name, fault),
                    'Pass it as a plain string, or null for a generated id.');
            END IF;
        -- the caller cannot correct what it inherits
        ELSIF header.text IS DISTINCT FROM inherited ->> header.name AND NOT "malote".is_plain_header(header.name, attribute, header.value::text) THEN
            ignored := "malote".check_header(type, key, headers, header.name, header.value);
        END IF;
        IF seen ->> attribute <> header.text THEN
            PERFORM "malote".report_mistake(type, format('header "%s" is given twice, and only one value is delivered', attribute),
                'Names are sent in lower case, with only the characters a-z and 0-9.');
        END IF;
        seen := seen || jsonb_build_object(attribute, header.text);
        CASE header.name
        WHEN 'source' THEN
            source := CASE WHEN NOT "malote".is_blank(header.text) THEN header.text END;
        WHEN 'datacontenttype' THEN
            content_type := header.text;
        WHEN 'time' THEN
            ignored := "malote".check_time(header.text);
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
$_$;
CREATE FUNCTION malote.read_saga(service text, saga text, key text) RETURNS json
    LANGUAGE sql STABLE
    SET "TimeZone" TO 'UTC'
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
    SELECT json_build_object('id', s.id, 'version', s.version, 'status', s.status, 'reason', s.reason, 'state', nullif(s.state, ''), 'waiting', (
               SELECT coalesce(json_agg(json_build_object('step', leg ->> 'id', 'since', asked.at, 'until', (
                          -- at most 1,000 years, which every client can parse
                          SELECT asked.at + least((step ->> 'deadline_ms')::float8, 3e13) * interval '1 millisecond' FROM "malote".saga_steps(s) AS step
                           WHERE step ->> 'name' = split_part(leg ->> 'id', '#', 1) AND leg #>> '{state,is}' = 'asked')) ORDER BY n), '[]')
                 FROM json_array_elements("malote".readable_json(s.legs)) WITH ORDINALITY AS legs (leg, n),
                      LATERAL (SELECT coalesce(max(l.at), s.changed_at) AS at FROM "malote".saga_log l
                                WHERE l.saga = s.id AND l.leg = legs.leg ->> 'id' AND l.what = 'asked') AS asked
                WHERE "malote".readable_json(s.steps)::jsonb ? (leg ->> 'id')),
           'passed', ARRAY(
               SELECT step FROM json_array_elements("malote".readable_json(s.legs)) WITH ORDINALITY AS legs (leg, n), split_part(leg ->> 'id', '#', 1) AS step
                WHERE s.heading = 'do' AND NOT starts_with(step, '@')
                GROUP BY step HAVING bool_and(leg #>> '{state,is}' IN ('done', 'skipped', 'left_out') AND leg #>> '{doing,answer}' IS DISTINCT FROM 'refused')
                ORDER BY min(n)))
      FROM "malote".saga_by_key($1, $2, $3) AS s WHERE s.id IS NOT NULL
$_$;
CREATE FUNCTION malote.readable_json(value text) RETURNS json
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
    IF value ~* $e$\\u(0000|d)$e$ THEN
        -- whole pairs are marked meanwhile; a lookbehind would take quadratic time
        value := regexp_replace(replace(value, $e$\\$e$, $e$\u005c$e$), $e$\\u(d[89ab]..)\\u(d[c-f]..)$e$, $e$\\P\1\\P\2$e$, 'gi');
        value := replace(regexp_replace(value, $e$\\u(?:0000|d[89a-f]..)$e$, $e$\\u0001$e$, 'gi'), $e$\P$e$, $e$\u$e$);
    END IF;
    RETURN value::json;
END
$_$;
CREATE FUNCTION malote.refuse_autocommit(statement text) RETURNS void
    LANGUAGE plpgsql
    AS $_$
DECLARE
    query constant text := regexp_replace(statement, '--[^\n]*|/\*([^*]|\*+[^*/])*\*+/', ' ', 'g');
BEGIN
    IF query ~* '^\s*select\M[^;]*\madmit"?\s*\([^;]*[\s;]*$' AND query !~* '\m(?!(admit|cast|from|select)\M)\w+"?\s*\(' THEN
        RAISE no_active_sql_transaction USING MESSAGE = 'admit() was called outside a transaction',
            HINT = 'Call it after BEGIN, in the transaction that handles the event.';
    END IF;
END
$_$;
CREATE FUNCTION malote.refuse_request() RETURNS boolean
    LANGUAGE sql
    AS $$ SELECT set_config('transaction_read_only', 'on', true) IS NULL $$;
CREATE FUNCTION malote.replace_primary_key(parent regclass) RETURNS SETOF text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    primary_key name := (SELECT conname FROM pg_constraint WHERE conrelid = parent AND contype = 'p');
    key_index name := (SELECT relname || '_key' FROM pg_class WHERE oid = parent);
BEGIN
    IF primary_key IS NULL THEN
        RETURN;
    END IF;
    RETURN QUERY SELECT "malote".build_index('UNIQUE INDEX', p.name || '_key', format('%s (%s)', p.part, p.key), sum(pg_relation_size(p.part)) OVER ())
                   FROM "malote".list_partitions() p WHERE p.parent = $1 AND p.key_index IS NULL;
    IF FOUND THEN
        RETURN;
    END IF;
    EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I', parent, primary_key);
    -- this adopts the partitions' indexes
    EXECUTE format('CREATE UNIQUE INDEX %I ON %s (%s)', key_index, parent, (SELECT min(p.key) FROM "malote".list_partitions() p WHERE p.parent = $1));
    IF (SELECT relreplident = 'd' FROM pg_class WHERE oid = parent) THEN
        EXECUTE format('ALTER TABLE %s REPLICA IDENTITY USING INDEX %I', parent, key_index);
    END IF;
END $_$;
CREATE FUNCTION malote.reply(type text, payload bytea, key numeric, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, $2, $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload bytea, key text DEFAULT NULL::text, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, $2, $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload bytea, key uuid, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, $2, $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload json, key numeric, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload json, key text DEFAULT NULL::text, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload json, key uuid, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload jsonb, key numeric, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload jsonb, key text DEFAULT NULL::text, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload jsonb, key uuid, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload text, key numeric, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload text, key text DEFAULT NULL::text, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload text, key uuid, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, pg_catalog.convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply_bytes(type text, payload bytea, key text, topic text) RETURNS uuid
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    reply_key constant text := CASE WHEN NOT "malote".is_blank(key) THEN btrim(key) ELSE admission ->> 'key' END;
    reply_id uuid;
    holds boolean := false;
    ignored text;
BEGIN
    IF admission IS NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply() needs an admitted command',
            HINT = 'Call admit() first, in the same transaction, and stop if it returns false.';
    ELSIF admission ? 'has_reply' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply() was called twice for one command';
    ELSIF NOT admission ? 'address' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply(): the admitted event is not a command',
            HINT = 'Name its type with the sidecar''s --command instead of --type.';
    ELSIF type = admission ->> 'withheld' THEN
        RAISE object_in_use USING MESSAGE = 'reply(): the refusal is withheld, because an earlier attempt of this effect may still succeed',
            HINT = 'Roll back. The sidecar calls the effect again, with the same key.';
    END IF;
    IF key <> reply_key THEN
        PERFORM "malote".report_mistake(type, 'the key is blank, or has outer spaces that reply() removes',
            'Omit it to use the command''s key.');
    END IF;
    -- any other reply needs the checks of publish_event, or has content that someone may read
    IF type = admission ->> 'holds' AND payload = '{}' THEN
        holds := "malote".may_continue_run(admission);
    END IF;
    IF holds THEN
        reply_id := admission ->> 'id_seed';
    ELSE
        -- the address comes from the sidecar, and inherited headers are not checked again
        ignored := set_config('malote_admission.current',
                              jsonb_set(admission, '{headers}', coalesce(admission -> 'headers', '{}') || (admission -> 'address'))::text, true);
        reply_id := "malote".publish_event(type, payload, reply_key, topic, NULL, NULL, NULL);
        IF admission ? 'follows' THEN
            ignored := "malote".end_run(admission, true);
        END IF;
    END IF;
    UPDATE "malote".operation o
       SET type = $1, topic = coalesce($4, "malote".declared_topic($1, NULL)), key = reply_key,
           content_type = 'application/json', payload = $2, is_held = holds
     WHERE o.consumer = admission ->> 'consumer' AND o.id = admission ->> 'operation';
    ignored := set_config('malote_admission.answered', concat(admission ->> 'consumer', ' ', admission ->> 'operation'), true);
    ignored := set_config('malote_admission.current', (admission || '{"has_reply": true}')::text, true);
    RETURN reply_id;
END
$_$;
CREATE FUNCTION malote.reply_late(token text, type text, payload text, topic text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_custom_plan'
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    body constant text := split_part(token, '.', 2);
    own_admission constant text := coalesce(current_setting('malote_admission.current', true), '');
    attempt jsonb;
    service text;
    operation_id text;
    destination text;
    is_stored boolean;
BEGIN
    IF num_nulls(token, type, payload) > 0 THEN
        RAISE null_value_not_allowed USING MESSAGE = 'reply_late() needs a token, a type and a payload';
    END IF;
    -- as in admit
    PERFORM FROM "malote".token_key k
     WHERE encode(sha256(k.secret || sha256(k.secret || convert_to(body, 'UTF8'))), 'hex') = split_part(token, '.', 1);
    IF NOT FOUND THEN
        RAISE invalid_parameter_value USING MESSAGE = 'reply_late(): the token is not from a sidecar of this database',
            HINT = 'The application and the sidecar''s --store must use the same database and schema.';
    END IF;
    attempt := convert_from(decode(body, 'base64'), 'UTF8');
    service := attempt ->> 'consumer';
    operation_id := attempt ->> 'operation';
    IF operation_id IS NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply_late(): the token is not that of a saga''s command';
    END IF;
    destination := "malote".declared_topic(type, topic);
    PERFORM pg_advisory_xact_lock(hashtextextended('malote operation "malote". ' || service || ' ' || operation_id, 0));
    INSERT INTO "malote".operation (consumer, id, type, topic, key, content_type, payload, fingerprint)
    VALUES (service, operation_id, $2, destination, attempt ->> 'key', 'application/json', convert_to($3, 'UTF8'), attempt ->> 'fingerprint')
    ON CONFLICT DO NOTHING;
    is_stored := FOUND;
    IF NOT is_stored AND EXISTS (
        SELECT FROM "malote".operation o WHERE o.consumer = service AND o.id = operation_id
           AND (o.type = $2 OR o.type IS NULL AND o.reference IS NOT NULL))
    THEN
        RETURN false;
    END IF;
    -- the ID must differ from that of the reply which another attempt has sent
    PERFORM set_config('malote_admission.current', jsonb_build_object(
        'key', attempt -> 'key', 'headers', attempt -> 'headers',
        'id_seed', gen_random_uuid(), 'id_millis', floor(extract(epoch FROM "malote".clock()) * 1000))::text, true);
    PERFORM "malote".publish_bytes(type, convert_to(payload, 'UTF8'), attempt ->> 'key', destination,
        ((attempt -> 'address') || CASE WHEN is_stored THEN '{}' ELSE '{"malotesagalate": "true"}' END::jsonb)::json);
    PERFORM set_config('malote_admission.current', own_admission, true);
    RETURN true;
END
$_$;
CREATE FUNCTION malote.reply_later(reference text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    service constant text := admission ->> 'consumer';
    -- a test token has the type as its topic
    command constant text := coalesce(admission ->> 'type', admission ->> 'topic');
    operation_id constant text := coalesce(admission ->> 'operation', gen_random_uuid()::text);
    fault constant text := CASE WHEN reference IS NULL THEN 'is NULL' WHEN octet_length(reference) > 255 THEN 'has more than 255 bytes'
                                ELSE "malote".identifier_fault(reference) END;
BEGIN
    IF (admission ? 'address') IS NOT TRUE THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply_later() needs an admitted command',
            HINT = 'Call it in the handler of a command, instead of reply().';
    ELSIF admission ? 'has_reply' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'reply_later(): the command''s reply is sent or deferred already';
    ELSIF fault IS NOT NULL THEN
        RAISE invalid_parameter_value USING MESSAGE = 'reply_later(): the reference ' || fault,
            HINT = 'Pass a plain string that identifies this operation, such as the provider''s ID for it.';
    END IF;
    -- Replaces the row that admit has written: only an INSERT detects a clash without a subtransaction.
    DELETE FROM "malote".operation o WHERE o.consumer = service AND o.id = operation_id;
    INSERT INTO "malote".operation (consumer, id, fingerprint, at, reference, route)
    VALUES (service, operation_id, admission ->> 'fingerprint', "malote".clock() + interval '8760000 hours', $1, jsonb_build_object(
        'command', command, 'key', admission -> 'key', 'replies', "malote".declared_replies(service, command),
        'address', admission -> 'address', 'headers', admission -> 'headers'))
    ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        RAISE unique_violation USING MESSAGE = 'reply_later(): another unanswered operation has this reference',
            HINT = 'Use a reference for one operation at a time. A compensation needs its own.';
    END IF;
    IF admission ? 'follows' THEN
        PERFORM "malote".end_run(admission, false);
    END IF;
    RETURN set_config('malote_admission.current', (admission || '{"has_reply": true}')::text, true) IS NOT NULL;
END
$_$;
CREATE FUNCTION malote.reply_later_checked(reference text, keys text) RETURNS boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_custom_plan'
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    expected constant jsonb := "malote".readable_json(coalesce(keys, '{}'));
BEGIN
    IF jsonb_typeof(expected) <> 'object' OR expected @? 'strict $.* ? (@.type() != "object")' THEN
        RAISE invalid_parameter_value USING MESSAGE = 'reply_later_checked(): the keys are not an object of objects',
            HINT = 'For example: {"card.charged.v1": {"order": "o1"}}.';
    END IF;
    PERFORM "malote".reply_later(reference);
    UPDATE "malote".operation o SET route = o.route || jsonb_build_object('keys', expected)
     WHERE o.consumer = current_setting('malote_admission.current')::jsonb ->> 'consumer' AND o.reference = $1 AND o.type IS NULL;
    RETURN true;
END
$_$;
CREATE FUNCTION malote.report_ignored_seek() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    INSERT INTO "malote".incident (kind, service, topic, detail)
    SELECT 'seek-ignored', consumer, topic,
           'A process of an earlier release ignores the unfinished ' || coalesce('rebuild of ' || projection, 'seek') || '.'
      FROM "malote".consumer_seek s
     WHERE consumer = NEW.consumer AND topic = NEW.topic AND "partition" = NEW."partition" AND until > OLD.next_offset
       AND NOT EXISTS (SELECT 1 FROM "malote".incident i WHERE kind = 'seek-ignored' AND service = s.consumer AND i.topic = s.topic);
    RETURN NULL;
END $$;
CREATE FUNCTION malote.report_mistake(type text, mistake text, fix text) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF "malote".is_strict_mode(type) THEN
        RAISE invalid_parameter_value USING MESSAGE = mistake, HINT = fix,
            DETAIL = format('Strict mode refuses this event of type "%s".', type);
    END IF;
    RAISE WARNING USING MESSAGE = mistake, HINT = fix, DETAIL = format('Strict mode would refuse this event of type "%s".', type);
END
$$;
CREATE FUNCTION malote.request_conflict(is_same boolean, remaining interval) RETURNS json
    LANGUAGE sql STABLE
    AS $$
    SELECT CASE WHEN is_same THEN "malote".http_problem(409, 'request-running', 'Request still running',
        'The first request with this key is still running, or the process that ran it has died. Send the request again '
        'for its answer: after the time in Retry-After at the latest, it runs or has run.',
        jsonb_build_array(ARRAY['retry-after', greatest(1, ceil(extract(epoch FROM remaining)))::text]))
    ELSE "malote".http_problem(422, 'key-reused', 'Idempotency key reused',
        'This key was used for another request: other data, or the same data written differently. Repeat a request '
        'byte for byte, and use a new key for a new one.')
    END
$$;
CREATE FUNCTION malote.request_lock_name(request bytea) RETURNS text
    LANGUAGE sql IMMUTABLE
    AS $$ SELECT 'malote request "malote". ' || encode(request, 'hex') $$;
CREATE FUNCTION malote.request_notifications(OUT after bigint, OUT until bigint) RETURNS record
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    SELECT setval('"malote".notify_until', last_value - (NOT is_called)::int + 32) INTO until FROM "malote".outbox_seq_seq;
    SELECT last_value - (NOT is_called)::int INTO after FROM "malote".outbox_seq_seq;
END
$$;
CREATE FUNCTION malote.require_json(what text, value text) RETURNS json
    LANGUAGE plpgsql IMMUTABLE
    AS $$
BEGIN
    RETURN coalesce(value, '')::json;
EXCEPTION WHEN data_exception THEN
    RAISE invalid_parameter_value USING MESSAGE = format('%s is not valid JSON', what), HINT = 'Serialize it once, and pass it as text.';
END
$$;
CREATE FUNCTION malote.require_reply() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    -- finish_handler checks the reply, and the transaction cannot commit without it
    IF current_setting('malote_admission.awaits', true) = 'finish_handler' THEN
        RETURN NULL;
    -- saves the query for the transaction's last reply
    ELSIF current_setting('malote_admission.answered', true) = NEW.consumer || ' ' || NEW.id THEN
        RETURN NULL;
    END IF;
    IF EXISTS (SELECT FROM "malote".operation o WHERE o.consumer = NEW.consumer AND o.id = NEW.id AND o.topic = '') THEN
        RAISE integrity_constraint_violation USING MESSAGE = 'a command was admitted, but reply() was not called before COMMIT';
    END IF;
    RETURN NULL;
END
$$;
CREATE FUNCTION malote.require_saga(service text, saga text, key text) RETURNS malote.saga
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
    instance constant "malote".saga := "malote".saga_by_key(service, saga, key);
BEGIN
    IF instance.id IS NULL THEN
        RAISE no_data_found USING MESSAGE = format('saga "%s" has no instance with the key "%s"', saga, left(key, 255)),
            HINT = 'If its start has not committed yet, try again later.';
    END IF;
    RETURN instance;
END
$$;
CREATE FUNCTION malote.require_same_saga(service text, document jsonb, unstable jsonb) RETURNS boolean
    LANGUAGE plpgsql
    AS $_$
DECLARE
    saga_name constant text := document ->> 'saga';
    saga_version constant bigint := document ->> 'version';
    known constant text := coalesce(current_setting('malote_cache.equal_sagas', true), '');
    pair text;
    given jsonb;
    given_schema constant jsonb := document #> '{$comment,state}';
    is_lower constant boolean := document @> '{"$comment": {"is_lower": true}}';
    stored_text text;
    stored jsonb;
    stored_schema text;
    difference text;
BEGIN
    LOOP
        SELECT d.document, d.state_schema INTO stored_text, stored_schema FROM "malote".saga_document d
         WHERE d.definition = saga_name AND d.version = saga_version AND d.service = $1;
        IF NOT FOUND THEN
            RETURN false;
        END IF;
        pair := left(encode(sha256(convert_to(ARRAY[stored_text, stored_schema, $2::text, $3::text]::text, 'UTF8')), 'hex'), 32) || ' ';
        IF strpos(known, pair) > 0 THEN
            RETURN true;
        END IF;
        stored := "malote".readable_json(stored_text)::jsonb;
        given := "malote".canonical_saga($2);
        difference := NULL;
        IF stored::text <> given::text THEN
            -- test_saga() stores a document as it is written
            difference := "malote".saga_difference("malote".canonical_saga(stored), given, unstable, '{}');
        END IF;
        IF difference IS NULL AND given_schema IS NOT NULL THEN
            difference := 'the nested field ' || "malote".member_difference(
                "malote".readable_json(stored_schema)::jsonb, given_schema, is_lower);
        END IF;
        IF difference IS NULL THEN
            RETURN set_config('malote_cache.equal_sagas', left(pair || known, 64 * length(pair)), false) IS NOT NULL;
        END IF;
        -- only `malote dev` sets this: it is about to replace an edited version, unless that has unfinished sagas
        EXIT WHEN NOT has_table_privilege('"malote".setting', 'SELECT');
        EXIT WHEN NOT EXISTS (SELECT FROM "malote".setting s WHERE s.name = 'saga-document-wait'
                                 AND clock_timestamp() < statement_timestamp() + s.value * interval '1 second');
        EXIT WHEN EXISTS (SELECT FROM "malote".saga s WHERE s.definition = saga_name AND s.version = saga_version AND s.ended_at IS NULL);
        PERFORM pg_sleep(0.1);
    END LOOP;
    RAISE object_not_in_prerequisite_state USING
        MESSAGE = format('version %s of saga "%s" differs from the stored document of this version at %s; give it a new version, such as %s',
                         saga_version, saga_name, difference, (SELECT max(d.version) + 1 FROM "malote".saga_document d WHERE d.definition = saga_name)),
        HINT = CASE WHEN is_lower THEN 'If it shares an edited type with a higher version, give it a copy of the earlier type instead.'
                    ELSE 'Then update the declaration file, and restart the sidecar or run "malote migrate".' END;
END
$_$;
CREATE FUNCTION malote.require_transaction() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    awaited constant text := current_setting('malote_admission.awaits', true);
    this_statement text;
    this_row text;
    requeued text;
BEGIN
    IF (awaited <> '') IS NOT TRUE THEN
        -- see migration 17
        IF current_query() IS NULL THEN
            PERFORM "malote".refuse_autocommit(current_setting('malote_admission.statement', true));
        END IF;
        RETURN NULL;
    -- a row of a handler or request that has finished earlier in this transaction
    ELSIF (TG_TABLE_NAME = 'idempotency') <> (awaited = 'finish_request') THEN
        RETURN NULL;
    END IF;
    this_statement := extract(epoch FROM statement_timestamp()) || ' ';
    this_row := this_statement || (to_jsonb(NEW) ->> CASE awaited WHEN 'finish_request' THEN 'request' ELSE 'event_id' END);
    requeued := current_setting('malote_admission.requeued', true);
    IF starts_with(requeued, this_statement) THEN
        -- one row guards a whole batch
        IF requeued <> this_row THEN
            RETURN NULL;
        END IF;
    ELSIF current_setting('transaction_read_only') = 'off' THEN
        SET CONSTRAINTS "malote".require_transaction DEFERRED;
        IF awaited = 'finish_request' THEN
            UPDATE "malote".idempotency r SET lease_until = r.lease_until WHERE r.request = NEW.request;
        ELSE
            UPDATE "malote".inbox i SET request = i.request
             WHERE i.consumer = NEW.consumer AND i.event_id = NEW.event_id AND i.day = NEW.day;
        END IF;
        IF FOUND THEN
            PERFORM set_config('malote_admission.requeued', this_row, true);
            RETURN NULL;
        END IF;
    END IF;
    RAISE invalid_transaction_termination USING MESSAGE = format('cannot commit before %s()', awaited),
        HINT = 'A handler runs in one transaction. Do not commit inside it, and do not use autocommit.';
END
$$;
CREATE FUNCTION malote.saga_by_key(service text, saga text, key text) RETURNS malote.saga
    LANGUAGE plpgsql STABLE
    AS $_$
DECLARE
    coordinator constant text := (SELECT d.service FROM "malote".saga_document d WHERE d.definition = $2 LIMIT 1);
    candidate uuid;
    instance "malote".saga;
BEGIN
    IF num_nulls(service, saga, key) > 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the service, the saga and the key must not be NULL';
    ELSIF coordinator <> service THEN
        RAISE undefined_object USING MESSAGE = format('saga "%s" belongs to service "%s", not "%s"', saga, coordinator, service);
    ELSIF coordinator IS NULL THEN
        IF NOT EXISTS (SELECT FROM "malote".saga_definition d WHERE d.definition = $2)
           OR NOT EXISTS (SELECT FROM "malote".release r WHERE r.consumer = $1 AND $1 || '.saga-timer.v1' = ANY (r.types))
        THEN
            RAISE undefined_object USING MESSAGE = format('service "%s" has no saga "%s"', service, saga),
                HINT = 'Check both names. A saga is known once its sidecar or Rust service has started with this database.';
        END IF;
    END IF;
    FOREACH candidate IN ARRAY ARRAY["malote".saga_id(saga, key), "malote".key_as_uuid(key)] LOOP
        SELECT * INTO instance FROM "malote".saga s WHERE s.id = candidate;
        IF instance.definition = saga THEN
            RETURN instance;
        END IF;
    END LOOP;
    -- as strings, 042 and 42 are different keys
    SELECT s.* INTO instance FROM "malote".saga s JOIN "malote".saga_document d USING (definition, version)
     WHERE s.id = "malote".saga_id($2, "malote".key_as_integer($3)) AND "malote".readable_json(d.document) -> 'state' ->> d.key = 'integer';
    RETURN instance;
END
$_$;
CREATE FUNCTION malote.saga_difference(stored jsonb, given jsonb, unstable jsonb, path text[]) RETURNS text
    LANGUAGE plpgsql IMMUTABLE
    AS $$
DECLARE
    name constant text := path[cardinality(path)];
    members text[];
    member text;
    difference text;
BEGIN
    IF stored::text IS NOT DISTINCT FROM given::text THEN
        RETURN NULL;
    END IF;
    IF unstable ?| path AND (path[1] = 'defaults' OR 'value' = ANY (path) OR stored -> 'value' IS NOT NULL)
       AND (given IS NULL AND unstable ? name OR jsonb_typeof(given) = 'array' AND given @> stored AND stored @> given)
    THEN
        RETURN NULL;
    END IF;
    IF given IS NULL AND name IN ('defaults', 'fields') AND stored <> '{}' THEN
        given := '{}';
    END IF;
    IF jsonb_typeof(stored) = 'object' AND jsonb_typeof(given) = 'object' THEN
        members := ARRAY(SELECT jsonb_object_keys(stored || given));
    ELSIF jsonb_typeof(stored) = 'array' AND jsonb_typeof(given) = 'array' AND name IN ('steps', 'parallel', 'undo') THEN
        members := ARRAY(SELECT generate_series(0, greatest(jsonb_array_length(stored), jsonb_array_length(given)) - 1)::text);
    ELSE
        RETURN array_to_string(path, '.');
    END IF;
    FOREACH member IN ARRAY members LOOP
        difference := "malote".saga_difference(stored #> ARRAY[member], given #> ARRAY[member], unstable, path || member);
        EXIT WHEN difference IS NOT NULL;
    END LOOP;
    RETURN difference;
END
$$;
CREATE FUNCTION malote.saga_id(saga text, key text) RETURNS uuid
    LANGUAGE plpgsql STABLE STRICT
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    hash constant bytea := substr(sha256(convert_to(saga || chr(10) || coalesce("malote".key_as_uuid(key)::text, key), 'UTF8')), 1, 16);
BEGIN
    RETURN encode(set_byte(set_byte(hash, 6, get_byte(hash, 6) & 15 | 128), 8, get_byte(hash, 8) & 63 | 128), 'hex')::uuid;
END
$$;
CREATE FUNCTION malote.saga_steps(instance malote.saga) RETURNS SETOF jsonb
    LANGUAGE sql STABLE ROWS 10
    AS $$
    SELECT jsonb_array_elements("malote".readable_json(d.outline)::jsonb -> 'steps') FROM "malote".saga_definition d
     WHERE d.definition = instance.definition AND d.version = instance.version
$$;
CREATE FUNCTION malote.schema_fields(root jsonb) RETURNS SETOF text
    LANGUAGE plpgsql IMMUTABLE STRICT
    AS $_$
BEGIN
    RETURN QUERY
    WITH RECURSIVE walk (schema, path, is_field, followed, depth) AS (
        SELECT root, '', false, '{}'::text[], 0
        UNION ALL
        SELECT child.*, w.depth + 1 FROM walk w, LATERAL (
            SELECT root #> ARRAY(SELECT replace(replace(token, '~1', '/'), '~0', '~')
                                   FROM unnest((string_to_array(reference, '/'))[2:]) AS token), w.path, false, w.followed || reference
              FROM (SELECT w.schema ->> '$ref') AS r (reference) WHERE reference ~ '^#(/|$)' AND reference <> ALL (w.followed)
            UNION ALL
            SELECT value, w.path || step, false, w.followed
              FROM (VALUES ('allOf', ''), ('anyOf', ''), ('oneOf', ''), ('items', '[]'), ('prefixItems', '[]')) AS lists (keyword, step),
                   jsonb_array_elements(CASE jsonb_typeof(w.schema -> keyword) WHEN 'array' THEN w.schema -> keyword END)
            UNION ALL
            SELECT w.schema -> keyword, w.path || '[]', false, w.followed
              FROM unnest('{items,additionalProperties}'::text[]) AS keyword WHERE jsonb_typeof(w.schema -> keyword) = 'object'
            UNION ALL
            SELECT value, CASE WHEN NOT is_named THEN w.path || '[]' WHEN w.path = '' THEN key ELSE w.path || '.' || key END, is_named, w.followed
              FROM (VALUES ('properties', true), ('patternProperties', false)) AS objects (keyword, is_named),
                   jsonb_each(CASE jsonb_typeof(w.schema -> keyword) WHEN 'object' THEN w.schema -> keyword END)
        ) AS child WHERE jsonb_typeof(w.schema) = 'object' AND w.depth <= 64
    )
    SELECT path FROM (SELECT path, is_field FROM walk LIMIT 500000) AS bounded WHERE is_field;
END
$_$;
CREATE FUNCTION malote.send_reply(service text, reference text, type text, payload text, topic text DEFAULT NULL::text) RETURNS text
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_custom_plan'
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    own_admission constant text := coalesce(current_setting('malote_admission.current', true), '');
    deferred record;
    replies jsonb;
    field text;
    destination text;
BEGIN
    IF num_nulls(service, reference, type, payload) > 0 THEN
        RAISE null_value_not_allowed USING MESSAGE = 'send_reply() needs a service, a reference, a type and a payload';
    END IF;
    -- as find_deferred.sql
    SELECT o.id, o.route, o.type, o.compensated INTO deferred FROM "malote".operation o WHERE o.consumer = $1 AND o.reference = $2
     ORDER BY (nullif(o.route -> 'replies', 'null') ? $3) IS FALSE, o.type IS NOT NULL LIMIT 1 FOR UPDATE;
    IF NOT FOUND THEN
        RAISE no_data_found USING MESSAGE = format('send_reply(): service "%s" has no operation with this reference', service),
            HINT = 'The transaction that calls reply_later() may not have committed yet. Try again later.';
    END IF;
    replies := coalesce(nullif(deferred.route -> 'replies', 'null'), "malote".declared_replies(service, deferred.route ->> 'command'));
    IF NOT replies ? type THEN
        RAISE invalid_parameter_value USING MESSAGE = format('send_reply(): %s is not a reply to %s', type, deferred.route ->> 'command'),
            HINT = format('Send %s.', (SELECT string_agg(name, ' or ' ORDER BY name) FROM jsonb_object_keys(replies) AS name));
    ELSIF deferred.type IS NOT NULL THEN
        RETURN 'duplicate';
    ELSIF deferred.route -> 'keys' ? type THEN
        -- Go writes an unset field as its zero value
        SELECT k.key INTO field FROM jsonb_each_text(deferred.route -> 'keys' -> type) AS k
         WHERE "malote".readable_json(payload) ->> k.key NOT IN (k.value, '', '0', '00000000-0000-0000-0000-000000000000');
        IF FOUND THEN
            RAISE invalid_parameter_value USING MESSAGE = format('send_reply(): the reply''s key "%s" differs from its command''s', field),
                HINT = 'Check that the reference belongs to this key.';
        END IF;
    END IF;
    -- the reply's cause is its command, whatever this transaction handles
    PERFORM set_config('malote_admission.current', jsonb_build_object(
        'key', deferred.route -> 'key', 'headers', jsonb_strip_nulls(deferred.route -> 'headers') || jsonb_build_object('source', service),
        'id_seed', gen_random_uuid(), 'id_millis', floor(extract(epoch FROM "malote".clock()) * 1000))::text, true);
    -- a deploy may have changed the topic since the deferral
    destination := coalesce(topic, "malote".declared_replies(service, deferred.route ->> 'command') ->> type, replies ->> type,
                            "malote".declared_topic(type, NULL));
    PERFORM "malote".publish_bytes(type, convert_to(payload, 'UTF8'), deferred.route ->> 'key', destination, (deferred.route -> 'address')::json);
    PERFORM set_config('malote_admission.current', own_admission, true);
    UPDATE "malote".operation o
       SET type = $3, topic = destination, key = o.route ->> 'key', content_type = 'application/json', payload = convert_to($4, 'UTF8'),
           at = "malote".clock()
     WHERE o.consumer = $1 AND o.id = deferred.id;
    RETURN CASE WHEN deferred.compensated THEN 'compensated' ELSE 'sent' END;
END
$_$;
CREATE FUNCTION malote.send_to_saga(service text, instance malote.saga, payload json) RETURNS uuid
    LANGUAGE plpgsql
    AS $_$
DECLARE
    inherited constant jsonb := nullif(current_setting('malote_admission.current', true), '')::jsonb -> 'headers';
    bytes constant bytea := convert_to(payload::text, 'UTF8');
    headers constant jsonb :=
        jsonb_build_object('source', service,
                           'correlationid', CASE WHEN instance.key ~ '^[!-~]+$' THEN instance.key ELSE instance.id::text END)
        || coalesce(jsonb_strip_nulls(inherited), '{}')
        || jsonb_build_object('malotesaga', instance.definition, 'malotesagaversion', instance.version::text, 'malotesagaid', instance.id)
        || jsonb_strip_nulls(jsonb_build_object('malotesagaorigin', instance.origin));
BEGIN
    IF octet_length(bytes) > 900000 THEN
        RAISE program_limit_exceeded USING MESSAGE = format('the message takes %s bytes; the limit is 900000', octet_length(bytes)),
            HINT = 'Store the data elsewhere and send a reference.';
    END IF;
    RETURN "malote".append_event(gen_random_uuid(), service || '.saga-timer.v1', NULL, instance.id::text, headers::json, bytes);
END
$_$;
CREATE FUNCTION malote.signal_saga(service text, saga text, key text, type text, payload text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    instance constant "malote".saga := "malote".require_saga(service, saga, key);
    signal constant json := json_build_object('type', type, 'payload', "malote".require_json('the payload', payload));
    awaited text[];
    is_accepted boolean := false;
BEGIN
    -- the type is split because a migration replaces this prefix by the schema's name
    SELECT array_remove(array_agg(step #>> ARRAY['asks', member, 'type']), NULL) INTO awaited
      FROM "malote".saga_steps(instance) AS step, unnest('{done,refused}'::text[]) AS member
     WHERE step #>> '{asks,command,type}' = 'malote' || '.saga.wait.v1';
    -- test_saga() stores no outline
    IF awaited IS NULL THEN
        SELECT array_remove(array_agg(step ->> member), NULL) INTO awaited
          FROM "malote".saga_document d, json_array_elements("malote".readable_json(d.document) -> 'steps') AS stage,
               json_array_elements(coalesce(stage -> 'parallel', json_build_array(stage))) AS step, unnest('{wait,refused_by}'::text[]) AS member
         WHERE d.definition = instance.definition AND d.version = instance.version;
    END IF;
    IF (type = ANY (awaited)) IS NOT TRUE THEN
        RAISE invalid_parameter_value USING MESSAGE = format('version %s of saga "%s" never waits for %s; %s', instance.version, saga,
            coalesce(type, 'NULL'),
            coalesce('its signals are ' || nullif(array_to_string(awaited, ', '), ''), 'it has no step that waits for a signal'));
    END IF;
    -- before the message is written, so that the first signal also comes first in the outbox
    IF instance.ended_at IS NULL AND "malote".accepts_signal(instance, type) THEN
        is_accepted := "malote".claim_wait(instance, type);
    END IF;
    IF NOT instance.removed THEN
        PERFORM "malote".check_payload(type, convert_to(payload, 'UTF8'), 'application/json');
        PERFORM "malote".send_to_saga(service, instance, json_build_object('timer', 'signal ' || type, 'signal', signal));
    END IF;
    RETURN is_accepted;
END
$$;
CREATE FUNCTION malote.start_checked_saga(service text, document text, state text, unstable text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    given constant jsonb := "malote".readable_json("malote".require_json('the document', document)::text);
    names constant jsonb := "malote".require_json('the list of unstable fields', coalesce(unstable, '[]'));
    is_checked boolean;
    is_started boolean;
BEGIN
    IF num_nulls(given ->> 'saga', given ->> 'version') > 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'start_checked_saga() needs a document with "saga" and "version"';
    END IF;
    is_checked := "malote".require_same_saga(service, given, names);
    is_started := "malote".start_instance(service, given ->> 'saga', state, (given ->> 'version')::integer, true);
    -- the document was stored meanwhile
    IF NOT is_checked THEN
        PERFORM "malote".require_same_saga(service, given, names);
    END IF;
    RETURN is_started;
END
$$;
CREATE FUNCTION malote.start_instance(service text, saga text, state text, version integer, is_validated boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    instance "malote".saga;
    key_field text;
    key json;
    has_unique_keys boolean;
BEGIN
    LOOP
        -- most documents need no parsing
        SELECT d.definition, d.version, d.key,
               CASE WHEN strpos(d.document, '"unique_keys"') > 0 THEN "malote".readable_json(d.document) ->> 'unique_keys' = 'true' END
          INTO instance.definition, instance.version, key_field, has_unique_keys FROM "malote".saga_document d
         WHERE d.definition = $2 AND d.service = $1 AND d.version = coalesce($4, d.version) ORDER BY d.version DESC LIMIT 1;
        EXIT WHEN FOUND;
        -- `malote dev`, and a sidecar without a declaration file, read the document from the application that is already running
        EXIT WHEN NOT has_table_privilege('"malote".setting', 'SELECT');
        EXIT WHEN NOT EXISTS (
            SELECT FROM "malote".setting s WHERE clock_timestamp() < CASE s.name
                WHEN 'saga-document-wait' THEN statement_timestamp() + s.value * interval '1 second'
                WHEN 'declaration-pending' THEN least(statement_timestamp() + interval '15 seconds', to_timestamp(s.value)) END);
        PERFORM pg_sleep(0.1);
    END LOOP;
    IF key_field IS NULL THEN
        RAISE undefined_object USING
            MESSAGE = format('service "%s" has no document for %ssaga "%s"', service, 'version ' || version || ' of ', saga),
            DETAIL = (SELECT 'Stored: ' || coalesce(string_agg(format('%s version %s of service %s', d.definition, d.version, d.service), ', '
                                                               ORDER BY d.definition, d.version), 'none') || '.' FROM "malote".saga_document d),
            HINT = 'Declare the saga, then restart the sidecar or run "malote migrate". A saga that is defined in Rust is started in Rust.';
    ELSIF octet_length(state) > 1000000 THEN
        RAISE program_limit_exceeded USING MESSAGE = format('the state takes %s bytes; the limit is 1000000', octet_length(state)),
            HINT = 'Store the data elsewhere and pass a reference.';
    ELSIF json_typeof("malote".require_json('the state', state)) <> 'object' THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the state is not a JSON object', HINT = 'Serialize it once, and pass it as text.';
    END IF;
    key := "malote".readable_json(state) -> key_field;
    instance.key := CASE json_typeof(key) WHEN 'string' THEN key #>> '{}' WHEN 'number' THEN "malote".key_as_integer(key::text) END;
    IF instance.key IS NULL OR "malote".is_blank(instance.key) OR length(instance.key) > 255 OR instance.key ~ '[[:cntrl:]]' THEN
        RAISE invalid_parameter_value USING MESSAGE = format('the state has no valid key in its field "%s"', key_field),
            HINT = 'Set it to an integer, or to a string of 1 to 255 printable characters.';
    END IF;
    instance.id := "malote".saga_id(saga, instance.key);
    instance.origin := "malote".new_origin("malote".origin_hashes(instance.id, instance.definition, state));
    IF has_unique_keys THEN
        -- the origin ends with the hash of the cause, or else of the state
        instance.seed := "malote".key_space() || '.' || substring(instance.origin FROM '[^.]+$');
    END IF;
    -- ON CONFLICT alone would wait for a coordinator that has updated the row
    INSERT INTO "malote".saga (id, key, definition, version, status, heading, on_request, state, legs, entries, revision, steps, origin,
                             seed, is_validated)
    SELECT instance.id, instance.key, instance.definition, instance.version, 'running', 'do', false, $3, '[]', 0, 0, '[]', instance.origin,
           instance.seed, $5
     WHERE NOT EXISTS (SELECT FROM "malote".saga s WHERE s.id = instance.id)
    ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    PERFORM "malote".send_to_saga(service, instance, '{"timer":null}');
    RETURN true;
END
$_$;
CREATE FUNCTION malote.start_saga(service text, saga text, state text, version integer DEFAULT NULL::integer) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    RETURN "malote".start_instance(service, saga, state, version, false);
END
$$;
CREATE FUNCTION malote.stated_members(object jsonb) RETURNS jsonb
    LANGUAGE plpgsql IMMUTABLE
    AS $_$
BEGIN
    RETURN (SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each(nullif(object, 'null'))
             WHERE key <> '$comment' AND value NOT IN ('null', 'false', '{}', '[]'));
END
$_$;
CREATE FUNCTION malote.storable_name(value text) RETURNS text
    LANGUAGE sql STABLE
    AS $$
    SELECT CASE WHEN length(convert_to(value, 'UTF8')) > 255 OR starts_with(value, 'sha256:')
                     OR encode(convert_to(value, 'UTF8'), 'hex') ~ '^(?:..)*(?:[01]|7f|c2[89])'
                THEN 'sha256:' || encode(sha256("malote".length_prefixed(value)), 'hex') ELSE value END
$$;
CREATE FUNCTION malote.store_batch(fields text[]) RETURNS text
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
BEGIN
    PERFORM set_config('malote_admission.batch_' || n % 16, string_agg(line, E'\n' ORDER BY n), true)
       FROM unnest(fields) WITH ORDINALITY AS t (line, n) GROUP BY n % 16;
    RETURN set_config('malote_admission.current', json_build_object('batch', cardinality(fields))::text, true);
END
$$;
CREATE FUNCTION malote.test_published(id uuid) RETURNS json
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
    SELECT coalesce(json_agg(json_build_object(
               'id', e.id, 'type', type, 'topic', coalesce(topic, type), 'key', coalesce(key, e.id::text),
               'payload', CASE WHEN "malote".is_binary(headers ->> 'datacontenttype') IS NOT TRUE THEN convert_from(payload, 'UTF8') END,
               'due_at', due_at, 'is_reply', headers ->> 'malotesagaoperation' IS NOT NULL) ORDER BY created_at, seq), '[]')
      FROM (SELECT o.id, type, topic, key, headers, payload, NULL AS due_at, created_at, seq FROM "malote".outbox o
            UNION ALL
            SELECT s.id, type, topic, key, headers, payload, due_at, created_at, NULL FROM "malote".scheduled s) AS e
     WHERE CASE WHEN strpos(headers::text, $1::text) > 0 THEN headers ->> 'causationid' = $1::text END
$_$;
CREATE FUNCTION malote.test_saga(service text, document text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    fields constant json := "malote".readable_json("malote".require_json('the document', document)::text);
    name constant text := fields ->> 'saga';
    number constant bigint := fields ->> 'version';
BEGIN
    IF num_nulls(service, name, number, fields ->> 'key') > 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'test_saga() needs a service, and a document with "saga", "version" and "key"';
    END IF;
    -- an unchanged document takes no lock, for which parallel tests would wait
    INSERT INTO "malote".saga_document (definition, version, service, key, document)
    SELECT name, number, $1, fields ->> 'key', $2
     WHERE NOT EXISTS (SELECT FROM "malote".saga_definition d WHERE (d.definition, d.version) = (name, number))
       AND NOT EXISTS (SELECT FROM "malote".saga_document d WHERE (d.definition, d.version, d.service, d.document) = (name, number, $1, $2))
    ON CONFLICT (definition, version) DO UPDATE SET service = excluded.service, key = excluded.key, document = excluded.document;
    RETURN FOUND;
END
$_$;
CREATE FUNCTION malote.test_token(service text, id uuid, type text, key text, is_command boolean DEFAULT false) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    operation constant text := id || ':do:1:test';
    fields jsonb;
    body text;
BEGIN
    IF num_nulls(service, id, type) > 0 THEN
        RAISE null_value_not_allowed USING MESSAGE = 'test_token() needs a service, an id and a type';
    END IF;
    -- as load_token_key.sql
    IF NOT EXISTS (SELECT FROM "malote".token_key) THEN
        INSERT INTO "malote".token_key (secret) VALUES (uuid_send(gen_random_uuid()) || uuid_send(gen_random_uuid())) ON CONFLICT DO NOTHING;
    END IF;
    key := coalesce(key, id::text);
    fields := jsonb_build_object(
        'consumer', service, 'request', uuid_hash_extended(gen_random_uuid(), 0), 'id', id, 'own_id', id,
        -- a duplicate stays one after midnight
        'day', coalesce((SELECT min(i.day) FROM "malote".inbox i WHERE i.consumer = service AND i.event_id = id),
                        ("malote".clock() AT TIME ZONE 'UTC')::date),
        'source', 'test', 'topic', type, 'lane', key,
        'headers', jsonb_build_object('source', service, 'correlationid', id, 'causationid', id),
        'id_seed', id || service, 'id_millis', floor(extract(epoch FROM "malote".clock()) * 1000),
        -- a test may stop in a debugger
        'timeout_ms', 86400000);
    IF is_command THEN
        fields := fields || jsonb_build_object('key', key, 'operation', operation, 'address', jsonb_build_object(
            'malotesaga', 'test', 'malotesagaversion', '1', 'malotesagaid', id, 'malotesagaoperation', operation));
    END IF;
    body := replace(encode(convert_to(fields::text, 'UTF8'), 'base64'), E'\n', '');
    RETURN (SELECT encode(sha256(k.secret || sha256(k.secret || convert_to(body, 'UTF8'))), 'hex') || '.' || body FROM "malote".token_key k);
END
$$;
CREATE FUNCTION malote.token_fields(token text) RETURNS text
    LANGUAGE sql STABLE
    AS $$ SELECT convert_from(decode(split_part(token, '.', 2), 'base64'), 'UTF8') $$;
CREATE FUNCTION malote.track_flows(event_type text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    rule record;
    event record;
    last_seq bigint;
BEGIN
    -- most types have no rule; a backslash may be an escape in the type
    PERFORM FROM "malote".setting WHERE strpos(name, event_type) > 0 OR name LIKE E'%\\\\%';
    IF NOT FOUND THEN
        RETURN;
    END IF;
    FOR rule IN
        SELECT r ->> 0 AS consumer, r ->> 1 AS begins, r -> 2 ? event_type AS ends, within
          -- OFFSET keeps the planner from repeating the cast for each use
          FROM (SELECT substr(name, 6)::jsonb, value FROM "malote".setting WHERE left(name, 5) = 'flow:' ORDER BY name OFFSET 0) AS s (r, within)
         WHERE r ->> 1 = event_type OR r -> 2 ? event_type
    LOOP
        last_seq := currval('"malote".outbox_seq_seq');
        SELECT o.id, coalesce(o.key, o.id::text) AS key INTO event
          FROM "malote".outbox o WHERE o.seq = last_seq AND o.tx = pg_current_xact_id() AND o.type = event_type;
        EXIT WHEN NOT FOUND;
        -- the store shortens such keys with a hash that PostgreSQL lacks
        IF octet_length(event.key) > 1024 THEN
            RAISE WARNING 'must_lead_to does not track event %: its key is longer than 1024 bytes', event.id;
            EXIT;
        END IF;
        -- it would run as the owner, whoever has created it
        LOCK TABLE "malote".flow IN ROW EXCLUSIVE MODE;
        IF EXISTS (SELECT FROM pg_trigger WHERE tgrelid = '"malote".flow'::regclass AND NOT tgisinternal) THEN
            RAISE object_not_in_prerequisite_state USING MESSAGE = 'the table "malote".flow has a trigger; drop it';
        END IF;
        IF rule.ends THEN
            WITH ended AS (
                DELETE FROM "malote".flow f
                 WHERE f.ended_at IS NULL AND f.key = event.key AND f.consumer = rule.consumer AND f.type = rule.begins
                RETURNING f.*
            )
            INSERT INTO "malote".flow (consumer, type, key, event_id, begun_at, due_at, ended_at)
            SELECT consumer, type, key, event_id, begun_at, due_at, "malote".clock() FROM ended WHERE due_at <= "malote".clock();
        END IF;
        IF rule.begins = event_type THEN
            INSERT INTO "malote".flow (consumer, type, key, event_id, begun_at, due_at)
            SELECT rule.consumer, rule.begins, event.key, event.id, at, at + rule.within * interval '1 microsecond'
              FROM "malote".clock() AS at;
        END IF;
    END LOOP;
END
$$;
CREATE FUNCTION malote.yield_to_signal(saga uuid, step text, attempt bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '20ms'
    AS $_$
DECLARE
    has_signal boolean;
BEGIN
    INSERT INTO "malote".saga_signal AS s VALUES ($1, $2, $3, NULL, true)
    ON CONFLICT ON CONSTRAINT saga_signal_pkey DO UPDATE SET is_overdue = true WHERE NOT s.is_overdue
    RETURNING s.type IS NOT NULL INTO has_signal;
    RETURN has_signal IS TRUE;
EXCEPTION WHEN lock_not_available THEN
    RETURN true;
END
$_$;
CREATE FUNCTION malote_log.advance_sequences() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    name regclass;
    used bigint;
BEGIN
    FOR name, used IN VALUES
        ('"malote_log".topic_id_seq'::regclass, (SELECT max(id) FROM "malote_log".topic)),
        ('"malote_log".partition_id_seq', (SELECT max(id) FROM "malote_log".partition)),
        ('"malote_log".consumer_group_id_seq', greatest((SELECT max(id) FROM "malote_log".consumer_group),
                                                  (SELECT max(consumer_group) FROM "malote_log".group_offset)))
    LOOP
        IF used > coalesce(pg_sequence_last_value(name), 0) THEN
            PERFORM pg_advisory_xact_lock('"malote_log".topic'::regclass::oid::integer, 0);
            PERFORM setval(name, used) WHERE used > coalesce(pg_sequence_last_value(name), 0);
        END IF;
    END LOOP;
    RETURN NULL;
END $$;
CREATE FUNCTION malote_log.append(incarnation text, topics bigint[], partitions bigint[], counts integer[], sizes integer[], keys bytea[], headers bytea[], payloads bytea[], OUT ends bigint[], OUT written_at timestamp with time zone) RETURNS record
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
    locked bigint;
    low integer;
    high integer := 0;
    reached bigint;
BEGIN
    PERFORM "malote_log".require_incarnation(incarnation), "malote_log".require_durability();
    PERFORM "malote_log".record_change(partitions);
    FOREACH locked IN ARRAY topics LOOP
        PERFORM pg_advisory_xact_lock('"malote_log".batch'::regclass::oid::integer, locked::integer);
    END LOOP;
    IF (SELECT is_closed FROM "malote_log".log) THEN
        RAISE SQLSTATE 'ML002' USING MESSAGE = 'the log is closed; change the transport''s URL, or run `malote log open`';
    END IF;
    written_at := "malote_log".clock();
    FOR i IN 1..cardinality(partitions) LOOP
        low := high + 1;
        high := high + counts[i];
        INSERT INTO "malote_log".batch
        SELECT p.id, p.next, p.next + counts[i], append.written_at, sizes[i],
               append.keys[low:high], append.headers[low:high], append.payloads[low:high]
          FROM (SELECT * FROM "malote_log".partition_end WHERE id = partitions[i] OFFSET 0) p
        RETURNING next INTO reached;
        IF NOT FOUND THEN
            RAISE SQLSTATE 'ML001' USING MESSAGE = 'a topic of the log was deleted';
        END IF;
        ends := ends || reached;
    END LOOP;
END $$;
CREATE PROCEDURE malote_log.append_and_notify(IN incarnation text, IN topics bigint[], IN partitions bigint[], IN counts integer[], IN sizes integer[], IN keys bytea[], IN headers bytea[], IN payloads bytea[], IN starts integer[], IN preceding integer[], IN channels text[], OUT ends bigint[], OUT written_at timestamp with time zone, OUT is_committed boolean)
    LANGUAGE plpgsql
    AS $$
#variable_conflict use_variable
DECLARE
    locked bigint;
    channel text;
    notification text;
    ignored text;
BEGIN
    IF current_setting('enable_bitmapscan') = 'on' OR current_setting('enable_seqscan') = 'on' OR current_setting('jit') = 'on' THEN
        ignored := set_config('enable_seqscan', 'off', true) || set_config('enable_bitmapscan', 'off', true)
                || set_config('jit', 'off', true) || set_config('plan_cache_mode', 'force_generic_plan', true);
    END IF;
    IF current_setting('synchronous_commit') = 'off' THEN
        ignored := set_config('synchronous_commit', 'on', true);
    END IF;
    FOREACH locked IN ARRAY topics LOOP
        ignored := pg_advisory_xact_lock('"malote_log".batch'::regclass::oid::integer, locked::integer);
    END LOOP;
    written_at := "malote_log".clock();
    WITH changed AS (
        INSERT INTO "malote_log".change VALUES (pg_current_xact_id(), partitions) ON CONFLICT (xid) DO UPDATE SET partitions = NULL
    ), appended AS (
        INSERT INTO "malote_log".batch
        SELECT p.id, p.first, p.first + counts[i], written_at, sizes[i], keys[low:high], headers[low:high], payloads[low:high]
          FROM (SELECT generate_subscripts(partitions, 1) AS i) batches,
               LATERAL (SELECT id, next + preceding[i] AS first, starts[i] AS low, starts[i] + counts[i] - 1 AS high
                          FROM "malote_log".partition_end WHERE id = partitions[i] OFFSET 0) p
         WHERE "malote_log".incarnation() = incarnation AND NOT (SELECT is_closed FROM "malote_log".log)
        RETURNING partition, next
    )
    SELECT array_agg(next), string_agg(concat(partition, ':', next), ',') INTO ends, notification FROM appended;
    IF cardinality(ends) IS DISTINCT FROM cardinality(partitions) THEN
        PERFORM "malote_log".require_incarnation(incarnation);
        IF (SELECT is_closed FROM "malote_log".log) THEN
            RAISE SQLSTATE 'ML002' USING MESSAGE = 'the log is closed; change the transport''s URL, or run `malote log open`';
        END IF;
        RAISE SQLSTATE 'ML001' USING MESSAGE = 'a topic of the log was deleted';
    END IF;
    -- Within a statement, the timeout would end the wait for a synchronous standby, and the commit would count as done.
    is_committed := current_setting('statement_timeout') = '0';
    IF NOT is_committed THEN
        RETURN;
    END IF;
    COMMIT;
    -- Each channel gets all end offsets, so a member of several topics reads once. An empty payload asks for a poll.
    BEGIN
        FOREACH channel IN ARRAY channels LOOP
            ignored := pg_notify(channel, CASE WHEN octet_length(notification) <= 7000 / cardinality(channels) THEN notification END);
        END LOOP;
    EXCEPTION WHEN OTHERS OR query_canceled THEN
        RAISE LOG 'malote could not notify consumers, which will find the new records by polling: %', SQLERRM;
    END;
END $$;
CREATE FUNCTION malote_log.changed_partitions(since pg_snapshot, until pg_snapshot) RETURNS bigint[]
    LANGUAGE plpgsql STABLE STRICT
    AS $$
BEGIN
    RETURN (
        SELECT CASE WHEN count(*) = count(id) THEN coalesce(array_agg(DISTINCT id), '{}') END
          FROM (SELECT partitions FROM "malote_log".change WHERE xid >= pg_snapshot_xmax(since) AND xid < pg_snapshot_xmax(until)
                 UNION ALL
                SELECT partitions FROM "malote_log".change WHERE xid = ANY (ARRAY(SELECT pg_snapshot_xip(since)))) changes
          LEFT JOIN unnest(partitions) id ON true);
END $$;
CREATE FUNCTION malote_log.clock() RETURNS timestamp with time zone
    LANGUAGE sql PARALLEL SAFE
    AS $$SELECT clock_timestamp()$$;
CREATE FUNCTION malote_log.compact() RETURNS boolean
    LANGUAGE plpgsql
    SET lock_timeout TO '50ms'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
    max_rows CONSTANT integer := 50000;
    -- While an old snapshot lasts, deleting frees nothing, and each round would scan more dead rows.
    horizon xid := (
        SELECT held FROM (SELECT coalesce(backend_xmin, backend_xid) FROM pg_stat_activity WHERE datname = current_database() OR datname IS NULL
                           UNION ALL SELECT xmin FROM pg_replication_slots
                           UNION ALL SELECT transaction FROM pg_prepared_xacts) holders (held)
         WHERE age(held) > 100000 ORDER BY age(held) DESC LIMIT 1);
    heartbeats tid[];
    offsets tid[];
    checkpoints tid[];
    changes tid[];
BEGIN
    IF horizon = (SELECT compacted_under FROM "malote_log".log) OR NOT pg_try_advisory_xact_lock('"malote_log".heartbeat'::regclass::oid::integer, 0) THEN
        RETURN false;
    END IF;
    heartbeats := ARRAY(
        SELECT ctid FROM (SELECT ctid, member, lead(true) OVER (PARTITION BY member ORDER BY serial) AS is_superseded FROM "malote_log".heartbeat) h
         WHERE is_superseded OR member NOT IN (SELECT id FROM "malote_log".member) LIMIT max_rows);
    DELETE FROM "malote_log".heartbeat WHERE ctid = ANY (heartbeats);
    offsets := ARRAY(
        SELECT ctid FROM (SELECT ctid, consumer_group, lead(true) OVER (PARTITION BY consumer_group, partition ORDER BY epoch, serial)
                                 AS is_superseded FROM "malote_log".group_offset) o
         WHERE is_superseded OR consumer_group NOT IN (SELECT id FROM "malote_log".consumer_group) LIMIT max_rows);
    DELETE FROM "malote_log".group_offset WHERE ctid = ANY (offsets);
    checkpoints := ARRAY(
        SELECT ctid FROM (SELECT ctid, lead(true) OVER (PARTITION BY outbox ORDER BY session, serial) AS is_superseded FROM "malote_log".checkpoint) c
         WHERE is_superseded LIMIT max_rows);
    DELETE FROM "malote_log".checkpoint WHERE ctid = ANY (checkpoints);
    -- Members may not have seen these, so each of them then needs a complete poll. That is not worth it for a few rows.
    changes := ARRAY(SELECT ctid FROM "malote_log".change LIMIT max_rows);
    IF cardinality(changes) >= 10000 THEN
        DELETE FROM "malote_log".change WHERE ctid = ANY (changes);
        PERFORM "malote_log".record_change(NULL);
    END IF;
    IF max_rows IN (cardinality(heartbeats), cardinality(offsets), cardinality(checkpoints), cardinality(changes)) THEN
        RETURN true;
    END IF;
    UPDATE "malote_log".log SET compacted_under = horizon WHERE horizon IS NOT NULL;
    RETURN false;
EXCEPTION WHEN lock_not_available THEN
    RETURN false;
END $$;
CREATE FUNCTION malote_log.compact(table_name text, min_bytes bigint) RETURNS boolean
    LANGUAGE sql
    AS $$SELECT "malote_log".compact()$$;
CREATE FUNCTION malote_log.create_topics(names text[], partitions integer) RETURNS void
    LANGUAGE sql
    AS $$
    WITH created AS (
        INSERT INTO "malote_log".topic (name)
        SELECT DISTINCT name FROM unnest(names) AS name WHERE name NOT IN (SELECT t.name FROM "malote_log".topic t) ORDER BY name
        ON CONFLICT DO NOTHING RETURNING id
    )
    INSERT INTO "malote_log".partition (topic, number) SELECT id, generate_series(0, partitions - 1) FROM created
$$;
CREATE FUNCTION malote_log.first_recent(partition_id bigint, low bigint, high bigint, age interval) RETURNS bigint
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
    middle bigint;
    behind bigint;
BEGIN
    WHILE low < high LOOP
        middle := low + (high - low) / 2;
        SELECT CASE WHEN "malote_log".clock() - b.written_at > age THEN b.next END INTO behind
          FROM "malote_log".batch b WHERE b.partition = partition_id AND b.next > middle ORDER BY b.next LIMIT 1;
        IF behind IS NULL THEN high := middle; ELSE low := least(behind, high); END IF;
    END LOOP;
    RETURN high;
END $$;
CREATE FUNCTION malote_log.forget(group_name text, topic_name text) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    group_id bigint;
    topic_id bigint := (SELECT id FROM "malote_log".topic WHERE name = topic_name);
    members bigint;
BEGIN
    SELECT id INTO group_id FROM "malote_log".consumer_group WHERE name = group_name FOR UPDATE;
    SELECT count(*) INTO members FROM "malote_log".member_lease
     WHERE consumer_group = group_id AND is_alive AND (topic_name IS NULL OR topic_id = ANY (topics));
    IF members > 0 THEN
        RETURN members;
    ELSIF topic_name IS NULL THEN
        DELETE FROM "malote_log".consumer_group WHERE id = group_id;
    ELSE
        DELETE FROM "malote_log".group_offset o USING "malote_log".partition p WHERE o.consumer_group = group_id AND o.partition = p.id AND p.topic = topic_id;
        DELETE FROM "malote_log".assignment a USING "malote_log".partition p WHERE a.consumer_group = group_id AND a.partition = p.id AND p.topic = topic_id;
    END IF;
    RETURN CASE WHEN FOUND THEN 0 END;
END $$;
CREATE FUNCTION malote_log.group_state(group_id bigint) RETURNS text
    LANGUAGE sql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $$
    SELECT json_build_object(
        'members', ARRAY(SELECT json_build_object('id', id, 'topics', topics, 'is_alive', is_alive)
                           FROM "malote_log".member_lease WHERE consumer_group = group_id ORDER BY joined_at, id),
        'shares', ARRAY(SELECT json_build_array(a.partition, p.topic, a.target, a.owner, a.epoch)
                          FROM "malote_log".assignment a, LATERAL (SELECT * FROM "malote_log".partition WHERE id = a.partition OFFSET 0) p
                         WHERE a.consumer_group = group_id ORDER BY p.topic, p.number))::text
$$;
CREATE FUNCTION malote_log.incarnation() RETURNS text
    LANGUAGE sql STABLE
    AS $$
    SELECT extract(epoch FROM pg_postmaster_start_time())::text || ' ' || pg_relation_filepath('"malote_log".topic_pkey')
$$;
CREATE FUNCTION malote_log.join_group(incarnation text, group_name text, member_id bigint, topics bigint[], lease_ms bigint) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    group_id bigint;
BEGIN
    PERFORM "malote_log".require_incarnation(incarnation);
    -- a step of retention that has not seen the group must not delete the records at which it starts
    PERFORM pg_advisory_xact_lock_shared('"malote_log".batch'::regclass::oid::integer, 0);
    -- the update changes no row, and still locks it
    INSERT INTO "malote_log".consumer_group (name) VALUES (group_name) ON CONFLICT (name) DO UPDATE SET name = excluded.name WHERE false;
    SELECT id INTO group_id FROM "malote_log".consumer_group WHERE name = group_name;
    INSERT INTO "malote_log".assignment (consumer_group, partition)
    SELECT group_id, p.id FROM "malote_log".partition p WHERE p.topic = ANY (topics) ON CONFLICT DO NOTHING;
    INSERT INTO "malote_log".heartbeat (member, expires_at) VALUES (member_id, "malote_log".clock() + lease_ms * interval '1 millisecond');
    INSERT INTO "malote_log".member VALUES (member_id, group_id, topics, "malote_log".clock(), incarnation)
        ON CONFLICT (id) DO UPDATE SET topics = excluded.topics, incarnation = excluded.incarnation;
    RETURN group_id;
END $$;
CREATE FUNCTION malote_log.poll(incarnation text, member_id bigint, lease_ms bigint, partitions bigint[], epochs bigint[], offsets bigint[], tracked boolean) RETURNS TABLE(has_expired_member boolean, partition bigint, topic text, number integer, epoch bigint, is_leaving boolean, next bigint, until bigint)
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
    group_id bigint;
    expired boolean := false;
BEGIN
    PERFORM "malote_log".require_incarnation(incarnation);
    SELECT m.consumer_group INTO group_id FROM "malote_log".member m WHERE m.id = member_id;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    -- an offset that a crash takes back means duplicates, which the inbox removes
    PERFORM set_config('synchronous_commit', 'off', true);
    IF lease_ms IS NOT NULL THEN
        INSERT INTO "malote_log".heartbeat (member, expires_at) VALUES (member_id, "malote_log".clock() + lease_ms * interval '1 millisecond');
        expired := EXISTS (SELECT FROM "malote_log".member_lease m WHERE m.consumer_group = group_id AND NOT m.is_alive);
    END IF;
    IF cardinality(partitions) > 0 THEN
        INSERT INTO "malote_log".group_offset (consumer_group, partition, epoch, next, is_tracked)
        SELECT group_id, a.partition, a.epoch, new.next, tracked
          FROM unnest(partitions, epochs, offsets) AS new (partition, epoch, next)
          JOIN "malote_log".assignment a ON (a.consumer_group, a.partition, a.owner, a.epoch) = (group_id, new.partition, member_id, new.epoch);
    END IF;
    -- In a closed log, a drained partition is nobody's: the consumer may be reading its topic on another transport.
    RETURN QUERY
    SELECT expired, owned.* FROM "malote_log".log l LEFT JOIN LATERAL (
        SELECT p.id, t.name, p.number, a.epoch, a.target IS DISTINCT FROM member_id, coalesce(a.next, p.first) AS next, p.next AS until
          FROM "malote_log".assignment_offset a JOIN "malote_log".partition_end p ON p.id = a.partition JOIN "malote_log".topic t ON t.id = p.topic
         WHERE a.consumer_group = group_id AND a.owner = member_id OFFSET 0
    ) owned ON NOT l.is_closed OR owned.next < owned.until;
END $$;
CREATE FUNCTION malote_log.poll_since(since pg_snapshot, incarnation text, member_id bigint, lease_ms bigint, partitions bigint[], epochs bigint[], offsets bigint[], tracked boolean) RETURNS TABLE(snapshot text, is_complete boolean, has_expired_member boolean, partition bigint, topic text, number integer, epoch bigint, is_leaving boolean, next bigint, until bigint)
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
    closed boolean := (SELECT is_closed FROM "malote_log".log);
    -- in a closed log, committing an offset also changes the result
    seen pg_snapshot := CASE WHEN NOT closed THEN pg_current_snapshot() END;
    changed bigint[] := "malote_log".changed_partitions(since, seen);
    group_id bigint;
    expired boolean := false;
BEGIN
    PERFORM "malote_log".require_incarnation(incarnation);
    SELECT m.consumer_group INTO group_id FROM "malote_log".member m WHERE m.id = member_id;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    -- an offset that a crash takes back means duplicates, which the inbox removes
    PERFORM set_config('synchronous_commit', 'off', true);
    IF lease_ms IS NOT NULL THEN
        INSERT INTO "malote_log".heartbeat (member, expires_at) VALUES (member_id, "malote_log".clock() + lease_ms * interval '1 millisecond');
        expired := EXISTS (SELECT FROM "malote_log".member_lease m WHERE m.consumer_group = group_id AND NOT m.is_alive);
    END IF;
    -- OFFSET 0 keeps the planner from joining all of the group's assignments
    IF cardinality(partitions) > 0 THEN
        INSERT INTO "malote_log".group_offset (consumer_group, partition, epoch, next, is_tracked)
        SELECT group_id, new.partition, new.epoch, new.next, tracked
          FROM unnest(partitions, epochs, offsets) AS new (partition, epoch, next)
         WHERE EXISTS (SELECT FROM "malote_log".assignment a
                        WHERE (a.consumer_group, a.partition, a.owner, a.epoch) = (group_id, new.partition, member_id, new.epoch) OFFSET 0);
    END IF;
    -- In a closed log, a drained partition is nobody's: the consumer may be reading its topic on another transport.
    RETURN QUERY
    SELECT seen::text, changed IS NULL, expired, owned.* FROM (SELECT) one LEFT JOIN (
        SELECT p.id, (SELECT t.name FROM "malote_log".topic t WHERE t.id = p.topic), p.number, a.epoch,
               a.target IS DISTINCT FROM member_id, coalesce(a.next, p.first) AS next, p.next AS until
          FROM unnest(coalesce(changed, ARRAY(SELECT a.partition FROM "malote_log".assignment a WHERE a.consumer_group = group_id))) asked,
               LATERAL (SELECT * FROM "malote_log".assignment_offset a
                         WHERE (a.consumer_group, a.partition, a.owner) = (group_id, asked, member_id) OFFSET 0) a,
               LATERAL (SELECT * FROM "malote_log".partition_end p WHERE p.id = a.partition OFFSET 0) p
    ) owned ON NOT closed OR owned.next < owned.until;
END $$;
CREATE TABLE malote_log.batch (
    partition bigint NOT NULL,
    first bigint NOT NULL,
    next bigint NOT NULL,
    written_at timestamp with time zone NOT NULL,
    bytes integer NOT NULL,
    keys bytea[] NOT NULL,
    headers bytea[] NOT NULL,
    payloads bytea[] NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
ALTER TABLE ONLY malote_log.batch ALTER COLUMN keys SET COMPRESSION lz4;
ALTER TABLE ONLY malote_log.batch ALTER COLUMN headers SET COMPRESSION lz4;
ALTER TABLE ONLY malote_log.batch ALTER COLUMN payloads SET COMPRESSION lz4;
CREATE FUNCTION malote_log.read(incarnation text, partitions bigint[], offsets bigint[], max_records integer, max_bytes integer) RETURNS SETOF malote_log.batch
    LANGUAGE plpgsql STABLE
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
    one "malote_log".batch;
    total bigint;
BEGIN
    PERFORM "malote_log".require_incarnation(incarnation);
    FOR i IN 1..cardinality(partitions) LOOP
        total := 0;
        FOR one IN SELECT * FROM "malote_log".batch b WHERE b.partition = partitions[i] AND b.next > offsets[i] ORDER BY b.next LOOP
            RETURN NEXT one;
            total := total + one.bytes;
            EXIT WHEN one.next - offsets[i] >= max_records OR total >= max_bytes;
        END LOOP;
    END LOOP;
END $$;
CREATE FUNCTION malote_log.record_change(changed bigint[]) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    INSERT INTO "malote_log".change VALUES (pg_current_xact_id(), changed) ON CONFLICT (xid) DO UPDATE SET partitions = NULL;
END $$;
CREATE FUNCTION malote_log.record_reassignment() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM "malote_log".record_change(NULL);
    RETURN NULL;
END $$;
CREATE FUNCTION malote_log.require_durability() RETURNS void
    LANGUAGE sql
    AS $$
    SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off'
$$;
CREATE FUNCTION malote_log.require_incarnation(expected text) RETURNS void
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    IF "malote_log".incarnation() IS DISTINCT FROM expected THEN
        RAISE SQLSTATE 'ML001' USING MESSAGE = 'the log''s server has restarted or failed over, or the log was restored';
    END IF;
END $$;
CREATE FUNCTION malote_log.retain() RETURNS boolean
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$
DECLARE
    max_rows CONSTANT integer := 10000;
    max_bytes CONSTANT integer := 32 << 20;
    consoles CONSTANT bigint[] := ARRAY(SELECT id FROM "malote_log".consumer_group WHERE name ~ '^malote-console-[0-9a-f]{12}$');
    cutoff timestamptz := "malote_log".retention_cutoff("malote_log".clock());
    total_rows integer := 0;
    total_bytes bigint := 0;
    due record;
    one record;
    reached bigint;
BEGIN
    IF NOT pg_try_advisory_xact_lock('"malote_log".batch'::regclass::oid::integer, 0) THEN
        RETURN false;
    END IF;
    FOR due IN
        SELECT p.id, p.first, (SELECT min(coalesce(a.next, 0)) FROM "malote_log".consumer_group g, LATERAL (
                   SELECT next FROM "malote_log".assignment_offset WHERE consumer_group = g.id AND partition = p.id OFFSET 0) a
                                WHERE g.id <> ALL (consoles)) AS acknowledged
          FROM "malote_log".partition p
         WHERE (SELECT b.written_at FROM "malote_log".batch b WHERE b.partition = p.id AND b.next > p.first ORDER BY b.next LIMIT 1) < cutoff
    LOOP
        reached := NULL;
        FOR one IN SELECT next, written_at, bytes FROM "malote_log".batch WHERE partition = due.id AND next > due.first ORDER BY next LOOP
            EXIT WHEN one.written_at >= cutoff OR one.next > due.acknowledged OR total_rows >= max_rows OR total_bytes >= max_bytes;
            reached := one.next;
            total_rows := total_rows + 1;
            total_bytes := total_bytes + one.bytes;
        END LOOP;
        CONTINUE WHEN reached IS NULL;
        DELETE FROM "malote_log".batch WHERE partition = due.id AND next > due.first AND next <= reached;
        UPDATE "malote_log".partition SET first = reached WHERE id = due.id;
        DELETE FROM "malote_log".group_offset WHERE consumer_group = ANY (consoles) AND partition = due.id AND next < reached;
        EXIT WHEN total_rows >= max_rows OR total_bytes >= max_bytes;
    END LOOP;
    DELETE FROM "malote_log".consumer_group WHERE id = ANY (ARRAY(
        SELECT g.id FROM "malote_log".consumer_group g
         WHERE g.id = ANY (consoles) AND NOT EXISTS (SELECT FROM "malote_log".member_lease m WHERE m.consumer_group = g.id AND m.is_alive)
           AND NOT EXISTS (SELECT FROM "malote_log".assignment_offset a JOIN "malote_log".partition p ON p.id = a.partition
                            WHERE a.consumer_group = g.id AND a.next > p.first OFFSET 0)
           FOR UPDATE SKIP LOCKED));
    RETURN total_rows > 0;
END $_$;
CREATE FUNCTION malote_log.retention_cutoff(moment timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    AS $$
    SELECT to_timestamp(greatest(0, floor((extract(epoch FROM moment) - seconds) / step) * step))
      FROM "malote_log".log, extract(epoch FROM retention) seconds, greatest(seconds / 100, 1) step
$$;
CREATE FUNCTION malote_log.save_anchored_checkpoint(incarnation text, outbox_id bigint, session_id bigint, high bigint, gaps bigint[], anchor_seq bigint, anchor_id uuid) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
DECLARE
    last "malote_log".checkpoint;
    ignored text;
BEGIN
    IF current_setting('enable_bitmapscan') = 'on' OR current_setting('enable_seqscan') = 'on' OR current_setting('jit') = 'on' THEN
        ignored := set_config('enable_seqscan', 'off', true) || set_config('enable_bitmapscan', 'off', true)
                || set_config('jit', 'off', true) || set_config('plan_cache_mode', 'force_generic_plan', true);
    END IF;
    SELECT * INTO last FROM "malote_log".checkpoint WHERE outbox = outbox_id ORDER BY session DESC, serial DESC LIMIT 1;
    IF (last.session, "malote_log".incarnation()) IS DISTINCT FROM (session_id, incarnation) THEN
        RETURN false;
    END IF;
    IF (last.high, last.gaps) IS DISTINCT FROM (high, gaps) THEN
        -- a new leader may close gaps before it has read a row
        IF anchor_id IS NULL AND high = last.high THEN
            anchor_seq := last.anchor_seq;
            anchor_id := last.anchor_id;
        END IF;
        IF current_setting('synchronous_commit') = 'off' THEN
            ignored := set_config('synchronous_commit', 'on', true);
        END IF;
        INSERT INTO "malote_log".checkpoint (outbox, session, high, gaps, anchor_seq, anchor_id)
        VALUES (outbox_id, session_id, high, gaps, anchor_seq, anchor_id);
    END IF;
    RETURN true;
END $$;
CREATE FUNCTION malote_log.save_checkpoint(incarnation text, outbox_id bigint, session_id bigint, high bigint, gaps bigint[]) RETURNS boolean
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
    last "malote_log".checkpoint;
BEGIN
    SELECT * INTO last FROM "malote_log".checkpoint WHERE outbox = outbox_id ORDER BY session DESC, serial DESC LIMIT 1;
    IF (last.session, "malote_log".incarnation()) IS DISTINCT FROM (session_id, incarnation) THEN
        RETURN false;
    END IF;
    IF (last.high, last.gaps) IS DISTINCT FROM (high, gaps) THEN
        PERFORM "malote_log".require_durability();
        INSERT INTO "malote_log".checkpoint (outbox, session, high, gaps) VALUES (outbox_id, session_id, high, gaps);
    END IF;
    RETURN true;
END $$;
CREATE TABLE malote_log.claim (
    expires_at timestamp with time zone NOT NULL,
    id bigint NOT NULL,
    service text NOT NULL,
    consumes boolean NOT NULL,
    store bigint NOT NULL,
    instance bigint NOT NULL,
    term bigint NOT NULL,
    is_active boolean NOT NULL,
    database text NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE FUNCTION malote_log.save_claim(own malote_log.claim, is_new boolean) RETURNS SETOF malote_log.claim
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
    -- a lost claim is announced again, so the control connection need not wait for the disk or a standby
    PERFORM set_config('synchronous_commit', 'off', true);
    IF is_new THEN
        DELETE FROM "malote_log".claim
         WHERE ctid = ANY (ARRAY(SELECT ctid FROM "malote_log".claim WHERE expires_at < now() - interval '1 hour' FOR UPDATE SKIP LOCKED));
    END IF;
    DELETE FROM "malote_log".claim WHERE expires_at > now() AND id = own.id;
    IF (FOUND OR is_new) AND own.expires_at > now() THEN
        INSERT INTO "malote_log".claim VALUES (own.*);
    END IF;
    RETURN QUERY SELECT * FROM "malote_log".claim WHERE expires_at > now() AND (store = own.store OR service = own.service);
END $$;
CREATE FUNCTION malote_log.save_group(group_id bigint, expected text, removed bigint[], partitions bigint[], targets bigint[], owners bigint[], epochs bigint[]) RETURNS boolean
    LANGUAGE plpgsql
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_custom_plan'
    AS $$
BEGIN
    PERFORM FROM "malote_log".consumer_group WHERE id = group_id FOR NO KEY UPDATE;
    IF "malote_log".group_state(group_id) <> expected THEN
        RETURN false;
    END IF;
    DELETE FROM "malote_log".member WHERE id = ANY (removed);
    UPDATE "malote_log".assignment a SET target = new.target, owner = new.owner, epoch = new.epoch
      FROM unnest(partitions, targets, owners, epochs) AS new (partition, target, owner, epoch)
     WHERE a.consumer_group = group_id AND a.partition = new.partition;
    PERFORM pg_notify(t.uid::text, '') FROM "malote_log".topic t
      WHERE t.id IN (SELECT p.topic FROM "malote_log".partition p WHERE p.id = ANY (partitions));
    RETURN true;
END $$;
CREATE TABLE malote.audit (
    id bigint NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    actor text NOT NULL,
    act text NOT NULL,
    target text NOT NULL,
    reason text NOT NULL,
    outcome text NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
ALTER TABLE malote.audit ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.audit_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.budget (
    consumer text NOT NULL,
    tokens double precision NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
)
WITH (fillfactor='50', vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.consumer_name (
    consumer text NOT NULL,
    original text,
    successor text
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.consumer_offset (
    consumer text NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    topic_id text,
    next_offset bigint NOT NULL,
    owner bigint NOT NULL,
    server_started timestamp with time zone NOT NULL,
    skipped_below bigint DEFAULT 0 NOT NULL,
    seek_owner bigint
)
WITH (fillfactor='50', vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.consumer_seek (
    consumer text NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    types json NOT NULL,
    projection text,
    origin bigint NOT NULL,
    target bigint NOT NULL,
    until bigint NOT NULL,
    at timestamp with time zone NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.consumer_start (
    consumer text NOT NULL,
    type text NOT NULL,
    at timestamp with time zone NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.custody (
    consumer text NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    incarnation uuid NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.dead (
    by text NOT NULL,
    what text NOT NULL,
    event_id uuid,
    type text,
    topic text NOT NULL,
    partition integer,
    "offset" bigint,
    reason text NOT NULL,
    attempts integer NOT NULL,
    record_key bytea,
    header_names text[] NOT NULL,
    header_values bytea[] NOT NULL,
    record_payload bytea,
    first_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    last_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    id bigint NOT NULL,
    day date,
    key text,
    correlation_id text,
    trace text,
    class text DEFAULT 'final'::text NOT NULL,
    history text DEFAULT '[]'::text NOT NULL,
    passed_before bigint DEFAULT 0 NOT NULL,
    holds_key boolean DEFAULT false NOT NULL,
    n bigint,
    failure_detail bytea
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
ALTER TABLE malote.dead ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.dead_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.declaration (
    service text NOT NULL,
    id uuid NOT NULL,
    release uuid NOT NULL,
    strict_mode boolean NOT NULL,
    content json NOT NULL,
    emits jsonb NOT NULL,
    started_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    renewed_at timestamp with time zone DEFAULT malote.clock() NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.difference (
    rule text NOT NULL,
    fingerprint uuid NOT NULL,
    accepted_at timestamp with time zone
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.finding (
    kind text NOT NULL,
    subject text NOT NULL,
    summary text NOT NULL,
    found_at timestamp with time zone NOT NULL,
    expires_at timestamp with time zone,
    since timestamp with time zone
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.flow (
    n bigint NOT NULL,
    consumer text NOT NULL,
    type text NOT NULL,
    key text NOT NULL,
    event_id uuid NOT NULL,
    begun_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    due_at timestamp with time zone NOT NULL,
    ended_at timestamp with time zone
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
ALTER TABLE malote.flow ALTER COLUMN n ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.flow_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.given_id (
    hash uuid NOT NULL,
    event_id uuid NOT NULL,
    checksum bytea NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    resolved bytea
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.idempotency (
    request bytea NOT NULL,
    caller text NOT NULL,
    scope text NOT NULL,
    key text NOT NULL,
    fingerprint bytea NOT NULL,
    owner uuid NOT NULL,
    lease_until timestamp with time zone NOT NULL,
    status smallint,
    headers json,
    body bytea,
    done_at timestamp with time zone,
    service text,
    form_fingerprint bytea
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.inbox (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
)
PARTITION BY RANGE (day);
CREATE TABLE malote.inbox_rest (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
)
WITH (vacuum_truncate=off, vacuum_index_cleanup='on', autovacuum_vacuum_scale_factor='0.02', toast.vacuum_truncate=off);
CREATE TABLE malote.inbox_undated (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
)
WITH (vacuum_truncate=off, vacuum_index_cleanup='on', autovacuum_vacuum_scale_factor='0.02', toast.vacuum_truncate=off);
CREATE TABLE malote.incident (
    id bigint NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    kind text NOT NULL,
    service text NOT NULL,
    topic text,
    detail text NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
ALTER TABLE malote.incident ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.incident_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.lane (
    consumer text NOT NULL,
    topic text NOT NULL,
    key text NOT NULL,
    due_at timestamp with time zone,
    epoch bigint DEFAULT 0 NOT NULL,
    held boolean DEFAULT false NOT NULL,
    dead integer DEFAULT 0 NOT NULL,
    passed bigint DEFAULT 0 NOT NULL,
    redriven_from bigint DEFAULT 0 NOT NULL,
    redriven_to bigint DEFAULT 0 NOT NULL,
    redriven_n bigint
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.migration (
    version integer NOT NULL,
    name text NOT NULL,
    applied_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE SEQUENCE malote.notify_until
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
CREATE TABLE malote.operation (
    consumer text NOT NULL,
    id text NOT NULL,
    type text,
    topic text,
    key text,
    content_type text,
    payload bytea,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    reference text,
    route jsonb,
    compensated boolean DEFAULT false NOT NULL,
    fingerprint text,
    is_held boolean DEFAULT false NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.outbox (
    tx xid8 DEFAULT pg_current_xact_id() NOT NULL,
    seq bigint NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text NOT NULL,
    topic text,
    key text,
    aggregate_type text,
    aggregate_id text,
    headers json DEFAULT '{}'::json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    refused boolean DEFAULT false NOT NULL
)
PARTITION BY RANGE (seq);
COMMENT ON TABLE malote.outbox IS 'Events to be published. Write them with "malote".publish(type, payload, key => ...): it stores the payload as it is given.';
CREATE TABLE malote.outbox_rest (
    tx xid8 DEFAULT pg_current_xact_id() NOT NULL,
    seq bigint NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text NOT NULL,
    topic text,
    key text,
    aggregate_type text,
    aggregate_id text,
    headers json DEFAULT '{}'::json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    refused boolean DEFAULT false NOT NULL
)
WITH (vacuum_truncate=off, vacuum_index_cleanup='on', autovacuum_vacuum_scale_factor='0.02', toast.vacuum_truncate=off);
ALTER TABLE malote.outbox ALTER COLUMN seq ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.outbox_seq_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.relay (
    name text NOT NULL,
    incarnation uuid DEFAULT '00000000-0000-0000-0000-000000000000'::uuid NOT NULL,
    epoch bigint DEFAULT 0 NOT NULL,
    expires_at timestamp with time zone DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone NOT NULL,
    high bigint DEFAULT 0 NOT NULL,
    gaps int8multirange DEFAULT '{}'::int8multirange NOT NULL,
    saved_high bigint,
    saved_at timestamp with time zone
)
WITH (fillfactor='50', vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE VIEW malote.outbox_status AS
 SELECT o.seq,
    o.id,
    o.type,
    COALESCE(o.topic, o.type) AS topic,
    COALESCE(NULLIF(o.key, ''::text), NULLIF(o.aggregate_id, ''::text), (o.id)::text) AS key,
    o.created_at,
    octet_length(o.payload) AS payload_bytes,
    ((NOT o.refused) AND (EXISTS ( SELECT
           FROM malote.relay r
          WHERE ((o.seq <= r.high) AND (NOT (r.gaps @> o.seq)))))) AS published,
    o.refused
   FROM malote.outbox o;
CREATE TABLE malote.parked (
    n bigint NOT NULL,
    consumer text NOT NULL,
    topic text NOT NULL,
    key text NOT NULL,
    what text NOT NULL,
    event_id uuid,
    day date,
    type text,
    attempts integer DEFAULT 0 NOT NULL,
    first_at timestamp with time zone,
    parked_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    class text,
    error text,
    history text DEFAULT '[]'::text NOT NULL,
    record_key bytea,
    header_names text[] NOT NULL,
    header_values bytea[] NOT NULL,
    record_payload bytea,
    begun integer DEFAULT 0 NOT NULL,
    uncalled boolean DEFAULT false NOT NULL,
    failure_detail bytea
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
ALTER TABLE malote.parked ALTER COLUMN n ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME malote.parked_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.pause (
    consumer text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    actor text NOT NULL,
    reason text NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE VIEW malote.pending_operation WITH (security_barrier='true') AS
 SELECT (operation.route ->> 'key'::text) AS key,
    (operation.route #>> '{address,malotesagaid}'::text[]) AS saga,
    (operation.at - '8760000:00:00'::interval) AS since
   FROM malote.operation
  WHERE ((operation.at > ( SELECT (malote.clock() + '4380000:00:00'::interval))) AND has_table_privilege('"malote".parked'::text, 'SELECT'::text));
CREATE TABLE malote.scheduled (
    id uuid NOT NULL,
    due_at timestamp with time zone NOT NULL,
    type text NOT NULL,
    topic text NOT NULL,
    key text NOT NULL,
    headers json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.setting (
    name text NOT NULL,
    value bigint NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE VIEW malote.publisher_given_id AS
 SELECT given_id.hash,
    given_id.event_id,
    given_id.checksum,
    given_id.expires_at,
    given_id.resolved,
    (EXISTS ( SELECT
           FROM malote.setting
          WHERE (setting.name = 'header-id-may-repeat'::text))) AS header_may_repeat
   FROM malote.given_id
  WHERE (has_any_column_privilege(('malote.outbox'::regclass)::oid, 'INSERT'::text) OR has_any_column_privilege(('malote.scheduled'::regclass)::oid, 'INSERT'::text))
  WITH CASCADED CHECK OPTION;
CREATE TABLE malote.recovered (
    consumer text NOT NULL,
    what text NOT NULL,
    key text NOT NULL,
    history text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.registration (
    service text NOT NULL,
    consumes boolean NOT NULL,
    transport_id text DEFAULT ''::text NOT NULL,
    transport text,
    problem text,
    summary text,
    earlier text,
    seen_at timestamp with time zone NOT NULL,
    withdrawn boolean DEFAULT false NOT NULL,
    held_by text,
    is_copy boolean
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.release (
    consumer text NOT NULL,
    id uuid NOT NULL,
    types text[] NOT NULL,
    since timestamp with time zone DEFAULT malote.clock() NOT NULL,
    seen_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    commands text[],
    resumed_at timestamp with time zone,
    returned_at timestamp with time zone,
    given_up jsonb,
    given_up_at timestamp with time zone,
    skip_ends jsonb
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.run (
    consumer text NOT NULL,
    what text NOT NULL,
    begun integer NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.saga_act (
    id bigint NOT NULL,
    saga uuid NOT NULL,
    deed text NOT NULL,
    actor text NOT NULL,
    reason text NOT NULL,
    asked_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    done_at timestamp with time zone,
    outcome text,
    denied boolean
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
ALTER TABLE malote.saga_act ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.saga_act_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.saga_cancellation (
    saga uuid NOT NULL,
    envelope uuid NOT NULL,
    reason text NOT NULL,
    origin text,
    unproven_at timestamp with time zone
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.saga_definition (
    definition text NOT NULL,
    version bigint NOT NULL,
    outline text NOT NULL,
    seen_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    stored_at timestamp with time zone DEFAULT malote.clock()
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.saga_document (
    definition text NOT NULL,
    version bigint NOT NULL,
    service text NOT NULL,
    key text NOT NULL,
    document text NOT NULL,
    topics jsonb DEFAULT '{}'::jsonb NOT NULL,
    is_guarded boolean,
    state_schema text
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.saga_log (
    saga uuid NOT NULL,
    n bigint NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    what text NOT NULL,
    leg text,
    direction text,
    attempt bigint,
    envelope uuid,
    reason text,
    actor text,
    trace text
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.saga_lost (
    saga uuid NOT NULL,
    origin text NOT NULL,
    cause text,
    inputs text,
    at timestamp with time zone NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.saga_signal (
    saga uuid NOT NULL,
    step text NOT NULL,
    attempt bigint NOT NULL,
    type text,
    is_overdue boolean DEFAULT false NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.skipped (
    by text NOT NULL,
    id text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.store_identity (
    one boolean DEFAULT true NOT NULL,
    id bigint NOT NULL,
    takeover_instance text,
    takeover_at timestamp with time zone,
    saga_key bytea DEFAULT (uuid_send(gen_random_uuid()) || uuid_send(gen_random_uuid())) NOT NULL,
    CONSTRAINT store_identity_one_check CHECK (one)
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE VIEW malote.stuck_flow AS
 SELECT f.consumer,
    f.type,
    f.key,
    f.event_id,
    f.begun_at,
    f.due_at
   FROM malote.flow f
  WHERE ((f.ended_at IS NULL) AND (f.due_at <= ( SELECT malote.clock() AS clock)) AND (NOT (EXISTS ( SELECT
           FROM malote.release r
          WHERE ((r.consumer = f.consumer) AND (r.seen_at > (f.begun_at - '00:05:00'::interval)) AND (('flow '::text || f.type) <> ALL (r.types)))))));
CREATE TABLE malote.token_key (
    one boolean DEFAULT true NOT NULL,
    secret bytea NOT NULL,
    CONSTRAINT token_key_one_check CHECK (one)
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.traffic (
    service text NOT NULL,
    activity text NOT NULL,
    topic text NOT NULL,
    type text NOT NULL,
    events bigint NOT NULL,
    undeclared boolean NOT NULL,
    first_at timestamp with time zone NOT NULL,
    last_at timestamp with time zone NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote.type_limit (
    consumer text NOT NULL,
    type text NOT NULL,
    paused boolean NOT NULL,
    messages bigint,
    period_ms bigint,
    concurrency bigint,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    actor text NOT NULL,
    reason text NOT NULL,
    CONSTRAINT type_limit_concurrency_check CHECK ((concurrency > 0)),
    CONSTRAINT type_limit_messages_check CHECK ((messages > 0)),
    CONSTRAINT type_limit_period_ms_check CHECK ((period_ms > 0))
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE VIEW malote.visible_finding WITH (security_barrier='true') AS
 SELECT finding.kind,
    finding.subject,
    finding.summary,
    finding.found_at,
    finding.expires_at,
    finding.since
   FROM malote.finding
  WHERE has_table_privilege('"malote".dead'::text, 'SELECT'::text);
CREATE TABLE malote_log.assignment (
    consumer_group bigint NOT NULL,
    partition bigint NOT NULL,
    target bigint,
    owner bigint,
    epoch bigint DEFAULT 0 NOT NULL
)
WITH (vacuum_truncate=off);
CREATE TABLE malote_log.group_offset (
    consumer_group bigint NOT NULL,
    partition bigint NOT NULL,
    epoch bigint NOT NULL,
    serial bigint NOT NULL,
    next bigint NOT NULL,
    is_tracked boolean NOT NULL
)
WITH (vacuum_truncate=off);
CREATE VIEW malote_log.assignment_offset WITH (security_invoker='true') AS
 SELECT a.consumer_group,
    a.partition,
    a.target,
    a.owner,
    a.epoch,
    o.next,
    o.is_tracked
   FROM (malote_log.assignment a
     LEFT JOIN LATERAL ( SELECT o_1.next,
            o_1.is_tracked
           FROM malote_log.group_offset o_1
          WHERE ((o_1.consumer_group = a.consumer_group) AND (o_1.partition = a.partition))
          ORDER BY o_1.epoch DESC, o_1.serial DESC
         LIMIT 1) o ON (true));
CREATE TABLE malote_log.consumer_group (
    id bigint NOT NULL,
    name text NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote_log.partition (
    id bigint NOT NULL,
    topic bigint NOT NULL,
    number integer NOT NULL,
    first bigint DEFAULT 0 NOT NULL,
    sealed bigint DEFAULT 0 NOT NULL
)
WITH (vacuum_truncate=off);
CREATE TABLE malote_log.topic (
    id bigint NOT NULL,
    name text NOT NULL,
    uid uuid DEFAULT gen_random_uuid() NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE VIEW malote_log.blocking_group WITH (security_invoker='true') AS
 SELECT DISTINCT NULL::smallint AS segment,
    g.name,
    t.name AS topic
   FROM (((malote_log.assignment_offset a
     JOIN malote_log.consumer_group g ON ((g.id = a.consumer_group)))
     JOIN malote_log.partition p ON ((p.id = a.partition)))
     JOIN malote_log.topic t ON ((t.id = p.topic)))
  WHERE ((( SELECT b.written_at
           FROM malote_log.batch b
          WHERE ((b.partition = p.id) AND (b.next > GREATEST(a.next, p.first)))
          ORDER BY b.next
         LIMIT 1) < ( SELECT malote_log.retention_cutoff(malote_log.clock()) AS retention_cutoff)) AND (g.name !~ '^malote-console-[0-9a-f]{12}$'::text));
CREATE TABLE malote_log.change (
    xid xid8 NOT NULL,
    partitions bigint[]
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE TABLE malote_log.checkpoint (
    outbox bigint NOT NULL,
    session bigint NOT NULL,
    serial bigint NOT NULL,
    high bigint,
    gaps bigint[],
    anchor_seq bigint,
    anchor_id uuid
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
ALTER TABLE malote_log.checkpoint ALTER COLUMN serial ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME malote_log.checkpoint_serial_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
ALTER TABLE malote_log.consumer_group ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote_log.consumer_group_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
ALTER TABLE malote_log.group_offset ALTER COLUMN serial ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME malote_log.group_offset_serial_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote_log.heartbeat (
    member bigint NOT NULL,
    serial bigint NOT NULL,
    expires_at timestamp with time zone NOT NULL
)
WITH (vacuum_truncate=off);
ALTER TABLE malote_log.heartbeat ALTER COLUMN serial ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME malote_log.heartbeat_serial_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote_log.log (
    one boolean DEFAULT true NOT NULL,
    retention interval DEFAULT '7 days'::interval NOT NULL,
    is_closed boolean DEFAULT false NOT NULL,
    compacted_under xid,
    CONSTRAINT log_one_check CHECK (one),
    CONSTRAINT log_retention_check CHECK ((retention >= '00:00:00'::interval))
)
WITH (vacuum_truncate=off);
CREATE TABLE malote_log.log_identity (
    id uuid NOT NULL
)
WITH (vacuum_truncate=off);
CREATE TABLE malote_log.member (
    id bigint NOT NULL,
    consumer_group bigint NOT NULL,
    topics bigint[] NOT NULL,
    joined_at timestamp with time zone NOT NULL,
    incarnation text NOT NULL
)
WITH (vacuum_truncate=off, toast.vacuum_truncate=off);
CREATE VIEW malote_log.member_lease WITH (security_invoker='true') AS
 SELECT m.id,
    m.consumer_group,
    m.topics,
    m.joined_at,
    m.incarnation,
    (COALESCE((( SELECT h.expires_at
           FROM malote_log.heartbeat h
          WHERE (h.member = m.id)
          ORDER BY h.serial DESC
         LIMIT 1) > malote_log.clock()), false) AND (m.incarnation = malote_log.incarnation())) AS is_alive
   FROM malote_log.member m;
CREATE TABLE malote_log.migration (
    version integer NOT NULL,
    name text NOT NULL,
    applied_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);
CREATE VIEW malote_log.partition_end WITH (security_invoker='true') AS
 SELECT p.id,
    p.topic,
    p.number,
    p.first,
    p.sealed,
    GREATEST(p.first, p.sealed, ( SELECT b.next
           FROM malote_log.batch b
          WHERE ((b.partition = p.id) AND (b.next > p.first))
          ORDER BY b.next DESC
         LIMIT 1)) AS next
   FROM malote_log.partition p;
ALTER TABLE malote_log.partition ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote_log.partition_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE VIEW malote_log.record WITH (security_invoker='true') AS
 SELECT t.name AS topic,
    p.number AS partition,
    ((b.first + r.n) - 1) AS "offset",
    b.written_at,
    r.key,
    r.headers,
    r.payload
   FROM ((malote_log.batch b
     JOIN malote_log.partition p ON ((p.id = b.partition)))
     JOIN malote_log.topic t ON ((t.id = p.topic))),
    LATERAL UNNEST(b.keys, b.headers, b.payloads) WITH ORDINALITY r(key, headers, payload, n);
CREATE TABLE malote_log.segment (
    number smallint NOT NULL,
    opened_at timestamp with time zone,
    sealed_at timestamp with time zone
)
WITH (vacuum_truncate=off);
ALTER TABLE malote_log.topic ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote_log.topic_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_rest DEFAULT;
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_undated FOR VALUES FROM (MINVALUE) TO ('1970-01-02');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_rest DEFAULT;
ALTER TABLE ONLY malote.audit
    ADD CONSTRAINT audit_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.budget
    ADD CONSTRAINT budget_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY malote.consumer_name
    ADD CONSTRAINT consumer_name_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY malote.consumer_offset
    ADD CONSTRAINT consumer_offset_pkey PRIMARY KEY (consumer, topic, partition);
ALTER TABLE ONLY malote.consumer_seek
    ADD CONSTRAINT consumer_seek_pkey PRIMARY KEY (consumer, topic, partition);
ALTER TABLE ONLY malote.consumer_start
    ADD CONSTRAINT consumer_start_pkey PRIMARY KEY (consumer, type);
ALTER TABLE ONLY malote.custody
    ADD CONSTRAINT custody_pkey PRIMARY KEY (consumer, topic, partition);
ALTER TABLE ONLY malote.dead
    ADD CONSTRAINT dead_pkey PRIMARY KEY (by, what);
ALTER TABLE ONLY malote.declaration
    ADD CONSTRAINT declaration_pkey PRIMARY KEY (service, id);
ALTER TABLE ONLY malote.difference
    ADD CONSTRAINT difference_pkey PRIMARY KEY (rule, fingerprint);
ALTER TABLE ONLY malote.finding
    ADD CONSTRAINT finding_pkey PRIMARY KEY (kind, subject);
ALTER TABLE ONLY malote.flow
    ADD CONSTRAINT flow_pkey PRIMARY KEY (n);
ALTER TABLE ONLY malote.given_id
    ADD CONSTRAINT given_id_event_id_key UNIQUE (event_id);
ALTER TABLE ONLY malote.given_id
    ADD CONSTRAINT given_id_pkey PRIMARY KEY (hash);
ALTER TABLE ONLY malote.given_id
    ADD CONSTRAINT given_id_resolved_key UNIQUE (resolved);
ALTER TABLE ONLY malote.idempotency
    ADD CONSTRAINT idempotency_pkey PRIMARY KEY (request);
ALTER TABLE ONLY malote.incident
    ADD CONSTRAINT incident_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.lane
    ADD CONSTRAINT lane_pkey PRIMARY KEY (consumer, topic, key);
ALTER TABLE ONLY malote.migration
    ADD CONSTRAINT migration_pkey PRIMARY KEY (version);
ALTER TABLE ONLY malote.operation
    ADD CONSTRAINT operation_pkey PRIMARY KEY (consumer, id);
ALTER TABLE ONLY malote.parked
    ADD CONSTRAINT parked_consumer_what_key UNIQUE (consumer, what);
ALTER TABLE ONLY malote.parked
    ADD CONSTRAINT parked_pkey PRIMARY KEY (n);
ALTER TABLE ONLY malote.pause
    ADD CONSTRAINT pause_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY malote.recovered
    ADD CONSTRAINT recovered_pkey PRIMARY KEY (what, consumer);
ALTER TABLE ONLY malote.registration
    ADD CONSTRAINT registration_pkey PRIMARY KEY (service, consumes, transport_id);
ALTER TABLE ONLY malote.relay
    ADD CONSTRAINT relay_pkey PRIMARY KEY (name);
ALTER TABLE ONLY malote.release
    ADD CONSTRAINT release_pkey PRIMARY KEY (consumer, id);
ALTER TABLE ONLY malote.run
    ADD CONSTRAINT run_pkey PRIMARY KEY (consumer, what);
ALTER TABLE ONLY malote.saga_act
    ADD CONSTRAINT saga_act_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.saga_cancellation
    ADD CONSTRAINT saga_cancellation_pkey PRIMARY KEY (saga, envelope);
ALTER TABLE ONLY malote.saga_definition
    ADD CONSTRAINT saga_definition_pkey PRIMARY KEY (definition, version);
ALTER TABLE ONLY malote.saga_document
    ADD CONSTRAINT saga_document_pkey PRIMARY KEY (definition, version);
ALTER TABLE ONLY malote.saga_log
    ADD CONSTRAINT saga_log_pkey PRIMARY KEY (saga, n);
ALTER TABLE ONLY malote.saga_lost
    ADD CONSTRAINT saga_lost_pkey PRIMARY KEY (saga);
ALTER TABLE ONLY malote.saga
    ADD CONSTRAINT saga_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.saga_signal
    ADD CONSTRAINT saga_signal_pkey PRIMARY KEY (saga, step, attempt);
ALTER TABLE ONLY malote.scheduled
    ADD CONSTRAINT scheduled_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.setting
    ADD CONSTRAINT setting_pkey PRIMARY KEY (name);
ALTER TABLE ONLY malote.skipped
    ADD CONSTRAINT skipped_pkey PRIMARY KEY (by, id);
ALTER TABLE ONLY malote.store_identity
    ADD CONSTRAINT store_identity_pkey PRIMARY KEY (one);
ALTER TABLE ONLY malote.token_key
    ADD CONSTRAINT token_key_pkey PRIMARY KEY (one);
ALTER TABLE ONLY malote.traffic
    ADD CONSTRAINT traffic_pkey PRIMARY KEY (service, activity, topic, type);
ALTER TABLE ONLY malote.type_limit
    ADD CONSTRAINT type_limit_pkey PRIMARY KEY (consumer, type, paused);
ALTER TABLE ONLY malote_log.assignment
    ADD CONSTRAINT assignment_pkey PRIMARY KEY (consumer_group, partition);
ALTER TABLE ONLY malote_log.batch
    ADD CONSTRAINT batch_pkey PRIMARY KEY (partition, next);
ALTER TABLE ONLY malote_log.change
    ADD CONSTRAINT change_pkey PRIMARY KEY (xid);
ALTER TABLE ONLY malote_log.checkpoint
    ADD CONSTRAINT checkpoint_pkey PRIMARY KEY (outbox, session, serial);
ALTER TABLE ONLY malote_log.claim
    ADD CONSTRAINT claim_pkey PRIMARY KEY (expires_at, id);
ALTER TABLE ONLY malote_log.consumer_group
    ADD CONSTRAINT consumer_group_name_key UNIQUE (name);
ALTER TABLE ONLY malote_log.consumer_group
    ADD CONSTRAINT consumer_group_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote_log.group_offset
    ADD CONSTRAINT group_offset_pkey PRIMARY KEY (consumer_group, partition, epoch, serial);
ALTER TABLE ONLY malote_log.heartbeat
    ADD CONSTRAINT heartbeat_pkey PRIMARY KEY (member, serial);
ALTER TABLE ONLY malote_log.log_identity
    ADD CONSTRAINT log_identity_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote_log.log
    ADD CONSTRAINT log_pkey PRIMARY KEY (one);
ALTER TABLE ONLY malote_log.member
    ADD CONSTRAINT member_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote_log.migration
    ADD CONSTRAINT migration_pkey PRIMARY KEY (version);
ALTER TABLE ONLY malote_log.partition
    ADD CONSTRAINT partition_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote_log.partition
    ADD CONSTRAINT partition_topic_number_key UNIQUE (topic, number);
ALTER TABLE ONLY malote_log.segment
    ADD CONSTRAINT segment_pkey PRIMARY KEY (number);
ALTER TABLE ONLY malote_log.topic
    ADD CONSTRAINT topic_name_key UNIQUE (name);
ALTER TABLE ONLY malote_log.topic
    ADD CONSTRAINT topic_pkey PRIMARY KEY (id);
CREATE INDEX audit_at ON malote.audit USING btree (at);
CREATE INDEX dead_again ON malote.dead USING btree ("right"(key, 200), ((- id))) WHERE (n IS NOT NULL);
CREATE INDEX dead_failure_detail ON malote.dead USING btree ("left"(what, 36)) WHERE (failure_detail IS NOT NULL);
CREATE UNIQUE INDEX dead_id ON malote.dead USING btree (id);
CREATE INDEX dead_key ON malote.dead USING btree ("left"(key, 200));
CREATE INDEX dead_key_order ON malote.dead USING btree ("right"(key, 200), COALESCE(n, (id - '4611686018427387904'::bigint)));
CREATE INDEX dead_position ON malote.dead USING btree (COALESCE((n + '4611686018427387904'::bigint), id));
CREATE INDEX flow_due ON malote.flow USING btree (due_at) WHERE (ended_at IS NULL);
CREATE INDEX flow_late ON malote.flow USING btree (ended_at) WHERE (ended_at IS NOT NULL);
CREATE INDEX flow_open ON malote.flow USING btree (key) WHERE (ended_at IS NULL);
CREATE INDEX given_id_expiry ON malote.given_id USING btree (expires_at);
CREATE INDEX idempotency_age ON malote.idempotency USING btree (COALESCE(done_at, lease_until));
CREATE INDEX inbox_at ON ONLY malote.inbox USING brin (at);
CREATE UNIQUE INDEX inbox_key ON ONLY malote.inbox USING btree (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox REPLICA IDENTITY USING INDEX inbox_key;
CREATE INDEX inbox_open ON ONLY malote.inbox USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_rest_age ON malote.inbox_rest USING btree (day, at) WHERE (state = ANY (ARRAY['done'::text, 'discarded'::text]));
CREATE INDEX inbox_rest_at_idx ON malote.inbox_rest USING brin (at);
CREATE INDEX inbox_rest_day_idx ON malote.inbox_rest USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE UNIQUE INDEX inbox_rest_key ON malote.inbox_rest USING btree (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_rest REPLICA IDENTITY USING INDEX inbox_rest_key;
CREATE INDEX inbox_undated_age ON malote.inbox_undated USING btree (at) WHERE (state = ANY (ARRAY['done'::text, 'discarded'::text]));
CREATE INDEX inbox_undated_at_idx ON malote.inbox_undated USING brin (at);
CREATE INDEX inbox_undated_day_idx ON malote.inbox_undated USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE UNIQUE INDEX inbox_undated_key ON malote.inbox_undated USING btree (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_undated REPLICA IDENTITY USING INDEX inbox_undated_key;
CREATE INDEX lane_due ON malote.lane USING btree (consumer, due_at) WHERE (due_at IS NOT NULL);
CREATE INDEX lane_held ON malote.lane USING btree (consumer) WHERE held;
CREATE INDEX operation_at ON malote.operation USING btree (at);
CREATE UNIQUE INDEX operation_reference ON malote.operation USING btree (reference, consumer, (
CASE
    WHEN (type IS NULL) THEN ''::text
    ELSE id
END)) WHERE (reference IS NOT NULL);
CREATE UNIQUE INDEX outbox_key ON ONLY malote.outbox USING btree (seq);
ALTER TABLE ONLY malote.outbox REPLICA IDENTITY USING INDEX outbox_key;
CREATE UNIQUE INDEX outbox_rest_key ON malote.outbox_rest USING btree (seq);
ALTER TABLE ONLY malote.outbox_rest REPLICA IDENTITY USING INDEX outbox_rest_key;
CREATE INDEX parked_age ON malote.parked USING btree (consumer, parked_at);
CREATE INDEX parked_failure_detail ON malote.parked USING btree ("left"(what, 36)) WHERE (failure_detail IS NOT NULL);
CREATE INDEX parked_limited ON malote.parked USING btree (consumer, type, n) WHERE (class = 'limited'::text);
CREATE INDEX parked_order ON malote.parked USING btree (consumer, topic, key, n);
CREATE INDEX parked_suspended ON malote.parked USING btree (consumer, type, n) WHERE (class = 'suspended'::text);
CREATE INDEX parked_unhandled ON malote.parked USING btree (consumer, type, n) WHERE (class = 'unhandled'::text);
CREATE INDEX recovered_at ON malote.recovered USING btree (at);
CREATE INDEX saga_act_open ON malote.saga_act USING btree (id) WHERE (done_at IS NULL);
CREATE INDEX saga_act_saga ON malote.saga_act USING btree (saga);
CREATE INDEX saga_ended ON malote.saga USING btree (ended_at) WHERE ((NOT removed) AND (ended_at IS NOT NULL));
CREATE INDEX saga_idle ON malote.saga USING btree (definition, version, status, GREATEST(changed_at, waits_until)) WHERE (ended_at IS NULL);
CREATE INDEX saga_lost_cause ON malote.saga_lost USING btree (cause);
CREATE INDEX saga_standing ON malote.saga USING btree (definition, version, status, changed_at) WHERE (NOT removed);
CREATE INDEX saga_tombstone ON malote.saga USING btree (ended_at) WHERE removed;
CREATE INDEX scheduled_order ON malote.scheduled USING btree (due_at, created_at, id);
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_rest_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_rest_day_idx;
ALTER INDEX malote.inbox_key ATTACH PARTITION malote.inbox_rest_key;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_undated_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_undated_day_idx;
ALTER INDEX malote.inbox_key ATTACH PARTITION malote.inbox_undated_key;
ALTER INDEX malote.outbox_key ATTACH PARTITION malote.outbox_rest_key;
CREATE TRIGGER clear_uncalled BEFORE UPDATE OF begun ON malote.parked FOR EACH ROW WHEN ((old.uncalled AND (new.begun < old.begun) AND ((old.begun > 1) OR (NOT (new.first_at IS DISTINCT FROM old.first_at))))) EXECUTE FUNCTION malote.clear_uncalled();
CREATE TRIGGER erase_failure_detail BEFORE UPDATE OF key ON malote.dead FOR EACH ROW WHEN (((new.key IS NULL) AND (new.failure_detail IS NOT NULL))) EXECUTE FUNCTION malote.erase_failure_detail();
CREATE TRIGGER report_ignored_seek AFTER UPDATE OF owner ON malote.consumer_offset FOR EACH ROW WHEN (((new.owner <> 0) AND (new.owner IS DISTINCT FROM new.seek_owner))) EXECUTE FUNCTION malote.report_ignored_seek();
CREATE CONSTRAINT TRIGGER require_reply AFTER INSERT ON malote.operation DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((new.topic = ''::text)) EXECUTE FUNCTION malote.require_reply();
CREATE CONSTRAINT TRIGGER require_transaction AFTER INSERT OR UPDATE OF lease_until ON malote.idempotency DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((current_setting('malote_admission.awaits'::text, true) = 'finish_request'::text)) EXECUTE FUNCTION malote.require_transaction();
CREATE CONSTRAINT TRIGGER require_transaction AFTER INSERT OR UPDATE ON malote.inbox DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((current_setting('malote_admission.statement'::text, true) <> ''::text)) EXECUTE FUNCTION malote.require_transaction();
CREATE TRIGGER advance_sequences BEFORE INSERT ON malote_log.consumer_group FOR EACH STATEMENT EXECUTE FUNCTION malote_log.advance_sequences();
CREATE TRIGGER advance_sequences BEFORE INSERT ON malote_log.topic FOR EACH STATEMENT EXECUTE FUNCTION malote_log.advance_sequences();
CREATE TRIGGER record_reassignment AFTER DELETE OR UPDATE ON malote_log.assignment FOR EACH STATEMENT EXECUTE FUNCTION malote_log.record_reassignment();
ALTER TABLE ONLY malote.parked
    ADD CONSTRAINT parked_consumer_topic_key_fkey FOREIGN KEY (consumer, topic, key) REFERENCES malote.lane(consumer, topic, key);
ALTER TABLE ONLY malote.saga_act
    ADD CONSTRAINT saga_act_saga_fkey FOREIGN KEY (saga) REFERENCES malote.saga(id) ON DELETE CASCADE;
ALTER TABLE ONLY malote_log.assignment
    ADD CONSTRAINT assignment_consumer_group_fkey FOREIGN KEY (consumer_group) REFERENCES malote_log.consumer_group(id) ON DELETE CASCADE;
ALTER TABLE ONLY malote_log.assignment
    ADD CONSTRAINT assignment_partition_fkey FOREIGN KEY (partition) REFERENCES malote_log.partition(id) ON DELETE CASCADE;
ALTER TABLE ONLY malote_log.member
    ADD CONSTRAINT member_consumer_group_fkey FOREIGN KEY (consumer_group) REFERENCES malote_log.consumer_group(id) ON DELETE CASCADE;
ALTER TABLE ONLY malote_log.partition
    ADD CONSTRAINT partition_topic_fkey FOREIGN KEY (topic) REFERENCES malote_log.topic(id) ON DELETE CASCADE;
