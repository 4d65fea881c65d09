-- The ids that callers have given to publish(), so that a repeat is not written. The relay deletes expired rows.
CREATE TABLE malote.given_id (
    -- of the source, the topic, the type and the given id
    hash       uuid        PRIMARY KEY,
    event_id   uuid        NOT NULL UNIQUE,
    -- four bytes for the key, and four for the payload and the due time
    checksum   bytea       NOT NULL,
    expires_at timestamptz NOT NULL,
    -- the hash with the resolved topic: one call may name the declared topic, and its repeat omit it
    resolved   bytea       UNIQUE
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX given_id_expiry ON malote.given_id (expires_at);

-- Earlier releases ignored the header "id", so a writer of an existing outbox may use it for an entity's identifier.
INSERT INTO malote.setting (name, value)
SELECT 'header-id-may-repeat', 1 FROM malote.outbox_seq_seq WHERE is_called OR EXISTS (SELECT FROM malote.scheduled)
ON CONFLICT DO NOTHING;

-- Whoever may publish may record an id, without a further grant. A SECURITY DEFINER function could not check its caller, and
-- row security would make pg_dump fail.
CREATE VIEW malote.publisher_given_id AS
    SELECT *, EXISTS (SELECT FROM malote.setting WHERE name = 'header-id-may-repeat') AS header_may_repeat FROM malote.given_id
     WHERE has_any_column_privilege('malote.outbox'::regclass, 'INSERT') OR has_any_column_privilege('malote.scheduled'::regclass, 'INSERT')
      WITH CHECK OPTION;

-- They belong to the owner of the tables, even if a superuser migrates.
DO $$ BEGIN
    EXECUTE format('ALTER TABLE malote.given_id OWNER TO %1$s; ALTER VIEW malote.publisher_given_id OWNER TO %1$s',
        (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.outbox'::regclass));
END $$;
SELECT malote.grant_like('malote.given_id', 'malote.outbox');
GRANT SELECT, INSERT ON malote.publisher_given_id TO PUBLIC;

-- Records a given id, and returns the event's id: the given one if it is a UUID that `keeps_uuid` allows and no other
-- recorded event has, and otherwise the hash. It waits for a transaction that has recorded the same id.
-- The id is NULL if the event needs a generated one.
CREATE FUNCTION malote.claim_id(
    given text, source text, topic text, type text, key text, payload bytea, due_at timestamptz, keeps_uuid boolean, is_header boolean,
    destination text, OUT id uuid, OUT is_repeat boolean
) LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    given_uuid constant uuid := CASE WHEN given ~* '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN given END;
    digits constant text := encode(sha256(convert_to(
        to_json(ARRAY[source, topic, type, coalesce(given_uuid::text, given)])::text, 'UTF8')), 'hex');
    -- version 8; consumers deduplicate by it, so it must never change
    own_hash constant uuid := left(digits, 12) || '8' || substr(digits, 13, 3) || '8' || substr(digits, 16, 15);
    own_resolved constant bytea := substr(sha256(convert_to(
        to_json(ARRAY[source, destination, type, coalesce(given_uuid::text, given)])::text, 'UTF8')), 1, 16);
    key_hash constant bytea := sha256(convert_to(coalesce(key, ''), 'UTF8'));
    content_hash constant bytea := sha256(sha256(payload) || coalesce(timestamptz_send(due_at), ''));
    own_checksum constant bytea := substr(key_hash, 1, 4) || substr(content_hash, 1, 4);
    fix constant text := 'An id identifies one event. Pass the identifier of an entity as the key.';
    first record;
BEGIN
    FOREACH id IN ARRAY ARRAY[coalesce(CASE WHEN keeps_uuid THEN given_uuid END, own_hash), own_hash] LOOP
        INSERT INTO malote.publisher_given_id (hash, event_id, checksum, expires_at, resolved)
        VALUES (own_hash, id, own_checksum, greatest(now(), due_at) + interval '30 days', own_resolved) ON CONFLICT DO NOTHING;
        is_repeat := NOT FOUND;
        IF NOT is_repeat THEN
            RETURN;
        END IF;
        SELECT g.event_id, g.checksum, g.header_may_repeat INTO first FROM malote.publisher_given_id g
         WHERE g.hash = own_hash OR g.resolved = own_resolved;
        CONTINUE WHEN NOT FOUND;
        id := first.event_id;
        IF first.checksum = own_checksum THEN
            RETURN;
        ELSIF is_header AND first.header_may_repeat AND NOT malote.is_strict_mode(type) THEN
            RAISE WARNING 'header "id" was already published with other content; this call publishes a new event'
                USING DETAIL = format('The first event, of type "%s", is %s.', type, id),
                      HINT = 'Pass the argument "id" to publish once, or rename the header.';
            id := NULL;
            is_repeat := false;
        ELSIF substr(first.checksum, 1, 4) <> substr(key_hash, 1, 4) THEN
            PERFORM malote.report_mistake(type, 'the id was already published with another key; this call publishes nothing', fix);
        ELSE
            -- no error in strict mode either: a provider may count its attempts in the payload
            RAISE WARNING 'the id was already published with another payload or due_at; this call publishes nothing'
                USING DETAIL = format('The first event, of type "%s", is %s.', type, id), HINT = fix;
        END IF;
        RETURN;
    END LOOP;
    RAISE unique_violation USING MESSAGE = format('event id %s was given to another event', id);
END
$$;

-- Turns the argument `id` into the header.
CREATE FUNCTION malote.add_id_header(headers json, id text) RETURNS json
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

-- As text, which keeps the order and spelling of the other headers.
CREATE FUNCTION malote.prepend_header(headers json, name text, value text) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT concat('{"', name, '":', to_json(value), CASE WHEN strpos(headers::text, '"') > 0 THEN ',' END,
                  substr(headers::text, strpos(headers::text, '{') + 1))::json
$$;

GRANT EXECUTE ON FUNCTION malote.claim_id, malote.add_id_header, malote.prepend_header TO PUBLIC;
