-- must_lead_to behind a sidecar: an admitted event ends its flows in the application's transaction. If the sidecar ended them
-- afterwards, a crash would leave them open, and it would also end a flow that the handler has just begun.

-- As end_flows.sql, for the flows that a token names. SECURITY DEFINER, so that the application's role needs no further grant.
-- An application's connection would keep a generic plan from when the table was empty (decision 40).
CREATE FUNCTION malote.end_flows(token text) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    body constant text := split_part(token, '.', 2);
    admission jsonb;
BEGIN
    PERFORM FROM malote.token_key k
     WHERE encode(sha256(k.secret || sha256(k.secret || convert_to(body, 'UTF8'))), 'hex') = split_part(token, '.', 1);
    IF NOT FOUND THEN
        RAISE invalid_parameter_value USING MESSAGE = 'end_flows(): the token is not from a sidecar of this database';
    END IF;
    -- a trigger would run as the owner
    LOCK TABLE malote.flow IN ROW EXCLUSIVE MODE;
    IF EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'malote.flow'::regclass AND NOT tgisinternal) THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'the table malote.flow has a trigger; drop it';
    END IF;
    admission := convert_from(decode(body, 'base64'), 'UTF8');
    WITH ended AS (
        DELETE FROM malote.flow f
         WHERE f.ended_at IS NULL AND f.key = admission -> 'flows' ->> 'key' AND f.consumer = admission ->> 'consumer'
           AND admission -> 'flows' -> 'types' ? f.type
        RETURNING f.*
    )
    INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at, ended_at)
    SELECT consumer, type, key, event_id, begun_at, due_at, malote.clock() FROM ended WHERE due_at <= malote.clock();
END
$$;

DO $$ BEGIN
    EXECUTE format('ALTER FUNCTION malote.end_flows OWNER TO %s',
        (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.outbox'::regclass));
END $$;
GRANT EXECUTE ON FUNCTION malote.end_flows TO PUBLIC;

-- As in migration 17, except that it calls end_flows.
CREATE OR REPLACE FUNCTION malote.admit(token text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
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
    PERFORM FROM malote.token_key k
     WHERE encode(sha256(k.secret || sha256(k.secret || convert_to(body, 'UTF8'))), 'hex') = split_part(token, '.', 1);
    IF NOT FOUND THEN
        RAISE invalid_parameter_value USING MESSAGE = 'admit(): the token is not from a sidecar of this database',
            HINT = 'The application and the sidecar''s --store must use the same database and schema.';
    END IF;
    -- in the simple query protocol, the first statement has the transaction's time
    IF statement_timestamp() = transaction_timestamp() THEN
        PERFORM malote.refuse_autocommit(current_query());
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
        PERFORM pg_advisory_xact_lock(hashtextextended('malote operation malote. ' || service || ' ' || operation_id, 0));
        INSERT INTO malote.operation (consumer, id, topic) VALUES (service, operation_id, '') ON CONFLICT (consumer, id) DO NOTHING;
        IF NOT FOUND THEN
            -- it is answered or compensated; the sidecar repeats the reply
            RETURN malote.refuse_request();
        END IF;
    END IF;

    INSERT INTO malote.inbox (consumer, event_id, day, source, request)
    VALUES (service, (admission ->> 'id')::uuid, (admission ->> 'day')::date, admission ->> 'source', request_id)
    ON CONFLICT (consumer, event_id, day) DO NOTHING;
    is_admitted := FOUND;
    IF NOT is_admitted AND admission ? 'own_id' THEN
        -- another source may have used the id; see malote_core::inbox
        INSERT INTO malote.inbox (consumer, event_id, day, source, request)
        SELECT service, (admission ->> 'own_id')::uuid, i.day, admission ->> 'source', request_id FROM malote.inbox i
         WHERE i.consumer = service AND i.event_id = (admission ->> 'id')::uuid AND i.day = (admission ->> 'day')::date
           AND i.source <> admission ->> 'source'
        ON CONFLICT (consumer, event_id, day) DO NOTHING;
        is_admitted := FOUND;
    ELSIF NOT is_admitted THEN
        -- a retry; the sidecar revokes its token by changing `at`
        UPDATE malote.inbox i SET state = 'done', at = malote.clock(), request = request_id
         WHERE i.consumer = service AND i.event_id = (admission ->> 'id')::uuid AND i.day = (admission ->> 'day')::date
           AND i.state = 'parked' AND i.at = (admission ->> 'at')::timestamptz;
        is_admitted := FOUND;
    END IF;
    IF NOT is_admitted THEN
        IF operation_id IS NOT NULL THEN
            DELETE FROM malote.operation o WHERE o.consumer = service AND o.id = operation_id;
        END IF;
        PERFORM FROM malote.inbox i
         WHERE i.consumer = service AND i.event_id = (admission ->> 'id')::uuid AND i.day = (admission ->> 'day')::date
           AND i.request = request_id;
        IF FOUND THEN
            RAISE WARNING 'admit() returns false, because an earlier transaction has committed this request'
                USING HINT = 'All work for an event belongs in one transaction.';
        END IF;
        RETURN malote.refuse_request();
    END IF;

    -- an application that freezes must not hold its key for ever
    IF current_setting('idle_in_transaction_session_timeout')::interval
       NOT BETWEEN interval '1 millisecond' AND (admission ->> 'timeout_ms')::bigint * interval '1 millisecond'
    THEN
        ignored := set_config('idle_in_transaction_session_timeout', admission ->> 'timeout_ms', true);
    END IF;
    -- a redrive waits for this lock
    PERFORM FROM malote.lane l
     WHERE l.consumer = service AND l.topic = admission ->> 'topic' AND l.key = admission ->> 'lane' FOR KEY SHARE;
    IF FOUND THEN
        PERFORM malote.enter_lane(admission);
    END IF;
    IF admission ? 'flows' THEN
        PERFORM malote.end_flows(token);
    END IF;
    RETURN set_config('malote_admission.current', fields, true) IS NOT NULL;
END
$$;
