-- Runs a migration, and lets the roles that could read every table also read the tables and sequences that it creates: pg_dump
-- fails on a single one that it may not read. Earlier releases withheld token_key and new partitions, so those do not count.
DO $readers$
DECLARE
    -- views and defaults keep the functions that their names resolve to now
    callers_path constant text := current_setting('search_path');
    own_path constant text := set_config('search_path', 'pg_catalog, pg_temp', true);
    namespace constant oid := (SELECT relnamespace FROM pg_class WHERE oid = 'malote.migration'::regclass);
    existing constant oid[] := ARRAY(SELECT oid FROM pg_class WHERE relnamespace = namespace);
    tables constant oid[] := ARRAY(
        SELECT oid FROM pg_class
         WHERE relnamespace = namespace AND relkind IN ('r', 'p') AND relname !~ '^(token_key|(in|out)box_[0-9]+)$');
    readers constant oid[] := ARRAY(
        SELECT a.grantee FROM pg_class c, aclexplode(c.relacl) a
         WHERE c.oid = ANY (tables) AND a.privilege_type = 'SELECT'
         GROUP BY a.grantee HAVING count(DISTINCT c.oid) = cardinality(tables));
    statement text;
BEGIN
    EXECUTE $changes$
{changes}
$changes$;
    FOR statement IN
        SELECT format('GRANT SELECT ON %s TO %s', c.oid::regclass, CASE reader WHEN 0 THEN 'PUBLIC' ELSE reader::regrole::text END)
          FROM pg_class c, unnest(readers) AS reader
         WHERE c.relnamespace = namespace AND c.relkind IN ('r', 'p', 'S') AND c.oid <> ALL (existing)
           AND reader <> c.relowner AND (reader <> 0 OR c.relname <> 'token_key')
    LOOP
        EXECUTE statement;
    END LOOP;
    PERFORM set_config('search_path', callers_path, true);
END $readers$;
