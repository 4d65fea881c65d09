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
