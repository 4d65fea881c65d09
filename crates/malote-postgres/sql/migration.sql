-- What runs and records the migrations.

-- name: create_migration_table
-- The schema and the table of applied migrations. It asks the catalogue, because IF NOT EXISTS needs the privilege to
-- create, and a more privileged role may have created the schema.
DO $$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = '{schema}') THEN
        CREATE SCHEMA "{schema}";
    END IF;
    IF NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = '{schema}' AND tablename = 'migration') THEN
        CREATE TABLE malote.migration
            (version integer PRIMARY KEY, name text NOT NULL, applied_at timestamptz NOT NULL DEFAULT clock_timestamp());
    END IF;
END $$;

-- name: keep_readers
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

-- name: lock_for_one_round
-- The waits for a migration's locks have their own limits, which a role's statement_timeout must not turn into a failure.
-- Nor may its client_min_messages hide their warnings.
SET LOCAL client_min_messages = warning;
SELECT set_config('malote_migration.statement_timeout', current_setting('statement_timeout'), true);
SET LOCAL statement_timeout = 0;
{statements}
SELECT set_config('statement_timeout', current_setting('malote_migration.statement_timeout'), true);

-- name: lock_migrations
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

-- name: lock_tables
-- Takes all the locks that migrations need, before they change anything. src/migrate/locks.rs has the reasoning.
DO $locks$
DECLARE
    callers_path constant text := current_setting('search_path');
    own_path constant text := set_config('search_path', 'pg_catalog, pg_temp', true);
    callers_timeout constant text := current_setting('lock_timeout');
    -- a query for each migration that is missing: relation, mode, and the key of an advisory lock
    queries constant text := array_to_string(ARRAY[{queries}]::text[], ' UNION ALL ');
    deadlock_check constant interval := current_setting('deadlock_timeout');
    sees_locks constant boolean := has_table_privilege('pg_locks', 'SELECT');
    modes constant text[] := '{AccessShareLock, RowShareLock, RowExclusiveLock, ShareUpdateExclusiveLock, ShareLock,
                               ShareRowExclusiveLock, ExclusiveLock, AccessExclusiveLock}';
    began constant timestamptz := clock_timestamp();
    give_up_at constant timestamptz := began + '{patience}';
    report_at timestamptz := began;
    needs json;
    need record;
    -- the names of the locks that were busy, the latest first
    busy text[] := '{}';
    attempt integer := 0;
    blocks_since timestamptz;
    blocking_locks integer;
    deadline timestamptz;
    holders text[];
    pids integer[];
    running integer[] := '{}';
    is_cycle boolean;
    is_hopeless boolean;
    pause interval;
    sessions jsonb;
    report text;
BEGIN
    IF queries <> '' THEN
        EXECUTE 'SELECT json_agg(n) FROM (' || queries || ') n (name, mode, key)' INTO needs;
    END IF;
    <<attempts>>
    WHILE needs IS NOT NULL LOOP
        attempt := attempt + 1;
        blocks_since := NULL;
        blocking_locks := 0;
        BEGIN
            FOR need IN
                -- Partitions are listed, because lock_timeout would start again for each. A role cannot alter what it does not own.
                WITH relation AS (
                    SELECT c.oid, format('%s.%I', c.relnamespace::regnamespace, c.relname) AS name, c.relkind, c.relowner, n.key,
                           min(n.mode COLLATE "C") AS mode, min(n.position) AS position, min(r.depth) AS depth
                      FROM ROWS FROM (json_to_recordset(needs) AS (name text, mode text, key integer))
                           WITH ORDINALITY n (name, mode, key, position),
                           LATERAL (SELECT to_regclass(n.name)::oid, 0 UNION ALL
                                    SELECT inhrelid, 1 FROM pg_inherits WHERE inhparent = to_regclass(n.name) AND n.key IS NULL) r (oid, depth),
                           pg_class c
                     WHERE c.oid = r.oid AND pg_has_role(c.relowner, 'USAGE')
                     GROUP BY 1, 2, 3, 4, 5)
                SELECT r.oid, r.key, l.*
                  FROM relation r,
                       LATERAL (SELECT r.mode UNION SELECT 'SHARE UPDATE EXCLUSIVE' WHERE r.relkind <> 'v' AND r.key IS NULL) m (mode),
                       LATERAL (SELECT
                           format(CASE WHEN r.key IS NULL THEN 'the %1$s lock on %2$s' ELSE 'the advisory locks on %2$s' END, m.mode, r.name) AS name,
                           CASE WHEN r.key IS NOT NULL THEN format('SELECT pg_advisory_xact_lock(%s, %s)', r.oid::integer, r.key)
                                -- LOCK would also lock the view's tables
                                WHEN r.relkind = 'v' THEN format('ALTER VIEW %s OWNER TO %s', r.name, r.relowner::regrole)
                                ELSE format('LOCK ONLY %s IN %s MODE', r.name, m.mode) END AS statement,
                           r.key IS NULL AND r.relkind <> 'v' AS is_table,
                           m.mode <> 'SHARE UPDATE EXCLUSIVE' AS blocks,
                           modes[CASE m.mode WHEN 'ACCESS EXCLUSIVE' THEN 1 WHEN 'SHARE ROW EXCLUSIVE' THEN 3 ELSE 4 END:] AS conflicts) l
                 ORDER BY l.blocks, array_position(busy, l.name COLLATE "default"), r.key NULLS LAST, r.position, r.depth, r.oid
            LOOP
                blocks_since := coalesce(blocks_since, CASE WHEN need.blocks THEN clock_timestamp() END);
                blocking_locks := blocking_locks + need.blocks::integer;
                BEGIN
                    IF need.is_table THEN
                        EXECUTE need.statement || ' NOWAIT';
                        CONTINUE;
                    END IF;
                EXCEPTION WHEN lock_not_available THEN
                END;

                deadline := NULL;
                IF sees_locks THEN
                    -- This query's own lock gives the database's OID, because pg_database may be unreadable.
                    WITH all_locks AS (TABLE pg_locks),
                    other AS (
                        SELECT l.*, l.database = own.database AS is_here,
                               l.database = own.database AND coalesce(l.relation, l.classid) = need.oid
                               AND l.objid IS NOT DISTINCT FROM need.key::oid AND l.mode = ANY (need.conflicts) AS conflicts
                          FROM all_locks l JOIN all_locks own ON own.pid = pg_backend_pid() AND own.relation = 'pg_locks'::regclass
                         WHERE l.pid IS DISTINCT FROM own.pid)
                    SELECT array_agg(virtualtransaction) FILTER (WHERE conflicts), array_agg(coalesce(pid, 0)) FILTER (WHERE conflicts),
                           bool_or(CASE WHEN conflicts AND granted THEN pg_backend_pid() = ANY (pg_blocking_pids(pid)) END),
                           -- A session that waits already has its deadlock check sooner. The first lock cannot close a cycle.
                           min(waitstart + deadlock_check * 0.75) FILTER (
                               WHERE blocking_locks > 1 AND waitstart > clock_timestamp() - deadlock_check * 1.25
                                 AND pid IN (SELECT pid FROM other WHERE is_here))
                      INTO holders, pids, is_cycle, deadline FROM other;
                END IF;
                IF is_cycle THEN
                    RAISE lock_not_available;
                END IF;
                deadline := CASE WHEN need.blocks THEN least(deadline, blocks_since + least(deadlock_check, '2s') * least(attempt, 3) / 4)
                                 -- PostgreSQL interrupts an autovacuum only for a lock that has been awaited for deadlock_timeout
                                 ELSE clock_timestamp() + deadlock_check + '2s' END;
                PERFORM set_config('lock_timeout', greatest(1, ceil(1000 * extract(epoch FROM deadline - clock_timestamp())))::text, true);
                EXECUTE need.statement;
            END LOOP;
            EXIT attempts;
        EXCEPTION
            -- an earlier release has dropped a partition
            WHEN undefined_table THEN CONTINUE attempts;
            -- leaving the block has released every lock
            WHEN lock_not_available OR deadlock_detected THEN busy := need.name || array_remove(busy, need.name);
        END;

        -- Others get at least as much time as they were blocked, and are not blocked again while the same holders run.
        pause := greatest(clock_timestamp() - blocks_since, '10ms') * (1 + random());
        LOOP
            PERFORM pg_sleep_for(pause);
            IF sees_locks THEN
                running := ARRAY(SELECT DISTINCT coalesce(pid, 0) FROM pg_locks WHERE virtualtransaction = ANY (holders));
            END IF;
            is_hopeless := EXISTS (SELECT FROM unnest(running) pid WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid)));
            -- A few attempts among short transactions are normal.
            IF is_hopeless OR clock_timestamp() >= least(give_up_at, greatest(
                report_at, CASE WHEN running = '{}' THEN began + '3s' ELSE blocks_since + '500ms' END))
            THEN
                pids := ARRAY(SELECT DISTINCT unnest(coalesce(nullif(running, '{}'), pids)) ORDER BY 1);
                sessions := '{}';
                IF has_table_privilege('pg_stat_activity', 'SELECT') THEN
                    PERFORM pg_stat_clear_snapshot();
                    SELECT jsonb_object_agg(pid, concat_ws(', ', nullif(backend_type, 'client backend'), 'role ' || quote_ident(usename),
                               'application ' || quote_ident(nullif(application_name, '')),
                               CASE WHEN running <> '{}' THEN state || ', transaction age '
                                                              || round(extract(epoch FROM clock_timestamp() - xact_start), 1) || ' s' END))
                      INTO sessions FROM pg_stat_activity WHERE pid = ANY (pids);
                END IF;
                SELECT string_agg(CASE pid WHEN 0 THEN 'a prepared transaction'
                                  ELSE concat('process ', pid, ' (' || (sessions ->> pid::text) || ')') END, ', ')
                  INTO report FROM unnest(pids[:3]) pid;
                report := concat(format('the migration of database %I waits for %s, which is blocked by ', current_database(), need.name),
                                 CASE WHEN running = '{}' AND report IS NOT NULL THEN 'one transaction after another, last by ' END,
                                 coalesce(report, 'another session'), ' and ' || nullif(greatest(cardinality(pids) - 3, 0), 0) || ' more');
                IF is_hopeless OR clock_timestamp() >= give_up_at THEN
                    RAISE lock_not_available USING MESSAGE = report, SCHEMA = '{schema}', HINT = CASE
                        WHEN is_hopeless THEN 'That session waits for an earlier statement of this transaction. Run the script in a transaction of its own.'
                        ELSE 'Run it again when that transaction has ended, or while that traffic is paused.' END;
                END IF;
                RAISE WARNING '%', report;
                report_at := clock_timestamp() + '10s';
            END IF;
            EXIT WHEN running = '{}';
            pause := least(2 * pause, '500ms');
        END LOOP;
    END LOOP;
    PERFORM set_config('lock_timeout', callers_timeout, true), set_config('search_path', callers_path, true);
END $locks$;

-- name: script_migration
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
