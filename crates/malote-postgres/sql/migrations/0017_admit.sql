-- The functions with which an application handles a sidecar's request in its own transaction.
--
--   admit   writes the inbox row, and leaves the admission in the setting malote_admission.current, for publish and reply
--   reply   publishes the reply to a command, and stores it for the command's repeats
--
-- The inbox row is the lock on an event. The sidecar writes or updates it before it parks an event, gives it up or goes on to the next,
-- so a late transaction either commits before that, or is not admitted.

-- The request whose transaction has written the row; NULL for other writers.
ALTER TABLE malote.inbox ADD COLUMN request bigint;

-- One row, which the first sidecar writes. It signs tokens, so that only a sidecar can have an event admitted.
CREATE TABLE malote.token_key (
    one    boolean PRIMARY KEY DEFAULT true CHECK (one),
    secret bytea   NOT NULL
);
SELECT malote.grant_like('malote.token_key', 'malote.dead');
-- it is not for roles that only read
DO $$
DECLARE
    reader oid;
BEGIN
    FOR reader IN
        SELECT a.grantee FROM pg_class c, aclexplode(c.relacl) a WHERE c.oid = 'malote.token_key'::regclass
         GROUP BY a.grantee HAVING NOT bool_or(a.privilege_type = 'INSERT')
    LOOP
        EXECUTE format('REVOKE ALL ON malote.token_key FROM %s', CASE reader WHEN 0 THEN 'PUBLIC' ELSE reader::regrole::text END);
    END LOOP;
END $$;

-- With autocommit, an event would count as handled before the application's work has begun. A statement that also does the work
-- needs no BEGIN, so this refuses only a single SELECT that calls no other function.
CREATE FUNCTION malote.refuse_autocommit(statement text) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
    query constant text := regexp_replace(statement, '--[^\n]*|/\*([^*]|\*+[^*/])*\*+/', ' ', 'g');
BEGIN
    IF query ~* '^\s*select\M[^;]*\madmit"?\s*\([^;]*[\s;]*$' AND query !~* '\m(?!(admit|cast|from|select)\M)\w+"?\s*\(' THEN
        RAISE no_active_sql_transaction USING MESSAGE = 'admit() was called outside a transaction',
            HINT = 'Call it after BEGIN, in the transaction that handles the event.';
    END IF;
END
$$;

-- In the extended query protocol, only the commit shows autocommit: an implicit one has no current query, whereas COMMIT is one.
CREATE FUNCTION malote.require_transaction() RETURNS trigger
LANGUAGE plpgsql AS $$
BEGIN
    IF current_query() IS NULL THEN
        PERFORM malote.refuse_autocommit(current_setting('malote_admission.statement'));
    END IF;
    RETURN NULL;
END
$$;
CREATE CONSTRAINT TRIGGER require_transaction AFTER INSERT OR UPDATE ON malote.inbox DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW WHEN (current_setting('malote_admission.statement', true) <> '') EXECUTE FUNCTION malote.require_transaction();

-- Returns false. An application that ignores this result must not repeat the effect.
CREATE FUNCTION malote.refuse_request() RETURNS boolean
LANGUAGE sql VOLATILE AS $$ SELECT set_config('transaction_read_only', 'on', true) IS NULL $$;

-- Keeps the order between an admitted event and redrives in its lane, which the caller has locked.
CREATE FUNCTION malote.enter_lane(admission jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF (admission ->> 'id')::uuid <> (
        SELECT p.event_id FROM malote.parked p
         WHERE p.consumer = admission ->> 'consumer' AND p.topic = admission ->> 'topic' AND p.key = admission ->> 'lane'
         ORDER BY p.n LIMIT 1)
    THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'admit(): an earlier event with this key has just been redriven',
            HINT = 'Roll back. The sidecar retries this event after that one.';
    END IF;
    -- as in record_overtaking.sql; a retry is counted when the sidecar settles it
    UPDATE malote.lane l SET passed = l.passed + 1
     WHERE l.consumer = admission ->> 'consumer' AND l.topic = admission ->> 'topic' AND l.key = admission ->> 'lane'
       AND l.dead > 0 AND admission ? 'own_id';
END
$$;

-- A token is SIGNATURE.BASE64, and src/tokens.rs has its fields.
CREATE FUNCTION malote.admit(token text) RETURNS boolean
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
    RETURN set_config('malote_admission.current', fields, true) IS NOT NULL;
END
$$;

CREATE FUNCTION malote.reply_bytes(type text, payload bytea, key text, topic text) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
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
    reply_id := malote.publish_bytes(type, payload, reply_key, topic, (admission -> 'address')::json);
    UPDATE malote.operation o
       SET type = $1, topic = coalesce($4, $1), key = reply_key, content_type = 'application/json', payload = $2
     WHERE o.consumer = admission ->> 'consumer' AND o.id = admission ->> 'operation';
    PERFORM set_config('malote_admission.current', (admission || '{"has_reply": true}')::text, true);
    RETURN reply_id;
END
$$;

-- As for publish, an untyped argument resolves to text, and only a text key has a default.
DO $do$
DECLARE
    o record;
BEGIN
    FOR o IN SELECT * FROM unnest('{text,json,jsonb,bytea}'::text[]) AS payload, unnest('{text,uuid,numeric}'::text[]) AS key LOOP
        EXECUTE format(
            $f$CREATE FUNCTION malote.reply(type text, payload %s, key %s %s, topic text DEFAULT NULL)
               RETURNS uuid LANGUAGE sql VOLATILE AS 'SELECT malote.reply_bytes($1, %s, $3::text, $4)'$f$,
            o.payload, o.key, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END,
            CASE o.payload WHEN 'bytea' THEN '$2' ELSE $f$convert_to($2::text, ''UTF8'')$f$ END);
        EXECUTE format('GRANT EXECUTE ON FUNCTION malote.reply(text, %s, %s, text) TO PUBLIC', o.payload, o.key);
    END LOOP;
END
$do$;

-- Without its reply, a command would have taken effect while its saga takes it for lost.
CREATE FUNCTION malote.require_reply() RETURNS trigger
LANGUAGE plpgsql AS $$
BEGIN
    IF EXISTS (SELECT FROM malote.operation o WHERE o.consumer = NEW.consumer AND o.id = NEW.id AND o.topic = '') THEN
        RAISE integrity_constraint_violation USING MESSAGE = 'a command was admitted, but reply() was not called before COMMIT';
    END IF;
    RETURN NULL;
END
$$;
CREATE CONSTRAINT TRIGGER require_reply AFTER INSERT ON malote.operation DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW WHEN (NEW.topic = '') EXECUTE FUNCTION malote.require_reply();

-- For databases whose default privileges revoke EXECUTE. A caller still needs its privileges on the tables.
-- Whoever attaches a partition of the inbox needs the trigger's function.
GRANT EXECUTE ON FUNCTION malote.admit, malote.enter_lane, malote.reply_bytes, malote.refuse_autocommit, malote.refuse_request,
    malote.require_transaction TO PUBLIC;
