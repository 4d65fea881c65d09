CREATE SCHEMA malote;
CREATE SCHEMA malote_log;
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
CREATE FUNCTION malote_log.append(incarnation text, topics bigint[], partitions bigint[], counts integer[], sizes integer[], keys bytea[], headers bytea[], payloads bytea[], OUT ends bigint[], OUT written_at timestamp with time zone) RETURNS record
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
    open_segment smallint;
    closed boolean;
    locked bigint;
    low integer;
    high integer := 0;
    reached bigint;
BEGIN
    PERFORM "malote_log".require_incarnation(incarnation), "malote_log".require_durability();
    FOREACH locked IN ARRAY topics LOOP
        PERFORM pg_advisory_xact_lock('"malote_log".batch'::regclass::oid::integer, locked::integer);
    END LOOP;
    SELECT s.number, l.is_closed INTO open_segment, closed
      FROM "malote_log".segment s, "malote_log".log l WHERE s.opened_at IS NOT NULL AND s.sealed_at IS NULL;
    IF closed THEN
        RAISE SQLSTATE 'ML002' USING MESSAGE = 'the log is closed; change the transport''s URL, or run `malote log open`';
    END IF;
    written_at := "malote_log".clock();
    FOR i IN 1..cardinality(partitions) LOOP
        low := high + 1;
        high := high + counts[i];
        INSERT INTO "malote_log".batch
        SELECT p.id, p.next, p.next + counts[i], append.written_at, sizes[i], open_segment,
               append.keys[low:high], append.headers[low:high], append.payloads[low:high]
          FROM (SELECT * FROM "malote_log".partition_end WHERE id = partitions[i] OFFSET 0) p
        RETURNING next INTO reached;
        IF NOT FOUND THEN
            RAISE SQLSTATE 'ML001' USING MESSAGE = 'a topic of the log was deleted';
        END IF;
        ends := ends || reached;
    END LOOP;
END $$;
CREATE FUNCTION malote_log.clock() RETURNS timestamp with time zone
    LANGUAGE sql PARALLEL SAFE
    AS $$SELECT clock_timestamp()$$;
CREATE FUNCTION malote_log.compact(table_name text, min_bytes bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET lock_timeout TO '50ms'
    SET jit TO 'off'
    AS $_$
DECLARE
    name regclass := '"malote_log".' || quote_ident(table_name);
    current_rows text := CASE table_name
        WHEN 'heartbeat' THEN 'SELECT DISTINCT ON (member) * FROM "malote_log".heartbeat WHERE member IN (SELECT id FROM "malote_log".member)
                                ORDER BY member DESC, serial DESC'
        WHEN 'group_offset' THEN 'SELECT DISTINCT ON (consumer_group, partition) * FROM "malote_log".group_offset
                                   WHERE consumer_group IN (SELECT id FROM "malote_log".consumer_group)
                                   ORDER BY consumer_group DESC, partition DESC, epoch DESC, serial DESC'
        WHEN 'checkpoint' THEN 'SELECT DISTINCT ON (outbox) * FROM "malote_log".checkpoint ORDER BY outbox DESC, session DESC, serial DESC'
    END;
    kept json;
BEGIN
    IF current_rows IS NULL OR pg_relation_size(name) <= min_bytes THEN
        RETURN false;
    END IF;
    EXECUTE format('LOCK TABLE %s', name);
    EXECUTE format('SELECT json_agg(r) FROM (%s) r', current_rows) INTO kept;
    EXECUTE format('TRUNCATE %s', name);
    EXECUTE format('INSERT INTO %1$s SELECT * FROM json_populate_recordset(NULL::%1$s, $1)', name) USING kept;
    RETURN true;
EXCEPTION WHEN lock_not_available THEN
    RETURN false;
END $_$;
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
CREATE FUNCTION malote_log.incarnation() RETURNS text
    LANGUAGE sql STABLE
    AS $$
    SELECT extract(epoch FROM pg_postmaster_start_time())::text || ' ' || pg_relation_filepath('"malote_log".topic_pkey')
$$;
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
CREATE TABLE malote_log.batch (
    partition bigint NOT NULL,
    first bigint NOT NULL,
    next bigint NOT NULL,
    written_at timestamp with time zone NOT NULL,
    bytes integer NOT NULL,
    segment smallint NOT NULL,
    keys bytea[] NOT NULL,
    headers bytea[] NOT NULL,
    payloads bytea[] NOT NULL
)
PARTITION BY LIST (segment);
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
    SET lock_timeout TO '50ms'
    SET jit TO 'off'
    AS $$
DECLARE
    keep interval := (SELECT retention FROM "malote_log".log);
    chosen "malote_log".segment;
    truncated boolean := false;
BEGIN
    IF NOT pg_try_advisory_xact_lock('"malote_log".batch'::regclass::oid::integer, 0) THEN
        RETURN false;
    END IF;
    SELECT * INTO chosen FROM "malote_log".segment WHERE sealed_at IS NOT NULL ORDER BY sealed_at LIMIT 1;
    IF chosen.sealed_at + keep <= "malote_log".clock() AND NOT EXISTS (SELECT FROM "malote_log".blocking_group WHERE segment = chosen.number) THEN
        BEGIN
            EXECUTE format('LOCK TABLE "malote_log".batch_%s', chosen.number);
            -- again: an append may have chosen the segment before it was sealed
            IF NOT EXISTS (SELECT FROM "malote_log".blocking_group WHERE segment = chosen.number) THEN
                UPDATE "malote_log".partition p SET first = e.next
                  FROM "malote_log".segment_end e WHERE e.segment = chosen.number AND e.partition = p.id AND e.next > p.first;
                EXECUTE format('TRUNCATE "malote_log".batch_%s', chosen.number);
                UPDATE "malote_log".segment SET opened_at = NULL, sealed_at = NULL WHERE number = chosen.number;
                truncated := true;
            END IF;
        EXCEPTION WHEN lock_not_available THEN
        END;
    END IF;
    SELECT * INTO chosen FROM "malote_log".segment WHERE opened_at IS NULL ORDER BY number LIMIT 1;
    IF FOUND THEN
        UPDATE "malote_log".segment SET sealed_at = "malote_log".clock() WHERE sealed_at IS NULL AND opened_at + keep / 2 <= "malote_log".clock();
        IF FOUND THEN
            UPDATE "malote_log".segment SET opened_at = "malote_log".clock() WHERE number = chosen.number;
            UPDATE "malote_log".partition p SET sealed = e.next FROM "malote_log".partition_end e WHERE e.id = p.id AND e.next > p.sealed;
        END IF;
    END IF;
    RETURN truncated;
END $$;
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
CREATE TABLE malote_log.assignment (
    consumer_group bigint NOT NULL,
    partition bigint NOT NULL,
    target bigint,
    owner bigint,
    epoch bigint DEFAULT 0 NOT NULL
);
CREATE TABLE malote_log.group_offset (
    consumer_group bigint NOT NULL,
    partition bigint NOT NULL,
    epoch bigint NOT NULL,
    serial bigint NOT NULL,
    next bigint NOT NULL,
    is_tracked boolean NOT NULL
);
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
CREATE TABLE malote_log.batch_0 (
    partition bigint NOT NULL,
    first bigint NOT NULL,
    next bigint NOT NULL,
    written_at timestamp with time zone NOT NULL,
    bytes integer NOT NULL,
    segment smallint NOT NULL,
    keys bytea[] NOT NULL,
    headers bytea[] NOT NULL,
    payloads bytea[] NOT NULL
);
ALTER TABLE ONLY malote_log.batch_0 ALTER COLUMN keys SET COMPRESSION lz4;
ALTER TABLE ONLY malote_log.batch_0 ALTER COLUMN headers SET COMPRESSION lz4;
ALTER TABLE ONLY malote_log.batch_0 ALTER COLUMN payloads SET COMPRESSION lz4;
CREATE TABLE malote_log.batch_1 (
    partition bigint NOT NULL,
    first bigint NOT NULL,
    next bigint NOT NULL,
    written_at timestamp with time zone NOT NULL,
    bytes integer NOT NULL,
    segment smallint NOT NULL,
    keys bytea[] NOT NULL,
    headers bytea[] NOT NULL,
    payloads bytea[] NOT NULL
);
ALTER TABLE ONLY malote_log.batch_1 ALTER COLUMN keys SET COMPRESSION lz4;
ALTER TABLE ONLY malote_log.batch_1 ALTER COLUMN headers SET COMPRESSION lz4;
ALTER TABLE ONLY malote_log.batch_1 ALTER COLUMN payloads SET COMPRESSION lz4;
CREATE TABLE malote_log.batch_2 (
    partition bigint NOT NULL,
    first bigint NOT NULL,
    next bigint NOT NULL,
    written_at timestamp with time zone NOT NULL,
    bytes integer NOT NULL,
    segment smallint NOT NULL,
    keys bytea[] NOT NULL,
    headers bytea[] NOT NULL,
    payloads bytea[] NOT NULL
);
ALTER TABLE ONLY malote_log.batch_2 ALTER COLUMN keys SET COMPRESSION lz4;
ALTER TABLE ONLY malote_log.batch_2 ALTER COLUMN headers SET COMPRESSION lz4;
ALTER TABLE ONLY malote_log.batch_2 ALTER COLUMN payloads SET COMPRESSION lz4;
CREATE TABLE malote_log.batch_3 (
    partition bigint NOT NULL,
    first bigint NOT NULL,
    next bigint NOT NULL,
    written_at timestamp with time zone NOT NULL,
    bytes integer NOT NULL,
    segment smallint NOT NULL,
    keys bytea[] NOT NULL,
    headers bytea[] NOT NULL,
    payloads bytea[] NOT NULL
);
ALTER TABLE ONLY malote_log.batch_3 ALTER COLUMN keys SET COMPRESSION lz4;
ALTER TABLE ONLY malote_log.batch_3 ALTER COLUMN headers SET COMPRESSION lz4;
ALTER TABLE ONLY malote_log.batch_3 ALTER COLUMN payloads SET COMPRESSION lz4;
CREATE TABLE malote_log.consumer_group (
    id bigint NOT NULL,
    name text NOT NULL
);
CREATE TABLE malote_log.log (
    one boolean DEFAULT true NOT NULL,
    retention interval DEFAULT '7 days'::interval NOT NULL,
    is_closed boolean DEFAULT false NOT NULL,
    CONSTRAINT log_one_check CHECK (one),
    CONSTRAINT log_retention_check CHECK ((retention >= '00:00:00'::interval))
);
CREATE TABLE malote_log.partition (
    id bigint NOT NULL,
    topic bigint NOT NULL,
    number integer NOT NULL,
    first bigint DEFAULT 0 NOT NULL,
    sealed bigint DEFAULT 0 NOT NULL
);
CREATE TABLE malote_log.segment (
    number smallint NOT NULL,
    opened_at timestamp with time zone,
    sealed_at timestamp with time zone
);
CREATE VIEW malote_log.segment_end WITH (security_invoker='true') AS
 SELECT s.number AS segment,
    s.sealed_at,
    p.id AS partition,
    b.next
   FROM malote_log.segment s,
    malote_log.partition p,
    LATERAL ( SELECT b_1.next
           FROM malote_log.batch b_1
          WHERE ((b_1.segment = s.number) AND (b_1.partition = p.id))
          ORDER BY b_1.next DESC
         LIMIT 1) b
  WHERE (s.sealed_at IS NOT NULL);
CREATE TABLE malote_log.topic (
    id bigint NOT NULL,
    name text NOT NULL,
    uid uuid DEFAULT gen_random_uuid() NOT NULL
);
CREATE VIEW malote_log.blocking_group WITH (security_invoker='true') AS
 SELECT DISTINCT e.segment,
    g.name,
    t.name AS topic
   FROM ((((malote_log.segment_end e
     JOIN malote_log.assignment_offset a ON (((a.partition = e.partition) AND (COALESCE(a.next, (0)::bigint) < e.next))))
     JOIN malote_log.consumer_group g ON ((g.id = a.consumer_group)))
     JOIN malote_log.partition p ON ((p.id = a.partition)))
     JOIN malote_log.topic t ON ((t.id = p.topic)))
  WHERE ((e.sealed_at + ( SELECT log.retention
           FROM malote_log.log)) <= malote_log.clock());
CREATE TABLE malote_log.checkpoint (
    outbox bigint NOT NULL,
    session bigint NOT NULL,
    serial bigint NOT NULL,
    high bigint,
    gaps bigint[]
);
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
);
ALTER TABLE malote_log.heartbeat ALTER COLUMN serial ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME malote_log.heartbeat_serial_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote_log.member (
    id bigint NOT NULL,
    consumer_group bigint NOT NULL,
    topics bigint[] NOT NULL,
    joined_at timestamp with time zone NOT NULL,
    incarnation text NOT NULL
);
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
          WHERE (b.partition = p.id)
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
ALTER TABLE malote_log.topic ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote_log.topic_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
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
ALTER TABLE ONLY malote_log.batch ATTACH PARTITION malote_log.batch_0 FOR VALUES IN ('0');
ALTER TABLE ONLY malote_log.batch ATTACH PARTITION malote_log.batch_1 FOR VALUES IN ('1');
ALTER TABLE ONLY malote_log.batch ATTACH PARTITION malote_log.batch_2 FOR VALUES IN ('2');
ALTER TABLE ONLY malote_log.batch ATTACH PARTITION malote_log.batch_3 FOR VALUES IN ('3');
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
ALTER TABLE ONLY malote_log.assignment
    ADD CONSTRAINT assignment_pkey PRIMARY KEY (consumer_group, partition);
ALTER TABLE ONLY malote_log.batch_0
    ADD CONSTRAINT batch_0_pkey PRIMARY KEY (partition, next);
ALTER TABLE ONLY malote_log.batch_1
    ADD CONSTRAINT batch_1_pkey PRIMARY KEY (partition, next);
ALTER TABLE ONLY malote_log.batch_2
    ADD CONSTRAINT batch_2_pkey PRIMARY KEY (partition, next);
ALTER TABLE ONLY malote_log.batch_3
    ADD CONSTRAINT batch_3_pkey PRIMARY KEY (partition, next);
ALTER TABLE ONLY malote_log.checkpoint
    ADD CONSTRAINT checkpoint_pkey PRIMARY KEY (outbox, session, serial);
ALTER TABLE ONLY malote_log.consumer_group
    ADD CONSTRAINT consumer_group_name_key UNIQUE (name);
ALTER TABLE ONLY malote_log.consumer_group
    ADD CONSTRAINT consumer_group_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote_log.group_offset
    ADD CONSTRAINT group_offset_pkey PRIMARY KEY (consumer_group, partition, epoch, serial);
ALTER TABLE ONLY malote_log.heartbeat
    ADD CONSTRAINT heartbeat_pkey PRIMARY KEY (member, serial);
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
ALTER TABLE ONLY malote_log.assignment
    ADD CONSTRAINT assignment_consumer_group_fkey FOREIGN KEY (consumer_group) REFERENCES malote_log.consumer_group(id) ON DELETE CASCADE;
ALTER TABLE ONLY malote_log.assignment
    ADD CONSTRAINT assignment_partition_fkey FOREIGN KEY (partition) REFERENCES malote_log.partition(id) ON DELETE CASCADE;
ALTER TABLE ONLY malote_log.member
    ADD CONSTRAINT member_consumer_group_fkey FOREIGN KEY (consumer_group) REFERENCES malote_log.consumer_group(id) ON DELETE CASCADE;
ALTER TABLE ONLY malote_log.partition
    ADD CONSTRAINT partition_topic_fkey FOREIGN KEY (topic) REFERENCES malote_log.topic(id) ON DELETE CASCADE;
