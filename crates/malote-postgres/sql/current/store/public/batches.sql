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
