-- Takes all the locks that migrations need, before they change anything. src/migrate/locks.rs has the reasoning.
DO $locks$
DECLARE
    callers_path constant text := current_setting('search_path');
    own_path constant text := set_config('search_path', 'pg_catalog, pg_temp', true);
    callers_timeout constant text := current_setting('lock_timeout');
    -- a query for each migration that is missing: relation, mode, and the key of an advisory lock
    queries constant text := array_to_string(ARRAY[{queries}]::text[], ' UNION ALL ');
    deadlock_check constant interval := current_setting('deadlock_timeout');
    this_database constant oid := (SELECT oid FROM pg_database WHERE datname = current_database());
    modes constant text[] := '{AccessShareLock, RowShareLock, RowExclusiveLock, ShareUpdateExclusiveLock, ShareLock,
                               ShareRowExclusiveLock, ExclusiveLock, AccessExclusiveLock}';
    give_up_at constant timestamptz := clock_timestamp() + '{patience}';
    report_at timestamptz := '-infinity';
    needs json;
    need record;
    -- the names of the locks that were busy, the latest first
    busy text[] := '{}';
    attempt integer := 0;
    blocks_since timestamptz;
    deadline timestamptz;
    holders text[];
    pids integer[];
    running integer[];
    is_cycle boolean;
    pause interval;
    report text;
BEGIN
    IF queries <> '' THEN
        EXECUTE 'SELECT json_agg(n) FROM (' || queries || ') n (name, mode, key)' INTO needs;
    END IF;
    <<attempts>>
    WHILE needs IS NOT NULL LOOP
        attempt := attempt + 1;
        blocks_since := NULL;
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
                SELECT r.oid, r.key, l.*, array_agg(r.oid) OVER () AS relations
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
                BEGIN
                    IF need.is_table THEN
                        EXECUTE need.statement || ' NOWAIT';
                        CONTINUE;
                    END IF;
                EXCEPTION WHEN lock_not_available THEN
                END;

                WITH other AS (
                    SELECT *, coalesce(relation, classid) = need.oid AND objid IS NOT DISTINCT FROM need.key::oid AND database = this_database
                              AND mode = ANY (need.conflicts) AS conflicts
                      FROM pg_locks WHERE pid IS DISTINCT FROM pg_backend_pid())
                SELECT array_agg(virtualtransaction) FILTER (WHERE conflicts), array_agg(coalesce(pid, 0)) FILTER (WHERE conflicts),
                       bool_or(CASE WHEN conflicts AND granted THEN pg_backend_pid() = ANY (pg_blocking_pids(pid)) END),
                       -- a session that waits already has its deadlock check sooner
                       min(waitstart + deadlock_check * 0.75) FILTER (
                           WHERE waitstart > clock_timestamp() - deadlock_check * 1.25
                             AND pid IN (SELECT pid FROM other WHERE database = this_database AND relation = ANY (need.relations)))
                  INTO holders, pids, is_cycle, deadline FROM other;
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
            running := ARRAY(SELECT DISTINCT coalesce(pid, 0) FROM pg_locks WHERE virtualtransaction = ANY (holders));
            is_cycle := EXISTS (SELECT FROM unnest(running) pid WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid)));
            IF is_cycle OR clock_timestamp() >= least(report_at, give_up_at) THEN
                pids := coalesce(nullif(running, '{}'), pids);
                report := NULL;
                IF has_table_privilege('pg_stat_activity', 'SELECT') THEN
                    PERFORM pg_stat_clear_snapshot();
                    SELECT format('process %s (%s)', pid, concat_ws(', ', nullif(backend_type, 'client backend'), 'role ' || quote_ident(usename),
                                  'application ' || quote_ident(nullif(application_name, '')), state,
                                  'transaction age ' || round(extract(epoch FROM clock_timestamp() - xact_start), 1) || ' s'))
                      INTO report FROM pg_stat_activity WHERE pid = ANY (pids) ORDER BY xact_start LIMIT 1;
                END IF;
                report := format('the migration of database %I waits for %s, which is blocked by %s%s', current_database(), need.name,
                                 coalesce(report, CASE pids[1] WHEN 0 THEN 'a prepared transaction' ELSE 'process ' || pids[1] END, 'another session'),
                                 CASE WHEN cardinality(running) > 1 THEN format(' and %s more', cardinality(running) - 1) END);
                IF is_cycle OR clock_timestamp() >= give_up_at THEN
                    RAISE lock_not_available USING MESSAGE = report, SCHEMA = '{schema}', HINT = CASE
                        WHEN is_cycle THEN 'That session waits for an earlier statement of this transaction. Run the script in a transaction of its own.'
                        ELSE 'Run it again when that transaction has ended.' END;
                END IF;
                RAISE WARNING '%', report;
                report_at := clock_timestamp() + '10s';
            END IF;
            PERFORM pg_sleep_for(pause);
            EXIT WHEN running = '{}';
            pause := least(2 * pause, '500ms');
        END LOOP;
    END LOOP;
    PERFORM set_config('lock_timeout', callers_timeout, true), set_config('search_path', callers_path, true);
END $locks$;
