-- How each call that an earlier release may receive resolves: to a function, or to NULL.
CREATE FUNCTION resolve(arguments text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    result text;
BEGIN
    EXECUTE format('CREATE OR REPLACE FUNCTION probe() RETURNS uuid RETURN malote.publish(%s)', arguments);
    SELECT refobjid::regprocedure INTO result FROM pg_depend
     WHERE classid = 'pg_proc'::regclass AND objid = to_regproc('probe') AND refclassid = classid;
    -- the rollback keeps the catalogue small
    RAISE undefined_function;
EXCEPTION WHEN undefined_function OR ambiguous_function THEN
    RETURN result;
END
$$;

CREATE TABLE calls AS
SELECT arguments, resolve(arguments) AS function FROM (
    SELECT DISTINCT format('NULL%s, NULL%s' || rest, type, payload, key, topic, headers, due_at) AS arguments
      FROM unnest('{"",::text,::varchar}'::text[]) AS type,
           unnest('{"",::varchar,::jsonb,::bytea}'::text[]) AS payload,
           unnest('{"",::varchar,::int8}'::text[]) AS key,
           unnest('{"",::json,::jsonb}'::text[]) AS headers,
           (VALUES ('', ''), ('::varchar', '::timestamptz')) AS others (topic, due_at),
           unnest(ARRAY['', ', NULL%3$s', ', NULL%3$s, NULL%4$s', ', NULL%3$s, NULL%6$s', ', NULL%3$s, NULL%4$s, NULL%5$s',
                        ', NULL%3$s, NULL%6$s, NULL%5$s, NULL%4$s', ', headers => NULL%5$s, topic => NULL%4$s',
                        ', key => NULL%3$s, due_at => NULL%6$s, headers => NULL%5$s']) AS rest
) AS combinations;
