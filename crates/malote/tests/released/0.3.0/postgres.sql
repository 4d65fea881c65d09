SET check_function_bodies = false;
CREATE SCHEMA malote;
CREATE FUNCTION malote.add_partition(parent regclass, suffix text, first text, beyond text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    part text := (SELECT format('%s.%I', relnamespace::regnamespace, relname || '_' || suffix) FROM pg_class WHERE oid = parent);
BEGIN
    EXECUTE format('CREATE TABLE %s (LIKE %s INCLUDING DEFAULTS INCLUDING CONSTRAINTS INCLUDING INDEXES INCLUDING STORAGE)', part, parent);
    EXECUTE format('ALTER TABLE %s ATTACH PARTITION %s FOR VALUES FROM (%L) TO (%L)', parent, part, first, beyond);
END $$;
CREATE FUNCTION malote.admit(token text) RETURNS boolean
    LANGUAGE plpgsql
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
        INSERT INTO "malote".operation (consumer, id, topic) VALUES (service, operation_id, '') ON CONFLICT (consumer, id) DO NOTHING;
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
    RETURN set_config('malote_admission.current', fields, true) IS NOT NULL;
END
$$;
CREATE FUNCTION malote.append_event(id uuid, type text, topic text, key text, headers json, payload bytea) RETURNS uuid
    LANGUAGE plpgsql
    AS $_$
BEGIN
    INSERT INTO "malote".outbox (id, type, topic, key, headers, payload) VALUES ($1, $2, $3, $4, $5, $6);
    PERFORM "malote".track_flows($2);
    RETURN $1;
END
$_$;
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
CREATE FUNCTION malote.clock() RETURNS timestamp with time zone
    LANGUAGE sql PARALLEL SAFE
    AS $$SELECT clock_timestamp()$$;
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
CREATE FUNCTION malote.derived_id(admission jsonb, subject text) RETURNS uuid
    LANGUAGE plpgsql
    AS $$
DECLARE
    hash constant text := left(encode(sha256(convert_to((admission ->> 'id_seed') || subject, 'UTF8')), 'hex'), 32);
    setting constant text := 'malote_admission.ids_' || left(hash, 2);
    counts constant jsonb := coalesce(nullif(current_setting(setting, true), ''), '{}');
    number constant integer := coalesce((counts ->> hash)::integer, 0) + 1;
    random constant text := encode(sha256(convert_to(hash || number, 'UTF8')), 'hex');
BEGIN
    PERFORM set_config(setting, (counts || jsonb_build_object(hash, number))::text, true);
    RETURN lpad(to_hex((admission ->> 'id_millis')::bigint), 12, '0') || '7' || left(random, 3) || '8' || right(random, 15);
END
$$;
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
CREATE FUNCTION malote.grant_like(new regclass, existing regclass) RETURNS void
    LANGUAGE plpgsql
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
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload json, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload json, key uuid, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key numeric, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key uuid, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key numeric, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key uuid, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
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
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload json, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload json, key uuid, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key numeric, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key uuid, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key numeric, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key uuid, topic text DEFAULT NULL::text, headers jsonb DEFAULT '{}'::jsonb) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4, $5::json)$_$;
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
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload json, key text, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload json, key uuid, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key numeric, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key text, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key uuid, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key numeric, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key text, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type text, payload text, key uuid, due_at timestamp with time zone, headers json DEFAULT '{}'::json, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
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
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload json, key text, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload json, key uuid, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key numeric, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key text, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload jsonb, key uuid, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key numeric, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key text, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish(type character varying, payload text, key uuid, due_at timestamp with time zone, headers jsonb DEFAULT '{}'::jsonb, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".publish_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $6, $5::json, $4)$_$;
CREATE FUNCTION malote.publish_bytes(type text, payload bytea, key text, topic text, headers json, due_at timestamp with time zone DEFAULT NULL::timestamp with time zone) RETURNS uuid
    LANGUAGE plpgsql
    AS $_$
DECLARE
    -- Unicode's White_Space in UTF-8, as hexadecimal digits: independent of the database's locale and encoding
    blank constant text := '^(0[9a-d]|20|c285|c2a0|e19a80|e2808[0-9a]|e280a[89f]|e2819f|e38080)*$';
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    id uuid := gen_random_uuid();
    inherited text;
    header record;
    time_text text;
    content_type text := 'application/json';
    source text := current_database();
    is_correlated boolean := false;
    size bigint;
BEGIN
    IF coalesce(encode(convert_to(type, 'UTF8'), 'hex'), '') ~ blank THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the event type is NULL or blank';
    END IF;
    IF coalesce(topic, type) !~ '^[a-zA-Z0-9._-]{1,249}$' OR coalesce(topic, type) IN ('.', '..') THEN
        RAISE invalid_parameter_value USING MESSAGE = format('invalid topic name "%s"', coalesce(topic, type)),
            HINT = 'Use 1 to 249 of the characters a-z A-Z 0-9 . _ - The topic defaults to the event type.';
    END IF;
    IF payload IS NULL THEN
        RAISE not_null_violation USING MESSAGE = 'the payload is NULL', HINT = 'Pass ''{}'' for an event without data.';
    END IF;
    IF encode(convert_to(key, 'UTF8'), 'hex') ~ blank THEN
        key := NULL;
    END IF;
    IF headers IS NULL OR json_typeof(headers) = 'null' THEN
        headers := '{}';
    ELSIF json_typeof(headers) <> 'object' THEN
        RAISE invalid_parameter_value USING MESSAGE = format('the headers are a JSON %s, not an object', json_typeof(headers)),
            HINT = 'If they are a string, they may have been encoded twice.';
    END IF;
    IF admission IS NOT NULL THEN
        id := "malote".derived_id(admission, json_build_array(coalesce(topic, type), type, key)::text);
        SELECT string_agg(format('%s:%s', to_json(a.key), a.value), ',') INTO inherited FROM jsonb_each(admission -> 'headers') a
         WHERE NOT EXISTS (SELECT FROM json_each(headers) h WHERE json_typeof(h.value) <> 'null'
                              AND lower(regexp_replace(h.key, '[^a-zA-Z0-9]', '', 'g') COLLATE "C") = a.key);
        -- last, where they also replace a header that is null
        IF inherited IS NOT NULL THEN
            headers := concat(regexp_replace(headers::text, '[}]\s*$', ''), CASE WHEN headers::text ~ '"' THEN ',' END, inherited, '}');
        END IF;
    END IF;
    size := 512 + octet_length(convert_to(type, 'UTF8')) + octet_length(payload)
            + 2 * octet_length(convert_to(coalesce(key, id::text), 'UTF8'));
    FOR header IN
        SELECT h.key AS name, h.value, h.value #>> '{}' AS text FROM json_each(headers) h WHERE json_typeof(h.value) <> 'null'
    LOOP
        IF json_typeof(header.value) <> 'string' AND (header.value::jsonb @? 'strict $.**{100}'
            OR header.value::jsonb @? 'strict $.** ? (@.type() == "number" && @.abs() > 1e308)')
        THEN
            RAISE invalid_parameter_value USING HINT = 'Pass it as a string.',
                MESSAGE = format('header "%s" is nested too deeply or holds a number out of range', header.name);
        END IF;
        CASE header.name
        WHEN 'source' THEN
            source := CASE WHEN encode(convert_to(header.text, 'UTF8'), 'hex') ~ blank THEN current_database() ELSE header.text END;
        WHEN 'datacontenttype' THEN
            content_type := header.text;
        WHEN 'time' THEN
            time_text := btrim(header.text, E'" \t\r\n');
            IF time_text ~ ('^[0-9]{4}-[0-9]{2}-[0-9]{2}[T ]([01][0-9]|2[0-3]):[0-5][0-9](:([0-5][0-9]|60)([.][0-9]+)?)?'
                            '( ?([Zz]|[+-]([01][0-9]|2[0-3])(:?[0-5][0-9])?( UTC)?|GMT|UTC))?([[].*)?$')
               OR time_text ~* '^[0-9]{4}-[0-9]{2}-[0-9]{2}t([01][0-9]|2[0-3])(:[0-5][0-9]){2}([.][0-9]+)?(z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$'
            THEN
                -- fails if the day does not exist
                PERFORM left(time_text, 10)::date;
            ELSIF time_text !~ '^-?[0-9]{1,15}([.][0-9]+)?$' THEN
                RAISE invalid_datetime_format USING MESSAGE = format('header "time" is not a timestamp: "%s"', header.text),
                    HINT = 'Use RFC 3339, such as 2026-05-04T10:11:12Z, or omit the header.';
            END IF;
        WHEN 'correlationid' THEN
            size := size + octet_length(convert_to(header.text, 'UTF8'));
        WHEN 'traceparent', 'tracestate' THEN
            size := size + 2 * octet_length(convert_to(header.text, 'UTF8'));
        ELSE
            size := size + octet_length(convert_to(header.name || header.text, 'UTF8')) + 4;
        END CASE;
        -- Correlation-Id is sent as ce_correlationid, too
        is_correlated := is_correlated OR lower(regexp_replace(header.name, '[^a-zA-Z0-9]', '', 'g') COLLATE "C") = 'correlationid';
    END LOOP;
    IF NOT is_correlated THEN
        -- as text, which keeps the order and spelling of the other headers
        headers := regexp_replace(headers::text, '[{]',
            format('{"correlationid":"%s"%s', id, CASE WHEN headers::text ~ '"' THEN ',' END));
        size := size + 36;
    END IF;
    size := size + octet_length(convert_to(source, 'UTF8'));
    IF size > 1000000 THEN
        RAISE program_limit_exceeded USING MESSAGE = format('the event takes %s bytes; the limit is 1000000', size),
            HINT = 'Store the data elsewhere and publish a reference.';
    END IF;
    IF content_type ~* '\mjson\M' THEN
        BEGIN
            PERFORM convert_from(payload, 'UTF8')::json;
        EXCEPTION WHEN data_exception THEN
            RAISE invalid_text_representation USING MESSAGE = format('the payload is not valid %s', content_type),
                HINT = 'For another format, set the header "datacontenttype", such as application/octet-stream.';
        END;
    END IF;
    IF due_at IS NULL THEN
        RETURN "malote".append_event(id, type, topic, key, headers, payload);
    ELSIF NOT isfinite(due_at) THEN
        RAISE invalid_parameter_value USING MESSAGE = 'due_at is infinite';
    END IF;
    INSERT INTO "malote".scheduled (id, due_at, type, topic, key, headers, payload)
    VALUES (id, due_at, type, coalesce(topic, type), coalesce(key, id::text), headers, payload);
    RETURN id;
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
    AS $_$SELECT "malote".reply_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload json, key text DEFAULT NULL::text, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload json, key uuid, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload jsonb, key numeric, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload jsonb, key text DEFAULT NULL::text, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload jsonb, key uuid, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload text, key numeric, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload text, key text DEFAULT NULL::text, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply(type text, payload text, key uuid, topic text DEFAULT NULL::text) RETURNS uuid
    LANGUAGE sql
    AS $_$SELECT "malote".reply_bytes($1, convert_to($2::text, 'UTF8'), $3::text, $4)$_$;
CREATE FUNCTION malote.reply_bytes(type text, payload bytea, key text, topic text) RETURNS uuid
    LANGUAGE plpgsql
    AS $_$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    reply_key constant text := coalesce(nullif(btrim(key), ''), admission ->> 'key');
    reply_id uuid;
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
    reply_id := "malote".publish_bytes(type, payload, reply_key, topic, (admission -> 'address')::json);
    UPDATE "malote".operation o
       SET type = $1, topic = coalesce($4, $1), key = reply_key, content_type = 'application/json', payload = $2
     WHERE o.consumer = admission ->> 'consumer' AND o.id = admission ->> 'operation';
    PERFORM set_config('malote_admission.current', (admission || '{"has_reply": true}')::text, true);
    RETURN reply_id;
END
$_$;
CREATE FUNCTION malote.require_reply() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF EXISTS (SELECT FROM "malote".operation o WHERE o.consumer = NEW.consumer AND o.id = NEW.id AND o.topic = '') THEN
        RAISE integrity_constraint_violation USING MESSAGE = 'a command was admitted, but reply() was not called before COMMIT';
    END IF;
    RETURN NULL;
END
$$;
CREATE FUNCTION malote.require_transaction() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF current_query() IS NULL THEN
        PERFORM "malote".refuse_autocommit(current_setting('malote_admission.statement'));
    END IF;
    RETURN NULL;
END
$$;
CREATE FUNCTION malote.track_flows(event_type text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
    rule record;
    event record;
    last_seq bigint;
BEGIN
    FOR rule IN
        SELECT r ->> 0 AS consumer, r ->> 1 AS begins, r -> 2 ? event_type AS ends, s.value AS within
          FROM "malote".setting s,
               LATERAL (SELECT CASE WHEN starts_with(s.name, 'flow:') THEN substr(s.name, 6)::jsonb END) AS parsed (r)
         WHERE r ->> 1 = event_type OR r -> 2 ? event_type
         ORDER BY s.name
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
CREATE TABLE malote.audit (
    id bigint NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    actor text NOT NULL,
    act text NOT NULL,
    target text NOT NULL,
    reason text NOT NULL,
    outcome text NOT NULL
);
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
WITH (fillfactor='50');
CREATE TABLE malote.consumer_offset (
    consumer text NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    topic_id text,
    next_offset bigint NOT NULL,
    owner bigint NOT NULL,
    server_started timestamp with time zone NOT NULL
)
WITH (fillfactor='50');
CREATE TABLE malote.custody (
    consumer text NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    incarnation uuid NOT NULL
);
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
    n bigint
);
ALTER TABLE malote.dead ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.dead_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.flow (
    n bigint NOT NULL,
    consumer text NOT NULL,
    type text NOT NULL,
    key text NOT NULL,
    event_id uuid NOT NULL,
    begun_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    due_at timestamp with time zone NOT NULL,
    ended_at timestamp with time zone
);
ALTER TABLE malote.flow ALTER COLUMN n ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.flow_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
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
    done_at timestamp with time zone
);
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
CREATE TABLE malote.inbox_20261227 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
);
CREATE TABLE malote.inbox_20261228 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
);
CREATE TABLE malote.inbox_20261229 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
);
CREATE TABLE malote.inbox_20261230 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
);
CREATE TABLE malote.inbox_20261231 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
);
CREATE TABLE malote.inbox_20270101 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
);
CREATE TABLE malote.inbox_rest (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
);
CREATE TABLE malote.inbox_undated (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text,
    request bigint
);
CREATE TABLE malote.incident (
    id bigint NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    kind text NOT NULL,
    service text NOT NULL,
    topic text,
    detail text NOT NULL
);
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
    passed bigint DEFAULT 0 NOT NULL
);
CREATE TABLE malote.migration (
    version integer NOT NULL,
    name text NOT NULL,
    applied_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);
CREATE TABLE malote.operation (
    consumer text NOT NULL,
    id text NOT NULL,
    type text,
    topic text,
    key text,
    content_type text,
    payload bytea,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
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
COMMENT ON TABLE malote.outbox IS 'Events to be published. Write them with "malote".publish(type, payload, key => …): it stores the payload as it is given.';
CREATE TABLE malote.outbox_1 (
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
);
CREATE TABLE malote.outbox_1000001 (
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
);
CREATE TABLE malote.outbox_250001 (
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
);
CREATE TABLE malote.outbox_500001 (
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
);
CREATE TABLE malote.outbox_750001 (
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
);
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
);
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
WITH (fillfactor='50');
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
    begun integer DEFAULT 0 NOT NULL
);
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
);
CREATE TABLE malote.recovered (
    consumer text NOT NULL,
    what text NOT NULL,
    key text NOT NULL,
    history text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
CREATE TABLE malote.release (
    consumer text NOT NULL,
    id uuid NOT NULL,
    types text[] NOT NULL,
    since timestamp with time zone DEFAULT malote.clock() NOT NULL,
    seen_at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
CREATE TABLE malote.run (
    consumer text NOT NULL,
    what text NOT NULL,
    begun integer NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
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
    removed boolean DEFAULT false NOT NULL
)
WITH (fillfactor='80');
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
);
ALTER TABLE malote.saga_act ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.saga_act_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.saga_definition (
    definition text NOT NULL,
    version bigint NOT NULL,
    outline text NOT NULL,
    seen_at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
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
);
CREATE TABLE malote.scheduled (
    id uuid NOT NULL,
    due_at timestamp with time zone NOT NULL,
    type text NOT NULL,
    topic text NOT NULL,
    key text NOT NULL,
    headers json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
CREATE TABLE malote.setting (
    name text NOT NULL,
    value bigint NOT NULL
);
CREATE TABLE malote.skipped (
    by text NOT NULL,
    id text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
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
);
CREATE TABLE public.outbox (
    id uuid NOT NULL,
    aggregate_type text,
    aggregate_id text,
    event_type text,
    payload jsonb,
    created_at timestamp with time zone DEFAULT now(),
    published_at timestamp with time zone
);
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261227 FOR VALUES FROM ('2026-12-27') TO ('2026-12-28');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261228 FOR VALUES FROM ('2026-12-28') TO ('2026-12-29');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261229 FOR VALUES FROM ('2026-12-29') TO ('2026-12-30');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261230 FOR VALUES FROM ('2026-12-30') TO ('2026-12-31');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261231 FOR VALUES FROM ('2026-12-31') TO ('2027-01-01');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20270101 FOR VALUES FROM ('2027-01-01') TO ('2027-01-02');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_rest DEFAULT;
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_undated FOR VALUES FROM (MINVALUE) TO ('1970-01-02');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_1 FOR VALUES FROM ('1') TO ('250001');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_1000001 FOR VALUES FROM ('1000001') TO ('1250001');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_250001 FOR VALUES FROM ('250001') TO ('500001');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_500001 FOR VALUES FROM ('500001') TO ('750001');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_750001 FOR VALUES FROM ('750001') TO ('1000001');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_rest DEFAULT;
INSERT INTO malote.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2026-12-28 16:25:41.582681+00', 'ana', 'retry', 'parked messages, key with the hash 056a08eb-f40e-50eb-9baa-0cd0c84131b6', 'the scales are free', '1 parked key is due now');
INSERT INTO malote.budget VALUES
	('desk', 99, '2026-12-28 16:25:41.756146+00');
INSERT INTO malote.consumer_offset VALUES
	('desk', 'desk.saga-timer.v1', 0, '4700dcef569a3debfd65958ac48c8ea8', 0, -6381920828215234081, '2026-12-28 16:25:33.444342+00'),
	('desk', 'desk.saga-timer.v1', 1, '4700dcef569a3debfd65958ac48c8ea8', 0, -6381920828215234081, '2026-12-28 16:25:33.444342+00'),
	('desk', 'letters', 0, 'ddff6b0d3d9b56b02ad05379d5137ffe', 4, -6381920828215234081, '2026-12-28 16:25:33.444342+00'),
	('desk', 'letters', 1, 'ddff6b0d3d9b56b02ad05379d5137ffe', 2, -6381920828215234081, '2026-12-28 16:25:33.444342+00'),
	('desk', 'parcels', 0, '68206d31c411ead697739956b5ef7869', 7, -6381920828215234081, '2026-12-28 16:25:33.444342+00'),
	('desk', 'parcels', 1, '68206d31c411ead697739956b5ef7869', 11, -6381920828215234081, '2026-12-28 16:25:33.444342+00'),
	('desk', 'trip.commands', 0, 'df2874948ef7f7f7f1eb36164344308b', 3, -6381920828215234081, '2026-12-28 16:25:33.444342+00'),
	('desk', 'trip.commands', 1, 'df2874948ef7f7f7f1eb36164344308b', 4, -6381920828215234081, '2026-12-28 16:25:33.444342+00'),
	('desk', 'trip.replies', 0, '9a092028fd846dfd452789690182cfc3', 2, -6381920828215234081, '2026-12-28 16:25:33.444342+00'),
	('desk', 'trip.replies', 1, '9a092028fd846dfd452789690182cfc3', 4, -6381920828215234081, '2026-12-28 16:25:33.444342+00');
INSERT INTO malote.custody VALUES
	('desk', 'parcels', 0, '01a2bd78-d502-774c-9255-372808c03c8e');
INSERT INTO malote.dead OVERRIDING SYSTEM VALUE VALUES
	('consumer desk', '01a2bd78-d010-76a8-af24-f88174a3b057', '01a2bd78-d010-76a8-af24-f88174a3b057', 'parcel.sent.v1', 'parcels', 0, 3, 'nobody can read it', 1, '\x676976656e207570', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132626437382d643031302d373661382d616632342d663838313734613362303537","\\x6465736b","\\x70617263656c2e73656e742e7631","\\x323032362d31322d32385431363a32353a34312e3133363031335a","\\x676976656e207570","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132626437382d643031302d373661382d616632342d663838313734613362303537","\\x3030303030303030303030303030303030303135"}', '\x7b226b6579223a22676976656e207570222c226e223a32307d', '2026-12-28 16:25:41.197259+00', '2026-12-28 16:25:41.228898+00', 1, '2026-12-28', 'given up', '01a2bd78-d010-76a8-af24-f88174a3b057', NULL, 'final', '[{"at":"2026-12-28T16:25:41.197259985Z","attempt":1,"what":"final","why":"nobody can read it"}]', 0, false, NULL),
	('consumer desk', '01a2bd78-d010-76a8-af24-f88339903c7d', '01a2bd78-d010-76a8-af24-f88339903c7d', 'letter.sent.v1', 'letters', 0, 0, 'nobody can read it', 1, '\x68656c64', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132626437382d643031302d373661382d616632342d663838333339393033633764","\\x6465736b","\\x6c65747465722e73656e742e7631","\\x323032362d31322d32385431363a32353a34312e3133363636325a","\\x68656c64","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132626437382d643031302d373661382d616632342d663838333339393033633764","\\x3030303030303030303030303030303030303137"}', '\x7b226b6579223a2268656c64222c226e223a33307d', '2026-12-28 16:25:41.197668+00', '2026-12-28 16:25:41.236659+00', 2, '2026-12-28', 'held', '01a2bd78-d010-76a8-af24-f88339903c7d', NULL, 'final', '[{"at":"2026-12-28T16:25:41.197668381Z","attempt":1,"what":"final","why":"nobody can read it"}]', 0, true, NULL),
	('consumer desk', '01a2bd78-d100-770a-ad9f-32b250d6396c', '01a2bd78-d100-770a-ad9f-32b250d6396c', 'trip.free.v1', 'trip.commands', 1, 3, 'the office is closed', 1, '\x756e70616964', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaundoes}', '{"\\x312e30","\\x30316132626437382d643130302d373730612d616439662d333262323530643633393663","\\x6465736b","\\x747269702e667265652e7631","\\x323032362d31322d32385431363a32353a34312e3337363636375a","\\x756e70616964","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132626437382d643033632d373664662d613939332d613766383233623732353139","\\x30316132626437382d643063642d373732342d613234362d383337353734323937306334","\\x3030303030303030303030303030303030303330","\\x74726970","\\x31","\\x30346533646564352d396635332d353136312d626133632d356262336439333364636562","\\x30346533646564352d396635332d353136312d626133632d3562623364393333646365623a756e646f3a313a626f6f6b","\\x30346533646564352d396635332d353136312d626133632d3562623364393333646365623a646f3a313a626f6f6b"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-28 16:25:41.407056+00', '2026-12-28 16:25:41.408766+00', 3, '2026-12-28', 'unpaid (saga 04e3ded5-9f53-5161-ba3c-5bb3d933dceb)', '01a2bd78-d03c-76df-a993-a7f823b72519', NULL, 'final', '[{"at":"2026-12-28T16:25:41.407056061Z","attempt":1,"what":"final","why":"the office is closed"}]', 0, false, NULL),
	('relay desk', '01a2bd78-d154-7384-9f72-e8485e84b3f4', '01a2bd78-d154-7384-9f72-e8485e84b3f4', 'parcel.sent.v1', 'parcels', NULL, 32, 'the record has 2368 bytes; the log''s limit is 2000', 1, '\x746f6f206c61726765', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132626437382d643135342d373338342d396637322d653834383565383462336634","\\x6465736b","\\x70617263656c2e73656e742e7631","\\x323032362d31322d32385431363a32353a34312e3436303033355a","\\x746f6f206c61726765","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132626437382d643135342d373338342d396637322d653834383565383462336634","\\x3030303030303030303030303030303030303332"}', '\x7b226b6579223a22746f6f206c61726765222c226e223a38327d2020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020', '2026-12-28 16:25:41.471962+00', '2026-12-28 16:25:41.471962+00', 4, '2026-12-28', 'too large', '01a2bd78-d154-7384-9f72-e8485e84b3f4', NULL, 'final', '[]', 0, false, NULL),
	('relay public.outbox', 'row afacdb0a-401c-cdf6-b485-51bbc00e8a74', 'afacdb0a-401c-cdf6-b485-51bbc00e8a74', 'file.archived.v1', 'file.archived.v1', NULL, NULL, 'the record has 2288 bytes; the log''s limit is 2000', 1, '\x6c61726765', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,id}', '{"\\x312e30","\\x61666163646230612d343031632d636466362d623438352d353162626330306538613734","\\x61726368697665","\\x66696c652e61726368697665642e7631","\\x323032362d31322d32385431363a32353a34372e3439333032335a","\\x6c61726765","\\x6170706c69636174696f6e2f6a736f6e","\\x61666163646230612d343031632d636466362d623438352d353162626330306538613734"}', '\x22787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787822', '2026-12-28 16:25:47.552673+00', '2026-12-28 16:25:47.552674+00', 5, '2026-12-28', 'large', NULL, NULL, 'final', '[]', 0, false, NULL);
INSERT INTO malote.flow OVERRIDING SYSTEM VALUE VALUES
	(2, 'desk', 'parcel.ordered.v1', 'overdue', '01a2bd78-d168-752e-8c92-12e444ef2bca', '2026-12-28 16:25:41.481998+00', '2026-12-28 16:25:41.482998+00', NULL),
	(3, 'desk', 'parcel.ordered.v1', 'late', '01a2bd78-d169-7653-bd15-72b36c293f00', '2026-12-28 16:25:41.481998+00', '2026-12-28 16:25:41.482998+00', '2026-12-28 16:25:41.501182+00');
INSERT INTO malote.idempotency VALUES
	('\x3fcae5849d3bcae572e1ac88c6d1111a7d0892b63a80481572cb5633baffe7d8', 'ana', 'POST /parcels', 'left', '\x0707070707070707070707070707070707070707070707070707070707070707', '01a2bd78-e8d6-75b0-ae19-97ae4cbf0ae2', '2026-12-28 16:25:48.486397+00', NULL, NULL, NULL, NULL),
	('\x81dd481715a3dba2667be77b444f9f96abccccddfdde18e3fe5bf5150bd193cc', 'ana', 'POST /parcels', 'answered', '\x0707070707070707070707070707070707070707070707070707070707070707', '01a2bd78-e8d6-75b0-ae19-97ae4cbf0ae2', '2026-12-28 16:25:48.485759+00', 202, '[["location","/parcels/1"]]', '\x73656e74', '2026-12-28 16:25:47.487154+00');
INSERT INTO malote.inbox_20261228 VALUES
	('desk', '01a2bd78-d003-77b2-92d1-69b2ec6af0e0', '2026-12-28', 'done', '2026-12-28 16:25:41.148153+00', 'desk', NULL),
	('desk', '01a2bd78-d003-77b2-92d1-69b3fa05e7ed', '2026-12-28', 'done', '2026-12-28 16:25:41.148626+00', 'desk', NULL),
	('desk', '01a2bd78-d003-77b2-92d1-69b4b66f32a2', '2026-12-28', 'done', '2026-12-28 16:25:41.148667+00', 'desk', NULL),
	('desk', '01a2bd78-d003-77b2-92d1-69b5674a24b0', '2026-12-28', 'done', '2026-12-28 16:25:41.148697+00', 'desk', NULL),
	('desk', '01a2bd78-d003-77b2-92d1-69b60e5de5ff', '2026-12-28', 'done', '2026-12-28 16:25:41.148707+00', 'desk', NULL),
	('desk', '01a2bd78-d003-77b2-92d1-69b7dab704bc', '2026-12-28', 'done', '2026-12-28 16:25:41.148741+00', 'desk', NULL),
	('desk', '01a2bd78-d003-77b2-92d1-69b85175d4ea', '2026-12-28', 'done', '2026-12-28 16:25:41.148751+00', 'desk', NULL),
	('desk', '01a2bd78-d003-77b2-92d1-69b936014827', '2026-12-28', 'done', '2026-12-28 16:25:41.14877+00', 'desk', NULL),
	('desk', '01a2bd78-d003-77b2-92d1-69ba1377c7bd', '2026-12-28', 'done', '2026-12-28 16:25:41.164375+00', 'desk', NULL),
	('desk', '01a2bd78-d003-77b2-92d1-69bbcc8066a9', '2026-12-28', 'done', '2026-12-28 16:25:41.164509+00', 'desk', NULL),
	('desk', '01a2bd78-d010-76a8-af24-f882ab0af260', '2026-12-28', 'done', '2026-12-28 16:25:41.1884+00', 'desk', NULL),
	('desk', '01a2bd78-d016-74e2-9086-de3d7d9c43a5', '2026-12-28', 'done', '2026-12-28 16:25:41.188439+00', 'desk', NULL),
	('desk', '01a2bd78-d005-752a-a000-f686c0c9b864', '2026-12-28', 'parked', '2026-12-28 16:25:41.224452+00', 'desk', NULL),
	('desk', '01a2bd78-d005-752a-a000-f6877d271a1f', '2026-12-28', 'parked', '2026-12-28 16:25:41.224693+00', 'desk', NULL),
	('desk', '01a2bd78-d005-752a-a000-f688c58efd6c', '2026-12-28', 'parked', '2026-12-28 16:25:41.224742+00', 'desk', NULL),
	('desk', '01a2bd78-d010-76a8-af24-f884313285a2', '2026-12-28', 'parked', '2026-12-28 16:25:41.224759+00', 'desk', NULL),
	('desk', '01a2bd78-d010-76a8-af24-f88174a3b057', '2026-12-28', 'dead', '2026-12-28 16:25:41.234352+00', 'desk', NULL),
	('desk', '01a2bd78-d010-76a8-af24-f88339903c7d', '2026-12-28', 'dead', '2026-12-28 16:25:41.237898+00', 'desk', NULL),
	('desk', '01a2bd78-d033-75c3-9908-ad154e26a4c0', '2026-12-28', 'done', '2026-12-28 16:25:41.260875+00', 'desk', NULL),
	('desk', '01a2bd78-d03c-76df-a993-a7f823b72519', '2026-12-28', 'done', '2026-12-28 16:25:41.260888+00', 'desk', NULL),
	('desk', '01a2bd78-d02a-7316-b1dd-b3d7ef84f15c', '2026-12-28', 'parked', '2026-12-28 16:25:41.29441+00', 'desk', NULL),
	('desk', '01a2bd78-d017-7f38-b0f1-2005709836d6', '2026-12-28', 'done', '2026-12-28 16:25:41.299383+00', 'desk', NULL),
	('desk', '01a2bd78-d034-7148-ad54-518698c5c8a9', '2026-12-28', 'done', '2026-12-28 16:25:41.319121+00', 'desk', NULL),
	('desk', '01a2bd78-d03d-7b04-80c7-0e404f011085', '2026-12-28', 'done', '2026-12-28 16:25:41.319196+00', 'desk', NULL),
	('desk', '01a2bd78-d0bb-75da-81bc-95b2c2222a58', '2026-12-28', 'done', '2026-12-28 16:25:41.340335+00', 'desk', NULL),
	('desk', '01a2bd78-d0cc-75d6-a801-43fbca596614', '2026-12-28', 'done', '2026-12-28 16:25:41.353131+00', 'desk', NULL),
	('desk', '01a2bd78-d0bc-785f-a230-2c4c08dc595d', '2026-12-28', 'done', '2026-12-28 16:25:41.362788+00', 'desk', NULL),
	('desk', '01a2bd78-d0cd-7724-a246-8375742970c4', '2026-12-28', 'done', '2026-12-28 16:25:41.375098+00', 'desk', NULL),
	('desk', '01a2bd78-d100-770a-ad9f-32b250d6396c', '2026-12-28', 'dead', '2026-12-28 16:25:41.41623+00', 'desk', NULL),
	('desk', '01a2bd78-d11f-7504-ad4d-076d480f30ab', '2026-12-28', 'done', '2026-12-28 16:25:41.429767+00', 'desk', NULL),
	('desk', 'd7978728-9fdb-505d-bf7d-2aba8e55db95', '2026-12-28', 'done', '2026-12-28 16:25:41.465591+00', 'till', NULL),
	('desk', '01a2bd78-d187-7453-96f9-71eaf3e5c5a5', '2026-12-28', 'done', '2026-12-28 16:25:41.784317+00', 'desk', NULL),
	('desk', '01a2bd78-d395-74c6-9cfc-cf1f84de3915', '2026-12-28', 'parked', '2026-12-28 16:25:42.056817+00', 'desk', NULL);
INSERT INTO malote.inbox_undated VALUES
	('desk', '3eb78e11-9dbf-5706-ab3f-11210a942b8c', '1970-01-01', 'done', '2026-12-28 16:25:41.475294+00', 'kiosk', NULL),
	('desk', 'd7978728-9fdb-505d-bf7d-2aba8e55db95', '1970-01-01', 'done', '2026-12-28 16:25:41.477235+00', 'till', NULL);
INSERT INTO malote.lane VALUES
	('desk', 'parcels', 'waits', '2026-12-28 17:17:41.131759+00', 0, false, 0, 0),
	('desk', 'letters', 'held', NULL, 0, true, 1, 0),
	('desk', 'parcels', 'given up', NULL, 0, false, 1, 1),
	('desk', 'trip.commands', 'waits (saga ff415baa-d52a-5c3d-b065-033f5cdbf482)', '2026-12-28 17:10:40.064382+00', 0, false, 0, 0),
	('desk', 'trip.commands', 'unpaid (saga 04e3ded5-9f53-5161-ba3c-5bb3d933dceb)', NULL, 0, false, 1, 0),
	('desk', 'letters', 'unhandled', '2026-12-28 16:35:42.054765+00', 0, false, 0, 0);
INSERT INTO malote.migration VALUES
	(1, 'first', '2026-12-28 16:25:40.650696+00'),
	(2, 'waiting', '2026-12-28 16:25:40.718273+00'),
	(3, 'sagas', '2026-12-28 16:25:40.735026+00'),
	(4, 'begun', '2026-12-28 16:25:40.737991+00'),
	(5, 'operating', '2026-12-28 16:25:40.750555+00'),
	(6, 'sources', '2026-12-28 16:25:40.763807+00'),
	(7, 'releases', '2026-12-28 16:25:40.770223+00'),
	(8, 'adopted', '2026-12-28 16:25:40.777706+00'),
	(9, 'outbox', '2026-12-28 16:25:40.789148+00'),
	(10, 'flows', '2026-12-28 16:25:40.797711+00'),
	(11, 'recovered', '2026-12-28 16:25:40.808829+00'),
	(12, 'incidents', '2026-12-28 16:25:40.819231+00'),
	(13, 'offsets', '2026-12-28 16:25:40.830488+00'),
	(14, 'pauses', '2026-12-28 16:25:40.838262+00'),
	(15, 'partitions', '2026-12-28 16:25:40.84671+00'),
	(16, 'publish', '2026-12-28 16:25:40.869804+00'),
	(17, 'admit', '2026-12-28 16:25:40.888654+00');
INSERT INTO malote.operation VALUES
	('desk', '4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book', 'trip.booked.v1', 'trip.replies', 'completed', 'application/json', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-28 16:25:41.207016+00'),
	('desk', '03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book', 'trip.full.v1', 'trip.replies', 'refused', 'application/json', '\x7b226b6579223a2272656675736564222c226e223a317d', '2026-12-28 16:25:41.27683+00'),
	('desk', '04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book', 'trip.booked.v1', 'trip.replies', 'unpaid', 'application/json', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-28 16:25:41.278015+00'),
	('desk', '4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay', 'trip.paid.v1', 'trip.replies', 'completed', 'application/json', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-28 16:25:41.349429+00'),
	('desk', '04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay', 'trip.refused.v1', 'trip.replies', 'unpaid', 'application/json', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-28 16:25:41.355446+00');
INSERT INTO malote.outbox_1 VALUES
	('780', 2, '01a2bd78-d003-77b2-92d1-69b2ec6af0e0', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.123152Z","datacontenttype":"application/json","correlationid":"01a2bd78-d003-77b2-92d1-69b2ec6af0e0"}', '\x7b226b6579223a22706c61696e222c226e223a307d', '2026-12-28 16:25:41.124555+00', false),
	('780', 3, '01a2bd78-d003-77b2-92d1-69b3fa05e7ed', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.123187Z","datacontenttype":"application/json","correlationid":"01a2bd78-d003-77b2-92d1-69b3fa05e7ed"}', '\x7b226b6579223a22706c61696e222c226e223a317d', '2026-12-28 16:25:41.124682+00', false),
	('780', 4, '01a2bd78-d003-77b2-92d1-69b4b66f32a2', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.123193Z","datacontenttype":"application/json","correlationid":"01a2bd78-d003-77b2-92d1-69b4b66f32a2"}', '\x7b226b6579223a22706c61696e222c226e223a327d', '2026-12-28 16:25:41.124687+00', false),
	('780', 5, '01a2bd78-d003-77b2-92d1-69b5674a24b0', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.123198Z","datacontenttype":"application/json","correlationid":"01a2bd78-d003-77b2-92d1-69b5674a24b0"}', '\x7b226b6579223a22706c61696e222c226e223a337d', '2026-12-28 16:25:41.12469+00', false),
	('780', 6, '01a2bd78-d003-77b2-92d1-69b60e5de5ff', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.123203Z","datacontenttype":"application/json","correlationid":"01a2bd78-d003-77b2-92d1-69b60e5de5ff"}', '\x7b226b6579223a22706c61696e222c226e223a347d', '2026-12-28 16:25:41.124693+00', false),
	('780', 7, '01a2bd78-d003-77b2-92d1-69b7dab704bc', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.123208Z","datacontenttype":"application/json","correlationid":"01a2bd78-d003-77b2-92d1-69b7dab704bc"}', '\x7b226b6579223a22706c61696e222c226e223a357d', '2026-12-28 16:25:41.124695+00', false),
	('780', 8, '01a2bd78-d003-77b2-92d1-69b85175d4ea', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.123213Z","datacontenttype":"application/json","correlationid":"01a2bd78-d003-77b2-92d1-69b85175d4ea"}', '\x7b226b6579223a22706c61696e222c226e223a367d', '2026-12-28 16:25:41.124698+00', false),
	('780', 9, '01a2bd78-d003-77b2-92d1-69b936014827', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.123217Z","datacontenttype":"application/json","correlationid":"01a2bd78-d003-77b2-92d1-69b936014827"}', '\x7b226b6579223a22706c61696e222c226e223a377d', '2026-12-28 16:25:41.124704+00', false),
	('780', 10, '01a2bd78-d003-77b2-92d1-69ba1377c7bd', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.123222Z","datacontenttype":"application/json","correlationid":"01a2bd78-d003-77b2-92d1-69ba1377c7bd"}', '\x7b226b6579223a22706c61696e222c226e223a387d', '2026-12-28 16:25:41.124706+00', false),
	('780', 11, '01a2bd78-d003-77b2-92d1-69bbcc8066a9', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.123226Z","datacontenttype":"application/json","correlationid":"01a2bd78-d003-77b2-92d1-69bbcc8066a9"}', '\x7b226b6579223a22706c61696e222c226e223a397d', '2026-12-28 16:25:41.124709+00', false),
	('781', 12, '01a2bd78-d005-752a-a000-f686c0c9b864', 'parcel.sent.v1', 'parcels', 'waits', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.125640Z","datacontenttype":"application/json","correlationid":"01a2bd78-d005-752a-a000-f686c0c9b864"}', '\x7b226b6579223a227761697473222c226e223a31307d', '2026-12-28 16:25:41.126979+00', false),
	('781', 13, '01a2bd78-d005-752a-a000-f6877d271a1f', 'parcel.sent.v1', 'parcels', 'waits', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.125663Z","datacontenttype":"application/json","correlationid":"01a2bd78-d005-752a-a000-f6877d271a1f"}', '\x7b226b6579223a227761697473222c226e223a31317d', '2026-12-28 16:25:41.126998+00', false),
	('781', 14, '01a2bd78-d005-752a-a000-f688c58efd6c', 'parcel.sent.v1', 'parcels', 'waits', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.125669Z","datacontenttype":"application/json","correlationid":"01a2bd78-d005-752a-a000-f688c58efd6c"}', '\x7b226b6579223a227761697473222c226e223a31327d', '2026-12-28 16:25:41.127001+00', false),
	('783', 15, '01a2bd78-d010-76a8-af24-f88174a3b057', 'parcel.sent.v1', 'parcels', 'given up', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.136013Z","datacontenttype":"application/json","correlationid":"01a2bd78-d010-76a8-af24-f88174a3b057"}', '\x7b226b6579223a22676976656e207570222c226e223a32307d', '2026-12-28 16:25:41.136336+00', false),
	('783', 16, '01a2bd78-d010-76a8-af24-f882ab0af260', 'parcel.sent.v1', 'parcels', 'given up', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.136035Z","datacontenttype":"application/json","correlationid":"01a2bd78-d010-76a8-af24-f882ab0af260"}', '\x7b226b6579223a22676976656e207570222c226e223a32317d', '2026-12-28 16:25:41.136356+00', false),
	('784', 17, '01a2bd78-d010-76a8-af24-f88339903c7d', 'letter.sent.v1', 'letters', 'held', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.136662Z","datacontenttype":"application/json","correlationid":"01a2bd78-d010-76a8-af24-f88339903c7d"}', '\x7b226b6579223a2268656c64222c226e223a33307d', '2026-12-28 16:25:41.136927+00', false),
	('784', 18, '01a2bd78-d010-76a8-af24-f884313285a2', 'letter.sent.v1', 'letters', 'held', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.136677Z","datacontenttype":"application/json","correlationid":"01a2bd78-d010-76a8-af24-f884313285a2"}', '\x7b226b6579223a2268656c64222c226e223a33317d', '2026-12-28 16:25:41.136941+00', false),
	('786', 19, '01a2bd78-d016-74e2-9086-de3d7d9c43a5', 'trip.book.v1', 'trip.commands', 'completed', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.142706Z","datacontenttype":"application/json","correlationid":"01a2bd78-d016-74e2-9086-de3d7d9c43a5","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book"}', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-28 16:25:41.15446+00', false),
	('789', 20, '01a2bd78-d02a-7316-b1dd-b3d7ef84f15c', 'trip.book.v1', 'trip.commands', 'waits', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.162555Z","datacontenttype":"application/json","correlationid":"01a2bd78-d02a-7316-b1dd-b3d7ef84f15c","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"ff415baa-d52a-5c3d-b065-033f5cdbf482","malotesagaoperation":"ff415baa-d52a-5c3d-b065-033f5cdbf482:do:1:book"}', '\x7b226b6579223a227761697473222c226e223a317d', '2026-12-28 16:25:41.168133+00', false),
	('793', 21, '01a2bd78-d033-75c3-9908-ad154e26a4c0', 'trip.book.v1', 'trip.commands', 'refused', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.171146Z","datacontenttype":"application/json","correlationid":"01a2bd78-d033-75c3-9908-ad154e26a4c0","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"03c018bf-1f0e-56df-ae18-7d0b9c23c049","malotesagaoperation":"03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book"}', '\x7b226b6579223a2272656675736564222c226e223a317d', '2026-12-28 16:25:41.17519+00', false),
	('795', 22, '01a2bd78-d03c-76df-a993-a7f823b72519', 'trip.book.v1', 'trip.commands', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.180308Z","datacontenttype":"application/json","correlationid":"01a2bd78-d03c-76df-a993-a7f823b72519","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-28 16:25:41.181646+00', false),
	('796', 23, '01a2bd78-d017-7f38-b0f1-2005709836d6', 'trip.booked.v1', 'trip.replies', 'completed', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.206311Z","datacontenttype":"application/json","correlationid":"01a2bd78-d016-74e2-9086-de3d7d9c43a5","causationid":"01a2bd78-d016-74e2-9086-de3d7d9c43a5","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book"}', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-28 16:25:41.240442+00', false),
	('802', 24, '01a2bd78-d034-7148-ad54-518698c5c8a9', 'trip.full.v1', 'trip.replies', 'refused', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.276176Z","datacontenttype":"application/json","correlationid":"01a2bd78-d033-75c3-9908-ad154e26a4c0","causationid":"01a2bd78-d033-75c3-9908-ad154e26a4c0","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"03c018bf-1f0e-56df-ae18-7d0b9c23c049","malotesagaoperation":"03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book"}', '\x7b226b6579223a2272656675736564222c226e223a317d', '2026-12-28 16:25:41.29635+00', false),
	('802', 25, '01a2bd78-d03d-7b04-80c7-0e404f011085', 'trip.booked.v1', 'trip.replies', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.277776Z","datacontenttype":"application/json","correlationid":"01a2bd78-d03c-76df-a993-a7f823b72519","causationid":"01a2bd78-d03c-76df-a993-a7f823b72519","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-28 16:25:41.296439+00', false),
	('805', 26, '01a2bd78-d0bb-75da-81bc-95b2c2222a58', 'trip.pay.v1', 'trip.commands', 'completed', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.307620Z","datacontenttype":"application/json","correlationid":"01a2bd78-d016-74e2-9086-de3d7d9c43a5","causationid":"01a2bd78-d017-7f38-b0f1-2005709836d6","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay"}', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-28 16:25:41.317857+00', false),
	('807', 27, '01a2bd78-d0cc-75d6-a801-43fbca596614', 'trip.pay.v1', 'trip.commands', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.324369Z","datacontenttype":"application/json","correlationid":"01a2bd78-d03c-76df-a993-a7f823b72519","causationid":"01a2bd78-d03d-7b04-80c7-0e404f011085","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-28 16:25:41.328705+00', false),
	('808', 28, '01a2bd78-d0bc-785f-a230-2c4c08dc595d', 'trip.paid.v1', 'trip.replies', 'completed', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.349173Z","datacontenttype":"application/json","correlationid":"01a2bd78-d016-74e2-9086-de3d7d9c43a5","causationid":"01a2bd78-d0bb-75da-81bc-95b2c2222a58","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay"}', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-28 16:25:41.349893+00', false),
	('809', 29, '01a2bd78-d0cd-7724-a246-8375742970c4', 'trip.refused.v1', 'trip.replies', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.355242Z","datacontenttype":"application/json","correlationid":"01a2bd78-d03c-76df-a993-a7f823b72519","causationid":"01a2bd78-d0cc-75d6-a801-43fbca596614","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-28 16:25:41.355835+00', false),
	('811', 30, '01a2bd78-d100-770a-ad9f-32b250d6396c', 'trip.free.v1', 'trip.commands', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.376667Z","datacontenttype":"application/json","correlationid":"01a2bd78-d03c-76df-a993-a7f823b72519","causationid":"01a2bd78-d0cd-7724-a246-8375742970c4","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:undo:1:book","malotesagaundoes":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-28 16:25:41.379529+00', false),
	('815', 31, '01a2bd78-d11f-7504-ad4d-076d480f30ab', 'malote.saga.given-up.v1', 'trip.replies', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.407179Z","datacontenttype":"application/json","correlationid":"01a2bd78-d03c-76df-a993-a7f823b72519","causationid":"01a2bd78-d100-770a-ad9f-32b250d6396c","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:undo:1:book","malotesagaundoes":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book"}', '\x7b22726561736f6e223a22747269702e667265652e76312077617320676976656e207570202866696e616c293a20746865206f666669636520697320636c6f736564227d', '2026-12-28 16:25:41.421802+00', false),
	('817', 32, '01a2bd78-d154-7384-9f72-e8485e84b3f4', 'parcel.sent.v1', 'parcels', 'too large', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.460035Z","datacontenttype":"application/json","correlationid":"01a2bd78-d154-7384-9f72-e8485e84b3f4"}', '\x7b226b6579223a22746f6f206c61726765222c226e223a38327d2020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020', '2026-12-28 16:25:41.460398+00', true),
	('820', 33, '01a2bd78-d168-752e-8c92-12e444ef2bca', 'parcel.ordered.v1', 'letters', 'overdue', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.481000Z","datacontenttype":"application/json","correlationid":"01a2bd78-d168-752e-8c92-12e444ef2bca"}', '\x7b226b6579223a226f766572647565222c226e223a38337d', '2026-12-28 16:25:41.481954+00', false),
	('820', 34, '01a2bd78-d169-7653-bd15-72b36c293f00', 'parcel.ordered.v1', 'letters', 'late', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.481026Z","datacontenttype":"application/json","correlationid":"01a2bd78-d169-7653-bd15-72b36c293f00"}', '\x7b226b6579223a226c617465222c226e223a38337d', '2026-12-28 16:25:41.481992+00', false),
	('822', 35, '01a2bd78-d17a-75a1-96c2-2fc55e6337a8', 'parcel.delivered.v1', 'letters', 'late', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.498927Z","datacontenttype":"application/json","correlationid":"01a2bd78-d17a-75a1-96c2-2fc55e6337a8"}', '\x7b226b6579223a226c617465222c226e223a38337d', '2026-12-28 16:25:41.506267+00', false),
	('824', 36, '01a2bd78-d187-7453-96f9-71eaf3e5c5a5', 'parcel.sent.v1', 'parcels', 'recovers', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:41.511032Z","datacontenttype":"application/json","correlationid":"01a2bd78-d187-7453-96f9-71eaf3e5c5a5"}', '\x7b226b6579223a227265636f76657273222c226e223a38347d', '2026-12-28 16:25:41.511268+00', false),
	('853', 37, '01a2bd78-d395-74c6-9cfc-cf1f84de3915', 'postcard.sent.v1', 'letters', 'unhandled', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:42.037136Z","datacontenttype":"application/json","correlationid":"01a2bd78-d395-74c6-9cfc-cf1f84de3915"}', '\x7b226b6579223a22756e68616e646c6564222c226e223a38357d', '2026-12-28 16:25:42.037351+00', false),
	('863', 38, '01a2bd78-d4c0-7267-83b8-d9b529f60e8a', 'parcel.sent.v1', 'parcels', 'hangs', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:42.336326Z","datacontenttype":"application/json","correlationid":"01a2bd78-d4c0-7267-83b8-d9b529f60e8a"}', '\x7b226b6579223a2268616e6773222c226e223a34307d', '2026-12-28 16:25:42.336677+00', false),
	('902', 39, '01a2bd78-d558-747b-bb1c-d1eb68f48820', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:42.488041Z","datacontenttype":"application/json","correlationid":"01a2bd78-d558-747b-bb1c-d1eb68f48820"}', '\x7b226b6579223a22756e72656164222c226e223a36307d', '2026-12-28 16:25:42.488717+00', false),
	('902', 40, '01a2bd78-d558-747b-bb1c-d1ece57be950', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:42.488074Z","datacontenttype":"application/json","correlationid":"01a2bd78-d558-747b-bb1c-d1ece57be950"}', '\x7b226b6579223a22756e72656164222c226e223a36317d', '2026-12-28 16:25:42.488744+00', false),
	('902', 41, '01a2bd78-d558-747b-bb1c-d1ed78ead862', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:42.488079Z","datacontenttype":"application/json","correlationid":"01a2bd78-d558-747b-bb1c-d1ed78ead862"}', '\x7b226b6579223a22756e72656164222c226e223a36327d', '2026-12-28 16:25:42.488748+00', false),
	('902', 42, '01a2bd78-d558-747b-bb1c-d1eea77f2403', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:42.488085Z","datacontenttype":"application/json","correlationid":"01a2bd78-d558-747b-bb1c-d1eea77f2403"}', '\x7b226b6579223a22756e72656164222c226e223a36337d', '2026-12-28 16:25:42.488751+00', false),
	('902', 43, '01a2bd78-d558-747b-bb1c-d1ef2b8d63a9', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:42.488090Z","datacontenttype":"application/json","correlationid":"01a2bd78-d558-747b-bb1c-d1ef2b8d63a9"}', '\x7b226b6579223a22756e72656164222c226e223a36347d', '2026-12-28 16:25:42.488754+00', false),
	('902', 44, '01a2bd78-d558-747b-bb1c-d1f089f6c799', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:42.488095Z","datacontenttype":"application/json","correlationid":"01a2bd78-d558-747b-bb1c-d1f089f6c799"}', '\x7b226b6579223a22756e72656164222c226e223a36357d', '2026-12-28 16:25:42.488756+00', false),
	('909', 45, '01a2bd78-e8cf-73db-98bf-a7c1c2606107', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:47.471416Z","datacontenttype":"application/json","correlationid":"01a2bd78-e8cf-73db-98bf-a7c1c2606107"}', '\x7b226b6579223a22756e73656e74222c226e223a37307d', '2026-12-28 16:25:47.474425+00', false),
	('909', 46, '01a2bd78-e8cf-73db-98bf-a7c27c2c1c90', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:47.471445Z","datacontenttype":"application/json","correlationid":"01a2bd78-e8cf-73db-98bf-a7c27c2c1c90"}', '\x7b226b6579223a22756e73656e74222c226e223a37317d', '2026-12-28 16:25:47.474522+00', false),
	('909', 47, '01a2bd78-e8cf-73db-98bf-a7c31db8a811', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:47.471451Z","datacontenttype":"application/json","correlationid":"01a2bd78-e8cf-73db-98bf-a7c31db8a811"}', '\x7b226b6579223a22756e73656e74222c226e223a37327d', '2026-12-28 16:25:47.474528+00', false),
	('909', 48, '01a2bd78-e8cf-73db-98bf-a7c490547fc6', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:47.471457Z","datacontenttype":"application/json","correlationid":"01a2bd78-e8cf-73db-98bf-a7c490547fc6"}', '\x7b226b6579223a22756e73656e74222c226e223a37337d', '2026-12-28 16:25:47.474531+00', false),
	('909', 49, '01a2bd78-e8cf-73db-98bf-a7c5ab493e81', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:47.471461Z","datacontenttype":"application/json","correlationid":"01a2bd78-e8cf-73db-98bf-a7c5ab493e81"}', '\x7b226b6579223a22756e73656e74222c226e223a37347d', '2026-12-28 16:25:47.474534+00', false),
	('909', 50, '01a2bd78-e8cf-73db-98bf-a7c6b14826ce', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-28T16:25:47.471467Z","datacontenttype":"application/json","correlationid":"01a2bd78-e8cf-73db-98bf-a7c6b14826ce"}', '\x7b226b6579223a22756e73656e74222c226e223a37357d', '2026-12-28 16:25:47.47454+00', false);
INSERT INTO malote.parked VALUES
	(1, 'desk', 'parcels', 'waits', '01a2bd78-d005-752a-a000-f686c0c9b864', '01a2bd78-d005-752a-a000-f686c0c9b864', '2026-12-28', 'parcel.sent.v1', 1, '2026-12-28 16:25:41.213764+00', '2026-12-28 16:25:41.213844+00', 'transient', 'the shelf is locked', '[{"at":"2026-12-28T16:25:41.195355524Z","attempt":1,"what":"transient","why":"the shelf is locked"}]', '\x7761697473', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132626437382d643030352d373532612d613030302d663638366330633962383634","\\x6465736b","\\x70617263656c2e73656e742e7631","\\x323032362d31322d32385431363a32353a34312e3132353634305a","\\x7761697473","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132626437382d643030352d373532612d613030302d663638366330633962383634","\\x3030303030303030303030303030303030303132"}', '\x7b226b6579223a227761697473222c226e223a31307d', 0),
	(2, 'desk', 'parcels', 'waits', '01a2bd78-d005-752a-a000-f6877d271a1f', '01a2bd78-d005-752a-a000-f6877d271a1f', '2026-12-28', 'parcel.sent.v1', 0, NULL, '2026-12-28 16:25:41.214061+00', NULL, NULL, '[]', '\x7761697473', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132626437382d643030352d373532612d613030302d663638373764323731613166","\\x6465736b","\\x70617263656c2e73656e742e7631","\\x323032362d31322d32385431363a32353a34312e3132353636335a","\\x7761697473","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132626437382d643030352d373532612d613030302d663638373764323731613166","\\x3030303030303030303030303030303030303133"}', '\x7b226b6579223a227761697473222c226e223a31317d', 0),
	(3, 'desk', 'parcels', 'waits', '01a2bd78-d005-752a-a000-f688c58efd6c', '01a2bd78-d005-752a-a000-f688c58efd6c', '2026-12-28', 'parcel.sent.v1', 0, NULL, '2026-12-28 16:25:41.214091+00', NULL, NULL, '[]', '\x7761697473', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132626437382d643030352d373532612d613030302d663638386335386566643663","\\x6465736b","\\x70617263656c2e73656e742e7631","\\x323032362d31322d32385431363a32353a34312e3132353636395a","\\x7761697473","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132626437382d643030352d373532612d613030302d663638386335386566643663","\\x3030303030303030303030303030303030303134"}', '\x7b226b6579223a227761697473222c226e223a31327d', 0),
	(4, 'desk', 'letters', 'held', '01a2bd78-d010-76a8-af24-f884313285a2', '01a2bd78-d010-76a8-af24-f884313285a2', '2026-12-28', 'letter.sent.v1', 0, NULL, '2026-12-28 16:25:41.214104+00', NULL, NULL, '[]', '\x68656c64', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132626437382d643031302d373661382d616632342d663838343331333238356132","\\x6465736b","\\x6c65747465722e73656e742e7631","\\x323032362d31322d32385431363a32353a34312e3133363637375a","\\x68656c64","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132626437382d643031302d373661382d616632342d663838343331333238356132","\\x3030303030303030303030303030303030303138"}', '\x7b226b6579223a2268656c64222c226e223a33317d', 0),
	(5, 'desk', 'trip.commands', 'waits (saga ff415baa-d52a-5c3d-b065-033f5cdbf482)', '01a2bd78-d02a-7316-b1dd-b3d7ef84f15c', '01a2bd78-d02a-7316-b1dd-b3d7ef84f15c', '2026-12-28', 'trip.book.v1', 1, '2026-12-28 16:25:41.290667+00', '2026-12-28 16:25:41.290769+00', 'transient', 'the shelf is locked', '[{"at":"2026-12-28T16:25:41.275287998Z","attempt":1,"what":"transient","why":"the shelf is locked"}]', '\x7761697473', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation}', '{"\\x312e30","\\x30316132626437382d643032612d373331362d623164642d623364376566383466313563","\\x6465736b","\\x747269702e626f6f6b2e7631","\\x323032362d31322d32385431363a32353a34312e3136323535355a","\\x7761697473","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132626437382d643032612d373331362d623164642d623364376566383466313563","\\x3030303030303030303030303030303030303230","\\x74726970","\\x31","\\x66663431356261612d643532612d356333642d623036352d303333663563646266343832","\\x66663431356261612d643532612d356333642d623036352d3033336635636462663438323a646f3a313a626f6f6b"}', '\x7b226b6579223a227761697473222c226e223a317d', 0),
	(7, 'desk', 'letters', 'unhandled', '01a2bd78-d395-74c6-9cfc-cf1f84de3915', '01a2bd78-d395-74c6-9cfc-cf1f84de3915', '2026-12-28', 'postcard.sent.v1', 0, '2026-12-28 16:25:42.055773+00', '2026-12-28 16:25:42.055783+00', 'unhandled', 'waits for a process that handles postcard.sent.v1', '[]', '\x756e68616e646c6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132626437382d643339352d373463362d396366632d636631663834646533393135","\\x6465736b","\\x706f7374636172642e73656e742e7631","\\x323032362d31322d32385431363a32353a34322e3033373133365a","\\x756e68616e646c6564","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132626437382d643339352d373463362d396366632d636631663834646533393135","\\x3030303030303030303030303030303030303337"}', '\x7b226b6579223a22756e68616e646c6564222c226e223a38357d', 0);
INSERT INTO malote.recovered VALUES
	('desk', '01a2bd78-d187-7453-96f9-71eaf3e5c5a5', 'recovers', '[{"at":"2026-12-28T16:25:41.533808748Z","attempt":1,"what":"transient","why":"the scales are busy"}]', '2026-12-28 16:25:41.785153+00');
INSERT INTO malote.relay VALUES
	('janitor desk', '01a2bd78-d4c1-726c-bf1e-14be1e5f05a0', 3, '2026-12-28 16:26:12.39762+00', 0, '{}', NULL, NULL),
	('desk', '00000000-0000-0000-0000-000000000000', 3, '2026-12-28 16:25:47.470854+00', 44, '{[1,2)}', 44, '2026-12-28 16:25:47.467943+00');
INSERT INTO malote.release VALUES
	('desk', '30a609e3-aa08-52ef-882c-3cfb35a7b830', '{trip.booked.v1,letter.sent.v1,trip.paid.v1,desk.saga-timer.v1,trip.refused.v1,trip.free.v1,trip.full.v1,trip.freed.v1,postcard.sent.v1,malote.saga.given-up.v1,trip.book.v1,trip.pay.v1,parcel.sent.v1,"flow parcel.ordered.v1"}', '2026-12-28 16:25:41.815447+00', '2026-12-28 16:25:41.830733+00'),
	('desk', '5c59ff0c-56f6-546d-b2f9-c7f294e61199', '{malote.saga.given-up.v1,trip.booked.v1,trip.refused.v1,trip.pay.v1,trip.freed.v1,trip.free.v1,parcel.sent.v1,trip.full.v1,trip.paid.v1,trip.book.v1,letter.sent.v1,desk.saga-timer.v1,"flow parcel.ordered.v1"}', '2026-12-28 16:25:40.929756+00', '2026-12-28 16:25:42.416344+00');
INSERT INTO malote.run VALUES
	('desk', '01a2bd78-d4c0-7267-83b8-d9b529f60e8a', 1, '2026-12-28 16:25:42.456403+00');
INSERT INTO malote.saga VALUES
	('ff415baa-d52a-5c3d-b065-033f5cdbf482', 'trip', 1, 'running', 'do', false, NULL, '["waits",1]', '[{"id":"book","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:book","sent":{"kind":"trip.book.v1","topic":"trip.commands","key":"waits","payload":"{\"key\":\"waits\",\"n\":1}"}}}]', 2, 1, '["book"]', '2026-12-28 16:25:41.156535+00', '2026-12-28 16:25:41.163409+00', NULL, false),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 'trip', 1, 'compensated', 'undo', false, 'book: refused', '["refused",1]', '[{"id":"book","state":{"is":"refused","reason":"refused"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]', 5, 2, '[]', '2026-12-28 16:25:41.168836+00', '2026-12-28 16:25:41.32536+00', '2026-12-28 16:25:41.325361+00', false),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 'trip', 1, 'completed', 'do', false, NULL, '["completed",1]', '[{"id":"book","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"pay","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}}]', 6, 3, '[]', '2026-12-28 16:25:41.142286+00', '2026-12-28 16:25:41.370696+00', '2026-12-28 16:25:41.370696+00', false),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 'trip', 1, 'stuck', 'undo', false, 'pay: unpaid', '["unpaid",1]', '[{"id":"book","state":{"is":"undo_failed","reason":"trip.free.v1 was given up (final): the office is closed"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"},"undoing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"sent":{"kind":"trip.free.v1","topic":"trip.commands","key":"unpaid","payload":"{\"key\":\"unpaid\",\"n\":1}"}}},{"id":"pay","state":{"is":"refused","reason":"unpaid"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]', 9, 4, '["book"]', '2026-12-28 16:25:41.180017+00', '2026-12-28 16:25:41.439104+00', NULL, false);
INSERT INTO malote.saga_act OVERRIDING SYSTEM VALUE VALUES
	(1, '04e3ded5-9f53-5161-ba3c-5bb3d933dceb', '{"retry":{"step":null}}', 'ana', 'she has paid', '2026-12-28 16:25:47.477875+00', NULL, NULL, NULL);
INSERT INTO malote.saga_definition VALUES
	('trip', 1, '{"saga":"trip","version":1,"steps":[{"stage":0,"name":"book","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.book.v1","topic":"trip.commands"},"done":{"type":"trip.booked.v1","topic":"trip.replies"},"refused":{"type":"trip.full.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"trip.free.v1","topic":"trip.commands"},"done":{"type":"trip.freed.v1","topic":"trip.replies"},"refused":null},"conditional":false,"on_request":false,"local":false}]},{"stage":1,"name":"pay","kind":"pivot","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.pay.v1","topic":"trip.commands"},"done":{"type":"trip.paid.v1","topic":"trip.replies"},"refused":{"type":"trip.refused.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":20,"undone_by":[]}]}', '2026-12-28 16:25:42.404773+00');
INSERT INTO malote.saga_log VALUES
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 1, '2026-12-28 16:25:41.149645+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 2, '2026-12-28 16:25:41.150645+00', 'asked', 'book', 'do', 1, '01a2bd78-d016-74e2-9086-de3d7d9c43a5', NULL, NULL, NULL),
	('ff415baa-d52a-5c3d-b065-033f5cdbf482', 1, '2026-12-28 16:25:41.163459+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ff415baa-d52a-5c3d-b065-033f5cdbf482', 2, '2026-12-28 16:25:41.16347+00', 'asked', 'book', 'do', 1, '01a2bd78-d02a-7316-b1dd-b3d7ef84f15c', NULL, NULL, NULL),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 1, '2026-12-28 16:25:41.173136+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 2, '2026-12-28 16:25:41.173145+00', 'asked', 'book', 'do', 1, '01a2bd78-d033-75c3-9908-ad154e26a4c0', NULL, NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 1, '2026-12-28 16:25:41.180982+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 2, '2026-12-28 16:25:41.180993+00', 'asked', 'book', 'do', 1, '01a2bd78-d03c-76df-a993-a7f823b72519', NULL, NULL, NULL),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 3, '2026-12-28 16:25:41.314909+00', 'done', 'book', 'do', 1, '01a2bd78-d017-7f38-b0f1-2005709836d6', NULL, NULL, NULL),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 4, '2026-12-28 16:25:41.315004+00', 'asked', 'pay', 'do', 1, '01a2bd78-d0bb-75da-81bc-95b2c2222a58', NULL, NULL, NULL),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 3, '2026-12-28 16:25:41.325536+00', 'refused', 'book', 'do', 1, '01a2bd78-d034-7148-ad54-518698c5c8a9', 'refused', NULL, NULL),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 4, '2026-12-28 16:25:41.325551+00', 'turned_back', NULL, NULL, NULL, '01a2bd78-d034-7148-ad54-518698c5c8a9', 'book: refused', NULL, NULL),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 5, '2026-12-28 16:25:41.325555+00', 'compensated', NULL, NULL, NULL, '01a2bd78-d034-7148-ad54-518698c5c8a9', 'book: refused', NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 3, '2026-12-28 16:25:41.325559+00', 'done', 'book', 'do', 1, '01a2bd78-d03d-7b04-80c7-0e404f011085', NULL, NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 4, '2026-12-28 16:25:41.325562+00', 'asked', 'pay', 'do', 1, '01a2bd78-d0cc-75d6-a801-43fbca596614', NULL, NULL, NULL),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 5, '2026-12-28 16:25:41.370775+00', 'done', 'pay', 'do', 1, '01a2bd78-d0bc-785f-a230-2c4c08dc595d', NULL, NULL, NULL),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 6, '2026-12-28 16:25:41.370785+00', 'completed', NULL, NULL, NULL, '01a2bd78-d0bc-785f-a230-2c4c08dc595d', NULL, NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 5, '2026-12-28 16:25:41.377457+00', 'refused', 'pay', 'do', 1, '01a2bd78-d0cd-7724-a246-8375742970c4', 'unpaid', NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 6, '2026-12-28 16:25:41.377468+00', 'turned_back', NULL, NULL, NULL, '01a2bd78-d0cd-7724-a246-8375742970c4', 'pay: unpaid', NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 7, '2026-12-28 16:25:41.37747+00', 'asked', 'book', 'undo', 1, '01a2bd78-d100-770a-ad9f-32b250d6396c', NULL, NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 8, '2026-12-28 16:25:41.439227+00', 'failed', 'book', 'undo', 1, NULL, 'trip.free.v1 was given up (final): the office is closed', NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 9, '2026-12-28 16:25:41.439267+00', 'stuck', NULL, NULL, NULL, NULL, 'not undone: book', NULL, NULL);
INSERT INTO malote.scheduled VALUES
	('0bec07a0-647b-5adc-ade4-bd93b379921c', '2126-12-04 16:25:41.166609+00', 'desk.saga-timer.v1', 'desk.saga-timer.v1', 'ff415baa-d52a-5c3d-b065-033f5cdbf482', '{"source":"desk","datacontenttype":"application/json","correlationid":"01a2bd78-d02a-7316-b1dd-b3d65a827613","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"ff415baa-d52a-5c3d-b065-033f5cdbf482"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a626f6f6b227d', '2026-12-28 16:25:41.166614+00'),
	('01a2bd78-e8d3-700a-8928-05dbb444f745', '2026-12-28 16:25:48.477033+00', 'parcel.sent.v1', 'parcels', 'scheduled', '{"source":"desk","datacontenttype":"application/json","correlationid":"01a2bd78-e8d3-700a-8928-05dbb444f745"}', '\x7b226b6579223a227363686564756c6564222c226e223a35307d', '2026-12-28 16:25:47.477036+00');
INSERT INTO malote.setting VALUES
	('replayable', 9460108800),
	('handled:"desk":trip.free.v1;', 1798475141),
	('handled:"desk":letter.sent.v1;', 1798475141),
	('handled:"desk":trip.booked.v1;', 1798475141),
	('handled:"desk":desk.saga-timer.v1;', 1798475141),
	('handled:"desk":trip.freed.v1;', 1798475141),
	('handled:"desk":trip.pay.v1;', 1798475141),
	('handled:"desk":trip.full.v1;', 1798475141),
	('handled:"desk":trip.book.v1;', 1798475141),
	('handled:"desk":parcel.sent.v1;', 1798475141),
	('handled:"desk":malote.saga.given-up.v1;', 1798475141),
	('handled:"desk":trip.refused.v1;', 1798475141),
	('handled:"desk":trip.paid.v1;', 1798475141),
	('handled:"desk":postcard.sent.v1;', 1798475141),
	('flow:["desk","parcel.ordered.v1",["parcel.delivered.v1"]]', 1000),
	('consumer:12238@host;', 1798475142),
	('backlog:desk', 1),
	('backlog-since:desk', 1798475142367),
	('retry:"desk":attempts:letter.sent.v1', 1000),
	('retry:"desk":attempts:desk.saga-timer.v1', 1000),
	('retry:"desk":attempts:malote.saga.given-up.v1', 1000),
	('retry:"desk":attempts:parcel.sent.v1', 1000),
	('retry:"desk":attempts:trip.book.v1', 1000),
	('retry:"desk":attempts:trip.booked.v1', 1000),
	('retry:"desk":attempts:trip.free.v1', 1000),
	('retry:"desk":attempts:trip.freed.v1', 1000),
	('retry:"desk":attempts:trip.full.v1', 1000),
	('retry:"desk":attempts:trip.paid.v1', 1000),
	('retry:"desk":attempts:trip.pay.v1', 1000),
	('retry:"desk":attempts:trip.refused.v1', 1000),
	('retry:"desk":seconds:desk.saga-timer.v1', 3153600000),
	('retry:"desk":seconds:letter.sent.v1', 3153600000),
	('retry:"desk":seconds:malote.saga.given-up.v1', 3153600000),
	('retry:"desk":seconds:parcel.sent.v1', 3153600000),
	('retry:"desk":seconds:trip.book.v1', 3153600000),
	('retry:"desk":seconds:trip.booked.v1', 3153600000),
	('retry:"desk":seconds:trip.free.v1', 3153600000),
	('retry:"desk":seconds:trip.freed.v1', 3153600000),
	('retry:"desk":seconds:trip.full.v1', 3153600000),
	('retry:"desk":seconds:trip.paid.v1', 3153600000),
	('retry:"desk":seconds:trip.pay.v1', 3153600000),
	('retry:"desk":seconds:trip.refused.v1', 3153600000),
	('leader:12238@host', 3),
	('publishes:public.outbox:12238@host', -1798475148);
INSERT INTO malote.skipped VALUES
	('relay public.outbox', 'afacdb0a-401c-cdf6-b485-51bbc00e8a74', '2026-12-28 16:25:47.553096+00');
INSERT INTO public.outbox VALUES
	('afacdb0a-401c-cdf6-b485-51bbc00e8a74', 'file', 'large', 'file.archived.v1', '"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"', '2026-12-28 16:25:47.493023+00', NULL),
	('eb5c1399-a871-211c-7e7e-d732d15e3a8b', 'file', 'small', 'file.archived.v1', '"x"', '2026-12-28 16:25:47.490202+00', '2026-12-28 16:25:47.551208+00');
SELECT pg_catalog.setval('malote.audit_id_seq', 1, true);
SELECT pg_catalog.setval('malote.dead_id_seq', 5, true);
SELECT pg_catalog.setval('malote.flow_n_seq', 3, true);
SELECT pg_catalog.setval('malote.incident_id_seq', 1, false);
SELECT pg_catalog.setval('malote.outbox_seq_seq', 50, true);
SELECT pg_catalog.setval('malote.parked_n_seq', 7, true);
SELECT pg_catalog.setval('malote.saga_act_id_seq', 1, true);
ALTER TABLE ONLY malote.audit
    ADD CONSTRAINT audit_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.budget
    ADD CONSTRAINT budget_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY malote.consumer_offset
    ADD CONSTRAINT consumer_offset_pkey PRIMARY KEY (consumer, topic, partition);
ALTER TABLE ONLY malote.custody
    ADD CONSTRAINT custody_pkey PRIMARY KEY (consumer, topic, partition);
ALTER TABLE ONLY malote.dead
    ADD CONSTRAINT dead_pkey PRIMARY KEY (by, what);
ALTER TABLE ONLY malote.flow
    ADD CONSTRAINT flow_pkey PRIMARY KEY (n);
ALTER TABLE ONLY malote.idempotency
    ADD CONSTRAINT idempotency_pkey PRIMARY KEY (request);
ALTER TABLE ONLY malote.inbox
    ADD CONSTRAINT inbox_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261227
    ADD CONSTRAINT inbox_20261227_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261228
    ADD CONSTRAINT inbox_20261228_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261229
    ADD CONSTRAINT inbox_20261229_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261230
    ADD CONSTRAINT inbox_20261230_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261231
    ADD CONSTRAINT inbox_20261231_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20270101
    ADD CONSTRAINT inbox_20270101_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_rest
    ADD CONSTRAINT inbox_rest_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_undated
    ADD CONSTRAINT inbox_undated_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.incident
    ADD CONSTRAINT incident_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.lane
    ADD CONSTRAINT lane_pkey PRIMARY KEY (consumer, topic, key);
ALTER TABLE ONLY malote.migration
    ADD CONSTRAINT migration_pkey PRIMARY KEY (version);
ALTER TABLE ONLY malote.operation
    ADD CONSTRAINT operation_pkey PRIMARY KEY (consumer, id);
ALTER TABLE ONLY malote.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_1000001
    ADD CONSTRAINT outbox_1000001_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_1
    ADD CONSTRAINT outbox_1_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_250001
    ADD CONSTRAINT outbox_250001_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_500001
    ADD CONSTRAINT outbox_500001_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_750001
    ADD CONSTRAINT outbox_750001_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_rest
    ADD CONSTRAINT outbox_rest_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.parked
    ADD CONSTRAINT parked_consumer_what_key UNIQUE (consumer, what);
ALTER TABLE ONLY malote.parked
    ADD CONSTRAINT parked_pkey PRIMARY KEY (n);
ALTER TABLE ONLY malote.pause
    ADD CONSTRAINT pause_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY malote.recovered
    ADD CONSTRAINT recovered_pkey PRIMARY KEY (what, consumer);
ALTER TABLE ONLY malote.relay
    ADD CONSTRAINT relay_pkey PRIMARY KEY (name);
ALTER TABLE ONLY malote.release
    ADD CONSTRAINT release_pkey PRIMARY KEY (consumer, id);
ALTER TABLE ONLY malote.run
    ADD CONSTRAINT run_pkey PRIMARY KEY (consumer, what);
ALTER TABLE ONLY malote.saga_act
    ADD CONSTRAINT saga_act_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.saga_definition
    ADD CONSTRAINT saga_definition_pkey PRIMARY KEY (definition, version);
ALTER TABLE ONLY malote.saga_log
    ADD CONSTRAINT saga_log_pkey PRIMARY KEY (saga, n);
ALTER TABLE ONLY malote.saga
    ADD CONSTRAINT saga_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.scheduled
    ADD CONSTRAINT scheduled_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.setting
    ADD CONSTRAINT setting_pkey PRIMARY KEY (name);
ALTER TABLE ONLY malote.skipped
    ADD CONSTRAINT skipped_pkey PRIMARY KEY (by, id);
ALTER TABLE ONLY malote.token_key
    ADD CONSTRAINT token_key_pkey PRIMARY KEY (one);
ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (id);
CREATE INDEX audit_at ON malote.audit USING btree (at);
CREATE UNIQUE INDEX dead_id ON malote.dead USING btree (id);
CREATE INDEX flow_due ON malote.flow USING btree (due_at) WHERE (ended_at IS NULL);
CREATE INDEX flow_late ON malote.flow USING btree (ended_at) WHERE (ended_at IS NOT NULL);
CREATE INDEX flow_open ON malote.flow USING btree (key) WHERE (ended_at IS NULL);
CREATE INDEX idempotency_age ON malote.idempotency USING btree (COALESCE(done_at, lease_until));
CREATE INDEX inbox_at ON ONLY malote.inbox USING brin (at);
CREATE INDEX inbox_20261227_at_idx ON malote.inbox_20261227 USING brin (at);
CREATE INDEX inbox_open ON ONLY malote.inbox USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261227_day_idx ON malote.inbox_20261227 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261228_at_idx ON malote.inbox_20261228 USING brin (at);
CREATE INDEX inbox_20261228_day_idx ON malote.inbox_20261228 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261229_at_idx ON malote.inbox_20261229 USING brin (at);
CREATE INDEX inbox_20261229_day_idx ON malote.inbox_20261229 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261230_at_idx ON malote.inbox_20261230 USING brin (at);
CREATE INDEX inbox_20261230_day_idx ON malote.inbox_20261230 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261231_at_idx ON malote.inbox_20261231 USING brin (at);
CREATE INDEX inbox_20261231_day_idx ON malote.inbox_20261231 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20270101_at_idx ON malote.inbox_20270101 USING brin (at);
CREATE INDEX inbox_20270101_day_idx ON malote.inbox_20270101 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_rest_at_idx ON malote.inbox_rest USING brin (at);
CREATE INDEX inbox_rest_day_idx ON malote.inbox_rest USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_undated_at_idx ON malote.inbox_undated USING brin (at);
CREATE INDEX inbox_undated_day_idx ON malote.inbox_undated USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX lane_due ON malote.lane USING btree (consumer, due_at) WHERE (due_at IS NOT NULL);
CREATE INDEX lane_held ON malote.lane USING btree (consumer) WHERE held;
CREATE INDEX operation_at ON malote.operation USING btree (at);
CREATE INDEX parked_age ON malote.parked USING btree (consumer, parked_at);
CREATE INDEX parked_order ON malote.parked USING btree (consumer, topic, key, n);
CREATE INDEX parked_unhandled ON malote.parked USING btree (consumer, type, n) WHERE (class = 'unhandled'::text);
CREATE INDEX recovered_at ON malote.recovered USING btree (at);
CREATE INDEX saga_act_open ON malote.saga_act USING btree (id) WHERE (done_at IS NULL);
CREATE INDEX saga_act_saga ON malote.saga_act USING btree (saga);
CREATE INDEX saga_ended ON malote.saga USING btree (ended_at) WHERE ((NOT removed) AND (ended_at IS NOT NULL));
CREATE INDEX saga_standing ON malote.saga USING btree (definition, version, status, changed_at) WHERE (NOT removed);
CREATE INDEX saga_tombstone ON malote.saga USING btree (ended_at) WHERE removed;
CREATE INDEX scheduled_order ON malote.scheduled USING btree (due_at, created_at, id);
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261227_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261227_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261227_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261228_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261228_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261228_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261229_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261229_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261229_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261230_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261230_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261230_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261231_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261231_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261231_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20270101_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20270101_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20270101_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_rest_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_rest_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_rest_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_undated_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_undated_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_undated_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_1000001_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_1_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_250001_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_500001_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_750001_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_rest_pkey;
CREATE CONSTRAINT TRIGGER require_reply AFTER INSERT ON malote.operation DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((new.topic = ''::text)) EXECUTE FUNCTION malote.require_reply();
CREATE CONSTRAINT TRIGGER require_transaction AFTER INSERT OR UPDATE ON malote.inbox DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((current_setting('malote_admission.statement'::text, true) <> ''::text)) EXECUTE FUNCTION malote.require_transaction();
ALTER TABLE ONLY malote.parked
    ADD CONSTRAINT parked_consumer_topic_key_fkey FOREIGN KEY (consumer, topic, key) REFERENCES malote.lane(consumer, topic, key);
ALTER TABLE ONLY malote.saga_act
    ADD CONSTRAINT saga_act_saga_fkey FOREIGN KEY (saga) REFERENCES malote.saga(id) ON DELETE CASCADE;
