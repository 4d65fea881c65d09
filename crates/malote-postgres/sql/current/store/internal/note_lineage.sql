-- Detects that the database was restored, moved or failed over, and records an incident for each service with sagas of functions.
--
-- A step of such a saga calls a function of the application, which may charge a card. After a restore, the saga could call it again.
-- Messages on a broker would show that, but if the message log is in this database, the restore has taken it back too. So this compares the
-- database's *lineage* with what the last process has stored: the server's ID, its WAL timeline, and the OIDs of the database and of a
-- table. A restore from a dump changes an OID, and a recovery or a failover begins a new timeline.
--
-- `is_witness`: the caller has run through a failover to a synchronous standby. That loses no commit, so a new timeline is excused.
CREATE OR REPLACE FUNCTION malote.note_lineage(is_witness boolean) RETURNS void
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' AS $$
DECLARE
    server text;
    timeline bigint;
    known text[];
    changed text[];
BEGIN
    -- managed servers may withhold either
    BEGIN
        server := (pg_control_system()).system_identifier;
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR internal_error THEN
    END;
    BEGIN
        -- the first 8 hexadecimal digits of a WAL file's name
        timeline := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
    EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state OR internal_error THEN
    END;
    known := ARRAY(SELECT name FROM malote.setting WHERE starts_with(name, 'lineage:'));
    WITH stored AS (
        INSERT INTO malote.setting AS s (name, value)
        SELECT 'lineage:' || part, value FROM (
            VALUES ('server', server::bigint), ('timeline', timeline), ('tables', 'malote.saga'::regclass::oid::bigint),
                   ('database', (SELECT oid::bigint FROM pg_database WHERE datname = current_database()))) AS parts (part, value)
         WHERE value IS NOT NULL
        ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE s.value <> excluded.value
        RETURNING name)
    -- `stored` has the parts that are new or have changed, and one that is stored for the first time is no change
    SELECT array_agg(name) INTO changed FROM stored WHERE name = ANY (known) AND NOT (is_witness AND name = 'lineage:timeline');
    IF changed IS NULL THEN
        RETURN;
    END IF;
    INSERT INTO malote.incident (kind, service, detail)
    SELECT 'database-restored', own.service, concat(
               'the database was restored, moved or failed over. Unfinished sagas of functions: ', count(s.id) FILTER (WHERE s.ended_at IS NULL),
               '. Last change to a saga: ' || to_char(max(s.changed_at), 'YYYY-MM-DD"T"HH24:MI:SS"Z"'))
      -- libraries set `stuck_on_failure` on steps that are functions
      FROM (SELECT DISTINCT service, definition FROM malote.saga_document WHERE document ~ '"stuck_on_failure"\s*:\s*true') AS own
      LEFT JOIN malote.saga s USING (definition) GROUP BY own.service;
END
$$;
