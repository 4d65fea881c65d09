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
