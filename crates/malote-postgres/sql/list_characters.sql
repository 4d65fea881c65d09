-- The code points beyond ASCII that the database's encoding has. Only an attempt to convert one tells.
SET LOCAL statement_timeout = 0;
DO $$
DECLARE
    encoding constant name := getdatabaseencoding();
    last constant integer := CASE
        WHEN pg_encoding_max_length(pg_char_to_encoding(encoding)) = 1 THEN x'25FF'::integer
        WHEN encoding IN ('EUC_TW', 'EUC_JIS_2004') THEN x'2FFFF'::integer
        ELSE x'FFFF'::integer END;
    points integer[] := '{}';
    converted bytea;
BEGIN
    FOR point IN 128..last LOOP
        CONTINUE WHEN point BETWEEN x'D800'::integer AND x'DFFF'::integer;
        BEGIN
            converted := convert_to(unistr(E'\\+' || lpad(to_hex(point), 6, '0')), 'UTF8');
            points := points || point;
        EXCEPTION WHEN data_exception THEN
        END;
    END LOOP;
    PERFORM set_config('malote_encoding.points', points::text, true);
END $$;
SELECT unnest(current_setting('malote_encoding.points')::integer[])
