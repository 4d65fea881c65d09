-- The migration of release 0.5.0. scripts/migration rewrites the generated blocks.

-- BEGIN GENERATED existing
-- Notes the objects that exist before a migration, so that privileges.sql changes only new ones: an operator may have changed the
-- owners and privileges of the others.
SELECT set_config('malote_migration.relations', ARRAY(SELECT oid FROM pg_class WHERE relnamespace = n.oid)::text, true),
       set_config('malote_migration.routines', ARRAY(SELECT oid FROM pg_proc WHERE pronamespace = n.oid)::text, true)
  FROM pg_namespace n WHERE n.oid = to_regnamespace(rtrim('malote.', '.'));
-- END GENERATED

-- Changes to tables and indexes, and dropped functions.

-- Origins of sagas and operations.
ALTER TABLE malote.saga ADD COLUMN origin text;
ALTER TABLE malote.operation ADD COLUMN fingerprint text;
ALTER TABLE malote.saga_definition ADD COLUMN stored_at timestamptz;
ALTER TABLE malote.saga_definition ALTER stored_at SET DEFAULT malote.clock();
CREATE TABLE malote.saga_lost (
    saga   uuid        PRIMARY KEY,
    origin text        NOT NULL,
    -- the hash of its cause, as in the origin
    cause  text,
    -- its operations that have replies and its timers that have fired, as JSON
    inputs text,
    at     timestamptz NOT NULL
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX saga_lost_cause ON malote.saga_lost (cause);

-- The differences that reconciliation has found, without their keys and values.
CREATE TABLE malote.difference (
    rule        text NOT NULL,
    -- a hash of the key, followed by one of its rows
    fingerprint uuid NOT NULL,
    accepted_at timestamptz,
    PRIMARY KEY (rule, fingerprint)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Releases and their handlers.
ALTER TABLE malote.release
    ADD COLUMN commands text[], ADD COLUMN resumed_at timestamptz, ADD COLUMN returned_at timestamptz,
    ADD COLUMN given_up jsonb, ADD COLUMN given_up_at timestamptz, ADD COLUMN skip_ends jsonb;

-- Keys in flight.
CREATE VIEW malote.pending_operation WITH (security_barrier) AS
SELECT route ->> 'key' AS key, route #>> '{address,malotesagaid}' AS saga, at - interval '8760000 hours' AS since
  FROM malote.operation
 WHERE at > (SELECT malote.clock() + interval '4380000 hours') AND has_table_privilege('malote.parked', 'SELECT');

-- Proofs of starts, signals and cancellations.
ALTER TABLE malote.saga_cancellation ADD COLUMN origin text, ADD COLUMN unproven_at timestamptz;
ALTER TABLE malote.store_identity ADD COLUMN saga_key bytea NOT NULL DEFAULT uuid_send(gen_random_uuid()) || uuid_send(gen_random_uuid());

-- Failure details.
ALTER TABLE malote.parked ADD failure_detail bytea;
ALTER TABLE malote.dead ADD failure_detail bytea;
CREATE INDEX parked_failure_detail ON malote.parked (left(what, 36)) WHERE failure_detail IS NOT NULL;
CREATE INDEX dead_failure_detail ON malote.dead (left(what, 36)) WHERE failure_detail IS NOT NULL;

-- Idempotent requests.
ALTER TABLE malote.idempotency ADD service text, ADD form_fingerprint bytea;

-- Identities.
ALTER TABLE malote.registration ADD held_by text, ADD is_copy boolean;

-- BEGIN GENERATED functions
-- A function may call one that is created after it.
SET LOCAL check_function_bodies = off;

-- From current/store/internal/admission.sql.
-- Parts of admit() and begin_batch().

-- With autocommit, an event would count as handled before the application's work has begun. A statement that also does the work
-- needs no BEGIN, so this refuses only a single SELECT that calls no other function.
CREATE OR REPLACE FUNCTION malote.refuse_autocommit(statement text) RETURNS void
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

-- Returns false. An application that ignores this result must not repeat the effect.
CREATE OR REPLACE FUNCTION malote.refuse_request() RETURNS boolean
LANGUAGE sql VOLATILE AS $$ SELECT set_config('transaction_read_only', 'on', true) IS NULL $$;

-- Keeps the order between an admitted event and redrives in its lane, which the caller has locked.
CREATE OR REPLACE FUNCTION malote.enter_lane(admission jsonb) RETURNS void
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

-- Sets a timeout for the rest of the transaction, unless the application has set a shorter one.
CREATE OR REPLACE FUNCTION malote.limit_timeout(setting text, milliseconds text) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN CASE WHEN current_setting(setting)::interval NOT BETWEEN interval '1 millisecond' AND milliseconds::bigint * interval '1 millisecond'
                THEN set_config(setting, milliseconds, true) END;
END
$$;

-- Does not check the signature.
CREATE OR REPLACE FUNCTION malote.token_fields(token text) RETURNS text
LANGUAGE sql STABLE AS $$ SELECT convert_from(decode(split_part(token, '.', 2), 'base64'), 'UTF8') $$;

-- Keeps the fields of a batch's tokens for publish_for, and returns the batch's own admission.
CREATE OR REPLACE FUNCTION malote.store_batch(fields text[]) RETURNS text
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    PERFORM set_config('malote_admission.batch_' || n % 16, string_agg(line, E'\n' ORDER BY n), true)
       FROM unnest(fields) WITH ORDINALITY AS t (line, n) GROUP BY n % 16;
    RETURN set_config('malote_admission.current', json_build_object('batch', cardinality(fields))::text, true);
END
$$;

-- From current/store/internal/admit_batch.sql.
-- admit_events.sql as a function, whose plans are kept although its call shares a message with BEGIN. For malote's own use.
-- Returns the new rows, and a row of NULLs if the consumer has any lane. That query has its own snapshot, so it sees the lanes
-- of a transaction for which the INSERT has waited. Days count from 1970, because the text of a date depends on DateStyle.
CREATE OR REPLACE FUNCTION malote.admit_batch(text, uuid[], int4[], text[], OUT event_id uuid, OUT day int4)
RETURNS SETOF record LANGUAGE plpgsql
SET lock_timeout = '500ms' SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET enable_bitmapscan = off
SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    -- one time for all rows, because each later one may rewrite an entry of the BRIN index
    RETURN QUERY INSERT INTO malote.inbox (consumer, event_id, day, source, at)
                 SELECT $1, unnest($2), date 'epoch' + unnest($3), unnest($4), (SELECT malote.clock())
                 ON CONFLICT (consumer, event_id, day) DO NOTHING RETURNING event_id, day - date 'epoch';
    RETURN QUERY SELECT NULL::uuid, NULL::int4 FROM malote.lane WHERE consumer = $1 LIMIT 1;
END $$;

-- From current/store/internal/can_hand_over.sql.
-- Whether the relay may take the rows that the calling statement inserts from their writer's memory: its anchor holds, and the
-- outbox stores rows as they are given. See docs/decisions/0068-commits-hand-their-rows-to-the-relay.md.
--
-- A function, because the transaction may have set a role that can only insert: a statement that names the table would fail.
CREATE OR REPLACE FUNCTION malote.can_hand_over(server timestamptz, anchor_seq bigint, anchor_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET plan_cache_mode = force_generic_plan SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF server = pg_postmaster_start_time()
       AND has_table_privilege('malote.outbox'::regclass, 'SELECT')
       AND has_sequence_privilege('malote.outbox_seq_seq'::regclass, 'SELECT')
    THEN
        PERFORM FROM pg_catalog.pg_class
          WHERE oid = 'malote.outbox'::regclass AND NOT (relhastriggers OR relhasrules OR relrowsecurity)
            AND (anchor_seq = 0 OR EXISTS (SELECT FROM malote.outbox WHERE seq = anchor_seq AND coalesce(id = anchor_id, true)));
        RETURN FOUND;
    END IF;
    RETURN false;
END
$$;

-- From current/store/internal/clear_uncalled.sql.
-- See its trigger in triggers.sql.
CREATE OR REPLACE FUNCTION malote.clear_uncalled() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.uncalled := false;
    RETURN NEW;
END $$;

-- From current/store/internal/commit_guard.sql.
-- While the setting malote_admission.awaits names a function, the transaction cannot commit. That function clears it. See
-- docs/decisions/0069-the-guarantees-are-sql-functions.md.

-- Call it before writing the row that fires the trigger: constraints may be immediate already.
CREATE OR REPLACE FUNCTION malote.guard_commit(awaited text) RETURNS text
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
CREATE OR REPLACE FUNCTION malote.clear_admission() RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT concat(set_config('malote_admission.awaits', '', true), set_config('malote_admission.requeued', '', true),
                  set_config('malote_admission.current', '', true), set_config('malote_admission.statement', '', true)) = ''
$$;

-- In the extended query protocol, only the commit shows autocommit: an implicit one has no current query, whereas COMMIT is
-- one.
--
-- SET CONSTRAINTS ALL IMMEDIATE fires this trigger too, and must neither fail nor remove the guard. So the trigger defers
-- itself and updates its row. Only a commit then fires it for that row again within the same statement.
CREATE OR REPLACE FUNCTION malote.require_transaction() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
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

-- From current/store/internal/declarations.sql.
-- The topic to publish on: the given one, else the declared one, else the type.
-- SECURITY DEFINER, so that a writer needs no privileges beyond the outbox.
CREATE OR REPLACE FUNCTION malote.declared_topic(type text, topic text) RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    d record;
    latest record;
    declared jsonb := '[]';
    is_ambiguous boolean := false;
    is_strict boolean;
BEGIN
    FOR d IN SELECT service, strict_mode, started_at, emits -> type AS topics FROM malote.declaration LOOP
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
            ELSIF NOT EXISTS (SELECT FROM malote.setting WHERE name = 'topic-defaults-to-type') THEN
                RETURN latest.topics ->> 0;
            END IF;
        ELSIF declared ? type THEN
            RETURN type;
        END IF;
    END IF;

    -- The caller may be any service of this database, so all must be strict, and all must declare what they emit.
    IF is_strict IS NOT true OR type IS NULL THEN
        RETURN coalesce(topic, type);
    ELSIF EXISTS (SELECT FROM malote.declaration GROUP BY service HAVING bool_and(emits = '{}')) THEN
        RETURN coalesce(topic, type);
    ELSIF NOT malote.is_strict_mode(NULL) THEN
        RETURN coalesce(topic, type);
    ELSIF (topic IS NOT NULL OR declared = '[]')
          AND EXISTS (SELECT FROM malote.setting WHERE name = 'declaration-pending' AND value > extract(epoch FROM malote.clock())) THEN
        -- the declaration is read from the running application, which may publish before it listens
        RAISE WARNING 'event type "%" is not declared on topic "%" yet', type, coalesce(topic, type);
        RETURN coalesce(topic, type);
    ELSIF declared = '[]' THEN
        RAISE invalid_parameter_value USING MESSAGE = format('event type "%s" is not declared', type),
            HINT = format('Correct the type, or add it to the service''s "emits". Declared types: %s.',
                (SELECT string_agg(DISTINCT t, ', ' ORDER BY t) FROM malote.declaration, jsonb_object_keys(emits) t));
    END IF;
    RAISE invalid_parameter_value USING
        MESSAGE = CASE WHEN topic IS NULL THEN format('event type "%s" is declared on several topics', type)
                       ELSE format('event type "%s" is not declared on topic "%s"', type, topic) END,
        HINT = format('Pass a declared topic: %s.',
            (SELECT string_agg(DISTINCT t, ', ' ORDER BY t) FROM jsonb_array_elements_text(declared) t));
END
$$;

-- Whether all services that emit this type are strict; or all services, if none declares it. A consumer without a
-- declaration runs an earlier release, which is not strict.
CREATE OR REPLACE FUNCTION malote.is_strict_mode(type text) RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT coalesce(bool_and(strict_mode) FILTER (WHERE emits ? type), bool_and(strict_mode) AND NOT EXISTS (
               SELECT FROM malote.release WHERE seen_at > malote.clock() - interval '7 days'
                                            AND consumer NOT IN (SELECT service FROM malote.declaration)), false)
      FROM malote.declaration
$$;

-- {"TYPE": "TOPIC", ...}, or NULL if the service declares no replies to the command. The latest declaration's topic wins.
-- SECURITY DEFINER, so that the application's role needs no further grant.
CREATE OR REPLACE FUNCTION malote.declared_replies(service text, command text) RETURNS jsonb
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT jsonb_object_agg(reply ->> 'type', reply ->> 'topic' ORDER BY d.started_at)
      FROM malote.declaration d, json_array_elements(d.content -> 'topology' -> 'routes') AS route,
           json_array_elements(route -> 'emits') AS reply
     WHERE d.service = $1 AND route -> 'consumes' ->> 'type' = $2
$$;

-- From current/store/internal/erase_failure_detail.sql.
-- See its trigger in triggers.sql.
CREATE OR REPLACE FUNCTION malote.erase_failure_detail() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.failure_detail := NULL;
    RETURN NEW;
END $$;

-- From current/store/internal/event_ids.sql.
-- Records a given id, and returns the event's id: the given one if it is a UUID that `keeps_uuid` allows and no other
-- recorded event has, and otherwise the hash. It waits for a transaction that has recorded the same id.
-- The id is NULL if the event needs a generated one.
CREATE OR REPLACE FUNCTION malote.claim_id(
    given text, source text, topic text, type text, key text, payload bytea, due_at timestamptz, keeps_uuid boolean, is_header boolean,
    destination text, OUT id uuid, OUT is_repeat boolean
) LANGUAGE plpgsql VOLATILE AS $$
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
        INSERT INTO malote.publisher_given_id (hash, event_id, checksum, expires_at, resolved)
        VALUES (own_hash, id, own_checksum, greatest(now(), due_at) + interval '30 days', own_resolved) ON CONFLICT DO NOTHING;
        is_repeat := NOT FOUND;
        IF NOT is_repeat THEN
            RETURN;
        END IF;
        SELECT g.event_id, g.checksum, g.header_may_repeat INTO first FROM malote.publisher_given_id g
         WHERE g.hash = own_hash OR g.resolved = own_resolved;
        CONTINUE WHEN NOT FOUND;
        id := first.event_id;
        IF first.checksum = own_checksum THEN
            RETURN;
        ELSIF is_header AND first.header_may_repeat AND NOT malote.is_strict_mode(type) THEN
            RAISE WARNING 'header "id" was already published with other content; this call publishes a new event'
                USING DETAIL = format('The first event, of type "%s", is %s.', type, id),
                      HINT = 'Pass the argument "id" to publish once, or rename the header.';
            id := NULL;
            is_repeat := false;
        ELSIF substr(first.checksum, 1, 4) <> substr(key_hash, 1, 4) THEN
            PERFORM malote.report_mistake(type, 'the id was already published with another key; this call publishes nothing', fix);
        ELSE
            -- no error in strict mode either: a provider may count its attempts in the payload
            RAISE WARNING 'the id was already published with another payload or due_at; this call publishes nothing'
                USING DETAIL = format('The first event, of type "%s", is %s.', type, id), HINT = fix;
        END IF;
        RETURN;
    END LOOP;
    RAISE unique_violation USING MESSAGE = format('event id %s was given to another event', id);
END
$$;

-- As in malote_core's derived_id.rs, the id follows from the cause, the subject (topic, type and key), and the number of
-- events with that subject so far.
--
-- One setting lists the subjects of the first 250 events. Further ones are counted in 256 settings, so that each stays short. Those
-- last as long as the session, and PostgreSQL 15 scans all settings after each function with a SET clause.
-- Both counts are added, because a transaction may have begun with the function of migration 16.
CREATE OR REPLACE FUNCTION malote.derived_id(admission jsonb, subject text) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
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

-- From current/store/internal/flows.sql.
-- The rules of must_lead_to, for events that are published or admitted in SQL.

-- SECURITY DEFINER, so that a writer needs no privileges beyond the outbox. It acts only on the row that the calling
-- transaction has just inserted.
--
-- A rule is a row of `setting` named flow:["SERVICE","FIRST TYPE",["END TYPE",…]], and its value is the time limit in
-- microseconds.
CREATE OR REPLACE FUNCTION malote.track_flows(event_type text) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    rule record;
    event record;
    last_seq bigint;
BEGIN
    -- most types have no rule; a backslash may be an escape in the type
    PERFORM FROM malote.setting WHERE strpos(name, event_type) > 0 OR name LIKE E'%\\\\%';
    IF NOT FOUND THEN
        RETURN;
    END IF;
    FOR rule IN
        SELECT r ->> 0 AS consumer, r ->> 1 AS begins, r -> 2 ? event_type AS ends, within
          -- OFFSET keeps the planner from repeating the cast for each use
          FROM (SELECT substr(name, 6)::jsonb, value FROM malote.setting WHERE left(name, 5) = 'flow:' ORDER BY name OFFSET 0) AS s (r, within)
         WHERE r ->> 1 = event_type OR r -> 2 ? event_type
    LOOP
        last_seq := currval('malote.outbox_seq_seq');
        SELECT o.id, coalesce(o.key, o.id::text) AS key INTO event
          FROM malote.outbox o WHERE o.seq = last_seq AND o.tx = pg_current_xact_id() AND o.type = event_type;
        EXIT WHEN NOT FOUND;
        -- the store shortens such keys with a hash that PostgreSQL lacks
        IF octet_length(event.key) > 1024 THEN
            RAISE WARNING 'must_lead_to does not track event %: its key is longer than 1024 bytes', event.id;
            EXIT;
        END IF;
        -- it would run as the owner, whoever has created it
        LOCK TABLE malote.flow IN ROW EXCLUSIVE MODE;
        IF EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'malote.flow'::regclass AND NOT tgisinternal) THEN
            RAISE object_not_in_prerequisite_state USING MESSAGE = 'the table malote.flow has a trigger; drop it';
        END IF;
        IF rule.ends THEN
            WITH ended AS (
                DELETE FROM malote.flow f
                 WHERE f.ended_at IS NULL AND f.key = event.key AND f.consumer = rule.consumer AND f.type = rule.begins
                RETURNING f.*
            )
            INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at, ended_at)
            SELECT consumer, type, key, event_id, begun_at, due_at, malote.clock() FROM ended WHERE due_at <= malote.clock();
        END IF;
        IF rule.begins = event_type THEN
            INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at)
            SELECT rule.consumer, rule.begins, event.key, event.id, at, at + rule.within * interval '1 microsecond'
              FROM malote.clock() AS at;
        END IF;
    END LOOP;
END
$$;

-- False if track_flows has nothing to do for this type.
CREATE OR REPLACE FUNCTION malote.may_have_flows(event_type text) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM malote.setting WHERE left(name, 5) = 'flow:' AND (strpos(name, event_type) > 0 OR name LIKE E'%\\\\%');
    RETURN FOUND;
END
$$;

-- As end_flows.sql, for the flows that a token names, in the application's transaction. If the sidecar ended them afterwards, a
-- crash would leave them open, and it would also end a flow that the handler has just begun.
--
-- SECURITY DEFINER, so that the application's role needs no further grant. An application's connection would keep a generic
-- plan from when the table was empty (decision 40).
CREATE OR REPLACE FUNCTION malote.end_flows(token text) RETURNS void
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

-- From current/store/internal/grant_like.sql.
-- For privileges.sql: gives a new table the privileges of an existing one, so that restricted roles keep working.
CREATE OR REPLACE FUNCTION malote.grant_like(new regclass, existing regclass) RETURNS void LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp AS $$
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

-- From current/store/internal/notifications.sql.
-- An idle relay asks the writers of the outbox's next 32 positions to notify it. The request runs out by itself, so a relay
-- that is busy, frozen or gone causes no further notifications.
--
-- Both functions are SECURITY DEFINER, so that writers and relays need no privileges on the sequences.

-- A writer takes its position and then reads the request; this does the reverse. So every writer above `after` sees it.
CREATE OR REPLACE FUNCTION malote.request_notifications(OUT after bigint, OUT until bigint)
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    SELECT setval('malote.notify_until', last_value - (NOT is_called)::int + 32) INTO until FROM malote.outbox_seq_seq;
    SELECT last_value - (NOT is_called)::int INTO after FROM malote.outbox_seq_seq;
END
$$;

-- Does nothing where NOTIFY could make the caller's transaction fail:
--
--   * a transaction that has notified cannot be prepared;
--   * notifying transactions commit one at a time, and a short lock_timeout could expire in that wait;
--   * a listener that does not read lets the server's queue fill up.
CREATE OR REPLACE FUNCTION malote.notify_relay() RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- the function behind pg_sequences; a SELECT from the sequence would take a predicate lock
    IF coalesce(pg_sequence_last_value('malote.notify_until'), 0) - currval('malote.outbox_seq_seq') NOT BETWEEN 0 AND 31 THEN
        RETURN;
    END IF;
    IF current_setting('max_prepared_transactions') = '0'
       -- malote's shared transactions have this mark, and run again after a timeout
       AND (current_setting('lock_timeout')::interval NOT BETWEEN '1 ms' AND '999 ms' OR current_setting('transaction_deferrable')::bool)
       AND pg_notification_queue_usage() < 0.25
    THEN
        -- the channel has the schema's name without quotes, and is truncated as by LISTEN
        PERFORM pg_notify(replace('malote.outbox', '"', '')::name::text, '');
    END IF;
END
$$;

-- From current/store/internal/publish_event.sql.
-- The path of publish() and reply(). Error messages never quote the payload.
--
-- PL/pgSQL initializes an expression when a transaction first reaches it, and a query at every execution. That costs more than
-- evaluating them, so the usual call must reach few, and small ones. Results are assigned to `ignored`, because PERFORM would
-- start the executor.

-- Validates an event, adds its ID and the attributes of the admission, and appends or schedules it. The errors mirror
-- Envelope::check in malote-core.
CREATE OR REPLACE FUNCTION malote.publish_event(type text, payload bytea, key text, topic text, headers json, due_at timestamptz, id_argument text)
RETURNS uuid LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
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
    IF malote.is_blank(type) IS NOT FALSE THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the event type is NULL or blank';
    ELSIF admission ? 'batch' THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'publish() cannot tell which event of the batch is the cause',
            HINT = 'Use publish_for().';
    END IF;
    destination := malote.declared_topic(type, topic);
    IF destination ~ '[^a-zA-Z0-9._-]' OR octet_length(destination) > 249 OR destination = ANY ('{"",.,..}') THEN
        RAISE invalid_parameter_value USING MESSAGE = format('invalid topic name "%s"', destination),
            HINT = 'Use 1 to 249 of the characters a-z A-Z 0-9 . _ - The topic defaults to the event type.';
    END IF;
    IF payload IS NULL THEN
        RAISE not_null_violation USING MESSAGE = 'the payload is NULL', HINT = 'Pass ''{}'' for an event without data.';
    END IF;
    IF key IS NOT NULL AND malote.identifier_fault(key) IS NOT NULL THEN
        -- the admitted event's key is its producer's mistake
        IF key IS DISTINCT FROM coalesce(admission ->> 'key', admission ->> 'lane') THEN
            PERFORM malote.report_mistake(type, 'the key ' || malote.identifier_fault(key),
                'Pass it as a plain string, or NULL for an unordered event.');
        END IF;
        key := CASE WHEN NOT malote.is_blank(key) THEN key END;
    END IF;
    IF due_at IS NOT NULL THEN
        IF NOT isfinite(due_at) THEN
            RAISE invalid_parameter_value USING MESSAGE = 'due_at is infinite';
        ELSIF due_at > '20000-01-01Z' OR due_at BETWEEN '1970-01-10Z' AND '1970-03-01Z' THEN
            PERFORM malote.report_mistake(type, format('due_at is in the year %s', extract(year FROM due_at)),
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
        ignored := malote.check_payload(type, payload, 'application/json') IS NULL;
    ELSE
        IF json_typeof(headers) IS DISTINCT FROM 'object' THEN
            IF json_typeof(headers) <> 'null' THEN
                RAISE invalid_parameter_value USING MESSAGE = format('the headers are a JSON %s, not an object', json_typeof(headers)),
                    HINT = 'If they are a string, they may have been encoded twice.';
            END IF;
            headers := '{}';
        END IF;
        IF id_argument IS NOT NULL THEN
            headers := malote.add_id_header(headers, id_argument);
        END IF;
        IF admission IS NOT NULL THEN
            headers := malote.inherit_headers(headers, admission);
        END IF;
        attributes := malote.read_headers(type, key, headers, inherited);
        is_correlated := attributes.is_correlated;
        size := 512 + attributes.size + octet_length(payload) + 2 * coalesce(octet_length(convert_to(key, 'UTF8')), 36)
                + octet_length(convert_to(type || coalesce(attributes.source, current_database()::text), 'UTF8'));
        IF attributes.given_id IS NOT NULL THEN
            headers := malote.prepend_header(headers, 'malotegivenid', attributes.given_id);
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
        ignored := malote.check_payload(type, payload, coalesce(attributes.content_type, 'application/json')) IS NULL;

        -- no id follows from the declared topic, which may change between two calls
        IF attributes.given_id IS NOT NULL THEN
            claim := malote.claim_id(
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
        id := coalesce(id, malote.derived_id(admission, json_build_array(coalesce(topic, type), type, key)::text));
    END IF;
    IF is_correlated IS NOT TRUE THEN
        headers := malote.prepend_header(headers, 'correlationid', coalesce(correlation_id, id::text));
    END IF;
    IF due_at IS NULL THEN
        RETURN malote.append_event(id, type, coalesce(topic, nullif(destination, type)), key, headers, payload);
    END IF;
    INSERT INTO malote.scheduled (id, due_at, type, topic, key, headers, payload)
    VALUES (id, due_at, type, destination, coalesce(key, id::text), headers, payload);
    RETURN id;
END
$$;

-- The checks mirror Envelope::check and the reading of the headers in malote-core.
CREATE OR REPLACE FUNCTION malote.publish_bytes(type text, payload bytea, key text, topic text, headers json, due_at timestamptz DEFAULT NULL)
RETURNS uuid LANGUAGE plpgsql VOLATILE AS 'BEGIN RETURN malote.publish_event($1, $2, $3, $4, $5, $6, NULL); END';

-- Converts the payload for publish_event. In bytea, a replacement character may be data; in text, it shows that bytes were lost.
CREATE OR REPLACE FUNCTION malote.publish_payload(
    type text, payload text, key text, topic text, headers json, due_at timestamptz DEFAULT NULL, id text DEFAULT NULL
) RETURNS uuid LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF strpos(headers::text, '"datacontenttype"') > 0 THEN
        IF malote.is_binary(headers ->> 'datacontenttype') AND position(decode('efbfbd', 'hex') IN convert_to(payload, 'UTF8')) > 0 THEN
            PERFORM malote.report_mistake(type, 'the payload looks like bytes that were damaged by a conversion to text',
                'Pass the bytes themselves, and cast the parameter to bytea.');
        END IF;
    END IF;
    RETURN malote.publish_event(type, convert_to(payload, 'UTF8'), key, topic, headers, due_at, id);
END
$$;

CREATE OR REPLACE FUNCTION malote.publish_payload(text, json, text, text, json, timestamptz, text) RETURNS uuid
LANGUAGE sql VOLATILE AS $$SELECT malote.publish_event($1, pg_catalog.convert_to($2::text, 'UTF8'), $3, $4, $5, $6, $7)$$;

CREATE OR REPLACE FUNCTION malote.publish_payload(text, jsonb, text, text, json, timestamptz, text) RETURNS uuid
LANGUAGE sql VOLATILE AS $$SELECT malote.publish_event($1, pg_catalog.convert_to($2::text, 'UTF8'), $3, $4, $5, $6, $7)$$;

CREATE OR REPLACE FUNCTION malote.publish_payload(text, bytea, text, text, json, timestamptz, text) RETURNS uuid
LANGUAGE sql VOLATILE AS $$SELECT malote.publish_event($1, $2, $3, $4, $5, $6, $7)$$;

-- From current/store/internal/replies.sql.
-- Publishes the reply to the admitted command, and stores it for the command's repeats.
CREATE OR REPLACE FUNCTION malote.reply_bytes(type text, payload bytea, key text, topic text) RETURNS uuid
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    reply_key constant text := CASE WHEN NOT malote.is_blank(key) THEN btrim(key) ELSE admission ->> 'key' END;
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
        PERFORM malote.report_mistake(type, 'the key is blank, or has outer spaces that reply() removes',
            'Omit it to use the command''s key.');
    END IF;
    -- the address comes from the sidecar, and inherited headers are not checked again
    ignored := set_config('malote_admission.current',
                          jsonb_set(admission, '{headers}', coalesce(admission -> 'headers', '{}') || (admission -> 'address'))::text, true);
    reply_id := malote.publish_event(type, payload, reply_key, topic, NULL, NULL, NULL);
    UPDATE malote.operation o
       SET type = $1, topic = coalesce($4, malote.declared_topic($1, NULL)), key = reply_key,
           content_type = 'application/json', payload = $2
     WHERE o.consumer = admission ->> 'consumer' AND o.id = admission ->> 'operation';
    ignored := set_config('malote_admission.answered', concat(admission ->> 'consumer', ' ', admission ->> 'operation'), true);
    ignored := set_config('malote_admission.current', (admission || '{"has_reply": true}')::text, true);
    RETURN reply_id;
END
$$;

-- Without its reply, a command would have taken effect while its saga takes it for lost.
CREATE OR REPLACE FUNCTION malote.require_reply() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- finish_handler checks the reply, and the transaction cannot commit without it
    IF current_setting('malote_admission.awaits', true) = 'finish_handler' THEN
        RETURN NULL;
    -- saves the query for the transaction's last reply
    ELSIF current_setting('malote_admission.answered', true) = NEW.consumer || ' ' || NEW.id THEN
        RETURN NULL;
    END IF;
    IF EXISTS (SELECT FROM malote.operation o WHERE o.consumer = NEW.consumer AND o.id = NEW.id AND o.topic = '') THEN
        RAISE integrity_constraint_violation USING MESSAGE = 'a command was admitted, but reply() was not called before COMMIT';
    END IF;
    RETURN NULL;
END
$$;

-- From current/store/internal/report_ignored_seek.sql.
-- Records an incident when a release that knows no seeks claims a partition with an unfinished one.
CREATE OR REPLACE FUNCTION malote.report_ignored_seek() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO malote.incident (kind, service, topic, detail)
    SELECT 'seek-ignored', consumer, topic,
           'A process of an earlier release ignores the unfinished ' || coalesce('rebuild of ' || projection, 'seek') || '.'
      FROM malote.consumer_seek s
     WHERE consumer = NEW.consumer AND topic = NEW.topic AND "partition" = NEW."partition" AND until > OLD.next_offset
       AND NOT EXISTS (SELECT 1 FROM malote.incident i WHERE kind = 'seek-ignored' AND service = s.consumer AND i.topic = s.topic);
    RETURN NULL;
END $$;

-- From current/store/internal/requests.sql.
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

-- From current/store/internal/saga_documents.sql.
-- Parts of public/saga_documents.sql. malote_core::internal::document defines the canonical form of a valid document, and these
-- functions follow it: tests/postgres/saga_documents.rs compares the two.

-- The members that are stated: no comment, and nothing that is null, false or empty.
CREATE OR REPLACE FUNCTION malote.stated_members(object jsonb) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN (SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each(nullif(object, 'null'))
             WHERE key <> '$comment' AND value NOT IN ('null', 'false', '{}', '[]'));
END
$$;

CREATE OR REPLACE FUNCTION malote.canonical_duration(duration text) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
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

-- A list of names copies from root.
CREATE OR REPLACE FUNCTION malote.canonical_mapping(mapping jsonb, root text) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    IF jsonb_typeof(mapping) = 'array' THEN
        RETURN (SELECT coalesce(jsonb_object_agg(rtrim(name, '?'), root || '.' || name), '{}') FROM jsonb_array_elements_text(mapping) AS name);
    ELSIF NOT jsonb_path_exists(mapping, '$.*.*') THEN
        RETURN mapping;
    END IF;
    RETURN (SELECT jsonb_object_agg(key, CASE
                       WHEN jsonb_typeof(value) <> 'object' THEN value
                       WHEN value ? 'nullable' THEN jsonb_build_object('nullable', rtrim(value ->> 'nullable', '?') || '?')
                       WHEN value ? 'fields' THEN jsonb_build_object('fields', malote.canonical_mapping(value -> 'fields', root))
                       ELSE value - '$comment' END)
              FROM jsonb_each(mapping));
END
$$;

CREATE OR REPLACE FUNCTION malote.canonical_condition(condition jsonb) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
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
    SELECT jsonb_agg(malote.canonical_condition(term) ORDER BY n) INTO terms
      FROM jsonb_array_elements(condition -> junction) WITH ORDINALITY AS listed (term, n);
    RETURN CASE jsonb_array_length(terms) WHEN 1 THEN terms -> 0 ELSE jsonb_build_object(junction, terms) END;
END
$$;

-- Stages, the steps of a parallel stage, or compensations, which have no names.
CREATE OR REPLACE FUNCTION malote.canonical_steps(steps jsonb, has_names boolean) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
    result jsonb := '[]';
    step jsonb;
    retry jsonb;
BEGIN
    FOR n IN 0..coalesce(jsonb_array_length(nullif(steps, 'null')), 0) - 1 LOOP
        step := steps -> n;
        IF step ? 'parallel' THEN
            step := malote.canonical_steps(step -> 'parallel', true);
            result := result || CASE jsonb_array_length(step) WHEN 1 THEN step -> 0 ELSE jsonb_build_object('parallel', step) END;
            CONTINUE;
        END IF;
        retry := nullif(step -> 'retry', 'null');
        result := result || malote.stated_members(step || jsonb_build_object(
            'name', CASE WHEN has_names THEN coalesce(step ->> 'name', step ->> 'send', step ->> 'wait', 'sleep') ELSE step ->> 'name' END,
            'within', malote.canonical_duration(coalesce(step ->> 'within', retry ->> 'deadline',
                CASE WHEN step -> 'stuck_on_failure' = 'true' AND retry IS NULL THEN '5m' WHEN step ? 'send' THEN '30s' END)),
            'sleep', malote.canonical_duration(step ->> 'sleep'),
            'retry', CASE WHEN retry IS NOT NULL THEN jsonb_build_object(
                'attempts', coalesce(nullif(retry -> 'attempts', 'null'), '20'),
                'within', malote.canonical_duration(coalesce(retry ->> 'within', '1d')),
                'backoff', jsonb_build_object('first', malote.canonical_duration(coalesce(retry #>> '{backoff,first}', '200ms')),
                                              'most', malote.canonical_duration(coalesce(retry #>> '{backoff,most}', '10m')))) END,
            'each', CASE WHEN step ? 'each' THEN malote.stated_members(step -> 'each') END,
            'when', malote.canonical_condition(step -> 'when'),
            'fields', malote.canonical_mapping(step -> 'fields', 'state'),
            'done', malote.canonical_mapping(step -> 'done', 'reply'),
            'refused', malote.canonical_mapping(step -> 'refused', 'reply'),
            'undo', malote.canonical_steps(step -> 'undo', false)));
    END LOOP;
    RETURN result;
END
$$;

CREATE OR REPLACE FUNCTION malote.canonical_saga(document jsonb) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN malote.stated_members(document || jsonb_build_object(
        'steps', malote.canonical_steps(document -> 'steps', true),
        'messages', (SELECT jsonb_object_agg(key, entry)
                       FROM jsonb_each(nullif(document -> 'messages', 'null')), LATERAL (SELECT jsonb_strip_nulls(value) - '$comment') AS stated (entry)
                      WHERE entry <> '{}'),
        'on_end', (SELECT jsonb_object_agg(key, malote.stated_members(
                              value || jsonb_build_object('fields', malote.canonical_mapping(value -> 'fields', 'state'))))
                     FROM jsonb_each(malote.stated_members(document -> 'on_end')))));
END
$$;

-- The path of a difference between two canonical forms, or NULL. It compares texts, because 1.0 and 1.00 are sent differently.
CREATE OR REPLACE FUNCTION malote.saga_difference(stored jsonb, given jsonb, unstable jsonb, path text[]) RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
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
        difference := malote.saga_difference(stored #> ARRAY[member], given #> ARRAY[member], unstable, path || member);
        EXIT WHEN difference IS NOT NULL;
    END LOOP;
    RETURN difference;
END
$$;

-- Raises an error if the stored document of this version differs. Returns false if there is none.
CREATE OR REPLACE FUNCTION malote.require_same_saga(service text, document jsonb, unstable jsonb) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    saga_name constant text := document ->> 'saga';
    saga_version constant bigint := document ->> 'version';
    given constant jsonb := malote.canonical_saga(document);
    stored jsonb;
    difference text;
BEGIN
    LOOP
        SELECT malote.readable_json(d.document)::jsonb INTO stored FROM malote.saga_document d
         WHERE d.definition = saga_name AND d.version = saga_version AND d.service = $1;
        IF NOT FOUND OR stored::text = given::text THEN
            RETURN FOUND;
        END IF;
        -- test_saga() stores a document as it is written
        difference := malote.saga_difference(malote.canonical_saga(stored), given, unstable, '{}');
        IF difference IS NULL THEN
            RETURN true;
        END IF;
        -- only `malote dev` sets this: it is about to replace an edited version, unless that has unfinished sagas
        EXIT WHEN NOT has_table_privilege('malote.setting', 'SELECT');
        EXIT WHEN NOT EXISTS (SELECT FROM malote.setting s WHERE s.name = 'saga-document-wait'
                                 AND clock_timestamp() < statement_timestamp() + s.value * interval '1 second');
        EXIT WHEN EXISTS (SELECT FROM malote.saga s WHERE s.definition = saga_name AND s.version = saga_version AND s.ended_at IS NULL);
        PERFORM pg_sleep(0.1);
    END LOOP;
    RAISE object_not_in_prerequisite_state USING
        MESSAGE = format('version %s of saga "%s" differs from the stored document of this version at %s; give it a new version, such as %s',
                         saga_version, saga_name, difference, (SELECT max(d.version) + 1 FROM malote.saga_document d WHERE d.definition = saga_name)),
        HINT = 'Then update the declaration file, and restart the sidecar or run "malote migrate".';
END
$$;

-- From current/store/internal/saga_origins.sql.
-- The origin of a new saga: see malote_core::internal::saga_origins.

-- The hashes of the initial state and, in a handler, of the event. A saga is started either in SQL or in Rust, so the two need not agree.
CREATE OR REPLACE FUNCTION malote.origin_hashes(saga uuid, definition text, state text) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    cause constant text := nullif(current_setting('malote_admission.current', true), '')::jsonb #>> '{headers,causationid}';
BEGIN
    -- jsonb ignores spacing and the order of members, but would write out all digits of a large exponent
    IF state !~ '[,:[][[:space:]]*-?[0-9.]+[eE][-+]?[0-9]{3}' THEN
        BEGIN
            state := malote.readable_json(state)::jsonb::text;
        EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
            NULL;
        END;
    END IF;
    RETURN concat_ws('.', left(encode(sha256(convert_to(saga::text || 'state' || state, 'UTF8')), 'hex'), 16),
                     left(encode(sha256(convert_to(definition || 'cause' || cause, 'UTF8')), 'hex'), 16));
END
$$;

-- Prepends the time and the horizon, which prune_tombstones.sql writes. An application's role cannot read the settings.
CREATE OR REPLACE FUNCTION malote.new_origin(hashes text) RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    horizon constant bigint := coalesce((SELECT s.value FROM malote.setting s WHERE s.name = 'saga-horizon'), 0);
BEGIN
    RETURN concat_ws('.', greatest(floor(extract(epoch FROM malote.clock()) * 1000)::bigint, horizon + 1), horizon, hashes);
END
$$;

-- From current/store/internal/sagas.sql.
-- Parts of public/sagas.sql.

-- json's operators fail on a text with \u0000 or half a surrogate pair anywhere in it. This replaces those by \u0001.
CREATE OR REPLACE FUNCTION malote.readable_json(value text) RETURNS json
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF value ~* $e$\\u(0000|d)$e$ THEN
        -- whole pairs are marked meanwhile; a lookbehind would take quadratic time
        value := regexp_replace(replace(value, $e$\\$e$, $e$\u005c$e$), $e$\\u(d[89ab]..)\\u(d[c-f]..)$e$, $e$\\P\1\\P\2$e$, 'gi');
        value := replace(regexp_replace(value, $e$\\u(?:0000|d[89a-f]..)$e$, $e$\\u0001$e$, 'gi'), $e$\P$e$, $e$\u$e$);
    END IF;
    RETURN value::json;
END
$$;

-- Unlike a cast, it quotes none of the text in its error.
CREATE OR REPLACE FUNCTION malote.require_json(what text, value text) RETURNS json
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN coalesce(value, '')::json;
EXCEPTION WHEN data_exception THEN
    RAISE invalid_parameter_value USING MESSAGE = format('%s is not valid JSON', what), HINT = 'Serialize it once, and pass it as text.';
END
$$;

-- NULL unless it is a UUID in a spelling that Uuid::try_parse accepts.
CREATE OR REPLACE FUNCTION malote.key_as_uuid(key text) RETURNS uuid
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN key ~ replace('^([0-9a-fA-F]{32}|U|[{]U[}]|urn:uuid:U)$', 'U', '[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}')
                THEN replace(key, 'urn:uuid:', '')::uuid END
$$;

-- The plain digits of an integer such as 042, 42.0 or 4.2e1; otherwise NULL.
CREATE OR REPLACE FUNCTION malote.key_as_integer(key text) RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    IF key ~ '^[-+]?[0-9]{1,200}([.][0-9]{1,200})?([eE][-+]?[0-9]{1,2})?$' THEN
        RETURN CASE WHEN key::numeric = trunc(key::numeric) THEN trunc(key::numeric)::text END;
    END IF;
    RETURN NULL;
END
$$;

-- All columns are NULL if there is no such instance. It refuses a wrong service, whose topic no coordinator would read.
CREATE OR REPLACE FUNCTION malote.saga_by_key(service text, saga text, key text) RETURNS malote.saga
LANGUAGE plpgsql STABLE AS $$
DECLARE
    coordinator constant text := (SELECT d.service FROM malote.saga_document d WHERE d.definition = $2 LIMIT 1);
    candidate uuid;
    instance malote.saga;
BEGIN
    IF num_nulls(service, saga, key) > 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the service, the saga and the key must not be NULL';
    ELSIF coordinator <> service THEN
        RAISE undefined_object USING MESSAGE = format('saga "%s" belongs to service "%s", not "%s"', saga, coordinator, service);
    ELSIF coordinator IS NULL THEN
        IF NOT EXISTS (SELECT FROM malote.saga_definition d WHERE d.definition = $2)
           OR NOT EXISTS (SELECT FROM malote.release r WHERE r.consumer = $1 AND $1 || '.saga-timer.v1' = ANY (r.types))
        THEN
            RAISE undefined_object USING MESSAGE = format('service "%s" has no saga "%s"', service, saga),
                HINT = 'Check both names. A saga is known once its sidecar or Rust service has started with this database.';
        END IF;
    END IF;
    FOREACH candidate IN ARRAY ARRAY[malote.saga_id(saga, key), malote.key_as_uuid(key)] LOOP
        SELECT * INTO instance FROM malote.saga s WHERE s.id = candidate;
        IF instance.definition = saga THEN
            RETURN instance;
        END IF;
    END LOOP;
    -- as strings, 042 and 42 are different keys
    SELECT s.* INTO instance FROM malote.saga s JOIN malote.saga_document d USING (definition, version)
     WHERE s.id = malote.saga_id($2, malote.key_as_integer($3)) AND malote.readable_json(d.document) -> 'state' ->> d.key = 'integer';
    RETURN instance;
END
$$;

CREATE OR REPLACE FUNCTION malote.require_saga(service text, saga text, key text) RETURNS malote.saga
LANGUAGE plpgsql STABLE AS $$
DECLARE
    instance constant malote.saga := malote.saga_by_key(service, saga, key);
BEGIN
    IF instance.id IS NULL THEN
        RAISE no_data_found USING MESSAGE = format('saga "%s" has no instance with the key "%s"', saga, left(key, 255)),
            HINT = 'If its start has not committed yet, try again later.';
    END IF;
    RETURN instance;
END
$$;

CREATE OR REPLACE FUNCTION malote.saga_steps(instance malote.saga) RETURNS SETOF jsonb
LANGUAGE sql STABLE ROWS 10 AS $$
    SELECT jsonb_array_elements(malote.readable_json(d.outline)::jsonb -> 'steps') FROM malote.saga_definition d
     WHERE d.definition = instance.definition AND d.version = instance.version
$$;

-- In a handler, the message continues the event's flow. Otherwise its correlation ID is the business key.
CREATE OR REPLACE FUNCTION malote.send_to_saga(service text, instance malote.saga, payload json) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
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
    RETURN malote.append_event(gen_random_uuid(), service || '.saga-timer.v1', NULL, instance.id::text, headers::json, bytes);
END
$$;

-- From current/store/public/admit.sql.
-- Writes the inbox row of a sidecar's request, and leaves the admission in the setting malote_admission.current, for publish
-- and reply. A token is SIGNATURE.BASE64, and src/tokens.rs has its fields.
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
        INSERT INTO malote.operation (consumer, id, topic, fingerprint) VALUES (service, operation_id, '', admission ->> 'fingerprint')
        ON CONFLICT (consumer, id) DO NOTHING;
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

-- From current/store/public/batches.sql.
-- Several events in one transaction of an application.
--
-- During a batch, malote_admission.current is {"batch": SIZE}. The events' admissions are the lines of 16 further settings, so
-- that publish_for reads only a short one.

-- After false, some inbox rows may be written. The guard stays, so they cannot commit.
CREATE OR REPLACE FUNCTION malote.begin_batch(tokens json) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_generic_plan SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    secret constant bytea := (SELECT k.secret FROM malote.token_key k);
    fields text[];
    admissions jsonb[];
    admission jsonb;
    inserted malote.inbox[];
    conflicts integer[] := '{}';
    has_command boolean;
    has_flows boolean;
    number integer;
    ignored text;
BEGIN
    ignored := malote.guard_commit('finish_handler');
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
        INSERT INTO malote.inbox AS i (consumer, event_id, day, source, request, at)
        SELECT a ->> 'consumer', (a ->> 'id')::uuid, (a ->> 'day')::date, a ->> 'source', (a ->> 'request')::bigint, (SELECT malote.clock())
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
        IF NOT malote.admit(tokens ->> (number - 1)) THEN
            RETURN false;
        END IF;
        ignored := set_config('malote_admission.current', '', true);
    END LOOP;

    -- the timeout and the lanes: as in admit, in the order of pin_lanes.sql
    ignored := malote.limit_timeout('idle_in_transaction_session_timeout', admissions[1] ->> 'timeout_ms');
    FOR admission IN
        SELECT a FROM unnest(admissions) WITH ORDINALITY AS t (a, n)
         WHERE EXISTS (SELECT FROM malote.lane) AND n <> ALL (conflicts)
         ORDER BY (a ->> 'topic') COLLATE "C", (a ->> 'lane') COLLATE "C"
    LOOP
        PERFORM FROM malote.lane l
         WHERE l.consumer = admission ->> 'consumer' AND l.topic = admission ->> 'topic' AND l.key = admission ->> 'lane' FOR KEY SHARE;
        IF FOUND THEN
            PERFORM malote.enter_lane(admission);
        END IF;
    END LOOP;

    -- see migration 35
    IF has_flows THEN
        PERFORM malote.end_flows(t.token)
           FROM ROWS FROM (unnest(admissions), json_array_elements_text(tokens)) AS t (a, token) WHERE t.a ? 'flows';
    END IF;

    RETURN malote.store_batch(fields) IS NOT NULL;
END
$$;

-- derived_id counts by cause, so the ids are those of single deliveries, in whichever order the positions are used.
--
-- The batch's admission remembers each type and topic that has passed publish_event and has no flows, with the topic to store.
-- Further plain events of that type skip those checks.
CREATE OR REPLACE FUNCTION malote.publish_for(
    "position" integer, type text, payload text, key text DEFAULT NULL, topic text DEFAULT NULL, headers json DEFAULT NULL,
    due_at timestamptz DEFAULT NULL, id text DEFAULT NULL
) RETURNS uuid LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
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
        batch := malote.store_batch(ARRAY(
            SELECT malote.token_fields(unnest(string_to_array(current_setting('malote_admission.tokens'), ' ')))));
    END IF;
    fields := split_part(current_setting('malote_admission.batch_' || $1 % 16), E'\n', ($1 + 15) / 16);
    -- the limits are those of publish_event
    IF is_plain AND batch ? route AND malote.identifier_fault(key) IS NULL
       AND octet_length(payload) < 900000 AND octet_length(type || key || fields) < 40000
    THEN
        admission := fields;
        IF admission -> 'headers' ? 'correlationid' THEN
            ignored := malote.check_payload(type, convert_to(payload, 'UTF8'), 'application/json');
            event_id := malote.derived_id(admission, json_build_array(coalesce(topic, type), type, key)::text);
            INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
            VALUES (event_id, type, batch ->> route, key, (admission ->> 'headers')::json, convert_to(payload, 'UTF8'));
            RETURN event_id;
        END IF;
    END IF;
    ignored := set_config('malote_admission.current', fields, true);
    event_id := malote.publish_payload(type, payload, key, topic, headers, due_at, id);
    IF is_plain AND NOT batch ? route AND getdatabaseencoding() = 'UTF8' AND NOT malote.may_have_flows(type) THEN
        batch := batch || jsonb_build_object(route, coalesce(topic, nullif(malote.declared_topic(type, NULL), type)));
    END IF;
    ignored := set_config('malote_admission.current', batch::text, true);
    RETURN event_id;
END
$$;

-- From current/store/public/cancel.sql.
-- Cancels a scheduled message, as cancel_scheduled.sql does.
CREATE OR REPLACE FUNCTION malote.cancel(id uuid) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM malote.scheduled s WHERE s.id = $1;
    RETURN FOUND;
END
$$;

-- From current/store/public/deferred_replies.sql.
-- See docs/decisions/0073-a-deferred-reply-is-a-pending-operation.md, and the table `operation`.

CREATE OR REPLACE FUNCTION malote.reply_later(reference text) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    service constant text := admission ->> 'consumer';
    -- a test token has the type as its topic
    command constant text := coalesce(admission ->> 'type', admission ->> 'topic');
    operation_id constant text := coalesce(admission ->> 'operation', gen_random_uuid()::text);
    fault constant text := CASE WHEN reference IS NULL THEN 'is NULL' WHEN octet_length(reference) > 255 THEN 'has more than 255 bytes'
                                ELSE malote.identifier_fault(reference) END;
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
    DELETE FROM malote.operation o WHERE o.consumer = service AND o.id = operation_id;
    INSERT INTO malote.operation (consumer, id, fingerprint, at, reference, route)
    VALUES (service, operation_id, admission ->> 'fingerprint', malote.clock() + interval '8760000 hours', $1, jsonb_build_object(
        'command', command, 'key', admission -> 'key', 'replies', malote.declared_replies(service, command),
        'address', admission -> 'address', 'headers', admission -> 'headers'))
    ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        RAISE unique_violation USING MESSAGE = 'reply_later(): another unanswered operation has this reference',
            HINT = 'Use a reference for one operation at a time. A compensation needs its own.';
    END IF;
    RETURN set_config('malote_admission.current', (admission || '{"has_reply": true}')::text, true) IS NOT NULL;
END
$$;

-- `keys` is {"TYPE": {"FIELD": VALUE}}. The command's ordering key would not do: a saga's document chooses it.
CREATE OR REPLACE FUNCTION malote.reply_later_checked(reference text, keys text) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_custom_plan SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    expected constant jsonb := malote.readable_json(coalesce(keys, '{}'));
BEGIN
    IF jsonb_typeof(expected) <> 'object' OR expected @? 'strict $.* ? (@.type() != "object")' THEN
        RAISE invalid_parameter_value USING MESSAGE = 'reply_later_checked(): the keys are not an object of objects',
            HINT = 'For example: {"card.charged.v1": {"order": "o1"}}.';
    END IF;
    PERFORM malote.reply_later(reference);
    UPDATE malote.operation o SET route = o.route || jsonb_build_object('keys', expected)
     WHERE o.consumer = current_setting('malote_admission.current')::jsonb ->> 'consumer' AND o.reference = $1 AND o.type IS NULL;
    RETURN true;
END
$$;

-- An application's connection would keep a generic plan from when the table was empty (decision 40).
CREATE OR REPLACE FUNCTION malote.send_reply(service text, reference text, type text, payload text, topic text DEFAULT NULL) RETURNS text
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_custom_plan SET search_path = pg_catalog, pg_temp AS $$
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
    SELECT o.id, o.route, o.type, o.compensated INTO deferred FROM malote.operation o WHERE o.consumer = $1 AND o.reference = $2
     ORDER BY (nullif(o.route -> 'replies', 'null') ? $3) IS FALSE, o.type IS NOT NULL LIMIT 1 FOR UPDATE;
    IF NOT FOUND THEN
        RAISE no_data_found USING MESSAGE = format('send_reply(): service "%s" has no operation with this reference', service),
            HINT = 'The transaction that calls reply_later() may not have committed yet. Try again later.';
    END IF;
    replies := coalesce(nullif(deferred.route -> 'replies', 'null'), malote.declared_replies(service, deferred.route ->> 'command'));
    IF NOT replies ? type THEN
        RAISE invalid_parameter_value USING MESSAGE = format('send_reply(): %s is not a reply to %s', type, deferred.route ->> 'command'),
            HINT = format('Send %s.', (SELECT string_agg(name, ' or ' ORDER BY name) FROM jsonb_object_keys(replies) AS name));
    ELSIF deferred.type IS NOT NULL THEN
        RETURN 'duplicate';
    ELSIF deferred.route -> 'keys' ? type THEN
        -- Go writes an unset field as its zero value
        SELECT k.key INTO field FROM jsonb_each_text(deferred.route -> 'keys' -> type) AS k
         WHERE malote.readable_json(payload) ->> k.key NOT IN (k.value, '', '0', '00000000-0000-0000-0000-000000000000');
        IF FOUND THEN
            RAISE invalid_parameter_value USING MESSAGE = format('send_reply(): the reply''s key "%s" differs from its command''s', field),
                HINT = 'Check that the reference belongs to this key.';
        END IF;
    END IF;

    -- the reply's cause is its command, whatever this transaction handles
    PERFORM set_config('malote_admission.current', jsonb_build_object(
        'key', deferred.route -> 'key', 'headers', jsonb_strip_nulls(deferred.route -> 'headers') || jsonb_build_object('source', service),
        'id_seed', gen_random_uuid(), 'id_millis', floor(extract(epoch FROM malote.clock()) * 1000))::text, true);
    -- a deploy may have changed the topic since the deferral
    destination := coalesce(topic, malote.declared_replies(service, deferred.route ->> 'command') ->> type, replies ->> type,
                            malote.declared_topic(type, NULL));
    PERFORM malote.publish_bytes(type, convert_to(payload, 'UTF8'), deferred.route ->> 'key', destination, (deferred.route -> 'address')::json);
    PERFORM set_config('malote_admission.current', own_admission, true);

    UPDATE malote.operation o
       SET type = $3, topic = destination, key = o.route ->> 'key', content_type = 'application/json', payload = convert_to($4, 'UTF8'),
           at = malote.clock()
     WHERE o.consumer = $1 AND o.id = deferred.id;
    RETURN CASE WHEN deferred.compensated THEN 'compensated' ELSE 'sent' END;
END
$$;

-- From current/store/public/fast_path.sql.
-- Cheaper forms of the opening and closing calls, for a library that reads its tokens. They save parsing JSON, and running
-- PL/pgSQL for each event. The caller could write all of these rows itself, so its arguments are trusted.

-- Notes the session's last position in the outbox, and returns whether it is that of the transaction's previous mark. So a library
-- learns whether anything has overtaken the events that it holds. SECURITY DEFINER, because writers cannot read the sequence.
CREATE OR REPLACE FUNCTION malote.mark_outbox() RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    previous constant text := current_setting('malote_admission.mark', true);
    latest bigint;
BEGIN
    BEGIN
        latest := currval('malote.outbox_seq_seq');
    EXCEPTION WHEN object_not_in_prerequisite_state THEN
        -- the session has not appended yet
        latest := 0;
    END;
    RETURN set_config('malote_admission.mark', latest::text, true) IS NOT DISTINCT FROM previous;
END
$$;

-- For a library that sends COMMIT before it reads the result.
CREATE OR REPLACE FUNCTION malote.check_outbox_mark() RETURNS void
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT malote.mark_outbox() THEN
        RAISE triggered_data_change_violation USING MESSAGE = 'SQL has published ahead of the events that the batch holds',
            HINT = 'The events are delivered singly.';
    END IF;
END
$$;

-- begin_handler for the first attempt at an event that ends no flow. The further arguments are fields of the token.
CREATE OR REPLACE FUNCTION malote.begin_event(
    token text, consumer text, topic text, timeout_ms integer, request bigint, id uuid, day date, source text, lane text
) RETURNS boolean LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    body constant text := split_part(token, '.', 2);
    fields constant text := convert_from(decode(body, 'base64'), 'UTF8');
    ignored text;
BEGIN
    IF concat(current_setting('malote_admission.awaits', true), current_setting('malote_admission.current', true)) <> ''
       OR strpos(fields, '"address"') > 0 OR strpos(fields, '"flows"') > 0
    THEN
        RETURN malote.begin_handler(token);
    END IF;
    ignored := set_config('malote_admission.awaits', 'finish_handler', true) || set_config('malote_admission.statement', 'begin_event', true);
    INSERT INTO malote.inbox (consumer, request, event_id, day, source)
    SELECT $2, $5, $6, $7, $8 FROM malote.token_key k
     WHERE encode(sha256(k.secret || sha256(k.secret || convert_to(body, 'UTF8'))), 'hex') = split_part(token, '.', 1)
    ON CONFLICT (consumer, event_id, day) DO NOTHING;
    IF NOT FOUND THEN
        ignored := malote.clear_admission();
        RETURN malote.begin_handler(token);
    END IF;
    ignored := set_config('malote_admission.current', fields, true);
    IF current_setting('idle_in_transaction_session_timeout') = '0' THEN
        ignored := set_config('idle_in_transaction_session_timeout', timeout_ms::text, true);
    ELSE
        ignored := malote.limit_timeout('idle_in_transaction_session_timeout', timeout_ms::text);
    END IF;
    PERFORM FROM malote.lane l WHERE l.consumer = $2 AND l.topic = $3 AND l.key = $9 FOR KEY SHARE;
    IF FOUND THEN
        PERFORM malote.enter_lane(fields::jsonb);
    END IF;
    RETURN true;
END
$$;

-- The same for begin_batch, whose comments apply. Any existing inbox row makes it false; the single deliveries then decide.
CREATE OR REPLACE FUNCTION malote.begin_events(
    tokens text[], consumer text, topic text, timeout_ms integer, requests bigint[], ids uuid[], days date[], sources text[], lanes text[]
) RETURNS boolean LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_generic_plan SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    signing_key constant bytea := (SELECT k.secret FROM malote.token_key k);
    inserted bigint;
    lane_key text;
    ignored text;
BEGIN
    ignored := malote.mark_outbox();
    PERFORM FROM unnest(tokens) token
     WHERE encode(sha256(signing_key || sha256(signing_key || substr(convert_to(token, 'UTF8'), 66))), 'hex') IS DISTINCT FROM split_part(token, '.', 1);
    -- a batch has one type, so its first token stands for all
    IF FOUND OR (cardinality(tokens) > 1) IS NOT TRUE OR malote.token_fields(tokens[1])::jsonb ?| '{address,flows}' THEN
        RETURN malote.begin_batch(to_json(tokens));
    END IF;
    ignored := malote.guard_commit('finish_handler') || set_config('malote_admission.statement', 'begin_batch', true);
    WITH new AS (
        INSERT INTO malote.inbox (consumer, event_id, day, source, request, at)
        SELECT $2, unnest(ids), unnest(days), unnest(sources), unnest(requests), (SELECT malote.clock()) ORDER BY 2, 3
        ON CONFLICT (consumer, event_id, day) DO NOTHING RETURNING (SELECT set_config('malote_admission.statement', '', true))
    )
    SELECT count(*), set_config('malote_admission.statement', 'begin_batch', true) INTO inserted, ignored FROM new;
    IF inserted <> cardinality(tokens) THEN
        RETURN malote.refuse_request();
    END IF;
    FOR lane_key IN
        SELECT l.key FROM malote.lane l WHERE l.consumer = $2 AND l.topic = $3 AND l.key = ANY (lanes) ORDER BY l.key COLLATE "C" FOR KEY SHARE
    LOOP
        PERFORM malote.enter_lane(malote.token_fields(tokens[n])::jsonb) FROM unnest(array_positions(lanes, lane_key)) n;
    END LOOP;
    ignored := malote.limit_timeout('idle_in_transaction_session_timeout', timeout_ms::text);
    -- publish_for unpacks them if it is called
    ignored := set_config('malote_admission.tokens', array_to_string(tokens, ' '), true);
    RETURN set_config('malote_admission.current', concat('{"batch": ', inserted, ', "packed": true}'), true) IS NOT NULL;
END
$$;

-- finish_handler for a library that has held back its handlers' last events. It has checked their keys and payloads, and has
-- taken their IDs and headers from the tokens. Only what depends on the database is decided here, once for each type.
--
-- The library cannot count events that the transaction has published already, so after one, these take the ordinary path.
-- They need not notify the relay: the sidecar wakes it.
CREATE OR REPLACE FUNCTION malote.finish_with_event(type text, topic text, id uuid, key text, headers json, payload bytea) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF current_setting('malote_admission.statement', true) IS DISTINCT FROM 'begin_event'
       OR current_setting('malote_admission.ids', true) <> '' OR getdatabaseencoding() <> 'UTF8'
    THEN
        PERFORM malote.publish_event(type, payload, key, topic, NULL, NULL, NULL);
        RETURN malote.finish_handler();
    END IF;
    topic := nullif(malote.declared_topic(type, topic), CASE WHEN topic IS NULL THEN type END);
    INSERT INTO malote.outbox (type, topic, id, key, headers, payload) VALUES ($1, $2, $3, $4, $5, $6);
    RETURN malote.track_flows(type) IS NOT NULL AND malote.clear_admission();
END
$$;

-- `types` and `topics` have an element for each type, and the other arrays one for each event. A position is 0 outside a batch.
CREATE OR REPLACE FUNCTION malote.finish_with_events(
    types text[], topics text[], type_numbers integer[], positions integer[], ids uuid[], keys text[], headers text[], payloads bytea[]
) RETURNS boolean LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_generic_plan SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    is_plain constant boolean := (current_setting('malote_admission.ids', true) <> '') IS NOT TRUE AND getdatabaseencoding() = 'UTF8';
    has_flows boolean := false;
    stored_topics text[];
BEGIN
    FOR n IN 1 .. cardinality(types) LOOP
        stored_topics[n] := nullif(malote.declared_topic(types[n], topics[n]), CASE WHEN topics[n] IS NULL THEN types[n] END);
        has_flows := has_flows OR malote.may_have_flows(types[n]);
    END LOOP;
    IF is_plain AND has_flows THEN
        PERFORM malote.append_event(e.id, types[e.n], stored_topics[e.n], e.key, e.attributes::json, e.payload)
           FROM unnest(type_numbers, ids, keys, headers, payloads) AS e (n, id, key, attributes, payload);
    ELSIF is_plain THEN
        INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
        SELECT unnest(ids), types[unnest(type_numbers)], stored_topics[unnest(type_numbers)], unnest(keys), unnest(headers)::json,
               unnest(payloads);
    ELSE
        PERFORM CASE e.place WHEN 0 THEN malote.publish_event(types[e.n], e.payload, e.key, topics[e.n], NULL, NULL, NULL)
                ELSE malote.publish_for(e.place, types[e.n], convert_from(e.payload, 'UTF8'), e.key, topics[e.n]) END
           FROM unnest(type_numbers, positions, keys, payloads) AS e (n, place, key, payload);
    END IF;
    RETURN malote.finish_handler();
END
$$;

-- From current/store/public/handlers.sql.
-- A handler that cannot commit early: see internal/commit_guard.sql.

CREATE OR REPLACE FUNCTION malote.begin_handler(token text) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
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

CREATE OR REPLACE FUNCTION malote.finish_handler() RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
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

-- From current/store/public/publish.sql.
-- Publishes an event in the caller's transaction, and returns its ID:
--
--   SELECT malote.publish('order.placed.v1', '{"order": "o1"}', key => 'o1')
--
-- The overloads accept the types that drivers send, and convert them for internal/publish_event.sql. The payload is stored as
-- it is given.

-- One overload for each combination of payload, key and headers. No call is ambiguous, because:
--
--   * an untyped payload or key resolves to text, which PostgreSQL prefers;
--   * only a text key has a default;
--   * the overloads for jsonb headers take the type as varchar, so untyped or omitted headers resolve to json.
--
-- There is no overload for text headers: untyped parameters would resolve to it, and break clients that bind a JSON value.
-- Those that schedule have due_at fourth and the headers fifth, where an untyped argument never prefers them.
DO $do$
DECLARE
    o record;
BEGIN
    FOR o IN
        SELECT *
          FROM (VALUES ('text', 'publish_payload($1, $2'),
                       ('json', 'publish_bytes($1, pg_catalog.convert_to($2::text, ''UTF8'')'),
                       ('jsonb', 'publish_bytes($1, pg_catalog.convert_to($2::text, ''UTF8'')'),
                       ('bytea', 'publish_bytes($1, $2')) AS p (payload, call),
               unnest('{text,uuid,numeric}'::text[]) AS key,
               (VALUES ('text', 'json'), ('varchar', 'jsonb')) AS h (type, headers)
    LOOP
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.publish(
                type %s, payload %s, key %s %s, topic text DEFAULT NULL, headers %s DEFAULT '{}'
            ) RETURNS uuid LANGUAGE sql VOLATILE AS $$SELECT malote.%s, $3::text, $4, $5::json)$$ $f$,
            o.type, o.payload, o.key, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END, o.headers, o.call);
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.publish(
                type %s, payload %s, key %s, due_at timestamptz, headers %s DEFAULT '{}', topic text DEFAULT NULL
            ) RETURNS uuid LANGUAGE sql VOLATILE AS $$SELECT malote.%s, $3::text, $6, $5::json, $4)$$ $f$,
            o.type, o.payload, o.key, o.headers, o.call);
    END LOOP;
END
$do$;

-- The overloads with `id`. They take no call from those above:
--
--   * PostgreSQL prefers any of their payload types to anycompatible, also for an untyped argument;
--   * the parameters have the order of those that schedule. With the topic fourth, six untyped arguments would be ambiguous.
DO $do$
DECLARE
    o record;
BEGIN
    FOR o IN
        SELECT * FROM unnest('{text,uuid,numeric}'::text[]) AS key, unnest('{text,uuid,numeric}'::text[]) AS id,
                      (VALUES ('text', 'json'), ('varchar', 'jsonb')) AS h (type, headers)
    LOOP
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.publish(
                type %s, payload anycompatible, key %s %s, due_at timestamptz DEFAULT NULL, headers %s DEFAULT '{}',
                topic text DEFAULT NULL, id %s DEFAULT NULL
            ) RETURNS uuid LANGUAGE sql VOLATILE
            AS 'SELECT malote.publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)'$f$,
            o.type, o.key, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END, o.headers, o.id);
    END LOOP;
END
$do$;

-- From current/store/public/reply.sql.
-- Answers the admitted command. As for publish, an untyped argument resolves to text, and only a text key has a default.
DO $do$
DECLARE
    o record;
BEGIN
    FOR o IN SELECT * FROM unnest('{text,json,jsonb,bytea}'::text[]) AS payload, unnest('{text,uuid,numeric}'::text[]) AS key LOOP
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.reply(type text, payload %s, key %s %s, topic text DEFAULT NULL)
               RETURNS uuid LANGUAGE sql VOLATILE AS $$SELECT malote.reply_bytes($1, %s, $3::text, $4)$$ $f$,
            o.payload, o.key, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END,
            CASE o.payload WHEN 'bytea' THEN '$2' ELSE 'pg_catalog.convert_to($2::text, ''UTF8'')' END);
    END LOOP;
END
$do$;

-- From current/store/public/requests.sql.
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

-- From current/store/public/saga_documents.sql.
-- start_saga() for a caller that has the saga's document, and relies on its steps.
--
-- `unstable` is a JSON array of field names. The libraries of 0.4.0 wrote some constants differently in each process: a set in any
-- order, and a default that follows the clock. For these fields, the stored constant may be in another order, or absent here.
CREATE OR REPLACE FUNCTION malote.start_checked_saga(service text, document text, state text, unstable text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    given constant jsonb := malote.readable_json(malote.require_json('the document', document)::text);
    names constant jsonb := malote.require_json('the list of unstable fields', coalesce(unstable, '[]'));
    is_checked boolean;
    is_started boolean;
BEGIN
    IF num_nulls(given ->> 'saga', given ->> 'version') > 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'start_checked_saga() needs a document with "saga" and "version"';
    END IF;
    is_checked := malote.require_same_saga(service, given, names);
    is_started := malote.start_saga(service, given ->> 'saga', state, (given ->> 'version')::integer);
    -- the document was stored meanwhile
    IF NOT is_checked THEN
        PERFORM malote.require_same_saga(service, given, names);
    END IF;
    RETURN is_started;
END
$$;

-- From current/store/public/sagas.sql.
-- No function locks or updates an existing saga, so none waits for a coordinator. Each writes a message to the outbox instead:
-- see malote_core::internal::signals.

CREATE OR REPLACE FUNCTION malote.saga_id(saga text, key text) RETURNS uuid
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    hash constant bytea := substr(sha256(convert_to(saga || chr(10) || coalesce(malote.key_as_uuid(key)::text, key), 'UTF8')), 1, 16);
BEGIN
    RETURN encode(set_byte(set_byte(hash, 6, get_byte(hash, 6) & 15 | 128), 8, get_byte(hash, 8) & 63 | 128), 'hex')::uuid;
END
$$;

CREATE OR REPLACE FUNCTION malote.start_saga(service text, saga text, state text, version integer DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    instance malote.saga;
    key_field text;
    key json;
BEGIN
    LOOP
        SELECT d.definition, d.version, d.key INTO instance.definition, instance.version, key_field FROM malote.saga_document d
         WHERE d.definition = $2 AND d.service = $1 AND d.version = coalesce($4, d.version) ORDER BY d.version DESC LIMIT 1;
        EXIT WHEN FOUND;
        -- `malote dev`, and a sidecar without a declaration file, read the document from the application that is already running
        EXIT WHEN NOT has_table_privilege('malote.setting', 'SELECT');
        EXIT WHEN NOT EXISTS (
            SELECT FROM malote.setting s WHERE clock_timestamp() < CASE s.name
                WHEN 'saga-document-wait' THEN statement_timestamp() + s.value * interval '1 second'
                WHEN 'declaration-pending' THEN least(statement_timestamp() + interval '15 seconds', to_timestamp(s.value)) END);
        PERFORM pg_sleep(0.1);
    END LOOP;
    IF key_field IS NULL THEN
        RAISE undefined_object USING
            MESSAGE = format('service "%s" has no document for %ssaga "%s"', service, 'version ' || version || ' of ', saga),
            DETAIL = (SELECT 'Stored: ' || coalesce(string_agg(format('%s version %s of service %s', d.definition, d.version, d.service), ', '
                                                               ORDER BY d.definition, d.version), 'none') || '.' FROM malote.saga_document d),
            HINT = 'Declare the saga, then restart the sidecar or run "malote migrate". A saga that is defined in Rust is started in Rust.';
    ELSIF octet_length(state) > 1000000 THEN
        RAISE program_limit_exceeded USING MESSAGE = format('the state takes %s bytes; the limit is 1000000', octet_length(state)),
            HINT = 'Store the data elsewhere and pass a reference.';
    ELSIF json_typeof(malote.require_json('the state', state)) <> 'object' THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the state is not a JSON object', HINT = 'Serialize it once, and pass it as text.';
    END IF;

    key := malote.readable_json(state) -> key_field;
    instance.key := CASE json_typeof(key) WHEN 'string' THEN key #>> '{}' WHEN 'number' THEN malote.key_as_integer(key::text) END;
    IF instance.key IS NULL OR malote.is_blank(instance.key) OR length(instance.key) > 255 OR instance.key ~ '[[:cntrl:]]' THEN
        RAISE invalid_parameter_value USING MESSAGE = format('the state has no valid key in its field "%s"', key_field),
            HINT = 'Set it to an integer, or to a string of 1 to 255 printable characters.';
    END IF;
    instance.id := malote.saga_id(saga, instance.key);
    instance.origin := malote.new_origin(malote.origin_hashes(instance.id, instance.definition, state));

    -- ON CONFLICT alone would wait for a coordinator that has updated the row
    INSERT INTO malote.saga (id, key, definition, version, status, heading, on_request, state, legs, entries, revision, steps, origin)
    SELECT instance.id, instance.key, instance.definition, instance.version, 'running', 'do', false, $3, '[]', 0, 0, '[]', instance.origin
     WHERE NOT EXISTS (SELECT FROM malote.saga s WHERE s.id = instance.id)
    ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    PERFORM malote.send_to_saga(service, instance, '{"timer":null}');
    RETURN true;
END
$$;

CREATE OR REPLACE FUNCTION malote.signal_saga(service text, saga text, key text, type text, payload text) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    instance constant malote.saga := malote.require_saga(service, saga, key);
    signal constant json := json_build_object('type', type, 'payload', malote.require_json('the payload', payload));
    awaited text[];
BEGIN
    -- the type is split because a migration replaces this prefix by the schema's name
    SELECT array_remove(array_agg(step #>> ARRAY['asks', member, 'type']), NULL) INTO awaited
      FROM malote.saga_steps(instance) AS step, unnest('{done,refused}'::text[]) AS member
     WHERE step #>> '{asks,command,type}' = 'malote' || '.saga.wait.v1';
    -- test_saga() stores no outline
    IF awaited IS NULL THEN
        SELECT array_remove(array_agg(step ->> member), NULL) INTO awaited
          FROM malote.saga_document d, json_array_elements(malote.readable_json(d.document) -> 'steps') AS stage,
               json_array_elements(coalesce(stage -> 'parallel', json_build_array(stage))) AS step, unnest('{wait,refused_by}'::text[]) AS member
         WHERE d.definition = instance.definition AND d.version = instance.version;
    END IF;
    IF (type = ANY (awaited)) IS NOT TRUE THEN
        RAISE invalid_parameter_value USING MESSAGE = format('version %s of saga "%s" never waits for %s; %s', instance.version, saga,
            coalesce(type, 'NULL'),
            coalesce('its signals are ' || nullif(array_to_string(awaited, ', '), ''), 'it has no step that waits for a signal'));
    END IF;
    IF NOT instance.removed THEN
        PERFORM malote.check_payload(type, convert_to(payload, 'UTF8'), 'application/json');
        PERFORM malote.send_to_saga(service, instance, json_build_object('timer', 'signal ' || type, 'signal', signal));
    END IF;
    RETURN instance.ended_at IS NULL;
END
$$;

-- The coordinator decides, and records a request that it denies.
CREATE OR REPLACE FUNCTION malote.cancel_saga(service text, saga text, key text, reason text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    instance constant malote.saga := malote.require_saga(service, saga, key);
    message uuid;
    is_accepted boolean;
BEGIN
    is_accepted := instance.ended_at IS NULL AND (instance.heading = 'undo' OR NOT EXISTS (
        SELECT FROM malote.saga_steps(instance) AS step, json_array_elements(malote.readable_json(instance.legs)) AS leg
         WHERE step ->> 'kind' = 'pivot' AND step ->> 'name' = split_part(leg ->> 'id', '#', 1) AND leg #>> '{state,is}' <> 'refused'));
    IF NOT instance.removed THEN
        message := malote.send_to_saga(service, instance, json_build_object('timer', false, 'cancel', json_build_object(
            'reason', left(reason, 1000),
            'denied', CASE WHEN instance.ended_at IS NOT NULL THEN 'the saga has ended'
                           WHEN NOT is_accepted THEN 'the saga is past the pivot and can only go forward' END)));
    END IF;
    INSERT INTO malote.saga_cancellation SELECT instance.id, message, coalesce(left($4, 1000), '') WHERE is_accepted;
    RETURN is_accepted;
END
$$;

CREATE OR REPLACE FUNCTION malote.read_saga(service text, saga text, key text) RETURNS json
LANGUAGE sql STABLE SET timezone = 'UTC' SET search_path = pg_catalog, pg_temp AS $$
    SELECT json_build_object('id', s.id, 'version', s.version, 'status', s.status, 'reason', s.reason, 'state', nullif(s.state, ''), 'waiting', (
               SELECT coalesce(json_agg(json_build_object('step', leg ->> 'id', 'since', asked.at, 'until', (
                          -- at most 1,000 years, which every client can parse
                          SELECT asked.at + least((step ->> 'deadline_ms')::float8, 3e13) * interval '1 millisecond' FROM malote.saga_steps(s) AS step
                           WHERE step ->> 'name' = split_part(leg ->> 'id', '#', 1) AND leg #>> '{state,is}' = 'asked')) ORDER BY n), '[]')
                 FROM json_array_elements(malote.readable_json(s.legs)) WITH ORDINALITY AS legs (leg, n),
                      LATERAL (SELECT coalesce(max(l.at), s.changed_at) AS at FROM malote.saga_log l
                                WHERE l.saga = s.id AND l.leg = legs.leg ->> 'id' AND l.what = 'asked') AS asked
                WHERE malote.readable_json(s.steps)::jsonb ? (leg ->> 'id')))
      FROM malote.saga_by_key($1, $2, $3) AS s WHERE s.id IS NOT NULL
$$;

-- From current/store/public/testing.sql.
-- For an application's tests, which run without a sidecar.

-- The fields are those of src/tokens.rs. Whoever may read the key can sign a token without this function.
CREATE OR REPLACE FUNCTION malote.test_token(service text, id uuid, type text, key text, is_command boolean DEFAULT false) RETURNS text
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    operation constant text := id || ':do:1:test';
    fields jsonb;
    body text;
BEGIN
    IF num_nulls(service, id, type) > 0 THEN
        RAISE null_value_not_allowed USING MESSAGE = 'test_token() needs a service, an id and a type';
    END IF;
    -- as load_token_key.sql
    IF NOT EXISTS (SELECT FROM malote.token_key) THEN
        INSERT INTO malote.token_key (secret) VALUES (uuid_send(gen_random_uuid()) || uuid_send(gen_random_uuid())) ON CONFLICT DO NOTHING;
    END IF;
    key := coalesce(key, id::text);
    fields := jsonb_build_object(
        'consumer', service, 'request', uuid_hash_extended(gen_random_uuid(), 0), 'id', id, 'own_id', id,
        -- a duplicate stays one after midnight
        'day', coalesce((SELECT min(i.day) FROM malote.inbox i WHERE i.consumer = service AND i.event_id = id),
                        (malote.clock() AT TIME ZONE 'UTC')::date),
        'source', 'test', 'topic', type, 'lane', key,
        'headers', jsonb_build_object('source', service, 'correlationid', id, 'causationid', id),
        'id_seed', id || service, 'id_millis', floor(extract(epoch FROM malote.clock()) * 1000),
        -- a test may stop in a debugger
        'timeout_ms', 86400000);
    IF is_command THEN
        fields := fields || jsonb_build_object('key', key, 'operation', operation, 'address', jsonb_build_object(
            'malotesaga', 'test', 'malotesagaversion', '1', 'malotesagaid', id, 'malotesagaoperation', operation));
    END IF;
    body := replace(encode(convert_to(fields::text, 'UTF8'), 'base64'), E'\n', '');
    RETURN (SELECT encode(sha256(k.secret || sha256(k.secret || convert_to(body, 'UTF8'))), 'hex') || '.' || body FROM malote.token_key k);
END
$$;

-- It scans both tables. A binary payload is null.
CREATE OR REPLACE FUNCTION malote.test_published(id uuid) RETURNS json
LANGUAGE sql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
    SELECT coalesce(json_agg(json_build_object(
               'id', e.id, 'type', type, 'topic', coalesce(topic, type), 'key', coalesce(key, e.id::text),
               'payload', CASE WHEN malote.is_binary(headers ->> 'datacontenttype') IS NOT TRUE THEN convert_from(payload, 'UTF8') END,
               'due_at', due_at, 'is_reply', headers ->> 'malotesagaoperation' IS NOT NULL) ORDER BY created_at, seq), '[]')
      FROM (SELECT o.id, type, topic, key, headers, payload, NULL AS due_at, created_at, seq FROM malote.outbox o
            UNION ALL
            SELECT s.id, type, topic, key, headers, payload, due_at, created_at, NULL FROM malote.scheduled s) AS e
     WHERE CASE WHEN strpos(headers::text, $1::text) > 0 THEN headers ->> 'causationid' = $1::text END
$$;

-- Returns whether it has stored the document.
CREATE OR REPLACE FUNCTION malote.test_saga(service text, document text) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    fields constant json := malote.readable_json(malote.require_json('the document', document)::text);
    name constant text := fields ->> 'saga';
    number constant bigint := fields ->> 'version';
BEGIN
    IF num_nulls(service, name, number, fields ->> 'key') > 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'test_saga() needs a service, and a document with "saga", "version" and "key"';
    END IF;
    -- an unchanged document takes no lock, for which parallel tests would wait
    INSERT INTO malote.saga_document (definition, version, service, key, document)
    SELECT name, number, $1, fields ->> 'key', $2
     WHERE NOT EXISTS (SELECT FROM malote.saga_definition d WHERE (d.definition, d.version) = (name, number))
       AND NOT EXISTS (SELECT FROM malote.saga_document d WHERE (d.definition, d.version, d.service, d.document) = (name, number, $1, $2))
    ON CONFLICT (definition, version) DO UPDATE SET service = excluded.service, key = excluded.key, document = excluded.document;
    RETURN FOUND;
END
$$;

SET LOCAL check_function_bodies = DEFAULT;
-- END GENERATED

-- Changes that need the new functions, such as views and triggers.

-- A trigger, so that an earlier release's erasure removes the detail too.
CREATE TRIGGER erase_failure_detail BEFORE UPDATE OF key ON malote.dead FOR EACH ROW
  WHEN (NEW.key IS NULL AND NEW.failure_detail IS NOT NULL) EXECUTE FUNCTION malote.erase_failure_detail();

-- The functions now fix their search path, which a user's trigger on one of the tables would inherit. So its function gets the
-- session's default path, unless other tables use it too: their callers may rely on paths of their own.
DO $$
DECLARE
    namespace constant oid := (SELECT relnamespace FROM pg_class WHERE oid = 'malote.outbox'::regclass);
    own_path constant text := current_setting('search_path');
    default_path constant text := (SELECT reset_val FROM pg_settings WHERE name = 'search_path');
    routine regprocedure;
    may_alter boolean;
    statement text;
BEGIN
    FOR routine, may_alter IN
        SELECT p.oid, bool_and(c.relnamespace = namespace AND pg_has_role(p.proowner, 'USAGE')
                               AND has_schema_privilege(p.pronamespace, 'USAGE'))
          FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid JOIN pg_proc p ON p.oid = t.tgfoid
         WHERE NOT t.tgisinternal AND p.pronamespace NOT IN (namespace, 'pg_catalog'::regnamespace)
           AND p.proconfig::text LIKE '%search_path=%' IS NOT TRUE
         GROUP BY p.oid HAVING bool_or(c.relnamespace = namespace)
    LOOP
        IF may_alter THEN
            statement := format('ALTER FUNCTION %s SET search_path FROM CURRENT', routine);
            PERFORM set_config('search_path', default_path, true);
            EXECUTE statement;
            PERFORM pg_catalog.set_config('search_path', own_path, true);
            RAISE WARNING 'trigger function % now has the fixed search path %', routine, default_path;
        ELSE
            RAISE WARNING 'trigger function % now runs with the search path pg_catalog; if it has unqualified names, run ALTER FUNCTION % SET search_path = public',
                routine, routine;
        END IF;
    END LOOP;
END $$;

-- BEGIN GENERATED privileges
-- The owners and grants of the store's new objects (see existing.sql). They belong to the owner of the outbox, even if a superuser
-- migrates, and an upgrade needs no new grant. keep_readers.sql adds the roles that can read every table.
DO $$
DECLARE
    outbox constant pg_class := (SELECT c FROM pg_class c WHERE oid = 'malote.outbox'::regclass);
    object record;
BEGIN
    -- an identity's sequence follows its table
    FOR object IN
        SELECT c.oid::regclass AS id, c.relname AS name, c.relkind AS kind FROM pg_class c
         WHERE c.relnamespace = outbox.relnamespace AND c.relkind IN ('r', 'p', 'v', 'S')
           AND c.oid <> ALL (current_setting('malote_migration.relations')::oid[])
           AND (c.relkind <> 'S' OR NOT EXISTS (
               SELECT FROM pg_depend d WHERE d.classid = 'pg_class'::regclass AND d.objid = c.oid AND d.deptype IN ('a', 'i')))
    LOOP
        EXECUTE format('ALTER TABLE %s OWNER TO %s', object.id, outbox.relowner::regrole);

        -- A table gets the privileges of one that the same roles use.
        IF object.kind IN ('r', 'p') THEN
            PERFORM malote.grant_like(object.id, CASE
                WHEN object.name = 'given_id' THEN 'malote.outbox'
                WHEN object.name IN ('consumer_name', 'consumer_offset', 'consumer_seek', 'consumer_start', 'registration', 'store_identity')
                    THEN 'malote.custody'
                WHEN object.name IN ('declaration', 'traffic') THEN 'malote.release'
                WHEN object.name IN ('difference', 'type_limit') THEN 'malote.pause'
                WHEN object.name = 'saga_document' THEN 'malote.saga_definition'
                WHEN object.name = 'saga_cancellation' THEN 'malote.saga_log'
                ELSE 'malote.dead'
            END::regclass);
        END IF;

        -- Read-only roles are granted their tables by name, and would lack these. They hold no payloads, and a reader still needs
        -- USAGE on the schema. pg_dump reads the sequence, and the views check their caller.
        IF object.name IN ('consumer_offset', 'consumer_seek', 'consumer_start', 'declaration', 'notify_until', 'registration', 'traffic',
                           'pending_operation', 'type_limit', 'visible_finding') THEN
            EXECUTE format('GRANT SELECT ON %s TO PUBLIC', object.id);
        ELSIF object.name = 'publisher_given_id' THEN
            EXECUTE format('GRANT SELECT, INSERT ON %s TO PUBLIC', object.id);
        END IF;
    END LOOP;

    FOR object IN
        SELECT oid::regprocedure AS id, proname AS name, oidvectortypes(proargtypes) AS arguments FROM pg_proc
         WHERE pronamespace = outbox.relnamespace AND oid <> ALL (current_setting('malote_migration.routines')::oid[])
    LOOP
        EXECUTE format('ALTER ROUTINE %s OWNER TO %s', object.id, outbox.relowner::regrole);

        -- These keep the database's default privileges.
        CONTINUE WHEN object.name IN (
            'clock', 'grant_like', 'clear_uncalled', 'report_ignored_seek', 'require_reply', 'authorize_maintenance', 'lock_partition',
            'add_partition', 'create_outbox_partition', 'create_inbox_partition', 'empty_outbox_partition', 'empty_inbox_partition',
            'drop_partition');
        CONTINUE WHEN object.name = 'publish' AND object.arguments ~ '^text, (text|json|jsonb), text, text, json$';

        -- For databases whose default privileges revoke EXECUTE. A caller still needs its privileges on the tables, so a SECURITY
        -- DEFINER function must be safe for any caller.
        EXECUTE format('GRANT EXECUTE ON ROUTINE %s TO PUBLIC', object.id);
    END LOOP;
END $$;
-- END GENERATED
