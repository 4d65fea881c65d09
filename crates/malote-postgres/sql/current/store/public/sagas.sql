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
