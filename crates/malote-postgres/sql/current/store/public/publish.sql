-- Publishes an event in the caller's transaction, and returns its ID:
--
--   SELECT malote.publish('order.placed.v1', '{"order": "o1"}', key => 'o1')
--
-- The overloads accept the types that drivers send, and convert them for internal/publish_event.sql. The payload is stored as
-- it is given.

-- One overload for each combination of payload, key and headers. No call is ambiguous, because:
--
--   * an untyped payload or key resolves to text, which PostgreSQL prefers;
--   * only a text key has a default;
--   * the overloads for jsonb headers take the type as varchar, so untyped or omitted headers resolve to json.
--
-- There is no overload for text headers: untyped parameters would resolve to it, and break clients that bind a JSON value.
-- Those that schedule have due_at fourth and the headers fifth, where an untyped argument never prefers them.
DO $do$
DECLARE
    o record;
BEGIN
    FOR o IN
        SELECT *
          FROM (VALUES ('text', 'publish_payload($1, $2'),
                       ('json', 'publish_bytes($1, pg_catalog.convert_to($2::text, ''UTF8'')'),
                       ('jsonb', 'publish_bytes($1, pg_catalog.convert_to($2::text, ''UTF8'')'),
                       ('bytea', 'publish_bytes($1, $2')) AS p (payload, call),
               unnest('{text,uuid,numeric}'::text[]) AS key,
               (VALUES ('text', 'json'), ('varchar', 'jsonb')) AS h (type, headers)
    LOOP
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.publish(
                type %s, payload %s, key %s %s, topic text DEFAULT NULL, headers %s DEFAULT '{}'
            ) RETURNS uuid LANGUAGE sql VOLATILE AS $$SELECT malote.%s, $3::text, $4, $5::json)$$ $f$,
            o.type, o.payload, o.key, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END, o.headers, o.call);
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.publish(
                type %s, payload %s, key %s, due_at timestamptz, headers %s DEFAULT '{}', topic text DEFAULT NULL
            ) RETURNS uuid LANGUAGE sql VOLATILE AS $$SELECT malote.%s, $3::text, $6, $5::json, $4)$$ $f$,
            o.type, o.payload, o.key, o.headers, o.call);
    END LOOP;
END
$do$;

-- The overloads with `id`. They take no call from those above:
--
--   * PostgreSQL prefers any of their payload types to anycompatible, also for an untyped argument;
--   * the parameters have the order of those that schedule. With the topic fourth, six untyped arguments would be ambiguous.
DO $do$
DECLARE
    o record;
BEGIN
    FOR o IN
        SELECT * FROM unnest('{text,uuid,numeric}'::text[]) AS key, unnest('{text,uuid,numeric}'::text[]) AS id,
                      (VALUES ('text', 'json'), ('varchar', 'jsonb')) AS h (type, headers)
    LOOP
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.publish(
                type %s, payload anycompatible, key %s %s, due_at timestamptz DEFAULT NULL, headers %s DEFAULT '{}',
                topic text DEFAULT NULL, id %s DEFAULT NULL
            ) RETURNS uuid LANGUAGE sql VOLATILE
            AS 'SELECT malote.publish_payload($1, $2, $3::text, $6, $5::json, $4, $7::text)'$f$,
            o.type, o.key, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END, o.headers, o.id);
    END LOOP;
END
$do$;

-- The overloads with `record_headers`. A call without that argument fits them only if it fits one with `id` too. Its text `id` is
-- preferred to their varchar, except for a varchar argument, with which both do the same.
DO $do$
DECLARE
    o record;
BEGIN
    FOR o IN SELECT * FROM unnest('{text,uuid,numeric}'::text[]) AS key, (VALUES ('text', 'json'), ('varchar', 'jsonb')) AS h (type, headers)
    LOOP
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.publish(
                type %s, payload anycompatible, key %s %s, due_at timestamptz DEFAULT NULL, headers %s DEFAULT '{}',
                topic text DEFAULT NULL, id varchar DEFAULT NULL, record_headers %4$s DEFAULT NULL
            ) RETURNS uuid LANGUAGE sql VOLATILE
            AS 'SELECT malote.publish_payload($1, $2, $3::text, $6, malote.add_record_headers($5::json, $8::json), $4, $7::text)'$f$,
            o.type, o.key, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END, o.headers);
    END LOOP;
END
$do$;
