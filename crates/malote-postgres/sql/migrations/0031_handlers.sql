-- The commit guard, and cancel(). See docs/decisions/0069-the-guarantees-are-sql-functions.md.
--
-- While the setting malote_admission.awaits names a function, the transaction cannot commit. That function clears it.

-- SET CONSTRAINTS ALL IMMEDIATE fires this trigger too, and must neither fail nor remove the guard. So the trigger defers itself
-- and updates its row. Only a commit then fires it for that row again within the same statement.
CREATE OR REPLACE FUNCTION malote.require_transaction() RETURNS trigger
LANGUAGE plpgsql AS $$
DECLARE
    awaited constant text := current_setting('malote_admission.awaits', true);
    this_statement text;
    this_row text;
    requeued text;
BEGIN
    IF (awaited <> '') IS NOT TRUE THEN
        -- see migration 17
        IF current_query() IS NULL THEN
            PERFORM malote.refuse_autocommit(current_setting('malote_admission.statement', true));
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
        SET CONSTRAINTS malote.require_transaction DEFERRED;
        IF awaited = 'finish_request' THEN
            UPDATE malote.idempotency r SET lease_until = r.lease_until WHERE r.request = NEW.request;
        ELSE
            UPDATE malote.inbox i SET request = i.request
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

CREATE OR REPLACE FUNCTION malote.require_reply() RETURNS trigger
LANGUAGE plpgsql AS $$
BEGIN
    -- finish_handler checks the reply, and the transaction cannot commit without it
    IF current_setting('malote_admission.awaits', true) = 'finish_handler' THEN
        RETURN NULL;
    END IF;
    IF EXISTS (SELECT FROM malote.operation o WHERE o.consumer = NEW.consumer AND o.id = NEW.id AND o.topic = '') THEN
        RAISE integrity_constraint_violation USING MESSAGE = 'a command was admitted, but reply() was not called before COMMIT';
    END IF;
    RETURN NULL;
END
$$;

-- Call it before writing the row that fires the trigger: constraints may be immediate already.
CREATE FUNCTION malote.guard_commit(awaited text) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF concat(current_setting('malote_admission.awaits', true), current_setting('malote_admission.current', true)) <> '' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'this transaction has an unfinished handler or request',
            HINT = 'Finish it or roll back first. A connection must not return to its pool with an open transaction.';
    END IF;
    RETURN set_config('malote_admission.awaits', awaited, true);
END
$$;

-- Returns true.
CREATE FUNCTION malote.clear_admission() RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT concat(set_config('malote_admission.awaits', '', true), set_config('malote_admission.requeued', '', true),
                  set_config('malote_admission.current', '', true), set_config('malote_admission.statement', '', true)) = ''
$$;

CREATE FUNCTION malote.begin_handler(token text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    ignored text;
BEGIN
    ignored := malote.guard_commit('finish_handler');
    IF malote.admit(token) THEN
        RETURN true;
    END IF;
    ignored := malote.clear_admission();
    RETURN false;
END
$$;

CREATE FUNCTION malote.finish_handler() RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '')::jsonb;
BEGIN
    IF admission IS NULL OR current_setting('malote_admission.awaits', true) IS DISTINCT FROM 'finish_handler' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'finish_handler(): no handler is running in this transaction',
            HINT = 'A handler must not commit or roll back. Stop if begin_handler() or begin_batch() returns false.';
    ELSIF admission ? 'address' AND NOT admission ? 'has_reply' THEN
        RAISE integrity_constraint_violation USING MESSAGE = 'finish_handler(): a command was admitted, but reply() was not called';
    END IF;
    RETURN malote.clear_admission();
END
$$;

-- As cancel_scheduled.sql.
CREATE FUNCTION malote.cancel(id uuid) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM malote.scheduled s WHERE s.id = $1;
    RETURN FOUND;
END
$$;

-- They run with the caller's privileges.
DO $$
DECLARE
    name text;
BEGIN
    FOREACH name IN ARRAY '{guard_commit, clear_admission, begin_handler, finish_handler, cancel}'::text[] LOOP
        EXECUTE format('ALTER FUNCTION malote.%1$I OWNER TO %2$s; GRANT EXECUTE ON FUNCTION malote.%1$I TO PUBLIC',
            name, (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.inbox'::regclass));
    END LOOP;
END $$;
