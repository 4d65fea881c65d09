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
