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
