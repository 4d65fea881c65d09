-- The migration of release 0.7.0. scripts/migration rewrites the generated blocks.

-- BEGIN GENERATED existing
-- Notes the objects that exist before a migration, so that privileges.sql changes only new ones: an operator may have changed the
-- owners and privileges of the others.
SELECT set_config('malote_migration.relations', ARRAY(SELECT oid FROM pg_class WHERE relnamespace = n.oid)::text, true),
       set_config('malote_migration.routines', ARRAY(SELECT oid FROM pg_proc WHERE pronamespace = n.oid)::text, true)
  FROM pg_namespace n WHERE n.oid = to_regnamespace(rtrim('malote.', '.'));
-- END GENERATED

-- Changes to tables and indexes, and dropped functions.
CREATE TABLE malote.placement (
    topic       text PRIMARY KEY,
    -- NULL while the topic's keys fit none
    partitioner text,
    -- how many partitions are used; NULL for `*`
    partitions  bigint,
    -- whether nothing is published to the topic until a setting changes
    is_waiting  boolean NOT NULL DEFAULT false
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
-- the relays of adopted tables have no lease, and record themselves as settings
INSERT INTO malote.placement (topic, partitioner)
SELECT '*', 'java' WHERE EXISTS (SELECT FROM malote.relay WHERE name NOT LIKE 'janitor %')
                      OR EXISTS (SELECT FROM malote.setting WHERE starts_with(name, 'publishes:'));
CREATE TABLE malote.topic_format (
    consumer text NOT NULL,
    topic    text NOT NULL,
    -- a malote::RecordFormat, as JSON
    format   text NOT NULL,
    PRIMARY KEY (consumer, topic)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE TABLE malote.missed_type (
    consumer text        NOT NULL,
    topic    text        NOT NULL,
    -- the type, or the pattern of the former handler
    type     text        NOT NULL,
    events   bigint      NOT NULL,
    -- the time of the oldest event
    first_at timestamptz NOT NULL,
    PRIMARY KEY (consumer, topic, type)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
ALTER TABLE malote.saga ADD COLUMN seeds_children boolean;
ALTER TABLE malote.saga_document ADD COLUMN real_undos jsonb, ADD COLUMN renamed_replies jsonb, ADD COLUMN unhashed_defaults text,
    ADD COLUMN has_kept_functions boolean;
ALTER TABLE malote.saga_signal ADD COLUMN digest text, ADD COLUMN envelope uuid;
DROP FUNCTION malote.claim_wait(malote.saga, text), malote.send_to_saga(text, malote.saga, json);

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

-- A token is SIGNATURE.BODY. A sidecar signs it with the key in token_key, which proves that it uses this database.
-- The planner inlines this function, so it sets no search path.
CREATE OR REPLACE FUNCTION malote.token_signature(secret bytea, body bytea) RETURNS text
LANGUAGE sql IMMUTABLE AS $$ SELECT encode(sha256(secret || sha256(secret || body)), 'hex') $$;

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

-- The fields of an effect's token that is no longer admitted. It takes the operation's lock. `caller` is the function that an error names.
CREATE OR REPLACE FUNCTION malote.lock_late_attempt(token text, caller text) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    body constant text := split_part(token, '.', 2);
    attempt jsonb;
BEGIN
    -- as in admit
    PERFORM FROM malote.token_key k
     WHERE malote.token_signature(k.secret, convert_to(body, 'UTF8')) = split_part(token, '.', 1);
    IF NOT FOUND THEN
        RAISE invalid_parameter_value USING MESSAGE = caller || '(): the token is not from a sidecar of this database',
            HINT = 'The application and the sidecar''s --store must use the same database and schema.';
    END IF;
    attempt := convert_from(decode(body, 'base64'), 'UTF8');
    IF attempt ->> 'operation' IS NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = caller || '(): the token is not that of a saga''s command';
    END IF;
    PERFORM pg_advisory_xact_lock(
        hashtextextended('malote operation malote. ' || (attempt ->> 'consumer') || ' ' || (attempt ->> 'operation'), 0));
    RETURN attempt;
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

-- The type among `replies`, the keys of an object, that `type` stands for. That is `type` itself, unless one of the two belongs to a
-- renamed step: any release may send the deferred reply for a saga of any version. SECURITY DEFINER for the same reason.
CREATE OR REPLACE FUNCTION malote.matching_reply(service text, replies jsonb, type text) RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT coalesce(min(name), $3)
      FROM malote.saga_document d, jsonb_each_text(d.renamed_replies) AS renamed, unnest(ARRAY[renamed.key, renamed.value]) AS name
     WHERE NOT $2 ? $3 AND d.service = $1 AND $3 IN (renamed.key, renamed.value) AND $2 ? name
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
-- plan from when the table was empty (docs/design/speed.md).
CREATE OR REPLACE FUNCTION malote.end_flows(token text) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    body constant text := split_part(token, '.', 2);
    admission jsonb;
BEGIN
    PERFORM FROM malote.token_key k
     WHERE malote.token_signature(k.secret, convert_to(body, 'UTF8')) = split_part(token, '.', 1);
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

-- From current/store/internal/header_checks.sql.
-- Detects headers that are valid, but evidently not what the caller meant.

-- A shortcut for the usual headers, which need no check_header. `value` is JSON.
CREATE OR REPLACE FUNCTION malote.is_plain_header(name text, attribute text, value text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT name = attribute AND value ~ '^"[a-z0-9_:/-]+"$' AND CASE WHEN name = 'traceparent'
        THEN value LIKE '"00-________________________________-________________-0_"'
        ELSE octet_length(value) < 36 AND value <> ALL (ARRAY['"undefined"', '"null"']) AND name NOT LIKE 'data%'
             AND name <> ALL ('{"",sequence,specversion,type,partitionkey,malotegivenid,tracestate}') END
$$;

-- Reports a header that would not reach a consumer as it was given. The rules mirror rows/outbox.rs and wire/ in malote-core,
-- and the sidecar's request.
CREATE OR REPLACE FUNCTION malote.check_header(type text, key text, headers json, name text, value json) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    attribute constant text := malote.attribute_name(name);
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
            fault := ARRAY['looks like ' || malote.detect_encoding(content), 'Pass a string.'];
        END IF;
    ELSIF attribute = 'correlationid' AND octet_length(convert_to(content, 'UTF8')) > 4096 THEN
        fault := ARRAY['is not delivered', 'The limit is 4096 bytes.'];
    ELSIF attribute = ANY ('{source,correlationid,causationid}') THEN
        fault := ARRAY[malote.identifier_fault(content), 'Pass the value as a plain string, or null for the default.'];
    ELSIF attribute = 'datacontenttype' AND content ~* '^[[:space:]"]*application/cloudevents' THEN
        fault := ARRAY['makes consumers ignore the type, the id and the other headers',
                       'Pass the CloudEvent''s data as the payload, and its attributes as headers.'];
    ELSE
        fault := ARRAY['looks like ' || malote.detect_encoding(content), 'Pass the value as a plain string.'];
    END IF;
    IF fault[1] IS NOT NULL THEN
        PERFORM malote.report_mistake(type, format('header "%s" %s', name, fault[1]), fault[2]);
    END IF;
END
$$;

-- Raises an error for what malote-core's wire/time.rs cannot read.
CREATE OR REPLACE FUNCTION malote.check_time(value text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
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
$$;

-- Raises an error for what malote-core's wire/record_headers.rs refuses.
CREATE OR REPLACE FUNCTION malote.check_record_headers(headers json) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    header record;
BEGIN
    IF json_typeof(headers) <> 'object' THEN
        RAISE invalid_parameter_value USING MESSAGE = format('the record headers are a JSON %s, not an object', json_typeof(headers)),
            HINT = 'If they are a string, they may have been encoded twice.';
    END IF;
    FOR header IN SELECT h.key AS name, json_typeof(h.value) AS kind FROM json_each(headers) h WHERE json_typeof(h.value) <> 'null' LOOP
        IF lower(header.name COLLATE "C") ~ '^(ce[-_]|malote-)|^(content-type|traceparent|tracestate|)$' THEN
            RAISE invalid_parameter_value USING MESSAGE = format('the name "%s" of a record header is reserved', header.name),
                HINT = 'Pass CloudEvents attributes, the content type and the trace as headers, or choose another name.';
        ELSIF header.kind <> 'string' THEN
            RAISE invalid_parameter_value USING MESSAGE = format('record header "%s" is a JSON %s', header.name, header.kind),
                HINT = 'Pass a string.';
        END IF;
    END LOOP;
END
$$;

-- From current/store/internal/headers.sql.
-- The headers of a published event.

-- A header's name on the wire, as in malote-core's wire/write.rs.
CREATE OR REPLACE FUNCTION malote.attribute_name(header text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$ SELECT lower(regexp_replace(header, '[^a-zA-Z0-9]', '', 'g') COLLATE "C") $$;

-- As text, which keeps the order and spelling of the other headers.
CREATE OR REPLACE FUNCTION malote.prepend_header(headers json, name text, value text) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT concat('{"', name, '":', to_json(value), CASE WHEN strpos(headers::text, '"') > 0 THEN ',' END,
                  substr(headers::text, strpos(headers::text, '{') + 1))::json
$$;

-- Turns the argument `id` into the header.
CREATE OR REPLACE FUNCTION malote.add_id_header(headers json, id text) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    fault constant text := malote.identifier_fault(id);
BEGIN
    IF fault IS NOT NULL THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the id ' || fault, HINT = 'Pass it as a plain string, or NULL for a generated id.';
    ELSIF EXISTS (SELECT FROM json_each_text(headers) h WHERE lower(h.key COLLATE "C") = 'id' AND h.value <> id) THEN
        RAISE invalid_parameter_value USING MESSAGE = 'the id differs from the header "id"', HINT = 'Pass only one of them.';
    END IF;
    RETURN malote.prepend_header(headers, 'id', id);
END
$$;

-- Turns the argument `record_headers` into the attribute that carries them; see malote-core's wire/record_headers.rs.
CREATE OR REPLACE FUNCTION malote.add_record_headers(headers json, record_headers json) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- publish_event would drop it
    IF json_typeof(record_headers) = 'string' THEN
        PERFORM malote.check_record_headers(record_headers);
    END IF;
    RETURN CASE
        -- publish_event refuses headers that are no object
        WHEN record_headers IS NULL OR json_typeof(headers) NOT IN ('object', 'null') THEN headers
        ELSE concat(CASE WHEN strpos(headers::text, '"') > 0 THEN left(rtrim(headers::text, E' \t\r\n'), -1) || ',' ELSE '{' END,
                    '"maloterecordheaders":', record_headers, '}')::json END;
END
$$;

-- Adds the attributes of an admission that the headers lack.
CREATE OR REPLACE FUNCTION malote.inherit_headers(headers json, admission jsonb) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    missing jsonb;
BEGIN
    IF strpos(headers::text, '"') = 0 THEN
        RETURN coalesce(admission -> 'headers', '{}');
    END IF;
    missing := (admission -> 'headers')
               - ARRAY(SELECT malote.attribute_name(h.key) FROM json_each(headers) h WHERE json_typeof(h.value) <> 'null');
    -- last, where they also replace a header that is null; json_strip_nulls removes the spaces
    RETURN left(rtrim(headers::text, E' \t\r\n'), -1)
           || CASE WHEN missing <> '{}' THEN ',' || substr(json_strip_nulls(missing::json)::text, 2) ELSE '}' END;
END
$$;

-- Checks the headers, and returns what publish_event needs of them. `size` is their part of Envelope::size, without the source.
CREATE OR REPLACE FUNCTION malote.read_headers(
    type text, key text, headers json, inherited jsonb,
    OUT given_id text, OUT source text, OUT content_type text, OUT is_correlated boolean, OUT size bigint
) LANGUAGE plpgsql VOLATILE AS $$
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
        attribute := malote.attribute_name(header.name);
        IF header.name = ANY ('{id,Id,iD,ID}') THEN
            fault := CASE WHEN header.kind IN ('string', 'number') THEN malote.identifier_fault(header.text) ELSE 'is a JSON ' || header.kind END;
            IF fault IS NULL THEN
                given_id := header.text;
            ELSE
                -- as an id, it could make all events repeats of the first
                PERFORM malote.report_mistake(type, format('header "%s" %s, and is not used as the id', header.name, fault),
                    'Pass it as a plain string, or null for a generated id.');
            END IF;
        ELSIF header.name = 'maloterecordheaders' THEN
            ignored := malote.check_record_headers(header.value);
        -- the caller cannot correct what it inherits
        ELSIF header.text IS DISTINCT FROM inherited ->> header.name AND NOT malote.is_plain_header(header.name, attribute, header.value::text) THEN
            ignored := malote.check_header(type, key, headers, header.name, header.value);
        END IF;
        IF seen ->> attribute <> header.text THEN
            PERFORM malote.report_mistake(type, format('header "%s" is given twice, and only one value is delivered', attribute),
                'Names are sent in lower case, with only the characters a-z and 0-9.');
        END IF;
        seen := seen || jsonb_build_object(attribute, header.text);

        CASE header.name
        WHEN 'source' THEN
            source := CASE WHEN NOT malote.is_blank(header.text) THEN header.text END;
        WHEN 'datacontenttype' THEN
            content_type := header.text;
        WHEN 'time' THEN
            ignored := malote.check_time(header.text);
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
$$;

-- From current/store/internal/note_lineage.sql.
-- Detects that the database was restored, moved or failed over, and records an incident for each service with sagas of functions.
--
-- A step of such a saga calls a function of the application, which may charge a card. After a restore, the saga could call it again.
-- Messages on a broker would show that, but if the message log is in this database, the restore has taken it back too. So this compares the
-- database's *lineage* with what the last process has stored: the server's ID, its WAL timeline, and the OIDs of the database and of a
-- table. A restore from a dump changes an OID, and a recovery or a failover begins a new timeline.
--
-- `is_witness`: the caller has run through a failover to a synchronous standby. That loses no commit, so a new timeline is excused.
CREATE OR REPLACE FUNCTION malote.note_lineage(is_witness boolean) RETURNS void
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' AS $$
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
        -- the first 8 hexadecimal digits of a WAL file's name
        timeline := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state OR internal_error THEN
    END;
    known := ARRAY(SELECT name FROM malote.setting WHERE starts_with(name, 'lineage:'));
    WITH stored AS (
        INSERT INTO malote.setting AS s (name, value)
        SELECT 'lineage:' || part, value FROM (
            VALUES ('server', server::bigint), ('timeline', timeline), ('tables', 'malote.saga'::regclass::oid::bigint),
                   ('database', (SELECT oid::bigint FROM pg_database WHERE datname = current_database()))) AS parts (part, value)
         WHERE value IS NOT NULL
        ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE s.value <> excluded.value
        RETURNING name)
    -- `stored` has the parts that are new or have changed, and one that is stored for the first time is no change
    SELECT array_agg(name) INTO changed FROM stored WHERE name = ANY (known) AND NOT (is_witness AND name = 'lineage:timeline');
    IF changed IS NULL THEN
        RETURN;
    END IF;
    INSERT INTO malote.incident (kind, service, detail)
    SELECT 'database-restored', own.service, concat(
               'the database was restored, moved or failed over. Unfinished sagas of functions: ', count(s.id) FILTER (WHERE s.ended_at IS NULL),
               '. Last change to a saga: ' || to_char(max(s.changed_at), 'YYYY-MM-DD"T"HH24:MI:SS"Z"'))
      -- libraries set `stuck_on_failure` on steps that are functions
      FROM (SELECT DISTINCT service, definition FROM malote.saga_document WHERE document ~ '"stuck_on_failure"\s*:\s*true') AS own
      LEFT JOIN malote.saga s USING (definition) GROUP BY own.service;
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
                          malotesagaoperation,malotesagaundoes,malotesagaorigin,malotesagarun}'::text[] = '{}') IS NOT FALSE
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
        -- a handler of 0.6.0 takes its event's record headers for an attribute, and may pass that on
        IF json_typeof(headers -> 'maloterecordheaders') = 'string' THEN
            headers := headers::jsonb - 'maloterecordheaders';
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

-- Converts a text payload that has headers. In bytea, a replacement character may be data; in text, it shows that bytes were lost.
CREATE OR REPLACE FUNCTION malote.checked_text(type text, payload text, headers json) RETURNS bytea
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF strpos(headers::text, '"datacontenttype"') > 0 THEN
        IF malote.is_binary(headers ->> 'datacontenttype') AND position(decode('efbfbd', 'hex') IN convert_to(payload, 'UTF8')) > 0 THEN
            PERFORM malote.report_mistake(type, 'the payload looks like bytes that were damaged by a conversion to text',
                'Pass the bytes themselves, and cast the parameter to bytea.');
        END IF;
    END IF;
    RETURN convert_to(payload, 'UTF8');
END
$$;

-- Converts the payload for publish_event.
CREATE OR REPLACE FUNCTION malote.publish_payload(
    type text, payload text, key text, topic text, headers json, due_at timestamptz DEFAULT NULL, id text DEFAULT NULL
) RETURNS uuid LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF strpos(headers::text, '"datacontenttype"') > 0 THEN
        RETURN malote.publish_event(type, malote.checked_text(type, payload, headers), key, topic, headers, due_at, id);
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

-- From current/store/internal/saga_documents.sql.
-- Compares the saga document that an application passes to start_checked_saga() with the stored one of the same version.
--
-- Suppose that a developer adds a step, but forgets to raise the version. The sidecar would run the stored steps, and the new one never.
-- So the start fails if the two differ. It runs in the application's transaction, so the comparison is in SQL. Two spellings of one
-- document must count as equal, so each is first brought into a *canonical* form, with its defaults written out.
-- malote_core::internal::document defines that form, and tests/postgres/saga_documents.rs checks that these functions agree with it.

-- The members that are stated: no comment, and nothing that is null, false or empty.
CREATE OR REPLACE FUNCTION malote.stated_members(object jsonb) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN (SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each(nullif(object, 'null'))
             WHERE key <> '$comment' AND value NOT IN ('null', 'false', '{}', '[]'));
END
$$;

-- A duration in the largest unit that divides it: both "1m30s" and "90000ms" become "90s".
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

-- A *mapping* says where each field of a message or of the state gets its value: from a path such as "state.note", from a constant
-- {"value": 1}, or from a nested mapping {"fields": ...}. A `?` after a path skips the field if the source is absent or null, whereas
-- {"nullable": PATH} gives null then. Its path may be written with or without `?`, and the canonical form has it.
-- A list of names is short for copying those fields from `root`: ["note?"] becomes {"note": "state.note?"}.
CREATE OR REPLACE FUNCTION malote.canonical_mapping(mapping jsonb, root text) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    IF jsonb_typeof(mapping) = 'array' THEN
        RETURN (SELECT coalesce(jsonb_object_agg(rtrim(name, '?'), root || '.' || name), '{}') FROM jsonb_array_elements_text(mapping) AS name);
    -- no value is an object, so there are only paths, which are canonical already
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

-- A step's `when` is one comparison, or a list of conditions under `all` or `any`. A list of one condition becomes that condition. The
-- values that a comparison lists are sorted, because their order has no meaning.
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

-- Takes a saga's steps, the steps within a `parallel`, or a step's compensations. A `parallel` of one step becomes that step.
-- `has_names`: whether a step without a name is named after what it sends or waits for. Compensations are not.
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
            -- the default time limit is 30s for a command, or 5m if it is sent only once and its failure makes the saga stuck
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
-- `stored` and `given` are the parts of the two documents at `path`. `unstable` is a JSON array of the fields whose constants a library may
-- have written differently in each process, such as a set in any order, or a default that follows the clock.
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
    -- Tolerates a difference in an unstable field's constant, which is under `defaults`, within a {"value": ...}, or is that object itself.
    -- The given document may omit the field, or have the same elements in another order.
    IF unstable ?| path AND (path[1] = 'defaults' OR 'value' = ANY (path) OR stored -> 'value' IS NOT NULL)
       AND (given IS NULL AND unstable ? name OR jsonb_typeof(given) = 'array' AND given @> stored AND stored @> given)
    THEN
        RETURN NULL;
    END IF;
    -- If all fields of such an object are omitted, the canonical form drops the object. Compare it as empty, so that the rule above is
    -- applied to each field.
    IF given IS NULL AND name IN ('defaults', 'fields') AND stored <> '{}' THEN
        given := '{}';
    END IF;

    -- descend into objects and lists of steps; any other values differ as a whole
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

-- The paths of the fields that a JSON Schema describes, such as `lines[].price`, where `[]` stands for every element or map entry.
-- A union (`anyOf`, `oneOf`) has several *variants*. A path does not say which, so it is returned once for each variant that has it.
-- The four branches follow a local `$ref`, lists of schemas, the schema of all elements, and properties. `followed` has the references on
-- the way here, so that a recursive type ends.
CREATE OR REPLACE FUNCTION malote.schema_fields(root jsonb) RETURNS SETOF text
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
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
$$;

-- A nested field (its path has `.` or `[`) in which two schemas differ, or NULL. A path occurs once for each variant of a union, so it is
-- counted: +1 for each time in `stored`, and -1 in `given`. The sum is positive if `given` lacks the field, and negative if it adds it.
-- `is_lower`: the application also defines a higher version of this saga. The two may share nested types in its code, so a field that was
-- added for the higher one appears in this one too, and is tolerated.
-- `x-malote-variants` counts as a union only if both have it, since the libraries of 0.6.0 do not write it.
-- A stored schema that has only malote's own keywords describes no fields, and so differs from none.
-- JIT is off, because the planner's high estimates for schema_fields() would start the compiler.
CREATE OR REPLACE FUNCTION malote.member_difference(stored jsonb, given jsonb, is_lower boolean) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT SET jit = off AS $$
BEGIN
    IF stored = given OR stored - ARRAY['type', 'x-malote-effects', 'x-malote-nullable', 'x-malote-undos'] = '{}' THEN
        RETURN NULL;
    ELSIF strpos(stored::text, '"x-malote-variants":') > 0 AND strpos(given::text, '"x-malote-variants":') > 0 THEN
        stored := replace(stored::text, '"x-malote-variants":', '"anyOf":');
        given := replace(given::text, '"x-malote-variants":', '"anyOf":');
    END IF;
    RETURN (SELECT path FROM (VALUES (stored, 1), (given, -1)) AS schemas (root, sign), malote.schema_fields(root) AS path
             WHERE path ~ '[.[]' GROUP BY path HAVING sum(sign) > 0 OR (sum(sign) < 0 AND NOT is_lower) ORDER BY path LIMIT 1);
END
$$;

-- Returns true if the stored document of this version is equal, and false if there is none. Raises an error if it differs. The canonical
-- forms are compared first, and then the nested fields of the state. The loop repeats only under `malote dev`.
--
-- The comparison takes longer than the rest of a start, so the session keeps the hashes of the latest pairs that were equal. A hash
-- covers both documents, so it is valid for any caller, and after any change of the stored one. `known` has the latest 64, and `pair` is
-- the present one. set_config() adds it, and never returns NULL, so that RETURN gives true.
CREATE OR REPLACE FUNCTION malote.require_same_saga(service text, document jsonb, unstable jsonb) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    saga_name constant text := document ->> 'saga';
    saga_version constant bigint := document ->> 'version';
    known constant text := coalesce(current_setting('malote_cache.equal_sagas', true), '');
    pair text;
    given jsonb;
    -- Libraries pass the JSON Schema of the state, and whether they also define a higher version, in the document's `$comment`. The
    -- canonical form omits that member, and the functions of 0.5.0 ignore it.
    given_schema constant jsonb := document #> '{$comment,state}';
    is_lower constant boolean := document @> '{"$comment": {"is_lower": true}}';
    stored_text text;
    stored jsonb;
    stored_schema text;
    difference text;
BEGIN
    LOOP
        SELECT d.document, d.state_schema INTO stored_text, stored_schema FROM malote.saga_document d
         WHERE d.definition = saga_name AND d.version = saga_version AND d.service = $1;
        IF NOT FOUND THEN
            RETURN false;
        END IF;
        pair := left(encode(sha256(convert_to(ARRAY[stored_text, stored_schema, $2::text, $3::text]::text, 'UTF8')), 'hex'), 32) || ' ';
        IF strpos(known, pair) > 0 THEN
            RETURN true;
        END IF;
        stored := malote.readable_json(stored_text)::jsonb;
        given := malote.canonical_saga($2);
        difference := NULL;
        IF stored::text <> given::text THEN
            -- a stored document is normally canonical, but test_saga() stores one as it is written
            difference := malote.saga_difference(malote.canonical_saga(stored), given, unstable, '{}');
        END IF;
        IF difference IS NULL AND given_schema IS NOT NULL THEN
            difference := 'the nested field ' || malote.member_difference(
                malote.readable_json(stored_schema)::jsonb, given_schema, is_lower);
        END IF;
        IF difference IS NULL THEN
            RETURN set_config('malote_cache.equal_sagas', left(pair || known, 64 * length(pair)), false) IS NOT NULL;
        END IF;
        -- The documents differ. `malote dev` is about to replace an edited version, unless that has unfinished sagas. Only it sets
        -- `saga-document-wait`, the seconds for which to wait and compare again.
        EXIT WHEN NOT has_table_privilege('malote.setting', 'SELECT');
        EXIT WHEN NOT EXISTS (SELECT FROM malote.setting s WHERE s.name = 'saga-document-wait'
                                 AND clock_timestamp() < statement_timestamp() + s.value * interval '1 second');
        EXIT WHEN EXISTS (SELECT FROM malote.saga s WHERE s.definition = saga_name AND s.version = saga_version AND s.ended_at IS NULL);
        PERFORM pg_sleep(0.1);
    END LOOP;
    RAISE object_not_in_prerequisite_state USING
        MESSAGE = format('version %s of saga "%s" differs from the stored document of this version at %s; give it a new version, such as %s',
                         saga_version, saga_name, difference, (SELECT max(d.version) + 1 FROM malote.saga_document d WHERE d.definition = saga_name)),
        HINT = CASE WHEN is_lower THEN 'If it shares an edited type with a higher version, give it a copy of the earlier type instead.'
                    ELSE 'Then update the declaration file, and restart the sidecar or run "malote migrate".' END;
END
$$;

-- From current/store/internal/saga_origins.sql.
-- Computes the *origin* of a new saga, which tells it from an earlier one with the same ID.
--
-- Suppose that a restore has lost order 42, and that another order gets that key. Replies to the first must not advance the second, but
-- the same order, started again, may continue. So an origin is START.HORIZON.HASHES. Equal hashes of the initial state, or of the event
-- that caused the start, show the same order. The horizon is the time up to which ended sagas have been forgotten, so that their IDs are
-- free again. `saga/restore/origins.rs` in malote-core compares origins.

-- What causes a start in this transaction, as a text that is the same after a restore. NULL outside a handler.
-- For an event, that is its ID. But a saga's command gets a random ID, so the cause of a *child*, which a function of a *parent* saga
-- starts, is the parent's seed and the call: the operation of a step or an undo, or the parent's end. A parent without `unique_keys` has
-- no seed, and gives the hash that would be in it. Another order with the parent's key thus has other children.
-- The row of another service's parent is not in this database, but its command has that hash, in the origin. If such a parent began
-- before this database had release 0.7.0, its child may have begun under the command's ID, and keeps that. SECURITY DEFINER, because an
-- application's role cannot read the migrations.
CREATE OR REPLACE FUNCTION malote.start_cause() RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    parent constant uuid := coalesce(admission #>> '{address,malotesagaid}', admission ->> 'ended_saga');
    -- without the attempt's number: a refusal rolls back its child, and need not happen again after a restore
    operation constant text := regexp_replace(admission #>> '{address,malotesagaoperation}', ':(do|undo):[0-9]+:', $e$:\1:$e$);
    origin constant text := admission #>> '{address,malotesagaorigin}';
    cause text;
BEGIN
    IF parent IS NOT NULL THEN
        SELECT coalesce(split_part(s.seed, '.', 2), nullif(split_part(s.origin, '.', 4), ''), split_part(s.origin, '.', 3))
               || ' ' || coalesce(operation, parent || ':end')
          INTO cause FROM malote.saga s WHERE s.id = parent AND s.seeds_children AND NOT s.removed;
    END IF;
    IF cause IS NULL AND origin IS NOT NULL AND NOT EXISTS (SELECT FROM malote.saga s WHERE s.id = parent) THEN
        SELECT coalesce(nullif(split_part(origin, '.', 4), ''), split_part(origin, '.', 3)) || ' ' || operation
          INTO cause FROM malote.migration m
         WHERE m.version = 41 AND substring(origin FROM '^[0-9]{1,18}')::bigint >= extract(epoch FROM m.applied_at) * 1000;
    END IF;
    RETURN coalesce(cause, admission #>> '{headers,causationid}');
END
$$;

-- The state without those fields of `defaults` that are null or have their values there, so that a version which adds a field keeps the
-- state's hash.
CREATE OR REPLACE FUNCTION malote.without_defaults(state text, defaults text) RETURNS text
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    fields jsonb;
BEGIN
    IF coalesce(defaults, '{}') = '{}' OR malote.has_huge_exponent(state) THEN
        RETURN state;
    END IF;
    fields := malote.readable_json(state);
    RETURN fields - ARRAY(SELECT d.key FROM jsonb_each(malote.readable_json(defaults)::jsonb) AS d
                           WHERE fields -> d.key IN (d.value, 'null'));
EXCEPTION WHEN data_exception OR program_limit_exceeded OR feature_not_supported THEN
    RETURN state;
END
$$;

-- The hashes of the initial state and of the cause, if there is one.
-- Rust code computes its own hashes. They need not equal these, because a given saga is always started in SQL or always in Rust.
CREATE OR REPLACE FUNCTION malote.origin_hashes(saga uuid, definition text, state text) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    cause constant text := malote.start_cause();
BEGIN
    RETURN concat_ws('.', left(encode(sha256(convert_to(saga::text || 'state' || malote.normal_json(state), 'UTF8')), 'hex'), 16),
                     left(encode(sha256(convert_to(definition || 'cause' || cause, 'UTF8')), 'hex'), 16));
END
$$;

-- Prepends the start in milliseconds and the horizon, which the statement `prune_tombstones` writes. The start is kept above the horizon,
-- so that a new saga never looks forgotten. SECURITY DEFINER, because an application's role cannot read the settings.
CREATE OR REPLACE FUNCTION malote.new_origin(hashes text) RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    horizon constant bigint := coalesce((SELECT s.value FROM malote.setting s WHERE s.name = 'saga-horizon'), 0);
BEGIN
    RETURN concat_ws('.', greatest(floor(extract(epoch FROM malote.clock()) * 1000)::bigint, horizon + 1), horizon, hashes);
END
$$;

-- From current/store/internal/saga_signals.sql.
-- Makes the result of signal_saga(), and of Rust's `signal`, agree with what the coordinator will do with the signal.
--
-- Suppose that an order waits two days for a manager's approval. signal_saga() only writes the approval to the outbox, and yet tells its
-- caller whether it counts. So the first signal for a wait claims a row of `saga_signal`, and so does the wait's deadline. Whichever has
-- that row wins: another signal after an approval returns false, and a deadline lets an accepted signal go first.
--
-- A *wait* is a step that waits for a signal. The *outline* is the stored description of a saga's steps, which saga_steps() returns. In it,
-- a wait is a command of a reserved type, and `asks.done` and `asks.refused` name the signals that approve and refuse. That type's name is
-- split in two below, because a migration replaces its prefix by the schema's name.

-- Whether an unfinished saga can still use a signal of this type, or has used one. It follows saga/machine/signals.rs in malote-core.
-- A *leg* has the progress of a step, and a saga's heading is 'do' until it begins to compensate. The cases are, in order:
--   * a signal has come before the saga reached the wait: only its repetition counts;
--   * a valid signal conflicts with a parallel function, which an operator must repair: none counts;
--   * the wait is open: it counts if the saga goes forward, and has not left the step out;
--   * the wait has missed its deadline: it counts if the saga is stuck there, and has not turned back;
--   * the wait has had its signal: only a repetition counts.
-- A leg's `doing.answer` is `done` or `refused` once the wait is over. Without any leg, a signal counts while the saga goes forward.
-- If a wait has both its own leg and that of an early signal, ORDER BY picks the latter, since false sorts first.
CREATE OR REPLACE FUNCTION malote.accepts_signal(instance malote.saga, type text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT coalesce((
        SELECT CASE WHEN leg ->> 'id' <> step ->> 'name' THEN leg #>> '{doing,sent,kind}' = $2
                    WHEN starts_with(leg #>> '{state,reason}', 'cannot apply the reply: a function that ran beside') THEN false
                    WHEN leg #>> '{doing,answer}' IS NULL THEN instance.heading = 'do' AND leg #>> '{state,is}' <> 'left_out'
                    WHEN starts_with(leg #>> '{state,reason}', 'no signal within ') THEN instance.heading = 'do'
                    ELSE step #>> ARRAY['asks', leg #>> '{doing,answer}', 'type'] IS NOT DISTINCT FROM $2 END
          FROM malote.saga_steps(instance) AS step, json_array_elements(malote.readable_json(instance.legs)) AS leg
         WHERE $2 IN (step #>> '{asks,done,type}', step #>> '{asks,refused,type}') AND step #>> '{asks,command,type}' = 'malote' || '.saga.wait.v1'
           -- an early signal is kept in a leg of its own
           AND leg ->> 'id' IN (step ->> 'name', '@signal#' || (step ->> 'name'))
         ORDER BY leg ->> 'id' = step ->> 'name' LIMIT 1), instance.heading = 'do')
$$;

-- Whether a row is that of a signal which has decided its wait, or still may. The history shows if the coordinator has ignored it
-- instead, as it does an invalid one.
CREATE OR REPLACE FUNCTION malote.holds_wait(claim malote.saga_signal) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF claim.envelope IS NULL OR NOT has_table_privilege('malote.saga_log', 'SELECT') THEN
        RETURN claim.type IS NOT NULL;
    END IF;
    -- The redrive of a signal that was applied is ignored too. An early signal's entry is stored as ignored, with attempt 0.
    RETURN (SELECT bool_or(l.what IN ('done', 'refused')) OR NOT bool_or(l.what IN ('ignored', 'unreadable')) FROM malote.saga_log l
             WHERE l.saga = claim.saga AND l.envelope = claim.envelope AND l.attempt IS DISTINCT FROM 0) IS NOT FALSE;
END
$$;

-- Whether a signal is the first for its wait, or repeats that one. It waits for a transaction that has accepted another.
-- The row is for one attempt, so a wait that is retried takes a signal again. `envelope` is the ID of the signal's message. `is_open` is
-- false if the saga has had a signal for this wait. That one has no row if an operator has sent it.
-- Without `holds_deadline`, a deadline that has fired does not wait for the signal.
CREATE OR REPLACE FUNCTION malote.claim_signal(saga uuid, step text, attempt bigint, type text, digest text, envelope uuid, is_open boolean,
                                               holds_deadline boolean) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    first malote.saga_signal;
BEGIN
    -- a role that was granted its tables one by one, before `saga_signal` existed, cannot claim, so its signal is accepted
    IF NOT has_table_privilege('malote.saga_signal', 'INSERT') THEN
        RETURN true;
    END IF;
    -- a later signal writes nothing, so it makes no other transaction wait or fail
    SELECT * INTO first FROM malote.saga_signal s WHERE (s.saga, s.step, s.attempt) = ($1, $2, $3);
    IF is_open AND NOT malote.holds_wait(first) THEN
        INSERT INTO malote.saga_signal AS s VALUES ($1, $2, $3, $4, NOT holds_deadline, $5, $6)
        -- the update changes nothing, but locks and returns the row that came first
        ON CONFLICT ON CONSTRAINT saga_signal_pkey DO UPDATE SET type = s.type
        RETURNING s.* INTO first;
    END IF;
    IF malote.holds_wait(first) THEN
        -- a row from before 0.7.0 has no digest, so nothing is known to repeat it
        RETURN (first.type = $4 AND first.digest = $5) IS TRUE;
    ELSIF NOT is_open THEN
        RETURN false;
    END IF;
    -- The row is an ignored signal's or the deadline's, which may have fired after the caller read the saga. So the saga is read again.
    -- The signal counts if the saga waits or is stuck at this step, which its column `steps` says, or has not reached it.
    UPDATE malote.saga_signal g SET type = $4, is_overdue = NOT holds_deadline, digest = $5, envelope = $6 FROM malote.saga s
     WHERE (g.saga, g.step, g.attempt) = ($1, $2, $3) AND s.id = g.saga AND s.ended_at IS NULL AND malote.accepts_signal(s, $4)
       AND (malote.readable_json(s.steps)::jsonb ? $2
            OR NOT EXISTS (SELECT FROM json_array_elements(malote.readable_json(s.legs)) AS leg WHERE leg ->> 'id' = $2));
    RETURN FOUND;
END
$$;

-- Finds the wait (`awaiting`) that takes this type, and claims it. `SignalClaim` in malote-core does the same for Rust's `signal`.
CREATE OR REPLACE FUNCTION malote.claim_wait(instance malote.saga, type text, payload text, envelope uuid) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    awaiting text;
    wait_attempt bigint;
    has_signal boolean;
BEGIN
    SELECT step ->> 'name' INTO awaiting FROM malote.saga_steps(instance) AS step
     WHERE $2 IN (step #>> '{asks,done,type}', step #>> '{asks,refused,type}') AND step #>> '{asks,command,type}' = 'malote' || '.saga.wait.v1';
    -- a saga of test_saga() has no outline, so its wait is not found
    IF NOT FOUND THEN
        RETURN true;
    END IF;
    SELECT max((leg #>> '{doing,attempt}')::bigint) FILTER (WHERE leg ->> 'id' = awaiting),
           bool_or(leg ->> 'id' <> awaiting
                   OR leg #>> '{doing,answer}' IS NOT NULL AND starts_with(leg #>> '{state,reason}', 'no signal within ') IS NOT TRUE)
      INTO wait_attempt, has_signal FROM json_array_elements(malote.readable_json(instance.legs)) AS leg
     WHERE leg ->> 'id' IN (awaiting, '@signal#' || awaiting);
    RETURN malote.claim_signal(instance.id, awaiting, coalesce(wait_attempt, 1), type,
                               encode(sha256(convert_to(malote.normal_json(payload), 'UTF8')), 'hex'), envelope, has_signal IS NOT TRUE, true);
END
$$;

-- Claims the row for a wait's deadline. Returns whether the deadline must be sent again, so that it follows an accepted signal:
--   * a signal has committed: true, but only once (`is_overdue`), because the coordinator may reject that signal as invalid;
--   * a signal's transaction is still open, so the lock times out: true each time.
CREATE OR REPLACE FUNCTION malote.yield_to_signal(saga uuid, step text, attempt bigint) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp SET lock_timeout = '20ms' AS $$
DECLARE
    has_signal boolean;
BEGIN
    INSERT INTO malote.saga_signal AS s VALUES ($1, $2, $3, NULL, true)
    ON CONFLICT ON CONSTRAINT saga_signal_pkey DO UPDATE SET is_overdue = true WHERE NOT s.is_overdue
    RETURNING s.type IS NOT NULL INTO has_signal;
    RETURN has_signal IS TRUE;
EXCEPTION WHEN lock_not_available THEN
    RETURN true;
END
$$;

-- From current/store/internal/saga_start.sql.
-- Starts a saga that is defined by a JSON document, for start_saga() and start_checked_saga().
--
-- An application stores an order and starts its saga in one transaction. That inserts the saga's row, and writes a message to the outbox,
-- on which the coordinator runs the first step. The saga's ID follows from its name and business key, so a second start of the same order
-- finds the row, and returns false.

-- A hash of this database's ID. It goes into idempotency keys, so that staging and production do not send a provider the same ones.
-- A saga may start before the first process has created that ID, so this creates it if necessary. It takes the ID of the outbox's
-- checkpoint (`log:outbox`), which earlier copies of the database share, or else a random positive number.
-- SECURITY DEFINER, because an application's role can read neither table.
CREATE OR REPLACE FUNCTION malote.key_space() RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM malote.store_identity) THEN
        INSERT INTO malote.store_identity (id)
        VALUES (coalesce((SELECT s.value FROM malote.setting s WHERE s.name = 'log:outbox'),
                         uuid_hash_extended(gen_random_uuid(), 0) & 9223372036854775807 | 1))
        ON CONFLICT DO NOTHING;
    END IF;
    RETURN (SELECT left(encode(sha256(convert_to('keys ' || i.id, 'UTF8')), 'hex'), 16) FROM malote.store_identity i);
END
$$;

-- Fails a batch in which start_instance() has started a saga whose cause matters.
CREATE OR REPLACE FUNCTION malote.refuse_start_in_batch() RETURNS void
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RAISE feature_not_supported USING
        MESSAGE = format('a handler or step that starts saga "%s" cannot share a transaction', current_setting('malote_admission.child')),
        DETAIL = 'If that saga or one that it starts has unique_keys, its idempotency keys depend on this event or step.',
        HINT = 'Roll back. The sidecar sends each one again alone.';
END
$$;

-- Without a `version`, it starts the highest. `is_validated`: whether a client library has checked the state against its type.
CREATE OR REPLACE FUNCTION malote.start_instance(service text, saga text, state text, version integer, is_validated boolean) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    instance malote.saga;
    key_field text;
    key json;
    unhashed_defaults text;
    has_unique_keys boolean;
BEGIN
    LOOP
        -- most documents need no parsing
        SELECT d.definition, d.version, d.key, d.unhashed_defaults,
               CASE WHEN strpos(d.document, '"unique_keys"') > 0 THEN malote.readable_json(d.document) ->> 'unique_keys' = 'true' END
          INTO instance.definition, instance.version, key_field, unhashed_defaults, has_unique_keys FROM malote.saga_document d
         WHERE d.definition = $2 AND d.service = $1 AND d.version = coalesce($4, d.version) ORDER BY d.version DESC LIMIT 1;
        EXIT WHEN FOUND;
        -- No document is stored yet. `malote dev`, and a sidecar without a declaration file, fetch it from the application, which is
        -- already running and may call this first. They announce that by a setting, so wait for the document: `saga-document-wait` has the
        -- seconds to wait, and `declaration-pending` the time at which the announcement expires.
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
    -- the *origin* tells this saga from one with the same ID that a restore has lost: two times, then one or two hashes
    instance.origin := malote.new_origin(
        malote.origin_hashes(instance.id, instance.definition, malote.without_defaults(state, unhashed_defaults)));
    IF has_unique_keys THEN
        -- The steps' idempotency keys are derived from the *seed*. It has the origin's last hash: that of the event or the parent's
        -- call that started the saga, or else of the state. So another order that reuses this business key gets other keys.
        instance.seed := malote.key_space() || '.' || substring(instance.origin FROM '[^.]+$');
    END IF;

    -- ON CONFLICT alone would wait for a coordinator that has updated the row
    INSERT INTO malote.saga (id, key, definition, version, status, heading, on_request, state, legs, entries, revision, steps, origin,
                             seed, is_validated, seeds_children)
    SELECT instance.id, instance.key, instance.definition, instance.version, 'running', 'do', false, $3, '[]', 0, 0, '[]', instance.origin,
           instance.seed, $5, true
     WHERE NOT EXISTS (SELECT FROM malote.saga s WHERE s.id = instance.id)
    ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    -- A batch does not say which of its events or steps is the cause. Its closing call fails, since a handler could catch an error here.
    -- A child without `unique_keys` passes its origin on to its own children, which may have them.
    IF nullif(current_setting('malote_admission.current', true), '')::jsonb ? 'batch' THEN
        IF EXISTS (SELECT FROM malote.saga_document d WHERE strpos(d.document, '"unique_keys"') > 0) THEN
            PERFORM set_config('malote_admission.child', saga, true);
        END IF;
    END IF;
    -- a timer message without a name tells the coordinator to begin
    PERFORM malote.send_to_saga(service, instance, '{"timer":null}');
    RETURN true;
END
$$;

-- From current/store/internal/saga_waits.sql.
-- The parts of explain_wait, which says why a saga has not advanced while a caller waited for it.
--
-- Suppose that every web worker waits for its order's saga, so that none is free to run the saga's steps. To find such a cause, these
-- functions list the steps that the service itself has yet to answer, and what keeps its messages from being delivered.

-- The unanswered commands of a saga that its own service handles, such as those of steps that are the application's functions.
-- A *leg* is the progress of a step, and is named STEP or STEP#ELEMENT. The *outline* is the step's stored description. A leg that is
-- `asked` awaits the reply to the step's command, and one that is `undoing` awaits that to a compensation.
CREATE OR REPLACE FUNCTION malote.own_commands(service text, instance malote.saga) RETURNS TABLE (step text, type text, topic text)
LANGUAGE sql STABLE ROWS 10 AS $$
    SELECT outline ->> 'name', command ->> 'type', command ->> 'topic'
      FROM json_array_elements(malote.readable_json(instance.legs)) AS leg
      JOIN malote.saga_steps(instance) AS outline ON outline ->> 'name' = split_part(leg ->> 'id', '#', 1),
           jsonb_path_query(outline, CASE leg #>> '{state,is}' WHEN 'asked' THEN '$.asks.command'::jsonpath
                                                               WHEN 'undoing' THEN '$.undone_by[*].asks.command' END) AS command
     -- `release` has the types that each deployed version of a service handles. Only the latest count, because a command may have moved to
     -- another service.
     WHERE command ->> 'type' IN (
        SELECT unnest(types) FROM malote.release
         WHERE consumer = $1 AND seen_at > (SELECT max(seen_at) - interval '5 minutes' FROM malote.release WHERE consumer = $1))
$$;

-- What keeps a consumer from getting its messages. With a type, also what keeps its application from getting that type.
-- SECURITY DEFINER, because an application's role cannot read these tables. It returns nothing of their content.
CREATE OR REPLACE FUNCTION malote.delivery_obstacle(consumer text, type text) RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT CASE
        -- `relay` has the leases of the processes that publish the outbox, and also those for cleanup, which are named 'janitor ...'
        WHEN NOT EXISTS (SELECT FROM malote.relay r WHERE r.name NOT LIKE 'janitor %' AND r.expires_at > now)
            THEN 'no sidecar relays this database''s outbox; run `malote status`'
        WHEN EXISTS (SELECT FROM malote.pause p WHERE p.consumer = $1)
            THEN format('the consumer %s is paused', $1)
        WHEN EXISTS (SELECT FROM malote.type_limit l WHERE l.consumer = $1 AND l.type = $2 AND l.paused)
            THEN format('the type %s is paused', $2)
        -- a *finding* is a problem that a running sidecar reports, and renews for as long as it lasts
        WHEN $2 IS NOT NULL AND EXISTS (SELECT FROM malote.finding f WHERE f.kind = 'overloaded' AND f.expires_at > now)
            THEN 'the application has told its sidecar that it is overloaded'
        WHEN $2 IS NOT NULL AND EXISTS (SELECT FROM malote.finding f WHERE f.kind = 'task_failing' AND f.expires_at > now)
            THEN 'a sidecar cannot reach the application, or one of its tasks is failing; run `malote status`'
        END
      FROM malote.clock() AS now
$$;

-- From current/store/internal/sagas.sql.
-- What the public saga functions share: they read JSON safely, find a saga by its business key, and send it a message.
--
-- An application names an order by a key such as 42, in whatever spelling its language gives that. The saga's ID is derived from one
-- normal spelling, as the Rust code does it. A signal or a cancellation then goes through the outbox, with the attributes that name the saga.

-- json's operators fail on a text with \u0000 or half a surrogate pair anywhere in it. This replaces those by \u0001.
CREATE OR REPLACE FUNCTION malote.readable_json(value text) RETURNS json
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF value ~* $e$\\u(0000|d)$e$ THEN
        -- Valid surrogate pairs must stay, so their \u is written as \P until the rest has been replaced. An escaped backslash is respelled
        -- first, so that it cannot seem to begin an escape. A lookbehind would take quadratic time.
        value := regexp_replace(replace(value, $e$\\$e$, $e$\u005c$e$), $e$\\u(d[89ab]..)\\u(d[c-f]..)$e$, $e$\\P\1\\P\2$e$, 'gi');
        value := replace(regexp_replace(value, $e$\\u(?:0000|d[89a-f]..)$e$, $e$\\u0001$e$, 'gi'), $e$\P$e$, $e$\u$e$);
    END IF;
    RETURN value::json;
END
$$;

-- Whether JSON may have a number such as 1e999, which jsonb would write out in full.
CREATE OR REPLACE FUNCTION malote.has_huge_exponent(value text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT value ~ '[,:[][[:space:]]*-?[0-9.]+[eE][-+]?[0-9]{3}'
$$;

-- JSON in a form in which spacing and the order of members do not count, for a hash. A text that jsonb refuses stays as it is.
CREATE OR REPLACE FUNCTION malote.normal_json(value text) RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    IF malote.has_huge_exponent(value) THEN
        RETURN value;
    END IF;
    RETURN malote.readable_json(value)::jsonb::text;
EXCEPTION WHEN data_exception OR program_limit_exceeded OR feature_not_supported THEN
    RETURN value;
END
$$;

-- Parses JSON. Unlike a cast, it quotes none of the text in its error, because that may be private.
CREATE OR REPLACE FUNCTION malote.require_json(what text, value text) RETURNS json
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN coalesce(value, '')::json;
EXCEPTION WHEN data_exception THEN
    RAISE invalid_parameter_value USING MESSAGE = format('%s is not valid JSON', what), HINT = 'Serialize it once, and pass it as text.';
END
$$;

-- The key as a UUID, or NULL. It accepts the same spellings as the Rust code: 32 digits, or with hyphens, bare, in braces or as a URN.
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
    -- a saga that is defined in Rust has no document, so check that it is defined, and that the service consumes saga timers
    ELSIF coordinator IS NULL THEN
        IF NOT EXISTS (SELECT FROM malote.saga_definition d WHERE d.definition = $2)
           OR NOT EXISTS (SELECT FROM malote.release r WHERE r.consumer = $1 AND $1 || '.saga-timer.v1' = ANY (r.types))
        THEN
            RAISE undefined_object USING MESSAGE = format('service "%s" has no saga "%s"', service, saga),
                HINT = 'Check both names. A saga is known once its sidecar or Rust service has started with this database.';
        END IF;
    END IF;
    -- the ID is derived from the key, or the key is the saga's ID itself
    FOREACH candidate IN ARRAY ARRAY[malote.saga_id(saga, key), malote.key_as_uuid(key)] LOOP
        SELECT * INTO instance FROM malote.saga s WHERE s.id = candidate;
        IF instance.definition = saga THEN
            RETURN instance;
        END IF;
    END LOOP;
    -- Try 42 for a key such as 042, but only if the document declares the key as an integer. As strings, they are different keys.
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

-- The steps of an instance's version, from its *outline*: the description that is stored with each definition.
CREATE OR REPLACE FUNCTION malote.saga_steps(instance malote.saga) RETURNS SETOF jsonb
LANGUAGE sql STABLE ROWS 10 AS $$
    SELECT jsonb_array_elements(malote.readable_json(d.outline)::jsonb -> 'steps') FROM malote.saga_definition d
     WHERE d.definition = instance.definition AND d.version = instance.version
$$;

-- Sends a message to the saga's coordinator. Starts, signals and cancellations all use the type of its timers.
-- In a handler, `malote_admission.current` has the headers that the message inherits from the event being handled, such as the correlation
-- ID. Otherwise that ID is the business key, if it is printable ASCII without spaces, or else the saga's ID.
-- The *origin* tells this saga from one with the same ID that a restore has lost.
CREATE OR REPLACE FUNCTION malote.send_to_saga(service text, instance malote.saga, payload json, envelope uuid DEFAULT gen_random_uuid())
RETURNS uuid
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
    RETURN malote.append_event(envelope, service || '.saga-timer.v1', NULL, instance.id::text, headers::json, bytes);
END
$$;

-- From current/store/public/admit.sql.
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
            SELECT CASE WHEN malote.token_signature(secret, convert_to(t.body, 'UTF8')) = t.signature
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
    "position" integer, type text, payload bytea, key text DEFAULT NULL, topic text DEFAULT NULL, headers json DEFAULT NULL,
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
            ignored := malote.check_payload(type, payload, 'application/json');
            event_id := malote.derived_id(admission, json_build_array(coalesce(topic, type), type, key)::text);
            INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
            VALUES (event_id, type, batch ->> route, key, (admission ->> 'headers')::json, payload);
            RETURN event_id;
        END IF;
    END IF;
    ignored := set_config('malote_admission.current', fields, true);
    event_id := malote.publish_event(type, payload, key, topic, headers, due_at, id);
    IF is_plain AND NOT batch ? route AND getdatabaseencoding() = 'UTF8' AND NOT malote.may_have_flows(type) THEN
        batch := batch || jsonb_build_object(route, coalesce(topic, nullif(malote.declared_topic(type, NULL), type)));
    END IF;
    ignored := set_config('malote_admission.current', batch::text, true);
    RETURN event_id;
END
$$;

CREATE OR REPLACE FUNCTION malote.publish_for(
    "position" integer, type text, payload text, key text DEFAULT NULL, topic text DEFAULT NULL, headers json DEFAULT NULL,
    due_at timestamptz DEFAULT NULL, id text DEFAULT NULL
) RETURNS uuid LANGUAGE sql VOLATILE AS $$
    SELECT malote.publish_for(
        $1, $2, CASE WHEN $6 IS NULL THEN pg_catalog.convert_to($3, 'UTF8') ELSE malote.checked_text($2, $3, $6) END, $4, $5, $6, $7, $8)
$$;

-- From current/store/public/command_batches.sql.
-- The same step of several sagas in one transaction of an application. It keeps its admissions as a batch of events does.

-- After false, some rows may be written. The guard stays, so they cannot commit.
CREATE OR REPLACE FUNCTION malote.begin_commands(tokens json) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    token text;
    fields text[];
    ignored text;
BEGIN
    ignored := malote.guard_commit('finish_handler');
    IF json_typeof(tokens) IS DISTINCT FROM 'array' OR json_array_length(tokens) = 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'begin_commands() needs a JSON array of at least one token',
            HINT = 'Pass the member "maloteattempt" of each command.';
    END IF;
    FOREACH token IN ARRAY ARRAY(SELECT json_array_elements_text(tokens)) LOOP
        IF NOT malote.admit(token) THEN
            RETURN false;
        END IF;
        fields := fields || current_setting('malote_admission.current');
        ignored := set_config('malote_admission.current', '', true);
    END LOOP;
    ignored := malote.store_batch(fields);
    RETURN set_config('malote_admission.current', concat('{"batch": ', cardinality(fields), ', "address": {}}'), true) IS NOT NULL;
END
$$;

-- `replies` has an array of the type, the payload and the topic for each command, in the order of the tokens. All three are strings.
CREATE OR REPLACE FUNCTION malote.finish_with_replies(replies json) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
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
    ELSIF current_setting('malote_admission.child', true) <> '' THEN
        PERFORM malote.refuse_start_in_batch();
    END IF;
    FOREACH reply IN ARRAY ARRAY(SELECT json_array_elements(replies)) LOOP
        n := n + 1;
        ignored := set_config('malote_admission.current',
                              split_part(current_setting('malote_admission.batch_' || n % 16), E'\n', (n + 15) / 16), true);
        ignored := malote.reply_bytes(reply ->> 0, convert_to(reply ->> 1, 'UTF8'), NULL, reply ->> 2);
    END LOOP;
    RETURN malote.clear_admission();
END
$$;

-- From current/store/public/deferred_replies.sql.
-- See docs/design/sagas.md, and the table `operation`.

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
    -- A step with parts may be a loop of this service's own saga, which then goes on with the next part. The operation's ID is
    -- SAGA:do:ATTEMPT:STEP#PART. The role of a mere participant may lack the right to read sagas.
    IF operation_id ~ '^[0-9a-f-]{36}:do:.*#' AND has_table_privilege('malote.saga_document', 'SELECT') THEN
        PERFORM malote.send_to_saga(d.service, s, json_build_object('timer', 'deferred ' || operation_id))
           FROM malote.saga s JOIN malote.saga_document d USING (definition, version)
          WHERE s.id = left(operation_id, 36)::uuid AND d.service = admission ->> 'consumer';
    END IF;
    IF admission ? 'follows' THEN
        PERFORM malote.end_run(admission, false);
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

-- An application's connection would keep a generic plan from when the table was empty (docs/design/speed.md).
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
    -- as find_deferred.sql, which knows no renamed steps
    SELECT o.id, o.route, o.type, o.compensated INTO deferred FROM malote.operation o WHERE o.consumer = $1 AND o.reference = $2
     ORDER BY (nullif(o.route -> 'replies', 'null') ? malote.matching_reply($1, o.route -> 'replies', $3)) IS FALSE, o.type IS NOT NULL
     LIMIT 1 FOR UPDATE;
    IF NOT FOUND THEN
        RAISE no_data_found USING MESSAGE = format('send_reply(): service "%s" has no operation with this reference', service),
            HINT = 'The transaction that calls reply_later() may not have committed yet. Try again later.';
    END IF;
    replies := coalesce(nullif(deferred.route -> 'replies', 'null'), malote.declared_replies(service, deferred.route ->> 'command'));
    IF NOT replies ? type THEN
        type := malote.matching_reply(service, replies, type);
    END IF;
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
    -- the attribute keeps a function's result out of its saga's state, because its undo has not got it
    PERFORM malote.publish_bytes(type, convert_to(payload, 'UTF8'), deferred.route ->> 'key', destination,
        ((deferred.route -> 'address') || CASE WHEN deferred.compensated THEN '{"malotesagaundone": "true"}' ELSE '{}' END::jsonb)::json);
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
     WHERE malote.token_signature(k.secret, convert_to(body, 'UTF8')) = split_part(token, '.', 1)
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
     WHERE malote.token_signature(signing_key, substr(convert_to(token, 'UTF8'), 66)) IS DISTINCT FROM split_part(token, '.', 1);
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
    ELSIF admission ? 'batch' AND current_setting('malote_admission.child', true) <> '' THEN
        PERFORM malote.refuse_start_in_batch();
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

-- The overloads with `record_headers`. A call without that argument fits them only if it fits one with `id` too. Its text `id` is
-- preferred to their varchar, except for a varchar argument, with which both do the same.
DO $do$
DECLARE
    o record;
BEGIN
    FOR o IN SELECT * FROM unnest('{text,uuid,numeric}'::text[]) AS key, (VALUES ('text', 'json'), ('varchar', 'jsonb')) AS h (type, headers)
    LOOP
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.publish(
                type %s, payload anycompatible, key %s %s, due_at timestamptz DEFAULT NULL, headers %s DEFAULT '{}',
                topic text DEFAULT NULL, id varchar DEFAULT NULL, record_headers %4$s DEFAULT NULL
            ) RETURNS uuid LANGUAGE sql VOLATILE
            AS 'SELECT malote.publish_payload($1, $2, $3::text, $6, malote.add_record_headers($5::json, $8::json), $4, $7::text)'$f$,
            o.type, o.key, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END, o.headers);
    END LOOP;
END
$do$;

-- From current/store/public/reply_late.sql.
-- Sends the success of an effect whose request is no longer admitted. Returns false if the operation has this reply already.
--
-- An unanswered operation stores the reply, so that no retry calls the effect again. A refused or compensated one stays as it is, and
-- the attribute malotesagalate makes the coordinator report the contradiction.
CREATE OR REPLACE FUNCTION malote.reply_late(token text, type text, payload text, topic text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_custom_plan SET search_path = pg_catalog, pg_temp AS $$
DECLARE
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
    attempt := malote.lock_late_attempt(token, 'reply_late');
    service := attempt ->> 'consumer';
    operation_id := attempt ->> 'operation';
    destination := malote.declared_topic(type, topic);
    INSERT INTO malote.operation (consumer, id, type, topic, key, content_type, payload, fingerprint)
    VALUES (service, operation_id, $2, destination, attempt ->> 'key', 'application/json', convert_to($3, 'UTF8'), attempt ->> 'fingerprint')
    ON CONFLICT DO NOTHING;
    is_stored := FOUND;
    IF NOT is_stored AND EXISTS (
        SELECT FROM malote.operation o WHERE o.consumer = service AND o.id = operation_id
           AND (o.type = $2 OR o.type IS NULL AND o.reference IS NOT NULL))
    THEN
        RETURN false;
    END IF;

    -- the ID must differ from that of the reply which another attempt has sent
    PERFORM set_config('malote_admission.current', jsonb_build_object(
        'key', attempt -> 'key', 'headers', attempt -> 'headers',
        'id_seed', gen_random_uuid(), 'id_millis', floor(extract(epoch FROM malote.clock()) * 1000))::text, true);
    PERFORM malote.publish_bytes(type, convert_to(payload, 'UTF8'), attempt ->> 'key', destination,
        ((attempt -> 'address') || CASE WHEN is_stored THEN '{}' ELSE '{"malotesagalate": "true"}' END::jsonb)::json);
    PERFORM set_config('malote_admission.current', own_admission, true);
    RETURN true;
END
$$;

-- The same for an effect that has deferred its reply. `type` and `topic` are those of its success. Returns false if the operation has a
-- reference or that success already.
--
-- An unanswered operation becomes pending. If it was refused or compensated, the provider has accepted work that nothing will undo. A
-- success without a result then makes the coordinator report that, and send_reply() answers `compensated` after a compensation.
CREATE OR REPLACE FUNCTION malote.record_pending(token text, reference text, type text, topic text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET plan_cache_mode = force_custom_plan SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    own_admission constant text := coalesce(current_setting('malote_admission.current', true), '');
    attempt jsonb;
    stored malote.operation;
BEGIN
    IF num_nulls(token, reference, type) > 0 THEN
        RAISE null_value_not_allowed USING MESSAGE = 'record_pending() needs a token, a reference and a type';
    END IF;
    attempt := malote.lock_late_attempt(token, 'record_pending');
    SELECT * INTO stored FROM malote.operation o WHERE o.consumer = attempt ->> 'consumer' AND o.id = attempt ->> 'operation';
    IF stored.reference IS NOT NULL OR stored.type = $3 THEN
        RETURN false;
    END IF;

    -- the IDs must differ from those of another attempt's messages
    PERFORM set_config('malote_admission.current', ((attempt - 'follows') || jsonb_build_object(
        'id_seed', gen_random_uuid(), 'id_millis', floor(extract(epoch FROM malote.clock()) * 1000)))::text, true);
    IF stored.id IS NOT NULL THEN
        PERFORM malote.publish_bytes($3, '{}', attempt ->> 'key', malote.declared_topic($3, $4),
            ((attempt -> 'address') || '{"malotesagalate": "true", "malotesagaundone": "true"}')::json);
    END IF;
    IF stored.type IS NULL THEN
        PERFORM malote.reply_later($2);
        UPDATE malote.operation o SET compensated = true, at = malote.clock() WHERE o.consumer = stored.consumer AND o.id = stored.id;
    END IF;
    PERFORM set_config('malote_admission.current', own_admission, true);
    RETURN true;
END
$$;

-- From current/store/public/saga_documents.sql.
-- Suppose that a developer changes a saga's steps, but not its version. The sidecar would still run the stored steps. So a library passes
-- its own document with each start, which fails if the stored one differs.

-- start_saga() for a caller that has the saga's document, and relies on its steps. That caller has validated the state.
--
-- `unstable` is a JSON array of the fields whose constants may differ from the stored ones. The libraries of 0.4.0 wrote some constants
-- differently in each process: a set in any order, and a default that follows the clock. So for these fields, `document` may have the
-- constant's elements in another order, or omit the constant.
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
    is_started := malote.start_instance(service, given ->> 'saga', state, (given ->> 'version')::integer, true);
    -- No document was stored at the first check. The start has waited for one and succeeded, so compare with that one now.
    IF NOT is_checked THEN
        PERFORM malote.require_same_saga(service, given, names);
    END IF;
    RETURN is_started;
END
$$;

-- From current/store/public/sagas.sql.
-- Starts, signals, cancels and reads a saga in the application's own transaction, by its business key, such as an order's number.
--
-- No function locks or updates an existing saga, so none waits for a coordinator, except a signal at the moment of its deadline. A
-- signal or a cancellation is instead a message in the outbox, which the coordinator applies after the commit. It has the form of the
-- saga's timer messages, so that it arrives in order with them. An earlier release reads only its member `timer`, and sets it aside.
--
-- The *coordinator* is the process that runs the saga. A saga's *outline* is the stored description of its steps, which saga_steps()
-- returns. A *leg* is the progress of a step, and is named STEP, or STEP#ELEMENT for one element of a list. A saga's `heading` is 'do'
-- until it begins to compensate, and then 'undo'. A `removed` saga has ended long ago, and its row only keeps its ID in use.

-- A hash of the saga's name and key, with the version and variant bits of a UUID of version 8.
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
BEGIN
    RETURN malote.start_instance(service, saga, state, version, false);
END
$$;

-- Sends a signal, such as an approval, to a step that waits for it. Returns whether the signal counts. It does not if the step's
-- deadline came first, or a signal with another type or payload. A type for which the saga never waits is an error.
CREATE OR REPLACE FUNCTION malote.signal_saga(service text, saga text, key text, type text, payload text) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    instance constant malote.saga := malote.require_saga(service, saga, key);
    signal constant json := json_build_object('type', type, 'payload', malote.require_json('the payload', payload));
    envelope constant uuid := gen_random_uuid();
    awaited text[];
    is_accepted boolean := false;
BEGIN
    -- In the outline, a step that waits has a command of a reserved type, and its two replies are the signals that approve and refuse. The
    -- type's name is split because a migration replaces its prefix by the schema's name.
    SELECT array_remove(array_agg(step #>> ARRAY['asks', member, 'type']), NULL) INTO awaited
      FROM malote.saga_steps(instance) AS step, unnest('{done,refused}'::text[]) AS member
     WHERE step #>> '{asks,command,type}' = 'malote' || '.saga.wait.v1';
    -- test_saga() stores no outline, so read the signals from the saga's document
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
    -- before the message is written, so that the first signal also comes first in the outbox
    IF instance.ended_at IS NULL AND malote.accepts_signal(instance, type) THEN
        is_accepted := malote.claim_wait(instance, type, payload, envelope);
    END IF;
    IF NOT instance.removed THEN
        PERFORM malote.check_payload(type, convert_to(payload, 'UTF8'), 'application/json');
        PERFORM malote.send_to_saga(service, instance, json_build_object('timer', 'signal ' || type, 'signal', signal), envelope);
    END IF;
    RETURN is_accepted;
END
$$;

-- Asks the coordinator to compensate, and returns whether that is still possible. It is if the saga compensates already, or its *pivot*,
-- the step that cannot be undone, was refused or has not been reached.
-- A denied request is sent too, so that the coordinator records it in the history.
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
    -- the coordinator reads this table, so it sees the cancellation before the pivot even if the message is still on its way
    INSERT INTO malote.saga_cancellation SELECT instance.id, message, coalesce(left($4, 1000), '') WHERE is_accepted;
    RETURN is_accepted;
END
$$;

-- A saga's status and state, or NULL if there is none. `waiting` lists the legs that it waits for: since their last command was sent
-- (`asked`), and until their deadline. `passed` lists the steps whose legs are all done, skipped or left out, and none refused. It is empty
-- once the saga compensates. Legs whose names begin with @ are malote's own notes, not steps. The column `steps` has the names of the legs
-- that the saga waits for, and `saga_log` is its history.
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
                WHERE malote.readable_json(s.steps)::jsonb ? (leg ->> 'id')),
           'passed', ARRAY(
               SELECT step FROM json_array_elements(malote.readable_json(s.legs)) WITH ORDINALITY AS legs (leg, n), split_part(leg ->> 'id', '#', 1) AS step
                WHERE s.heading = 'do' AND NOT starts_with(step, '@')
                GROUP BY step HAVING bool_and(leg #>> '{state,is}' IN ('done', 'skipped', 'left_out') AND leg #>> '{doing,answer}' IS DISTINCT FROM 'refused')
                ORDER BY min(n)))
      FROM malote.saga_by_key($1, $2, $3) AS s WHERE s.id IS NOT NULL
$$;

-- Says why a saga has not advanced, for a library whose `wait` has expired. NULL if nothing is known to be wrong, as while a step
-- waits for a signal or for another service. The text has no business key.
-- It looks first at the coordinator, which is the consumer SERVICE.sagas, then at each unanswered command that the service itself handles
-- (own_commands). An *obstacle* is what keeps messages from a consumer, such as a pause or a missing sidecar.
CREATE OR REPLACE FUNCTION malote.explain_wait(service text, saga text, key text) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    instance constant malote.saga := malote.saga_by_key($1, $2, $3);
    age constant bigint := floor(extract(epoch FROM malote.clock() - instance.changed_at));
    obstacle text;
    own record;
BEGIN
    IF instance.id IS NULL OR instance.status NOT IN ('running', 'compensating') THEN
        RETURN NULL;
    END IF;
    obstacle := malote.delivery_obstacle($1 || '.sagas', NULL);
    IF obstacle IS NOT NULL THEN
        RETURN obstacle;
    -- its history is empty
    ELSIF instance.entries = 0 AND age > 0 THEN
        RETURN format('its coordinator has not begun it after %s s, so the outbox or the transport has a backlog; run `malote status`', age);
    END IF;
    FOR own IN SELECT * FROM malote.own_commands($1, instance) LOOP
        obstacle := malote.delivery_obstacle($1, own.type);
        IF obstacle IS NOT NULL THEN
            RETURN format('step "%s" cannot be delivered: %s', own.step, obstacle);
        -- a *parked* command is set aside for a later attempt, under one of three forms of its message key
        ELSIF EXISTS (SELECT FROM malote.parked p WHERE p.consumer = $1 AND p.topic = own.topic
                         AND p.key IN ($3, instance.id::text, format('%s (saga %s)', $3, instance.id))) THEN
            RETURN format('step "%s" is parked, as after a failure; run `malote parked`', own.step);
        -- a pending operation is a step whose handler has said that it replies later, which is no fault
        ELSIF age > 0 AND NOT EXISTS (SELECT FROM malote.pending_operation o WHERE o.saga = instance.id::text) THEN
            RETURN format('step "%s" has had no reply for %s s. It is still running, or the application has no free worker for it. '
                          'Under gunicorn and similar servers, each request that waits occupies a worker that steps need', own.step, age);
        END IF;
    END LOOP;
    RETURN NULL;
END
$$;

-- From current/store/public/testing.sql.
-- For an application's tests, which run without a sidecar.

-- The fields are those of src/sidecar/tokens.rs. Whoever may read the key can sign a token without this function.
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
    RETURN (SELECT malote.token_signature(k.secret, convert_to(body, 'UTF8')) || '.' || body FROM malote.token_key k);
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
                WHEN object.name IN ('declaration', 'missed_type', 'traffic') THEN 'malote.release'
                WHEN object.name IN ('difference', 'type_limit') THEN 'malote.pause'
                WHEN object.name = 'placement' THEN 'malote.setting'
                WHEN object.name = 'saga_document' THEN 'malote.saga_definition'
                WHEN object.name = 'saga_cancellation' THEN 'malote.saga_log'
                WHEN object.name = 'saga_signal' THEN 'malote.operation'
                ELSE 'malote.dead'
            END::regclass);
        END IF;

        -- Read-only roles are granted their tables by name, and would lack these. They hold no payloads, and a reader still needs
        -- USAGE on the schema. pg_dump reads the sequence, and the views check their caller.
        IF object.name IN ('consumer_offset', 'consumer_seek', 'consumer_start', 'declaration', 'notify_until', 'registration', 'traffic',
                           'missed_type', 'pending_operation', 'placement', 'topic_format', 'type_limit', 'visible_finding') THEN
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
