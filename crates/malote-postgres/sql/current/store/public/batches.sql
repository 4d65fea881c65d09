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
    conflicts integer[];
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
    IF EXISTS (SELECT FROM unnest(admissions) a WHERE a ? 'address') THEN
        RAISE invalid_parameter_value USING MESSAGE = 'begin_batch(): a command cannot be part of a batch';
    END IF;

    -- the trigger's condition
    ignored := set_config('malote_admission.statement', 'begin_batch', true);
    -- in the order of admit_events.sql, so that two batches do not deadlock
    WITH event AS (
        SELECT DISTINCT ON (1, 2, 3) a ->> 'consumer' AS consumer, (a ->> 'id')::uuid AS event_id, (a ->> 'day')::date AS day,
               a ->> 'source' AS source, (a ->> 'request')::bigint AS request, n
          FROM unnest(admissions) WITH ORDINALITY AS t (a, n) ORDER BY 1, 2, 3, n
    ), inserted AS (
        INSERT INTO malote.inbox (consumer, event_id, day, source, request, at)
        SELECT consumer, event_id, day, source, request, (SELECT malote.clock()) FROM event
        ON CONFLICT (consumer, event_id, day) DO NOTHING RETURNING consumer, event_id, day
    )
    SELECT ARRAY(SELECT generate_series(1, cardinality(admissions))
                 EXCEPT SELECT n FROM event JOIN inserted USING (consumer, event_id, day) ORDER BY 1)
      INTO conflicts;
    -- a duplicate, a retry, or an id that another source has used
    FOREACH number IN ARRAY conflicts LOOP
        IF NOT malote.admit(tokens ->> (number - 1)) THEN
            RETURN false;
        END IF;
        ignored := set_config('malote_admission.current', '', true);
    END LOOP;

    -- the timeout and the lanes: as in admit, in the order of pin_lanes.sql
    IF current_setting('idle_in_transaction_session_timeout')::interval
       NOT BETWEEN interval '1 millisecond' AND (admissions[1] ->> 'timeout_ms')::bigint * interval '1 millisecond'
    THEN
        ignored := set_config('idle_in_transaction_session_timeout', admissions[1] ->> 'timeout_ms', true);
    END IF;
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
    PERFORM malote.end_flows(t.token)
       FROM ROWS FROM (unnest(admissions), json_array_elements_text(tokens)) AS t (a, token) WHERE t.a ? 'flows';

    PERFORM set_config('malote_admission.batch_' || n % 16, string_agg(line, E'\n' ORDER BY n), true)
       FROM unnest(fields) WITH ORDINALITY AS t (line, n) GROUP BY n % 16;
    RETURN set_config('malote_admission.current', json_build_object('batch', cardinality(fields))::text, true) IS NOT NULL;
END
$$;

-- derived_id counts by cause, so the ids are those of single deliveries, in whichever order the positions are used.
CREATE OR REPLACE FUNCTION malote.publish_for(
    "position" integer, type text, payload text, key text DEFAULT NULL, topic text DEFAULT NULL, headers json DEFAULT NULL,
    due_at timestamptz DEFAULT NULL, id text DEFAULT NULL
) RETURNS uuid LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    batch constant text := nullif(current_setting('malote_admission.current', true), '');
    size constant integer := (batch::jsonb -> 'batch')::integer;
    event_id uuid;
    ignored text;
BEGIN
    IF size IS NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'publish_for() needs a batch',
            HINT = 'Call begin_batch() first, in the same transaction, or use publish().';
    ELSIF ($1 BETWEEN 1 AND size) IS NOT TRUE THEN
        RAISE invalid_parameter_value USING MESSAGE = format('publish_for(): the position must be between 1 and %s', size);
    END IF;
    ignored := set_config('malote_admission.current',
        split_part(current_setting('malote_admission.batch_' || $1 % 16), E'\n', ($1 + 15) / 16), true);
    event_id := malote.publish_payload(type, payload, key, topic, headers, due_at, id);
    ignored := set_config('malote_admission.current', batch, true);
    RETURN event_id;
END
$$;
