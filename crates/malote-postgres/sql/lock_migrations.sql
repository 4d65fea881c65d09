-- Lets one migration of the schema run at a time, by a lock that ends with the transaction.
DO $one_migration$
DECLARE
    callers_path constant text := current_setting('search_path');
    own_path constant text := set_config('search_path', 'pg_catalog, pg_temp', true);
    key constant bigint := hashtextextended('malote migration {schema}', 0);
    callers_timeout constant text := current_setting('lock_timeout');
    short_wait constant interval := 3 * least(current_setting('deadlock_timeout')::interval, '1s');
    report text;
BEGIN
    BEGIN
        PERFORM set_config('lock_timeout', extract(epoch FROM short_wait) || 's', true);
        PERFORM pg_advisory_xact_lock(key);
    EXCEPTION WHEN lock_not_available THEN
        IF has_table_privilege('pg_locks', 'SELECT') THEN
            -- This query's own lock gives the database's OID, because pg_database may be unreadable.
            SELECT ', in process ' || min(pid) INTO report FROM pg_locks
             WHERE locktype = 'advisory' AND granted AND objsubid = 1 AND (classid::bigint << 32 | objid::bigint) = key
               AND database IN (SELECT database FROM pg_locks WHERE pid = pg_backend_pid() AND relation = 'pg_locks'::regclass);
        END IF;
        report := format('the migration of database %I waits for another migration of the schema {schema}%s', current_database(), report);
        RAISE WARNING '%', report;
        BEGIN
            PERFORM set_config('lock_timeout', '{patience}', true);
            PERFORM pg_advisory_xact_lock(key);
        EXCEPTION WHEN lock_not_available THEN
            RAISE lock_not_available USING MESSAGE = report, SCHEMA = '{schema}', HINT = 'Run it again when that one has ended.';
        END;
    END;
    PERFORM set_config('lock_timeout', callers_timeout, true), set_config('search_path', callers_path, true);
END $one_migration$;
