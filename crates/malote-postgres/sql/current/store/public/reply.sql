-- Answers the admitted command. As for publish, an untyped argument resolves to text, and only a text key has a default.
DO $do$
DECLARE
    o record;
BEGIN
    FOR o IN SELECT * FROM unnest('{text,json,jsonb,bytea}'::text[]) AS payload, unnest('{text,uuid,numeric}'::text[]) AS key LOOP
        EXECUTE format(
            $f$CREATE OR REPLACE FUNCTION malote.reply(type text, payload %s, key %s %s, topic text DEFAULT NULL)
               RETURNS uuid LANGUAGE sql VOLATILE AS $$SELECT malote.reply_bytes($1, %s, $3::text, $4)$$ $f$,
            o.payload, o.key, CASE o.key WHEN 'text' THEN 'DEFAULT NULL' END,
            CASE o.payload WHEN 'bytea' THEN '$2' ELSE 'pg_catalog.convert_to($2::text, ''UTF8'')' END);
    END LOOP;
END
$do$;
