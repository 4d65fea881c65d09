-- What services declare, and which types they really publish, receive and skip. Earlier releases ignore both tables.

-- A service has several rows while processes with different declarations run.
CREATE TABLE malote.declaration (
    service     text        NOT NULL,
    -- a hash of the content
    id          uuid        NOT NULL,
    -- the id of its row in `release`, if it consumes
    release     uuid        NOT NULL,
    strict_mode boolean     NOT NULL,
    -- what it consumes and emits
    content     json        NOT NULL,
    -- {"TYPE": ["TOPIC", ...]}, for declared_topic
    emits       jsonb       NOT NULL,
    started_at  timestamptz NOT NULL DEFAULT malote.clock(),
    renewed_at  timestamptz NOT NULL DEFAULT malote.clock(),
    PRIMARY KEY (service, id)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

CREATE TABLE malote.traffic (
    service    text        NOT NULL,
    -- published, replayed, received or skipped
    activity   text        NOT NULL,
    topic      text        NOT NULL,
    type       text        NOT NULL,
    events     bigint      NOT NULL,
    -- whether the declarations lacked it when it was last published
    undeclared boolean     NOT NULL,
    first_at   timestamptz NOT NULL,
    last_at    timestamptz NOT NULL,
    PRIMARY KEY (service, activity, topic, type)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Consumers of an existing outbox may rely on the default topic, whatever is declared.
INSERT INTO malote.setting (name, value)
SELECT 'topic-defaults-to-type', 1 FROM malote.outbox_seq_seq WHERE is_called OR EXISTS (SELECT FROM malote.scheduled)
ON CONFLICT DO NOTHING;

-- The topic to publish on: the given one, else the declared one, else the type.
-- SECURITY DEFINER, so that a writer needs no privileges beyond the outbox.
CREATE FUNCTION malote.declared_topic(type text, topic text) RETURNS text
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
CREATE FUNCTION malote.is_strict_mode(type text) RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT coalesce(bool_and(strict_mode) FILTER (WHERE emits ? type), bool_and(strict_mode) AND NOT EXISTS (
               SELECT FROM malote.release WHERE seen_at > malote.clock() - interval '7 days'
                                            AND consumer NOT IN (SELECT service FROM malote.declaration)), false)
      FROM malote.declaration
$$;

-- They belong to the owner of the tables, even if a superuser migrates.
DO $$
DECLARE
    owner constant regrole := (SELECT relowner FROM pg_class WHERE oid = 'malote.outbox'::regclass);
BEGIN
    EXECUTE format('ALTER TABLE malote.declaration OWNER TO %s', owner);
    EXECUTE format('ALTER TABLE malote.traffic OWNER TO %s', owner);
    EXECUTE format('ALTER FUNCTION malote.declared_topic OWNER TO %s', owner);
    EXECUTE format('ALTER FUNCTION malote.is_strict_mode OWNER TO %s', owner);
END $$;

SELECT malote.grant_like('malote.declaration', 'malote.release'), malote.grant_like('malote.traffic', 'malote.release');
-- Read-only roles are granted their tables by name. These hold only names and counts, and need USAGE on the schema.
GRANT SELECT ON malote.declaration, malote.traffic TO PUBLIC;
GRANT EXECUTE ON FUNCTION malote.declared_topic, malote.is_strict_mode TO PUBLIC;
