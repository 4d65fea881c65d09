-- Writes the inbox row of a sidecar's request, and leaves the admission in the setting malote_admission.current, for publish
-- and reply. A token is SIGNATURE.BASE64, and src/sidecar/tokens.rs has its fields.
--
-- The inbox row is the lock on an event. The sidecar writes or updates it before it parks an event, gives it up or goes on to
-- the next, so a late transaction either commits before that, or is not admitted.
CREATE OR REPLACE FUNCTION malote.admit(token text) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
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
     WHERE malote.token_signature(k.secret, convert_to(body, 'UTF8')) = split_part(token, '.', 1);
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
        INSERT INTO malote.operation (consumer, id, topic, fingerprint) VALUES (service, operation_id, '', admission ->> 'fingerprint')
        ON CONFLICT (consumer, id) DO NOTHING;
        IF NOT FOUND THEN
            -- it is answered or compensated; the sidecar repeats the reply
            RETURN malote.refuse_request();
        END IF;
    END IF;

    IF admission ? 'follows' THEN
        IF NOT malote.continue_run(admission) THEN
            DELETE FROM malote.operation o WHERE o.consumer = service AND o.id = operation_id;
            RETURN malote.refuse_request();
        END IF;
        is_admitted := true;
    ELSE
        INSERT INTO malote.inbox (consumer, event_id, day, source, request)
        VALUES (service, (admission ->> 'id')::uuid, (admission ->> 'day')::date, admission ->> 'source', request_id)
        ON CONFLICT (consumer, event_id, day) DO NOTHING;
        is_admitted := FOUND;
    END IF;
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
