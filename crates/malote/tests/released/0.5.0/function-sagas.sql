SET check_function_bodies = false;
CREATE SCHEMA malote;
CREATE SCHEMA malote_log;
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
    INSERT INTO "malote".inbox (consumer, event_id, day, source, request)
    VALUES (service, (admission ->> 'id')::uuid, (admission ->> 'day')::date, admission ->> 'source', request_id)
    ON CONFLICT (consumer, event_id, day) DO NOTHING;
    is_admitted := FOUND;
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
CREATE FUNCTION malote.clock() RETURNS timestamp with time zone
    LANGUAGE sql PARALLEL SAFE
    AS $$SELECT clock_timestamp()$$;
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
CREATE FUNCTION malote.may_have_flows(event_type text) RETURNS boolean
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
    PERFORM FROM "malote".setting WHERE left(name, 5) = 'flow:' AND (strpos(name, event_type) > 0 OR name LIKE E'%\\\\%');
    RETURN FOUND;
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
                          malotesagaoperation,malotesagaundoes,malotesagaorigin}'::text[] = '{}') IS NOT FALSE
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
                WHERE "malote".readable_json(s.steps)::jsonb ? (leg ->> 'id')))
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
    END IF;
    IF key <> reply_key THEN
        PERFORM "malote".report_mistake(type, 'the key is blank, or has outer spaces that reply() removes',
            'Omit it to use the command''s key.');
    END IF;
    -- the address comes from the sidecar, and inherited headers are not checked again
    ignored := set_config('malote_admission.current',
                          jsonb_set(admission, '{headers}', coalesce(admission -> 'headers', '{}') || (admission -> 'address'))::text, true);
    reply_id := "malote".publish_event(type, payload, reply_key, topic, NULL, NULL, NULL);
    UPDATE "malote".operation o
       SET type = $1, topic = coalesce($4, "malote".declared_topic($1, NULL)), key = reply_key,
           content_type = 'application/json', payload = $2
     WHERE o.consumer = admission ->> 'consumer' AND o.id = admission ->> 'operation';
    ignored := set_config('malote_admission.answered', concat(admission ->> 'consumer', ' ', admission ->> 'operation'), true);
    ignored := set_config('malote_admission.current', (admission || '{"has_reply": true}')::text, true);
    RETURN reply_id;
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
    origin text
)
WITH (fillfactor='80', vacuum_truncate=off, toast.vacuum_truncate=off);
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
    given constant jsonb := "malote".canonical_saga(document);
    stored jsonb;
    difference text;
BEGIN
    LOOP
        SELECT "malote".readable_json(d.document)::jsonb INTO stored FROM "malote".saga_document d
         WHERE d.definition = saga_name AND d.version = saga_version AND d.service = $1;
        IF NOT FOUND OR stored::text = given::text THEN
            RETURN FOUND;
        END IF;
        -- test_saga() stores a document as it is written
        difference := "malote".saga_difference("malote".canonical_saga(stored), given, unstable, '{}');
        IF difference IS NULL THEN
            RETURN true;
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
        HINT = 'Then update the declaration file, and restart the sidecar or run "malote migrate".';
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
    IF NOT instance.removed THEN
        PERFORM "malote".check_payload(type, convert_to(payload, 'UTF8'), 'application/json');
        PERFORM "malote".send_to_saga(service, instance, json_build_object('timer', 'signal ' || type, 'signal', signal));
    END IF;
    RETURN instance.ended_at IS NULL;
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
    is_started := "malote".start_saga(service, given ->> 'saga', state, (given ->> 'version')::integer);
    -- the document was stored meanwhile
    IF NOT is_checked THEN
        PERFORM "malote".require_same_saga(service, given, names);
    END IF;
    RETURN is_started;
END
$$;
CREATE FUNCTION malote.start_saga(service text, saga text, state text, version integer DEFAULT NULL::integer) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
DECLARE
    instance "malote".saga;
    key_field text;
    key json;
BEGIN
    LOOP
        SELECT d.definition, d.version, d.key INTO instance.definition, instance.version, key_field FROM "malote".saga_document d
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
    -- ON CONFLICT alone would wait for a coordinator that has updated the row
    INSERT INTO "malote".saga (id, key, definition, version, status, heading, on_request, state, legs, entries, revision, steps, origin)
    SELECT instance.id, instance.key, instance.definition, instance.version, 'running', 'do', false, $3, '[]', 0, 0, '[]', instance.origin
     WHERE NOT EXISTS (SELECT FROM "malote".saga s WHERE s.id = instance.id)
    ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    PERFORM "malote".send_to_saga(service, instance, '{"timer":null}');
    RETURN true;
END
$_$;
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
    fingerprint text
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
    topics jsonb DEFAULT '{}'::jsonb NOT NULL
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
CREATE TABLE public.call (
    "position" integer NOT NULL,
    booking text,
    function text,
    input text,
    idempotency_key text
);
CREATE SEQUENCE public.call_position_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.call_position_seq OWNED BY public.call."position";
CREATE TABLE public.committed (
    "position" integer NOT NULL,
    booking text,
    function text,
    input text
);
CREATE SEQUENCE public.committed_position_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.committed_position_seq OWNED BY public.committed."position";
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_rest DEFAULT;
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_undated FOR VALUES FROM (MINVALUE) TO ('1970-01-02');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_rest DEFAULT;
ALTER TABLE ONLY public.call ALTER COLUMN "position" SET DEFAULT nextval('public.call_position_seq'::regclass);
ALTER TABLE ONLY public.committed ALTER COLUMN "position" SET DEFAULT nextval('public.committed_position_seq'::regclass);
INSERT INTO malote.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-02 08:52:05.273702+00', 'ana', 'retry', 'parked messages', 'a deploy', '12 parked keys are due now'),
	(2, '2027-01-02 08:52:07.37021+00', 'ana', 'retry', 'parked messages, key with the hash 5976375a-736d-53a2-844e-7422a3c6e54f', 'a deploy', '1 parked key is due now'),
	(3, '2027-01-02 08:52:07.384732+00', 'ana', 'retry', 'parked messages, key with the hash f1bbd910-0280-53fa-8a6b-37dab1be68aa', 'a deploy', '1 parked key is due now'),
	(4, '2027-01-02 08:52:07.398601+00', 'ana', 'retry', 'parked messages, key with the hash f1bbd910-0280-53fa-8a6b-37dab1be68aa', 'a deploy', '1 parked key is due now'),
	(5, '2027-01-02 08:52:07.407726+00', 'ana', 'retry', 'parked messages, key with the hash 33d9f95a-1a47-56ea-a8c8-b5dfe95e21d9', 'a deploy', '1 parked key is due now'),
	(6, '2027-01-02 08:52:07.424355+00', 'ana', 'retry', 'parked messages, key with the hash 82e613f7-3322-5dd3-9094-814a9a2814f5', 'a deploy', '1 parked key is due now'),
	(7, '2027-01-02 08:52:07.436613+00', 'ana', 'retry', 'parked messages, key with the hash 7ac62ece-8708-58a6-8f9b-ee423dfe5471', 'a deploy', '1 parked key is due now'),
	(8, '2027-01-02 08:52:07.446232+00', 'ana', 'retry', 'parked messages, key with the hash 24c92156-8efa-5a10-bd44-84678fe8416e', 'a deploy', '1 parked key is due now'),
	(9, '2027-01-02 08:52:07.451724+00', 'ana', 'retry', 'parked messages, key with the hash a7a32c63-56b0-51c6-81e9-f2604746149e', 'a deploy', '1 parked key is due now'),
	(10, '2027-01-02 08:52:07.455558+00', 'ana', 'retry', 'parked messages, key with the hash 0b6a2b12-0daf-5054-a617-b430d9b77c56', 'a deploy', '1 parked key is due now'),
	(11, '2027-01-02 08:52:07.460941+00', 'ana', 'retry', 'parked messages, key with the hash b7970bda-5a07-589d-871a-059861efd330', 'a deploy', '1 parked key is due now'),
	(12, '2027-01-02 08:52:07.468176+00', 'ana', 'retry', 'parked messages, key with the hash 8a3d32fa-800e-5fdd-94c2-9df80304336a', 'a deploy', '2 parked keys are due now'),
	(13, '2027-01-02 08:52:07.480283+00', 'ana', 'retry', 'parked messages, key with the hash 8a3d32fa-800e-5fdd-94c2-9df80304336a', 'a deploy', '2 parked keys are due now'),
	(14, '2027-01-02 08:52:07.486558+00', 'ana', 'retry', 'parked messages, key with the hash 8a3d32fa-800e-5fdd-94c2-9df80304336a', 'a deploy', '2 parked keys are due now');
INSERT INTO malote.budget VALUES
	('hotel', 91.5145, '2027-01-02 08:52:05.495675+00');
INSERT INTO malote.consumer_offset VALUES
	('hotel.sagas', 'hotel.saga-timer.v1', 1, '7bd18913-24b7-44ee-8e91-63920921e901', 14, 6724631458274326261, '2027-01-02 08:51:44.665023+00', 0, 6724631458274326261),
	('hotel', 'booking.authorize', 0, '0c641372-1b48-4bd6-ba7f-6421881a3074', 10, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'booking.authorize', 1, '0c641372-1b48-4bd6-ba7f-6421881a3074', 6, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'booking.price', 0, '30bdba93-201f-462b-8428-93288d283a9b', 12, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel.sagas', 'booking.replies', 0, '9c26a64d-6242-4155-9b26-bce1aff23156', 29, 6724631458274326261, '2027-01-02 08:51:44.665023+00', 0, 6724631458274326261),
	('hotel', 'booking.reserve', 0, '1d9c9796-de81-4ad4-8424-94d954a5ee48', 13, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'booking.capture', 0, 'e3ceedb8-6ad5-4e85-9dac-2dde57a863f2', 2, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'booking.capture', 1, 'e3ceedb8-6ad5-4e85-9dac-2dde57a863f2', 4, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'booking.confirm', 0, '1a8db318-2fba-42ac-b7bc-ff8c66178041', 0, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel.sagas', 'booking.replies', 1, '9c26a64d-6242-4155-9b26-bce1aff23156', 21, 6724631458274326261, '2027-01-02 08:51:44.665023+00', 0, 6724631458274326261),
	('hotel', 'booking.confirm', 1, '1a8db318-2fba-42ac-b7bc-ff8c66178041', 2, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'booking.price', 1, '30bdba93-201f-462b-8428-93288d283a9b', 8, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'booking.reserve', 1, '1d9c9796-de81-4ad4-8424-94d954a5ee48', 7, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'tour.insure', 0, 'ce022e58-3641-46cb-92aa-d1230670d972', 0, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'tour.insure', 1, 'ce022e58-3641-46cb-92aa-d1230670d972', 1, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'tour.seat', 0, '2319ab56-2a53-4816-aee0-7d6d703afd6f', 0, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel', 'tour.seat', 1, '2319ab56-2a53-4816-aee0-7d6d703afd6f', 3, -6676985517249467146, '2027-01-02 08:51:44.665023+00', 0, -6676985517249467146),
	('hotel.sagas', 'hotel.saga-timer.v1', 0, '7bd18913-24b7-44ee-8e91-63920921e901', 11, 6724631458274326261, '2027-01-02 08:51:44.665023+00', 0, 6724631458274326261),
	('hotel.sagas', 'tour.replies', 0, '85303255-84ee-4662-897e-4445bf0ccc34', 0, 6724631458274326261, '2027-01-02 08:51:44.665023+00', 0, 6724631458274326261),
	('hotel.sagas', 'tour.replies', 1, '85303255-84ee-4662-897e-4445bf0ccc34', 1, 6724631458274326261, '2027-01-02 08:51:44.665023+00', 0, 6724631458274326261);
INSERT INTO malote.custody VALUES
	('hotel.sagas', 'hotel.saga-timer.v1', 1, '01a2d599-58c0-7251-81fe-978f338449c4'),
	('hotel', 'booking.price', 0, '01a2d599-58c0-7251-81fe-978f338449c4'),
	('hotel.sagas', 'booking.replies', 0, '01a2d599-58c0-7251-81fe-978f338449c4'),
	('hotel', 'booking.reserve', 0, '01a2d599-58c0-7251-81fe-978f338449c4'),
	('hotel', 'booking.authorize', 0, '01a2d599-58c0-7251-81fe-978f338449c4');
INSERT INTO malote.dead OVERRIDING SYSTEM VALUE VALUES
	('consumer hotel', '01a2d599-4a67-7626-8a16-677721fe28a4', '01a2d599-4a67-7626-8a16-677721fe28a4', 'booking.reserve', 'booking.reserve', 0, 5, 'Invalid', 1, '\x64656164', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d346136372d373632362d386131362d363737373231666532386134","\\x686f74656c","\\x626f6f6b696e672e72657365727665","\\x323032372d30312d30325430383a35323a30322e3739313531305a","\\x64656164","\\x6170706c69636174696f6e2f6a736f6e","\\x64656164","\\x30316132643539392d343737382d376632622d383764362d623464373166306135646338","\\x3030303030303030303030303030303030303638","\\x626f6f6b696e67","\\x31","\\x62636634663032392d643435302d386233652d613765342d336337303963383230393166","\\x62636634663032392d643435302d386233652d613765342d3363373039633832303931663a646f3a313a72657365727665","\\x313739383837393932313732332e302e35383431613532303934616233346133","\\x74727565"}', '\x7b22626f6f6b696e67223a2264656164222c226e6967687473223a327d', '2027-01-02 08:52:03.644381+00', '2027-01-02 08:52:03.663669+00', 1, '2027-01-02', 'dead (saga bcf4f029-d450-8b3e-a7e4-3c709c82091f)', 'dead', NULL, 'final', '[{"at":"2027-01-02T08:52:03.644381373Z","attempt":1,"what":"final","why":"Invalid"}]', 0, false, NULL, '\x7b226174223a22323032372d30312d30325430383a35323a30332e3830303536383039335a222c226d657373616765223a22726573657276652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d');
INSERT INTO malote.declaration VALUES
	('hotel', '3a703240-786e-5b2a-8deb-948f44aa115b', 'd099eb04-c57d-5ec7-821a-2c74de3b79c6', false, '{"is_retired":false,"projections":{},"release":"d099eb04-c57d-5ec7-821a-2c74de3b79c6","sagas":[["booking",1],["tour",1]],"strict_mode":false,"topology":{"emits":[{"topic":"booking.authorize","type":"booking.authorize"},{"topic":"booking.authorize","type":"booking.authorize.undo"},{"topic":"booking.capture","type":"booking.capture"},{"topic":"booking.confirm","type":"booking.confirm"},{"topic":"booking.price","type":"booking.price"},{"topic":"booking.price","type":"booking.price.undo"},{"topic":"booking.reserve","type":"booking.reserve"},{"topic":"booking.reserve","type":"booking.reserve.undo"},{"topic":"tour.insure","type":"tour.insure"},{"topic":"tour.seat","type":"tour.seat"},{"topic":"tour.seat","type":"tour.seat.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"},{"topic":"booking.confirmed.v1","type":"booking.confirmed.v1"},{"topic":"tour.booked.v1","type":"tour.booked.v1"}],"name":"hotel","routes":[{"by":"handler","consumes":{"topic":"booking.authorize","type":"booking.authorize"},"emits":[{"topic":"booking.replies","type":"booking.authorize.done"},{"topic":"booking.replies","type":"booking.authorize.refused"}]},{"by":"handler","consumes":{"topic":"booking.authorize","type":"booking.authorize.undo"},"emits":[{"topic":"booking.replies","type":"booking.authorize.undo.done"},{"topic":"booking.replies","type":"booking.authorize.undo.refused"}]},{"by":"handler","consumes":{"topic":"booking.capture","type":"booking.capture"},"emits":[{"topic":"booking.replies","type":"booking.capture.done"},{"topic":"booking.replies","type":"booking.capture.refused"}]},{"by":"handler","consumes":{"topic":"booking.confirm","type":"booking.confirm"},"emits":[{"topic":"booking.replies","type":"booking.confirm.done"},{"topic":"booking.replies","type":"booking.confirm.refused"}]},{"by":"handler","consumes":{"topic":"booking.price","type":"booking.price"},"emits":[{"topic":"booking.replies","type":"booking.price.done"},{"topic":"booking.replies","type":"booking.price.refused"}]},{"by":"handler","consumes":{"topic":"booking.price","type":"booking.price.undo"},"emits":[{"topic":"booking.replies","type":"booking.price.undo.done"},{"topic":"booking.replies","type":"booking.price.undo.refused"}]},{"by":"handler","consumes":{"topic":"booking.reserve","type":"booking.reserve"},"emits":[{"topic":"booking.replies","type":"booking.reserve.done"},{"topic":"booking.replies","type":"booking.reserve.refused"}]},{"by":"handler","consumes":{"topic":"booking.reserve","type":"booking.reserve.undo"},"emits":[{"topic":"booking.replies","type":"booking.reserve.undo.done"},{"topic":"booking.replies","type":"booking.reserve.undo.refused"}]},{"by":"handler","consumes":{"topic":"tour.insure","type":"tour.insure"},"emits":[{"topic":"tour.replies","type":"tour.insure.done"},{"topic":"tour.replies","type":"tour.insure.refused"}]},{"by":"handler","consumes":{"topic":"tour.seat","type":"tour.seat"},"emits":[{"topic":"tour.replies","type":"tour.seat.done"},{"topic":"tour.replies","type":"tour.seat.refused"}]},{"by":"handler","consumes":{"topic":"tour.seat","type":"tour.seat.undo"},"emits":[{"topic":"tour.replies","type":"tour.seat.undo.done"},{"topic":"tour.replies","type":"tour.seat.undo.refused"}]}],"terminal":[{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"},{"topic":"booking.confirmed.v1","type":"booking.confirmed.v1"},{"topic":"tour.booked.v1","type":"tour.booked.v1"}]},"undelivered":[],"warnings":[]}', '{"tour.seat": ["tour.seat"], "tour.insure": ["tour.insure"], "booking.price": ["booking.price"], "tour.booked.v1": ["tour.booked.v1"], "tour.seat.done": ["tour.replies"], "tour.seat.undo": ["tour.seat"], "booking.capture": ["booking.capture"], "booking.confirm": ["booking.confirm"], "booking.reserve": ["booking.reserve"], "tour.insure.done": ["tour.replies"], "booking.authorize": ["booking.authorize"], "tour.seat.refused": ["tour.replies"], "booking.price.done": ["booking.replies"], "booking.price.undo": ["booking.price"], "tour.insure.refused": ["tour.replies"], "tour.seat.undo.done": ["tour.replies"], "booking.cancelled.v1": ["booking.cancelled.v1"], "booking.capture.done": ["booking.replies"], "booking.confirm.done": ["booking.replies"], "booking.confirmed.v1": ["booking.confirmed.v1"], "booking.reserve.done": ["booking.replies"], "booking.reserve.undo": ["booking.reserve"], "booking.price.refused": ["booking.replies"], "booking.authorize.done": ["booking.replies"], "booking.authorize.undo": ["booking.authorize"], "tour.seat.undo.refused": ["tour.replies"], "booking.capture.refused": ["booking.replies"], "booking.confirm.refused": ["booking.replies"], "booking.price.undo.done": ["booking.replies"], "booking.reserve.refused": ["booking.replies"], "booking.authorize.refused": ["booking.replies"], "booking.reserve.undo.done": ["booking.replies"], "booking.price.undo.refused": ["booking.replies"], "booking.authorize.undo.done": ["booking.replies"], "booking.reserve.undo.refused": ["booking.replies"], "booking.authorize.undo.refused": ["booking.replies"]}', '2027-01-02 08:52:06.497299+00', '2027-01-02 08:52:06.497299+00'),
	('hotel.sagas', '0b649dfe-6823-5eb6-ab9d-38141865d16a', '958867fb-361d-53e1-a27f-15f622c5c018', false, '{"is_retired":false,"projections":{},"release":"958867fb-361d-53e1-a27f-15f622c5c018","strict_mode":false,"topology":{"emits":[{"topic":"booking.authorize","type":"booking.authorize"},{"topic":"booking.authorize","type":"booking.authorize.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"},{"topic":"booking.capture","type":"booking.capture"},{"topic":"booking.confirm","type":"booking.confirm"},{"topic":"booking.confirmed.v1","type":"booking.confirmed.v1"},{"topic":"booking.price","type":"booking.price"},{"topic":"booking.price","type":"booking.price.undo"},{"topic":"booking.reserve","type":"booking.reserve"},{"topic":"booking.reserve","type":"booking.reserve.undo"},{"topic":"hotel.saga-timer.v1","type":"hotel.saga-timer.v1"},{"topic":"tour.booked.v1","type":"tour.booked.v1"},{"topic":"tour.insure","type":"tour.insure"},{"topic":"tour.seat","type":"tour.seat"},{"topic":"tour.seat","type":"tour.seat.undo"}],"name":"hotel.sagas","routes":[{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.price.done"},"emits":[{"topic":"booking.reserve","type":"booking.reserve"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.price.refused"},"emits":[{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.price.undo.done"},"emits":[{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.price.undo.refused"},"emits":[]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.reserve.done"},"emits":[{"topic":"booking.authorize","type":"booking.authorize"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.reserve.refused"},"emits":[{"topic":"booking.price","type":"booking.price.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.reserve.undo.done"},"emits":[{"topic":"booking.price","type":"booking.price.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.reserve.undo.refused"},"emits":[{"topic":"booking.price","type":"booking.price.undo"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.authorize.done"},"emits":[{"topic":"booking.capture","type":"booking.capture"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.authorize.refused"},"emits":[{"topic":"booking.reserve","type":"booking.reserve.undo"},{"topic":"booking.price","type":"booking.price.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.authorize.undo.done"},"emits":[{"topic":"booking.reserve","type":"booking.reserve.undo"},{"topic":"booking.price","type":"booking.price.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.authorize.undo.refused"},"emits":[{"topic":"booking.reserve","type":"booking.reserve.undo"},{"topic":"booking.price","type":"booking.price.undo"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.capture.done"},"emits":[{"topic":"booking.confirm","type":"booking.confirm"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.capture.refused"},"emits":[{"topic":"booking.authorize","type":"booking.authorize.undo"},{"topic":"booking.reserve","type":"booking.reserve.undo"},{"topic":"booking.price","type":"booking.price.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.confirm.done"},"emits":[{"topic":"booking.confirmed.v1","type":"booking.confirmed.v1"}]},{"by":"saga","consumes":{"topic":"booking.replies","type":"booking.confirm.refused"},"emits":[{"topic":"booking.authorize","type":"booking.authorize.undo"},{"topic":"booking.reserve","type":"booking.reserve.undo"},{"topic":"booking.price","type":"booking.price.undo"}]},{"by":"saga","consumes":{"topic":"tour.replies","type":"tour.seat.done"},"emits":[{"topic":"tour.booked.v1","type":"tour.booked.v1"}]},{"by":"saga","consumes":{"topic":"tour.replies","type":"tour.seat.refused"},"emits":[{"topic":"tour.seat","type":"tour.seat.undo"}]},{"by":"saga","consumes":{"topic":"tour.replies","type":"tour.seat.undo.done"},"emits":[{"topic":"tour.seat","type":"tour.seat.undo"}]},{"by":"saga","consumes":{"topic":"tour.replies","type":"tour.seat.undo.refused"},"emits":[{"topic":"tour.seat","type":"tour.seat.undo"}]},{"by":"saga","consumes":{"topic":"tour.replies","type":"tour.insure.done"},"emits":[{"topic":"tour.booked.v1","type":"tour.booked.v1"}]},{"by":"saga","consumes":{"topic":"tour.replies","type":"tour.insure.refused"},"emits":[{"topic":"tour.seat","type":"tour.seat.undo"}]},{"by":"saga","consumes":{"topic":"hotel.saga-timer.v1","type":"hotel.saga-timer.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}', '{"tour.seat": ["tour.seat"], "tour.insure": ["tour.insure"], "booking.price": ["booking.price"], "tour.booked.v1": ["tour.booked.v1"], "tour.seat.undo": ["tour.seat"], "booking.capture": ["booking.capture"], "booking.confirm": ["booking.confirm"], "booking.reserve": ["booking.reserve"], "booking.authorize": ["booking.authorize"], "booking.price.undo": ["booking.price"], "hotel.saga-timer.v1": ["hotel.saga-timer.v1"], "booking.cancelled.v1": ["booking.cancelled.v1"], "booking.confirmed.v1": ["booking.confirmed.v1"], "booking.reserve.undo": ["booking.reserve"], "booking.authorize.undo": ["booking.authorize"]}', '2027-01-02 08:52:06.519031+00', '2027-01-02 08:52:06.519031+00');
INSERT INTO malote.inbox_rest VALUES
	('hotel.sagas', 'fddd7593-187c-4003-9fd6-ed3067f54c3e', '2027-01-02', 'done', '2027-01-02 08:52:01.329591+00', 'hotel', NULL),
	('hotel.sagas', '25a3e880-3856-4169-b0fb-c232610a1046', '2027-01-02', 'done', '2027-01-02 08:52:01.39838+00', 'hotel', NULL),
	('hotel.sagas', '1e3bc99e-c583-4ef4-8f57-8383ffbd56b0', '2027-01-02', 'done', '2027-01-02 08:52:01.463595+00', 'hotel', NULL),
	('hotel.sagas', 'c33d3990-38b2-44f5-a182-8ea2bcfafc99', '2027-01-02', 'done', '2027-01-02 08:52:01.506342+00', 'hotel', NULL),
	('hotel.sagas', 'e379bc2b-92a5-44d3-85d5-04d632f862e4', '2027-01-02', 'done', '2027-01-02 08:52:01.506342+00', 'hotel', NULL),
	('hotel.sagas', 'fc796755-49d5-41b2-86a3-f24eced5ed7e', '2027-01-02', 'done', '2027-01-02 08:52:01.506342+00', 'hotel', NULL),
	('hotel.sagas', '6d9fabd9-5c83-4c66-8854-bdf9670b1014', '2027-01-02', 'done', '2027-01-02 08:52:01.596342+00', 'hotel', NULL),
	('hotel', '01a2d599-44c6-7519-b7bd-1b7b29f47113', '2027-01-02', 'done', '2027-01-02 08:52:01.640222+00', 'hotel', -1667466789568297199),
	('hotel.sagas', '98e7e8e6-c5a6-464f-b761-368e671d75b0', '2027-01-02', 'done', '2027-01-02 08:52:01.701151+00', 'hotel', NULL),
	('hotel.sagas', 'd2ee8243-07ad-4f8f-b680-851a7329fa9a', '2027-01-02', 'done', '2027-01-02 08:52:01.701151+00', 'hotel', NULL),
	('hotel', '01a2d599-4544-72a9-95fa-63d49773077c', '2027-01-02', 'done', '2027-01-02 08:52:01.747469+00', 'hotel', 5772319168983617345),
	('hotel.sagas', '85ca5477-e757-4b54-bb45-de6f31dd9a61', '2027-01-02', 'done', '2027-01-02 08:52:01.81927+00', 'hotel', NULL),
	('hotel', '01a2d599-457f-73a8-adef-de015433c847', '2027-01-02', 'done', '2027-01-02 08:52:02.006414+00', 'hotel', -5070665576583217867),
	('hotel.sagas', '01a2d599-44c7-726a-8538-efb173f94603', '2027-01-02', 'done', '2027-01-02 08:52:02.007183+00', 'hotel', NULL),
	('hotel.sagas', '56000779-a984-41ce-a1d8-0657d5a18064', '2027-01-02', 'done', '2027-01-02 08:52:02.007183+00', 'hotel', NULL),
	('hotel.sagas', 'b84e9785-1d5b-4079-bb81-ab7dd133f992', '2027-01-02', 'done', '2027-01-02 08:52:02.007183+00', 'hotel', NULL),
	('hotel', '01a2d599-4583-7109-bb81-f2ae6b99741f', '2027-01-02', 'done', '2027-01-02 08:52:02.028733+00', 'hotel', 6452555993165245200),
	('hotel', '01a2d599-45cd-7663-8755-ba7783ff039a', '2027-01-02', 'done', '2027-01-02 08:52:02.032631+00', 'hotel', 3868110589312210344),
	('hotel', '01a2d599-4583-7109-bb81-f2ad5c0dfa13', '2027-01-02', 'done', '2027-01-02 08:52:02.018835+00', 'hotel', -533735973157195531),
	('hotel', '01a2d599-465a-7088-8175-49cfafe38308', '2027-01-02', 'done', '2027-01-02 08:52:02.079252+00', 'hotel', -3590392447291658086),
	('hotel', '01a2d599-465a-7088-8175-49ce65eacd3a', '2027-01-02', 'done', '2027-01-02 08:52:02.163902+00', 'hotel', -8987456351599090254),
	('hotel.sagas', '01a2d599-4545-7f8e-8158-7c5eb1a73364', '2027-01-02', 'done', '2027-01-02 08:52:02.190087+00', 'hotel', NULL),
	('hotel.sagas', 'd61a8bff-fad8-4406-95fa-4af329b5e132', '2027-01-02', 'done', '2027-01-02 08:52:02.190087+00', 'hotel', NULL),
	('hotel', '01a2d599-46c4-76a7-bc3b-de3496286c5f', '2027-01-02', 'done', '2027-01-02 08:52:02.270176+00', 'hotel', 2917908658493418510),
	('hotel.sagas', '63e8b13b-e82f-4c6e-bd0e-f0ffd7b9736e', '2027-01-02', 'done', '2027-01-02 08:52:02.291114+00', 'hotel', NULL),
	('hotel.sagas', 'f4da38e6-b2a8-4bfa-9b49-e35d9a53b553', '2027-01-02', 'done', '2027-01-02 08:52:02.291114+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-45ce-7bbc-88c2-29686106c357', '2027-01-02', 'done', '2027-01-02 08:52:02.396313+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-465b-7a47-84d1-52e9fdfe6443', '2027-01-02', 'done', '2027-01-02 08:52:02.396313+00', 'hotel', NULL),
	('hotel', '01a2d599-4776-73e3-a473-744476b0ee9a', '2027-01-02', 'done', '2027-01-02 08:52:02.417957+00', 'hotel', -4409088992303397938),
	('hotel', '01a2d599-4777-73b7-be2d-98a92c71e720', '2027-01-02', 'done', '2027-01-02 08:52:02.43336+00', 'hotel', -2039189892624920365),
	('hotel.sagas', '01a2d599-4580-7591-8d80-2d1e16f4578c', '2027-01-02', 'done', '2027-01-02 08:52:02.460559+00', 'hotel', NULL),
	('hotel.sagas', '1299e32b-206d-4c3a-9d11-e0af19930b9c', '2027-01-02', 'done', '2027-01-02 08:52:02.460559+00', 'hotel', NULL),
	('hotel.sagas', '92562305-6d37-41a5-803c-50e6308f0afc', '2027-01-02', 'done', '2027-01-02 08:52:02.523123+00', 'hotel', NULL),
	('hotel.sagas', 'ab8efc0b-6c73-43f0-ba07-5c99e549acc0', '2027-01-02', 'done', '2027-01-02 08:52:02.523123+00', 'hotel', NULL),
	('hotel.sagas', 'ebb7b279-8474-4df5-912f-79769b5b8fc7', '2027-01-02', 'done', '2027-01-02 08:52:02.523123+00', 'hotel', NULL),
	('hotel', '01a2d599-4825-735e-b4e4-0607416162d3', '2027-01-02', 'done', '2027-01-02 08:52:02.536312+00', 'hotel', 3936832411390750525),
	('hotel.sagas', '01a2d599-4584-7ad7-8c97-0b807aa79f0b', '2027-01-02', 'done', '2027-01-02 08:52:02.605582+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4584-7aea-89b0-d8ae73fb5f0b', '2027-01-02', 'done', '2027-01-02 08:52:02.605582+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-465b-7073-8e57-e2b6de6422a7', '2027-01-02', 'done', '2027-01-02 08:52:02.605582+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-46c5-7007-8169-1a7c72019d7a', '2027-01-02', 'done', '2027-01-02 08:52:02.605582+00', 'hotel', NULL),
	('hotel.sagas', 'b7e28f29-ac00-49cc-8896-08848bc69696', '2027-01-02', 'done', '2027-01-02 08:52:02.663193+00', 'hotel', NULL),
	('hotel', '01a2d599-4778-7770-b0be-f0f9027c2f3c', '2027-01-02', 'done', '2027-01-02 08:52:02.686058+00', 'hotel', 5327888890372300868),
	('hotel', '01a2d599-4893-7628-b695-ac2f5d75428d', '2027-01-02', 'done', '2027-01-02 08:52:02.698263+00', 'hotel', 306233639287187927),
	('hotel', '01a2d599-489f-709a-a0c6-c59783535837', '2027-01-02', 'done', '2027-01-02 08:52:02.713034+00', 'hotel', -6209738756650525018),
	('hotel.sagas', '01a2d599-4777-7641-84a8-e37380fab8d4', '2027-01-02', 'done', '2027-01-02 08:52:02.736726+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4778-7f2b-87d6-b4d71f0a5dc8', '2027-01-02', 'done', '2027-01-02 08:52:02.736726+00', 'hotel', NULL),
	('hotel', '01a2d599-48eb-72be-87b9-1c38c743b19d', '2027-01-02', 'done', '2027-01-02 08:52:02.931423+00', 'hotel', -4431556096704492138),
	('hotel.sagas', '01a2d599-4826-7cdb-8442-d7dcb110e30d', '2027-01-02', 'done', '2027-01-02 08:52:02.943094+00', 'hotel', NULL),
	('hotel', '01a2d599-4928-753c-926b-f901fa4616d6', '2027-01-02', 'done', '2027-01-02 08:52:02.954599+00', 'hotel', -1777870175933536712),
	('hotel', '01a2d599-48ec-765b-850b-223c3aaa7d83', '2027-01-02', 'done', '2027-01-02 08:52:03.03786+00', 'hotel', -9184046410647329458),
	('hotel', '01a2d599-4973-721b-a114-3fac55c335de', '2027-01-02', 'done', '2027-01-02 08:52:03.276535+00', 'hotel', -2627221698779013912),
	('hotel.sagas', '01a2d599-4779-758b-8a24-a44947e48d83', '2027-01-02', 'done', '2027-01-02 08:52:03.278285+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4894-7383-8fbe-c695cd689893', '2027-01-02', 'done', '2027-01-02 08:52:03.278285+00', 'hotel', NULL),
	('hotel', '01a2d599-4974-772a-978f-0bc0376e3f13', '2027-01-02', 'done', '2027-01-02 08:52:03.296562+00', 'hotel', 168591517687731927),
	('hotel', '01a2d599-4974-772a-978f-0bc1b4609369', '2027-01-02', 'done', '2027-01-02 08:52:03.306401+00', 'hotel', 2247620617411900792),
	('hotel', '01a2d599-49c1-7427-81c8-4a08c5f52e76', '2027-01-02', 'done', '2027-01-02 08:52:03.387952+00', 'hotel', 7482509472652981196),
	('hotel', '01a2d599-49c2-7193-8c05-8b7f3b67f319', '2027-01-02', 'done', '2027-01-02 08:52:03.425653+00', 'hotel', -4634747189670505873),
	('hotel', '01a2d599-49c1-7427-81c8-4a0ae1b1ec08', '2027-01-02', 'done', '2027-01-02 08:52:03.427415+00', 'hotel', -139399440404892826),
	('hotel.sagas', '01a2d599-48a0-7305-843e-98c318d58761', '2027-01-02', 'done', '2027-01-02 08:52:03.521151+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-48ec-7ace-870c-e4700d5dabea', '2027-01-02', 'done', '2027-01-02 08:52:03.521151+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-48ed-718e-8932-436136f6e8cf', '2027-01-02', 'done', '2027-01-02 08:52:03.521151+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4929-74c0-87de-0028679f210f', '2027-01-02', 'done', '2027-01-02 08:52:03.521151+00', 'hotel', NULL),
	('hotel', '01a2d599-4a68-736a-86db-e76e1c230692', '2027-01-02', 'done', '2027-01-02 08:52:03.581906+00', 'hotel', -3914601790989675546),
	('hotel', '01a2d599-4a67-7626-8a16-677721fe28a4', '2027-01-02', 'dead', '2027-01-02 08:52:03.696732+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4974-782a-8a8e-887ba6d697a8', '2027-01-02', 'done', '2027-01-02 08:52:03.740051+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4975-712c-8a3d-b9576b9d55d3', '2027-01-02', 'done', '2027-01-02 08:52:03.740051+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4975-7688-821b-934233cd010f', '2027-01-02', 'done', '2027-01-02 08:52:03.740051+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-49c2-70fd-826b-8f993267a512', '2027-01-02', 'done', '2027-01-02 08:52:03.740051+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-49c2-744a-804f-888e3eaf0091', '2027-01-02', 'done', '2027-01-02 08:52:03.740051+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-49c3-7695-8458-25eaa8d98175', '2027-01-02', 'done', '2027-01-02 08:52:03.740051+00', 'hotel', NULL),
	('hotel', '01a2d599-49f9-7709-bbb7-d469d5bac413', '2027-01-02', 'done', '2027-01-02 08:52:03.755751+00', 'hotel', -7625982249426174410),
	('hotel', '01a2d599-4b78-7031-b821-2e7d129fde7a', '2027-01-02', 'done', '2027-01-02 08:52:03.774147+00', 'hotel', -3023864920472820202),
	('hotel', '01a2d599-4c66-74d9-8c4b-2f0ab9a1227b', '2027-01-02', 'done', '2027-01-02 08:52:03.827771+00', 'hotel', -7427575291254670653),
	('hotel.sagas', '01a2d599-4a69-7bd2-8cb5-73c948aaff53', '2027-01-02', 'done', '2027-01-02 08:52:03.843992+00', 'hotel', NULL),
	('hotel', '01a2d599-4d55-70e0-a5fb-55b585127278', '2027-01-02', 'done', '2027-01-02 08:52:03.861674+00', 'hotel', -6299273895447249941),
	('hotel', '01a2d599-4d54-71e5-a7fc-529e531285d8', '2027-01-02', 'done', '2027-01-02 08:52:03.913616+00', 'hotel', 2222905630366698645),
	('hotel.sagas', '01a2d599-4b79-7b96-803c-b15a65eead5b', '2027-01-02', 'done', '2027-01-02 08:52:03.982321+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4dbc-71ab-a316-880a9b8c584c', '2027-01-02', 'done', '2027-01-02 08:52:03.982321+00', 'hotel', NULL),
	('hotel', '01a2d599-4c55-734e-961c-8bbdc0e1aa69', '2027-01-02', 'done', '2027-01-02 08:52:04.072747+00', 'hotel', 4958823836931403815),
	('hotel', '01a2d599-4e36-7081-a4f6-8be4d3c7a760', '2027-01-02', 'done', '2027-01-02 08:52:04.151625+00', 'hotel', 3944125927049990608),
	('hotel.sagas', '01a2d599-4c67-7d31-87cf-ab16c68af339', '2027-01-02', 'done', '2027-01-02 08:52:04.156519+00', 'hotel', NULL),
	('hotel', '01a2d599-4e49-718d-83f1-d391e88d1cae', '2027-01-02', 'done', '2027-01-02 08:52:04.162536+00', 'hotel', -6934472817284158989),
	('hotel', '01a2d599-4d53-71dc-83d1-5afc88159f7c', '2027-01-02', 'done', '2027-01-02 08:52:04.173577+00', 'hotel', -8428037444450948225),
	('hotel', '01a2d599-4e48-77a9-a6ea-feb773722d98', '2027-01-02', 'done', '2027-01-02 08:52:04.223493+00', 'hotel', 302557056128212641),
	('hotel', '01a2d599-49f9-7709-bbb7-d46b302cee53', '2027-01-02', 'parked', '2027-01-02 08:52:04.239436+00', 'hotel', NULL),
	('hotel', '01a2d599-4e4a-73cb-ad88-08b70f20667e', '2027-01-02', 'done', '2027-01-02 08:52:04.272918+00', 'hotel', 4110518672585772721),
	('hotel', '01a2d599-450d-77e5-bad7-14b8ace42527', '2027-01-02', 'parked', '2027-01-02 08:52:05.85552+00', 'hotel', NULL),
	('hotel', '01a2d599-49c1-7427-81c8-4a096d1e8de5', '2027-01-02', 'parked', '2027-01-02 08:52:06.037986+00', 'hotel', NULL),
	('hotel.sagas', '70256152-5c2b-4682-944f-551b13f36134', '2027-01-02', 'done', '2027-01-02 08:52:06.136721+00', 'hotel', NULL),
	('hotel', '01a2d599-5a91-75c8-a071-bd7c96d745d7', '2027-01-02', 'done', '2027-01-02 08:52:06.978135+00', 'hotel', 5970487556435036724),
	('hotel', '01a2d599-4e49-718d-83f1-d3921255ea67', '2027-01-02', 'parked', '2027-01-02 08:52:05.8469+00', 'hotel', NULL),
	('hotel', '01a2d599-50e2-74af-b0e3-cb17f751672e', '2027-01-02', 'parked', '2027-01-02 08:52:05.856047+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-49fa-7f45-839b-0a092e2cce58', '2027-01-02', 'done', '2027-01-02 08:52:04.288755+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4c56-73c0-833a-493d17262088', '2027-01-02', 'done', '2027-01-02 08:52:04.288755+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4d55-7381-83b6-ba578c2bf35c', '2027-01-02', 'done', '2027-01-02 08:52:04.288755+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4d56-7576-8150-6c697558f495', '2027-01-02', 'done', '2027-01-02 08:52:04.288755+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4d54-71aa-82e6-1a20854320b4', '2027-01-02', 'done', '2027-01-02 08:52:04.406294+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4e37-7696-8273-9716976fe3ae', '2027-01-02', 'done', '2027-01-02 08:52:04.406294+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4e49-7969-8450-800f70e762ad', '2027-01-02', 'done', '2027-01-02 08:52:04.406294+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4e4a-7f30-86f5-010f97046753', '2027-01-02', 'done', '2027-01-02 08:52:04.406294+00', 'hotel', NULL);
INSERT INTO malote.inbox_rest VALUES
	('hotel.sagas', '01a2d599-4e4b-7c6f-8c51-4d705a5c8538', '2027-01-02', 'done', '2027-01-02 08:52:04.406294+00', 'hotel', NULL),
	('hotel', '01a2d599-52d3-75db-8fd8-763edc3852d5', '2027-01-02', 'parked', '2027-01-02 08:52:05.838374+00', 'hotel', NULL),
	('hotel', '01a2d599-5215-73e7-8796-1d43cd78836d', '2027-01-02', 'parked', '2027-01-02 08:52:06.01096+00', 'hotel', NULL),
	('hotel', '01a2d599-4e4a-73cb-ad88-08b838535ae4', '2027-01-02', 'done', '2027-01-02 08:52:04.291638+00', 'hotel', -3975635319286207122),
	('hotel', '01a2d599-5055-70c5-838c-2b9537555061', '2027-01-02', 'done', '2027-01-02 08:52:04.581631+00', 'hotel', 4983941491570921784),
	('hotel', '01a2d599-5156-70cb-aa83-abff0c74f570', '2027-01-02', 'done', '2027-01-02 08:52:04.80576+00', 'hotel', -5310326810894534074),
	('hotel', '01a2d599-4e94-707d-bdd4-b4ac7b8823e3', '2027-01-02', 'done', '2027-01-02 08:52:04.308291+00', 'hotel', -3625047602506903235),
	('hotel', '01a2d599-5055-70c5-838c-2b96e64a949d', '2027-01-02', 'done', '2027-01-02 08:52:04.582441+00', 'hotel', -2767504258900611670),
	('hotel', '01a2d599-528d-7746-9758-00566333fc7f', '2027-01-02', 'done', '2027-01-02 08:52:05.070467+00', 'hotel', -6927888822143057069),
	('hotel', '01a2d599-4f41-703f-8388-4092fd1c2879', '2027-01-02', 'done', '2027-01-02 08:52:04.396558+00', 'hotel', 1731126186429250476),
	('hotel', '01a2d599-50e1-7475-81f8-028799ba7c1a', '2027-01-02', 'done', '2027-01-02 08:52:04.668376+00', 'hotel', -5312381670927606257),
	('hotel', '01a2d599-5214-75ca-8daa-4f8099973125', '2027-01-02', 'done', '2027-01-02 08:52:04.930384+00', 'hotel', -8180323574796544020),
	('hotel', '01a2d599-4fd8-7581-b4a9-eeff38cc77e8', '2027-01-02', 'done', '2027-01-02 08:52:04.426208+00', 'hotel', 9062748782035297113),
	('hotel.sagas', '01a2d599-4e4b-7a66-8943-01da6c0e5898', '2027-01-02', 'done', '2027-01-02 08:52:04.525787+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4e95-71d2-8657-a45ce7e6c3a3', '2027-01-02', 'done', '2027-01-02 08:52:04.525787+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4f42-7948-8a8b-f562ef563fef', '2027-01-02', 'done', '2027-01-02 08:52:04.680611+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-4fd9-7df8-89b3-ec34be25eb39', '2027-01-02', 'done', '2027-01-02 08:52:04.680611+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-5056-7545-8083-6aaa1dca0175', '2027-01-02', 'done', '2027-01-02 08:52:04.74966+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-5056-7f5b-8b21-59985073d02a', '2027-01-02', 'done', '2027-01-02 08:52:04.74966+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-5060-7bbd-89c3-4b3bd36617f6', '2027-01-02', 'done', '2027-01-02 08:52:04.74966+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-50e2-7ec7-8e94-ea8fc9d46dc4', '2027-01-02', 'done', '2027-01-02 08:52:04.74966+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-50e3-784b-88a6-a9c065faca17', '2027-01-02', 'done', '2027-01-02 08:52:04.802758+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-50e1-7f32-86b0-9d1cf3869095', '2027-01-02', 'done', '2027-01-02 08:52:04.866959+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-50e2-7e9f-8eba-06528bafec86', '2027-01-02', 'done', '2027-01-02 08:52:04.866959+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-5157-7792-883d-846d645ed4a8', '2027-01-02', 'done', '2027-01-02 08:52:04.931094+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-5215-7f94-8e3e-bea0693b87a3', '2027-01-02', 'done', '2027-01-02 08:52:05.028745+00', 'hotel', NULL),
	('hotel', '01a2d599-505f-7170-8d83-2ad745fa5dfb', '2027-01-02', 'done', '2027-01-02 08:52:04.567602+00', 'hotel', -4283921621586863793),
	('hotel', '01a2d599-50e1-7475-81f8-02868025106e', '2027-01-02', 'done', '2027-01-02 08:52:04.728465+00', 'hotel', 3717821635782247691),
	('hotel', '01a2d599-50e2-74af-b0e3-cb18c2e24b46', '2027-01-02', 'done', '2027-01-02 08:52:04.729675+00', 'hotel', 5542353253262632856),
	('hotel', '01a2d599-528e-7733-8d6c-50594417ab77', '2027-01-02', 'done', '2027-01-02 08:52:05.069718+00', 'hotel', -739478613016787626),
	('hotel', '01a2d599-50e0-7472-9506-04595f3c511b', '2027-01-02', 'done', '2027-01-02 08:52:04.731233+00', 'hotel', -922426550777430965),
	('hotel', '01a2d599-5a10-7323-b10b-946c911619f5', '2027-01-02', 'done', '2027-01-02 08:52:06.873283+00', 'hotel', 7981704041995059396),
	('hotel', '01a2d599-49f9-7709-bbb7-d46cb6a045c6', '2027-01-02', 'parked', '2027-01-02 08:52:05.86548+00', 'hotel', NULL),
	('hotel', '01a2d599-4825-735e-b4e4-06085540cfb9', '2027-01-02', 'parked', '2027-01-02 08:52:05.867087+00', 'hotel', NULL),
	('hotel', '01a2d599-49f9-7709-bbb7-d46a7a02f911', '2027-01-02', 'parked', '2027-01-02 08:52:05.867407+00', 'hotel', NULL),
	('hotel', '01a2d599-4929-7585-b22c-90456991f875', '2027-01-02', 'parked', '2027-01-02 08:52:05.951922+00', 'hotel', NULL),
	('hotel', '01a2d599-5155-7375-a3ce-35682163ad53', '2027-01-02', 'parked', '2027-01-02 08:52:06.044784+00', 'hotel', NULL),
	('hotel', '01a2d599-4d54-71e5-a7fc-529fb017c88e', '2027-01-02', 'parked', '2027-01-02 08:52:05.951836+00', 'hotel', NULL),
	('hotel.sagas', 'cd0efa17-5dd9-4b7f-b598-a7878583d737', '2027-01-02', 'done', '2027-01-02 08:52:06.170372+00', 'hotel', NULL),
	('hotel.sagas', '00a1f58e-6588-5517-847c-7081cba7ddb4', '2027-01-02', 'done', '2027-01-02 08:52:06.320954+00', 'hotel', NULL),
	('hotel', '01a2d599-57a3-732b-acfa-126fd8ce0e46', '2027-01-02', 'parked', '2027-01-02 08:52:06.327555+00', 'hotel', NULL),
	('hotel.sagas', 'b4768a8c-82ce-4585-864c-1541df3b0a60', '2027-01-02', 'done', '2027-01-02 08:52:06.786539+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-5a11-7708-8e65-8d75acc2955e', '2027-01-02', 'done', '2027-01-02 08:52:06.917961+00', 'hotel', NULL),
	('hotel.sagas', '01a2d599-5a92-7315-876c-dbb2f0176c40', '2027-01-02', 'done', '2027-01-02 08:52:07.004286+00', 'hotel', NULL);
INSERT INTO malote.inbox_undated VALUES
	('hotel.sagas', 'fddd7593-187c-4003-9fd6-ed3067f54c3e', '1970-01-01', 'done', '2027-01-02 08:52:01.329591+00', 'hotel', NULL),
	('hotel.sagas', '25a3e880-3856-4169-b0fb-c232610a1046', '1970-01-01', 'done', '2027-01-02 08:52:01.39838+00', 'hotel', NULL),
	('hotel.sagas', '1e3bc99e-c583-4ef4-8f57-8383ffbd56b0', '1970-01-01', 'done', '2027-01-02 08:52:01.463595+00', 'hotel', NULL),
	('hotel.sagas', 'c33d3990-38b2-44f5-a182-8ea2bcfafc99', '1970-01-01', 'done', '2027-01-02 08:52:01.506342+00', 'hotel', NULL),
	('hotel.sagas', 'e379bc2b-92a5-44d3-85d5-04d632f862e4', '1970-01-01', 'done', '2027-01-02 08:52:01.506342+00', 'hotel', NULL),
	('hotel.sagas', 'fc796755-49d5-41b2-86a3-f24eced5ed7e', '1970-01-01', 'done', '2027-01-02 08:52:01.506342+00', 'hotel', NULL),
	('hotel.sagas', '6d9fabd9-5c83-4c66-8854-bdf9670b1014', '1970-01-01', 'done', '2027-01-02 08:52:01.596342+00', 'hotel', NULL),
	('hotel.sagas', '98e7e8e6-c5a6-464f-b761-368e671d75b0', '1970-01-01', 'done', '2027-01-02 08:52:01.701151+00', 'hotel', NULL),
	('hotel.sagas', 'd2ee8243-07ad-4f8f-b680-851a7329fa9a', '1970-01-01', 'done', '2027-01-02 08:52:01.701151+00', 'hotel', NULL),
	('hotel.sagas', '85ca5477-e757-4b54-bb45-de6f31dd9a61', '1970-01-01', 'done', '2027-01-02 08:52:01.81927+00', 'hotel', NULL),
	('hotel.sagas', '56000779-a984-41ce-a1d8-0657d5a18064', '1970-01-01', 'done', '2027-01-02 08:52:02.007183+00', 'hotel', NULL),
	('hotel.sagas', 'b84e9785-1d5b-4079-bb81-ab7dd133f992', '1970-01-01', 'done', '2027-01-02 08:52:02.007183+00', 'hotel', NULL),
	('hotel.sagas', 'd61a8bff-fad8-4406-95fa-4af329b5e132', '1970-01-01', 'done', '2027-01-02 08:52:02.190087+00', 'hotel', NULL),
	('hotel.sagas', '63e8b13b-e82f-4c6e-bd0e-f0ffd7b9736e', '1970-01-01', 'done', '2027-01-02 08:52:02.291114+00', 'hotel', NULL),
	('hotel.sagas', 'f4da38e6-b2a8-4bfa-9b49-e35d9a53b553', '1970-01-01', 'done', '2027-01-02 08:52:02.291114+00', 'hotel', NULL),
	('hotel.sagas', '1299e32b-206d-4c3a-9d11-e0af19930b9c', '1970-01-01', 'done', '2027-01-02 08:52:02.460559+00', 'hotel', NULL),
	('hotel.sagas', '92562305-6d37-41a5-803c-50e6308f0afc', '1970-01-01', 'done', '2027-01-02 08:52:02.523123+00', 'hotel', NULL),
	('hotel.sagas', 'ab8efc0b-6c73-43f0-ba07-5c99e549acc0', '1970-01-01', 'done', '2027-01-02 08:52:02.523123+00', 'hotel', NULL),
	('hotel.sagas', 'ebb7b279-8474-4df5-912f-79769b5b8fc7', '1970-01-01', 'done', '2027-01-02 08:52:02.523123+00', 'hotel', NULL),
	('hotel.sagas', 'b7e28f29-ac00-49cc-8896-08848bc69696', '1970-01-01', 'done', '2027-01-02 08:52:02.663193+00', 'hotel', NULL),
	('hotel.sagas', '70256152-5c2b-4682-944f-551b13f36134', '1970-01-01', 'done', '2027-01-02 08:52:06.136721+00', 'hotel', NULL),
	('hotel.sagas', 'cd0efa17-5dd9-4b7f-b598-a7878583d737', '1970-01-01', 'done', '2027-01-02 08:52:06.170372+00', 'hotel', NULL),
	('hotel.sagas', '00a1f58e-6588-5517-847c-7081cba7ddb4', '1970-01-01', 'done', '2027-01-02 08:52:06.320954+00', 'hotel', NULL),
	('hotel.sagas', 'b4768a8c-82ce-4585-864c-1541df3b0a60', '1970-01-01', 'done', '2027-01-02 08:52:06.786539+00', 'hotel', NULL);
INSERT INTO malote.lane VALUES
	('hotel', 'booking.reserve', 'dead (saga bcf4f029-d450-8b3e-a7e4-3c709c82091f)', NULL, 0, false, 1, 0, 0, 0, NULL),
	('hotel', 'booking.reserve', 'step-cancelled (saga c388271e-c015-87d0-a1c2-afa4cafed1eb)', '2175-03-20 13:44:48.977617+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'booking.authorize', 'effect (saga 62129ffb-3a1c-8da5-bdd9-ce8d8a683a11)', '2027-01-02 08:52:07.36791+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'booking.authorize', 'effect-cancelled (saga ae75d759-562c-8610-9a54-e8d85993e135)', '2027-01-02 08:52:07.38228+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'booking.authorize', 'effect-undo (saga f9450c57-41fc-8a03-b6e3-9d8fb4831f0d)', '2027-01-02 08:52:07.407282+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'booking.capture', 'pivot (saga faf29abb-89e4-8644-8232-d182382021a7)', '2027-01-02 08:52:07.423895+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'booking.confirm', 'after-pivot (saga 582b28c0-ab56-89af-b84e-3d7165a5ef9a)', '2027-01-02 08:52:07.436031+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'booking.price', 'approved-early (saga fe7c747a-4fa0-88c7-9eeb-9391a44d119e)', '2027-01-02 08:52:07.445809+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'booking.reserve', 'overdue (saga b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95)', '2027-01-02 08:52:07.451332+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'booking.reserve', 'step (saga 0d447d90-c1d7-8743-8ac6-b95917611d62)', '2027-01-02 08:52:07.453629+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'booking.reserve', 'step-undo (saga 6da8471a-cf9e-8620-a4f2-fe28fe6cfdba)', '2027-01-02 08:52:07.459687+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'tour.seat', 'group (saga 6641b0a6-52e1-861e-bae1-f7e1fe08fd37)', '2027-01-02 08:52:07.467737+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'tour.insure', 'group (saga 6641b0a6-52e1-861e-bae1-f7e1fe08fd37)', '2027-01-02 08:52:07.467737+00', 0, false, 0, 0, 0, 0, NULL);
INSERT INTO malote.migration VALUES
	(1, 'first', '2027-01-02 08:51:59.018808+00'),
	(2, 'waiting', '2027-01-02 08:51:59.085543+00'),
	(3, 'sagas', '2027-01-02 08:51:59.128618+00'),
	(4, 'begun', '2027-01-02 08:51:59.147108+00'),
	(5, 'operating', '2027-01-02 08:51:59.170112+00'),
	(6, 'sources', '2027-01-02 08:51:59.194584+00'),
	(7, 'releases', '2027-01-02 08:51:59.207079+00'),
	(8, 'adopted', '2027-01-02 08:51:59.218953+00'),
	(9, 'outbox', '2027-01-02 08:51:59.231334+00'),
	(10, 'flows', '2027-01-02 08:51:59.257642+00'),
	(11, 'recovered', '2027-01-02 08:51:59.279824+00'),
	(12, 'incidents', '2027-01-02 08:51:59.312354+00'),
	(13, 'offsets', '2027-01-02 08:51:59.334221+00'),
	(14, 'pauses', '2027-01-02 08:51:59.359741+00'),
	(15, 'partitions', '2027-01-02 08:51:59.382835+00'),
	(16, 'publish', '2027-01-02 08:51:59.445211+00'),
	(17, 'admit', '2027-01-02 08:51:59.479817+00'),
	(18, 'upkeep', '2027-01-02 08:51:59.593913+00'),
	(19, 'notify', '2027-01-02 08:51:59.616837+00'),
	(20, 'suspended', '2027-01-02 08:51:59.635677+00'),
	(21, 'declarations', '2027-01-02 08:51:59.679886+00'),
	(22, 'arguments', '2027-01-02 08:51:59.747009+00'),
	(23, 'identities', '2027-01-02 08:51:59.788802+00'),
	(24, 'type_limits', '2027-01-02 08:51:59.811313+00'),
	(25, 'findings', '2027-01-02 08:51:59.835265+00'),
	(26, 'positions', '2027-01-02 08:51:59.862979+00'),
	(27, 'seeks', '2027-01-02 08:51:59.892424+00'),
	(28, 'publish_cost', '2027-01-02 08:51:59.919956+00'),
	(29, 'admission', '2027-01-02 08:51:59.948283+00'),
	(30, 'handover', '2027-01-02 08:51:59.966274+00'),
	(31, 'handlers', '2027-01-02 08:51:59.999553+00'),
	(32, 'batches', '2027-01-02 08:52:00.031894+00'),
	(33, 'requests', '2027-01-02 08:52:00.054432+00'),
	(34, 'testing', '2027-01-02 08:52:00.07569+00'),
	(35, 'outcomes', '2027-01-02 08:52:00.08999+00'),
	(36, 'replies', '2027-01-02 08:52:00.11011+00'),
	(37, 'saga_functions', '2027-01-02 08:52:00.163025+00'),
	(38, 'idle_sagas', '2027-01-02 08:52:00.184133+00'),
	(39, 'v0_5_0', '2027-01-02 08:52:00.310577+00');
INSERT INTO malote.operation VALUES
	('hotel', 'c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:price', 'booking.price.done', 'booking.replies', 'ended', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:01.639555+00', NULL, NULL, false, 'fb2054354271c946/1798879921255.0.44aaab6771ac1a81'),
	('hotel', '0d447d90-c1d7-8743-8ac6-b95917611d62:do:1:price', 'booking.price.done', 'booking.replies', 'step', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:01.745136+00', NULL, NULL, false, 'e7c9d2c1c23d8f56/1798879921369.0.d24bf2d69e5817f2'),
	('hotel', '582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:price', 'booking.price.done', 'booking.replies', 'after-pivot', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.079129+00', NULL, NULL, false, '5e619a9f2b9a0167/1798879921534.0.bad6277e0006a356'),
	('hotel', 'ae75d759-562c-8610-9a54-e8d85993e135:do:1:price', 'booking.price.done', 'booking.replies', 'effect-cancelled', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.032162+00', NULL, NULL, false, '455c5670d355028d/1798879921482.0.078df1c8770a62b0'),
	('hotel', 'c388271e-c015-87d0-a1c2-afa4cafed1eb:do:1:price', 'booking.price.done', 'booking.replies', 'step-cancelled', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.005911+00', NULL, NULL, false, '462ea01761007579/1798879921390.0.b507fed655353465'),
	('hotel', '62129ffb-3a1c-8da5-bdd9-ce8d8a683a11:do:1:price', 'booking.price.done', 'booking.replies', 'effect', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.028026+00', NULL, NULL, false, '205d181f8978495d/1798879921449.0.b097a6d55c3e2aca'),
	('hotel', 'b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95:do:1:price', 'booking.price.done', 'booking.replies', 'overdue', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.018143+00', NULL, NULL, false, '21f289f0117c8029/1798879921404.0.8f9efefc54e20ffe'),
	('hotel', 'faf29abb-89e4-8644-8232-d182382021a7:do:1:price', 'booking.price.done', 'booking.replies', 'pivot', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.163219+00', NULL, NULL, false, '56856fc7ac59731f/1798879921505.0.8b4210b43a3646a7'),
	('hotel', '6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:do:1:price', 'booking.price.done', 'booking.replies', 'step-undo', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.258505+00', NULL, NULL, false, 'fa248c532d7a3ef6/1798879921556.0.2291f5037bd67927'),
	('hotel', 'f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:price', 'booking.price.done', 'booking.replies', 'effect-undo', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.417835+00', NULL, NULL, false, '91d51269d72854d8/1798879921663.0.ae349b000536f033'),
	('hotel', 'bcf4f029-d450-8b3e-a7e4-3c709c82091f:do:1:price', 'booking.price.done', 'booking.replies', 'dead', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.433225+00', NULL, NULL, false, 'b83617e8339d4437/1798879921723.0.5841a52094ab34a3'),
	('hotel', '228a8113-9ec7-8938-9d68-147be98543fb:do:1:price', 'booking.price.done', 'booking.replies', 'unapproved', 'application/json', '\x7b22616d6f756e74223a313030307d', '2027-01-02 08:52:02.536176+00', NULL, NULL, false, '30300f8cd597ee0e/1798879921829.0.0516c4e3459f4aac'),
	('hotel', 'c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'ended', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f6620656e646564227d', '2027-01-02 08:52:02.685909+00', NULL, NULL, false, 'e4eb2c014e7f9276/1798879921255.0.44aaab6771ac1a81'),
	('hotel', '1aa2cacd-ca44-8b91-a228-fe4507bdc7f4:do:1:price', 'booking.price.done', 'booking.replies', 'approved', 'application/json', '\x7b22616d6f756e74223a313030307d', '2027-01-02 08:52:02.698148+00', NULL, NULL, false, 'fcd7e9d59426f1c9/1798879922040.0.3c442f7fd95c0394'),
	('hotel', '70867181-1a92-8dee-9b47-949e681fd04b:do:1:price', 'booking.price.done', 'booking.replies', 'never-approved', 'application/json', '\x7b22616d6f756e74223a313030307d', '2027-01-02 08:52:02.71251+00', NULL, NULL, false, 'ffed390fc4d31b24/1798879922086.0.88bced8f8f4e0dfb'),
	('hotel', 'ae75d759-562c-8610-9a54-e8d85993e135:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'effect-cancelled', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f66206566666563742d63616e63656c6c6564227d', '2027-01-02 08:52:02.931286+00', NULL, NULL, false, 'dd56ac4541583d6a/1798879921482.0.078df1c8770a62b0'),
	('hotel', 'b839cc58-7748-8725-b75e-9ab9e25853e3:do:1:price', 'booking.price.done', 'booking.replies', 'cancelled', 'application/json', '\x7b22616d6f756e74223a313030307d', '2027-01-02 08:52:02.954476+00', NULL, NULL, false, 'ab1e7bd08f7a3026/1798879922208.0.dae40305f4489220'),
	('hotel', '582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'after-pivot', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f662061667465722d7069766f74227d', '2027-01-02 08:52:03.037357+00', NULL, NULL, false, '5adb06894f785f60/1798879921534.0.bad6277e0006a356'),
	('hotel', '585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:price', 'booking.price.done', 'booking.replies', 'replied', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:03.276393+00', NULL, NULL, false, '3bfa2d5d4eca1284/1798879922367.0.e5376596c93bd7d9'),
	('hotel', '3e9bbdec-172b-81d8-a404-47b68018930a:do:1:price', 'booking.price.done', 'booking.replies', 'asleep', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:03.296435+00', NULL, NULL, false, 'e49bda299fc03430/1798879922293.0.6d7ad55e3c314f60'),
	('hotel', 'f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:price', 'booking.price.done', 'booking.replies', 'deferred', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:03.306277+00', NULL, NULL, false, '0ff62148174860ee/1798879922326.0.7beea12d4e1fbabc'),
	('hotel', '62129ffb-3a1c-8da5-bdd9-ce8d8a683a11:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'effect', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f6620656666656374227d', '2027-01-02 08:52:03.387811+00', NULL, NULL, false, '780107218e457919/1798879921449.0.b097a6d55c3e2aca'),
	('hotel', '6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'step-undo', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f6620737465702d756e646f227d', '2027-01-02 08:52:03.425536+00', NULL, NULL, false, 'e6e425a5d525570c/1798879921556.0.2291f5037bd67927'),
	('hotel', 'faf29abb-89e4-8644-8232-d182382021a7:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'pivot', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f66207069766f74227d', '2027-01-02 08:52:03.427305+00', NULL, NULL, false, '1f65cfbe34817bfa/1798879921505.0.8b4210b43a3646a7'),
	('hotel', 'f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'effect-undo', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f66206566666563742d756e646f227d', '2027-01-02 08:52:03.581786+00', NULL, NULL, false, '61578f01e78edffd/1798879921663.0.ae349b000536f033'),
	('hotel', '228a8113-9ec7-8938-9d68-147be98543fb:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'unapproved', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f6620756e617070726f766564227d', '2027-01-02 08:52:03.774019+00', NULL, NULL, false, '95d953a3e2887a36/1798879921829.0.0516c4e3459f4aac'),
	('hotel', '6641b0a6-52e1-861e-bae1-f7e1fe08fd37:do:1:seat#ana', 'tour.seat.done', 'tour.replies', 'group', 'application/json', '\x7b2273656174223a2273656174206f6620616e61227d', '2027-01-02 08:52:03.755624+00', NULL, NULL, false, 'aaf0a1ccf4fa5bfe/1798879922404.0.58b61b97866f875c'),
	('hotel', '1aa2cacd-ca44-8b91-a228-fe4507bdc7f4:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'approved', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f6620617070726f766564227d', '2027-01-02 08:52:03.827646+00', NULL, NULL, false, '913101dfb7280d89/1798879922040.0.3c442f7fd95c0394'),
	('hotel', 'b839cc58-7748-8725-b75e-9ab9e25853e3:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'cancelled', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f662063616e63656c6c6564227d', '2027-01-02 08:52:03.861561+00', NULL, NULL, false, '257a0e77ba65871f/1798879922208.0.dae40305f4489220'),
	('hotel', '70867181-1a92-8dee-9b47-949e681fd04b:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'never-approved', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f66206e657665722d617070726f766564227d', '2027-01-02 08:52:03.913488+00', NULL, NULL, false, '86171d7f1091ff27/1798879922086.0.88bced8f8f4e0dfb'),
	('hotel', 'c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'ended', 'application/json', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.072625+00', NULL, NULL, false, '5a968b5abdfe6cd4/1798879921255.0.44aaab6771ac1a81'),
	('hotel', '3e9bbdec-172b-81d8-a404-47b68018930a:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'asleep', 'application/json', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.72956+00', NULL, NULL, false, '21d75efde0352f26/1798879922293.0.6d7ad55e3c314f60'),
	('hotel', 'f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'deferred', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f66206465666572726564227d', '2027-01-02 08:52:04.162425+00', NULL, NULL, false, 'f858143085c0ffe1/1798879922326.0.7beea12d4e1fbabc'),
	('hotel', 'f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'effect-undo', 'application/json', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.308158+00', NULL, NULL, false, 'f624697b975a335d/1798879921663.0.ae349b000536f033'),
	('hotel', '70867181-1a92-8dee-9b47-949e681fd04b:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'never-approved', 'application/json', '\x7b22636f6465223a22636f646520666f722031303030227d', '2027-01-02 08:52:04.582335+00', NULL, NULL, false, '769232b39845f201/1798879922086.0.88bced8f8f4e0dfb'),
	('hotel', 'f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:capture', NULL, NULL, NULL, NULL, NULL, '3026-05-05 08:52:05.114226+00', 'deferred', '{"key": "deferred", "address": {"malotesaga": "booking", "malotesagaid": "f0d55c0f-862a-83ea-9785-46186d3cb3a8", "malotesagaorigin": "1798879922326.0.7beea12d4e1fbabc", "malotesagaversion": "1", "malotesagaoperation": "f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:capture"}, "command": "booking.capture", "headers": {"source": "hotel", "causationid": "01a2d599-528d-7746-9758-00566333fc7f", "correlationid": "deferred"}, "replies": {"booking.capture.done": "booking.replies", "booking.capture.refused": "booking.replies"}}', false, '47fb9bbd0878ebd7/1798879922326.0.7beea12d4e1fbabc'),
	('hotel', '585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'replied', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f66207265706c696564227d', '2027-01-02 08:52:04.151499+00', NULL, NULL, false, '5bab87a21520f51d/1798879922367.0.e5376596c93bd7d9'),
	('hotel', '582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'after-pivot', 'application/json', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.173461+00', NULL, NULL, false, 'e56d22452c29d711/1798879921534.0.bad6277e0006a356'),
	('hotel', 'f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'deferred', 'application/json', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.731098+00', NULL, NULL, false, '59a91b627c3bd852/1798879922326.0.7beea12d4e1fbabc'),
	('hotel', '234e15d5-01fe-8983-825c-b4ff693dc568:do:1:price', 'booking.price.done', 'booking.replies', 'in-flight', 'application/json', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:06.87315+00', NULL, NULL, false, '5e2141927b5a9a09/1798879926458.0.43e60875685bf15b'),
	('hotel', '3e9bbdec-172b-81d8-a404-47b68018930a:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'asleep', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f662061736c656570227d', '2027-01-02 08:52:04.223266+00', NULL, NULL, false, '0d0e673a5b14742e/1798879922293.0.6d7ad55e3c314f60'),
	('hotel', '234e15d5-01fe-8983-825c-b4ff693dc568:do:1:reserve', 'booking.reserve.done', 'booking.replies', 'in-flight', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f6620696e2d666c69676874227d', '2027-01-02 08:52:06.97801+00', NULL, NULL, false, 'f0f20b740a11fd61/1798879926458.0.43e60875685bf15b'),
	('hotel', '6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:do:1:authorize', 'booking.authorize.refused', 'booking.replies', 'step-undo', 'application/json', '\x7b22726561736f6e223a227468652063617264206973206465636c696e6564227d', '2027-01-02 08:52:04.272686+00', NULL, NULL, false, '97fb4871db0db03d/1798879921556.0.2291f5037bd67927'),
	('hotel', 'c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:capture', 'booking.capture.done', 'booking.replies', 'ended', 'application/json', '\x7b2272656365697074223a2272656365697074206f6620636f646520666f7220323030227d', '2027-01-02 08:52:04.567476+00', NULL, NULL, false, 'dd2bf2f6aff36394/1798879921255.0.44aaab6771ac1a81'),
	('hotel', 'faf29abb-89e4-8644-8232-d182382021a7:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'pivot', 'application/json', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.291427+00', NULL, NULL, false, 'ca22dc1522e57fb6/1798879921505.0.8b4210b43a3646a7'),
	('hotel', 'b839cc58-7748-8725-b75e-9ab9e25853e3:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'cancelled', 'application/json', '\x7b22636f6465223a22636f646520666f722031303030227d', '2027-01-02 08:52:04.581447+00', NULL, NULL, false, '7a99618792c4841f/1798879922208.0.dae40305f4489220'),
	('hotel', 'f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:capture', 'booking.capture.refused', 'booking.replies', 'effect-undo', 'application/json', '\x7b22726561736f6e223a227468652063617264206973206465636c696e6564227d', '2027-01-02 08:52:04.805663+00', NULL, NULL, false, '81b45a840e087be9/1798879921663.0.ae349b000536f033'),
	('hotel', '228a8113-9ec7-8938-9d68-147be98543fb:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'unapproved', 'application/json', '\x7b22636f6465223a22636f646520666f722031303030227d', '2027-01-02 08:52:04.396304+00', NULL, NULL, false, 'bd30c832cdb3b173/1798879921829.0.0516c4e3459f4aac'),
	('hotel', '582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:capture', 'booking.capture.done', 'booking.replies', 'after-pivot', 'application/json', '\x7b2272656365697074223a2272656365697074206f6620636f646520666f7220323030227d', '2027-01-02 08:52:04.668273+00', NULL, NULL, false, '3bd269c47ea76b06/1798879921534.0.bad6277e0006a356'),
	('hotel', 'c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:confirm', 'booking.confirm.done', 'booking.replies', 'ended', 'application/json', '\x7b7d', '2027-01-02 08:52:04.930278+00', NULL, NULL, false, '8294ccd58df42e1f/1798879921255.0.44aaab6771ac1a81'),
	('hotel', '1aa2cacd-ca44-8b91-a228-fe4507bdc7f4:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'approved', 'application/json', '\x7b22636f6465223a22636f646520666f722031303030227d', '2027-01-02 08:52:04.425982+00', NULL, NULL, false, 'ea49cbae035f5a0a/1798879922040.0.3c442f7fd95c0394'),
	('hotel', '585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:authorize', 'booking.authorize.done', 'booking.replies', 'replied', 'application/json', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.728208+00', NULL, NULL, false, '8847481ca195c321/1798879922367.0.e5376596c93bd7d9'),
	('hotel', '585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:capture', 'booking.capture.done', 'booking.replies', 'replied', 'application/json', '\x7b2272656365697074223a20226c6174652072656365697074227d', '2027-01-02 08:52:07.336917+00', 'replied', '{"key": "replied", "address": {"malotesaga": "booking", "malotesagaid": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb", "malotesagaorigin": "1798879922367.0.e5376596c93bd7d9", "malotesagaversion": "1", "malotesagaoperation": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:capture"}, "command": "booking.capture", "headers": {"source": "hotel", "causationid": "01a2d599-528e-7733-8d6c-50594417ab77", "correlationid": "replied"}, "replies": {"booking.capture.done": "booking.replies", "booking.capture.refused": "booking.replies"}}', false, '0b84201b3a2e9b1b/1798879922367.0.e5376596c93bd7d9');
INSERT INTO malote.outbox_rest VALUES
	('1520', 1, 'fddd7593-187c-4003-9fd6-ed3067f54c3e', 'hotel.saga-timer.v1', NULL, 'c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f", "correlationid": "ended", "malotesagaorigin": "1798879921255.0.44aaab6771ac1a81", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.257868+00', false),
	('1527', 2, '25a3e880-3856-4169-b0fb-c232610a1046', 'hotel.saga-timer.v1', NULL, 'fe7c747a-4fa0-88c7-9eeb-9391a44d119e', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "fe7c747a-4fa0-88c7-9eeb-9391a44d119e", "correlationid": "approved-early", "malotesagaorigin": "1798879921345.0.0f4a131946cc3953", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.353766+00', false),
	('1531', 3, '1e3bc99e-c583-4ef4-8f57-8383ffbd56b0', 'hotel.saga-timer.v1', NULL, '0d447d90-c1d7-8743-8ac6-b95917611d62', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "0d447d90-c1d7-8743-8ac6-b95917611d62", "correlationid": "step", "malotesagaorigin": "1798879921369.0.d24bf2d69e5817f2", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.380967+00', false),
	('1526', 4, '01a2d599-44c6-7519-b7bd-1b7b29f47113', 'booking.price', 'booking.price', 'ended', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:01.350109Z","datacontenttype":"application/json","correlationid":"ended","causationid":"fddd7593-187c-4003-9fd6-ed3067f54c3e","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f","malotesagaoperation":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:price","malotesagaorigin":"1798879921255.0.44aaab6771ac1a81","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22656e646564222c226e6967687473223a327d', '2027-01-02 08:52:01.385988+00', false),
	('1535', 5, 'fc796755-49d5-41b2-86a3-f24eced5ed7e', 'hotel.saga-timer.v1', NULL, 'c388271e-c015-87d0-a1c2-afa4cafed1eb', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "c388271e-c015-87d0-a1c2-afa4cafed1eb", "correlationid": "step-cancelled", "malotesagaorigin": "1798879921390.0.b507fed655353465", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.390494+00', false),
	('1538', 6, 'c33d3990-38b2-44f5-a182-8ea2bcfafc99', 'hotel.saga-timer.v1', NULL, 'b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95", "correlationid": "overdue", "malotesagaorigin": "1798879921404.0.8f9efefc54e20ffe", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.404982+00', false),
	('1543', 7, 'e379bc2b-92a5-44d3-85d5-04d632f862e4', 'hotel.saga-timer.v1', NULL, '62129ffb-3a1c-8da5-bdd9-ce8d8a683a11', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "62129ffb-3a1c-8da5-bdd9-ce8d8a683a11", "correlationid": "effect", "malotesagaorigin": "1798879921449.0.b097a6d55c3e2aca", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.449707+00', false),
	('1537', 8, '01a2d599-450d-77e5-bad7-14b8ace42527', 'booking.price', 'booking.price', 'approved-early', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:01.421576Z","datacontenttype":"application/json","correlationid":"approved-early","causationid":"25a3e880-3856-4169-b0fb-c232610a1046","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"fe7c747a-4fa0-88c7-9eeb-9391a44d119e","malotesagaoperation":"fe7c747a-4fa0-88c7-9eeb-9391a44d119e:do:1:price","malotesagaorigin":"1798879921345.0.0f4a131946cc3953","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22617070726f7665642d6561726c79222c226e6967687473223a31307d', '2027-01-02 08:52:01.459076+00', false),
	('1552', 9, '6d9fabd9-5c83-4c66-8854-bdf9670b1014', 'hotel.saga-timer.v1', NULL, 'ae75d759-562c-8610-9a54-e8d85993e135', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "ae75d759-562c-8610-9a54-e8d85993e135", "correlationid": "effect-cancelled", "malotesagaorigin": "1798879921482.0.078df1c8770a62b0", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.487145+00', false),
	('1548', 10, '01a2d599-4544-72a9-95fa-63d49773077c', 'booking.price', 'booking.price', 'step', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:01.476722Z","datacontenttype":"application/json","correlationid":"step","causationid":"1e3bc99e-c583-4ef4-8f57-8383ffbd56b0","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"0d447d90-c1d7-8743-8ac6-b95917611d62","malotesagaoperation":"0d447d90-c1d7-8743-8ac6-b95917611d62:do:1:price","malotesagaorigin":"1798879921369.0.d24bf2d69e5817f2","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2273746570222c226e6967687473223a327d', '2027-01-02 08:52:01.499089+00', false),
	('1559', 11, 'd2ee8243-07ad-4f8f-b680-851a7329fa9a', 'hotel.saga-timer.v1', NULL, 'faf29abb-89e4-8644-8232-d182382021a7', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "faf29abb-89e4-8644-8232-d182382021a7", "correlationid": "pivot", "malotesagaorigin": "1798879921505.0.8b4210b43a3646a7", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.510051+00', false),
	('1561', 12, '98e7e8e6-c5a6-464f-b761-368e671d75b0', 'hotel.saga-timer.v1', NULL, '582b28c0-ab56-89af-b84e-3d7165a5ef9a', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "582b28c0-ab56-89af-b84e-3d7165a5ef9a", "correlationid": "after-pivot", "malotesagaorigin": "1798879921534.0.bad6277e0006a356", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.534702+00', false),
	('1564', 13, '85ca5477-e757-4b54-bb45-de6f31dd9a61', 'hotel.saga-timer.v1', NULL, '6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "6da8471a-cf9e-8620-a4f2-fe28fe6cfdba", "correlationid": "step-undo", "malotesagaorigin": "1798879921556.0.2291f5037bd67927", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.557165+00', false),
	('1560', 14, '01a2d599-457f-73a8-adef-de015433c847', 'booking.price', 'booking.price', 'step-cancelled', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:01.535285Z","datacontenttype":"application/json","correlationid":"step-cancelled","causationid":"fc796755-49d5-41b2-86a3-f24eced5ed7e","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"c388271e-c015-87d0-a1c2-afa4cafed1eb","malotesagaoperation":"c388271e-c015-87d0-a1c2-afa4cafed1eb:do:1:price","malotesagaorigin":"1798879921390.0.b507fed655353465","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22737465702d63616e63656c6c6564222c226e6967687473223a327d', '2027-01-02 08:52:01.575503+00', false),
	('1560', 15, '01a2d599-4583-7109-bb81-f2ad5c0dfa13', 'booking.price', 'booking.price', 'overdue', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:01.539417Z","datacontenttype":"application/json","correlationid":"overdue","causationid":"c33d3990-38b2-44f5-a182-8ea2bcfafc99","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95","malotesagaoperation":"b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95:do:1:price","malotesagaorigin":"1798879921404.0.8f9efefc54e20ffe","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226f766572647565222c226e6967687473223a327d', '2027-01-02 08:52:01.575644+00', false),
	('1560', 16, '01a2d599-4583-7109-bb81-f2ae6b99741f', 'booking.price', 'booking.price', 'effect', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:01.539882Z","datacontenttype":"application/json","correlationid":"effect","causationid":"e379bc2b-92a5-44d3-85d5-04d632f862e4","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"62129ffb-3a1c-8da5-bdd9-ce8d8a683a11","malotesagaoperation":"62129ffb-3a1c-8da5-bdd9-ce8d8a683a11:do:1:price","malotesagaorigin":"1798879921449.0.b097a6d55c3e2aca","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22656666656374222c226e6967687473223a327d', '2027-01-02 08:52:01.575653+00', false),
	('1572', 17, '01a2d599-45cd-7663-8755-ba7783ff039a', 'booking.price', 'booking.price', 'effect-cancelled', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:01.613871Z","datacontenttype":"application/json","correlationid":"effect-cancelled","causationid":"6d9fabd9-5c83-4c66-8854-bdf9670b1014","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"ae75d759-562c-8610-9a54-e8d85993e135","malotesagaoperation":"ae75d759-562c-8610-9a54-e8d85993e135:do:1:price","malotesagaorigin":"1798879921482.0.078df1c8770a62b0","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226566666563742d63616e63656c6c6564222c226e6967687473223a327d', '2027-01-02 08:52:01.636585+00', false),
	('1583', 18, 'b84e9785-1d5b-4079-bb81-ab7dd133f992', 'hotel.saga-timer.v1', NULL, 'f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "f9450c57-41fc-8a03-b6e3-9d8fb4831f0d", "correlationid": "effect-undo", "malotesagaorigin": "1798879921663.0.ae349b000536f033", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.668026+00', false),
	('1632', 29, '01a2d599-45ce-7bbc-88c2-29686106c357', 'booking.price.done', 'booking.replies', 'effect-cancelled', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-45cd-7663-8755-ba7783ff039a", "malotesagaid": "ae75d759-562c-8610-9a54-e8d85993e135", "correlationid": "effect-cancelled", "malotesagaorigin": "1798879921482.0.078df1c8770a62b0", "malotesagaversion": "1", "malotesagaoperation": "ae75d759-562c-8610-9a54-e8d85993e135:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.099642+00', false),
	('1678', 45, '92562305-6d37-41a5-803c-50e6308f0afc', 'hotel.saga-timer.v1', NULL, '585840be-6e0d-8d4c-a0f4-fa5acb6efacb', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb", "correlationid": "replied", "malotesagaorigin": "1798879922367.0.e5376596c93bd7d9", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:02.36838+00', false),
	('1759', 70, '01a2d599-48ec-7ace-870c-e4700d5dabea', 'booking.reserve.done', 'booking.replies', 'effect-cancelled', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-48eb-72be-87b9-1c38c743b19d", "malotesagaid": "ae75d759-562c-8610-9a54-e8d85993e135", "correlationid": "effect-cancelled", "malotesagaorigin": "1798879921482.0.078df1c8770a62b0", "malotesagaversion": "1", "malotesagaoperation": "ae75d759-562c-8610-9a54-e8d85993e135:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f66206566666563742d63616e63656c6c6564227d', '2027-01-02 08:52:02.981529+00', false),
	('1854', 82, '01a2d599-4a69-7bd2-8cb5-73c948aaff53', 'booking.reserve.done', 'booking.replies', 'effect-undo', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4a68-736a-86db-e76e1c230692", "malotesagaid": "f9450c57-41fc-8a03-b6e3-9d8fb4831f0d", "correlationid": "effect-undo", "malotesagaorigin": "1798879921663.0.ae349b000536f033", "malotesagaversion": "1", "malotesagaoperation": "f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f66206566666563742d756e646f227d', '2027-01-02 08:52:03.61554+00', false),
	('1901', 97, '01a2d599-4d56-7576-8150-6c697558f495', 'booking.reserve.done', 'booking.replies', 'cancelled', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4d55-70e0-a5fb-55b585127278", "malotesagaid": "b839cc58-7748-8725-b75e-9ab9e25853e3", "correlationid": "cancelled", "malotesagaorigin": "1798879922208.0.dae40305f4489220", "malotesagaversion": "1", "malotesagaoperation": "b839cc58-7748-8725-b75e-9ab9e25853e3:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f662063616e63656c6c6564227d', '2027-01-02 08:52:03.900867+00', false),
	('2046', 126, '01a2d599-50e3-784b-88a6-a9c065faca17', 'booking.authorize.done', 'booking.replies', 'asleep', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-50e2-74af-b0e3-cb18c2e24b46", "malotesagaid": "3e9bbdec-172b-81d8-a404-47b68018930a", "correlationid": "asleep", "malotesagaorigin": "1798879922293.0.6d7ad55e3c314f60", "malotesagaversion": "1", "malotesagaoperation": "3e9bbdec-172b-81d8-a404-47b68018930a:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.743763+00', false),
	('1576', 19, '01a2d599-44c7-726a-8538-efb173f94603', 'booking.price.done', 'booking.replies', 'ended', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-44c6-7519-b7bd-1b7b29f47113", "malotesagaid": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f", "correlationid": "ended", "malotesagaorigin": "1798879921255.0.44aaab6771ac1a81", "malotesagaversion": "1", "malotesagaoperation": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:01.703658+00', false),
	('1645', 28, '01a2d599-465b-7a47-84d1-52e9fdfe6443', 'booking.price.done', 'booking.replies', 'after-pivot', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-465a-7088-8175-49cfafe38308", "malotesagaid": "582b28c0-ab56-89af-b84e-3d7165a5ef9a", "correlationid": "after-pivot", "malotesagaorigin": "1798879921534.0.bad6277e0006a356", "malotesagaversion": "1", "malotesagaoperation": "582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.088482+00', false),
	('1675', 42, 'ab8efc0b-6c73-43f0-ba07-5c99e549acc0', 'hotel.saga-timer.v1', NULL, 'f0d55c0f-862a-83ea-9785-46186d3cb3a8', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "f0d55c0f-862a-83ea-9785-46186d3cb3a8", "correlationid": "deferred", "malotesagaorigin": "1798879922326.0.7beea12d4e1fbabc", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:02.337395+00', false),
	('1906', 99, '01a2d599-4d55-7381-83b6-ba578c2bf35c', 'booking.reserve.done', 'booking.replies', 'never-approved', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4d54-71e5-a7fc-529e531285d8", "malotesagaid": "70867181-1a92-8dee-9b47-949e681fd04b", "correlationid": "never-approved", "malotesagaorigin": "1798879922086.0.88bced8f8f4e0dfb", "malotesagaversion": "1", "malotesagaoperation": "70867181-1a92-8dee-9b47-949e681fd04b:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f66206e657665722d617070726f766564227d', '2027-01-02 08:52:03.977881+00', false),
	('1955', 105, '01a2d599-4e49-7969-8450-800f70e762ad', 'booking.reserve.done', 'booking.replies', 'asleep', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4e48-77a9-a6ea-feb773722d98", "malotesagaid": "3e9bbdec-172b-81d8-a404-47b68018930a", "correlationid": "asleep", "malotesagaorigin": "1798879922293.0.6d7ad55e3c314f60", "malotesagaversion": "1", "malotesagaoperation": "3e9bbdec-172b-81d8-a404-47b68018930a:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f662061736c656570227d', '2027-01-02 08:52:04.252569+00', false),
	('2350', 145, '01a2d599-5a92-7315-876c-dbb2f0176c40', 'booking.reserve.done', 'booking.replies', 'in-flight', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-5a91-75c8-a071-bd7c96d745d7", "malotesagaid": "234e15d5-01fe-8983-825c-b4ff693dc568", "correlationid": "in-flight", "malotesagaorigin": "1798879926458.0.43e60875685bf15b", "malotesagaversion": "1", "malotesagaoperation": "234e15d5-01fe-8983-825c-b4ff693dc568:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f6620696e2d666c69676874227d', '2027-01-02 08:52:06.983606+00', false),
	('1589', 20, '56000779-a984-41ce-a1d8-0657d5a18064', 'hotel.saga-timer.v1', NULL, 'bcf4f029-d450-8b3e-a7e4-3c709c82091f', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "bcf4f029-d450-8b3e-a7e4-3c709c82091f", "correlationid": "dead", "malotesagaorigin": "1798879921723.0.5841a52094ab34a3", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.723874+00', false),
	('1588', 21, '01a2d599-465a-7088-8175-49ce65eacd3a', 'booking.price', 'booking.price', 'pivot', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:01.754052Z","datacontenttype":"application/json","correlationid":"pivot","causationid":"d2ee8243-07ad-4f8f-b680-851a7329fa9a","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"faf29abb-89e4-8644-8232-d182382021a7","malotesagaoperation":"faf29abb-89e4-8644-8232-d182382021a7:do:1:price","malotesagaorigin":"1798879921505.0.8b4210b43a3646a7","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a227069766f74222c226e6967687473223a327d', '2027-01-02 08:52:01.795634+00', false),
	('1588', 22, '01a2d599-465a-7088-8175-49cfafe38308', 'booking.price', 'booking.price', 'after-pivot', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:01.754607Z","datacontenttype":"application/json","correlationid":"after-pivot","causationid":"98e7e8e6-c5a6-464f-b761-368e671d75b0","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"582b28c0-ab56-89af-b84e-3d7165a5ef9a","malotesagaoperation":"582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:price","malotesagaorigin":"1798879921534.0.bad6277e0006a356","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2261667465722d7069766f74222c226e6967687473223a327d', '2027-01-02 08:52:01.796788+00', false),
	('1591', 23, '01a2d599-4545-7f8e-8158-7c5eb1a73364', 'booking.price.done', 'booking.replies', 'step', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4544-72a9-95fa-63d49773077c", "malotesagaid": "0d447d90-c1d7-8743-8ac6-b95917611d62", "correlationid": "step", "malotesagaorigin": "1798879921369.0.d24bf2d69e5817f2", "malotesagaversion": "1", "malotesagaoperation": "0d447d90-c1d7-8743-8ac6-b95917611d62:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:01.8055+00', false),
	('1601', 24, 'd61a8bff-fad8-4406-95fa-4af329b5e132', 'hotel.saga-timer.v1', NULL, '228a8113-9ec7-8938-9d68-147be98543fb', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "228a8113-9ec7-8938-9d68-147be98543fb", "correlationid": "unapproved", "malotesagaorigin": "1798879921829.0.0516c4e3459f4aac", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:01.845196+00', false),
	('1600', 25, '01a2d599-46c4-76a7-bc3b-de3496286c5f', 'booking.price', 'booking.price', 'step-undo', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:01.860217Z","datacontenttype":"application/json","correlationid":"step-undo","causationid":"85ca5477-e757-4b54-bb45-de6f31dd9a61","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"6da8471a-cf9e-8620-a4f2-fe28fe6cfdba","malotesagaoperation":"6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:do:1:price","malotesagaorigin":"1798879921556.0.2291f5037bd67927","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22737465702d756e646f222c226e6967687473223a327d', '2027-01-02 08:52:01.968094+00', false),
	('1634', 26, '63e8b13b-e82f-4c6e-bd0e-f0ffd7b9736e', 'hotel.saga-timer.v1', NULL, '1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "1aa2cacd-ca44-8b91-a228-fe4507bdc7f4", "correlationid": "approved", "malotesagaorigin": "1798879922040.0.3c442f7fd95c0394", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:02.042535+00', false),
	('1647', 27, 'f4da38e6-b2a8-4bfa-9b49-e35d9a53b553', 'hotel.saga-timer.v1', NULL, '70867181-1a92-8dee-9b47-949e681fd04b', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "70867181-1a92-8dee-9b47-949e681fd04b", "correlationid": "never-approved", "malotesagaorigin": "1798879922086.0.88bced8f8f4e0dfb", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:02.087265+00', false),
	('1625', 30, '01a2d599-4580-7591-8d80-2d1e16f4578c', 'booking.price.done', 'booking.replies', 'step-cancelled', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-457f-73a8-adef-de015433c847", "malotesagaid": "c388271e-c015-87d0-a1c2-afa4cafed1eb", "correlationid": "step-cancelled", "malotesagaorigin": "1798879921390.0.b507fed655353465", "malotesagaversion": "1", "malotesagaoperation": "c388271e-c015-87d0-a1c2-afa4cafed1eb:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.1254+00', false),
	('1626', 31, '01a2d599-4776-73e3-a473-744476b0ee9a', 'booking.price', 'booking.price', 'effect-undo', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.038958Z","datacontenttype":"application/json","correlationid":"effect-undo","causationid":"b84e9785-1d5b-4079-bb81-ab7dd133f992","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d","malotesagaoperation":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:price","malotesagaorigin":"1798879921663.0.ae349b000536f033","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226566666563742d756e646f222c226e6967687473223a327d', '2027-01-02 08:52:02.130943+00', false),
	('1626', 32, '01a2d599-4777-73b7-be2d-98a92c71e720', 'booking.price', 'booking.price', 'dead', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.039585Z","datacontenttype":"application/json","correlationid":"dead","causationid":"56000779-a984-41ce-a1d8-0657d5a18064","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"bcf4f029-d450-8b3e-a7e4-3c709c82091f","malotesagaoperation":"bcf4f029-d450-8b3e-a7e4-3c709c82091f:do:1:price","malotesagaorigin":"1798879921723.0.5841a52094ab34a3","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2264656164222c226e6967687473223a327d', '2027-01-02 08:52:02.131088+00', false),
	('1626', 33, '01a2d599-4778-7770-b0be-f0f9027c2f3c', 'booking.reserve', 'booking.reserve', 'ended', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.040049Z","datacontenttype":"application/json","correlationid":"ended","causationid":"01a2d599-44c7-726a-8538-efb173f94603","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f","malotesagaoperation":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:reserve","malotesagaorigin":"1798879921255.0.44aaab6771ac1a81","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22656e646564222c226e6967687473223a327d', '2027-01-02 08:52:02.131098+00', false),
	('1629', 34, '01a2d599-4584-7aea-89b0-d8ae73fb5f0b', 'booking.price.done', 'booking.replies', 'effect', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4583-7109-bb81-f2ae6b99741f", "malotesagaid": "62129ffb-3a1c-8da5-bdd9-ce8d8a683a11", "correlationid": "effect", "malotesagaorigin": "1798879921449.0.b097a6d55c3e2aca", "malotesagaversion": "1", "malotesagaoperation": "62129ffb-3a1c-8da5-bdd9-ce8d8a683a11:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.165694+00', false),
	('1628', 35, '01a2d599-4584-7ad7-8c97-0b807aa79f0b', 'booking.price.done', 'booking.replies', 'overdue', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4583-7109-bb81-f2ad5c0dfa13", "malotesagaid": "b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95", "correlationid": "overdue", "malotesagaorigin": "1798879921404.0.8f9efefc54e20ffe", "malotesagaversion": "1", "malotesagaoperation": "b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.171526+00', false),
	('1659', 36, '1299e32b-206d-4c3a-9d11-e0af19930b9c', 'hotel.saga-timer.v1', NULL, 'b839cc58-7748-8725-b75e-9ab9e25853e3', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "b839cc58-7748-8725-b75e-9ab9e25853e3", "correlationid": "cancelled", "malotesagaorigin": "1798879922208.0.dae40305f4489220", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:02.210596+00', false),
	('1654', 37, '01a2d599-465b-7073-8e57-e2b6de6422a7', 'booking.price.done', 'booking.replies', 'pivot', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-465a-7088-8175-49ce65eacd3a", "malotesagaid": "faf29abb-89e4-8644-8232-d182382021a7", "correlationid": "pivot", "malotesagaorigin": "1798879921505.0.8b4210b43a3646a7", "malotesagaversion": "1", "malotesagaoperation": "faf29abb-89e4-8644-8232-d182382021a7:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.261198+00', false),
	('1656', 38, '01a2d599-4825-735e-b4e4-0607416162d3', 'booking.price', 'booking.price', 'unapproved', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.213213Z","datacontenttype":"application/json","correlationid":"unapproved","causationid":"d61a8bff-fad8-4406-95fa-4af329b5e132","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"228a8113-9ec7-8938-9d68-147be98543fb","malotesagaoperation":"228a8113-9ec7-8938-9d68-147be98543fb:do:1:price","malotesagaorigin":"1798879921829.0.0516c4e3459f4aac","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22756e617070726f766564222c226e6967687473223a31307d', '2027-01-02 08:52:02.267788+00', false),
	('1656', 39, '01a2d599-4825-735e-b4e4-06085540cfb9', 'booking.reserve', 'booking.reserve', 'step', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.213704Z","datacontenttype":"application/json","correlationid":"step","causationid":"01a2d599-4545-7f8e-8158-7c5eb1a73364","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"0d447d90-c1d7-8743-8ac6-b95917611d62","malotesagaoperation":"0d447d90-c1d7-8743-8ac6-b95917611d62:do:1:reserve","malotesagaorigin":"1798879921369.0.d24bf2d69e5817f2","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2273746570222c226e6967687473223a327d', '2027-01-02 08:52:02.26801+00', false),
	('1672', 43, '01a2d599-4893-7628-b695-ac2f5d75428d', 'booking.price', 'booking.price', 'approved', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.323069Z","datacontenttype":"application/json","correlationid":"approved","causationid":"63e8b13b-e82f-4c6e-bd0e-f0ffd7b9736e","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"1aa2cacd-ca44-8b91-a228-fe4507bdc7f4","malotesagaoperation":"1aa2cacd-ca44-8b91-a228-fe4507bdc7f4:do:1:price","malotesagaorigin":"1798879922040.0.3c442f7fd95c0394","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22617070726f766564222c226e6967687473223a31307d', '2027-01-02 08:52:02.366304+00', false),
	('1672', 44, '01a2d599-489f-709a-a0c6-c59783535837', 'booking.price', 'booking.price', 'never-approved', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.335366Z","datacontenttype":"application/json","correlationid":"never-approved","causationid":"f4da38e6-b2a8-4bfa-9b49-e35d9a53b553","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"70867181-1a92-8dee-9b47-949e681fd04b","malotesagaoperation":"70867181-1a92-8dee-9b47-949e681fd04b:do:1:price","malotesagaorigin":"1798879922086.0.88bced8f8f4e0dfb","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226e657665722d617070726f766564222c226e6967687473223a31307d', '2027-01-02 08:52:02.366461+00', false),
	('1683', 49, '01a2d599-48eb-72be-87b9-1c38c743b19d', 'booking.reserve', 'booking.reserve', 'effect-cancelled', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.411868Z","datacontenttype":"application/json","correlationid":"effect-cancelled","causationid":"01a2d599-45ce-7bbc-88c2-29686106c357","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"ae75d759-562c-8610-9a54-e8d85993e135","malotesagaoperation":"ae75d759-562c-8610-9a54-e8d85993e135:do:1:reserve","malotesagaorigin":"1798879921482.0.078df1c8770a62b0","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226566666563742d63616e63656c6c6564222c226e6967687473223a327d', '2027-01-02 08:52:02.445066+00', false),
	('1683', 50, '01a2d599-48ec-765b-850b-223c3aaa7d83', 'booking.reserve', 'booking.reserve', 'after-pivot', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.412375Z","datacontenttype":"application/json","correlationid":"after-pivot","causationid":"01a2d599-465b-7a47-84d1-52e9fdfe6443","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"582b28c0-ab56-89af-b84e-3d7165a5ef9a","malotesagaoperation":"582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:reserve","malotesagaorigin":"1798879921534.0.bad6277e0006a356","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2261667465722d7069766f74222c226e6967687473223a327d', '2027-01-02 08:52:02.445443+00', false),
	('1694', 51, '01a2d599-4928-753c-926b-f901fa4616d6', 'booking.price', 'booking.price', 'cancelled', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.472956Z","datacontenttype":"application/json","correlationid":"cancelled","causationid":"1299e32b-206d-4c3a-9d11-e0af19930b9c","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"b839cc58-7748-8725-b75e-9ab9e25853e3","malotesagaoperation":"b839cc58-7748-8725-b75e-9ab9e25853e3:do:1:price","malotesagaorigin":"1798879922208.0.dae40305f4489220","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2263616e63656c6c6564222c226e6967687473223a31307d', '2027-01-02 08:52:02.506236+00', false),
	('1694', 52, '01a2d599-4929-7585-b22c-90456991f875', 'booking.reserve', 'booking.reserve', 'step-cancelled', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.473588Z","datacontenttype":"application/json","correlationid":"step-cancelled","causationid":"01a2d599-4580-7591-8d80-2d1e16f4578c","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"c388271e-c015-87d0-a1c2-afa4cafed1eb","malotesagaoperation":"c388271e-c015-87d0-a1c2-afa4cafed1eb:do:1:reserve","malotesagaorigin":"1798879921390.0.b507fed655353465","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22737465702d63616e63656c6c6564222c226e6967687473223a327d', '2027-01-02 08:52:02.506383+00', false),
	('1705', 54, '01a2d599-4973-721b-a114-3fac55c335de', 'booking.price', 'booking.price', 'replied', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.547745Z","datacontenttype":"application/json","correlationid":"replied","causationid":"92562305-6d37-41a5-803c-50e6308f0afc","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"585840be-6e0d-8d4c-a0f4-fa5acb6efacb","malotesagaoperation":"585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:price","malotesagaorigin":"1798879922367.0.e5376596c93bd7d9","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a227265706c696564222c226e6967687473223a327d', '2027-01-02 08:52:02.589953+00', false),
	('1705', 55, '01a2d599-4974-772a-978f-0bc0376e3f13', 'booking.price', 'booking.price', 'asleep', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.548318Z","datacontenttype":"application/json","correlationid":"asleep","causationid":"ebb7b279-8474-4df5-912f-79769b5b8fc7","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"3e9bbdec-172b-81d8-a404-47b68018930a","malotesagaoperation":"3e9bbdec-172b-81d8-a404-47b68018930a:do:1:price","malotesagaorigin":"1798879922293.0.6d7ad55e3c314f60","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2261736c656570222c226e6967687473223a327d', '2027-01-02 08:52:02.590118+00', false),
	('1705', 56, '01a2d599-4974-772a-978f-0bc1b4609369', 'booking.price', 'booking.price', 'deferred', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.548741Z","datacontenttype":"application/json","correlationid":"deferred","causationid":"ab8efc0b-6c73-43f0-ba07-5c99e549acc0","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f0d55c0f-862a-83ea-9785-46186d3cb3a8","malotesagaoperation":"f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:price","malotesagaorigin":"1798879922326.0.7beea12d4e1fbabc","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226465666572726564222c226e6967687473223a327d', '2027-01-02 08:52:02.590128+00', false),
	('1718', 57, '01a2d599-49c1-7427-81c8-4a08c5f52e76', 'booking.reserve', 'booking.reserve', 'effect', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.625085Z","datacontenttype":"application/json","correlationid":"effect","causationid":"01a2d599-4584-7aea-89b0-d8ae73fb5f0b","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"62129ffb-3a1c-8da5-bdd9-ce8d8a683a11","malotesagaoperation":"62129ffb-3a1c-8da5-bdd9-ce8d8a683a11:do:1:reserve","malotesagaorigin":"1798879921449.0.b097a6d55c3e2aca","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22656666656374222c226e6967687473223a327d', '2027-01-02 08:52:02.648743+00', false),
	('1718', 58, '01a2d599-49c1-7427-81c8-4a096d1e8de5', 'booking.reserve', 'booking.reserve', 'overdue', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.625547Z","datacontenttype":"application/json","correlationid":"overdue","causationid":"01a2d599-4584-7ad7-8c97-0b807aa79f0b","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95","malotesagaoperation":"b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95:do:1:reserve","malotesagaorigin":"1798879921404.0.8f9efefc54e20ffe","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226f766572647565222c226e6967687473223a327d', '2027-01-02 08:52:02.648878+00', false),
	('1673', 40, 'ebb7b279-8474-4df5-912f-79769b5b8fc7', 'hotel.saga-timer.v1', NULL, '3e9bbdec-172b-81d8-a404-47b68018930a', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "3e9bbdec-172b-81d8-a404-47b68018930a", "correlationid": "asleep", "malotesagaorigin": "1798879922293.0.6d7ad55e3c314f60", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:02.306956+00', false),
	('1763', 71, '01a2d599-4929-74c0-87de-0028679f210f', 'booking.price.done', 'booking.replies', 'cancelled', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4928-753c-926b-f901fa4616d6", "malotesagaid": "b839cc58-7748-8725-b75e-9ab9e25853e3", "correlationid": "cancelled", "malotesagaorigin": "1798879922208.0.dae40305f4489220", "malotesagaversion": "1", "malotesagaoperation": "b839cc58-7748-8725-b75e-9ab9e25853e3:do:1:price"}', '\x7b22616d6f756e74223a313030307d', '2027-01-02 08:52:03.043528+00', false),
	('1967', 107, '01a2d599-4e4b-7c6f-8c51-4d705a5c8538', 'booking.authorize.refused', 'booking.replies', 'step-undo', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4e4a-73cb-ad88-08b70f20667e", "malotesagaid": "6da8471a-cf9e-8620-a4f2-fe28fe6cfdba", "correlationid": "step-undo", "malotesagaorigin": "1798879921556.0.2291f5037bd67927", "malotesagaversion": "1", "malotesagaoperation": "6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:do:1:authorize"}', '\x7b22726561736f6e223a227468652063617264206973206465636c696e6564227d', '2027-01-02 08:52:04.27628+00', false),
	('2019', 120, '01a2d599-5060-7bbd-89c3-4b3bd36617f6', 'booking.capture.done', 'booking.replies', 'ended', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-505f-7170-8d83-2ad745fa5dfb", "malotesagaid": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f", "correlationid": "ended", "malotesagaorigin": "1798879921255.0.44aaab6771ac1a81", "malotesagaversion": "1", "malotesagaoperation": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:capture"}', '\x7b2272656365697074223a2272656365697074206f6620636f646520666f7220323030227d', '2027-01-02 08:52:04.583355+00', false),
	('2377', 149, '3e9daafa-4b3b-4b94-9b25-4e40844ca050', 'hotel.saga-timer.v1', NULL, 'b839cc58-7748-8725-b75e-9ab9e25853e3', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "b839cc58-7748-8725-b75e-9ab9e25853e3", "correlationid": "cancelled", "malotesagaorigin": "1798879922208.0.dae40305f4489220", "malotesagaversion": "1"}', '\x7b2274696d657222203a2066616c73652c202263616e63656c22203a207b22726561736f6e22203a202274686520677565737420697320696c6c222c202264656e69656422203a206e756c6c7d7d', '2027-01-02 08:52:07.267083+00', false),
	('1663', 41, '01a2d599-46c5-7007-8169-1a7c72019d7a', 'booking.price.done', 'booking.replies', 'step-undo', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-46c4-76a7-bc3b-de3496286c5f", "malotesagaid": "6da8471a-cf9e-8620-a4f2-fe28fe6cfdba", "correlationid": "step-undo", "malotesagaorigin": "1798879921556.0.2291f5037bd67927", "malotesagaversion": "1", "malotesagaoperation": "6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.326176+00', false),
	('1818', 77, '01a2d599-4975-7688-821b-934233cd010f', 'booking.price.done', 'booking.replies', 'asleep', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4974-772a-978f-0bc0376e3f13", "malotesagaid": "3e9bbdec-172b-81d8-a404-47b68018930a", "correlationid": "asleep", "malotesagaorigin": "1798879922293.0.6d7ad55e3c314f60", "malotesagaversion": "1", "malotesagaoperation": "3e9bbdec-172b-81d8-a404-47b68018930a:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:03.360775+00', false),
	('1947', 104, '01a2d599-4d54-71aa-82e6-1a20854320b4', 'booking.authorize.done', 'booking.replies', 'after-pivot', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4d53-71dc-83d1-5afc88159f7c", "malotesagaid": "582b28c0-ab56-89af-b84e-3d7165a5ef9a", "correlationid": "after-pivot", "malotesagaorigin": "1798879921534.0.bad6277e0006a356", "malotesagaversion": "1", "malotesagaoperation": "582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.200463+00', false),
	('2048', 127, '01a2d599-50e1-7f32-86b0-9d1cf3869095', 'booking.authorize.done', 'booking.replies', 'deferred', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-50e0-7472-9506-04595f3c511b", "malotesagaid": "f0d55c0f-862a-83ea-9785-46186d3cb3a8", "correlationid": "deferred", "malotesagaorigin": "1798879922326.0.7beea12d4e1fbabc", "malotesagaversion": "1", "malotesagaoperation": "f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.746642+00', false),
	('2336', 143, '01a2d599-5a11-7708-8e65-8d75acc2955e', 'booking.price.done', 'booking.replies', 'in-flight', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-5a10-7323-b10b-946c911619f5", "malotesagaid": "234e15d5-01fe-8983-825c-b4ff693dc568", "correlationid": "in-flight", "malotesagaorigin": "1798879926458.0.43e60875685bf15b", "malotesagaversion": "1", "malotesagaoperation": "234e15d5-01fe-8983-825c-b4ff693dc568:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:06.879758+00', false),
	('1686', 46, 'b7e28f29-ac00-49cc-8896-08848bc69696', 'hotel.saga-timer.v1', NULL, '6641b0a6-52e1-861e-bae1-f7e1fe08fd37', NULL, NULL, '{"source": "hotel", "malotesaga": "tour", "malotesagaid": "6641b0a6-52e1-861e-bae1-f7e1fe08fd37", "correlationid": "group", "malotesagaorigin": "1798879922404.0.58b61b97866f875c", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:02.40475+00', false),
	('1771', 72, '01a2d599-48ed-718e-8932-436136f6e8cf', 'booking.reserve.done', 'booking.replies', 'after-pivot', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-48ec-765b-850b-223c3aaa7d83", "malotesagaid": "582b28c0-ab56-89af-b84e-3d7165a5ef9a", "correlationid": "after-pivot", "malotesagaorigin": "1798879921534.0.bad6277e0006a356", "malotesagaversion": "1", "malotesagaoperation": "582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f662061667465722d7069766f74227d', '2027-01-02 08:52:03.135245+00', false),
	('1946', 102, '01a2d599-4e4a-7f30-86f5-010f97046753', 'booking.reserve.done', 'booking.replies', 'deferred', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4e49-718d-83f1-d391e88d1cae", "malotesagaid": "f0d55c0f-862a-83ea-9785-46186d3cb3a8", "correlationid": "deferred", "malotesagaorigin": "1798879922326.0.7beea12d4e1fbabc", "malotesagaversion": "1", "malotesagaoperation": "f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f66206465666572726564227d', '2027-01-02 08:52:04.1637+00', false),
	('1978', 109, '01a2d599-4e95-71d2-8657-a45ce7e6c3a3', 'booking.authorize.done', 'booking.replies', 'effect-undo', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4e94-707d-bdd4-b4ac7b8823e3", "malotesagaid": "f9450c57-41fc-8a03-b6e3-9d8fb4831f0d", "correlationid": "effect-undo", "malotesagaorigin": "1798879921663.0.ae349b000536f033", "malotesagaversion": "1", "malotesagaoperation": "f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.34525+00', false),
	('2021', 122, '01a2d599-5056-7f5b-8b21-59985073d02a', 'booking.authorize.done', 'booking.replies', 'never-approved', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-5055-70c5-838c-2b96e64a949d", "malotesagaid": "70867181-1a92-8dee-9b47-949e681fd04b", "correlationid": "never-approved", "malotesagaorigin": "1798879922086.0.88bced8f8f4e0dfb", "malotesagaversion": "1", "malotesagaoperation": "70867181-1a92-8dee-9b47-949e681fd04b:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f722031303030227d', '2027-01-02 08:52:04.600444+00', false),
	('2286', 141, 'b4768a8c-82ce-4585-864c-1541df3b0a60', 'hotel.saga-timer.v1', NULL, '234e15d5-01fe-8983-825c-b4ff693dc568', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "234e15d5-01fe-8983-825c-b4ff693dc568", "correlationid": "in-flight", "malotesagaorigin": "1798879926458.0.43e60875685bf15b", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:06.458481+00', false),
	('1689', 47, '01a2d599-4777-7641-84a8-e37380fab8d4', 'booking.price.done', 'booking.replies', 'effect-undo', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4776-73e3-a473-744476b0ee9a", "malotesagaid": "f9450c57-41fc-8a03-b6e3-9d8fb4831f0d", "correlationid": "effect-undo", "malotesagaorigin": "1798879921663.0.ae349b000536f033", "malotesagaversion": "1", "malotesagaoperation": "f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.437742+00', false),
	('1835', 80, '01a2d599-49c3-7695-8458-25eaa8d98175', 'booking.reserve.done', 'booking.replies', 'step-undo', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-49c2-7193-8c05-8b7f3b67f319", "malotesagaid": "6da8471a-cf9e-8620-a4f2-fe28fe6cfdba", "correlationid": "step-undo", "malotesagaorigin": "1798879921556.0.2291f5037bd67927", "malotesagaversion": "1", "malotesagaoperation": "6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f6620737465702d756e646f227d', '2027-01-02 08:52:03.447816+00', false),
	('1892', 96, '01a2d599-4c67-7d31-87cf-ab16c68af339', 'booking.reserve.done', 'booking.replies', 'approved', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4c66-74d9-8c4b-2f0ab9a1227b", "malotesagaid": "1aa2cacd-ca44-8b91-a228-fe4507bdc7f4", "correlationid": "approved", "malotesagaorigin": "1798879922040.0.3c442f7fd95c0394", "malotesagaversion": "1", "malotesagaoperation": "1aa2cacd-ca44-8b91-a228-fe4507bdc7f4:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f6620617070726f766564227d', '2027-01-02 08:52:03.837718+00', false),
	('1941', 103, '01a2d599-4e37-7696-8273-9716976fe3ae', 'booking.reserve.done', 'booking.replies', 'replied', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4e36-7081-a4f6-8be4d3c7a760", "malotesagaid": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb", "correlationid": "replied", "malotesagaorigin": "1798879922367.0.e5376596c93bd7d9", "malotesagaversion": "1", "malotesagaoperation": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f66207265706c696564227d', '2027-01-02 08:52:04.174578+00', false),
	('2239', 138, 'cd0efa17-5dd9-4b7f-b598-a7878583d737', 'hotel.saga-timer.v1', NULL, 'ae75d759-562c-8610-9a54-e8d85993e135', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "ae75d759-562c-8610-9a54-e8d85993e135", "correlationid": "effect-cancelled", "malotesagaorigin": "1798879921482.0.078df1c8770a62b0", "malotesagaversion": "1"}', '\x7b2274696d657222203a2066616c73652c202263616e63656c22203a207b22726561736f6e22203a202274686520677565737420697320696c6c222c202264656e69656422203a206e756c6c7d7d', '2027-01-02 08:52:06.134272+00', false),
	('1691', 48, '01a2d599-4778-7f2b-87d6-b4d71f0a5dc8', 'booking.price.done', 'booking.replies', 'dead', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4777-73b7-be2d-98a92c71e720", "malotesagaid": "bcf4f029-d450-8b3e-a7e4-3c709c82091f", "correlationid": "dead", "malotesagaorigin": "1798879921723.0.5841a52094ab34a3", "malotesagaversion": "1", "malotesagaoperation": "bcf4f029-d450-8b3e-a7e4-3c709c82091f:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:02.441683+00', false),
	('1735', 62, '01a2d599-4894-7383-8fbe-c695cd689893', 'booking.price.done', 'booking.replies', 'approved', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4893-7628-b695-ac2f5d75428d", "malotesagaid": "1aa2cacd-ca44-8b91-a228-fe4507bdc7f4", "correlationid": "approved", "malotesagaorigin": "1798879922040.0.3c442f7fd95c0394", "malotesagaversion": "1", "malotesagaoperation": "1aa2cacd-ca44-8b91-a228-fe4507bdc7f4:do:1:price"}', '\x7b22616d6f756e74223a313030307d', '2027-01-02 08:52:02.699404+00', false),
	('1836', 81, '01a2d599-49c2-70fd-826b-8f993267a512', 'booking.reserve.done', 'booking.replies', 'pivot', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-49c1-7427-81c8-4a0ae1b1ec08", "malotesagaid": "faf29abb-89e4-8644-8232-d182382021a7", "correlationid": "pivot", "malotesagaorigin": "1798879921505.0.8b4210b43a3646a7", "malotesagaversion": "1", "malotesagaoperation": "faf29abb-89e4-8644-8232-d182382021a7:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f66207069766f74227d', '2027-01-02 08:52:03.465008+00', false),
	('2045', 128, '01a2d599-50e2-7e9f-8eba-06528bafec86', 'booking.authorize.done', 'booking.replies', 'replied', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-50e1-7475-81f8-02868025106e", "malotesagaid": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb", "correlationid": "replied", "malotesagaorigin": "1798879922367.0.e5376596c93bd7d9", "malotesagaversion": "1", "malotesagaoperation": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.74892+00', false),
	('1706', 53, '01a2d599-4826-7cdb-8442-d7dcb110e30d', 'booking.price.done', 'booking.replies', 'unapproved', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4825-735e-b4e4-0607416162d3", "malotesagaid": "228a8113-9ec7-8938-9d68-147be98543fb", "correlationid": "unapproved", "malotesagaorigin": "1798879921829.0.0516c4e3459f4aac", "malotesagaversion": "1", "malotesagaoperation": "228a8113-9ec7-8938-9d68-147be98543fb:do:1:price"}', '\x7b22616d6f756e74223a313030307d', '2027-01-02 08:52:02.543138+00', false),
	('1820', 78, '01a2d599-4975-712c-8a3d-b9576b9d55d3', 'booking.price.done', 'booking.replies', 'deferred', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4974-772a-978f-0bc1b4609369", "malotesagaid": "f0d55c0f-862a-83ea-9785-46186d3cb3a8", "correlationid": "deferred", "malotesagaorigin": "1798879922326.0.7beea12d4e1fbabc", "malotesagaversion": "1", "malotesagaoperation": "f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:03.362048+00', false),
	('1883', 87, '01a2d599-4b79-7b96-803c-b15a65eead5b', 'booking.reserve.done', 'booking.replies', 'unapproved', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4b78-7031-b821-2e7d129fde7a", "malotesagaid": "228a8113-9ec7-8938-9d68-147be98543fb", "correlationid": "unapproved", "malotesagaorigin": "1798879921829.0.0516c4e3459f4aac", "malotesagaversion": "1", "malotesagaoperation": "228a8113-9ec7-8938-9d68-147be98543fb:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f6620756e617070726f766564227d', '2027-01-02 08:52:03.775264+00', false),
	('1927', 100, '01a2d599-4c56-73c0-833a-493d17262088', 'booking.authorize.done', 'booking.replies', 'ended', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4c55-734e-961c-8bbdc0e1aa69", "malotesagaid": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f", "correlationid": "ended", "malotesagaorigin": "1798879921255.0.44aaab6771ac1a81", "malotesagaversion": "1", "malotesagaoperation": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.083515+00', false),
	('1992', 113, '01a2d599-4f42-7948-8a8b-f562ef563fef', 'booking.authorize.done', 'booking.replies', 'unapproved', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4f41-703f-8388-4092fd1c2879", "malotesagaid": "228a8113-9ec7-8938-9d68-147be98543fb", "correlationid": "unapproved", "malotesagaorigin": "1798879921829.0.0516c4e3459f4aac", "malotesagaversion": "1", "malotesagaoperation": "228a8113-9ec7-8938-9d68-147be98543fb:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f722031303030227d', '2027-01-02 08:52:04.398734+00', false),
	('2033', 125, '01a2d599-50e2-7ec7-8e94-ea8fc9d46dc4', 'booking.capture.done', 'booking.replies', 'after-pivot', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-50e1-7475-81f8-028799ba7c1a", "malotesagaid": "582b28c0-ab56-89af-b84e-3d7165a5ef9a", "correlationid": "after-pivot", "malotesagaorigin": "1798879921534.0.bad6277e0006a356", "malotesagaversion": "1", "malotesagaoperation": "582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:capture"}', '\x7b2272656365697074223a2272656365697074206f6620636f646520666f7220323030227d', '2027-01-02 08:52:04.679941+00', false),
	('2079', 134, '01a2d599-5215-7f94-8e3e-bea0693b87a3', 'booking.confirm.done', 'booking.replies', 'ended', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-5214-75ca-8daa-4f8099973125", "malotesagaid": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f", "correlationid": "ended", "malotesagaorigin": "1798879921255.0.44aaab6771ac1a81", "malotesagaversion": "1", "malotesagaoperation": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:confirm"}', '\x7b7d', '2027-01-02 08:52:04.944086+00', false),
	('1718', 59, '01a2d599-49c1-7427-81c8-4a0ae1b1ec08', 'booking.reserve', 'booking.reserve', 'pivot', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.625941Z","datacontenttype":"application/json","correlationid":"pivot","causationid":"01a2d599-465b-7073-8e57-e2b6de6422a7","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"faf29abb-89e4-8644-8232-d182382021a7","malotesagaoperation":"faf29abb-89e4-8644-8232-d182382021a7:do:1:reserve","malotesagaorigin":"1798879921505.0.8b4210b43a3646a7","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a227069766f74222c226e6967687473223a327d', '2027-01-02 08:52:02.648887+00', false),
	('1718', 60, '01a2d599-49c2-7193-8c05-8b7f3b67f319', 'booking.reserve', 'booking.reserve', 'step-undo', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.626352Z","datacontenttype":"application/json","correlationid":"step-undo","causationid":"01a2d599-46c5-7007-8169-1a7c72019d7a","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"6da8471a-cf9e-8620-a4f2-fe28fe6cfdba","malotesagaoperation":"6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:do:1:reserve","malotesagaorigin":"1798879921556.0.2291f5037bd67927","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22737465702d756e646f222c226e6967687473223a327d', '2027-01-02 08:52:02.64895+00', false),
	('1725', 63, '01a2d599-49f9-7709-bbb7-d469d5bac413', 'tour.seat', 'tour.seat', 'group', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.681863Z","datacontenttype":"application/json","correlationid":"group","causationid":"b7e28f29-ac00-49cc-8896-08848bc69696","malotesaga":"tour","malotesagaversion":"1","malotesagaid":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37","malotesagaoperation":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37:do:1:seat#ana","malotesagaorigin":"1798879922404.0.58b61b97866f875c","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2267726f7570222c226775657374223a22616e61227d', '2027-01-02 08:52:02.713328+00', false),
	('1725', 64, '01a2d599-49f9-7709-bbb7-d46a7a02f911', 'tour.seat', 'tour.seat', 'group', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.681885Z","datacontenttype":"application/json","correlationid":"group","causationid":"b7e28f29-ac00-49cc-8896-08848bc69696","malotesaga":"tour","malotesagaversion":"1","malotesagaid":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37","malotesagaoperation":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37:do:1:seat#bia","malotesagaorigin":"1798879922404.0.58b61b97866f875c","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2267726f7570222c226775657374223a22626961227d', '2027-01-02 08:52:02.715417+00', false),
	('1725', 65, '01a2d599-49f9-7709-bbb7-d46b302cee53', 'tour.seat', 'tour.seat', 'group', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.681901Z","datacontenttype":"application/json","correlationid":"group","causationid":"b7e28f29-ac00-49cc-8896-08848bc69696","malotesaga":"tour","malotesagaversion":"1","malotesagaid":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37","malotesagaoperation":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37:do:1:seat#caio","malotesagaorigin":"1798879922404.0.58b61b97866f875c","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2267726f7570222c226775657374223a226361696f227d', '2027-01-02 08:52:02.715432+00', false),
	('1725', 66, '01a2d599-49f9-7709-bbb7-d46cb6a045c6', 'tour.insure', 'tour.insure', 'group', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.681917Z","datacontenttype":"application/json","correlationid":"group","causationid":"b7e28f29-ac00-49cc-8896-08848bc69696","malotesaga":"tour","malotesagaversion":"1","malotesagaid":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37","malotesagaoperation":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37:do:1:insure","malotesagaorigin":"1798879922404.0.58b61b97866f875c","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2267726f7570227d', '2027-01-02 08:52:02.715445+00', false),
	('1741', 68, '01a2d599-4a67-7626-8a16-677721fe28a4', 'booking.reserve', 'booking.reserve', 'dead', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.791510Z","datacontenttype":"application/json","correlationid":"dead","causationid":"01a2d599-4778-7f2b-87d6-b4d71f0a5dc8","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"bcf4f029-d450-8b3e-a7e4-3c709c82091f","malotesagaoperation":"bcf4f029-d450-8b3e-a7e4-3c709c82091f:do:1:reserve","malotesagaorigin":"1798879921723.0.5841a52094ab34a3","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2264656164222c226e6967687473223a327d', '2027-01-02 08:52:02.851998+00', false),
	('1741', 69, '01a2d599-4a68-736a-86db-e76e1c230692', 'booking.reserve', 'booking.reserve', 'effect-undo', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:02.792058Z","datacontenttype":"application/json","correlationid":"effect-undo","causationid":"01a2d599-4777-7641-84a8-e37380fab8d4","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d","malotesagaoperation":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:reserve","malotesagaorigin":"1798879921663.0.ae349b000536f033","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226566666563742d756e646f222c226e6967687473223a327d', '2027-01-02 08:52:02.852163+00', false),
	('1731', 61, '01a2d599-4779-758b-8a24-a44947e48d83', 'booking.reserve.done', 'booking.replies', 'ended', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4778-7770-b0be-f0f9027c2f3c", "malotesagaid": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f", "correlationid": "ended", "malotesagaorigin": "1798879921255.0.44aaab6771ac1a81", "malotesagaversion": "1", "malotesagaoperation": "c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f6620656e646564227d', '2027-01-02 08:52:02.697008+00', false);
INSERT INTO malote.outbox_rest VALUES
	('1829', 79, '01a2d599-49c2-744a-804f-888e3eaf0091', 'booking.reserve.done', 'booking.replies', 'effect', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-49c1-7427-81c8-4a08c5f52e76", "malotesagaid": "62129ffb-3a1c-8da5-bdd9-ce8d8a683a11", "correlationid": "effect", "malotesagaorigin": "1798879921449.0.b097a6d55c3e2aca", "malotesagaversion": "1", "malotesagaoperation": "62129ffb-3a1c-8da5-bdd9-ce8d8a683a11:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f6620656666656374227d', '2027-01-02 08:52:03.392466+00', false),
	('1881', 88, '01a2d599-49fa-7f45-839b-0a092e2cce58', 'tour.seat.done', 'tour.replies', 'group', NULL, NULL, '{"source": "hotel", "malotesaga": "tour", "causationid": "01a2d599-49f9-7709-bbb7-d469d5bac413", "malotesagaid": "6641b0a6-52e1-861e-bae1-f7e1fe08fd37", "correlationid": "group", "malotesagaorigin": "1798879922404.0.58b61b97866f875c", "malotesagaversion": "1", "malotesagaoperation": "6641b0a6-52e1-861e-bae1-f7e1fe08fd37:do:1:seat#ana"}', '\x7b2273656174223a2273656174206f6620616e61227d', '2027-01-02 08:52:03.783961+00', false),
	('1973', 108, '01a2d599-4e4b-7a66-8943-01da6c0e5898', 'booking.authorize.done', 'booking.replies', 'pivot', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4e4a-73cb-ad88-08b838535ae4", "malotesagaid": "faf29abb-89e4-8644-8232-d182382021a7", "correlationid": "pivot", "malotesagaorigin": "1798879921505.0.8b4210b43a3646a7", "malotesagaversion": "1", "malotesagaoperation": "faf29abb-89e4-8644-8232-d182382021a7:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.325229+00', false),
	('2020', 121, '01a2d599-5056-7545-8083-6aaa1dca0175', 'booking.authorize.done', 'booking.replies', 'cancelled', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-5055-70c5-838c-2b9537555061", "malotesagaid": "b839cc58-7748-8725-b75e-9ab9e25853e3", "correlationid": "cancelled", "malotesagaorigin": "1798879922208.0.dae40305f4489220", "malotesagaversion": "1", "malotesagaoperation": "b839cc58-7748-8725-b75e-9ab9e25853e3:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f722031303030227d', '2027-01-02 08:52:04.599396+00', false),
	('2059', 131, '01a2d599-5157-7792-883d-846d645ed4a8', 'booking.capture.refused', 'booking.replies', 'effect-undo', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-5156-70cb-aa83-abff0c74f570", "malotesagaid": "f9450c57-41fc-8a03-b6e3-9d8fb4831f0d", "correlationid": "effect-undo", "malotesagaorigin": "1798879921663.0.ae349b000536f033", "malotesagaversion": "1", "malotesagaoperation": "f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:capture"}', '\x7b22726561736f6e223a227468652063617264206973206465636c696e6564227d', '2027-01-02 08:52:04.819222+00', false),
	('1738', 67, '01a2d599-48a0-7305-843e-98c318d58761', 'booking.price.done', 'booking.replies', 'never-approved', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-489f-709a-a0c6-c59783535837", "malotesagaid": "70867181-1a92-8dee-9b47-949e681fd04b", "correlationid": "never-approved", "malotesagaorigin": "1798879922086.0.88bced8f8f4e0dfb", "malotesagaversion": "1", "malotesagaoperation": "70867181-1a92-8dee-9b47-949e681fd04b:do:1:price"}', '\x7b22616d6f756e74223a313030307d', '2027-01-02 08:52:02.765556+00', false),
	('1761', 73, '01a2d599-4b78-7031-b821-2e7d129fde7a', 'booking.reserve', 'booking.reserve', 'unapproved', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.064141Z","datacontenttype":"application/json","correlationid":"unapproved","causationid":"01a2d599-4826-7cdb-8442-d7dcb110e30d","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"228a8113-9ec7-8938-9d68-147be98543fb","malotesagaoperation":"228a8113-9ec7-8938-9d68-147be98543fb:do:1:reserve","malotesagaorigin":"1798879921829.0.0516c4e3459f4aac","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22756e617070726f766564222c226e6967687473223a31307d', '2027-01-02 08:52:03.214734+00', false),
	('1815', 74, '01a2d599-4974-782a-8a8e-887ba6d697a8', 'booking.price.done', 'booking.replies', 'replied', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4973-721b-a114-3fac55c335de", "malotesagaid": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb", "correlationid": "replied", "malotesagaorigin": "1798879922367.0.e5376596c93bd7d9", "malotesagaversion": "1", "malotesagaoperation": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:price"}', '\x7b22616d6f756e74223a3230307d', '2027-01-02 08:52:03.317126+00', false),
	('1816', 75, '01a2d599-4c55-734e-961c-8bbdc0e1aa69', 'booking.authorize', 'booking.authorize', 'ended', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.285749Z","datacontenttype":"application/json","correlationid":"ended","causationid":"01a2d599-4779-758b-8a24-a44947e48d83","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f","malotesagaoperation":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:authorize","malotesagaorigin":"1798879921255.0.44aaab6771ac1a81","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22656e646564227d', '2027-01-02 08:52:03.332892+00', false),
	('1816', 76, '01a2d599-4c66-74d9-8c4b-2f0ab9a1227b', 'booking.reserve', 'booking.reserve', 'approved', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.302996Z","datacontenttype":"application/json","correlationid":"approved","causationid":"01a2d599-4894-7383-8fbe-c695cd689893","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"1aa2cacd-ca44-8b91-a228-fe4507bdc7f4","malotesagaoperation":"1aa2cacd-ca44-8b91-a228-fe4507bdc7f4:do:1:reserve","malotesagaorigin":"1798879922040.0.3c442f7fd95c0394","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22617070726f766564222c226e6967687473223a31307d', '2027-01-02 08:52:03.333079+00', false),
	('1848', 83, '01a2d599-4d53-71dc-83d1-5afc88159f7c', 'booking.authorize', 'booking.authorize', 'after-pivot', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.540011Z","datacontenttype":"application/json","correlationid":"after-pivot","causationid":"01a2d599-48ed-718e-8932-436136f6e8cf","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"582b28c0-ab56-89af-b84e-3d7165a5ef9a","malotesagaoperation":"582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:authorize","malotesagaorigin":"1798879921534.0.bad6277e0006a356","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a2261667465722d7069766f74227d', '2027-01-02 08:52:03.62378+00', false),
	('1848', 84, '01a2d599-4d54-71e5-a7fc-529e531285d8', 'booking.reserve', 'booking.reserve', 'never-approved', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.540517Z","datacontenttype":"application/json","correlationid":"never-approved","causationid":"01a2d599-48a0-7305-843e-98c318d58761","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"70867181-1a92-8dee-9b47-949e681fd04b","malotesagaoperation":"70867181-1a92-8dee-9b47-949e681fd04b:do:1:reserve","malotesagaorigin":"1798879922086.0.88bced8f8f4e0dfb","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226e657665722d617070726f766564222c226e6967687473223a31307d', '2027-01-02 08:52:03.624177+00', false),
	('1848', 85, '01a2d599-4d54-71e5-a7fc-529fb017c88e', 'booking.authorize', 'booking.authorize', 'effect-cancelled', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.540923Z","datacontenttype":"application/json","correlationid":"effect-cancelled","causationid":"01a2d599-48ec-7ace-870c-e4700d5dabea","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"ae75d759-562c-8610-9a54-e8d85993e135","malotesagaoperation":"ae75d759-562c-8610-9a54-e8d85993e135:do:1:authorize","malotesagaorigin":"1798879921482.0.078df1c8770a62b0","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a226566666563742d63616e63656c6c6564227d', '2027-01-02 08:52:03.624189+00', false),
	('1848', 86, '01a2d599-4d55-70e0-a5fb-55b585127278', 'booking.reserve', 'booking.reserve', 'cancelled', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.541334Z","datacontenttype":"application/json","correlationid":"cancelled","causationid":"01a2d599-4929-74c0-87de-0028679f210f","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"b839cc58-7748-8725-b75e-9ab9e25853e3","malotesagaoperation":"b839cc58-7748-8725-b75e-9ab9e25853e3:do:1:reserve","malotesagaorigin":"1798879922208.0.dae40305f4489220","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2263616e63656c6c6564222c226e6967687473223a31307d', '2027-01-02 08:52:03.624196+00', false),
	('1855', 89, '01a2d599-4dbc-71ab-a316-880a9b8c584c', 'malote.saga.given-up.v1', 'hotel.saga-timer.v1', 'dead', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.644543Z","datacontenttype":"application/json","correlationid":"dead","causationid":"01a2d599-4a67-7626-8a16-677721fe28a4","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"bcf4f029-d450-8b3e-a7e4-3c709c82091f","malotesagaoperation":"bcf4f029-d450-8b3e-a7e4-3c709c82091f:do:1:reserve","malotesagaorigin":"1798879921723.0.5841a52094ab34a3"}', '\x7b22726561736f6e223a2274686520636f6d6d616e6420626563616d6520612064656164206c6574746572202866696e616c293a20496e76616c6964227d', '2027-01-02 08:52:03.785863+00', false),
	('1999', 114, '01a2d599-4fd9-7df8-89b3-ec34be25eb39', 'booking.authorize.done', 'booking.replies', 'approved', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "causationid": "01a2d599-4fd8-7581-b4a9-eeff38cc77e8", "malotesagaid": "1aa2cacd-ca44-8b91-a228-fe4507bdc7f4", "correlationid": "approved", "malotesagaorigin": "1798879922040.0.3c442f7fd95c0394", "malotesagaversion": "1", "malotesagaoperation": "1aa2cacd-ca44-8b91-a228-fe4507bdc7f4:do:1:authorize"}', '\x7b22636f6465223a22636f646520666f722031303030227d', '2027-01-02 08:52:04.45753+00', false),
	('2010', 123, '01a2d599-5155-7375-a3ce-35682163ad53', 'booking.capture', 'booking.capture', 'pivot', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.565918Z","datacontenttype":"application/json","correlationid":"pivot","causationid":"01a2d599-4e4b-7a66-8943-01da6c0e5898","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"faf29abb-89e4-8644-8232-d182382021a7","malotesagaoperation":"faf29abb-89e4-8644-8232-d182382021a7:do:1:capture","malotesagaorigin":"1798879921505.0.8b4210b43a3646a7","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a227069766f74222c22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.652094+00', false),
	('2010', 124, '01a2d599-5156-70cb-aa83-abff0c74f570', 'booking.capture', 'booking.capture', 'effect-undo', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.566448Z","datacontenttype":"application/json","correlationid":"effect-undo","causationid":"01a2d599-4e95-71d2-8657-a45ce7e6c3a3","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d","malotesagaoperation":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:capture","malotesagaorigin":"1798879921663.0.ae349b000536f033","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226566666563742d756e646f222c22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.652481+00', false),
	('2233', 137, '70256152-5c2b-4682-944f-551b13f36134', 'hotel.saga-timer.v1', NULL, 'fe7c747a-4fa0-88c7-9eeb-9391a44d119e', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "fe7c747a-4fa0-88c7-9eeb-9391a44d119e", "correlationid": "approved-early", "malotesagaorigin": "1798879921345.0.0f4a131946cc3953", "malotesagaversion": "1"}', '\x7b2274696d657222203a20227369676e616c20626f6f6b696e672e617070726f7665642e7631222c20227369676e616c22203a207b227479706522203a2022626f6f6b696e672e617070726f7665642e7631222c20227061796c6f616422203a207b22626f6f6b696e67223a22617070726f7665642d6561726c79222c226279223a22616e61227d7d7d', '2027-01-02 08:52:06.112056+00', false),
	('1878', 90, '01a2d599-4e36-7081-a4f6-8be4d3c7a760', 'booking.reserve', 'booking.reserve', 'replied', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.766389Z","datacontenttype":"application/json","correlationid":"replied","causationid":"01a2d599-4974-782a-8a8e-887ba6d697a8","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"585840be-6e0d-8d4c-a0f4-fa5acb6efacb","malotesagaoperation":"585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:reserve","malotesagaorigin":"1798879922367.0.e5376596c93bd7d9","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a227265706c696564222c226e6967687473223a327d', '2027-01-02 08:52:03.832692+00', false),
	('1878', 91, '01a2d599-4e48-77a9-a6ea-feb773722d98', 'booking.reserve', 'booking.reserve', 'asleep', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.784450Z","datacontenttype":"application/json","correlationid":"asleep","causationid":"01a2d599-4975-7688-821b-934233cd010f","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"3e9bbdec-172b-81d8-a404-47b68018930a","malotesagaoperation":"3e9bbdec-172b-81d8-a404-47b68018930a:do:1:reserve","malotesagaorigin":"1798879922293.0.6d7ad55e3c314f60","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2261736c656570222c226e6967687473223a327d', '2027-01-02 08:52:03.832892+00', false),
	('1878', 92, '01a2d599-4e49-718d-83f1-d391e88d1cae', 'booking.reserve', 'booking.reserve', 'deferred', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.785166Z","datacontenttype":"application/json","correlationid":"deferred","causationid":"01a2d599-4975-712c-8a3d-b9576b9d55d3","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f0d55c0f-862a-83ea-9785-46186d3cb3a8","malotesagaoperation":"f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:reserve","malotesagaorigin":"1798879922326.0.7beea12d4e1fbabc","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226465666572726564222c226e6967687473223a327d', '2027-01-02 08:52:03.832902+00', false),
	('1878', 93, '01a2d599-4e49-718d-83f1-d3921255ea67', 'booking.authorize', 'booking.authorize', 'effect', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.785613Z","datacontenttype":"application/json","correlationid":"effect","causationid":"01a2d599-49c2-744a-804f-888e3eaf0091","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"62129ffb-3a1c-8da5-bdd9-ce8d8a683a11","malotesagaoperation":"62129ffb-3a1c-8da5-bdd9-ce8d8a683a11:do:1:authorize","malotesagaorigin":"1798879921449.0.b097a6d55c3e2aca","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22656666656374227d', '2027-01-02 08:52:03.832908+00', false),
	('1878', 94, '01a2d599-4e4a-73cb-ad88-08b70f20667e', 'booking.authorize', 'booking.authorize', 'step-undo', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.786030Z","datacontenttype":"application/json","correlationid":"step-undo","causationid":"01a2d599-49c3-7695-8458-25eaa8d98175","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"6da8471a-cf9e-8620-a4f2-fe28fe6cfdba","malotesagaoperation":"6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:do:1:authorize","malotesagaorigin":"1798879921556.0.2291f5037bd67927","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22737465702d756e646f227d', '2027-01-02 08:52:03.83293+00', false),
	('1878', 95, '01a2d599-4e4a-73cb-ad88-08b838535ae4', 'booking.authorize', 'booking.authorize', 'pivot', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.786424Z","datacontenttype":"application/json","correlationid":"pivot","causationid":"01a2d599-49c2-70fd-826b-8f993267a512","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"faf29abb-89e4-8644-8232-d182382021a7","malotesagaoperation":"faf29abb-89e4-8644-8232-d182382021a7:do:1:authorize","malotesagaorigin":"1798879921505.0.8b4210b43a3646a7","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a227069766f74227d', '2027-01-02 08:52:03.832935+00', false),
	('1895', 98, '01a2d599-4e94-707d-bdd4-b4ac7b8823e3', 'booking.authorize', 'booking.authorize', 'effect-undo', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:03.860115Z","datacontenttype":"application/json","correlationid":"effect-undo","causationid":"01a2d599-4a69-7bd2-8cb5-73c948aaff53","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d","malotesagaoperation":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:authorize","malotesagaorigin":"1798879921663.0.ae349b000536f033","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a226566666563742d756e646f227d', '2027-01-02 08:52:03.914358+00', false),
	('1919', 101, '01a2d599-4f41-703f-8388-4092fd1c2879', 'booking.authorize', 'booking.authorize', 'unapproved', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.033963Z","datacontenttype":"application/json","correlationid":"unapproved","causationid":"01a2d599-4b79-7b96-803c-b15a65eead5b","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"228a8113-9ec7-8938-9d68-147be98543fb","malotesagaoperation":"228a8113-9ec7-8938-9d68-147be98543fb:do:1:authorize","malotesagaorigin":"1798879921829.0.0516c4e3459f4aac","malotesagafirst":"true"}', '\x7b22616d6f756e74223a313030302c22626f6f6b696e67223a22756e617070726f766564227d', '2027-01-02 08:52:04.110264+00', false),
	('1942', 106, '01a2d599-4fd8-7581-b4a9-eeff38cc77e8', 'booking.authorize', 'booking.authorize', 'approved', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.184841Z","datacontenttype":"application/json","correlationid":"approved","causationid":"01a2d599-4c67-7d31-87cf-ab16c68af339","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"1aa2cacd-ca44-8b91-a228-fe4507bdc7f4","malotesagaoperation":"1aa2cacd-ca44-8b91-a228-fe4507bdc7f4:do:1:authorize","malotesagaorigin":"1798879922040.0.3c442f7fd95c0394","malotesagafirst":"true"}', '\x7b22616d6f756e74223a313030302c22626f6f6b696e67223a22617070726f766564227d', '2027-01-02 08:52:04.266446+00', false),
	('1972', 110, '01a2d599-5055-70c5-838c-2b9537555061', 'booking.authorize', 'booking.authorize', 'cancelled', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.309348Z","datacontenttype":"application/json","correlationid":"cancelled","causationid":"01a2d599-4d56-7576-8150-6c697558f495","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"b839cc58-7748-8725-b75e-9ab9e25853e3","malotesagaoperation":"b839cc58-7748-8725-b75e-9ab9e25853e3:do:1:authorize","malotesagaorigin":"1798879922208.0.dae40305f4489220","malotesagafirst":"true"}', '\x7b22616d6f756e74223a313030302c22626f6f6b696e67223a2263616e63656c6c6564227d', '2027-01-02 08:52:04.387962+00', false),
	('1972', 111, '01a2d599-5055-70c5-838c-2b96e64a949d', 'booking.authorize', 'booking.authorize', 'never-approved', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.309792Z","datacontenttype":"application/json","correlationid":"never-approved","causationid":"01a2d599-4d55-7381-83b6-ba578c2bf35c","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"70867181-1a92-8dee-9b47-949e681fd04b","malotesagaoperation":"70867181-1a92-8dee-9b47-949e681fd04b:do:1:authorize","malotesagaorigin":"1798879922086.0.88bced8f8f4e0dfb","malotesagafirst":"true"}', '\x7b22616d6f756e74223a313030302c22626f6f6b696e67223a226e657665722d617070726f766564227d', '2027-01-02 08:52:04.388116+00', false),
	('1972', 112, '01a2d599-505f-7170-8d83-2ad745fa5dfb', 'booking.capture', 'booking.capture', 'ended', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.319168Z","datacontenttype":"application/json","correlationid":"ended","causationid":"01a2d599-4c56-73c0-833a-493d17262088","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f","malotesagaoperation":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:capture","malotesagaorigin":"1798879921255.0.44aaab6771ac1a81","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22656e646564222c22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.388125+00', false),
	('1995', 115, '01a2d599-50e0-7472-9506-04595f3c511b', 'booking.authorize', 'booking.authorize', 'deferred', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.448675Z","datacontenttype":"application/json","correlationid":"deferred","causationid":"01a2d599-4e4a-7f30-86f5-010f97046753","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f0d55c0f-862a-83ea-9785-46186d3cb3a8","malotesagaoperation":"f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:authorize","malotesagaorigin":"1798879922326.0.7beea12d4e1fbabc","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a226465666572726564227d', '2027-01-02 08:52:04.484339+00', false),
	('1995', 116, '01a2d599-50e1-7475-81f8-02868025106e', 'booking.authorize', 'booking.authorize', 'replied', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.449165Z","datacontenttype":"application/json","correlationid":"replied","causationid":"01a2d599-4e37-7696-8273-9716976fe3ae","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"585840be-6e0d-8d4c-a0f4-fa5acb6efacb","malotesagaoperation":"585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:authorize","malotesagaorigin":"1798879922367.0.e5376596c93bd7d9","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a227265706c696564227d', '2027-01-02 08:52:04.484495+00', false),
	('1995', 117, '01a2d599-50e1-7475-81f8-028799ba7c1a', 'booking.capture', 'booking.capture', 'after-pivot', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.449623Z","datacontenttype":"application/json","correlationid":"after-pivot","causationid":"01a2d599-4d54-71aa-82e6-1a20854320b4","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"582b28c0-ab56-89af-b84e-3d7165a5ef9a","malotesagaoperation":"582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:capture","malotesagaorigin":"1798879921534.0.bad6277e0006a356","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2261667465722d7069766f74222c22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.484574+00', false),
	('1995', 118, '01a2d599-50e2-74af-b0e3-cb17f751672e', 'booking.reserve.undo', 'booking.reserve', 'step-undo', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.450066Z","datacontenttype":"application/json","correlationid":"step-undo","causationid":"01a2d599-4e4b-7c6f-8c51-4d705a5c8538","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"6da8471a-cf9e-8620-a4f2-fe28fe6cfdba","malotesagaoperation":"6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:undo:1:reserve","malotesagaundoes":"6da8471a-cf9e-8620-a4f2-fe28fe6cfdba:do:1:reserve","malotesagaorigin":"1798879921556.0.2291f5037bd67927"}', '\x7b22626f6f6b696e67223a22737465702d756e646f227d', '2027-01-02 08:52:04.484582+00', false),
	('1995', 119, '01a2d599-50e2-74af-b0e3-cb18c2e24b46', 'booking.authorize', 'booking.authorize', 'asleep', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.450458Z","datacontenttype":"application/json","correlationid":"asleep","causationid":"01a2d599-4e49-7969-8450-800f70e762ad","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"3e9bbdec-172b-81d8-a404-47b68018930a","malotesagaoperation":"3e9bbdec-172b-81d8-a404-47b68018930a:do:1:authorize","malotesagaorigin":"1798879922293.0.6d7ad55e3c314f60","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a2261736c656570227d', '2027-01-02 08:52:04.484588+00', false),
	('2049', 129, '01a2d599-5214-75ca-8daa-4f8099973125', 'booking.confirm', 'booking.confirm', 'ended', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.756169Z","datacontenttype":"application/json","correlationid":"ended","causationid":"01a2d599-5060-7bbd-89c3-4b3bd36617f6","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f","malotesagaoperation":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f:do:1:confirm","malotesagaorigin":"1798879921255.0.44aaab6771ac1a81","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22656e646564222c2272656365697074223a2272656365697074206f6620636f646520666f7220323030222c22726f6f6d223a22726f6f6d206f6620656e646564227d', '2027-01-02 08:52:04.785657+00', false),
	('2049', 130, '01a2d599-5215-73e7-8796-1d43cd78836d', 'booking.confirm', 'booking.confirm', 'after-pivot', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.757471Z","datacontenttype":"application/json","correlationid":"after-pivot","causationid":"01a2d599-50e2-7ec7-8e94-ea8fc9d46dc4","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"582b28c0-ab56-89af-b84e-3d7165a5ef9a","malotesagaoperation":"582b28c0-ab56-89af-b84e-3d7165a5ef9a:do:1:confirm","malotesagaorigin":"1798879921534.0.bad6277e0006a356","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2261667465722d7069766f74222c2272656365697074223a2272656365697074206f6620636f646520666f7220323030222c22726f6f6d223a22726f6f6d206f662061667465722d7069766f74227d', '2027-01-02 08:52:04.785891+00', false),
	('2069', 132, '01a2d599-528d-7746-9758-00566333fc7f', 'booking.capture', 'booking.capture', 'deferred', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.877488Z","datacontenttype":"application/json","correlationid":"deferred","causationid":"01a2d599-50e1-7f32-86b0-9d1cf3869095","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f0d55c0f-862a-83ea-9785-46186d3cb3a8","malotesagaoperation":"f0d55c0f-862a-83ea-9785-46186d3cb3a8:do:1:capture","malotesagaorigin":"1798879922326.0.7beea12d4e1fbabc","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a226465666572726564222c22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.9151+00', false),
	('2069', 133, '01a2d599-528e-7733-8d6c-50594417ab77', 'booking.capture', 'booking.capture', 'replied', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.878021Z","datacontenttype":"application/json","correlationid":"replied","causationid":"01a2d599-50e2-7e9f-8eba-06528bafec86","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"585840be-6e0d-8d4c-a0f4-fa5acb6efacb","malotesagaoperation":"585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:capture","malotesagaorigin":"1798879922367.0.e5376596c93bd7d9","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a227265706c696564222c22636f6465223a22636f646520666f7220323030227d', '2027-01-02 08:52:04.915245+00', false),
	('2080', 135, '01a2d599-52d3-75db-8fd8-763edc3852d5', 'booking.authorize.undo', 'booking.authorize', 'effect-undo', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:04.947595Z","datacontenttype":"application/json","correlationid":"effect-undo","causationid":"01a2d599-5157-7792-883d-846d645ed4a8","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d","malotesagaoperation":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:undo:1:authorize","malotesagaundoes":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d:do:1:authorize","malotesagaorigin":"1798879921663.0.ae349b000536f033"}', '\x7b22626f6f6b696e67223a226566666563742d756e646f227d', '2027-01-02 08:52:04.96258+00', false),
	('2094', 136, '58f8e2a6-dd1b-5931-b9c5-9018afb2a4b7', 'booking.confirmed.v1', 'booking.confirmed.v1', 'ended', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:05.063546Z","datacontenttype":"application/json","correlationid":"ended","causationid":"01a2d599-5215-7f94-8e3e-bea0693b87a3","malotesagaid":"c981d70f-d5f2-83bd-9b5d-e9f0bb14122f","malotesagaorigin":"1798879921255.0.44aaab6771ac1a81"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22656e646564222c226279223a6e756c6c2c2272656365697074223a2272656365697074206f6620636f646520666f7220323030222c22726f6f6d223a22726f6f6d206f6620656e646564227d', '2027-01-02 08:52:05.097321+00', false),
	('2264', 140, '00a1f58e-6588-5517-847c-7081cba7ddb4', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 'b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95', NULL, NULL, '{"source":"hotel","datacontenttype":"application/json","correlationid":"overdue","causationid":"01a2d599-4584-7ad7-8c97-0b807aa79f0b","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95","malotesagaorigin":"1798879921404.0.8f9efefc54e20ffe"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a72657365727665227d', '2027-01-02 08:52:06.292471+00', false),
	('2245', 139, '01a2d599-57a3-732b-acfa-126fd8ce0e46', 'booking.authorize.undo', 'booking.authorize', 'effect-cancelled', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:06.179462Z","datacontenttype":"application/json","correlationid":"effect-cancelled","causationid":"cd0efa17-5dd9-4b7f-b598-a7878583d737","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"ae75d759-562c-8610-9a54-e8d85993e135","malotesagaoperation":"ae75d759-562c-8610-9a54-e8d85993e135:undo:1:authorize","malotesagaundoes":"ae75d759-562c-8610-9a54-e8d85993e135:do:1:authorize","malotesagaorigin":"1798879921482.0.078df1c8770a62b0"}', '\x7b22626f6f6b696e67223a226566666563742d63616e63656c6c6564227d', '2027-01-02 08:52:06.206983+00', false),
	('2329', 142, '01a2d599-5a10-7323-b10b-946c911619f5', 'booking.price', 'booking.price', 'in-flight', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:06.800392Z","datacontenttype":"application/json","correlationid":"in-flight","causationid":"b4768a8c-82ce-4585-864c-1541df3b0a60","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"234e15d5-01fe-8983-825c-b4ff693dc568","malotesagaoperation":"234e15d5-01fe-8983-825c-b4ff693dc568:do:1:price","malotesagaorigin":"1798879926458.0.43e60875685bf15b","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22696e2d666c69676874222c226e6967687473223a327d', '2027-01-02 08:52:06.832295+00', false),
	('2341', 144, '01a2d599-5a91-75c8-a071-bd7c96d745d7', 'booking.reserve', 'booking.reserve', 'in-flight', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:06.929106Z","datacontenttype":"application/json","correlationid":"in-flight","causationid":"01a2d599-5a11-7708-8e65-8d75acc2955e","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"234e15d5-01fe-8983-825c-b4ff693dc568","malotesagaoperation":"234e15d5-01fe-8983-825c-b4ff693dc568:do:1:reserve","malotesagaorigin":"1798879926458.0.43e60875685bf15b","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22696e2d666c69676874222c226e6967687473223a327d', '2027-01-02 08:52:06.941306+00', false),
	('2353', 146, '01a2d599-5ae1-733a-a93a-5d9ea16f150c', 'booking.authorize', 'booking.authorize', 'in-flight', NULL, NULL, '{"source":"hotel","time":"2027-01-02T08:52:07.009885Z","datacontenttype":"application/json","correlationid":"in-flight","causationid":"01a2d599-5a92-7315-876c-dbb2f0176c40","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"234e15d5-01fe-8983-825c-b4ff693dc568","malotesagaoperation":"234e15d5-01fe-8983-825c-b4ff693dc568:do:1:authorize","malotesagaorigin":"1798879926458.0.43e60875685bf15b","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22696e2d666c69676874227d', '2027-01-02 08:52:07.018056+00', false),
	('2372', 147, 'b22c98b8-76eb-45ab-945c-6a7820dc0ecf', 'hotel.saga-timer.v1', NULL, '5909e4b8-56f5-8e88-8e99-4414243449f2', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "5909e4b8-56f5-8e88-8e99-4414243449f2", "correlationid": "started", "malotesagaorigin": "1798879927192.0.0b3125ccdf3cd9de", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:52:07.194354+00', false),
	('2374', 148, '310a943d-b5c0-4ab9-acb0-a311fe3c0dbb', 'hotel.saga-timer.v1', NULL, '1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "1aa2cacd-ca44-8b91-a228-fe4507bdc7f4", "correlationid": "approved", "malotesagaorigin": "1798879922040.0.3c442f7fd95c0394", "malotesagaversion": "1"}', '\x7b2274696d657222203a20227369676e616c20626f6f6b696e672e617070726f7665642e7631222c20227369676e616c22203a207b227479706522203a2022626f6f6b696e672e617070726f7665642e7631222c20227061796c6f616422203a207b22626f6f6b696e67223a22617070726f766564222c226279223a22616e61227d7d7d', '2027-01-02 08:52:07.24379+00', false),
	('2381', 150, '3ed4a3b6-fe7f-4269-b1b6-820977b64276', 'hotel.saga-timer.v1', NULL, 'c388271e-c015-87d0-a1c2-afa4cafed1eb', NULL, NULL, '{"source": "hotel", "malotesaga": "booking", "malotesagaid": "c388271e-c015-87d0-a1c2-afa4cafed1eb", "correlationid": "step-cancelled", "malotesagaorigin": "1798879921390.0.b507fed655353465", "malotesagaversion": "1"}', '\x7b2274696d657222203a2066616c73652c202263616e63656c22203a207b22726561736f6e22203a202274686520677565737420697320696c6c222c202264656e69656422203a206e756c6c7d7d', '2027-01-02 08:52:07.284641+00', false),
	('2383', 151, '01a2d599-5c0d-75ad-8e1c-917e6043e153', 'booking.capture.done', 'booking.replies', 'replied', NULL, NULL, '{"malotesaga": "booking", "malotesagaid": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb", "malotesagaorigin": "1798879922367.0.e5376596c93bd7d9", "malotesagaversion": "1", "malotesagaoperation": "585840be-6e0d-8d4c-a0f4-fa5acb6efacb:do:1:capture","source":"hotel","causationid":"01a2d599-528e-7733-8d6c-50594417ab77","correlationid":"replied"}', '\x7b2272656365697074223a20226c6174652072656365697074227d', '2027-01-02 08:52:07.334945+00', false);
INSERT INTO malote.parked VALUES
	(8, 'hotel', 'tour.seat', 'group (saga 6641b0a6-52e1-861e-bae1-f7e1fe08fd37)', '01a2d599-49f9-7709-bbb7-d46b302cee53', '01a2d599-49f9-7709-bbb7-d46b302cee53', '2027-01-02', 'tour.seat', 0, NULL, '2027-01-02 08:52:04.223198+00', NULL, NULL, '[]', '\x67726f7570', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d343966392d373730392d626262372d643436623330326365653533","\\x686f74656c","\\x746f75722e73656174","\\x323032372d30312d30325430383a35323a30322e3638313930315a","\\x67726f7570","\\x6170706c69636174696f6e2f6a736f6e","\\x67726f7570","\\x62376532386632392d616330302d343963632d383839362d303838343862633639363936","\\x3030303030303030303030303030303030303635","\\x746f7572","\\x31","\\x36363431623061362d353265312d383631652d626165312d663765316665303866643337","\\x36363431623061362d353265312d383631652d626165312d6637653166653038666433373a646f3a313a73656174236361696f","\\x313739383837393932323430342e302e35386236316239373836366638373563","\\x74727565"}', '\x7b22626f6f6b696e67223a2267726f7570222c226775657374223a226361696f227d', 0, false, NULL),
	(2, 'hotel', 'booking.reserve', 'step (saga 0d447d90-c1d7-8743-8ac6-b95917611d62)', '01a2d599-4825-735e-b4e4-06085540cfb9', '01a2d599-4825-735e-b4e4-06085540cfb9', '2027-01-02', 'booking.reserve', 2, '2027-01-02 08:52:02.799307+00', '2027-01-02 08:52:02.799383+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:02.747353227Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:05.899452629Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x73746570', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d343832352d373335652d623465342d303630383535343063666239","\\x686f74656c","\\x626f6f6b696e672e72657365727665","\\x323032372d30312d30325430383a35323a30322e3231333730345a","\\x73746570","\\x6170706c69636174696f6e2f6a736f6e","\\x73746570","\\x30316132643539392d343534352d376638652d383135382d376335656231613733333634","\\x3030303030303030303030303030303030303339","\\x626f6f6b696e67","\\x31","\\x30643434376439302d633164372d383734332d386163362d623935393137363131643632","\\x30643434376439302d633164372d383734332d386163362d6239353931373631316436323a646f3a313a72657365727665","\\x313739383837393932313336392e302e64323462663264363965353831376632","\\x74727565"}', '\x7b22626f6f6b696e67223a2273746570222c226e6967687473223a327d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30362e3032303138323130375a222c226d657373616765223a22726573657276652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(3, 'hotel', 'booking.reserve', 'step-cancelled (saga c388271e-c015-87d0-a1c2-afa4cafed1eb)', '01a2d599-4929-7585-b22c-90456991f875', '01a2d599-4929-7585-b22c-90456991f875', '2027-01-02', 'booking.reserve', 2, '2027-01-02 08:52:03.131227+00', '2027-01-02 08:52:03.131241+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:03.030639568Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:05.964093694Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x737465702d63616e63656c6c6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d343932392d373538352d623232632d393034353639393166383735","\\x686f74656c","\\x626f6f6b696e672e72657365727665","\\x323032372d30312d30325430383a35323a30322e3437333538385a","\\x737465702d63616e63656c6c6564","\\x6170706c69636174696f6e2f6a736f6e","\\x737465702d63616e63656c6c6564","\\x30316132643539392d343538302d373539312d386438302d326431653136663435373863","\\x3030303030303030303030303030303030303532","\\x626f6f6b696e67","\\x31","\\x63333838323731652d633031352d383764302d613163322d616661346361666564316562","\\x63333838323731652d633031352d383764302d613163322d6166613463616665643165623a646f3a313a72657365727665","\\x313739383837393932313339302e302e62353037666564363535333533343635","\\x74727565"}', '\x7b22626f6f6b696e67223a22737465702d63616e63656c6c6564222c226e6967687473223a327d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30362e3033313739363838315a222c226d657373616765223a22726573657276652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(4, 'hotel', 'booking.reserve', 'overdue (saga b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95)', '01a2d599-49c1-7427-81c8-4a096d1e8de5', '01a2d599-49c1-7427-81c8-4a096d1e8de5', '2027-01-02', 'booking.reserve', 2, '2027-01-02 08:52:03.512662+00', '2027-01-02 08:52:03.51274+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:03.441705554Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:06.056003356Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x6f766572647565', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d343963312d373432372d383163382d346130393664316538646535","\\x686f74656c","\\x626f6f6b696e672e72657365727665","\\x323032372d30312d30325430383a35323a30322e3632353534375a","\\x6f766572647565","\\x6170706c69636174696f6e2f6a736f6e","\\x6f766572647565","\\x30316132643539392d343538342d376164372d386339372d306238303761613739663062","\\x3030303030303030303030303030303030303538","\\x626f6f6b696e67","\\x31","\\x62346166306365352d636166382d383666342d396366372d666632643231356238623935","\\x62346166306365352d636166382d383666342d396366372d6666326432313562386239353a646f3a313a72657365727665","\\x313739383837393932313430342e302e38663965666566633534653230666665","\\x74727565"}', '\x7b22626f6f6b696e67223a226f766572647565222c226e6967687473223a327d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30362e3038333131343434385a222c226d657373616765223a22726573657276652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(6, 'hotel', 'tour.seat', 'group (saga 6641b0a6-52e1-861e-bae1-f7e1fe08fd37)', '01a2d599-49f9-7709-bbb7-d46a7a02f911', '01a2d599-49f9-7709-bbb7-d46a7a02f911', '2027-01-02', 'tour.seat', 2, '2027-01-02 08:52:04.05465+00', '2027-01-02 08:52:04.054664+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:03.986617991Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:05.899712240Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x67726f7570', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d343966392d373730392d626262372d643436613761303266393131","\\x686f74656c","\\x746f75722e73656174","\\x323032372d30312d30325430383a35323a30322e3638313838355a","\\x67726f7570","\\x6170706c69636174696f6e2f6a736f6e","\\x67726f7570","\\x62376532386632392d616330302d343963632d383839362d303838343862633639363936","\\x3030303030303030303030303030303030303634","\\x746f7572","\\x31","\\x36363431623061362d353265312d383631652d626165312d663765316665303866643337","\\x36363431623061362d353265312d383631652d626165312d6637653166653038666433373a646f3a313a7365617423626961","\\x313739383837393932323430342e302e35386236316239373836366638373563","\\x74727565"}', '\x7b22626f6f6b696e67223a2267726f7570222c226775657374223a22626961227d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30362e3031393535383035355a222c226d657373616765223a22736561742069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(7, 'hotel', 'booking.authorize', 'effect-cancelled (saga ae75d759-562c-8610-9a54-e8d85993e135)', '01a2d599-4d54-71e5-a7fc-529fb017c88e', '01a2d599-4d54-71e5-a7fc-529fb017c88e', '2027-01-02', 'booking.authorize', 2, '2027-01-02 08:52:04.211553+00', '2027-01-02 08:52:04.211627+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:04.165432167Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:05.975275065Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x6566666563742d63616e63656c6c6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d346435342d373165352d613766632d353239666230313763383865","\\x686f74656c","\\x626f6f6b696e672e617574686f72697a65","\\x323032372d30312d30325430383a35323a30332e3534303932335a","\\x6566666563742d63616e63656c6c6564","\\x6170706c69636174696f6e2f6a736f6e","\\x6566666563742d63616e63656c6c6564","\\x30316132643539392d343865632d376163652d383730632d653437303064356461626561","\\x3030303030303030303030303030303030303835","\\x626f6f6b696e67","\\x31","\\x61653735643735392d353632632d383631302d396135342d653864383539393365313335","\\x61653735643735392d353632632d383631302d396135342d6538643835393933653133353a646f3a313a617574686f72697a65","\\x313739383837393932313438322e302e30373864663163383737306136326230","\\x74727565"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a226566666563742d63616e63656c6c6564227d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30362e3035363433323233385a222c226d657373616765223a22617574686f72697a652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(11, 'hotel', 'booking.capture', 'pivot (saga faf29abb-89e4-8644-8232-d182382021a7)', '01a2d599-5155-7375-a3ce-35682163ad53', '01a2d599-5155-7375-a3ce-35682163ad53', '2027-01-02', 'booking.capture', 2, '2027-01-02 08:52:04.843559+00', '2027-01-02 08:52:04.843571+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:04.813274845Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:06.063514786Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x7069766f74', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d353135352d373337352d613363652d333536383231363361643533","\\x686f74656c","\\x626f6f6b696e672e63617074757265","\\x323032372d30312d30325430383a35323a30342e3536353931385a","\\x7069766f74","\\x6170706c69636174696f6e2f6a736f6e","\\x7069766f74","\\x30316132643539392d346534622d376136362d383934332d303164613663306535383938","\\x3030303030303030303030303030303030313233","\\x626f6f6b696e67","\\x31","\\x66616632396162622d383965342d383634342d383233322d643138323338323032316137","\\x66616632396162622d383965342d383634342d383233322d6431383233383230323161373a646f3a313a63617074757265","\\x313739383837393932313530352e302e38623432313062343361333634366137","\\x74727565"}', '\x7b22626f6f6b696e67223a227069766f74222c22636f6465223a22636f646520666f7220323030227d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30362e3039313530383639335a222c226d657373616765223a22636170747572652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(9, 'hotel', 'booking.authorize', 'effect (saga 62129ffb-3a1c-8da5-bdd9-ce8d8a683a11)', '01a2d599-4e49-718d-83f1-d3921255ea67', '01a2d599-4e49-718d-83f1-d3921255ea67', '2027-01-02', 'booking.authorize', 2, '2027-01-02 08:52:04.334121+00', '2027-01-02 08:52:04.334136+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:04.277154999Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:05.847203113Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x656666656374', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d346534392d373138642d383366312d643339323132353565613637","\\x686f74656c","\\x626f6f6b696e672e617574686f72697a65","\\x323032372d30312d30325430383a35323a30332e3738353631335a","\\x656666656374","\\x6170706c69636174696f6e2f6a736f6e","\\x656666656374","\\x30316132643539392d343963322d373434612d383034662d383838653365616630303931","\\x3030303030303030303030303030303030303933","\\x626f6f6b696e67","\\x31","\\x36323132396666622d336131632d386461352d626464392d636538643861363833613131","\\x36323132396666622d336131632d386461352d626464392d6365386438613638336131313a646f3a313a617574686f72697a65","\\x313739383837393932313434392e302e62303937613664353563336532616361","\\x74727565"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22656666656374227d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30352e3932313131363531325a222c226d657373616765223a22617574686f72697a652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(13, 'hotel', 'booking.authorize', 'effect-undo (saga f9450c57-41fc-8a03-b6e3-9d8fb4831f0d)', '01a2d599-52d3-75db-8fd8-763edc3852d5', '01a2d599-52d3-75db-8fd8-763edc3852d5', '2027-01-02', 'booking.authorize.undo', 2, '2027-01-02 08:52:05.22044+00', '2027-01-02 08:52:05.220452+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:05.213719037Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:05.841216235Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x6566666563742d756e646f', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaundoes,ce_malotesagaorigin}', '{"\\x312e30","\\x30316132643539392d353264332d373564622d386664382d373633656463333835326435","\\x686f74656c","\\x626f6f6b696e672e617574686f72697a652e756e646f","\\x323032372d30312d30325430383a35323a30342e3934373539355a","\\x6566666563742d756e646f","\\x6170706c69636174696f6e2f6a736f6e","\\x6566666563742d756e646f","\\x30316132643539392d353135372d373739322d383833642d383436643634356564346138","\\x3030303030303030303030303030303030313335","\\x626f6f6b696e67","\\x31","\\x66393435306335372d343166632d386130332d623665332d396438666234383331663064","\\x66393435306335372d343166632d386130332d623665332d3964386662343833316630643a756e646f3a313a617574686f72697a65","\\x66393435306335372d343166632d386130332d623665332d3964386662343833316630643a646f3a313a617574686f72697a65","\\x313739383837393932313636332e302e61653334396230303035333666303333"}', '\x7b22626f6f6b696e67223a226566666563742d756e646f227d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30352e3938323538363433305a222c226d657373616765223a22617574686f72697a652e756e646f2069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(12, 'hotel', 'booking.confirm', 'after-pivot (saga 582b28c0-ab56-89af-b84e-3d7165a5ef9a)', '01a2d599-5215-73e7-8796-1d43cd78836d', '01a2d599-5215-73e7-8796-1d43cd78836d', '2027-01-02', 'booking.confirm', 2, '2027-01-02 08:52:04.964809+00', '2027-01-02 08:52:04.964889+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:04.936328650Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:06.012979339Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x61667465722d7069766f74', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d353231352d373365372d383739362d316434336364373838333664","\\x686f74656c","\\x626f6f6b696e672e636f6e6669726d","\\x323032372d30312d30325430383a35323a30342e3735373437315a","\\x61667465722d7069766f74","\\x6170706c69636174696f6e2f6a736f6e","\\x61667465722d7069766f74","\\x30316132643539392d353065322d376563372d386539342d656138666339643436646334","\\x3030303030303030303030303030303030313330","\\x626f6f6b696e67","\\x31","\\x35383262323863302d616235362d383961662d623834652d336437313635613565663961","\\x35383262323863302d616235362d383961662d623834652d3364373136356135656639613a646f3a313a636f6e6669726d","\\x313739383837393932313533342e302e62616436323737653030303661333536","\\x74727565"}', '\x7b22626f6f6b696e67223a2261667465722d7069766f74222c2272656365697074223a2272656365697074206f6620636f646520666f7220323030222c22726f6f6d223a22726f6f6d206f662061667465722d7069766f74227d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30362e3037393439373838335a222c226d657373616765223a22636f6e6669726d2069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(14, 'hotel', 'booking.authorize', 'effect-cancelled (saga ae75d759-562c-8610-9a54-e8d85993e135)', '01a2d599-57a3-732b-acfa-126fd8ce0e46', '01a2d599-57a3-732b-acfa-126fd8ce0e46', '2027-01-02', 'booking.authorize.undo', 0, NULL, '2027-01-02 08:52:06.324564+00', NULL, NULL, '[]', '\x6566666563742d63616e63656c6c6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaundoes,ce_malotesagaorigin}', '{"\\x312e30","\\x30316132643539392d353761332d373332622d616366612d313236666438636530653436","\\x686f74656c","\\x626f6f6b696e672e617574686f72697a652e756e646f","\\x323032372d30312d30325430383a35323a30362e3137393436325a","\\x6566666563742d63616e63656c6c6564","\\x6170706c69636174696f6e2f6a736f6e","\\x6566666563742d63616e63656c6c6564","\\x63643065666131372d356464392d346237662d623539382d613738373835383364373337","\\x3030303030303030303030303030303030313339","\\x626f6f6b696e67","\\x31","\\x61653735643735392d353632632d383631302d396135342d653864383539393365313335","\\x61653735643735392d353632632d383631302d396135342d6538643835393933653133353a756e646f3a313a617574686f72697a65","\\x61653735643735392d353632632d383631302d396135342d6538643835393933653133353a646f3a313a617574686f72697a65","\\x313739383837393932313438322e302e30373864663163383737306136326230"}', '\x7b22626f6f6b696e67223a226566666563742d63616e63656c6c6564227d', 0, false, NULL),
	(10, 'hotel', 'booking.reserve', 'step-undo (saga 6da8471a-cf9e-8620-a4f2-fe28fe6cfdba)', '01a2d599-50e2-74af-b0e3-cb17f751672e', '01a2d599-50e2-74af-b0e3-cb17f751672e', '2027-01-02', 'booking.reserve.undo', 2, '2027-01-02 08:52:04.831542+00', '2027-01-02 08:52:04.831554+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:04.828606544Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:05.856330385Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x737465702d756e646f', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaundoes,ce_malotesagaorigin}', '{"\\x312e30","\\x30316132643539392d353065322d373461662d623065332d636231376637353136373265","\\x686f74656c","\\x626f6f6b696e672e726573657276652e756e646f","\\x323032372d30312d30325430383a35323a30342e3435303036365a","\\x737465702d756e646f","\\x6170706c69636174696f6e2f6a736f6e","\\x737465702d756e646f","\\x30316132643539392d346534622d376336662d386335312d346437303561356338353338","\\x3030303030303030303030303030303030313138","\\x626f6f6b696e67","\\x31","\\x36646138343731612d636639652d383632302d613466322d666532386665366366646261","\\x36646138343731612d636639652d383632302d613466322d6665323866653663666462613a756e646f3a313a72657365727665","\\x36646138343731612d636639652d383632302d613466322d6665323866653663666462613a646f3a313a72657365727665","\\x313739383837393932313535362e302e32323931663530333762643637393237"}', '\x7b22626f6f6b696e67223a22737465702d756e646f227d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30352e3933373537323737325a222c226d657373616765223a22726573657276652e756e646f2069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(5, 'hotel', 'tour.insure', 'group (saga 6641b0a6-52e1-861e-bae1-f7e1fe08fd37)', '01a2d599-49f9-7709-bbb7-d46cb6a045c6', '01a2d599-49f9-7709-bbb7-d46cb6a045c6', '2027-01-02', 'tour.insure', 2, '2027-01-02 08:52:03.830336+00', '2027-01-02 08:52:03.830405+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:03.780402005Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:05.869482616Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x67726f7570', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d343966392d373730392d626262372d643436636236613034356336","\\x686f74656c","\\x746f75722e696e73757265","\\x323032372d30312d30325430383a35323a30322e3638313931375a","\\x67726f7570","\\x6170706c69636174696f6e2f6a736f6e","\\x67726f7570","\\x62376532386632392d616330302d343963632d383839362d303838343862633639363936","\\x3030303030303030303030303030303030303636","\\x746f7572","\\x31","\\x36363431623061362d353265312d383631652d626165312d663765316665303866643337","\\x36363431623061362d353265312d383631652d626165312d6637653166653038666433373a646f3a313a696e73757265","\\x313739383837393932323430342e302e35386236316239373836366638373563","\\x74727565"}', '\x7b22626f6f6b696e67223a2267726f7570227d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30352e3839393136313739385a222c226d657373616765223a22696e737572652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(1, 'hotel', 'booking.price', 'approved-early (saga fe7c747a-4fa0-88c7-9eeb-9391a44d119e)', '01a2d599-450d-77e5-bad7-14b8ace42527', '01a2d599-450d-77e5-bad7-14b8ace42527', '2027-01-02', 'booking.price', 2, '2027-01-02 08:52:01.746939+00', '2027-01-02 08:52:01.747001+00', 'transient', 'Unavailable', '[{"at":"2027-01-02T08:52:01.675847663Z","attempt":1,"what":"transient","why":"Unavailable"},{"at":"2027-01-02T08:52:05.875325093Z","attempt":2,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x617070726f7665642d6561726c79', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagafirst}', '{"\\x312e30","\\x30316132643539392d343530642d373765352d626164372d313462386163653432353237","\\x686f74656c","\\x626f6f6b696e672e7072696365","\\x323032372d30312d30325430383a35323a30312e3432313537365a","\\x617070726f7665642d6561726c79","\\x6170706c69636174696f6e2f6a736f6e","\\x617070726f7665642d6561726c79","\\x32356133653838302d333835362d343136392d623066622d633233323631306131303436","\\x3030303030303030303030303030303030303038","\\x626f6f6b696e67","\\x31","\\x66653763373437612d346661302d383863372d396565622d393339316134346431313965","\\x66653763373437612d346661302d383863372d396565622d3933393161343464313139653a646f3a313a7072696365","\\x313739383837393932313334352e302e30663461313331393436636333393533","\\x74727565"}', '\x7b22626f6f6b696e67223a22617070726f7665642d6561726c79222c226e6967687473223a31307d', 0, false, '\x7b226174223a22323032372d30312d30325430383a35323a30352e3933373236383835335a222c226d657373616765223a2270726963652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d');
INSERT INTO malote.registration VALUES
	('hotel', true, '1fd2d929-484d-41cd-a8f9-34b33684fc6d hotel_6be1_2efe_r060f559', 'the log malote_log in database hotel_6be1_2efe_r060f559 at 127.0.0.1:21772', NULL, NULL, NULL, '2027-01-02 08:52:06.5124+00', false, NULL, NULL);
INSERT INTO malote.relay VALUES
	('janitor hotel', '00000000-0000-0000-0000-000000000000', 2, '2027-01-02 08:52:06.568498+00', 0, '{}', NULL, NULL),
	('hotel', '01a2d599-58c0-7251-81fe-978f338449c4', 2, '2027-01-02 08:52:12.106542+00', 146, '{}', 146, '2027-01-02 08:52:07.106556+00');
INSERT INTO malote.release VALUES
	('hotel.sagas', '958867fb-361d-53e1-a27f-15f622c5c018', '{booking.reserve.undo.refused,booking.reserve.done,booking.price.refused,tour.seat.refused,booking.reserve.undo.done,booking.capture.refused,booking.authorize.done,tour.insure.done,tour.seat.undo.done,tour.insure.refused,booking.authorize.refused,booking.capture.done,booking.price.undo.done,tour.seat.undo.refused,tour.seat.done,hotel.saga-timer.v1,booking.price.undo.refused,booking.confirm.done,booking.authorize.undo.refused,booking.reserve.refused,booking.confirm.refused,booking.price.done,booking.authorize.undo.done,malote.saga.given-up.v1}', '2027-01-02 08:52:00.926809+00', '2027-01-02 08:52:06.648687+00', '{}', NULL, NULL, NULL, NULL, NULL),
	('hotel', 'd099eb04-c57d-5ec7-821a-2c74de3b79c6', '{booking.confirm,tour.seat.undo,booking.reserve.undo,booking.reserve,booking.authorize,booking.authorize.undo,booking.price.undo,booking.price,booking.capture,tour.seat,tour.insure}', '2027-01-02 08:52:01.041436+00', '2027-01-02 08:52:06.611211+00', '{booking.authorize,booking.authorize.undo,booking.capture,booking.confirm,booking.price,booking.price.undo,booking.reserve,booking.reserve.undo,tour.insure,tour.seat,tour.seat.undo}', NULL, NULL, NULL, NULL, NULL);
INSERT INTO malote.saga VALUES
	('0d447d90-c1d7-8743-8ac6-b95917611d62', 'booking', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"step","delayed":false,"nights":2}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:reserve","sent":{"kind":"booking.reserve","topic":"booking.reserve","key":"step","payload":"{\"booking\":\"step\",\"nights\":2}"}}}]', 4, 2, '["reserve"]', '2027-01-02 08:52:01.370186+00', '2027-01-02 08:52:02.236808+00', NULL, false, 'step', '2036-12-30 08:52:02.236808+00', '1798879921369.0.d24bf2d69e5817f2'),
	('62129ffb-3a1c-8da5-bdd9-ce8d8a683a11', 'booking', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"effect","delayed":false,"nights":2,"room":"room of effect"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:authorize","sent":{"kind":"booking.authorize","topic":"booking.authorize","key":"effect","payload":"{\"amount\":200,\"booking\":\"effect\"}"}}}]', 6, 3, '["authorize"]', '2027-01-02 08:52:01.449485+00', '2027-01-02 08:52:03.803833+00', NULL, false, 'effect', '2036-12-30 08:52:03.803834+00', '1798879921449.0.b097a6d55c3e2aca'),
	('bcf4f029-d450-8b3e-a7e4-3c709c82091f', 'booking', 1, 'stuck', 'do', false, 'reserve: the command became a dead letter (final): Invalid', '{"amount":200,"booking":"dead","delayed":false,"nights":2}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"unknown","reason":"the command became a dead letter (final): Invalid"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"sent":{"kind":"booking.reserve","topic":"booking.reserve","key":"dead","payload":"{\"booking\":\"dead\",\"nights\":2}"}}}]', 6, 3, '["reserve"]', '2027-01-02 08:52:01.72361+00', '2027-01-02 08:52:04.058691+00', NULL, false, 'dead', NULL, '1798879921723.0.5841a52094ab34a3'),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 'booking', 1, 'completed', 'do', false, NULL, '{"amount":200,"booking":"ended","code":"code for 200","delayed":false,"nights":2,"receipt":"receipt of code for 200","room":"room of ended"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"delay","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"capture","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"confirm","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}}]', 14, 6, '[]', '2027-01-02 08:52:01.256267+00', '2027-01-02 08:52:05.067165+00', '2027-01-02 08:52:05.067165+00', false, 'ended', NULL, '1798879921255.0.44aaab6771ac1a81'),
	('fe7c747a-4fa0-88c7-9eeb-9391a44d119e', 'booking', 1, 'running', 'do', false, NULL, '{"amount":0,"booking":"approved-early","delayed":false,"nights":10}', '[{"id":"price","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:price","sent":{"kind":"booking.price","topic":"booking.price","key":"approved-early","payload":"{\"booking\":\"approved-early\",\"nights\":10}"}}},{"id":"@signal#approval","state":{"is":"left_out"},"doing":{"attempt":0,"asks":0,"failures":0,"waited_ms":0,"sent":{"kind":"booking.approved.v1","topic":"","key":"70256152-5c2b-4682-944f-551b13f36134","payload":"{\"booking\":\"approved-early\",\"by\":\"ana\"}"}}}]', 3, 2, '["price"]', '2027-01-02 08:52:01.346049+00', '2027-01-02 08:52:06.15256+00', NULL, false, 'approved-early', '2036-12-30 08:52:01.446281+00', '1798879921345.0.0f4a131946cc3953'),
	('ae75d759-562c-8610-9a54-e8d85993e135', 'booking', 1, 'compensating', 'undo', false, 'hotel asked for it: the guest is ill', '{"amount":200,"booking":"effect-cancelled","delayed":false,"nights":2,"room":"room of effect-cancelled"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"undoing"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"sent":{"kind":"booking.authorize","topic":"booking.authorize","key":"effect-cancelled","payload":"{\"amount\":200,\"booking\":\"effect-cancelled\"}"}},"undoing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"undo:1:deadline:authorize","sent":{"kind":"booking.authorize.undo","topic":"booking.authorize","key":"effect-cancelled","payload":"{\"booking\":\"effect-cancelled\"}"}}}]', 9, 4, '["authorize"]', '2027-01-02 08:52:01.482479+00', '2027-01-02 08:52:06.18489+00', NULL, false, 'effect-cancelled', '2036-12-30 08:52:06.18489+00', '1798879921482.0.078df1c8770a62b0'),
	('b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95', 'booking', 1, 'stuck', 'do', false, 'reserve: no answer within 315360000s', '{"amount":200,"booking":"overdue","delayed":false,"nights":2}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"unknown","reason":"no answer within 315360000s"},"doing":{"attempt":1,"asks":1,"failures":1,"waited_ms":0,"sent":{"kind":"booking.reserve","topic":"booking.reserve","key":"overdue","payload":"{\"booking\":\"overdue\",\"nights\":2}"}}}]', 7, 3, '["reserve"]', '2027-01-02 08:52:01.404766+00', '2027-01-02 08:52:06.355739+00', NULL, false, 'overdue', NULL, '1798879921404.0.8f9efefc54e20ffe'),
	('6641b0a6-52e1-861e-bae1-f7e1fe08fd37', 'tour', 1, 'running', 'do', false, NULL, '{"booking":"group","guests":["ana","bia","caio"],"seats":{"ana":"seat of ana"}}', '[{"id":"seat#ana","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"seat#bia","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:seat#bia","sent":{"kind":"tour.seat","topic":"tour.seat","key":"group","payload":"{\"booking\":\"group\",\"guest\":\"bia\"}"}}},{"id":"seat#caio","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:seat#caio","sent":{"kind":"tour.seat","topic":"tour.seat","key":"group","payload":"{\"booking\":\"group\",\"guest\":\"caio\"}"}}},{"id":"insure","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:insure","sent":{"kind":"tour.insure","topic":"tour.insure","key":"group","payload":"{\"booking\":\"group\"}"}}}]', 6, 2, '["seat#bia","seat#caio","insure"]', '2027-01-02 08:52:02.404478+00', '2027-01-02 08:52:04.32497+00', NULL, false, 'group', '2036-12-30 08:52:02.694179+00', '1798879922404.0.58b61b97866f875c'),
	('228a8113-9ec7-8938-9d68-147be98543fb', 'booking', 1, 'running', 'do', false, NULL, '{"amount":1000,"booking":"unapproved","code":"code for 1000","delayed":false,"nights":10,"room":"room of unapproved"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 8, 4, '["approval"]', '2027-01-02 08:52:01.829875+00', '2027-01-02 08:52:04.713395+00', NULL, false, 'unapproved', '2036-12-30 08:52:04.713395+00', '1798879921829.0.0516c4e3459f4aac'),
	('1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', 'booking', 1, 'running', 'do', false, NULL, '{"amount":1000,"booking":"approved","code":"code for 1000","delayed":false,"nights":10,"room":"room of approved"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 8, 4, '["approval"]', '2027-01-02 08:52:02.041294+00', '2027-01-02 08:52:04.713457+00', NULL, false, 'approved', '2036-12-30 08:52:04.713457+00', '1798879922040.0.3c442f7fd95c0394'),
	('b839cc58-7748-8725-b75e-9ab9e25853e3', 'booking', 1, 'running', 'do', false, NULL, '{"amount":1000,"booking":"cancelled","code":"code for 1000","delayed":false,"nights":10,"room":"room of cancelled"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 8, 4, '["approval"]', '2027-01-02 08:52:02.209367+00', '2027-01-02 08:52:04.761252+00', NULL, false, 'cancelled', '2036-12-30 08:52:04.761252+00', '1798879922208.0.dae40305f4489220'),
	('3e9bbdec-172b-81d8-a404-47b68018930a', 'booking', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"asleep","code":"code for 200","delayed":true,"nights":2,"room":"room of asleep"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"delay","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:delay"}}]', 9, 4, '["delay"]', '2027-01-02 08:52:02.294585+00', '2027-01-02 08:52:04.825401+00', NULL, false, 'asleep', '2036-12-30 08:52:04.825401+00', '1798879922293.0.6d7ad55e3c314f60'),
	('234e15d5-01fe-8983-825c-b4ff693dc568', 'booking', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"in-flight","delayed":false,"nights":2,"room":"room of in-flight"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:authorize","sent":{"kind":"booking.authorize","topic":"booking.authorize","key":"in-flight","payload":"{\"amount\":200,\"booking\":\"in-flight\"}"}}}]', 6, 3, '["authorize"]', '2027-01-02 08:52:06.458278+00', '2027-01-02 08:52:07.011628+00', NULL, false, 'in-flight', '2036-12-30 08:52:07.011628+00', '1798879926458.0.43e60875685bf15b'),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 'booking', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"deferred","code":"code for 200","delayed":false,"nights":2,"room":"room of deferred"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"delay","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"capture","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:capture","sent":{"kind":"booking.capture","topic":"booking.capture","key":"deferred","payload":"{\"booking\":\"deferred\",\"code\":\"code for 200\"}"}}}]', 10, 4, '["capture"]', '2027-01-02 08:52:02.337088+00', '2027-01-02 08:52:04.881203+00', NULL, false, 'deferred', '2036-12-30 08:52:04.881204+00', '1798879922326.0.7beea12d4e1fbabc'),
	('c388271e-c015-87d0-a1c2-afa4cafed1eb', 'booking', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"step-cancelled","delayed":false,"nights":2}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:reserve","sent":{"kind":"booking.reserve","topic":"booking.reserve","key":"step-cancelled","payload":"{\"booking\":\"step-cancelled\",\"nights\":2}"}}}]', 4, 2, '["reserve"]', '2027-01-02 08:52:01.390245+00', '2027-01-02 08:52:02.477546+00', NULL, false, 'step-cancelled', '2036-12-30 08:52:02.477546+00', '1798879921390.0.b507fed655353465'),
	('6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', 'booking', 1, 'compensating', 'undo', false, 'authorize: the card is declined', '{"amount":200,"booking":"step-undo","delayed":false,"nights":2,"room":"room of step-undo"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"undoing"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"},"undoing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"undo:1:deadline:reserve","sent":{"kind":"booking.reserve.undo","topic":"booking.reserve","key":"step-undo","payload":"{\"booking\":\"step-undo\"}"}}},{"id":"authorize","state":{"is":"refused","reason":"the card is declined"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]', 9, 4, '["reserve"]', '2027-01-02 08:52:01.556932+00', '2027-01-02 08:52:04.461504+00', NULL, false, 'step-undo', '2036-12-30 08:52:04.461504+00', '1798879921556.0.2291f5037bd67927'),
	('faf29abb-89e4-8644-8232-d182382021a7', 'booking', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"pivot","code":"code for 200","delayed":false,"nights":2,"room":"room of pivot"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"delay","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"capture","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:capture","sent":{"kind":"booking.capture","topic":"booking.capture","key":"pivot","payload":"{\"booking\":\"pivot\",\"code\":\"code for 200\"}"}}}]', 10, 4, '["capture"]', '2027-01-02 08:52:01.505924+00', '2027-01-02 08:52:04.584953+00', NULL, false, 'pivot', '2036-12-30 08:52:04.584953+00', '1798879921505.0.8b4210b43a3646a7'),
	('70867181-1a92-8dee-9b47-949e681fd04b', 'booking', 1, 'running', 'do', false, NULL, '{"amount":1000,"booking":"never-approved","code":"code for 1000","delayed":false,"nights":10,"room":"room of never-approved"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 8, 4, '["approval"]', '2027-01-02 08:52:02.087026+00', '2027-01-02 08:52:04.761276+00', NULL, false, 'never-approved', '2036-12-30 08:52:04.761276+00', '1798879922086.0.88bced8f8f4e0dfb'),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 'booking', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"replied","code":"code for 200","delayed":false,"nights":2,"room":"room of replied"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"delay","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"capture","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:capture","sent":{"kind":"booking.capture","topic":"booking.capture","key":"replied","payload":"{\"booking\":\"replied\",\"code\":\"code for 200\"}"}}}]', 10, 4, '["capture"]', '2027-01-02 08:52:02.368059+00', '2027-01-02 08:52:04.881277+00', NULL, false, 'replied', '2036-12-30 08:52:04.881277+00', '1798879922367.0.e5376596c93bd7d9'),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 'booking', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"after-pivot","code":"code for 200","delayed":false,"nights":2,"receipt":"receipt of code for 200","room":"room of after-pivot"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"delay","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"capture","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"confirm","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:confirm","sent":{"kind":"booking.confirm","topic":"booking.confirm","key":"after-pivot","payload":"{\"booking\":\"after-pivot\",\"receipt\":\"receipt of code for 200\",\"room\":\"room of after-pivot\"}"}}}]', 12, 5, '["confirm"]', '2027-01-02 08:52:01.534489+00', '2027-01-02 08:52:04.761293+00', NULL, false, 'after-pivot', '2036-12-30 08:52:04.761293+00', '1798879921534.0.bad6277e0006a356'),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 'booking', 1, 'compensating', 'undo', false, 'capture: the card is declined', '{"amount":200,"booking":"effect-undo","code":"code for 200","delayed":false,"nights":2,"room":"room of effect-undo"}', '[{"id":"price","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"undoing"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"},"undoing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"undo:1:deadline:authorize","sent":{"kind":"booking.authorize.undo","topic":"booking.authorize","key":"effect-undo","payload":"{\"booking\":\"effect-undo\"}"}}},{"id":"approval","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"delay","state":{"is":"left_out"},"doing":{"attempt":1,"asks":0,"failures":0,"waited_ms":0}},{"id":"capture","state":{"is":"refused","reason":"the card is declined"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]', 13, 5, '["authorize"]', '2027-01-02 08:52:01.666722+00', '2027-01-02 08:52:04.948328+00', NULL, false, 'effect-undo', '2036-12-30 08:52:04.948329+00', '1798879921663.0.ae349b000536f033'),
	('5909e4b8-56f5-8e88-8e99-4414243449f2', 'booking', 1, 'running', 'do', false, NULL, '{"amount":0,"booking":"started","delayed":false,"nights":2}', '[]', 0, 0, '[]', '2027-01-02 08:52:07.193377+00', '2027-01-02 08:52:07.193377+00', NULL, false, 'started', NULL, '1798879927192.0.0b3125ccdf3cd9de');
INSERT INTO malote.saga_cancellation VALUES
	('ae75d759-562c-8610-9a54-e8d85993e135', 'cd0efa17-5dd9-4b7f-b598-a7878583d737', 'the guest is ill', NULL, NULL),
	('b839cc58-7748-8725-b75e-9ab9e25853e3', '3e9daafa-4b3b-4b94-9b25-4e40844ca050', 'the guest is ill', NULL, NULL),
	('c388271e-c015-87d0-a1c2-afa4cafed1eb', '3ed4a3b6-fe7f-4269-b1b6-820977b64276', 'the guest is ill', NULL, NULL);
INSERT INTO malote.saga_definition VALUES
	('booking', 1, '{"saga":"booking","version":1,"steps":[{"stage":0,"name":"price","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"booking.price","topic":"booking.price"},"done":{"type":"booking.price.done","topic":"booking.replies"},"refused":{"type":"booking.price.refused","topic":"booking.replies"}},"deadline_ms":315360000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"booking.price.undo","topic":"booking.price"},"done":{"type":"booking.price.undo.done","topic":"booking.replies"},"refused":{"type":"booking.price.undo.refused","topic":"booking.replies"}},"conditional":false,"on_request":false,"local":false}]},{"stage":1,"name":"reserve","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"booking.reserve","topic":"booking.reserve"},"done":{"type":"booking.reserve.done","topic":"booking.replies"},"refused":{"type":"booking.reserve.refused","topic":"booking.replies"}},"deadline_ms":315360000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"booking.reserve.undo","topic":"booking.reserve"},"done":{"type":"booking.reserve.undo.done","topic":"booking.replies"},"refused":{"type":"booking.reserve.undo.refused","topic":"booking.replies"}},"conditional":false,"on_request":false,"local":false}]},{"stage":2,"name":"authorize","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"booking.authorize","topic":"booking.authorize"},"done":{"type":"booking.authorize.done","topic":"booking.replies"},"refused":{"type":"booking.authorize.refused","topic":"booking.replies"}},"deadline_ms":315360000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"booking.authorize.undo","topic":"booking.authorize"},"done":{"type":"booking.authorize.undo.done","topic":"booking.replies"},"refused":{"type":"booking.authorize.undo.refused","topic":"booking.replies"}},"conditional":false,"on_request":false,"local":false}]},{"stage":3,"name":"approval","kind":"compensatable","per_part":false,"conditional":true,"asks":{"command":{"type":"malote.saga.wait.v1","topic":""},"done":{"type":"booking.approved.v1","topic":""},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true},{"stage":4,"name":"delay","kind":"compensatable","per_part":false,"conditional":true,"asks":{"command":{"type":"malote.saga.sleep.v1","topic":""},"done":{"type":"malote.never","topic":""},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true},{"stage":5,"name":"capture","kind":"pivot","per_part":false,"conditional":false,"asks":{"command":{"type":"booking.capture","topic":"booking.capture"},"done":{"type":"booking.capture.done","topic":"booking.replies"},"refused":{"type":"booking.capture.refused","topic":"booking.replies"}},"deadline_ms":315360000000,"attempts":1,"undone_by":[]},{"stage":6,"name":"confirm","kind":"retriable","per_part":false,"conditional":false,"asks":{"command":{"type":"booking.confirm","topic":"booking.confirm"},"done":{"type":"booking.confirm.done","topic":"booking.replies"},"refused":{"type":"booking.confirm.refused","topic":"booking.replies"}},"deadline_ms":315360000000,"attempts":1,"undone_by":[]}]}', '2027-01-02 08:52:06.524226+00', '2027-01-02 08:52:00.639979+00'),
	('tour', 1, '{"saga":"tour","version":1,"steps":[{"stage":0,"name":"seat","kind":"compensatable","per_part":true,"conditional":false,"asks":{"command":{"type":"tour.seat","topic":"tour.seat"},"done":{"type":"tour.seat.done","topic":"tour.replies"},"refused":{"type":"tour.seat.refused","topic":"tour.replies"}},"deadline_ms":315360000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"tour.seat.undo","topic":"tour.seat"},"done":{"type":"tour.seat.undo.done","topic":"tour.replies"},"refused":{"type":"tour.seat.undo.refused","topic":"tour.replies"}},"conditional":false,"on_request":false,"local":false}]},{"stage":0,"name":"insure","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"tour.insure","topic":"tour.insure"},"done":{"type":"tour.insure.done","topic":"tour.replies"},"refused":{"type":"tour.insure.refused","topic":"tour.replies"}},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true}]}', '2027-01-02 08:52:06.524296+00', '2027-01-02 08:52:00.652128+00');
INSERT INTO malote.saga_document VALUES
	('booking', 1, 'hotel', 'booking', '{"saga":"booking","version":1,"key":"booking","state":{"amount":"integer","booking":"string","by":"string?","code":"string?","delayed":"boolean","nights":"integer","receipt":"string?","room":"string?"},"defaults":{"amount":0,"delayed":false},"messages":{"booking.authorize":{"topic":"booking.authorize","done":"booking.authorize.done","refused":"booking.authorize.refused"},"booking.authorize.done":{"topic":"booking.replies"},"booking.authorize.refused":{"topic":"booking.replies"},"booking.authorize.undo":{"topic":"booking.authorize","done":"booking.authorize.undo.done","refused":"booking.authorize.undo.refused"},"booking.authorize.undo.done":{"topic":"booking.replies"},"booking.authorize.undo.refused":{"topic":"booking.replies"},"booking.capture":{"topic":"booking.capture","done":"booking.capture.done","refused":"booking.capture.refused"},"booking.capture.done":{"topic":"booking.replies"},"booking.capture.refused":{"topic":"booking.replies"},"booking.confirm":{"topic":"booking.confirm","done":"booking.confirm.done","refused":"booking.confirm.refused"},"booking.confirm.done":{"topic":"booking.replies"},"booking.confirm.refused":{"topic":"booking.replies"},"booking.price":{"topic":"booking.price","done":"booking.price.done","refused":"booking.price.refused"},"booking.price.done":{"topic":"booking.replies"},"booking.price.refused":{"topic":"booking.replies"},"booking.price.undo":{"topic":"booking.price","done":"booking.price.undo.done","refused":"booking.price.undo.refused"},"booking.price.undo.done":{"topic":"booking.replies"},"booking.price.undo.refused":{"topic":"booking.replies"},"booking.reserve":{"topic":"booking.reserve","done":"booking.reserve.done","refused":"booking.reserve.refused"},"booking.reserve.done":{"topic":"booking.replies"},"booking.reserve.refused":{"topic":"booking.replies"},"booking.reserve.undo":{"topic":"booking.reserve","done":"booking.reserve.undo.done","refused":"booking.reserve.undo.refused"},"booking.reserve.undo.done":{"topic":"booking.replies"},"booking.reserve.undo.refused":{"topic":"booking.replies"}},"steps":[{"name":"price","send":"booking.price","within":"3650d","fields":{"booking":"state.booking","nights":"state.nights"},"done":{"amount":"reply.amount"},"stuck_on_failure":true,"undo":[{"send":"booking.price.undo","within":"30s","fields":{"booking":"state.booking","nights":"state.nights"}}]},{"name":"reserve","send":"booking.reserve","within":"3650d","fields":{"booking":"state.booking","nights":"state.nights"},"done":{"room":"reply.room"},"stuck_on_failure":true,"undo":[{"send":"booking.reserve.undo","within":"3650d","fields":{"booking":"state.booking"}}]},{"name":"authorize","send":"booking.authorize","within":"3650d","fields":{"amount":"state.amount","booking":"state.booking"},"done":{"code":"reply.code"},"stuck_on_failure":true,"undo":[{"send":"booking.authorize.undo","within":"3650d","fields":{"booking":"state.booking"}}]},{"name":"approval","wait":"booking.approved.v1","within":"3650d","when":{"path":"state.amount","gte":1000},"done":{"by":"reply.by"}},{"name":"delay","sleep":"3650d","when":{"path":"state.delayed","eq":true}},{"name":"capture","send":"booking.capture","within":"3650d","fields":{"booking":"state.booking","code":"state.code?"},"done":{"receipt":"reply.receipt"},"pivot":true,"stuck_on_failure":true},{"name":"confirm","send":"booking.confirm","within":"3650d","fields":{"booking":"state.booking","receipt":"state.receipt?","room":"state.room?"},"stuck_on_failure":true}],"on_end":{"completed":{"publish":"booking.confirmed.v1","fields":{"amount":"state.amount","booking":"state.booking","by":{"nullable":"state.by?"},"receipt":{"nullable":"state.receipt?"},"room":{"nullable":"state.room?"}}},"compensated":{"publish":"booking.cancelled.v1","fields":{"booking":"state.booking"}}}}', '{}'),
	('tour', 1, 'hotel', 'booking', '{"saga":"tour","version":1,"key":"booking","state":{"booking":"string","guests":"array","policy":"string?","seats":"object"},"defaults":{"seats":{}},"messages":{"tour.insure":{"topic":"tour.insure","done":"tour.insure.done","refused":"tour.insure.refused"},"tour.insure.done":{"topic":"tour.replies"},"tour.insure.refused":{"topic":"tour.replies"},"tour.seat":{"topic":"tour.seat","done":"tour.seat.done","refused":"tour.seat.refused"},"tour.seat.done":{"topic":"tour.replies"},"tour.seat.refused":{"topic":"tour.replies"},"tour.seat.undo":{"topic":"tour.seat","done":"tour.seat.undo.done","refused":"tour.seat.undo.refused"},"tour.seat.undo.done":{"topic":"tour.replies"},"tour.seat.undo.refused":{"topic":"tour.replies"}},"steps":[{"parallel":[{"name":"seat","send":"tour.seat","within":"3650d","fields":{"booking":"state.booking","guest":"part"},"done":{"seats[part]":"reply.seat"},"each":{"in":"state.guests"},"stuck_on_failure":true,"undo":[{"send":"tour.seat.undo","within":"30s","fields":{"booking":"state.booking","guest":"part"}}]},{"name":"insure","send":"tour.insure","within":"3650d","fields":{"booking":"state.booking"},"done":{"policy":"reply.policy"},"nothing_to_undo":true,"stuck_on_failure":true}]}],"on_end":{"completed":{"publish":"tour.booked.v1","fields":{"booking":"state.booking","policy":{"nullable":"state.policy?"},"seats":"state.seats"}}}}', '{}');
INSERT INTO malote.saga_log VALUES
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 1, '2027-01-02 08:52:01.364443+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 2, '2027-01-02 08:52:01.364622+00', 'asked', 'price', 'do', 1, '01a2d599-44c6-7519-b7bd-1b7b29f47113', NULL, NULL, NULL),
	('fe7c747a-4fa0-88c7-9eeb-9391a44d119e', 1, '2027-01-02 08:52:01.426649+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('fe7c747a-4fa0-88c7-9eeb-9391a44d119e', 2, '2027-01-02 08:52:01.426662+00', 'asked', 'price', 'do', 1, '01a2d599-450d-77e5-bad7-14b8ace42527', NULL, NULL, NULL),
	('0d447d90-c1d7-8743-8ac6-b95917611d62', 1, '2027-01-02 08:52:01.482779+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('0d447d90-c1d7-8743-8ac6-b95917611d62', 2, '2027-01-02 08:52:01.482793+00', 'asked', 'price', 'do', 1, '01a2d599-4544-72a9-95fa-63d49773077c', NULL, NULL, NULL),
	('c388271e-c015-87d0-a1c2-afa4cafed1eb', 1, '2027-01-02 08:52:01.543314+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('c388271e-c015-87d0-a1c2-afa4cafed1eb', 2, '2027-01-02 08:52:01.543327+00', 'asked', 'price', 'do', 1, '01a2d599-457f-73a8-adef-de015433c847', NULL, NULL, NULL),
	('b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95', 1, '2027-01-02 08:52:01.543331+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95', 2, '2027-01-02 08:52:01.543334+00', 'asked', 'price', 'do', 1, '01a2d599-4583-7109-bb81-f2ad5c0dfa13', NULL, NULL, NULL),
	('62129ffb-3a1c-8da5-bdd9-ce8d8a683a11', 1, '2027-01-02 08:52:01.543337+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('62129ffb-3a1c-8da5-bdd9-ce8d8a683a11', 2, '2027-01-02 08:52:01.543339+00', 'asked', 'price', 'do', 1, '01a2d599-4583-7109-bb81-f2ae6b99741f', NULL, NULL, NULL),
	('ae75d759-562c-8610-9a54-e8d85993e135', 1, '2027-01-02 08:52:01.619456+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ae75d759-562c-8610-9a54-e8d85993e135', 2, '2027-01-02 08:52:01.619471+00', 'asked', 'price', 'do', 1, '01a2d599-45cd-7663-8755-ba7783ff039a', NULL, NULL, NULL),
	('faf29abb-89e4-8644-8232-d182382021a7', 1, '2027-01-02 08:52:01.787961+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('faf29abb-89e4-8644-8232-d182382021a7', 2, '2027-01-02 08:52:01.788092+00', 'asked', 'price', 'do', 1, '01a2d599-465a-7088-8175-49ce65eacd3a', NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 1, '2027-01-02 08:52:01.788097+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 2, '2027-01-02 08:52:01.7881+00', 'asked', 'price', 'do', 1, '01a2d599-465a-7088-8175-49cfafe38308', NULL, NULL, NULL),
	('6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', 1, '2027-01-02 08:52:01.868237+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', 2, '2027-01-02 08:52:01.868328+00', 'asked', 'price', 'do', 1, '01a2d599-46c4-76a7-bc3b-de3496286c5f', NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 1, '2027-01-02 08:52:02.045857+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 2, '2027-01-02 08:52:02.04587+00', 'asked', 'price', 'do', 1, '01a2d599-4776-73e3-a473-744476b0ee9a', NULL, NULL, NULL),
	('bcf4f029-d450-8b3e-a7e4-3c709c82091f', 1, '2027-01-02 08:52:02.045873+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('bcf4f029-d450-8b3e-a7e4-3c709c82091f', 2, '2027-01-02 08:52:02.045877+00', 'asked', 'price', 'do', 1, '01a2d599-4777-73b7-be2d-98a92c71e720', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 3, '2027-01-02 08:52:02.04588+00', 'done', 'price', 'do', 1, '01a2d599-44c7-726a-8538-efb173f94603', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 4, '2027-01-02 08:52:02.045882+00', 'asked', 'reserve', 'do', 1, '01a2d599-4778-7770-b0be-f0f9027c2f3c', NULL, NULL, NULL),
	('228a8113-9ec7-8938-9d68-147be98543fb', 1, '2027-01-02 08:52:02.236837+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('228a8113-9ec7-8938-9d68-147be98543fb', 2, '2027-01-02 08:52:02.236851+00', 'asked', 'price', 'do', 1, '01a2d599-4825-735e-b4e4-0607416162d3', NULL, NULL, NULL),
	('0d447d90-c1d7-8743-8ac6-b95917611d62', 3, '2027-01-02 08:52:02.236856+00', 'done', 'price', 'do', 1, '01a2d599-4545-7f8e-8158-7c5eb1a73364', NULL, NULL, NULL),
	('0d447d90-c1d7-8743-8ac6-b95917611d62', 4, '2027-01-02 08:52:02.236859+00', 'asked', 'reserve', 'do', 1, '01a2d599-4825-735e-b4e4-06085540cfb9', NULL, NULL, NULL),
	('1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', 1, '2027-01-02 08:52:02.339753+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', 2, '2027-01-02 08:52:02.339767+00', 'asked', 'price', 'do', 1, '01a2d599-4893-7628-b695-ac2f5d75428d', NULL, NULL, NULL),
	('70867181-1a92-8dee-9b47-949e681fd04b', 1, '2027-01-02 08:52:02.339771+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('70867181-1a92-8dee-9b47-949e681fd04b', 2, '2027-01-02 08:52:02.339774+00', 'asked', 'price', 'do', 1, '01a2d599-489f-709a-a0c6-c59783535837', NULL, NULL, NULL),
	('ae75d759-562c-8610-9a54-e8d85993e135', 3, '2027-01-02 08:52:02.415782+00', 'done', 'price', 'do', 1, '01a2d599-45ce-7bbc-88c2-29686106c357', NULL, NULL, NULL),
	('ae75d759-562c-8610-9a54-e8d85993e135', 4, '2027-01-02 08:52:02.415796+00', 'asked', 'reserve', 'do', 1, '01a2d599-48eb-72be-87b9-1c38c743b19d', NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 3, '2027-01-02 08:52:02.415801+00', 'done', 'price', 'do', 1, '01a2d599-465b-7a47-84d1-52e9fdfe6443', NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 4, '2027-01-02 08:52:02.415804+00', 'asked', 'reserve', 'do', 1, '01a2d599-48ec-765b-850b-223c3aaa7d83', NULL, NULL, NULL),
	('b839cc58-7748-8725-b75e-9ab9e25853e3', 1, '2027-01-02 08:52:02.477606+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('b839cc58-7748-8725-b75e-9ab9e25853e3', 2, '2027-01-02 08:52:02.47762+00', 'asked', 'price', 'do', 1, '01a2d599-4928-753c-926b-f901fa4616d6', NULL, NULL, NULL),
	('c388271e-c015-87d0-a1c2-afa4cafed1eb', 3, '2027-01-02 08:52:02.477624+00', 'done', 'price', 'do', 1, '01a2d599-4580-7591-8d80-2d1e16f4578c', NULL, NULL, NULL),
	('c388271e-c015-87d0-a1c2-afa4cafed1eb', 4, '2027-01-02 08:52:02.477627+00', 'asked', 'reserve', 'do', 1, '01a2d599-4929-7585-b22c-90456991f875', NULL, NULL, NULL),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 1, '2027-01-02 08:52:02.551134+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 2, '2027-01-02 08:52:02.551146+00', 'asked', 'price', 'do', 1, '01a2d599-4973-721b-a114-3fac55c335de', NULL, NULL, NULL),
	('3e9bbdec-172b-81d8-a404-47b68018930a', 1, '2027-01-02 08:52:02.55115+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('3e9bbdec-172b-81d8-a404-47b68018930a', 2, '2027-01-02 08:52:02.551153+00', 'asked', 'price', 'do', 1, '01a2d599-4974-772a-978f-0bc0376e3f13', NULL, NULL, NULL),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 1, '2027-01-02 08:52:02.551157+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 2, '2027-01-02 08:52:02.551159+00', 'asked', 'price', 'do', 1, '01a2d599-4974-772a-978f-0bc1b4609369', NULL, NULL, NULL),
	('62129ffb-3a1c-8da5-bdd9-ce8d8a683a11', 3, '2027-01-02 08:52:02.638758+00', 'done', 'price', 'do', 1, '01a2d599-4584-7aea-89b0-d8ae73fb5f0b', NULL, NULL, NULL),
	('62129ffb-3a1c-8da5-bdd9-ce8d8a683a11', 4, '2027-01-02 08:52:02.638771+00', 'asked', 'reserve', 'do', 1, '01a2d599-49c1-7427-81c8-4a08c5f52e76', NULL, NULL, NULL),
	('b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95', 3, '2027-01-02 08:52:02.638776+00', 'done', 'price', 'do', 1, '01a2d599-4584-7ad7-8c97-0b807aa79f0b', NULL, NULL, NULL),
	('b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95', 4, '2027-01-02 08:52:02.638779+00', 'asked', 'reserve', 'do', 1, '01a2d599-49c1-7427-81c8-4a096d1e8de5', NULL, NULL, NULL),
	('faf29abb-89e4-8644-8232-d182382021a7', 3, '2027-01-02 08:52:02.638782+00', 'done', 'price', 'do', 1, '01a2d599-465b-7073-8e57-e2b6de6422a7', NULL, NULL, NULL),
	('faf29abb-89e4-8644-8232-d182382021a7', 4, '2027-01-02 08:52:02.638785+00', 'asked', 'reserve', 'do', 1, '01a2d599-49c1-7427-81c8-4a0ae1b1ec08', NULL, NULL, NULL),
	('6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', 3, '2027-01-02 08:52:02.638788+00', 'done', 'price', 'do', 1, '01a2d599-46c5-7007-8169-1a7c72019d7a', NULL, NULL, NULL),
	('6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', 4, '2027-01-02 08:52:02.638791+00', 'asked', 'reserve', 'do', 1, '01a2d599-49c2-7193-8c05-8b7f3b67f319', NULL, NULL, NULL),
	('6641b0a6-52e1-861e-bae1-f7e1fe08fd37', 1, '2027-01-02 08:52:02.682767+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('6641b0a6-52e1-861e-bae1-f7e1fe08fd37', 2, '2027-01-02 08:52:02.682781+00', 'asked', 'seat#ana', 'do', 1, '01a2d599-49f9-7709-bbb7-d469d5bac413', NULL, NULL, NULL),
	('6641b0a6-52e1-861e-bae1-f7e1fe08fd37', 3, '2027-01-02 08:52:02.682786+00', 'asked', 'seat#bia', 'do', 1, '01a2d599-49f9-7709-bbb7-d46a7a02f911', NULL, NULL, NULL),
	('6641b0a6-52e1-861e-bae1-f7e1fe08fd37', 4, '2027-01-02 08:52:02.682789+00', 'asked', 'seat#caio', 'do', 1, '01a2d599-49f9-7709-bbb7-d46b302cee53', NULL, NULL, NULL),
	('6641b0a6-52e1-861e-bae1-f7e1fe08fd37', 5, '2027-01-02 08:52:02.682792+00', 'asked', 'insure', 'do', 1, '01a2d599-49f9-7709-bbb7-d46cb6a045c6', NULL, NULL, NULL),
	('bcf4f029-d450-8b3e-a7e4-3c709c82091f', 3, '2027-01-02 08:52:02.792996+00', 'done', 'price', 'do', 1, '01a2d599-4778-7f2b-87d6-b4d71f0a5dc8', NULL, NULL, NULL),
	('bcf4f029-d450-8b3e-a7e4-3c709c82091f', 4, '2027-01-02 08:52:02.793012+00', 'asked', 'reserve', 'do', 1, '01a2d599-4a67-7626-8a16-677721fe28a4', NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 3, '2027-01-02 08:52:02.79303+00', 'done', 'price', 'do', 1, '01a2d599-4777-7641-84a8-e37380fab8d4', NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 4, '2027-01-02 08:52:02.793034+00', 'asked', 'reserve', 'do', 1, '01a2d599-4a68-736a-86db-e76e1c230692', NULL, NULL, NULL),
	('228a8113-9ec7-8938-9d68-147be98543fb', 3, '2027-01-02 08:52:03.100636+00', 'done', 'price', 'do', 1, '01a2d599-4826-7cdb-8442-d7dcb110e30d', NULL, NULL, NULL),
	('228a8113-9ec7-8938-9d68-147be98543fb', 4, '2027-01-02 08:52:03.100672+00', 'asked', 'reserve', 'do', 1, '01a2d599-4b78-7031-b821-2e7d129fde7a', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 5, '2027-01-02 08:52:03.304703+00', 'done', 'reserve', 'do', 1, '01a2d599-4779-758b-8a24-a44947e48d83', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 6, '2027-01-02 08:52:03.30472+00', 'asked', 'authorize', 'do', 1, '01a2d599-4c55-734e-961c-8bbdc0e1aa69', NULL, NULL, NULL),
	('1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', 3, '2027-01-02 08:52:03.304724+00', 'done', 'price', 'do', 1, '01a2d599-4894-7383-8fbe-c695cd689893', NULL, NULL, NULL),
	('1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', 4, '2027-01-02 08:52:03.304727+00', 'asked', 'reserve', 'do', 1, '01a2d599-4c66-74d9-8c4b-2f0ab9a1227b', NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 5, '2027-01-02 08:52:03.546231+00', 'done', 'reserve', 'do', 1, '01a2d599-48ed-718e-8932-436136f6e8cf', NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 6, '2027-01-02 08:52:03.546246+00', 'asked', 'authorize', 'do', 1, '01a2d599-4d53-71dc-83d1-5afc88159f7c', NULL, NULL, NULL),
	('70867181-1a92-8dee-9b47-949e681fd04b', 3, '2027-01-02 08:52:03.54625+00', 'done', 'price', 'do', 1, '01a2d599-48a0-7305-843e-98c318d58761', NULL, NULL, NULL),
	('70867181-1a92-8dee-9b47-949e681fd04b', 4, '2027-01-02 08:52:03.546253+00', 'asked', 'reserve', 'do', 1, '01a2d599-4d54-71e5-a7fc-529e531285d8', NULL, NULL, NULL),
	('ae75d759-562c-8610-9a54-e8d85993e135', 5, '2027-01-02 08:52:03.546256+00', 'done', 'reserve', 'do', 1, '01a2d599-48ec-7ace-870c-e4700d5dabea', NULL, NULL, NULL),
	('ae75d759-562c-8610-9a54-e8d85993e135', 6, '2027-01-02 08:52:03.546259+00', 'asked', 'authorize', 'do', 1, '01a2d599-4d54-71e5-a7fc-529fb017c88e', NULL, NULL, NULL),
	('b839cc58-7748-8725-b75e-9ab9e25853e3', 3, '2027-01-02 08:52:03.546262+00', 'done', 'price', 'do', 1, '01a2d599-4929-74c0-87de-0028679f210f', NULL, NULL, NULL),
	('b839cc58-7748-8725-b75e-9ab9e25853e3', 4, '2027-01-02 08:52:03.546266+00', 'asked', 'reserve', 'do', 1, '01a2d599-4d55-70e0-a5fb-55b585127278', NULL, NULL, NULL),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 3, '2027-01-02 08:52:03.803886+00', 'done', 'price', 'do', 1, '01a2d599-4974-782a-8a8e-887ba6d697a8', NULL, NULL, NULL),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 4, '2027-01-02 08:52:03.8039+00', 'asked', 'reserve', 'do', 1, '01a2d599-4e36-7081-a4f6-8be4d3c7a760', NULL, NULL, NULL),
	('3e9bbdec-172b-81d8-a404-47b68018930a', 3, '2027-01-02 08:52:03.804097+00', 'done', 'price', 'do', 1, '01a2d599-4975-7688-821b-934233cd010f', NULL, NULL, NULL),
	('3e9bbdec-172b-81d8-a404-47b68018930a', 4, '2027-01-02 08:52:03.804102+00', 'asked', 'reserve', 'do', 1, '01a2d599-4e48-77a9-a6ea-feb773722d98', NULL, NULL, NULL),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 3, '2027-01-02 08:52:03.804105+00', 'done', 'price', 'do', 1, '01a2d599-4975-712c-8a3d-b9576b9d55d3', NULL, NULL, NULL),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 4, '2027-01-02 08:52:03.804108+00', 'asked', 'reserve', 'do', 1, '01a2d599-4e49-718d-83f1-d391e88d1cae', NULL, NULL, NULL),
	('62129ffb-3a1c-8da5-bdd9-ce8d8a683a11', 5, '2027-01-02 08:52:03.804111+00', 'done', 'reserve', 'do', 1, '01a2d599-49c2-744a-804f-888e3eaf0091', NULL, NULL, NULL),
	('62129ffb-3a1c-8da5-bdd9-ce8d8a683a11', 6, '2027-01-02 08:52:03.804114+00', 'asked', 'authorize', 'do', 1, '01a2d599-4e49-718d-83f1-d3921255ea67', NULL, NULL, NULL),
	('6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', 5, '2027-01-02 08:52:03.804116+00', 'done', 'reserve', 'do', 1, '01a2d599-49c3-7695-8458-25eaa8d98175', NULL, NULL, NULL),
	('6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', 6, '2027-01-02 08:52:03.804119+00', 'asked', 'authorize', 'do', 1, '01a2d599-4e4a-73cb-ad88-08b70f20667e', NULL, NULL, NULL),
	('faf29abb-89e4-8644-8232-d182382021a7', 5, '2027-01-02 08:52:03.804122+00', 'done', 'reserve', 'do', 1, '01a2d599-49c2-70fd-826b-8f993267a512', NULL, NULL, NULL),
	('faf29abb-89e4-8644-8232-d182382021a7', 6, '2027-01-02 08:52:03.804125+00', 'asked', 'authorize', 'do', 1, '01a2d599-4e4a-73cb-ad88-08b838535ae4', NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 5, '2027-01-02 08:52:03.867711+00', 'done', 'reserve', 'do', 1, '01a2d599-4a69-7bd2-8cb5-73c948aaff53', NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 6, '2027-01-02 08:52:03.867726+00', 'asked', 'authorize', 'do', 1, '01a2d599-4e94-707d-bdd4-b4ac7b8823e3', NULL, NULL, NULL),
	('bcf4f029-d450-8b3e-a7e4-3c709c82091f', 5, '2027-01-02 08:52:04.058793+00', 'unknown', 'reserve', 'do', 1, NULL, 'the command became a dead letter (final): Invalid', NULL, NULL),
	('bcf4f029-d450-8b3e-a7e4-3c709c82091f', 6, '2027-01-02 08:52:04.058807+00', 'stuck', NULL, NULL, NULL, NULL, 'reserve: the command became a dead letter (final): Invalid', NULL, NULL),
	('228a8113-9ec7-8938-9d68-147be98543fb', 5, '2027-01-02 08:52:04.058811+00', 'done', 'reserve', 'do', 1, '01a2d599-4b79-7b96-803c-b15a65eead5b', NULL, NULL, NULL),
	('228a8113-9ec7-8938-9d68-147be98543fb', 6, '2027-01-02 08:52:04.058815+00', 'asked', 'authorize', 'do', 1, '01a2d599-4f41-703f-8388-4092fd1c2879', NULL, NULL, NULL),
	('1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', 5, '2027-01-02 08:52:04.205408+00', 'done', 'reserve', 'do', 1, '01a2d599-4c67-7d31-87cf-ab16c68af339', NULL, NULL, NULL),
	('1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', 6, '2027-01-02 08:52:04.205524+00', 'asked', 'authorize', 'do', 1, '01a2d599-4fd8-7581-b4a9-eeff38cc77e8', NULL, NULL, NULL),
	('6641b0a6-52e1-861e-bae1-f7e1fe08fd37', 6, '2027-01-02 08:52:04.325172+00', 'done', 'seat#ana', 'do', 1, '01a2d599-49fa-7f45-839b-0a092e2cce58', NULL, NULL, NULL);
INSERT INTO malote.saga_log VALUES
	('b839cc58-7748-8725-b75e-9ab9e25853e3', 5, '2027-01-02 08:52:04.325188+00', 'done', 'reserve', 'do', 1, '01a2d599-4d56-7576-8150-6c697558f495', NULL, NULL, NULL),
	('b839cc58-7748-8725-b75e-9ab9e25853e3', 6, '2027-01-02 08:52:04.325192+00', 'asked', 'authorize', 'do', 1, '01a2d599-5055-70c5-838c-2b9537555061', NULL, NULL, NULL),
	('70867181-1a92-8dee-9b47-949e681fd04b', 5, '2027-01-02 08:52:04.325195+00', 'done', 'reserve', 'do', 1, '01a2d599-4d55-7381-83b6-ba578c2bf35c', NULL, NULL, NULL),
	('70867181-1a92-8dee-9b47-949e681fd04b', 6, '2027-01-02 08:52:04.325199+00', 'asked', 'authorize', 'do', 1, '01a2d599-5055-70c5-838c-2b96e64a949d', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 7, '2027-01-02 08:52:04.325202+00', 'done', 'authorize', 'do', 1, '01a2d599-4c56-73c0-833a-493d17262088', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 8, '2027-01-02 08:52:04.325205+00', 'left_out', 'approval', 'do', 1, '01a2d599-4c56-73c0-833a-493d17262088', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 9, '2027-01-02 08:52:04.325208+00', 'left_out', 'delay', 'do', 1, '01a2d599-4c56-73c0-833a-493d17262088', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 10, '2027-01-02 08:52:04.325211+00', 'asked', 'capture', 'do', 1, '01a2d599-505f-7170-8d83-2ad745fa5dfb', NULL, NULL, NULL),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 5, '2027-01-02 08:52:04.461556+00', 'done', 'reserve', 'do', 1, '01a2d599-4e4a-7f30-86f5-010f97046753', NULL, NULL, NULL),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 6, '2027-01-02 08:52:04.461571+00', 'asked', 'authorize', 'do', 1, '01a2d599-50e0-7472-9506-04595f3c511b', NULL, NULL, NULL),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 5, '2027-01-02 08:52:04.461575+00', 'done', 'reserve', 'do', 1, '01a2d599-4e37-7696-8273-9716976fe3ae', NULL, NULL, NULL),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 6, '2027-01-02 08:52:04.461579+00', 'asked', 'authorize', 'do', 1, '01a2d599-50e1-7475-81f8-02868025106e', NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 7, '2027-01-02 08:52:04.461582+00', 'done', 'authorize', 'do', 1, '01a2d599-4d54-71aa-82e6-1a20854320b4', NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 8, '2027-01-02 08:52:04.461585+00', 'left_out', 'approval', 'do', 1, '01a2d599-4d54-71aa-82e6-1a20854320b4', NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 9, '2027-01-02 08:52:04.461588+00', 'left_out', 'delay', 'do', 1, '01a2d599-4d54-71aa-82e6-1a20854320b4', NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 10, '2027-01-02 08:52:04.461591+00', 'asked', 'capture', 'do', 1, '01a2d599-50e1-7475-81f8-028799ba7c1a', NULL, NULL, NULL),
	('6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', 7, '2027-01-02 08:52:04.461594+00', 'refused', 'authorize', 'do', 1, '01a2d599-4e4b-7c6f-8c51-4d705a5c8538', 'the card is declined', NULL, NULL),
	('6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', 8, '2027-01-02 08:52:04.461597+00', 'turned_back', NULL, NULL, NULL, '01a2d599-4e4b-7c6f-8c51-4d705a5c8538', 'authorize: the card is declined', NULL, NULL),
	('6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', 9, '2027-01-02 08:52:04.4616+00', 'asked', 'reserve', 'undo', 1, '01a2d599-50e2-74af-b0e3-cb17f751672e', NULL, NULL, NULL),
	('3e9bbdec-172b-81d8-a404-47b68018930a', 5, '2027-01-02 08:52:04.461603+00', 'done', 'reserve', 'do', 1, '01a2d599-4e49-7969-8450-800f70e762ad', NULL, NULL, NULL),
	('3e9bbdec-172b-81d8-a404-47b68018930a', 6, '2027-01-02 08:52:04.461606+00', 'asked', 'authorize', 'do', 1, '01a2d599-50e2-74af-b0e3-cb18c2e24b46', NULL, NULL, NULL),
	('faf29abb-89e4-8644-8232-d182382021a7', 7, '2027-01-02 08:52:04.58516+00', 'done', 'authorize', 'do', 1, '01a2d599-4e4b-7a66-8943-01da6c0e5898', NULL, NULL, NULL),
	('faf29abb-89e4-8644-8232-d182382021a7', 8, '2027-01-02 08:52:04.58522+00', 'left_out', 'approval', 'do', 1, '01a2d599-4e4b-7a66-8943-01da6c0e5898', NULL, NULL, NULL),
	('faf29abb-89e4-8644-8232-d182382021a7', 9, '2027-01-02 08:52:04.585224+00', 'left_out', 'delay', 'do', 1, '01a2d599-4e4b-7a66-8943-01da6c0e5898', NULL, NULL, NULL),
	('faf29abb-89e4-8644-8232-d182382021a7', 10, '2027-01-02 08:52:04.585227+00', 'asked', 'capture', 'do', 1, '01a2d599-5155-7375-a3ce-35682163ad53', NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 7, '2027-01-02 08:52:04.58523+00', 'done', 'authorize', 'do', 1, '01a2d599-4e95-71d2-8657-a45ce7e6c3a3', NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 8, '2027-01-02 08:52:04.585233+00', 'left_out', 'approval', 'do', 1, '01a2d599-4e95-71d2-8657-a45ce7e6c3a3', NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 9, '2027-01-02 08:52:04.585235+00', 'left_out', 'delay', 'do', 1, '01a2d599-4e95-71d2-8657-a45ce7e6c3a3', NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 10, '2027-01-02 08:52:04.585239+00', 'asked', 'capture', 'do', 1, '01a2d599-5156-70cb-aa83-abff0c74f570', NULL, NULL, NULL),
	('228a8113-9ec7-8938-9d68-147be98543fb', 7, '2027-01-02 08:52:04.713484+00', 'done', 'authorize', 'do', 1, '01a2d599-4f42-7948-8a8b-f562ef563fef', NULL, NULL, NULL),
	('228a8113-9ec7-8938-9d68-147be98543fb', 8, '2027-01-02 08:52:04.7135+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for booking.approved.v1', NULL, NULL),
	('1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', 7, '2027-01-02 08:52:04.713505+00', 'done', 'authorize', 'do', 1, '01a2d599-4fd9-7df8-89b3-ec34be25eb39', NULL, NULL, NULL),
	('1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', 8, '2027-01-02 08:52:04.713508+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for booking.approved.v1', NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 11, '2027-01-02 08:52:04.761323+00', 'done', 'capture', 'do', 1, '01a2d599-5060-7bbd-89c3-4b3bd36617f6', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 12, '2027-01-02 08:52:04.761339+00', 'asked', 'confirm', 'do', 1, '01a2d599-5214-75ca-8daa-4f8099973125', NULL, NULL, NULL),
	('b839cc58-7748-8725-b75e-9ab9e25853e3', 7, '2027-01-02 08:52:04.761343+00', 'done', 'authorize', 'do', 1, '01a2d599-5056-7545-8083-6aaa1dca0175', NULL, NULL, NULL),
	('b839cc58-7748-8725-b75e-9ab9e25853e3', 8, '2027-01-02 08:52:04.761346+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for booking.approved.v1', NULL, NULL),
	('70867181-1a92-8dee-9b47-949e681fd04b', 7, '2027-01-02 08:52:04.761349+00', 'done', 'authorize', 'do', 1, '01a2d599-5056-7f5b-8b21-59985073d02a', NULL, NULL, NULL),
	('70867181-1a92-8dee-9b47-949e681fd04b', 8, '2027-01-02 08:52:04.761353+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for booking.approved.v1', NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 11, '2027-01-02 08:52:04.761356+00', 'done', 'capture', 'do', 1, '01a2d599-50e2-7ec7-8e94-ea8fc9d46dc4', NULL, NULL, NULL),
	('582b28c0-ab56-89af-b84e-3d7165a5ef9a', 12, '2027-01-02 08:52:04.76136+00', 'asked', 'confirm', 'do', 1, '01a2d599-5215-73e7-8796-1d43cd78836d', NULL, NULL, NULL),
	('3e9bbdec-172b-81d8-a404-47b68018930a', 7, '2027-01-02 08:52:04.825474+00', 'done', 'authorize', 'do', 1, '01a2d599-50e3-784b-88a6-a9c065faca17', NULL, NULL, NULL),
	('3e9bbdec-172b-81d8-a404-47b68018930a', 8, '2027-01-02 08:52:04.82549+00', 'left_out', 'approval', 'do', 1, '01a2d599-50e3-784b-88a6-a9c065faca17', NULL, NULL, NULL),
	('3e9bbdec-172b-81d8-a404-47b68018930a', 9, '2027-01-02 08:52:04.825494+00', 'asked', 'delay', 'do', 1, NULL, 'sleeps for 3650d', NULL, NULL),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 7, '2027-01-02 08:52:04.881304+00', 'done', 'authorize', 'do', 1, '01a2d599-50e1-7f32-86b0-9d1cf3869095', NULL, NULL, NULL),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 8, '2027-01-02 08:52:04.881321+00', 'left_out', 'approval', 'do', 1, '01a2d599-50e1-7f32-86b0-9d1cf3869095', NULL, NULL, NULL),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 9, '2027-01-02 08:52:04.881325+00', 'left_out', 'delay', 'do', 1, '01a2d599-50e1-7f32-86b0-9d1cf3869095', NULL, NULL, NULL),
	('f0d55c0f-862a-83ea-9785-46186d3cb3a8', 10, '2027-01-02 08:52:04.881328+00', 'asked', 'capture', 'do', 1, '01a2d599-528d-7746-9758-00566333fc7f', NULL, NULL, NULL),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 7, '2027-01-02 08:52:04.881331+00', 'done', 'authorize', 'do', 1, '01a2d599-50e2-7e9f-8eba-06528bafec86', NULL, NULL, NULL),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 8, '2027-01-02 08:52:04.881335+00', 'left_out', 'approval', 'do', 1, '01a2d599-50e2-7e9f-8eba-06528bafec86', NULL, NULL, NULL),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 9, '2027-01-02 08:52:04.881338+00', 'left_out', 'delay', 'do', 1, '01a2d599-50e2-7e9f-8eba-06528bafec86', NULL, NULL, NULL),
	('585840be-6e0d-8d4c-a0f4-fa5acb6efacb', 10, '2027-01-02 08:52:04.881341+00', 'asked', 'capture', 'do', 1, '01a2d599-528e-7733-8d6c-50594417ab77', NULL, NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 11, '2027-01-02 08:52:04.948399+00', 'refused', 'capture', 'do', 1, '01a2d599-5157-7792-883d-846d645ed4a8', 'the card is declined', NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 12, '2027-01-02 08:52:04.948414+00', 'turned_back', NULL, NULL, NULL, '01a2d599-5157-7792-883d-846d645ed4a8', 'capture: the card is declined', NULL, NULL),
	('f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', 13, '2027-01-02 08:52:04.948418+00', 'asked', 'authorize', 'undo', 1, '01a2d599-52d3-75db-8fd8-763edc3852d5', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 13, '2027-01-02 08:52:05.067357+00', 'done', 'confirm', 'do', 1, '01a2d599-5215-7f94-8e3e-bea0693b87a3', NULL, NULL, NULL),
	('c981d70f-d5f2-83bd-9b5d-e9f0bb14122f', 14, '2027-01-02 08:52:05.067375+00', 'completed', NULL, NULL, NULL, '01a2d599-5215-7f94-8e3e-bea0693b87a3', NULL, NULL, NULL),
	('fe7c747a-4fa0-88c7-9eeb-9391a44d119e', 3, '2027-01-02 08:52:06.152689+00', 'ignored', NULL, NULL, 0, '70256152-5c2b-4682-944f-551b13f36134', 'booking.approved.v1: arrived early, and is kept for step "approval"', NULL, NULL),
	('ae75d759-562c-8610-9a54-e8d85993e135', 7, '2027-01-02 08:52:06.18496+00', 'turned_back', NULL, NULL, NULL, 'cd0efa17-5dd9-4b7f-b598-a7878583d737', 'hotel asked for it: the guest is ill', 'hotel', NULL),
	('ae75d759-562c-8610-9a54-e8d85993e135', 8, '2027-01-02 08:52:06.184975+00', 'unknown', 'authorize', 'do', 1, NULL, 'the saga began to compensate before the reply arrived', 'hotel', NULL),
	('ae75d759-562c-8610-9a54-e8d85993e135', 9, '2027-01-02 08:52:06.18498+00', 'asked', 'authorize', 'undo', 1, '01a2d599-57a3-732b-acfa-126fd8ce0e46', NULL, 'hotel', NULL),
	('b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95', 5, '2027-01-02 08:52:06.355864+00', 'silent', 'reserve', 'do', 1, NULL, 'no answer within 315360000s', NULL, NULL),
	('b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95', 6, '2027-01-02 08:52:06.355975+00', 'unknown', 'reserve', 'do', 1, NULL, 'no answer within 315360000s', NULL, NULL),
	('b4af0ce5-caf8-86f4-9cf7-ff2d215b8b95', 7, '2027-01-02 08:52:06.355979+00', 'stuck', NULL, NULL, NULL, NULL, 'reserve: no answer within 315360000s', NULL, NULL),
	('234e15d5-01fe-8983-825c-b4ff693dc568', 1, '2027-01-02 08:52:06.808171+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('234e15d5-01fe-8983-825c-b4ff693dc568', 2, '2027-01-02 08:52:06.808193+00', 'asked', 'price', 'do', 1, '01a2d599-5a10-7323-b10b-946c911619f5', NULL, NULL, NULL),
	('234e15d5-01fe-8983-825c-b4ff693dc568', 3, '2027-01-02 08:52:06.933106+00', 'done', 'price', 'do', 1, '01a2d599-5a11-7708-8e65-8d75acc2955e', NULL, NULL, NULL),
	('234e15d5-01fe-8983-825c-b4ff693dc568', 4, '2027-01-02 08:52:06.933123+00', 'asked', 'reserve', 'do', 1, '01a2d599-5a91-75c8-a071-bd7c96d745d7', NULL, NULL, NULL),
	('234e15d5-01fe-8983-825c-b4ff693dc568', 5, '2027-01-02 08:52:07.011693+00', 'done', 'reserve', 'do', 1, '01a2d599-5a92-7315-876c-dbb2f0176c40', NULL, NULL, NULL),
	('234e15d5-01fe-8983-825c-b4ff693dc568', 6, '2027-01-02 08:52:07.011708+00', 'asked', 'authorize', 'do', 1, '01a2d599-5ae1-733a-a93a-5d9ea16f150c', NULL, NULL, NULL);
INSERT INTO malote.scheduled VALUES
	('95399e4e-e316-5a32-beb8-b0931fe8d9cf', '2036-12-30 08:52:01.446281+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 'fe7c747a-4fa0-88c7-9eeb-9391a44d119e', '{"source":"hotel","datacontenttype":"application/json","correlationid":"approved-early","causationid":"25a3e880-3856-4169-b0fb-c232610a1046","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"fe7c747a-4fa0-88c7-9eeb-9391a44d119e","malotesagaorigin":"1798879921345.0.0f4a131946cc3953"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a7072696365227d', '2027-01-02 08:52:01.446286+00'),
	('e1d815be-312a-5481-93d7-9b0d250eba29', '2036-12-30 08:52:02.256483+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '0d447d90-c1d7-8743-8ac6-b95917611d62', '{"source":"hotel","datacontenttype":"application/json","correlationid":"step","causationid":"01a2d599-4545-7f8e-8158-7c5eb1a73364","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"0d447d90-c1d7-8743-8ac6-b95917611d62","malotesagaorigin":"1798879921369.0.d24bf2d69e5817f2"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a72657365727665227d', '2027-01-02 08:52:02.256485+00'),
	('0a5ed870-cb35-5c20-96db-a27254b569ca', '2036-12-30 08:52:02.504811+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 'c388271e-c015-87d0-a1c2-afa4cafed1eb', '{"source":"hotel","datacontenttype":"application/json","correlationid":"step-cancelled","causationid":"01a2d599-4580-7591-8d80-2d1e16f4578c","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"c388271e-c015-87d0-a1c2-afa4cafed1eb","malotesagaorigin":"1798879921390.0.b507fed655353465"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a72657365727665227d', '2027-01-02 08:52:02.504814+00'),
	('72131168-2a63-5fbe-a0e0-fa462522da89', '2036-12-30 08:52:02.694179+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '6641b0a6-52e1-861e-bae1-f7e1fe08fd37', '{"source":"hotel","datacontenttype":"application/json","correlationid":"group","causationid":"b7e28f29-ac00-49cc-8896-08848bc69696","malotesaga":"tour","malotesagaversion":"1","malotesagaid":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37","malotesagaorigin":"1798879922404.0.58b61b97866f875c"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a7365617423626961227d', '2027-01-02 08:52:02.694181+00'),
	('27da98cd-c63b-5005-8fb8-37b085de1e10', '2036-12-30 08:52:02.694187+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '6641b0a6-52e1-861e-bae1-f7e1fe08fd37', '{"source":"hotel","datacontenttype":"application/json","correlationid":"group","causationid":"b7e28f29-ac00-49cc-8896-08848bc69696","malotesaga":"tour","malotesagaversion":"1","malotesagaid":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37","malotesagaorigin":"1798879922404.0.58b61b97866f875c"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a73656174236361696f227d', '2027-01-02 08:52:02.694188+00'),
	('fedbeff9-fbd1-5112-8208-ec61f5febb7d', '2036-12-30 08:52:02.694193+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '6641b0a6-52e1-861e-bae1-f7e1fe08fd37', '{"source":"hotel","datacontenttype":"application/json","correlationid":"group","causationid":"b7e28f29-ac00-49cc-8896-08848bc69696","malotesaga":"tour","malotesagaversion":"1","malotesagaid":"6641b0a6-52e1-861e-bae1-f7e1fe08fd37","malotesagaorigin":"1798879922404.0.58b61b97866f875c"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a696e73757265227d', '2027-01-02 08:52:02.694194+00'),
	('7f3ba47f-cac4-54cd-8e9f-c99b075c4252', '2036-12-30 08:52:04.620614+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 'faf29abb-89e4-8644-8232-d182382021a7', '{"source":"hotel","datacontenttype":"application/json","correlationid":"pivot","causationid":"01a2d599-4e4b-7a66-8943-01da6c0e5898","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"faf29abb-89e4-8644-8232-d182382021a7","malotesagaorigin":"1798879921505.0.8b4210b43a3646a7"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a63617074757265227d', '2027-01-02 08:52:04.620619+00'),
	('b1846463-318b-5db0-a1fa-70a9b416be81', '2036-12-30 08:52:04.733357+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '228a8113-9ec7-8938-9d68-147be98543fb', '{"source":"hotel","datacontenttype":"application/json","correlationid":"unapproved","causationid":"01a2d599-4f42-7948-8a8b-f562ef563fef","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"228a8113-9ec7-8938-9d68-147be98543fb","malotesagaorigin":"1798879921829.0.0516c4e3459f4aac"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-02 08:52:04.733361+00'),
	('db293ef3-abd2-5dbd-8552-6e67471967b8', '2036-12-30 08:52:04.733389+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '1aa2cacd-ca44-8b91-a228-fe4507bdc7f4', '{"source":"hotel","datacontenttype":"application/json","correlationid":"approved","causationid":"01a2d599-4fd9-7df8-89b3-ec34be25eb39","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"1aa2cacd-ca44-8b91-a228-fe4507bdc7f4","malotesagaorigin":"1798879922040.0.3c442f7fd95c0394"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-02 08:52:04.733391+00'),
	('9bc0bc43-08d1-5970-900c-f8e9ce7de8a0', '2036-12-30 08:52:04.777254+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 'b839cc58-7748-8725-b75e-9ab9e25853e3', '{"source":"hotel","datacontenttype":"application/json","correlationid":"cancelled","causationid":"01a2d599-5056-7545-8083-6aaa1dca0175","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"b839cc58-7748-8725-b75e-9ab9e25853e3","malotesagaorigin":"1798879922208.0.dae40305f4489220"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-02 08:52:04.777256+00'),
	('f98bb2ed-e833-56b5-a10e-5da9056ed6e8', '2036-12-30 08:52:04.777262+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '70867181-1a92-8dee-9b47-949e681fd04b', '{"source":"hotel","datacontenttype":"application/json","correlationid":"never-approved","causationid":"01a2d599-5056-7f5b-8b21-59985073d02a","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"70867181-1a92-8dee-9b47-949e681fd04b","malotesagaorigin":"1798879922086.0.88bced8f8f4e0dfb"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-02 08:52:04.777264+00'),
	('6886fba5-746f-51b1-9624-b12c6949cb59', '2036-12-30 08:52:04.777269+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '582b28c0-ab56-89af-b84e-3d7165a5ef9a', '{"source":"hotel","datacontenttype":"application/json","correlationid":"after-pivot","causationid":"01a2d599-50e2-7ec7-8e94-ea8fc9d46dc4","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"582b28c0-ab56-89af-b84e-3d7165a5ef9a","malotesagaorigin":"1798879921534.0.bad6277e0006a356"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a636f6e6669726d227d', '2027-01-02 08:52:04.77727+00'),
	('c6581765-5c04-59f7-9d69-5f54558f4577', '2036-12-30 08:52:04.849224+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '3e9bbdec-172b-81d8-a404-47b68018930a', '{"source":"hotel","datacontenttype":"application/json","correlationid":"asleep","causationid":"01a2d599-50e3-784b-88a6-a9c065faca17","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"3e9bbdec-172b-81d8-a404-47b68018930a","malotesagaorigin":"1798879922293.0.6d7ad55e3c314f60"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a64656c6179227d', '2027-01-02 08:52:04.849231+00'),
	('3504d891-19e2-53ee-ac0b-f006dc67cdfe', '2036-12-30 08:52:04.908571+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 'f0d55c0f-862a-83ea-9785-46186d3cb3a8', '{"source":"hotel","datacontenttype":"application/json","correlationid":"deferred","causationid":"01a2d599-50e1-7f32-86b0-9d1cf3869095","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f0d55c0f-862a-83ea-9785-46186d3cb3a8","malotesagaorigin":"1798879922326.0.7beea12d4e1fbabc"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a63617074757265227d', '2027-01-02 08:52:04.908577+00'),
	('b06ea8d6-8d09-53c0-9c68-1d5adb25e162', '2036-12-30 08:52:04.90861+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '585840be-6e0d-8d4c-a0f4-fa5acb6efacb', '{"source":"hotel","datacontenttype":"application/json","correlationid":"replied","causationid":"01a2d599-50e2-7e9f-8eba-06528bafec86","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"585840be-6e0d-8d4c-a0f4-fa5acb6efacb","malotesagaorigin":"1798879922367.0.e5376596c93bd7d9"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a63617074757265227d', '2027-01-02 08:52:04.908612+00'),
	('a0c524d2-a0fe-5ff3-89b6-de58cff271b1', '2036-12-30 08:52:04.959296+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 'f9450c57-41fc-8a03-b6e3-9d8fb4831f0d', '{"source":"hotel","datacontenttype":"application/json","correlationid":"effect-undo","causationid":"01a2d599-5157-7792-883d-846d645ed4a8","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"f9450c57-41fc-8a03-b6e3-9d8fb4831f0d","malotesagaorigin":"1798879921663.0.ae349b000536f033"}', '\x7b2274696d6572223a22756e646f3a313a646561646c696e653a617574686f72697a65227d', '2027-01-02 08:52:04.959302+00'),
	('f7e8a8f6-0d86-5cbc-be33-e022b09bb7a3', '2036-12-30 08:52:03.819509+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '62129ffb-3a1c-8da5-bdd9-ce8d8a683a11', '{"source":"hotel","datacontenttype":"application/json","correlationid":"effect","causationid":"01a2d599-49c2-744a-804f-888e3eaf0091","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"62129ffb-3a1c-8da5-bdd9-ce8d8a683a11","malotesagaorigin":"1798879921449.0.b097a6d55c3e2aca"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617574686f72697a65227d', '2027-01-02 08:52:03.819511+00'),
	('513f188b-5a61-5ac9-923b-0c9c0ca74bc9', '2036-12-30 08:52:04.473393+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '6da8471a-cf9e-8620-a4f2-fe28fe6cfdba', '{"source":"hotel","datacontenttype":"application/json","correlationid":"step-undo","causationid":"01a2d599-4e4b-7c6f-8c51-4d705a5c8538","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"6da8471a-cf9e-8620-a4f2-fe28fe6cfdba","malotesagaorigin":"1798879921556.0.2291f5037bd67927"}', '\x7b2274696d6572223a22756e646f3a313a646561646c696e653a72657365727665227d', '2027-01-02 08:52:04.473395+00'),
	('563a603d-5fec-5125-a458-48422348379c', '2036-12-30 08:52:06.205558+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 'ae75d759-562c-8610-9a54-e8d85993e135', '{"source":"hotel","datacontenttype":"application/json","correlationid":"effect-cancelled","causationid":"cd0efa17-5dd9-4b7f-b598-a7878583d737","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"ae75d759-562c-8610-9a54-e8d85993e135","malotesagaorigin":"1798879921482.0.078df1c8770a62b0"}', '\x7b2274696d6572223a22756e646f3a313a646561646c696e653a617574686f72697a65227d', '2027-01-02 08:52:06.205562+00'),
	('36d7cf13-602d-529b-bb4d-a850700d903f', '2036-12-30 08:52:07.017266+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '234e15d5-01fe-8983-825c-b4ff693dc568', '{"source":"hotel","datacontenttype":"application/json","correlationid":"in-flight","causationid":"01a2d599-5a92-7315-876c-dbb2f0176c40","malotesaga":"booking","malotesagaversion":"1","malotesagaid":"234e15d5-01fe-8983-825c-b4ff693dc568","malotesagaorigin":"1798879926458.0.43e60875685bf15b"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617574686f72697a65227d', '2027-01-02 08:52:07.017271+00');
INSERT INTO malote.setting VALUES
	('partitions-frozen', 1),
	('replayable', 4727073600),
	('handled:"hotel.sagas":tour.seat.undo.done;', 1798879920),
	('handled:"hotel.sagas":booking.capture.done;', 1798879920),
	('handled:"hotel.sagas":booking.authorize.undo.done;', 1798879920),
	('handled:"hotel.sagas":booking.confirm.done;', 1798879920),
	('handled:"hotel.sagas":booking.price.refused;', 1798879920),
	('handled:"hotel.sagas":booking.price.done;', 1798879920),
	('handled:"hotel.sagas":booking.authorize.done;', 1798879920),
	('handled:"hotel.sagas":booking.reserve.undo.done;', 1798879920),
	('handled:"hotel.sagas":booking.authorize.refused;', 1798879921),
	('handled:"hotel.sagas":tour.seat.done;', 1798879921),
	('handled:"hotel.sagas":malote.saga.given-up.v1;', 1798879921),
	('handled:"hotel.sagas":booking.reserve.undo.refused;', 1798879921),
	('handled:"hotel.sagas":booking.capture.refused;', 1798879921),
	('handled:"hotel.sagas":booking.price.undo.done;', 1798879921),
	('handled:"hotel.sagas":tour.seat.undo.refused;', 1798879921),
	('handled:"hotel.sagas":tour.insure.done;', 1798879921),
	('handled:"hotel.sagas":hotel.saga-timer.v1;', 1798879921),
	('handled:"hotel.sagas":booking.price.undo.refused;', 1798879921),
	('handled:"hotel.sagas":booking.confirm.refused;', 1798879921),
	('retry:"hotel":attempts:booking.authorize', 20),
	('retry:"hotel":attempts:booking.authorize.undo', 20),
	('handled:"hotel.sagas":tour.seat.refused;', 1798879921),
	('handled:"hotel.sagas":booking.reserve.done;', 1798879921),
	('handled:"hotel.sagas":tour.insure.refused;', 1798879921),
	('handled:"hotel.sagas":booking.reserve.refused;', 1798879921),
	('handled:"hotel.sagas":booking.authorize.undo.refused;', 1798879921),
	('retry:"hotel":attempts:booking.capture', 20),
	('retry:"hotel":attempts:booking.confirm', 20),
	('retry:"hotel":attempts:booking.price', 20),
	('retry:"hotel":attempts:booking.price.undo', 20),
	('retry:"hotel":attempts:booking.reserve', 20),
	('retry:"hotel":attempts:booking.reserve.undo', 20),
	('retry:"hotel":attempts:tour.insure', 20),
	('retry:"hotel":attempts:tour.seat', 20),
	('retry:"hotel":attempts:tour.seat.undo', 20),
	('retry:"hotel":seconds:booking.authorize', 3153600000),
	('retry:"hotel":seconds:booking.authorize.undo', 3153600000),
	('retry:"hotel":seconds:booking.capture', 3153600000),
	('retry:"hotel":seconds:booking.confirm', 3153600000),
	('retry:"hotel":seconds:booking.price', 3153600000),
	('retry:"hotel":seconds:booking.price.undo', 3153600000),
	('retry:"hotel":seconds:booking.reserve', 3153600000),
	('retry:"hotel":seconds:booking.reserve.undo', 3153600000),
	('retry:"hotel":seconds:tour.insure', 3153600000),
	('retry:"hotel":seconds:tour.seat', 3153600000),
	('retry:"hotel":seconds:tour.seat.undo', 3153600000),
	('retry:"hotel.sagas":attempts:booking.authorize.done', 20),
	('retry:"hotel.sagas":attempts:booking.authorize.refused', 20),
	('retry:"hotel.sagas":attempts:booking.authorize.undo.done', 20),
	('retry:"hotel.sagas":attempts:booking.authorize.undo.refused', 20),
	('retry:"hotel.sagas":attempts:booking.capture.done', 20),
	('retry:"hotel.sagas":attempts:booking.capture.refused', 20),
	('backlog:hotel', 0),
	('backlog-since:hotel', 1798879926556),
	('backlog:hotel.sagas', 0),
	('backlog-since:hotel.sagas', 1798879926600),
	('retry:"hotel.sagas":attempts:booking.confirm.done', 20),
	('retry:"hotel.sagas":attempts:booking.confirm.refused', 20),
	('retry:"hotel.sagas":attempts:booking.price.done', 20),
	('retry:"hotel.sagas":attempts:booking.price.refused', 20),
	('log:outbox', 4102783011457282141),
	('handled:"hotel":booking.price;', 1798879921),
	('handled:"hotel":booking.capture;', 1798879921),
	('handled:"hotel":booking.price.undo;', 1798879921),
	('handled:"hotel":booking.confirm;', 1798879921),
	('handled:"hotel":tour.seat.undo;', 1798879921),
	('handled:"hotel":booking.authorize.undo;', 1798879921),
	('handled:"hotel":booking.reserve.undo;', 1798879921),
	('handled:"hotel":tour.seat;', 1798879921),
	('handled:"hotel":tour.insure;', 1798879921),
	('handled:"hotel":booking.authorize;', 1798879921),
	('handled:"hotel":booking.reserve;', 1798879921),
	('leader:27617@host', 2),
	('retry:"hotel.sagas":seconds:booking.confirm.refused', 86400),
	('retry:"hotel.sagas":seconds:booking.price.refused', 86400),
	('retry:"hotel.sagas":seconds:booking.price.undo.done', 86400),
	('retry:"hotel.sagas":seconds:booking.price.undo.refused', 86400),
	('retry:"hotel.sagas":seconds:booking.reserve.done', 86400),
	('retry:"hotel.sagas":seconds:booking.reserve.refused', 86400),
	('retry:"hotel.sagas":seconds:booking.reserve.undo.done', 86400),
	('retry:"hotel.sagas":seconds:booking.reserve.undo.refused', 86400),
	('retry:"hotel.sagas":seconds:hotel.saga-timer.v1', 86400),
	('retry:"hotel.sagas":seconds:malote.saga.given-up.v1', 86400),
	('retry:"hotel.sagas":seconds:tour.seat.done', 86400),
	('retry:"hotel.sagas":seconds:tour.seat.refused', 86400),
	('retry:"hotel.sagas":seconds:tour.seat.undo.done', 86400),
	('retry:"hotel.sagas":seconds:tour.seat.undo.refused', 86400),
	('consumer:27617@host;', 1798879926),
	('consumer:27617@host;limits', 1798879926),
	('retry:"hotel.sagas":attempts:booking.price.undo.done', 20),
	('retry:"hotel.sagas":attempts:booking.price.undo.refused', 20),
	('retry:"hotel.sagas":attempts:booking.reserve.done', 20),
	('retry:"hotel.sagas":attempts:booking.reserve.refused', 20),
	('retry:"hotel.sagas":attempts:booking.reserve.undo.done', 20),
	('retry:"hotel.sagas":attempts:booking.reserve.undo.refused', 20),
	('retry:"hotel.sagas":attempts:hotel.saga-timer.v1', 20),
	('retry:"hotel.sagas":attempts:malote.saga.given-up.v1', 20),
	('retry:"hotel.sagas":attempts:tour.insure.done', 20);
INSERT INTO malote.setting VALUES
	('retry:"hotel.sagas":attempts:tour.insure.refused', 20),
	('retry:"hotel.sagas":attempts:tour.seat.done', 20),
	('retry:"hotel.sagas":attempts:tour.seat.refused', 20),
	('retry:"hotel.sagas":attempts:tour.seat.undo.done', 20),
	('retry:"hotel.sagas":attempts:tour.seat.undo.refused', 20),
	('retry:"hotel.sagas":seconds:booking.authorize.done', 86400),
	('retry:"hotel.sagas":seconds:booking.authorize.refused', 86400),
	('retry:"hotel.sagas":seconds:booking.authorize.undo.done', 86400),
	('retry:"hotel.sagas":seconds:booking.authorize.undo.refused', 86400),
	('retry:"hotel.sagas":seconds:booking.capture.done', 86400),
	('retry:"hotel.sagas":seconds:booking.capture.refused', 86400),
	('retry:"hotel.sagas":seconds:booking.confirm.done', 86400),
	('retry:"hotel.sagas":seconds:booking.price.done', 86400),
	('retry:"hotel.sagas":seconds:tour.insure.done', 86400),
	('retry:"hotel.sagas":seconds:tour.insure.refused', 86400);
INSERT INTO malote.store_identity VALUES
	(true, 2698374162016654305, NULL, NULL, '\x9c624d1595514c9aa4a7a4126d5002be1ce5c0ead0e84630a4e17af77044cd7c');
INSERT INTO malote.token_key VALUES
	(true, '\x1623cba467974e27b4633813a42e4a852742ed0873c2473cb7d95830f37be5da');
INSERT INTO malote.traffic VALUES
	('hotel', 'received', 'booking.capture', 'booking.capture', 6, false, '2027-01-02 08:52:04.48022+00', '2027-01-02 08:52:04.961394+00'),
	('hotel', 'received', 'booking.confirm', 'booking.confirm', 2, false, '2027-01-02 08:52:04.872022+00', '2027-01-02 08:52:04.872022+00'),
	('hotel.sagas', 'received', 'booking.replies', 'booking.authorize.done', 11, false, '2027-01-02 08:52:04.275266+00', '2027-01-02 08:52:04.830391+00'),
	('hotel.sagas', 'received', 'booking.replies', 'booking.capture.done', 2, false, '2027-01-02 08:52:04.739482+00', '2027-01-02 08:52:04.753342+00'),
	('hotel.sagas', 'received', 'booking.replies', 'booking.capture.refused', 1, false, '2027-01-02 08:52:04.938102+00', '2027-01-02 08:52:04.938102+00'),
	('hotel.sagas', 'received', 'booking.replies', 'booking.confirm.done', 1, false, '2027-01-02 08:52:05.03946+00', '2027-01-02 08:52:05.03946+00'),
	('hotel', 'published', 'booking.authorize', 'booking.authorize.undo', 2, false, '2027-01-02 08:52:04.980005+00', '2027-01-02 08:52:06.23429+00'),
	('hotel', 'published', 'booking.price', 'booking.price', 19, false, '2027-01-02 08:52:01.440782+00', '2027-01-02 08:52:02.609836+00'),
	('hotel.sagas', 'received', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 23, false, '2027-01-02 08:52:01.343201+00', '2027-01-02 08:52:06.313504+00'),
	('hotel', 'published', 'tour.insure', 'tour.insure', 1, false, '2027-01-02 08:52:02.970903+00', '2027-01-02 08:52:02.970903+00'),
	('hotel', 'published', 'tour.seat', 'tour.seat', 3, false, '2027-01-02 08:52:03.027303+00', '2027-01-02 08:52:03.027303+00'),
	('hotel', 'received', 'booking.authorize', 'booking.authorize.undo', 2, false, '2027-01-02 08:52:05.041134+00', '2027-01-02 08:52:06.282441+00'),
	('hotel', 'published', 'booking.replies', 'booking.price.done', 18, false, '2027-01-02 08:52:01.837868+00', '2027-01-02 08:52:03.459241+00'),
	('hotel', 'published', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 24, false, '2027-01-02 08:52:01.301543+00', '2027-01-02 08:52:06.614922+00'),
	('hotel', 'received', 'booking.price', 'booking.price', 19, false, '2027-01-02 08:52:01.498975+00', '2027-01-02 08:52:03.208261+00'),
	('hotel', 'received', 'tour.insure', 'tour.insure', 1, false, '2027-01-02 08:52:03.619075+00', '2027-01-02 08:52:03.619075+00'),
	('hotel.sagas', 'received', 'booking.replies', 'booking.price.done', 18, false, '2027-01-02 08:52:01.980241+00', '2027-01-02 08:52:03.750492+00'),
	('hotel.sagas', 'received', 'hotel.saga-timer.v1', 'malote.saga.given-up.v1', 1, false, '2027-01-02 08:52:03.941667+00', '2027-01-02 08:52:03.941667+00'),
	('hotel', 'published', 'booking.reserve', 'booking.reserve', 18, false, '2027-01-02 08:52:02.362233+00', '2027-01-02 08:52:03.876068+00'),
	('hotel', 'published', 'hotel.saga-timer.v1', 'malote.saga.given-up.v1', 1, false, '2027-01-02 08:52:03.8432+00', '2027-01-02 08:52:03.8432+00'),
	('hotel', 'published', 'tour.replies', 'tour.seat.done', 1, false, '2027-01-02 08:52:03.906498+00', '2027-01-02 08:52:03.906498+00'),
	('hotel', 'received', 'booking.reserve', 'booking.reserve', 18, false, '2027-01-02 08:52:02.642884+00', '2027-01-02 08:52:04.108266+00'),
	('hotel', 'received', 'tour.seat', 'tour.seat', 3, false, '2027-01-02 08:52:03.700671+00', '2027-01-02 08:52:03.700671+00'),
	('hotel', 'published', 'booking.authorize', 'booking.authorize', 14, false, '2027-01-02 08:52:03.646323+00', '2027-01-02 08:52:04.554632+00'),
	('hotel', 'published', 'booking.replies', 'booking.authorize.refused', 1, false, '2027-01-02 08:52:04.366779+00', '2027-01-02 08:52:04.366779+00'),
	('hotel', 'published', 'booking.replies', 'booking.reserve.done', 14, false, '2027-01-02 08:52:02.731625+00', '2027-01-02 08:52:04.325511+00'),
	('hotel', 'published', 'booking.reserve', 'booking.reserve.undo', 1, false, '2027-01-02 08:52:04.555543+00', '2027-01-02 08:52:04.555543+00'),
	('hotel', 'received', 'booking.authorize', 'booking.authorize', 14, false, '2027-01-02 08:52:03.888783+00', '2027-01-02 08:52:04.593274+00'),
	('hotel', 'received', 'booking.reserve', 'booking.reserve.undo', 1, false, '2027-01-02 08:52:04.615407+00', '2027-01-02 08:52:04.615407+00'),
	('hotel.sagas', 'received', 'booking.replies', 'booking.authorize.refused', 1, false, '2027-01-02 08:52:04.394611+00', '2027-01-02 08:52:04.394611+00'),
	('hotel.sagas', 'received', 'booking.replies', 'booking.reserve.done', 14, false, '2027-01-02 08:52:03.310815+00', '2027-01-02 08:52:04.394611+00'),
	('hotel.sagas', 'received', 'tour.replies', 'tour.seat.done', 1, false, '2027-01-02 08:52:04.267688+00', '2027-01-02 08:52:04.267688+00'),
	('hotel', 'published', 'booking.capture', 'booking.capture', 6, false, '2027-01-02 08:52:04.422031+00', '2027-01-02 08:52:04.931991+00'),
	('hotel', 'published', 'booking.confirm', 'booking.confirm', 2, false, '2027-01-02 08:52:04.824675+00', '2027-01-02 08:52:04.824675+00'),
	('hotel', 'published', 'booking.confirmed.v1', 'booking.confirmed.v1', 1, false, '2027-01-02 08:52:05.11329+00', '2027-01-02 08:52:05.11329+00'),
	('hotel', 'published', 'booking.replies', 'booking.authorize.done', 11, false, '2027-01-02 08:52:04.130149+00', '2027-01-02 08:52:04.787222+00'),
	('hotel', 'published', 'booking.replies', 'booking.capture.done', 2, false, '2027-01-02 08:52:04.655408+00', '2027-01-02 08:52:04.722621+00'),
	('hotel', 'published', 'booking.replies', 'booking.capture.refused', 1, false, '2027-01-02 08:52:04.894044+00', '2027-01-02 08:52:04.894044+00'),
	('hotel', 'published', 'booking.replies', 'booking.confirm.done', 1, false, '2027-01-02 08:52:04.977379+00', '2027-01-02 08:52:04.977379+00');
INSERT INTO malote_log.assignment VALUES
	(2, 1, NULL, NULL, 1798879927153740),
	(2, 2, NULL, NULL, 1798879927153740),
	(2, 5, NULL, NULL, 1798879927153740),
	(2, 6, NULL, NULL, 1798879927153740),
	(2, 7, NULL, NULL, 1798879927153740),
	(2, 8, NULL, NULL, 1798879927153740),
	(2, 11, NULL, NULL, 1798879927153740),
	(2, 12, NULL, NULL, 1798879927153740),
	(2, 15, NULL, NULL, 1798879927153740),
	(2, 16, NULL, NULL, 1798879927153740),
	(2, 19, NULL, NULL, 1798879927153740),
	(2, 20, NULL, NULL, 1798879927153740),
	(2, 23, NULL, NULL, 1798879927153740),
	(2, 24, NULL, NULL, 1798879927153740),
	(1, 13, NULL, NULL, 1798879927158267),
	(1, 14, NULL, NULL, 1798879927158267),
	(1, 21, NULL, NULL, 1798879927158267),
	(1, 22, NULL, NULL, 1798879927158267),
	(1, 25, NULL, NULL, 1798879927158267),
	(1, 26, NULL, NULL, 1798879927158267);
INSERT INTO malote_log.batch VALUES
	(25, 0, 1, '2027-01-02 08:52:01.299902+00', 650, '{"\\x63393831643730662d643566322d383362642d396235642d653966306262313431323266"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000066646464373539332d313837632d343030332d396664362d6564333036376635346333650900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3235373836385a0f00000063655f706172746974696f6e6b65792400000063393831643730662d643566322d383362642d396235642d6539663062623134313232660c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640b00000063655f73657175656e63651400000030303030303030303030303030303030303030310d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000039343534366163323134326163623539333539633831633139306566303236653433323164313266616464383437333837613361623861306132616461303437"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(25, 1, 2, '2027-01-02 08:52:01.362966+00', 659, '{"\\x66653763373437612d346661302d383863372d396565622d393339316134346431313965"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000032356133653838302d333835362d343136392d623066622d6332333236313061313034360900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3335333736365a0f00000063655f706172746974696f6e6b65792400000066653763373437612d346661302d383863372d396565622d3933393161343464313139650c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e000000617070726f7665642d6561726c790b00000063655f73657175656e63651400000030303030303030303030303030303030303030320d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066653763373437612d346661302d383863372d396565622d3933393161343464313139651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313334352e302e306634613133313934366363333935331400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000062313065393038633438613030633130336238393431386131626231633465353239653865636534323238666462316239383665383537346436656537303933"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(26, 0, 1, '2027-01-02 08:52:01.386906+00', 649, '{"\\x30643434376439302d633164372d383734332d386163362d623935393137363131643632"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000031653362633939652d633538332d346566342d386635372d3833383366666264353662300900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3338303936375a0f00000063655f706172746974696f6e6b65792400000030643434376439302d633164372d383734332d386163362d6239353931373631316436320c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696404000000737465700b00000063655f73657175656e63651400000030303030303030303030303030303030303030330d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000030643434376439302d633164372d383734332d386163362d6239353931373631316436321300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313336392e302e643234626632643639653538313766321400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000034323562346363616237636663396134666437353566333238643835303533646465636166666333313338306166366237303864333136383831623734663934"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(26, 1, 3, '2027-01-02 08:52:01.455071+00', 1311, '{"\\x63333838323731652d633031352d383764302d613163322d616661346361666564316562","\\x62346166306365352d636166382d383666342d396366372d666632643231356238623935"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000066633739363735352d343964352d343162322d383661332d6632346563656435656437650900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3339303439345a0f00000063655f706172746974696f6e6b65792400000063333838323731652d633031352d383764302d613163322d6166613463616665643165620c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e000000737465702d63616e63656c6c65640b00000063655f73657175656e63651400000030303030303030303030303030303030303030350d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000063333838323731652d633031352d383764302d613163322d6166613463616665643165621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313339302e302e623530376665643635353335333436351400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000030363637373930313861366264386534633236623733643962323265616533626337336563313738663666643434666563356332633730663938643262626238","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000063333364333939302d333862322d343466352d613138322d3865613262636661666339390900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3430343938325a0f00000063655f706172746974696f6e6b65792400000062346166306365352d636166382d383666342d396366372d6666326432313562386239350c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000006f7665726475650b00000063655f73657175656e63651400000030303030303030303030303030303030303030360d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000062346166306365352d636166382d383666342d396366372d6666326432313562386239351300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313430342e302e386639656665666335346532306666651400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000065313462383534653931653161326265363866393836643533616438313165396435363563323531666566613035633234633963346136326530333637646565"}', '{"\\x7b2274696d6572223a6e756c6c7d","\\x7b2274696d6572223a6e756c6c7d"}'),
	(12, 0, 1, '2027-01-02 08:52:01.471103+00', 673, '{"\\x656e646564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343463362d373531392d623762642d3162376232396634373131330900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3335303130395a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000066646464373539332d313837632d343030332d396664362d6564333036376635346333650b00000063655f73657175656e63651400000030303030303030303030303030303030303030340d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661600000063655f6d616c6f7465736167616f7065726174696f6e2f00000063393831643730662d643566322d383362642d396235642d6539663062623134313232663a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22656e646564222c226e6967687473223a327d"}'),
	(25, 2, 3, '2027-01-02 08:52:01.482994+00', 651, '{"\\x36323132396666622d336131632d386461352d626464392d636538643861363833613131"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000065333739626332622d393261352d343464332d383564352d3034643633326638363265340900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3434393730375a0f00000063655f706172746974696f6e6b65792400000036323132396666622d336131632d386461352d626464392d6365386438613638336131310c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740b00000063655f73657175656e63651400000030303030303030303030303030303030303030370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000036323132396666622d336131632d386461352d626464392d6365386438613638336131311300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313434392e302e623039376136643535633365326163611400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000037653032376663346430666238623536383062653966386232343838336363316439333332313138316535613935353332323262336131393430376561613461"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(12, 1, 2, '2027-01-02 08:52:01.504816+00', 710, '{"\\x617070726f7665642d6561726c79"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343530642d373765352d626164372d3134623861636534323532370900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3432313537365a0f00000063655f706172746974696f6e6b65790e000000617070726f7665642d6561726c790c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e000000617070726f7665642d6561726c790e00000063655f636175736174696f6e69642400000032356133653838302d333835362d343136392d623066622d6332333236313061313034360b00000063655f73657175656e63651400000030303030303030303030303030303030303030380d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066653763373437612d346661302d383863372d396565622d3933393161343464313139651600000063655f6d616c6f7465736167616f7065726174696f6e2f00000066653763373437612d346661302d383863372d396565622d3933393161343464313139653a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313334352e302e306634613133313934366363333935331200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22617070726f7665642d6561726c79222c226e6967687473223a31307d"}'),
	(26, 3, 4, '2027-01-02 08:52:01.565615+00', 661, '{"\\x61653735643735392d353632632d383631302d396135342d653864383539393365313335"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000036643966616264392d356338332d346336362d383835342d6264663936373062313031340900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3438373134355a0f00000063655f706172746974696f6e6b65792400000061653735643735392d353632632d383631302d396135342d6538643835393933653133350c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964100000006566666563742d63616e63656c6c65640b00000063655f73657175656e63651400000030303030303030303030303030303030303030390d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000061653735643735392d353632632d383631302d396135342d6538643835393933653133351300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313438322e302e303738646631633837373061363262301400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000066326134396665376566353966323363643332333266633039623932346638636366376536343831323136643736363533336631666263333235653335623762"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(12, 2, 3, '2027-01-02 08:52:01.59358+00', 669, '{"\\x73746570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343534342d373261392d393566612d3633643439373733303737630900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3437363732325a0f00000063655f706172746974696f6e6b657904000000737465700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696404000000737465700e00000063655f636175736174696f6e69642400000031653362633939652d633538332d346566342d386635372d3833383366666264353662300b00000063655f73657175656e63651400000030303030303030303030303030303030303031300d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000030643434376439302d633164372d383734332d386163362d6239353931373631316436321600000063655f6d616c6f7465736167616f7065726174696f6e2f00000030643434376439302d633164372d383734332d386163362d6239353931373631316436323a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313336392e302e643234626632643639653538313766321200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a2273746570222c226e6967687473223a327d"}'),
	(25, 3, 4, '2027-01-02 08:52:01.64155+00', 650, '{"\\x66616632396162622d383965342d383634342d383233322d643138323338323032316137"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000064326565383234332d303761642d346638662d623638302d3835316137333239666139610900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3531303035315a0f00000063655f706172746974696f6e6b65792400000066616632396162622d383965342d383634342d383233322d6431383233383230323161370c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964050000007069766f740b00000063655f73657175656e63651400000030303030303030303030303030303030303031310d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066616632396162622d383965342d383634342d383233322d6431383233383230323161371300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313530352e302e386234323130623433613336343661371400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000066656636336662323564616630636635313136356337333862393966333236656531343032663135373031343933353961303366373930653461353936306231"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(26, 4, 5, '2027-01-02 08:52:01.64155+00', 656, '{"\\x35383262323863302d616235362d383961662d623834652d336437313635613565663961"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000039386537653865362d633561362d343634662d623736312d3336386536373164373562300900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3533343730325a0f00000063655f706172746974696f6e6b65792400000035383262323863302d616235362d383961662d623834652d3364373136356135656639610c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b00000061667465722d7069766f740b00000063655f73657175656e63651400000030303030303030303030303030303030303031320d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000035383262323863302d616235362d383961662d623834652d3364373136356135656639611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313533342e302e626164363237376530303036613335361400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000064663263663062616337616164633065643362663362616164373633646363656163366134643830306533626664383365336465383466326233636133633964"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(11, 0, 2, '2027-01-02 08:52:01.665956+00', 1358, '{"\\x6f766572647565","\\x656666656374"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343538332d373130392d626238312d6632616435633064666131330900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3533393431375a0f00000063655f706172746974696f6e6b6579070000006f7665726475650c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000006f7665726475650e00000063655f636175736174696f6e69642400000063333364333939302d333862322d343466352d613138322d3865613262636661666339390b00000063655f73657175656e63651400000030303030303030303030303030303030303031350d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000062346166306365352d636166382d383666342d396366372d6666326432313562386239351600000063655f6d616c6f7465736167616f7065726174696f6e2f00000062346166306365352d636166382d383666342d396366372d6666326432313562386239353a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313430342e302e386639656665666335346532306666651200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343538332d373130392d626238312d6632616536623939373431660900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3533393838325a0f00000063655f706172746974696f6e6b6579060000006566666563740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740e00000063655f636175736174696f6e69642400000065333739626332622d393261352d343464332d383564352d3034643633326638363265340b00000063655f73657175656e63651400000030303030303030303030303030303030303031360d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036323132396666622d336131632d386461352d626464392d6365386438613638336131311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000036323132396666622d336131632d386461352d626464392d6365386438613638336131313a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313434392e302e623039376136643535633365326163611200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a226f766572647565222c226e6967687473223a327d","\\x7b22626f6f6b696e67223a22656666656374222c226e6967687473223a327d"}'),
	(12, 3, 4, '2027-01-02 08:52:01.665956+00', 709, '{"\\x737465702d63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343537662d373361382d616465662d6465303135343333633834370900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3533353238355a0f00000063655f706172746974696f6e6b65790e000000737465702d63616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e000000737465702d63616e63656c6c65640e00000063655f636175736174696f6e69642400000066633739363735352d343964352d343162322d383661332d6632346563656435656437650b00000063655f73657175656e63651400000030303030303030303030303030303030303031340d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000063333838323731652d633031352d383764302d613163322d6166613463616665643165621600000063655f6d616c6f7465736167616f7065726174696f6e2f00000063333838323731652d633031352d383764302d613163322d6166613463616665643165623a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313339302e302e623530376665643635353335333436351200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22737465702d63616e63656c6c6564222c226e6967687473223a327d"}'),
	(26, 5, 6, '2027-01-02 08:52:01.74886+00', 654, '{"\\x36646138343731612d636639652d383632302d613466322d666532386665366366646261"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000038356361353437372d653735372d346235342d626234352d6465366633316464396136310900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3535373136355a0f00000063655f706172746974696f6e6b65792400000036646138343731612d636639652d383632302d613466322d6665323866653663666462610c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000737465702d756e646f0b00000063655f73657175656e63651400000030303030303030303030303030303030303031330d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000036646138343731612d636639652d383632302d613466322d6665323866653663666462611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313535362e302e323239316635303337626436373932371400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000031653631303936613037383362353962383733643666323438326639363764393732376332396563373637343933656261386331623262323632656666633637"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(11, 2, 3, '2027-01-02 08:52:01.77943+00', 717, '{"\\x6566666563742d63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343563642d373636332d383735352d6261373738336666303339610900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3631333837315a0f00000063655f706172746974696f6e6b6579100000006566666563742d63616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964100000006566666563742d63616e63656c6c65640e00000063655f636175736174696f6e69642400000036643966616264392d356338332d346336362d383835342d6264663936373062313031340b00000063655f73657175656e63651400000030303030303030303030303030303030303031370d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000061653735643735392d353632632d383631302d396135342d6538643835393933653133351600000063655f6d616c6f7465736167616f7065726174696f6e2f00000061653735643735392d353632632d383631302d396135342d6538643835393933653133353a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313438322e302e303738646631633837373061363262301200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a226566666563742d63616e63656c6c6564222c226e6967687473223a327d"}'),
	(26, 6, 8, '2027-01-02 08:52:01.810097+00', 1305, '{"\\x66393435306335372d343166632d386130332d623665332d396438666234383331663064","\\x62636634663032392d643435302d386233652d613765342d336337303963383230393166"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000062383465393738352d316435622d343037392d626238312d6162376464313333663939320900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3636383032365a0f00000063655f706172746974696f6e6b65792400000066393435306335372d343166632d386130332d623665332d3964386662343833316630640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b0000006566666563742d756e646f0b00000063655f73657175656e63651400000030303030303030303030303030303030303031380d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066393435306335372d343166632d386130332d623665332d3964386662343833316630641300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313636332e302e616533343962303030353336663033331400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000037383265613934393564323263363166643933636231356566656535623530623633616337323963653164346261623036366331393861313934663566346166","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000035363030303737392d613938342d343163652d613164382d3036353764356131383036340900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3732333837345a0f00000063655f706172746974696f6e6b65792400000062636634663032392d643435302d386233652d613765342d3363373039633832303931660c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696404000000646561640b00000063655f73657175656e63651400000030303030303030303030303030303030303032300d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000062636634663032392d643435302d386233652d613765342d3363373039633832303931661300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313732332e302e353834316135323039346162333461331400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000065623566333666393938313562366637643332333732666632366337613561363863313031653835663938313536663530626632326235663338396239613366"}', '{"\\x7b2274696d6572223a6e756c6c7d","\\x7b2274696d6572223a6e756c6c7d"}'),
	(11, 3, 4, '2027-01-02 08:52:01.868059+00', 673, '{"\\x7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343635612d373038382d383137352d3439636536356561636433610900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3735343035325a0f00000063655f706172746974696f6e6b6579050000007069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964050000007069766f740e00000063655f636175736174696f6e69642400000064326565383234332d303761642d346638662d623638302d3835316137333239666139610b00000063655f73657175656e63651400000030303030303030303030303030303030303032310d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066616632396162622d383965342d383634342d383233322d6431383233383230323161371600000063655f6d616c6f7465736167616f7065726174696f6e2f00000066616632396162622d383965342d383634342d383233322d6431383233383230323161373a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313530352e302e386234323130623433613336343661371200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a227069766f74222c226e6967687473223a327d"}'),
	(12, 4, 5, '2027-01-02 08:52:01.868059+00', 697, '{"\\x61667465722d7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343635612d373038382d383137352d3439636661666533383330380900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3735343630375a0f00000063655f706172746974696f6e6b65790b00000061667465722d7069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b00000061667465722d7069766f740e00000063655f636175736174696f6e69642400000039386537653865362d633561362d343634662d623736312d3336386536373164373562300b00000063655f73657175656e63651400000030303030303030303030303030303030303032320d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000035383262323863302d616235362d383961662d623834652d3364373136356135656639611600000063655f6d616c6f7465736167616f7065726174696f6e2f00000035383262323863302d616235362d383961662d623834652d3364373136356135656639613a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313533342e302e626164363237376530303036613335361200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a2261667465722d7069766f74222c226e6967687473223a327d"}'),
	(14, 0, 1, '2027-01-02 08:52:01.906645+00', 632, '{"\\x656e646564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343463372d373236612d383533382d6566623137336639343630330900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3730333635385a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000030316132643539392d343463362d373531392d623762642d3162376232396634373131330b00000063655f73657175656e63651400000030303030303030303030303030303030303031390d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000063393831643730662d643566322d383362642d396235642d6539663062623134313232663a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a3230307d"}'),
	(25, 4, 5, '2027-01-02 08:52:01.997976+00', 655, '{"\\x32323861383131332d396563372d383933382d396436382d313437626539383534336662"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000064363161386266662d666164382d343430362d393566612d3461663332396235653133320900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3834353139365a0f00000063655f706172746974696f6e6b65792400000032323861383131332d396563372d383933382d396436382d3134376265393835343366620c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303032340d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000032323861383131332d396563372d383933382d396436382d3134376265393835343366621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313832392e302e303531366334653334353966346161631400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000062313530656131626434656261626534636135336233333361353933643535376364316461386134373931313033353335396231393339636337303632376336"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(14, 1, 2, '2027-01-02 08:52:02.048676+00', 629, '{"\\x73746570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343534352d376638652d383135382d3763356562316137333336340900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3830353530305a0f00000063655f706172746974696f6e6b657904000000737465700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696404000000737465700e00000063655f636175736174696f6e69642400000030316132643539392d343534342d373261392d393566612d3633643439373733303737630b00000063655f73657175656e63651400000030303030303030303030303030303030303032330d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000030643434376439302d633164372d383734332d386163362d6239353931373631316436321300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313336392e302e643234626632643639653538313766321400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000030643434376439302d633164372d383734332d386163362d6239353931373631316436323a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a3230307d"}'),
	(11, 4, 5, '2027-01-02 08:52:02.069611+00', 689, '{"\\x737465702d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343663342d373661372d626333622d6465333439363238366335660900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30312e3836303231375a0f00000063655f706172746974696f6e6b657909000000737465702d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000737465702d756e646f0e00000063655f636175736174696f6e69642400000038356361353437372d653735372d346235342d626234352d6465366633316464396136310b00000063655f73657175656e63651400000030303030303030303030303030303030303032350d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036646138343731612d636639652d383632302d613466322d6665323866653663666462611600000063655f6d616c6f7465736167616f7065726174696f6e2f00000036646138343731612d636639652d383632302d613466322d6665323866653663666462613a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313535362e302e323239316635303337626436373932371200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22737465702d756e646f222c226e6967687473223a327d"}'),
	(25, 5, 6, '2027-01-02 08:52:02.156505+00', 653, '{"\\x31616132636163642d636134342d386239312d613232382d666534353037626463376634"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000036336538623133622d653832662d346336652d626430652d6630666664376239373336650900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3034323533355a0f00000063655f706172746974696f6e6b65792400000031616132636163642d636134342d386239312d613232382d6665343530376264633766340c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303032360d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000031616132636163642d636134342d386239312d613232382d6665343530376264633766341300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323034302e302e336334343266376664393563303339341400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000061613066313861333130343264366237643631323435626461363338356432646461383761323730626563656330393436323362353266386433613139393934"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(26, 8, 9, '2027-01-02 08:52:02.260558+00', 659, '{"\\x37303836373138312d316139322d386465652d396234372d393439653638316664303462"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000066346461333865362d623261382d346266612d396234392d6533356439613533623535330900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3038373236355a0f00000063655f706172746974696f6e6b65792400000037303836373138312d316139322d386465652d396234372d3934396536383166643034620c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e0000006e657665722d617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303032370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000037303836373138312d316139322d386465652d396234372d3934396536383166643034621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323038362e302e383862636564386638663465306466621400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000066306638633130303963373463316231666239353663653634613461353338383139656335363430613238393830636262356539663561346438336132313535"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(13, 0, 1, '2027-01-02 08:52:02.272433+00', 665, '{"\\x6566666563742d63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343563652d376262632d383863322d3239363836313036633335370900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3039393634325a0f00000063655f706172746974696f6e6b6579100000006566666563742d63616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964100000006566666563742d63616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d343563642d373636332d383735352d6261373738336666303339610b00000063655f73657175656e63651400000030303030303030303030303030303030303032390d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000061653735643735392d353632632d383631302d396135342d6538643835393933653133351300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313438322e302e303738646631633837373061363262301400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000061653735643735392d353632632d383631302d396135342d6538643835393933653133353a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a3230307d"}'),
	(14, 2, 3, '2027-01-02 08:52:02.272433+00', 650, '{"\\x61667465722d7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343635622d376134372d383464312d3532653966646665363434330900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3038383438325a0f00000063655f706172746974696f6e6b65790b00000061667465722d7069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b00000061667465722d7069766f740e00000063655f636175736174696f6e69642400000030316132643539392d343635612d373038382d383137352d3439636661666533383330380b00000063655f73657175656e63651400000030303030303030303030303030303030303032380d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000035383262323863302d616235362d383961662d623834652d3364373136356135656639611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313533342e302e626164363237376530303036613335361400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000035383262323863302d616235362d383961662d623834652d3364373136356135656639613a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a3230307d"}'),
	(11, 5, 6, '2027-01-02 08:52:02.29067+00', 669, '{"\\x64656164"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343737372d373362372d626532642d3938613932633731653732300900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3033393538355a0f00000063655f706172746974696f6e6b657904000000646561640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696404000000646561640e00000063655f636175736174696f6e69642400000035363030303737392d613938342d343163652d613164382d3036353764356131383036340b00000063655f73657175656e63651400000030303030303030303030303030303030303033320d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000062636634663032392d643435302d386233652d613765342d3363373039633832303931661600000063655f6d616c6f7465736167616f7065726174696f6e2f00000062636634663032392d643435302d386233652d613765342d3363373039633832303931663a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313732332e302e353834316135323039346162333461331200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a2264656164222c226e6967687473223a327d"}'),
	(12, 5, 6, '2027-01-02 08:52:02.29067+00', 697, '{"\\x6566666563742d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343737362d373365332d613437332d3734343437366230656539610900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3033383935385a0f00000063655f706172746974696f6e6b65790b0000006566666563742d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b0000006566666563742d756e646f0e00000063655f636175736174696f6e69642400000062383465393738352d316435622d343037392d626238312d6162376464313333663939320b00000063655f73657175656e63651400000030303030303030303030303030303030303033310d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066393435306335372d343166632d386130332d623665332d3964386662343833316630641600000063655f6d616c6f7465736167616f7065726174696f6e2f00000066393435306335372d343166632d386130332d623665332d3964386662343833316630643a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313636332e302e616533343962303030353336663033331200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a226566666563742d756e646f222c226e6967687473223a327d"}'),
	(25, 6, 7, '2027-01-02 08:52:02.393833+00', 654, '{"\\x62383339636335382d373734382d383732352d623735652d396162396532353835336533"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000031323939653332622d323036642d346333612d396431312d6530616631393933306239630900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3231303539365a0f00000063655f706172746974696f6e6b65792400000062383339636335382d373734382d383732352d623735652d3961623965323538353365330c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640b00000063655f73657175656e63651400000030303030303030303030303030303030303033360d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000062383339636335382d373734382d383732352d623735652d3961623965323538353365331300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323230382e302e646165343033303566343438393232301400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000035306364653935396462303165303031346635333363366436373135343138313564366430393832376431343662313339666236343333643938616562363364"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(14, 3, 4, '2027-01-02 08:52:02.413599+00', 659, '{"\\x737465702d63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343538302d373539312d386438302d3264316531366634353738630900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3132353430305a0f00000063655f706172746974696f6e6b65790e000000737465702d63616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e000000737465702d63616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d343537662d373361382d616465662d6465303135343333633834370b00000063655f73657175656e63651400000030303030303030303030303030303030303033300d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000063333838323731652d633031352d383764302d613163322d6166613463616665643165621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313339302e302e623530376665643635353335333436351400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000063333838323731652d633031352d383764302d613163322d6166613463616665643165623a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a3230307d"}'),
	(11, 6, 7, '2027-01-02 08:52:02.461576+00', 694, '{"\\x756e617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343832352d373335652d623465342d3036303734313631363264330900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3231333231335a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000064363161386266662d666164382d343430362d393566612d3461663332396235653133320b00000063655f73657175656e63651400000030303030303030303030303030303030303033380d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000032323861383131332d396563372d383933382d396436382d3134376265393835343366621600000063655f6d616c6f7465736167616f7065726174696f6e2f00000032323861383131332d396563372d383933382d396436382d3134376265393835343366623a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313832392e302e303531366334653334353966346161631200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22756e617070726f766564222c226e6967687473223a31307d"}'),
	(25, 7, 9, '2027-01-02 08:52:02.505589+00', 1304, '{"\\x33653962626465632d313732622d383164382d613430342d343762363830313839333061","\\x66306435356330662d383632612d383365612d393738352d343631383664336362336138"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000065626237623237392d383437342d346466352d393132662d3739373639623562386663370900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3330363935365a0f00000063655f706172746974696f6e6b65792400000033653962626465632d313732622d383164382d613430342d3437623638303138393330610c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640600000061736c6565700b00000063655f73657175656e63651400000030303030303030303030303030303030303034300d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000033653962626465632d313732622d383164382d613430342d3437623638303138393330611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323239332e302e366437616435356533633331346636301400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000033333037323730636338386338393663393063303964663936386637353430383262376663386632306330636236663261313933626661303662323661306633","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000061623865666330622d366337332d343366302d626130372d3563393965353439616363300900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3333373339355a0f00000063655f706172746974696f6e6b65792400000066306435356330662d383632612d383365612d393738352d3436313836643363623361380c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640b00000063655f73657175656e63651400000030303030303030303030303030303030303034320d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066306435356330662d383632612d383365612d393738352d3436313836643363623361381300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323332362e302e376265656131326434653166626162631400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000035636164363438323661663330666536623066616434636239633666666337346564636632383537376563363662646166623734396538346535336362663966"}', '{"\\x7b2274696d6572223a6e756c6c7d","\\x7b2274696d6572223a6e756c6c7d"}'),
	(26, 9, 10, '2027-01-02 08:52:02.505589+00', 652, '{"\\x35383538343062652d366530642d386434632d613066342d666135616362366566616362"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000039323536323330352d366433372d343161352d383033632d3530653633303866306166630900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3336383338305a0f00000063655f706172746974696f6e6b65792400000035383538343062652d366530642d386434632d613066342d6661356163623665666163620c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640b00000063655f73657175656e63651400000030303030303030303030303030303030303034350d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000035383538343062652d366530642d386434632d613066342d6661356163623665666163621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323336372e302e653533373635393663393362643764391400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000061333765626664386263343936616439623434306539353539333239376264643865306661323061653031333462633131346130313030663835633137643462"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(13, 1, 5, '2027-01-02 08:52:02.522017+00', 2549, '{"\\x656666656374","\\x6f766572647565","\\x7069766f74","\\x737465702d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343538342d376165612d383962302d6438616537336662356630620900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3136353639345a0f00000063655f706172746974696f6e6b6579060000006566666563740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740e00000063655f636175736174696f6e69642400000030316132643539392d343538332d373130392d626238312d6632616536623939373431660b00000063655f73657175656e63651400000030303030303030303030303030303030303033340d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000036323132396666622d336131632d386461352d626464392d6365386438613638336131311300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313434392e302e623039376136643535633365326163611400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000036323132396666622d336131632d386461352d626464392d6365386438613638336131313a646f3a313a7072696365","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343538342d376164372d386339372d3062383037616137396630620900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3137313532365a0f00000063655f706172746974696f6e6b6579070000006f7665726475650c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000006f7665726475650e00000063655f636175736174696f6e69642400000030316132643539392d343538332d373130392d626238312d6632616435633064666131330b00000063655f73657175656e63651400000030303030303030303030303030303030303033350d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000062346166306365352d636166382d383666342d396366372d6666326432313562386239351300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313430342e302e386639656665666335346532306666651400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000062346166306365352d636166382d383666342d396366372d6666326432313562386239353a646f3a313a7072696365","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343635622d373037332d386535372d6532623664653634323261370900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3236313139385a0f00000063655f706172746974696f6e6b6579050000007069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964050000007069766f740e00000063655f636175736174696f6e69642400000030316132643539392d343635612d373038382d383137352d3439636536356561636433610b00000063655f73657175656e63651400000030303030303030303030303030303030303033370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066616632396162622d383965342d383634342d383233322d6431383233383230323161371300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313530352e302e386234323130623433613336343661371400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000066616632396162622d383965342d383634342d383233322d6431383233383230323161373a646f3a313a7072696365","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343663352d373030372d383136392d3161376337323031396437610900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3332363137365a0f00000063655f706172746974696f6e6b657909000000737465702d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000737465702d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d343663342d373661372d626333622d6465333439363238366335660b00000063655f73657175656e63651400000030303030303030303030303030303030303034310d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000036646138343731612d636639652d383632302d613466322d6665323866653663666462611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313535362e302e323239316635303337626436373932371400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000036646138343731612d636639652d383632302d613466322d6665323866653663666462613a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a3230307d","\\x7b22616d6f756e74223a3230307d","\\x7b22616d6f756e74223a3230307d","\\x7b22616d6f756e74223a3230307d"}'),
	(11, 7, 9, '2027-01-02 08:52:02.601165+00', 1396, '{"\\x617070726f766564","\\x6e657665722d617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343839332d373632382d623639352d6163326635643735343238640900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3332333036395a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000036336538623133622d653832662d346336652d626430652d6630666664376239373336650b00000063655f73657175656e63651400000030303030303030303030303030303030303034330d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000031616132636163642d636134342d386239312d613232382d6665343530376264633766341600000063655f6d616c6f7465736167616f7065726174696f6e2f00000031616132636163642d636134342d386239312d613232382d6665343530376264633766343a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323034302e302e336334343266376664393563303339341200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343839662d373039612d613063362d6335393738333533353833370900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3333353336365a0f00000063655f706172746974696f6e6b65790e0000006e657665722d617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e0000006e657665722d617070726f7665640e00000063655f636175736174696f6e69642400000066346461333865362d623261382d346266612d396234392d6533356439613533623535330b00000063655f73657175656e63651400000030303030303030303030303030303030303034340d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000037303836373138312d316139322d386465652d396234372d3934396536383166643034621600000063655f6d616c6f7465736167616f7065726174696f6e2f00000037303836373138312d316139322d386465652d396234372d3934396536383166643034623a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323038362e302e383862636564386638663465306466621200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22617070726f766564222c226e6967687473223a31307d","\\x7b22626f6f6b696e67223a226e657665722d617070726f766564222c226e6967687473223a31307d"}'),
	(16, 0, 2, '2027-01-02 08:52:02.605229+00', 1350, '{"\\x656e646564","\\x73746570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343737382d373737302d623062652d6630663930323763326633630900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3034303034395a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000030316132643539392d343463372d373236612d383533382d6566623137336639343630330b00000063655f73657175656e63651400000030303030303030303030303030303030303033330d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661600000063655f6d616c6f7465736167616f7065726174696f6e3100000063393831643730662d643566322d383362642d396235642d6539663062623134313232663a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343832352d373335652d623465342d3036303835353430636662390900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3231333730345a0f00000063655f706172746974696f6e6b657904000000737465700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696404000000737465700e00000063655f636175736174696f6e69642400000030316132643539392d343534352d376638652d383135382d3763356562316137333336340b00000063655f73657175656e63651400000030303030303030303030303030303030303033390d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000030643434376439302d633164372d383734332d386163362d6239353931373631316436321600000063655f6d616c6f7465736167616f7065726174696f6e3100000030643434376439302d633164372d383734332d386163362d6239353931373631316436323a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313336392e302e643234626632643639653538313766321200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22656e646564222c226e6967687473223a327d","\\x7b22626f6f6b696e67223a2273746570222c226e6967687473223a327d"}'),
	(26, 10, 11, '2027-01-02 08:52:02.63528+00', 647, '{"\\x36363431623061362d353265312d383631652d626165312d663765316665303866643337"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000062376532386632392d616330302d343963632d383839362d3038383438626336393639360900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3430343735305a0f00000063655f706172746974696f6e6b65792400000036363431623061362d353265312d383631652d626165312d6637653166653038666433370c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640500000067726f75700b00000063655f73657175656e63651400000030303030303030303030303030303030303034360d00000063655f6d616c6f74657361676104000000746f75720f00000063655f6d616c6f74657361676169642400000036363431623061362d353265312d383631652d626165312d6637653166653038666433371300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323430342e302e353862363162393738363666383735631400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000065383461383861353366636662366333663033396336373039646433633065393432613363653038643366393732373765616663656334313064653661616638"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(13, 5, 6, '2027-01-02 08:52:02.648199+00', 629, '{"\\x64656164"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343737382d376632622d383764362d6234643731663061356463380900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3434313638335a0f00000063655f706172746974696f6e6b657904000000646561640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696404000000646561640e00000063655f636175736174696f6e69642400000030316132643539392d343737372d373362372d626532642d3938613932633731653732300b00000063655f73657175656e63651400000030303030303030303030303030303030303034380d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000062636634663032392d643435302d386233652d613765342d3363373039633832303931661300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313732332e302e353834316135323039346162333461331400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000062636634663032392d643435302d386233652d613765342d3363373039633832303931663a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a3230307d"}'),
	(14, 4, 5, '2027-01-02 08:52:02.648199+00', 650, '{"\\x6566666563742d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343737372d373634312d383461382d6533373338306661623864340900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3433373734325a0f00000063655f706172746974696f6e6b65790b0000006566666563742d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b0000006566666563742d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d343737362d373365332d613437332d3734343437366230656539610b00000063655f73657175656e63651400000030303030303030303030303030303030303034370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066393435306335372d343166632d386130332d623665332d3964386662343833316630641300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313636332e302e616533343962303030353336663033331400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000066393435306335372d343166632d386130332d623665332d3964386662343833316630643a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a3230307d"}'),
	(11, 9, 10, '2027-01-02 08:52:02.736243+00', 690, '{"\\x63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343932382d373533632d393236622d6639303166613436313664360900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3437323935365a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000031323939653332622d323036642d346333612d396431312d6530616631393933306239630b00000063655f73657175656e63651400000030303030303030303030303030303030303035310d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000062383339636335382d373734382d383732352d623735652d3961623965323538353365331600000063655f6d616c6f7465736167616f7065726174696f6e2f00000062383339636335382d373734382d383732352d623735652d3961623965323538353365333a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323230382e302e646165343033303566343438393232301200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a2263616e63656c6c6564222c226e6967687473223a31307d"}'),
	(15, 0, 1, '2027-01-02 08:52:02.772737+00', 721, '{"\\x6566666563742d63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343865622d373262652d383762392d3163333863373433623139640900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3431313836385a0f00000063655f706172746974696f6e6b6579100000006566666563742d63616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964100000006566666563742d63616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d343563652d376262632d383863322d3239363836313036633335370b00000063655f73657175656e63651400000030303030303030303030303030303030303034390d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000061653735643735392d353632632d383631302d396135342d6538643835393933653133351600000063655f6d616c6f7465736167616f7065726174696f6e3100000061653735643735392d353632632d383631302d396135342d6538643835393933653133353a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313438322e302e303738646631633837373061363262301200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a226566666563742d63616e63656c6c6564222c226e6967687473223a327d"}'),
	(15, 5, 6, '2027-01-02 08:52:03.43063+00', 673, '{"\\x64656164"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346136372d373632362d386131362d3637373732316665323861340900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3739313531305a0f00000063655f706172746974696f6e6b657904000000646561640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696404000000646561640e00000063655f636175736174696f6e69642400000030316132643539392d343737382d376632622d383764362d6234643731663061356463380b00000063655f73657175656e63651400000030303030303030303030303030303030303036380d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000062636634663032392d643435302d386233652d613765342d3363373039633832303931661600000063655f6d616c6f7465736167616f7065726174696f6e3100000062636634663032392d643435302d386233652d613765342d3363373039633832303931663a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313732332e302e353834316135323039346162333461331200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a2264656164222c226e6967687473223a327d"}'),
	(16, 2, 4, '2027-01-02 08:52:02.772737+00', 1414, '{"\\x61667465722d7069766f74","\\x737465702d63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343865632d373635622d383530622d3232336333616161376438330900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3431323337355a0f00000063655f706172746974696f6e6b65790b00000061667465722d7069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b00000061667465722d7069766f740e00000063655f636175736174696f6e69642400000030316132643539392d343635622d376134372d383464312d3532653966646665363434330b00000063655f73657175656e63651400000030303030303030303030303030303030303035300d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000035383262323863302d616235362d383961662d623834652d3364373136356135656639611600000063655f6d616c6f7465736167616f7065726174696f6e3100000035383262323863302d616235362d383961662d623834652d3364373136356135656639613a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313533342e302e626164363237376530303036613335361200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343932392d373538352d623232632d3930343536393931663837350900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3437333538385a0f00000063655f706172746974696f6e6b65790e000000737465702d63616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e000000737465702d63616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d343538302d373539312d386438302d3264316531366634353738630b00000063655f73657175656e63651400000030303030303030303030303030303030303035320d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000063333838323731652d633031352d383764302d613163322d6166613463616665643165621600000063655f6d616c6f7465736167616f7065726174696f6e3100000063333838323731652d633031352d383764302d613163322d6166613463616665643165623a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313339302e302e623530376665643635353335333436351200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a2261667465722d7069766f74222c226e6967687473223a327d","\\x7b22626f6f6b696e67223a22737465702d63616e63656c6c6564222c226e6967687473223a327d"}'),
	(13, 6, 7, '2027-01-02 08:52:02.809289+00', 648, '{"\\x756e617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343832362d376364622d383434322d6437646362313130653330640900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3534333133385a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d343832352d373335652d623465342d3036303734313631363264330b00000063655f73657175656e63651400000030303030303030303030303030303030303035330d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000032323861383131332d396563372d383933382d396436382d3134376265393835343366621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313832392e302e303531366334653334353966346161631400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000032323861383131332d396563372d383933382d396436382d3134376265393835343366623a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a313030307d"}'),
	(11, 10, 11, '2027-01-02 08:52:03.042735+00', 685, '{"\\x6465666572726564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343937342d373732612d393738662d3062633162343630393336390900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3534383734315a0f00000063655f706172746974696f6e6b65790800000064656665727265640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640e00000063655f636175736174696f6e69642400000061623865666330622d366337332d343366302d626130372d3563393965353439616363300b00000063655f73657175656e63651400000030303030303030303030303030303030303035360d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066306435356330662d383632612d383365612d393738352d3436313836643363623361381600000063655f6d616c6f7465736167616f7065726174696f6e2f00000066306435356330662d383632612d383365612d393738352d3436313836643363623361383a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323332362e302e376265656131326434653166626162631200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a226465666572726564222c226e6967687473223a327d"}'),
	(12, 6, 8, '2027-01-02 08:52:03.042735+00', 1358, '{"\\x7265706c696564","\\x61736c656570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343937332d373231622d613131342d3366616335356333333564650900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3534373734355a0f00000063655f706172746974696f6e6b6579070000007265706c6965640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640e00000063655f636175736174696f6e69642400000039323536323330352d366433372d343161352d383033632d3530653633303866306166630b00000063655f73657175656e63651400000030303030303030303030303030303030303035340d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000035383538343062652d366530642d386434632d613066342d6661356163623665666163621600000063655f6d616c6f7465736167616f7065726174696f6e2f00000035383538343062652d366530642d386434632d613066342d6661356163623665666163623a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323336372e302e653533373635393663393362643764391200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343937342d373732612d393738662d3062633033373665336631330900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3534383331385a0f00000063655f706172746974696f6e6b65790600000061736c6565700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640600000061736c6565700e00000063655f636175736174696f6e69642400000065626237623237392d383437342d346466352d393132662d3739373639623562386663370b00000063655f73657175656e63651400000030303030303030303030303030303030303035350d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000033653962626465632d313732622d383164382d613430342d3437623638303138393330611600000063655f6d616c6f7465736167616f7065726174696f6e2f00000033653962626465632d313732622d383164382d613430342d3437623638303138393330613a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323239332e302e366437616435356533633331346636301200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a227265706c696564222c226e6967687473223a327d","\\x7b22626f6f6b696e67223a2261736c656570222c226e6967687473223a327d"}'),
	(15, 1, 5, '2027-01-02 08:52:03.152718+00', 2736, '{"\\x656666656374","\\x6f766572647565","\\x7069766f74","\\x737465702d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343963312d373432372d383163382d3461303863356635326537360900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3632353038355a0f00000063655f706172746974696f6e6b6579060000006566666563740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740e00000063655f636175736174696f6e69642400000030316132643539392d343538342d376165612d383962302d6438616537336662356630620b00000063655f73657175656e63651400000030303030303030303030303030303030303035370d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036323132396666622d336131632d386461352d626464392d6365386438613638336131311600000063655f6d616c6f7465736167616f7065726174696f6e3100000036323132396666622d336131632d386461352d626464392d6365386438613638336131313a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313434392e302e623039376136643535633365326163611200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343963312d373432372d383163382d3461303936643165386465350900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3632353534375a0f00000063655f706172746974696f6e6b6579070000006f7665726475650c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000006f7665726475650e00000063655f636175736174696f6e69642400000030316132643539392d343538342d376164372d386339372d3062383037616137396630620b00000063655f73657175656e63651400000030303030303030303030303030303030303035380d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000062346166306365352d636166382d383666342d396366372d6666326432313562386239351600000063655f6d616c6f7465736167616f7065726174696f6e3100000062346166306365352d636166382d383666342d396366372d6666326432313562386239353a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313430342e302e386639656665666335346532306666651200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343963312d373432372d383163382d3461306165316231656330380900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3632353934315a0f00000063655f706172746974696f6e6b6579050000007069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964050000007069766f740e00000063655f636175736174696f6e69642400000030316132643539392d343635622d373037332d386535372d6532623664653634323261370b00000063655f73657175656e63651400000030303030303030303030303030303030303035390d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066616632396162622d383965342d383634342d383233322d6431383233383230323161371600000063655f6d616c6f7465736167616f7065726174696f6e3100000066616632396162622d383965342d383634342d383233322d6431383233383230323161373a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313530352e302e386234323130623433613336343661371200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343963322d373139332d386330352d3862376633623637663331390900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3632363335325a0f00000063655f706172746974696f6e6b657909000000737465702d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000737465702d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d343663352d373030372d383136392d3161376337323031396437610b00000063655f73657175656e63651400000030303030303030303030303030303030303036300d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036646138343731612d636639652d383632302d613466322d6665323866653663666462611600000063655f6d616c6f7465736167616f7065726174696f6e3100000036646138343731612d636639652d383632302d613466322d6665323866653663666462613a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313535362e302e323239316635303337626436373932371200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22656666656374222c226e6967687473223a327d","\\x7b22626f6f6b696e67223a226f766572647565222c226e6967687473223a327d","\\x7b22626f6f6b696e67223a227069766f74222c226e6967687473223a327d","\\x7b22626f6f6b696e67223a22737465702d756e646f222c226e6967687473223a327d"}'),
	(13, 7, 8, '2027-01-02 08:52:03.239803+00', 642, '{"\\x617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343839342d373338332d386662652d6336393563643638393839330900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3639393430345a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d343839332d373632382d623639352d6163326635643735343238640b00000063655f73657175656e63651400000030303030303030303030303030303030303036320d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000031616132636163642d636134342d386239312d613232382d6665343530376264633766341300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323034302e302e336334343266376664393563303339341400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000031616132636163642d636134342d386239312d613232382d6665343530376264633766343a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a313030307d"}'),
	(14, 5, 6, '2027-01-02 08:52:03.239803+00', 646, '{"\\x656e646564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343737392d373538622d386132342d6134343934376534386438330900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3639373030385a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000030316132643539392d343737382d373737302d623062652d6630663930323763326633630b00000063655f73657175656e63651400000030303030303030303030303030303030303036310d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000063393831643730662d643566322d383362642d396235642d6539663062623134313232663a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f6620656e646564227d"}'),
	(16, 4, 5, '2027-01-02 08:52:03.43063+00', 701, '{"\\x6566666563742d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346136382d373336612d383664622d6537366531633233303639320900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3739323035385a0f00000063655f706172746974696f6e6b65790b0000006566666563742d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b0000006566666563742d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d343737372d373634312d383461382d6533373338306661623864340b00000063655f73657175656e63651400000030303030303030303030303030303030303036390d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066393435306335372d343166632d386130332d623665332d3964386662343833316630641600000063655f6d616c6f7465736167616f7065726174696f6e3100000066393435306335372d343166632d386130332d623665332d3964386662343833316630643a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313636332e302e616533343962303030353336663033331200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a226566666563742d756e646f222c226e6967687473223a327d"}'),
	(13, 8, 11, '2027-01-02 08:52:03.486671+00', 1995, '{"\\x6e657665722d617070726f766564","\\x6566666563742d63616e63656c6c6564","\\x63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343861302d373330352d383433652d3938633331386435383736310900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3736353535365a0f00000063655f706172746974696f6e6b65790e0000006e657665722d617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e0000006e657665722d617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d343839662d373039612d613063362d6335393738333533353833370b00000063655f73657175656e63651400000030303030303030303030303030303030303036370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000037303836373138312d316139322d386465652d396234372d3934396536383166643034621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323038362e302e383862636564386638663465306466621400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000037303836373138312d316139322d386465652d396234372d3934396536383166643034623a646f3a313a7072696365","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343865632d376163652d383730632d6534373030643564616265610900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3938313532395a0f00000063655f706172746974696f6e6b6579100000006566666563742d63616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964100000006566666563742d63616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d343865622d373262652d383762392d3163333863373433623139640b00000063655f73657175656e63651400000030303030303030303030303030303030303037300d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000061653735643735392d353632632d383631302d396135342d6538643835393933653133351300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313438322e302e303738646631633837373061363262301400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000061653735643735392d353632632d383631302d396135342d6538643835393933653133353a646f3a313a72657365727665","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343932392d373463302d383764652d3030323836373966323130660900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3034333532385a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d343932382d373533632d393236622d6639303166613436313664360b00000063655f73657175656e63651400000030303030303030303030303030303030303037310d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000062383339636335382d373734382d383732352d623735652d3961623965323538353365331300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323230382e302e646165343033303566343438393232301400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000062383339636335382d373734382d383732352d623735652d3961623965323538353365333a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a313030307d","\\x7b22726f6f6d223a22726f6f6d206f66206566666563742d63616e63656c6c6564227d","\\x7b22616d6f756e74223a313030307d"}'),
	(14, 6, 7, '2027-01-02 08:52:03.486671+00', 670, '{"\\x61667465722d7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343865642d373138652d383933322d3433363133366636653863660900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3133353234355a0f00000063655f706172746974696f6e6b65790b00000061667465722d7069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b00000061667465722d7069766f740e00000063655f636175736174696f6e69642400000030316132643539392d343865632d373635622d383530622d3232336333616161376438330b00000063655f73657175656e63651400000030303030303030303030303030303030303037320d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000035383262323863302d616235362d383961662d623834652d3364373136356135656639611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313533342e302e626164363237376530303036613335361400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000035383262323863302d616235362d383961662d623834652d3364373136356135656639613a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f662061667465722d7069766f74227d"}'),
	(20, 0, 1, '2027-01-02 08:52:03.520378+00', 658, '{"\\x67726f7570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343966392d373730392d626262372d6434366362366130343563360900000063655f736f7572636505000000686f74656c0700000063655f747970650b000000746f75722e696e737572650700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3638313931375a0f00000063655f706172746974696f6e6b65790500000067726f75700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640500000067726f75700e00000063655f636175736174696f6e69642400000062376532386632392d616330302d343963632d383839362d3038383438626336393639360b00000063655f73657175656e63651400000030303030303030303030303030303030303036360d00000063655f6d616c6f74657361676104000000746f75721400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036363431623061362d353265312d383631652d626165312d6637653166653038666433371600000063655f6d616c6f7465736167616f7065726174696f6e3000000036363431623061362d353265312d383631652d626165312d6637653166653038666433373a646f3a313a696e737572651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323430342e302e353862363162393738363666383735631200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a2267726f7570227d"}'),
	(24, 0, 3, '2027-01-02 08:52:03.621207+00', 2018, '{"\\x67726f7570","\\x67726f7570","\\x67726f7570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343966392d373730392d626262372d6434363964356261633431330900000063655f736f7572636505000000686f74656c0700000063655f7479706509000000746f75722e736561740700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3638313836335a0f00000063655f706172746974696f6e6b65790500000067726f75700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640500000067726f75700e00000063655f636175736174696f6e69642400000062376532386632392d616330302d343963632d383839362d3038383438626336393639360b00000063655f73657175656e63651400000030303030303030303030303030303030303036330d00000063655f6d616c6f74657361676104000000746f75721400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036363431623061362d353265312d383631652d626165312d6637653166653038666433371600000063655f6d616c6f7465736167616f7065726174696f6e3200000036363431623061362d353265312d383631652d626165312d6637653166653038666433373a646f3a313a7365617423616e611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323430342e302e353862363162393738363666383735631200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343966392d373730392d626262372d6434366137613032663931310900000063655f736f7572636505000000686f74656c0700000063655f7479706509000000746f75722e736561740700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3638313838355a0f00000063655f706172746974696f6e6b65790500000067726f75700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640500000067726f75700e00000063655f636175736174696f6e69642400000062376532386632392d616330302d343963632d383839362d3038383438626336393639360b00000063655f73657175656e63651400000030303030303030303030303030303030303036340d00000063655f6d616c6f74657361676104000000746f75721400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036363431623061362d353265312d383631652d626165312d6637653166653038666433371600000063655f6d616c6f7465736167616f7065726174696f6e3200000036363431623061362d353265312d383631652d626165312d6637653166653038666433373a646f3a313a73656174236269611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323430342e302e353862363162393738363666383735631200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343966392d373730392d626262372d6434366233303263656535330900000063655f736f7572636505000000686f74656c0700000063655f7479706509000000746f75722e736561740700000063655f74696d651b000000323032372d30312d30325430383a35323a30322e3638313930315a0f00000063655f706172746974696f6e6b65790500000067726f75700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640500000067726f75700e00000063655f636175736174696f6e69642400000062376532386632392d616330302d343963632d383839362d3038383438626336393639360b00000063655f73657175656e63651400000030303030303030303030303030303030303036350d00000063655f6d616c6f74657361676104000000746f75721400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036363431623061362d353265312d383631652d626165312d6637653166653038666433371600000063655f6d616c6f7465736167616f7065726174696f6e3300000036363431623061362d353265312d383631652d626165312d6637653166653038666433373a646f3a313a73656174236361696f1300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323430342e302e353862363162393738363666383735631200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a2267726f7570222c226775657374223a22616e61227d","\\x7b22626f6f6b696e67223a2267726f7570222c226775657374223a22626961227d","\\x7b22626f6f6b696e67223a2267726f7570222c226775657374223a226361696f227d"}'),
	(15, 6, 8, '2027-01-02 08:52:03.664311+00', 1388, '{"\\x756e617070726f766564","\\x617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346237382d373033312d623832312d3265376431323966646537610900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3036343134315a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d343832362d376364622d383434322d6437646362313130653330640b00000063655f73657175656e63651400000030303030303030303030303030303030303037330d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000032323861383131332d396563372d383933382d396436382d3134376265393835343366621600000063655f6d616c6f7465736167616f7065726174696f6e3100000032323861383131332d396563372d383933382d396436382d3134376265393835343366623a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313832392e302e303531366334653334353966346161631200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346336362d373464392d386334622d3266306162396131323237620900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3330323939365a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d343839342d373338332d386662652d6336393563643638393839330b00000063655f73657175656e63651400000030303030303030303030303030303030303037360d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000031616132636163642d636134342d386239312d613232382d6665343530376264633766341600000063655f6d616c6f7465736167616f7065726174696f6e3100000031616132636163642d636134342d386239312d613232382d6665343530376264633766343a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323034302e302e336334343266376664393563303339341200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22756e617070726f766564222c226e6967687473223a31307d","\\x7b22626f6f6b696e67223a22617070726f766564222c226e6967687473223a31307d"}'),
	(13, 11, 15, '2027-01-02 08:52:03.697468+00', 2599, '{"\\x6465666572726564","\\x656666656374","\\x737465702d756e646f","\\x7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343937352d373132632d386133642d6239353736623964353564330900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3336323034385a0f00000063655f706172746974696f6e6b65790800000064656665727265640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640e00000063655f636175736174696f6e69642400000030316132643539392d343937342d373732612d393738662d3062633162343630393336390b00000063655f73657175656e63651400000030303030303030303030303030303030303037380d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066306435356330662d383632612d383365612d393738352d3436313836643363623361381300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323332362e302e376265656131326434653166626162631400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000066306435356330662d383632612d383365612d393738352d3436313836643363623361383a646f3a313a7072696365","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343963322d373434612d383034662d3838386533656166303039310900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3339323436365a0f00000063655f706172746974696f6e6b6579060000006566666563740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740e00000063655f636175736174696f6e69642400000030316132643539392d343963312d373432372d383163382d3461303863356635326537360b00000063655f73657175656e63651400000030303030303030303030303030303030303037390d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000036323132396666622d336131632d386461352d626464392d6365386438613638336131311300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313434392e302e623039376136643535633365326163611400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000036323132396666622d336131632d386461352d626464392d6365386438613638336131313a646f3a313a72657365727665","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343963332d373639352d383435382d3235656161386439383137350900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3434373831365a0f00000063655f706172746974696f6e6b657909000000737465702d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000737465702d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d343963322d373139332d386330352d3862376633623637663331390b00000063655f73657175656e63651400000030303030303030303030303030303030303038300d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000036646138343731612d636639652d383632302d613466322d6665323866653663666462611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313535362e302e323239316635303337626436373932371400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000036646138343731612d636639652d383632302d613466322d6665323866653663666462613a646f3a313a72657365727665","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343963322d373066642d383236622d3866393933323637613531320900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3436353030385a0f00000063655f706172746974696f6e6b6579050000007069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964050000007069766f740e00000063655f636175736174696f6e69642400000030316132643539392d343963312d373432372d383163382d3461306165316231656330380b00000063655f73657175656e63651400000030303030303030303030303030303030303038310d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066616632396162622d383965342d383634342d383233322d6431383233383230323161371300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313530352e302e386234323130623433613336343661371400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000066616632396162622d383965342d383634342d383233322d6431383233383230323161373a646f3a313a72657365727665"}', '{"\\x7b22616d6f756e74223a3230307d","\\x7b22726f6f6d223a22726f6f6d206f6620656666656374227d","\\x7b22726f6f6d223a22726f6f6d206f6620737465702d756e646f227d","\\x7b22726f6f6d223a22726f6f6d206f66207069766f74227d"}'),
	(14, 7, 9, '2027-01-02 08:52:03.697468+00', 1273, '{"\\x7265706c696564","\\x61736c656570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343937342d373832612d386138652d3838376261366436393761380900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3331373132365a0f00000063655f706172746974696f6e6b6579070000007265706c6965640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640e00000063655f636175736174696f6e69642400000030316132643539392d343937332d373231622d613131342d3366616335356333333564650b00000063655f73657175656e63651400000030303030303030303030303030303030303037340d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000035383538343062652d366530642d386434632d613066342d6661356163623665666163621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323336372e302e653533373635393663393362643764391400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000035383538343062652d366530642d386434632d613066342d6661356163623665666163623a646f3a313a7072696365","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343937352d373638382d383231622d3933343233336364303130660900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3336303737355a0f00000063655f706172746974696f6e6b65790600000061736c6565700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640600000061736c6565700e00000063655f636175736174696f6e69642400000030316132643539392d343937342d373732612d393738662d3062633033373665336631330b00000063655f73657175656e63651400000030303030303030303030303030303030303037370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000033653962626465632d313732622d383164382d613430342d3437623638303138393330611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323239332e302e366437616435356533633331346636301400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000033653962626465632d313732622d383164382d613430342d3437623638303138393330613a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a3230307d","\\x7b22616d6f756e74223a3230307d"}'),
	(15, 8, 10, '2027-01-02 08:52:03.792053+00', 1408, '{"\\x6e657665722d617070726f766564","\\x63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346435342d373165352d613766632d3532396535333132383564380900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3534303531375a0f00000063655f706172746974696f6e6b65790e0000006e657665722d617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e0000006e657665722d617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d343861302d373330352d383433652d3938633331386435383736310b00000063655f73657175656e63651400000030303030303030303030303030303030303038340d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000037303836373138312d316139322d386465652d396234372d3934396536383166643034621600000063655f6d616c6f7465736167616f7065726174696f6e3100000037303836373138312d316139322d386465652d396234372d3934396536383166643034623a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323038362e302e383862636564386638663465306466621200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346435352d373065302d613566622d3535623538353132373237380900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3534313333345a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d343932392d373463302d383764652d3030323836373966323130660b00000063655f73657175656e63651400000030303030303030303030303030303030303038360d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000062383339636335382d373734382d383732352d623735652d3961623965323538353365331600000063655f6d616c6f7465736167616f7065726174696f6e3100000062383339636335382d373734382d383732352d623735652d3961623965323538353365333a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323230382e302e646165343033303566343438393232301200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a226e657665722d617070726f766564222c226e6967687473223a31307d","\\x7b22626f6f6b696e67223a2263616e63656c6c6564222c226e6967687473223a31307d"}'),
	(14, 9, 10, '2027-01-02 08:52:03.809615+00', 670, '{"\\x6566666563742d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346136392d376264322d386362352d3733633934386161666635330900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3631353534305a0f00000063655f706172746974696f6e6b65790b0000006566666563742d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b0000006566666563742d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d346136382d373336612d383664622d6537366531633233303639320b00000063655f73657175656e63651400000030303030303030303030303030303030303038320d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066393435306335372d343166632d386130332d623665332d3964386662343833316630641300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313636332e302e616533343962303030353336663033331400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000066393435306335372d343166632d386130332d623665332d3964386662343833316630643a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f66206566666563742d756e646f227d"}'),
	(2, 0, 1, '2027-01-02 08:52:03.820217+00', 683, '{"\\x656e646564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346335352d373334652d393631632d3862626463306531616136390900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3238353734395a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000030316132643539392d343737392d373538622d386132342d6134343934376534386438330b00000063655f73657175656e63651400000030303030303030303030303030303030303037350d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661600000063655f6d616c6f7465736167616f7065726174696f6e3300000063393831643730662d643566322d383362642d396235642d6539663062623134313232663a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22656e646564227d"}'),
	(25, 9, 10, '2027-01-02 08:52:03.887878+00', 684, '{"\\x64656164"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346462632d373161622d613331362d3838306139623863353834630900000063655f736f7572636505000000686f74656c0700000063655f74797065170000006d616c6f74652e736167612e676976656e2d75702e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3634343534335a0f00000063655f706172746974696f6e6b657904000000646561640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696404000000646561640e00000063655f636175736174696f6e69642400000030316132643539392d346136372d373632362d386131362d3637373732316665323861340b00000063655f73657175656e63651400000030303030303030303030303030303030303038390d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000062636634663032392d643435302d386233652d613765342d3363373039633832303931661600000063655f6d616c6f7465736167616f7065726174696f6e3100000062636634663032392d643435302d386233652d613765342d3363373039633832303931663a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313732332e302e35383431613532303934616233346133"}', '{"\\x7b22726561736f6e223a2274686520636f6d6d616e6420626563616d6520612064656164206c6574746572202866696e616c293a20496e76616c6964227d"}'),
	(13, 15, 16, '2027-01-02 08:52:03.914786+00', 666, '{"\\x756e617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346237392d376239362d383033632d6231356136356565616435620900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3737353236345a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d346237382d373033312d623832312d3265376431323966646537610b00000063655f73657175656e63651400000030303030303030303030303030303030303038370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000032323861383131332d396563372d383933382d396436382d3134376265393835343366621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313832392e302e303531366334653334353966346161631400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000032323861383131332d396563372d383933382d396436382d3134376265393835343366623a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f6620756e617070726f766564227d"}'),
	(1, 0, 1, '2027-01-02 08:52:03.980527+00', 727, '{"\\x6566666563742d63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346435342d373165352d613766632d3532396662303137633838650900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3534303932335a0f00000063655f706172746974696f6e6b6579100000006566666563742d63616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964100000006566666563742d63616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d343865632d376163652d383730632d6534373030643564616265610b00000063655f73657175656e63651400000030303030303030303030303030303030303038350d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000061653735643735392d353632632d383631302d396135342d6538643835393933653133351600000063655f6d616c6f7465736167616f7065726174696f6e3300000061653735643735392d353632632d383631302d396135342d6538643835393933653133353a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313438322e302e303738646631633837373061363262301200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a226566666563742d63616e63656c6c6564227d"}'),
	(2, 1, 2, '2027-01-02 08:52:03.980527+00', 707, '{"\\x61667465722d7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346435332d373164632d383364312d3561666338383135396637630900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3534303031315a0f00000063655f706172746974696f6e6b65790b00000061667465722d7069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b00000061667465722d7069766f740e00000063655f636175736174696f6e69642400000030316132643539392d343865642d373138652d383933322d3433363133366636653863660b00000063655f73657175656e63651400000030303030303030303030303030303030303038330d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000035383262323863302d616235362d383961662d623834652d3364373136356135656639611600000063655f6d616c6f7465736167616f7065726174696f6e3300000035383262323863302d616235362d383961662d623834652d3364373136356135656639613a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313533342e302e626164363237376530303036613335361200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a2261667465722d7069766f74227d"}'),
	(15, 10, 11, '2027-01-02 08:52:04.045942+00', 689, '{"\\x6465666572726564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346534392d373138642d383366312d6433393165383864316361650900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3738353136365a0f00000063655f706172746974696f6e6b65790800000064656665727265640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640e00000063655f636175736174696f6e69642400000030316132643539392d343937352d373132632d386133642d6239353736623964353564330b00000063655f73657175656e63651400000030303030303030303030303030303030303039320d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066306435356330662d383632612d383365612d393738352d3436313836643363623361381600000063655f6d616c6f7465736167616f7065726174696f6e3100000066306435356330662d383632612d383365612d393738352d3436313836643363623361383a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323332362e302e376265656131326434653166626162631200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a226465666572726564222c226e6967687473223a327d"}'),
	(16, 5, 7, '2027-01-02 08:52:04.045942+00', 1366, '{"\\x7265706c696564","\\x61736c656570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346533362d373038312d613466362d3862653464336337613736300900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3736363338395a0f00000063655f706172746974696f6e6b6579070000007265706c6965640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640e00000063655f636175736174696f6e69642400000030316132643539392d343937342d373832612d386138652d3838376261366436393761380b00000063655f73657175656e63651400000030303030303030303030303030303030303039300d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000035383538343062652d366530642d386434632d613066342d6661356163623665666163621600000063655f6d616c6f7465736167616f7065726174696f6e3100000035383538343062652d366530642d386434632d613066342d6661356163623665666163623a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323336372e302e653533373635393663393362643764391200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346534382d373761392d613665612d6665623737333732326439380900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3738343435305a0f00000063655f706172746974696f6e6b65790600000061736c6565700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640600000061736c6565700e00000063655f636175736174696f6e69642400000030316132643539392d343937352d373638382d383231622d3933343233336364303130660b00000063655f73657175656e63651400000030303030303030303030303030303030303039310d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000033653962626465632d313732622d383164382d613430342d3437623638303138393330611600000063655f6d616c6f7465736167616f7065726174696f6e3100000033653962626465632d313732622d383164382d613430342d3437623638303138393330613a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323239332e302e366437616435356533633331346636301200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a227265706c696564222c226e6967687473223a327d","\\x7b22626f6f6b696e67223a2261736c656570222c226e6967687473223a327d"}'),
	(13, 16, 17, '2027-01-02 08:52:04.129786+00', 658, '{"\\x617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346336372d376433312d383763662d6162313663363861663333390900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3833373731385a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d346336362d373464392d386334622d3266306162396131323237620b00000063655f73657175656e63651400000030303030303030303030303030303030303039360d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000031616132636163642d636134342d386239312d613232382d6665343530376264633766341300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323034302e302e336334343266376664393563303339341400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000031616132636163642d636134342d386239312d613232382d6665343530376264633766343a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f6620617070726f766564227d"}'),
	(1, 1, 4, '2027-01-02 08:52:04.158627+00', 2069, '{"\\x656666656374","\\x737465702d756e646f","\\x7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346534392d373138642d383366312d6433393231323535656136370900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3738353631335a0f00000063655f706172746974696f6e6b6579060000006566666563740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740e00000063655f636175736174696f6e69642400000030316132643539392d343963322d373434612d383034662d3838386533656166303039310b00000063655f73657175656e63651400000030303030303030303030303030303030303039330d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036323132396666622d336131632d386461352d626464392d6365386438613638336131311600000063655f6d616c6f7465736167616f7065726174696f6e3300000036323132396666622d336131632d386461352d626464392d6365386438613638336131313a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313434392e302e623039376136643535633365326163611200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346534612d373363622d616438382d3038623730663230363637650900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3738363033305a0f00000063655f706172746974696f6e6b657909000000737465702d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000737465702d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d343963332d373639352d383435382d3235656161386439383137350b00000063655f73657175656e63651400000030303030303030303030303030303030303039340d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036646138343731612d636639652d383632302d613466322d6665323866653663666462611600000063655f6d616c6f7465736167616f7065726174696f6e3300000036646138343731612d636639652d383632302d613466322d6665323866653663666462613a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313535362e302e323239316635303337626436373932371200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346534612d373363622d616438382d3038623833383533356165340900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3738363432345a0f00000063655f706172746974696f6e6b6579050000007069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964050000007069766f740e00000063655f636175736174696f6e69642400000030316132643539392d343963322d373066642d383236622d3866393933323637613531320b00000063655f73657175656e63651400000030303030303030303030303030303030303039350d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066616632396162622d383965342d383634342d383233322d6431383233383230323161371600000063655f6d616c6f7465736167616f7065726174696f6e3300000066616632396162622d383965342d383634342d383233322d6431383233383230323161373a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313530352e302e386234323130623433613336343661371200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22656666656374227d","\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22737465702d756e646f227d","\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a227069766f74227d"}'),
	(2, 2, 3, '2027-01-02 08:52:04.158627+00', 707, '{"\\x6566666563742d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346539342d373037642d626464342d6234616337623838323365330900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3836303131355a0f00000063655f706172746974696f6e6b65790b0000006566666563742d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b0000006566666563742d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d346136392d376264322d386362352d3733633934386161666635330b00000063655f73657175656e63651400000030303030303030303030303030303030303039380d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066393435306335372d343166632d386130332d623665332d3964386662343833316630641600000063655f6d616c6f7465736167616f7065726174696f6e3300000066393435306335372d343166632d386130332d623665332d3964386662343833316630643a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313636332e302e616533343962303030353336663033331200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a226566666563742d756e646f227d"}'),
	(22, 0, 1, '2027-01-02 08:52:04.22769+00', 636, '{"\\x67726f7570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d343966612d376634352d383339622d3061303932653263636535380900000063655f736f7572636505000000686f74656c0700000063655f747970650e000000746f75722e736561742e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3738333936315a0f00000063655f706172746974696f6e6b65790500000067726f75700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640500000067726f75700e00000063655f636175736174696f6e69642400000030316132643539392d343966392d373730392d626262372d6434363964356261633431330b00000063655f73657175656e63651400000030303030303030303030303030303030303038380d00000063655f6d616c6f74657361676104000000746f75720f00000063655f6d616c6f74657361676169642400000036363431623061362d353265312d383631652d626165312d6637653166653038666433371300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323430342e302e353862363162393738363666383735631400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3200000036363431623061362d353265312d383631652d626165312d6637653166653038666433373a646f3a313a7365617423616e61"}', '{"\\x7b2273656174223a2273656174206f6620616e61227d"}'),
	(13, 17, 19, '2027-01-02 08:52:04.241343+00', 1344, '{"\\x63616e63656c6c6564","\\x6e657665722d617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346435362d373537362d383135302d3663363937353538663439350900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3930303836375a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d346435352d373065302d613566622d3535623538353132373237380b00000063655f73657175656e63651400000030303030303030303030303030303030303039370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000062383339636335382d373734382d383732352d623735652d3961623965323538353365331300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323230382e302e646165343033303566343438393232301400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000062383339636335382d373734382d383732352d623735652d3961623965323538353365333a646f3a313a72657365727665","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346435352d373338312d383362362d6261353738633262663335630900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30332e3937373838315a0f00000063655f706172746974696f6e6b65790e0000006e657665722d617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e0000006e657665722d617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d346435342d373165352d613766632d3532396535333132383564380b00000063655f73657175656e63651400000030303030303030303030303030303030303039390d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000037303836373138312d316139322d386465652d396234372d3934396536383166643034621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323038362e302e383862636564386638663465306466621400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000037303836373138312d316139322d386465652d396234372d3934396536383166643034623a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f662063616e63656c6c6564227d","\\x7b22726f6f6d223a22726f6f6d206f66206e657665722d617070726f766564227d"}'),
	(14, 10, 11, '2027-01-02 08:52:04.241343+00', 649, '{"\\x656e646564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346335362d373363302d383333612d3439336431373236323038380900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3038333531355a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000030316132643539392d346335352d373334652d393631632d3862626463306531616136390b00000063655f73657175656e63651400000030303030303030303030303030303030303130300d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000063393831643730662d643566322d383362642d396235642d6539663062623134313232663a646f3a313a617574686f72697a65"}', '{"\\x7b22636f6465223a22636f646520666f7220323030227d"}'),
	(1, 4, 5, '2027-01-02 08:52:04.276412+00', 704, '{"\\x756e617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346634312d373033662d383338382d3430393266643163323837390900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3033333936335a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d346237392d376239362d383033632d6231356136356565616435620b00000063655f73657175656e63651400000030303030303030303030303030303030303130310d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000032323861383131332d396563372d383933382d396436382d3134376265393835343366621600000063655f6d616c6f7465736167616f7065726174696f6e3300000032323861383131332d396563372d383933382d396436382d3134376265393835343366623a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313832392e302e303531366334653334353966346161631200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a313030302c22626f6f6b696e67223a22756e617070726f766564227d"}'),
	(13, 19, 20, '2027-01-02 08:52:04.302927+00', 658, '{"\\x6465666572726564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346534612d376633302d383666352d3031306639373034363735330900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3136333730305a0f00000063655f706172746974696f6e6b65790800000064656665727265640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640e00000063655f636175736174696f6e69642400000030316132643539392d346534392d373138642d383366312d6433393165383864316361650b00000063655f73657175656e63651400000030303030303030303030303030303030303130320d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066306435356330662d383632612d383365612d393738352d3436313836643363623361381300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323332362e302e376265656131326434653166626162631400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000066306435356330662d383632612d383365612d393738352d3436313836643363623361383a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f66206465666572726564227d"}'),
	(14, 11, 13, '2027-01-02 08:52:04.302927+00', 1321, '{"\\x7265706c696564","\\x61667465722d7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346533372d373639362d383237332d3937313639373666653361650900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3137343537385a0f00000063655f706172746974696f6e6b6579070000007265706c6965640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640e00000063655f636175736174696f6e69642400000030316132643539392d346533362d373038312d613466362d3862653464336337613736300b00000063655f73657175656e63651400000030303030303030303030303030303030303130330d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000035383538343062652d366530642d386434632d613066342d6661356163623665666163621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323336372e302e653533373635393663393362643764391400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000035383538343062652d366530642d386434632d613066342d6661356163623665666163623a646f3a313a72657365727665","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346435342d373161612d383265362d3161323038353433323062340900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3230303436335a0f00000063655f706172746974696f6e6b65790b00000061667465722d7069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b00000061667465722d7069766f740e00000063655f636175736174696f6e69642400000030316132643539392d346435332d373164632d383364312d3561666338383135396637630b00000063655f73657175656e63651400000030303030303030303030303030303030303130340d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000035383262323863302d616235362d383961662d623834652d3364373136356135656639611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313533342e302e626164363237376530303036613335361400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000035383262323863302d616235362d383961662d623834652d3364373136356135656639613a646f3a313a617574686f72697a65"}', '{"\\x7b22726f6f6d223a22726f6f6d206f66207265706c696564227d","\\x7b22636f6465223a22636f646520666f7220323030227d"}'),
	(1, 5, 6, '2027-01-02 08:52:04.344756+00', 696, '{"\\x617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346664382d373538312d623461392d6565666633386363373765380900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3138343834315a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d346336372d376433312d383763662d6162313663363861663333390b00000063655f73657175656e63651400000030303030303030303030303030303030303130360d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000031616132636163642d636134342d386239312d613232382d6665343530376264633766341600000063655f6d616c6f7465736167616f7065726174696f6e3300000031616132636163642d636134342d386239312d613232382d6665343530376264633766343a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323034302e302e336334343266376664393563303339341200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a313030302c22626f6f6b696e67223a22617070726f766564227d"}'),
	(14, 13, 14, '2027-01-02 08:52:04.369565+00', 650, '{"\\x61736c656570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346534392d373936392d383435302d3830306637306537363261640900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3235323536395a0f00000063655f706172746974696f6e6b65790600000061736c6565700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640600000061736c6565700e00000063655f636175736174696f6e69642400000030316132643539392d346534382d373761392d613665612d6665623737333732326439380b00000063655f73657175656e63651400000030303030303030303030303030303030303130350d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000033653962626465632d313732622d383164382d613430342d3437623638303138393330611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323239332e302e366437616435356533633331346636301400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000033653962626465632d313732622d383164382d613430342d3437623638303138393330613a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f662061736c656570227d"}'),
	(13, 20, 21, '2027-01-02 08:52:04.371962+00', 674, '{"\\x737465702d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346534622d376336662d386335312d3464373035613563383533380900000063655f736f7572636505000000686f74656c0700000063655f7479706519000000626f6f6b696e672e617574686f72697a652e726566757365640700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3237363238305a0f00000063655f706172746974696f6e6b657909000000737465702d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000737465702d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d346534612d373363622d616438382d3038623730663230363637650b00000063655f73657175656e63651400000030303030303030303030303030303030303130370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000036646138343731612d636639652d383632302d613466322d6665323866653663666462611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313535362e302e323239316635303337626436373932371400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000036646138343731612d636639652d383632302d613466322d6665323866653663666462613a646f3a313a617574686f72697a65"}', '{"\\x7b22726561736f6e223a227468652063617264206973206465636c696e6564227d"}'),
	(13, 21, 22, '2027-01-02 08:52:04.388302+00', 649, '{"\\x7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346534622d376136362d383934332d3031646136633065353839380900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3332353232395a0f00000063655f706172746974696f6e6b6579050000007069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964050000007069766f740e00000063655f636175736174696f6e69642400000030316132643539392d346534612d373363622d616438382d3038623833383533356165340b00000063655f73657175656e63651400000030303030303030303030303030303030303130380d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066616632396162622d383965342d383634342d383233322d6431383233383230323161371300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313530352e302e386234323130623433613336343661371400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000066616632396162622d383965342d383634342d383233322d6431383233383230323161373a646f3a313a617574686f72697a65"}', '{"\\x7b22636f6465223a22636f646520666f7220323030227d"}'),
	(14, 14, 15, '2027-01-02 08:52:04.405629+00', 667, '{"\\x6566666563742d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346539352d373164322d383635372d6134356365376536633361330900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3334353235305a0f00000063655f706172746974696f6e6b65790b0000006566666563742d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b0000006566666563742d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d346539342d373037642d626464342d6234616337623838323365330b00000063655f73657175656e63651400000030303030303030303030303030303030303130390d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066393435306335372d343166632d386130332d623665332d3964386662343833316630641300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313636332e302e616533343962303030353336663033331400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000066393435306335372d343166632d386130332d623665332d3964386662343833316630643a646f3a313a617574686f72697a65"}', '{"\\x7b22636f6465223a22636f646520666f7220323030227d"}'),
	(6, 0, 1, '2027-01-02 08:52:04.42583+00', 688, '{"\\x656e646564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353035662d373137302d386438332d3261643734356661356466620900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e636170747572650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3331393136385a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000030316132643539392d346335362d373363302d383333612d3439336431373236323038380b00000063655f73657175656e63651400000030303030303030303030303030303030303131320d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661600000063655f6d616c6f7465736167616f7065726174696f6e3100000063393831643730662d643566322d383362642d396235642d6539663062623134313232663a646f3a313a636170747572651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22656e646564222c22636f6465223a22636f646520666f7220323030227d"}'),
	(1, 6, 8, '2027-01-02 08:52:04.429719+00', 1420, '{"\\x63616e63656c6c6564","\\x6e657665722d617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353035352d373063352d383338632d3262393533373535353036310900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3330393334385a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d346435362d373537362d383135302d3663363937353538663439350b00000063655f73657175656e63651400000030303030303030303030303030303030303131300d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000062383339636335382d373734382d383732352d623735652d3961623965323538353365331600000063655f6d616c6f7465736167616f7065726174696f6e3300000062383339636335382d373734382d383732352d623735652d3961623965323538353365333a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323230382e302e646165343033303566343438393232301200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353035352d373063352d383338632d3262393665363461393439640900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3330393739325a0f00000063655f706172746974696f6e6b65790e0000006e657665722d617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e0000006e657665722d617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d346435352d373338312d383362362d6261353738633262663335630b00000063655f73657175656e63651400000030303030303030303030303030303030303131310d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000037303836373138312d316139322d386465652d396234372d3934396536383166643034621600000063655f6d616c6f7465736167616f7065726174696f6e3300000037303836373138312d316139322d386465652d396234372d3934396536383166643034623a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323038362e302e383862636564386638663465306466621200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a313030302c22626f6f6b696e67223a2263616e63656c6c6564227d","\\x7b22616d6f756e74223a313030302c22626f6f6b696e67223a226e657665722d617070726f766564227d"}'),
	(13, 22, 24, '2027-01-02 08:52:04.485018+00', 1324, '{"\\x756e617070726f766564","\\x617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346634322d373934382d386138622d6635363265663536336665660900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3339383733345a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d346634312d373033662d383338382d3430393266643163323837390b00000063655f73657175656e63651400000030303030303030303030303030303030303131330d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000032323861383131332d396563372d383933382d396436382d3134376265393835343366621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313832392e302e303531366334653334353966346161631400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000032323861383131332d396563372d383933382d396436382d3134376265393835343366623a646f3a313a617574686f72697a65","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d346664392d376466382d383962332d6563333462653235656233390900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3435373533305a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d346664382d373538312d623461392d6565666633386363373765380b00000063655f73657175656e63651400000030303030303030303030303030303030303131340d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000031616132636163642d636134342d386239312d613232382d6665343530376264633766341300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323034302e302e336334343266376664393563303339341400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000031616132636163642d636134342d386239312d613232382d6665343530376264633766343a646f3a313a617574686f72697a65"}', '{"\\x7b22636f6465223a22636f646520666f722031303030227d","\\x7b22636f6465223a22636f646520666f722031303030227d"}'),
	(6, 1, 2, '2027-01-02 08:52:04.546699+00', 712, '{"\\x61667465722d7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353065312d373437352d383166382d3032383739396261376331610900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e636170747572650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3434393632335a0f00000063655f706172746974696f6e6b65790b00000061667465722d7069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b00000061667465722d7069766f740e00000063655f636175736174696f6e69642400000030316132643539392d346435342d373161612d383265362d3161323038353433323062340b00000063655f73657175656e63651400000030303030303030303030303030303030303131370d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000035383262323863302d616235362d383961662d623834652d3364373136356135656639611600000063655f6d616c6f7465736167616f7065726174696f6e3100000035383262323863302d616235362d383961662d623834652d3364373136356135656639613a646f3a313a636170747572651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313533342e302e626164363237376530303036613335361200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a2261667465722d7069766f74222c22636f6465223a22636f646520666f7220323030227d"}'),
	(1, 8, 9, '2027-01-02 08:52:04.555293+00', 695, '{"\\x6465666572726564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353065302d373437322d393530362d3034353935663363353131620900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3434383637355a0f00000063655f706172746974696f6e6b65790800000064656665727265640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640e00000063655f636175736174696f6e69642400000030316132643539392d346534612d376633302d383666352d3031306639373034363735330b00000063655f73657175656e63651400000030303030303030303030303030303030303131350d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066306435356330662d383632612d383365612d393738352d3436313836643363623361381600000063655f6d616c6f7465736167616f7065726174696f6e3300000066306435356330662d383632612d383365612d393738352d3436313836643363623361383a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323332362e302e376265656131326434653166626162631200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a226465666572726564227d"}'),
	(2, 3, 5, '2027-01-02 08:52:04.555293+00', 1378, '{"\\x7265706c696564","\\x61736c656570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353065312d373437352d383166382d3032383638303235313036650900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3434393136355a0f00000063655f706172746974696f6e6b6579070000007265706c6965640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640e00000063655f636175736174696f6e69642400000030316132643539392d346533372d373639362d383237332d3937313639373666653361650b00000063655f73657175656e63651400000030303030303030303030303030303030303131360d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000035383538343062652d366530642d386434632d613066342d6661356163623665666163621600000063655f6d616c6f7465736167616f7065726174696f6e3300000035383538343062652d366530642d386434632d613066342d6661356163623665666163623a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323336372e302e653533373635393663393362643764391200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353065322d373461662d623065332d6362313863326532346234360900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3435303435385a0f00000063655f706172746974696f6e6b65790600000061736c6565700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640600000061736c6565700e00000063655f636175736174696f6e69642400000030316132643539392d346534392d373936392d383435302d3830306637306537363261640b00000063655f73657175656e63651400000030303030303030303030303030303030303131390d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000033653962626465632d313732622d383164382d613430342d3437623638303138393330611600000063655f6d616c6f7465736167616f7065726174696f6e3300000033653962626465632d313732622d383164382d613430342d3437623638303138393330613a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323239332e302e366437616435356533633331346636301200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a227265706c696564227d","\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a2261736c656570227d"}'),
	(15, 11, 12, '2027-01-02 08:52:04.586393+00', 735, '{"\\x737465702d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353065322d373461662d623065332d6362313766373531363732650900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e756e646f0700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3435303036365a0f00000063655f706172746974696f6e6b657909000000737465702d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000737465702d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d346534622d376336662d386335312d3464373035613563383533380b00000063655f73657175656e63651400000030303030303030303030303030303030303131380d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036646138343731612d636639652d383632302d613466322d6665323866653663666462611600000063655f6d616c6f7465736167616f7065726174696f6e3300000036646138343731612d636639652d383632302d613466322d6665323866653663666462613a756e646f3a313a726573657276651300000063655f6d616c6f746573616761756e646f65733100000036646138343731612d636639652d383632302d613466322d6665323866653663666462613a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313535362e302e32323931663530333762643637393237"}', '{"\\x7b22626f6f6b696e67223a22737465702d756e646f227d"}'),
	(13, 24, 26, '2027-01-02 08:52:04.654617+00', 1339, '{"\\x63616e63656c6c6564","\\x6e657665722d617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353035362d373534352d383038332d3661616131646361303137350900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3539393339365a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d353035352d373063352d383338632d3262393533373535353036310b00000063655f73657175656e63651400000030303030303030303030303030303030303132310d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000062383339636335382d373734382d383732352d623735652d3961623965323538353365331300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323230382e302e646165343033303566343438393232301400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000062383339636335382d373734382d383732352d623735652d3961623965323538353365333a646f3a313a617574686f72697a65","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353035362d376635622d386232312d3539393835303733643032610900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3630303434345a0f00000063655f706172746974696f6e6b65790e0000006e657665722d617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e0000006e657665722d617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d353035352d373063352d383338632d3262393665363461393439640b00000063655f73657175656e63651400000030303030303030303030303030303030303132320d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000037303836373138312d316139322d386465652d396234372d3934396536383166643034621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323038362e302e383862636564386638663465306466621400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000037303836373138312d316139322d386465652d396234372d3934396536383166643034623a646f3a313a617574686f72697a65"}', '{"\\x7b22636f6465223a22636f646520666f722031303030227d","\\x7b22636f6465223a22636f646520666f722031303030227d"}'),
	(14, 15, 16, '2027-01-02 08:52:04.654617+00', 659, '{"\\x656e646564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353036302d376262642d383963332d3462336264333636313766360900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e636170747572652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3538333335355a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000030316132643539392d353035662d373137302d386438332d3261643734356661356466620b00000063655f73657175656e63651400000030303030303030303030303030303030303132300d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000063393831643730662d643566322d383362642d396235642d6539663062623134313232663a646f3a313a63617074757265"}', '{"\\x7b2272656365697074223a2272656365697074206f6620636f646520666f7220323030227d"}'),
	(5, 0, 1, '2027-01-02 08:52:04.675386+00', 688, '{"\\x7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353135352d373337352d613363652d3335363832313633616435330900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e636170747572650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3536353931385a0f00000063655f706172746974696f6e6b6579050000007069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964050000007069766f740e00000063655f636175736174696f6e69642400000030316132643539392d346534622d376136362d383934332d3031646136633065353839380b00000063655f73657175656e63651400000030303030303030303030303030303030303132330d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066616632396162622d383965342d383634342d383233322d6431383233383230323161371600000063655f6d616c6f7465736167616f7065726174696f6e3100000066616632396162622d383965342d383634342d383233322d6431383233383230323161373a646f3a313a636170747572651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313530352e302e386234323130623433613336343661371200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a227069766f74222c22636f6465223a22636f646520666f7220323030227d"}'),
	(6, 2, 3, '2027-01-02 08:52:04.675386+00', 712, '{"\\x6566666563742d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353135362d373063622d616138332d6162666630633734663537300900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e636170747572650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3536363434385a0f00000063655f706172746974696f6e6b65790b0000006566666563742d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b0000006566666563742d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d346539352d373164322d383635372d6134356365376536633361330b00000063655f73657175656e63651400000030303030303030303030303030303030303132340d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066393435306335372d343166632d386130332d623665332d3964386662343833316630641600000063655f6d616c6f7465736167616f7065726174696f6e3100000066393435306335372d343166632d386130332d623665332d3964386662343833316630643a646f3a313a636170747572651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313636332e302e616533343962303030353336663033331200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a226566666563742d756e646f222c22636f6465223a22636f646520666f7220323030227d"}'),
	(14, 16, 17, '2027-01-02 08:52:04.721744+00', 677, '{"\\x61667465722d7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353065322d376563372d386539342d6561386663396434366463340900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e636170747572652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3637393934315a0f00000063655f706172746974696f6e6b65790b00000061667465722d7069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b00000061667465722d7069766f740e00000063655f636175736174696f6e69642400000030316132643539392d353065312d373437352d383166382d3032383739396261376331610b00000063655f73657175656e63651400000030303030303030303030303030303030303132350d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000035383262323863302d616235362d383961662d623834652d3364373136356135656639611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313533342e302e626164363237376530303036613335361400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000035383262323863302d616235362d383961662d623834652d3364373136356135656639613a646f3a313a63617074757265"}', '{"\\x7b2272656365697074223a2272656365697074206f6620636f646520666f7220323030227d"}'),
	(14, 17, 18, '2027-01-02 08:52:04.780263+00', 652, '{"\\x61736c656570"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353065332d373834622d383861362d6139633036356661636131370900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3734333736335a0f00000063655f706172746974696f6e6b65790600000061736c6565700c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640600000061736c6565700e00000063655f636175736174696f6e69642400000030316132643539392d353065322d373461662d623065332d6362313863326532346234360b00000063655f73657175656e63651400000030303030303030303030303030303030303132360d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000033653962626465632d313732622d383164382d613430342d3437623638303138393330611300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323239332e302e366437616435356533633331346636301400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000033653962626465632d313732622d383164382d613430342d3437623638303138393330613a646f3a313a617574686f72697a65"}', '{"\\x7b22636f6465223a22636f646520666f7220323030227d"}'),
	(13, 26, 27, '2027-01-02 08:52:04.791227+00', 658, '{"\\x6465666572726564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353065312d376633322d383662302d3964316366333836393039350900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3734363634325a0f00000063655f706172746974696f6e6b65790800000064656665727265640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640e00000063655f636175736174696f6e69642400000030316132643539392d353065302d373437322d393530362d3034353935663363353131620b00000063655f73657175656e63651400000030303030303030303030303030303030303132370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066306435356330662d383632612d383365612d393738352d3436313836643363623361381300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323332362e302e376265656131326434653166626162631400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000066306435356330662d383632612d383365612d393738352d3436313836643363623361383a646f3a313a617574686f72697a65"}', '{"\\x7b22636f6465223a22636f646520666f7220323030227d"}'),
	(14, 18, 19, '2027-01-02 08:52:04.791227+00', 655, '{"\\x7265706c696564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353065322d376539662d386562612d3036353238626166656338360900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3734383932305a0f00000063655f706172746974696f6e6b6579070000007265706c6965640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640e00000063655f636175736174696f6e69642400000030316132643539392d353065312d373437352d383166382d3032383638303235313036650b00000063655f73657175656e63651400000030303030303030303030303030303030303132380d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000035383538343062652d366530642d386434632d613066342d6661356163623665666163621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323336372e302e653533373635393663393362643764391400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3300000035383538343062652d366530642d386434632d613066342d6661356163623665666163623a646f3a313a617574686f72697a65"}', '{"\\x7b22636f6465223a22636f646520666f7220323030227d"}'),
	(8, 0, 2, '2027-01-02 08:52:04.848023+00', 1480, '{"\\x656e646564","\\x61667465722d7069766f74"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353231342d373563612d386461612d3466383039393937333132350900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e636f6e6669726d0700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3735363136395a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000030316132643539392d353036302d376262642d383963332d3462336264333636313766360b00000063655f73657175656e63651400000030303030303030303030303030303030303132390d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661600000063655f6d616c6f7465736167616f7065726174696f6e3100000063393831643730662d643566322d383362642d396235642d6539663062623134313232663a646f3a313a636f6e6669726d1300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353231352d373365372d383739362d3164343363643738383336640900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e636f6e6669726d0700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3735373437315a0f00000063655f706172746974696f6e6b65790b00000061667465722d7069766f740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b00000061667465722d7069766f740e00000063655f636175736174696f6e69642400000030316132643539392d353065322d376563372d386539342d6561386663396434366463340b00000063655f73657175656e63651400000030303030303030303030303030303030303133300d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000035383262323863302d616235362d383961662d623834652d3364373136356135656639611600000063655f6d616c6f7465736167616f7065726174696f6e3100000035383262323863302d616235362d383961662d623834652d3364373136356135656639613a646f3a313a636f6e6669726d1300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313533342e302e626164363237376530303036613335361200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22656e646564222c2272656365697074223a2272656365697074206f6620636f646520666f7220323030222c22726f6f6d223a22726f6f6d206f6620656e646564227d","\\x7b22626f6f6b696e67223a2261667465722d7069766f74222c2272656365697074223a2272656365697074206f6620636f646520666f7220323030222c22726f6f6d223a22726f6f6d206f662061667465722d7069766f74227d"}'),
	(14, 19, 20, '2027-01-02 08:52:04.893216+00', 676, '{"\\x6566666563742d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353135372d373739322d383833642d3834366436343565643461380900000063655f736f7572636505000000686f74656c0700000063655f7479706517000000626f6f6b696e672e636170747572652e726566757365640700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3831393232325a0f00000063655f706172746974696f6e6b65790b0000006566666563742d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b0000006566666563742d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d353135362d373063622d616138332d6162666630633734663537300b00000063655f73657175656e63651400000030303030303030303030303030303030303133310d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066393435306335372d343166632d386130332d623665332d3964386662343833316630641300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313636332e302e616533343962303030353336663033331400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000066393435306335372d343166632d386130332d623665332d3964386662343833316630643a646f3a313a63617074757265"}', '{"\\x7b22726561736f6e223a227468652063617264206973206465636c696e6564227d"}'),
	(5, 1, 2, '2027-01-02 08:52:04.935004+00', 700, '{"\\x6465666572726564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353238642d373734362d393735382d3030353636333333666337660900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e636170747572650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3837373438385a0f00000063655f706172746974696f6e6b65790800000064656665727265640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640e00000063655f636175736174696f6e69642400000030316132643539392d353065312d376633322d383662302d3964316366333836393039350b00000063655f73657175656e63651400000030303030303030303030303030303030303133320d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066306435356330662d383632612d383365612d393738352d3436313836643363623361381600000063655f6d616c6f7465736167616f7065726174696f6e3100000066306435356330662d383632612d383365612d393738352d3436313836643363623361383a646f3a313a636170747572651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323332362e302e376265656131326434653166626162631200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a226465666572726564222c22636f6465223a22636f646520666f7220323030227d"}'),
	(6, 3, 4, '2027-01-02 08:52:04.935004+00', 696, '{"\\x7265706c696564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353238652d373733332d386436632d3530353934343137616237370900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e636170747572650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3837383032315a0f00000063655f706172746974696f6e6b6579070000007265706c6965640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640e00000063655f636175736174696f6e69642400000030316132643539392d353065322d376539662d386562612d3036353238626166656338360b00000063655f73657175656e63651400000030303030303030303030303030303030303133330d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000035383538343062652d366530642d386434632d613066342d6661356163623665666163621600000063655f6d616c6f7465736167616f7065726174696f6e3100000035383538343062652d366530642d386434632d613066342d6661356163623665666163623a646f3a313a636170747572651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932323336372e302e653533373635393663393362643764391200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a227265706c696564222c22636f6465223a22636f646520666f7220323030227d"}'),
	(14, 20, 21, '2027-01-02 08:52:04.978035+00', 624, '{"\\x656e646564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353231352d376639342d386533652d6265613036393362383761330900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e636f6e6669726d2e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3934343038365a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000030316132643539392d353231342d373563612d386461612d3466383039393937333132350b00000063655f73657175656e63651400000030303030303030303030303030303030303133340d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e343461616162363737316163316138311400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000063393831643730662d643566322d383362642d396235642d6539663062623134313232663a646f3a313a636f6e6669726d"}', '{"\\x7b7d"}');
INSERT INTO malote_log.batch VALUES
	(2, 5, 6, '2027-01-02 08:52:04.983016+00', 749, '{"\\x6566666563742d756e646f"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353264332d373564622d386664382d3736336564633338353264350900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e756e646f0700000063655f74696d651b000000323032372d30312d30325430383a35323a30342e3934373539355a0f00000063655f706172746974696f6e6b65790b0000006566666563742d756e646f0c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640b0000006566666563742d756e646f0e00000063655f636175736174696f6e69642400000030316132643539392d353135372d373739322d383833642d3834366436343565643461380b00000063655f73657175656e63651400000030303030303030303030303030303030303133350d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000066393435306335372d343166632d386130332d623665332d3964386662343833316630641600000063655f6d616c6f7465736167616f7065726174696f6e3500000066393435306335372d343166632d386130332d623665332d3964386662343833316630643a756e646f3a313a617574686f72697a651300000063655f6d616c6f746573616761756e646f65733300000066393435306335372d343166632d386130332d623665332d3964386662343833316630643a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313636332e302e61653334396230303035333666303333"}', '{"\\x7b22626f6f6b696e67223a226566666563742d756e646f227d"}'),
	(10, 0, 1, '2027-01-02 08:52:05.115429+00', 587, '{"\\x656e646564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000035386638653261362d646431622d353933312d623963352d3930313861666232613462370900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e636f6e6669726d65642e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30352e3036333534365a0f00000063655f706172746974696f6e6b657905000000656e6465640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696405000000656e6465640e00000063655f636175736174696f6e69642400000030316132643539392d353231352d376639342d386533652d6265613036393362383761330b00000063655f73657175656e63651400000030303030303030303030303030303030303133360f00000063655f6d616c6f74657361676169642400000063393831643730662d643566322d383362642d396235642d6539663062623134313232661300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313235352e302e34346161616236373731616331613831"}', '{"\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22656e646564222c226279223a6e756c6c2c2272656365697074223a2272656365697074206f6620636f646520666f7220323030222c22726f6f6d223a22726f6f6d206f6620656e646564227d"}'),
	(25, 10, 11, '2027-01-02 08:52:06.121334+00', 783, '{"\\x66653763373437612d346661302d383863372d396565622d393339316134346431313965"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000037303235363135322d356332622d343638322d393434662d3535316231336633363133340900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30362e3131323035365a0f00000063655f706172746974696f6e6b65792400000066653763373437612d346661302d383863372d396565622d3933393161343464313139650c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e000000617070726f7665642d6561726c790b00000063655f73657175656e63651400000030303030303030303030303030303030303133370d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000066653763373437612d346661302d383863372d396565622d3933393161343464313139651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313334352e302e306634613133313934366363333935331400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000039623162626163373734623436393333386334626232383032373235653034386638316366666635383936613238323862303232323030643230326364353030"}', '{"\\x7b2274696d657222203a20227369676e616c20626f6f6b696e672e617070726f7665642e7631222c20227369676e616c22203a207b227479706522203a2022626f6f6b696e672e617070726f7665642e7631222c20227061796c6f616422203a207b22626f6f6b696e67223a22617070726f7665642d6561726c79222c226279223a22616e61227d7d7d"}'),
	(26, 11, 12, '2027-01-02 08:52:06.163431+00', 725, '{"\\x61653735643735392d353632632d383631302d396135342d653864383539393365313335"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000063643065666131372d356464392d346237662d623539382d6137383738353833643733370900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30362e3133343237325a0f00000063655f706172746974696f6e6b65792400000061653735643735392d353632632d383631302d396135342d6538643835393933653133350c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964100000006566666563742d63616e63656c6c65640b00000063655f73657175656e63651400000030303030303030303030303030303030303133380d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000061653735643735392d353632632d383631302d396135342d6538643835393933653133351300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313438322e302e303738646631633837373061363262301400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000039383966323138623464613561323262626638396531333164313164356633326562303731613361383461636436323135386364383139626639326639386431"}', '{"\\x7b2274696d657222203a2066616c73652c202263616e63656c22203a207b22726561736f6e22203a202274686520677565737420697320696c6c222c202264656e69656422203a206e756c6c7d7d"}'),
	(1, 9, 10, '2027-01-02 08:52:06.242987+00', 769, '{"\\x6566666563742d63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d353761332d373332622d616366612d3132366664386365306534360900000063655f736f7572636505000000686f74656c0700000063655f7479706516000000626f6f6b696e672e617574686f72697a652e756e646f0700000063655f74696d651b000000323032372d30312d30325430383a35323a30362e3137393436325a0f00000063655f706172746974696f6e6b6579100000006566666563742d63616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964100000006566666563742d63616e63656c6c65640e00000063655f636175736174696f6e69642400000063643065666131372d356464392d346237662d623539382d6137383738353833643733370b00000063655f73657175656e63651400000030303030303030303030303030303030303133390d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000061653735643735392d353632632d383631302d396135342d6538643835393933653133351600000063655f6d616c6f7465736167616f7065726174696f6e3500000061653735643735392d353632632d383631302d396135342d6538643835393933653133353a756e646f3a313a617574686f72697a651300000063655f6d616c6f746573616761756e646f65733300000061653735643735392d353632632d383631302d396135342d6538643835393933653133353a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313438322e302e30373864663163383737306136326230"}', '{"\\x7b22626f6f6b696e67223a226566666563742d63616e63656c6c6564227d"}'),
	(26, 12, 13, '2027-01-02 08:52:06.30327+00', 729, '{"\\x62346166306365352d636166382d383666342d396366372d666632643231356238623935"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030306131663538652d363538382d353531372d383437632d3730383163626137646462340900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30362e3239323437315a0f00000063655f706172746974696f6e6b65792400000062346166306365352d636166382d383666342d396366372d6666326432313562386239350c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000006f7665726475650e00000063655f636175736174696f6e69642400000030316132643539392d343538342d376164372d386339372d3062383037616137396630620b00000063655f73657175656e63651400000030303030303030303030303030303030303134300d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000062346166306365352d636166382d383666342d396366372d6666326432313562386239351300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932313430342e302e386639656665666335346532306666651200000063655f6d616c6f74657361676170726f6f664000000064623733643531353434626164353431623539663165326333343865333336303030396565636537303166353130323936396262366365363434336636316138"}', '{"\\x7b2274696d6572223a22646f3a313a646561646c696e653a72657365727665227d"}'),
	(26, 13, 14, '2027-01-02 08:52:06.629127+00', 654, '{"\\x32333465313564352d303166652d383938332d383235632d623466663639336463353638"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000062343736386138632d383263652d343538352d383634632d3135343164663362306136300900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35323a30362e3435383438315a0f00000063655f706172746974696f6e6b65792400000032333465313564352d303166652d383938332d383235632d6234666636393364633536380c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000696e2d666c696768740b00000063655f73657175656e63651400000030303030303030303030303030303030303134310d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000032333465313564352d303166652d383938332d383235632d6234666636393364633536381300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932363435382e302e343365363038373536383562663135621400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000037353530373066333134616634353132613761356461333762363931616566353434356634613037356534633634376361313865313235363330346463363736"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(11, 11, 12, '2027-01-02 08:52:06.845161+00', 689, '{"\\x696e2d666c69676874"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d356131302d373332332d623130622d3934366339313136313966350900000063655f736f7572636505000000686f74656c0700000063655f747970650d000000626f6f6b696e672e70726963650700000063655f74696d651b000000323032372d30312d30325430383a35323a30362e3830303339325a0f00000063655f706172746974696f6e6b657909000000696e2d666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000696e2d666c696768740e00000063655f636175736174696f6e69642400000062343736386138632d383263652d343538352d383634632d3135343164663362306136300b00000063655f73657175656e63651400000030303030303030303030303030303030303134320d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000032333465313564352d303166652d383938332d383235632d6234666636393364633536381600000063655f6d616c6f7465736167616f7065726174696f6e2f00000032333465313564352d303166652d383938332d383235632d6234666636393364633536383a646f3a313a70726963651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932363435382e302e343365363038373536383562663135621200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22696e2d666c69676874222c226e6967687473223a327d"}'),
	(13, 27, 28, '2027-01-02 08:52:06.907524+00', 644, '{"\\x696e2d666c69676874"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d356131312d373730382d386536352d3864373561636332393535650900000063655f736f7572636505000000686f74656c0700000063655f7479706512000000626f6f6b696e672e70726963652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30362e3837393735385a0f00000063655f706172746974696f6e6b657909000000696e2d666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000696e2d666c696768740e00000063655f636175736174696f6e69642400000030316132643539392d356131302d373332332d623130622d3934366339313136313966350b00000063655f73657175656e63651400000030303030303030303030303030303030303134330d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000032333465313564352d303166652d383938332d383235632d6234666636393364633536381300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932363435382e302e343365363038373536383562663135621400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000032333465313564352d303166652d383938332d383235632d6234666636393364633536383a646f3a313a7072696365"}', '{"\\x7b22616d6f756e74223a3230307d"}'),
	(15, 12, 13, '2027-01-02 08:52:06.956283+00', 693, '{"\\x696e2d666c69676874"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d356139312d373563382d613037312d6264376339366437343564370900000063655f736f7572636505000000686f74656c0700000063655f747970650f000000626f6f6b696e672e726573657276650700000063655f74696d651b000000323032372d30312d30325430383a35323a30362e3932393130365a0f00000063655f706172746974696f6e6b657909000000696e2d666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000696e2d666c696768740e00000063655f636175736174696f6e69642400000030316132643539392d356131312d373730382d386536352d3864373561636332393535650b00000063655f73657175656e63651400000030303030303030303030303030303030303134340d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000032333465313564352d303166652d383938332d383235632d6234666636393364633536381600000063655f6d616c6f7465736167616f7065726174696f6e3100000032333465313564352d303166652d383938332d383235632d6234666636393364633536383a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932363435382e302e343365363038373536383562663135621200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22696e2d666c69676874222c226e6967687473223a327d"}'),
	(13, 28, 29, '2027-01-02 08:52:06.992924+00', 662, '{"\\x696e2d666c69676874"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d356139322d373331352d383736632d6462623266303137366334300900000063655f736f7572636505000000686f74656c0700000063655f7479706514000000626f6f6b696e672e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30325430383a35323a30362e3938333630365a0f00000063655f706172746974696f6e6b657909000000696e2d666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000696e2d666c696768740e00000063655f636175736174696f6e69642400000030316132643539392d356139312d373563382d613037312d6264376339366437343564370b00000063655f73657175656e63651400000030303030303030303030303030303030303134350d00000063655f6d616c6f74657361676107000000626f6f6b696e670f00000063655f6d616c6f74657361676169642400000032333465313564352d303166652d383938332d383235632d6234666636393364633536381300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932363435382e302e343365363038373536383562663135621400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000032333465313564352d303166652d383938332d383235632d6234666636393364633536383a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f6620696e2d666c69676874227d"}'),
	(1, 10, 11, '2027-01-02 08:52:07.031573+00', 699, '{"\\x696e2d666c69676874"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d356165312d373333612d613933612d3564396561313666313530630900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000626f6f6b696e672e617574686f72697a650700000063655f74696d651b000000323032372d30312d30325430383a35323a30372e3030393838355a0f00000063655f706172746974696f6e6b657909000000696e2d666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696409000000696e2d666c696768740e00000063655f636175736174696f6e69642400000030316132643539392d356139322d373331352d383736632d6462623266303137366334300b00000063655f73657175656e63651400000030303030303030303030303030303030303134360d00000063655f6d616c6f74657361676107000000626f6f6b696e671400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000032333465313564352d303166652d383938332d383235632d6234666636393364633536381600000063655f6d616c6f7465736167616f7065726174696f6e3300000032333465313564352d303166652d383938332d383235632d6234666636393364633536383a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739383837393932363435382e302e343365363038373536383562663135621200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22696e2d666c69676874227d"}');
INSERT INTO malote_log.change VALUES
	('1506', NULL),
	('1511', NULL),
	('1523', '{25}'),
	('1529', '{25}'),
	('1533', '{26}'),
	('1545', '{26}'),
	('1550', '{12}'),
	('1553', '{25}'),
	('1557', '{12}'),
	('1565', '{26}'),
	('1570', '{12}'),
	('1577', '{25,26}'),
	('1581', '{11,12}'),
	('1592', '{26}'),
	('1594', '{11}'),
	('1597', '{26}'),
	('1608', '{11,12}'),
	('1614', '{14}'),
	('1623', '{25}'),
	('1636', '{14}'),
	('1642', '{11}'),
	('1653', '{25}'),
	('1664', '{26}'),
	('1667', '{13,14}'),
	('1670', '{11,12}'),
	('1681', '{25}'),
	('1687', '{14}'),
	('1695', '{11}'),
	('1700', '{25,26}'),
	('1703', '{13}'),
	('1713', '{11}'),
	('1716', '{16}'),
	('1719', '{26}'),
	('1723', '{13,14}'),
	('1739', '{11}'),
	('1742', '{15,16}'),
	('1745', '{13}'),
	('1773', '{11,12}'),
	('1786', '{15}'),
	('1808', '{13,14}'),
	('1837', '{15,16}'),
	('1843', '{13,14}'),
	('1846', '{20}'),
	('1859', '{24}'),
	('1866', '{15}'),
	('1872', '{13,14}'),
	('1885', '{15}'),
	('1888', '{14}'),
	('1890', '{2}'),
	('1902', '{25}'),
	('1907', '{13}'),
	('1917', '{1,2}'),
	('1923', '{15,16}'),
	('1935', '{13}'),
	('1943', '{1,2}'),
	('1957', '{22}'),
	('1961', '{13,14}'),
	('1968', '{1}'),
	('1976', '{13,14}'),
	('1983', '{1}'),
	('1985', '{14}'),
	('1987', '{13}'),
	('1990', '{13}'),
	('1993', '{14}'),
	('2000', '{6}'),
	('2002', '{1}'),
	('2007', '{13}'),
	('2014', '{6}'),
	('2017', '{1,2}'),
	('2022', '{15}'),
	('2031', '{13,14}'),
	('2035', '{5,6}'),
	('2043', '{14}'),
	('2053', '{14}'),
	('2055', '{13,14}'),
	('2065', '{8}'),
	('2073', '{14}'),
	('2082', '{5,6}'),
	('2085', '{14}'),
	('2087', '{2}'),
	('2110', '{10}'),
	('2237', '{25}'),
	('2243', '{26}'),
	('2252', '{1}'),
	('2265', '{26}'),
	('2279', NULL),
	('2282', NULL),
	('2313', '{26}'),
	('2320', NULL),
	('2323', NULL),
	('2331', '{11}'),
	('2338', '{13}'),
	('2344', '{15}'),
	('2351', '{13}'),
	('2355', '{1}'),
	('2370', NULL),
	('2371', NULL);
INSERT INTO malote_log.checkpoint VALUES
	(4102783011457282141, 1, 5, 24, '{23,23}', 25, '01a2d599-46c4-76a7-bc3b-de3496286c5f'),
	(4102783011457282141, 1, 6, 27, '{}', 39, '01a2d599-4825-735e-b4e4-06085540cfb9'),
	(4102783011457282141, 1, 7, 45, '{33,33,39,39,43,44}', 52, '01a2d599-4929-7585-b22c-90456991f875'),
	(4102783011457282141, 1, 8, 52, '{}', 66, '01a2d599-49f9-7709-bbb7-d46cb6a045c6'),
	(4102783011457282141, 1, 9, 60, '{}', 71, '01a2d599-4929-74c0-87de-0028679f210f'),
	(4102783011457282141, 1, 10, 69, '{63,67}', 81, '01a2d599-49c2-70fd-826b-8f993267a512'),
	(4102783011457282141, 1, 11, 81, '{75,75}', 86, '01a2d599-4d55-70e0-a5fb-55b585127278'),
	(4102783011457282141, 1, 12, 89, '{88,88}', 98, '01a2d599-4e94-707d-bdd4-b4ac7b8823e3'),
	(4102783011457282141, 1, 13, 101, '{}', 106, '01a2d599-4fd8-7581-b4a9-eeff38cc77e8'),
	(4102783011457282141, 1, 14, 117, '{115,116}', 119, '01a2d599-50e2-74af-b0e3-cb18c2e24b46'),
	(4102783011457282141, 1, 15, 128, '{}', 130, '01a2d599-5215-73e7-8796-1d43cd78836d'),
	(4102783011457282141, 1, 16, 135, '{}', 135, '01a2d599-52d3-75db-8fd8-763edc3852d5'),
	(4102783011457282141, 1, 17, 136, '{}', 136, '58f8e2a6-dd1b-5931-b9c5-9018afb2a4b7'),
	(4102783011457282141, 1, 18, 140, '{}', 140, '00a1f58e-6588-5517-847c-7081cba7ddb4'),
	(4102783011457282141, 2, 19, 140, '{}', 140, '00a1f58e-6588-5517-847c-7081cba7ddb4'),
	(4102783011457282141, 2, 20, 142, '{}', 142, '01a2d599-5a10-7323-b10b-946c911619f5'),
	(4102783011457282141, 2, 21, 146, '{}', 146, '01a2d599-5ae1-733a-a93a-5d9ea16f150c');
INSERT INTO malote_log.claim VALUES
	('2027-01-02 08:52:18.493742+00', 6059424966025185789, 'hotel', true, 2698374162016654305, -6858776280801911800, 1, true, 'database hotel_6be1_2efe_r060f559 at 127.0.0.1:21772 (client host)');
INSERT INTO malote_log.consumer_group OVERRIDING SYSTEM VALUE VALUES
	(1, 'hotel.sagas'),
	(2, 'hotel');
INSERT INTO malote_log.group_offset VALUES
	(1, 14, 1798879921109928, 1, 0, true),
	(1, 21, 1798879921109928, 2, 0, true),
	(1, 22, 1798879921109928, 3, 0, true),
	(1, 13, 1798879921109928, 6, 0, true),
	(2, 2, 1798879921159565, 7, 0, true),
	(2, 11, 1798879921159565, 8, 0, true),
	(2, 15, 1798879921159565, 10, 0, true),
	(2, 1, 1798879921159565, 11, 0, true),
	(2, 6, 1798879921159565, 12, 0, true),
	(2, 7, 1798879921159565, 13, 0, true),
	(2, 8, 1798879921159565, 14, 0, true),
	(2, 16, 1798879921159565, 15, 0, true),
	(2, 19, 1798879921159565, 16, 0, true),
	(2, 5, 1798879921159565, 17, 0, true),
	(2, 20, 1798879921159565, 18, 0, true),
	(2, 23, 1798879921159565, 19, 0, true),
	(2, 24, 1798879921159565, 20, 0, true),
	(2, 12, 1798879921159565, 26, 1, true),
	(1, 25, 1798879921109928, 27, 4, true),
	(1, 26, 1798879921109928, 28, 6, true),
	(2, 12, 1798879921159565, 29, 3, true),
	(1, 14, 1798879921109928, 30, 1, true),
	(1, 26, 1798879921109928, 31, 8, true),
	(2, 11, 1798879921159565, 32, 5, true),
	(2, 12, 1798879921159565, 33, 5, true),
	(1, 14, 1798879921109928, 34, 3, true),
	(1, 25, 1798879921109928, 35, 6, true),
	(1, 26, 1798879921109928, 36, 9, true),
	(1, 13, 1798879921109928, 37, 1, true),
	(2, 11, 1798879921159565, 38, 7, true),
	(2, 12, 1798879921159565, 39, 6, true),
	(1, 14, 1798879921109928, 40, 4, true),
	(1, 25, 1798879921109928, 41, 7, true),
	(1, 25, 1798879921109928, 42, 9, true),
	(1, 26, 1798879921109928, 43, 11, true),
	(1, 13, 1798879921109928, 44, 5, true),
	(2, 11, 1798879921159565, 45, 8, true),
	(2, 16, 1798879921159565, 46, 1, true),
	(1, 14, 1798879921109928, 47, 5, true),
	(1, 13, 1798879921109928, 48, 6, true),
	(2, 11, 1798879921159565, 49, 9, true),
	(2, 16, 1798879921159565, 50, 2, true),
	(1, 13, 1798879921109928, 51, 7, true),
	(2, 11, 1798879921159565, 52, 10, true),
	(2, 15, 1798879921159565, 53, 1, true),
	(2, 16, 1798879921159565, 54, 4, true),
	(1, 14, 1798879921109928, 55, 6, true),
	(1, 13, 1798879921109928, 56, 8, true),
	(2, 11, 1798879921159565, 57, 11, true),
	(2, 12, 1798879921159565, 58, 8, true),
	(2, 15, 1798879921159565, 59, 2, true),
	(1, 14, 1798879921109928, 60, 7, true),
	(1, 13, 1798879921109928, 61, 11, true),
	(2, 15, 1798879921159565, 62, 5, true),
	(2, 16, 1798879921159565, 63, 5, true),
	(1, 14, 1798879921109928, 64, 9, true),
	(1, 13, 1798879921109928, 65, 15, true),
	(2, 15, 1798879921159565, 66, 7, true),
	(2, 24, 1798879921159565, 67, 1, true),
	(1, 14, 1798879921109928, 68, 10, true),
	(1, 25, 1798879921109928, 69, 10, true),
	(1, 13, 1798879921109928, 70, 16, true),
	(2, 15, 1798879921159565, 71, 10, true),
	(2, 20, 1798879921159565, 72, 1, true),
	(2, 24, 1798879921159565, 73, 2, true),
	(1, 13, 1798879921109928, 74, 17, true),
	(2, 2, 1798879921159565, 75, 3, true),
	(2, 15, 1798879921159565, 76, 11, true),
	(2, 1, 1798879921159565, 77, 1, true),
	(2, 16, 1798879921159565, 78, 7, true),
	(2, 24, 1798879921159565, 79, 3, true),
	(1, 14, 1798879921109928, 80, 11, true),
	(1, 22, 1798879921109928, 81, 1, true),
	(1, 13, 1798879921109928, 82, 19, true),
	(2, 1, 1798879921159565, 83, 8, true),
	(2, 6, 1798879921159565, 84, 1, true),
	(1, 14, 1798879921109928, 85, 17, true),
	(1, 13, 1798879921109928, 86, 26, true),
	(2, 2, 1798879921159565, 87, 5, true),
	(2, 1, 1798879921159565, 88, 9, true),
	(2, 6, 1798879921159565, 89, 2, true),
	(1, 14, 1798879921109928, 90, 20, true),
	(1, 13, 1798879921109928, 91, 27, true),
	(2, 15, 1798879921159565, 92, 12, true),
	(2, 6, 1798879921159565, 93, 3, true),
	(2, 8, 1798879921159565, 94, 2, true),
	(2, 5, 1798879921159565, 95, 1, true),
	(1, 14, 1798879921109928, 96, 21, true),
	(2, 2, 1798879921159565, 97, 6, true),
	(2, 6, 1798879921159565, 98, 4, true),
	(2, 5, 1798879921159565, 99, 2, true),
	(1, 25, 1798879921109928, 100, 11, true),
	(1, 26, 1798879921109928, 101, 12, true),
	(2, 1, 1798879921159565, 102, 10, true),
	(1, 26, 1798879921109928, 103, 13, true),
	(2, 19, 1798879926652488, 104, 0, true),
	(2, 8, 1798879926652488, 105, 2, true),
	(2, 6, 1798879926652488, 106, 4, true),
	(2, 23, 1798879926652488, 107, 0, true),
	(2, 1, 1798879926652488, 108, 10, true);
INSERT INTO malote_log.group_offset VALUES
	(2, 12, 1798879926652488, 109, 8, true),
	(2, 11, 1798879926652488, 110, 11, true),
	(2, 16, 1798879926652488, 111, 7, true),
	(2, 20, 1798879926652488, 112, 1, true),
	(2, 24, 1798879926652488, 113, 3, true),
	(2, 2, 1798879926652488, 114, 6, true),
	(2, 7, 1798879926652488, 115, 0, true),
	(2, 5, 1798879926652488, 116, 2, true),
	(2, 15, 1798879926652488, 117, 12, true),
	(1, 25, 1798879926684648, 118, 11, true),
	(1, 26, 1798879926684648, 119, 13, true),
	(1, 13, 1798879926684648, 120, 27, true),
	(1, 14, 1798879926684648, 121, 21, true),
	(1, 22, 1798879926684648, 122, 1, true),
	(1, 21, 1798879926684648, 123, 0, true),
	(2, 11, 1798879926652488, 124, 12, true),
	(1, 26, 1798879926684648, 125, 14, true),
	(1, 13, 1798879926684648, 126, 28, true),
	(2, 15, 1798879926652488, 127, 13, true),
	(1, 13, 1798879926684648, 128, 29, true);
INSERT INTO malote_log.heartbeat VALUES
	(662220350265515067, 1, '2027-01-02 08:52:07.093458+00'),
	(722234451245549925, 2, '2027-01-02 08:52:07.147947+00'),
	(662220350265515067, 3, '2027-01-02 08:52:09.082965+00'),
	(722234451245549925, 4, '2027-01-02 08:52:09.182902+00'),
	(662220350265515067, 5, '2027-01-02 08:52:11.081042+00'),
	(722234451245549925, 6, '2027-01-02 08:52:11.181997+00'),
	(8086864845048899457, 7, '2027-01-02 08:52:12.648854+00'),
	(111628845657702982, 8, '2027-01-02 08:52:12.683237+00');
INSERT INTO malote_log.log VALUES
	(true, '100 years', false, NULL);
INSERT INTO malote_log.log_identity VALUES
	('1fd2d929-484d-41cd-a8f9-34b33684fc6d');
INSERT INTO malote_log.migration VALUES
	(1, 'log', '2027-01-02 08:52:00.499978+00'),
	(2, 'log_deletes', '2027-01-02 08:52:00.558597+00'),
	(3, 'log_identities', '2027-01-02 08:52:00.573966+00'),
	(4, 'log_anchors', '2027-01-02 08:52:00.583914+00'),
	(5, 'log_appends', '2027-01-02 08:52:00.592209+00'),
	(6, 'log_v0_5_0', '2027-01-02 08:52:00.610433+00');
INSERT INTO malote_log.partition OVERRIDING SYSTEM VALUE VALUES
	(1, 1, 0, 0, 0),
	(2, 1, 1, 0, 0),
	(3, 2, 0, 0, 0),
	(4, 2, 1, 0, 0),
	(5, 3, 0, 0, 0),
	(6, 3, 1, 0, 0),
	(7, 4, 0, 0, 0),
	(8, 4, 1, 0, 0),
	(9, 5, 0, 0, 0),
	(10, 5, 1, 0, 0),
	(11, 6, 0, 0, 0),
	(12, 6, 1, 0, 0),
	(13, 7, 0, 0, 0),
	(14, 7, 1, 0, 0),
	(15, 8, 0, 0, 0),
	(16, 8, 1, 0, 0),
	(17, 9, 0, 0, 0),
	(18, 9, 1, 0, 0),
	(19, 10, 0, 0, 0),
	(20, 10, 1, 0, 0),
	(21, 11, 0, 0, 0),
	(22, 11, 1, 0, 0),
	(23, 12, 0, 0, 0),
	(24, 12, 1, 0, 0),
	(25, 13, 0, 0, 0),
	(26, 13, 1, 0, 0);
INSERT INTO malote_log.topic OVERRIDING SYSTEM VALUE VALUES
	(1, 'booking.authorize', '0c641372-1b48-4bd6-ba7f-6421881a3074'),
	(2, 'booking.cancelled.v1', '11416d63-83e2-463e-8006-ffb97326095d'),
	(3, 'booking.capture', 'e3ceedb8-6ad5-4e85-9dac-2dde57a863f2'),
	(4, 'booking.confirm', '1a8db318-2fba-42ac-b7bc-ff8c66178041'),
	(5, 'booking.confirmed.v1', '0e4c6466-711a-41a5-8ddb-b3d43925e0d7'),
	(6, 'booking.price', '30bdba93-201f-462b-8428-93288d283a9b'),
	(7, 'booking.replies', '9c26a64d-6242-4155-9b26-bce1aff23156'),
	(8, 'booking.reserve', '1d9c9796-de81-4ad4-8424-94d954a5ee48'),
	(9, 'tour.booked.v1', 'c130d368-cc9b-49bf-898e-db1613462b72'),
	(10, 'tour.insure', 'ce022e58-3641-46cb-92aa-d1230670d972'),
	(11, 'tour.replies', '85303255-84ee-4662-897e-4445bf0ccc34'),
	(12, 'tour.seat', '2319ab56-2a53-4816-aee0-7d6d703afd6f'),
	(13, 'hotel.saga-timer.v1', '7bd18913-24b7-44ee-8e91-63920921e901');
INSERT INTO public.call VALUES
	(1, 'ended', 'price', '{"booking":"ended","nights":2}', 'f1d0ac16-81e4-539c-9e0e-a8be9bca8438'),
	(2, 'step', 'price', '{"booking":"step","nights":2}', 'b838be2d-81ec-52ab-a782-229470351891'),
	(3, 'approved-early', 'price', '{"booking":"approved-early","nights":10}', 'c9990edc-6917-5ae7-ace3-7c50dc4c34c5'),
	(4, 'effect', 'price', '{"booking":"effect","nights":2}', '75a2c139-8805-5f3f-ba13-0f9a63734142'),
	(5, 'overdue', 'price', '{"booking":"overdue","nights":2}', '28ef3a28-9565-5fac-8b30-94323bce543f'),
	(6, 'step-cancelled', 'price', '{"booking":"step-cancelled","nights":2}', '2499a613-bd2d-5835-a99b-50492dc2be04'),
	(7, 'effect-cancelled', 'price', '{"booking":"effect-cancelled","nights":2}', '5849b2d5-cc78-581e-b99d-8a5e3becf699'),
	(8, 'after-pivot', 'price', '{"booking":"after-pivot","nights":2}', 'e4d6eaa7-8770-5f70-9a70-b4e158c6c864'),
	(9, 'pivot', 'price', '{"booking":"pivot","nights":2}', 'a63f94e0-ae27-5495-baa4-90a1a481cbef'),
	(10, 'step-undo', 'price', '{"booking":"step-undo","nights":2}', 'dcc6766a-ddd0-57e4-af5c-8a5fdba7a1a7'),
	(11, 'effect-undo', 'price', '{"booking":"effect-undo","nights":2}', '1b1b374d-46a3-5f76-af01-56d46f685936'),
	(12, 'dead', 'price', '{"booking":"dead","nights":2}', '24f873a2-78ea-572a-97b1-7774c43662b7'),
	(13, 'unapproved', 'price', '{"booking":"unapproved","nights":10}', '6dbae5fe-cd87-5596-8be9-ae935ccc0ef4'),
	(14, 'never-approved', 'price', '{"booking":"never-approved","nights":10}', 'e809ec91-0858-5c2d-ab44-3bf101aa9be1'),
	(15, 'ended', 'reserve', '{"booking":"ended","nights":2}', 'cfd318b4-5611-52af-a009-70693f620eeb'),
	(16, 'approved', 'price', '{"booking":"approved","nights":10}', '2c991cf3-7210-5041-8b08-27a571a4c525'),
	(17, 'step', 'reserve', '{"booking":"step","nights":2}', 'cee96637-47d5-5a3a-a6e9-0c059f03c0b2'),
	(18, 'cancelled', 'price', '{"booking":"cancelled","nights":10}', '050cccd5-7f00-5884-b124-6344c9c6f737'),
	(19, 'effect-cancelled', 'reserve', '{"booking":"effect-cancelled","nights":2}', '4dabb86e-a5e7-5a41-b5f4-f4f4683298b4'),
	(20, 'after-pivot', 'reserve', '{"booking":"after-pivot","nights":2}', '4e4fa0f3-0e79-518e-a2b6-c0dee476b725'),
	(21, 'step-cancelled', 'reserve', '{"booking":"step-cancelled","nights":2}', 'ba452aee-81c5-5585-853a-ceb367fd5466'),
	(22, 'replied', 'price', '{"booking":"replied","nights":2}', 'e4b5d733-ff3b-56f4-a0ca-c2dd9c170f92'),
	(23, 'deferred', 'price', '{"booking":"deferred","nights":2}', '43835199-b8c9-5afd-8286-f5bd4f2600d7'),
	(24, 'asleep', 'price', '{"booking":"asleep","nights":2}', '492bd7cb-7166-59fb-a72c-59d91d4c61e9'),
	(25, 'effect', 'reserve', '{"booking":"effect","nights":2}', '9abcbc03-af9b-5a76-b8c0-79b69593f49c'),
	(26, 'pivot', 'reserve', '{"booking":"pivot","nights":2}', 'e66790e3-8327-5497-8a00-9589108d6c09'),
	(27, 'overdue', 'reserve', '{"booking":"overdue","nights":2}', '89b317b0-04f5-5880-87a2-9c92e608b1c0'),
	(28, 'step-undo', 'reserve', '{"booking":"step-undo","nights":2}', 'f742024a-9a1f-579d-bc0f-aeb2d83be727'),
	(29, 'dead', 'reserve', '{"booking":"dead","nights":2}', 'f48d69f0-3afd-542e-946b-069c1873cdf2'),
	(30, 'effect-undo', 'reserve', '{"booking":"effect-undo","nights":2}', 'efe2b197-b4f3-5caf-916f-9f336160b587'),
	(31, 'group', 'insure', '{"booking":"group"}', '347ccbd0-82c6-5b90-bdd4-e5ab434b6cd4'),
	(32, 'group', 'seat', '{"booking":"group","guest":"ana"}', 'c56fc2e4-5b64-58c5-95f3-40e143291a41'),
	(33, 'unapproved', 'reserve', '{"booking":"unapproved","nights":10}', 'f433002e-c749-5576-af31-d969d51d5cbd'),
	(34, 'approved', 'reserve', '{"booking":"approved","nights":10}', '5d280401-2c1b-5c64-91aa-ab051014edb4'),
	(35, 'never-approved', 'reserve', '{"booking":"never-approved","nights":10}', '4299921a-dc26-5f1c-a6e4-d584f2150738'),
	(36, 'cancelled', 'reserve', '{"booking":"cancelled","nights":10}', '3b70c508-b731-5abe-b277-17414bc069fa'),
	(37, 'group', 'seat', '{"booking":"group","guest":"bia"}', '4cef6115-5d94-5d42-8b1e-d44af9e5a162'),
	(38, 'ended', 'authorize', '{"amount":200,"booking":"ended"}', '3fe81e78-e1ea-586b-83a9-2b5862ee0778'),
	(39, 'effect-cancelled', 'authorize', '{"amount":200,"booking":"effect-cancelled"}', '082fbb74-71ef-5ae6-b315-aee065305f92'),
	(40, 'after-pivot', 'authorize', '{"amount":200,"booking":"after-pivot"}', '47613a79-f208-5113-a4c0-96c95607f965'),
	(41, 'replied', 'reserve', '{"booking":"replied","nights":2}', 'b7d49f41-0fba-5637-8ad8-1c95de2a4ae5'),
	(42, 'deferred', 'reserve', '{"booking":"deferred","nights":2}', 'ff130e82-edbe-5b8f-9004-6e31f6b82fa2'),
	(43, 'asleep', 'reserve', '{"booking":"asleep","nights":2}', 'a8e7fef2-57d4-56f5-bada-8037e23b78df'),
	(44, 'effect', 'authorize', '{"amount":200,"booking":"effect"}', '30f312f7-908a-5a4e-b452-8e87afcb8b75'),
	(45, 'step-undo', 'authorize', '{"amount":200,"booking":"step-undo"}', 'aaa2e9cc-70b5-5f2e-b61d-00ef313b1feb'),
	(46, 'pivot', 'authorize', '{"amount":200,"booking":"pivot"}', '843b9661-5d53-58d6-a31a-92374c2ee89b'),
	(47, 'effect-undo', 'authorize', '{"amount":200,"booking":"effect-undo"}', '4a4b1fa0-46da-5075-9737-f41574369835'),
	(48, 'unapproved', 'authorize', '{"amount":1000,"booking":"unapproved"}', '504abd44-27fe-575b-b900-1f14c2e9aa52'),
	(49, 'approved', 'authorize', '{"amount":1000,"booking":"approved"}', '04d31f30-1e67-5bbe-ae39-f87ac8b37eab'),
	(50, 'ended', 'capture', '{"booking":"ended","code":"code for 200"}', '57674c02-b583-5eea-9c94-6ec3e6f51473'),
	(51, 'cancelled', 'authorize', '{"amount":1000,"booking":"cancelled"}', '7d5c31fe-e372-56a3-8d8f-bef76a5df0e1'),
	(52, 'never-approved', 'authorize', '{"amount":1000,"booking":"never-approved"}', 'ee47874a-7036-5a82-b64b-5ca22e7be71f'),
	(53, 'after-pivot', 'capture', '{"booking":"after-pivot","code":"code for 200"}', '0a02494a-0bfb-5d65-a2c2-eeeedc2eea13'),
	(54, 'replied', 'authorize', '{"amount":200,"booking":"replied"}', 'be614637-240e-512e-8471-9918eff5c008'),
	(55, 'deferred', 'authorize', '{"amount":200,"booking":"deferred"}', '35d090b0-be54-540d-8e8a-63927348cf97'),
	(56, 'asleep', 'authorize', '{"amount":200,"booking":"asleep"}', 'd5c391a4-e912-5586-94f3-901ee9b7c6c7'),
	(57, 'pivot', 'capture', '{"booking":"pivot","code":"code for 200"}', 'aaad81da-28ae-5cbc-9911-8f719c775719'),
	(58, 'effect-undo', 'capture', '{"booking":"effect-undo","code":"code for 200"}', '266ed8d7-f857-5b02-b949-c578b9e3fafb'),
	(59, 'step-undo', 'reserve.undo', '{"booking":"step-undo"}', 'd4c7e5e3-85de-5758-84af-405613bab0ca'),
	(60, 'ended', 'confirm', '{"booking":"ended","receipt":"receipt of code for 200","room":"room of ended"}', 'd684c8ab-8295-59af-a5ca-42b95653ade3'),
	(61, 'after-pivot', 'confirm', '{"booking":"after-pivot","receipt":"receipt of code for 200","room":"room of after-pivot"}', 'cccb054e-36c5-5af0-9935-f00f4508bafe'),
	(62, 'replied', 'capture', '{"booking":"replied","code":"code for 200"}', '92a3aa25-2f2d-5165-9fd7-fc93ccedbda5'),
	(63, 'deferred', 'capture', '{"booking":"deferred","code":"code for 200"}', '83108bf3-6a4a-57a7-9b2d-468a5f2d93b0'),
	(64, 'effect-undo', 'authorize.undo', '{"booking":"effect-undo"}', '19c55c86-8696-507a-a57f-f91bd3a7a32f'),
	(65, 'effect-undo', 'authorize.undo', '{"booking":"effect-undo"}', '19c55c86-8696-507a-a57f-f91bd3a7a32f'),
	(75, 'pivot', 'capture', '{"booking":"pivot","code":"code for 200"}', 'aaad81da-28ae-5cbc-9911-8f719c775719'),
	(66, 'effect', 'authorize', '{"amount":200,"booking":"effect"}', '30f312f7-908a-5a4e-b452-8e87afcb8b75'),
	(76, 'overdue', 'reserve', '{"booking":"overdue","nights":2}', '89b317b0-04f5-5880-87a2-9c92e608b1c0'),
	(67, 'group', 'insure', '{"booking":"group"}', '347ccbd0-82c6-5b90-bdd4-e5ab434b6cd4'),
	(68, 'group', 'seat', '{"booking":"group","guest":"bia"}', '4cef6115-5d94-5d42-8b1e-d44af9e5a162'),
	(69, 'step', 'reserve', '{"booking":"step","nights":2}', 'cee96637-47d5-5a3a-a6e9-0c059f03c0b2'),
	(70, 'approved-early', 'price', '{"booking":"approved-early","nights":10}', 'c9990edc-6917-5ae7-ace3-7c50dc4c34c5'),
	(71, 'step-undo', 'reserve.undo', '{"booking":"step-undo"}', 'd4c7e5e3-85de-5758-84af-405613bab0ca'),
	(72, 'effect-cancelled', 'authorize', '{"amount":200,"booking":"effect-cancelled"}', '082fbb74-71ef-5ae6-b315-aee065305f92'),
	(73, 'step-cancelled', 'reserve', '{"booking":"step-cancelled","nights":2}', 'ba452aee-81c5-5585-853a-ceb367fd5466'),
	(77, 'in-flight', 'price', '{"booking":"in-flight","nights":2}', '1540d399-e334-561f-b058-f94a9e4dc89f'),
	(74, 'after-pivot', 'confirm', '{"booking":"after-pivot","receipt":"receipt of code for 200","room":"room of after-pivot"}', 'cccb054e-36c5-5af0-9935-f00f4508bafe'),
	(78, 'in-flight', 'reserve', '{"booking":"in-flight","nights":2}', '95c099a6-b6e4-5555-956a-7bc8de980258'),
	(79, 'in-flight', 'authorize', '{"amount":200,"booking":"in-flight"}', '31ed18c8-aee9-554e-ad9b-ce701bceabab');
INSERT INTO public.committed VALUES
	(1, 'ended', 'price', '{"booking":"ended","nights":2}'),
	(2, 'step', 'price', '{"booking":"step","nights":2}'),
	(3, 'step-cancelled', 'price', '{"booking":"step-cancelled","nights":2}'),
	(4, 'effect-cancelled', 'price', '{"booking":"effect-cancelled","nights":2}'),
	(5, 'after-pivot', 'price', '{"booking":"after-pivot","nights":2}'),
	(6, 'effect', 'price', '{"booking":"effect","nights":2}'),
	(7, 'overdue', 'price', '{"booking":"overdue","nights":2}'),
	(8, 'pivot', 'price', '{"booking":"pivot","nights":2}'),
	(9, 'step-undo', 'price', '{"booking":"step-undo","nights":2}'),
	(10, 'effect-undo', 'price', '{"booking":"effect-undo","nights":2}'),
	(11, 'dead', 'price', '{"booking":"dead","nights":2}'),
	(12, 'unapproved', 'price', '{"booking":"unapproved","nights":10}'),
	(13, 'ended', 'reserve', '{"booking":"ended","nights":2}'),
	(14, 'approved', 'price', '{"booking":"approved","nights":10}'),
	(15, 'never-approved', 'price', '{"booking":"never-approved","nights":10}'),
	(16, 'effect-cancelled', 'reserve', '{"booking":"effect-cancelled","nights":2}'),
	(17, 'cancelled', 'price', '{"booking":"cancelled","nights":10}'),
	(18, 'after-pivot', 'reserve', '{"booking":"after-pivot","nights":2}'),
	(19, 'replied', 'price', '{"booking":"replied","nights":2}'),
	(20, 'deferred', 'price', '{"booking":"deferred","nights":2}'),
	(21, 'asleep', 'price', '{"booking":"asleep","nights":2}'),
	(22, 'effect', 'reserve', '{"booking":"effect","nights":2}'),
	(23, 'step-undo', 'reserve', '{"booking":"step-undo","nights":2}'),
	(24, 'pivot', 'reserve', '{"booking":"pivot","nights":2}'),
	(25, 'effect-undo', 'reserve', '{"booking":"effect-undo","nights":2}'),
	(26, 'group', 'seat', '{"booking":"group","guest":"ana"}'),
	(27, 'unapproved', 'reserve', '{"booking":"unapproved","nights":10}'),
	(28, 'approved', 'reserve', '{"booking":"approved","nights":10}'),
	(29, 'cancelled', 'reserve', '{"booking":"cancelled","nights":10}'),
	(30, 'never-approved', 'reserve', '{"booking":"never-approved","nights":10}'),
	(31, 'ended', 'authorize', '{"amount":200,"booking":"ended"}'),
	(32, 'replied', 'reserve', '{"booking":"replied","nights":2}'),
	(33, 'deferred', 'reserve', '{"booking":"deferred","nights":2}'),
	(34, 'after-pivot', 'authorize', '{"amount":200,"booking":"after-pivot"}'),
	(35, 'asleep', 'reserve', '{"booking":"asleep","nights":2}'),
	(36, 'step-undo', 'authorize', '{"amount":200,"booking":"step-undo"}'),
	(37, 'pivot', 'authorize', '{"amount":200,"booking":"pivot"}'),
	(38, 'effect-undo', 'authorize', '{"amount":200,"booking":"effect-undo"}'),
	(39, 'unapproved', 'authorize', '{"amount":1000,"booking":"unapproved"}'),
	(40, 'approved', 'authorize', '{"amount":1000,"booking":"approved"}'),
	(41, 'ended', 'capture', '{"booking":"ended","code":"code for 200"}'),
	(42, 'cancelled', 'authorize', '{"amount":1000,"booking":"cancelled"}'),
	(43, 'never-approved', 'authorize', '{"amount":1000,"booking":"never-approved"}'),
	(44, 'after-pivot', 'capture', '{"booking":"after-pivot","code":"code for 200"}'),
	(45, 'replied', 'authorize', '{"amount":200,"booking":"replied"}'),
	(46, 'asleep', 'authorize', '{"amount":200,"booking":"asleep"}'),
	(47, 'deferred', 'authorize', '{"amount":200,"booking":"deferred"}'),
	(48, 'effect-undo', 'capture', '{"booking":"effect-undo","code":"code for 200"}'),
	(49, 'ended', 'confirm', '{"booking":"ended","receipt":"receipt of code for 200","room":"room of ended"}'),
	(50, 'deferred', 'capture', '{"booking":"deferred","code":"code for 200"}'),
	(51, 'replied', 'capture', '{"booking":"replied","code":"code for 200"}'),
	(52, 'in-flight', 'price', '{"booking":"in-flight","nights":2}'),
	(53, 'in-flight', 'reserve', '{"booking":"in-flight","nights":2}');
SELECT pg_catalog.setval('malote.audit_id_seq', 14, true);
SELECT pg_catalog.setval('malote.dead_id_seq', 1, true);
SELECT pg_catalog.setval('malote.flow_n_seq', 1, false);
SELECT pg_catalog.setval('malote.incident_id_seq', 1, false);
SELECT pg_catalog.setval('malote.notify_until', 173, true);
SELECT pg_catalog.setval('malote.outbox_seq_seq', 151, true);
SELECT pg_catalog.setval('malote.parked_n_seq', 14, true);
SELECT pg_catalog.setval('malote.saga_act_id_seq', 1, false);
SELECT pg_catalog.setval('malote_log.checkpoint_serial_seq', 21, true);
SELECT pg_catalog.setval('malote_log.consumer_group_id_seq', 4, true);
SELECT pg_catalog.setval('malote_log.group_offset_serial_seq', 128, true);
SELECT pg_catalog.setval('malote_log.heartbeat_serial_seq', 8, true);
SELECT pg_catalog.setval('malote_log.partition_id_seq', 26, true);
SELECT pg_catalog.setval('malote_log.topic_id_seq', 13, true);
SELECT pg_catalog.setval('public.call_position_seq', 79, true);
SELECT pg_catalog.setval('public.committed_position_seq', 53, true);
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
