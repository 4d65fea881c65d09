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
