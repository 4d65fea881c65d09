-- One migration of a script. As a single statement it is atomic with or without a transaction around it.
DO $migration$
BEGIN
    PERFORM pg_advisory_xact_lock(pg_catalog.hashtextextended('malote migration {schema}', 0));
    IF EXISTS (SELECT FROM malote.migration WHERE version = {version}) THEN
        RETURN;
    END IF;
    IF (SELECT coalesce(max(version), 0) FROM malote.migration) < {version} - 1 THEN
        RAISE 'migration {version} of malote needs all earlier ones; print them with malote migrate --sql';
    END IF;
    PERFORM set_config('lock_timeout', '5s', true);
    EXECUTE $statements$
{locks}
{statements}
$statements$;
    INSERT INTO malote.migration (version, name) VALUES ({version}, '{name}');
END $migration$;
