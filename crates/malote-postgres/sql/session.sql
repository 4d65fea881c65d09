-- The settings and the clock of a session.

-- name: keep_alive
-- The server notices within a minute that this client's machine is gone, and rolls back what it had open; by default it
-- takes two hours, in which whoever takes over waits for its locks. A server that looks as often by itself stays as it
-- is, and so does a connection by a socket of the same machine, which says 0.
SELECT set_config('tcp_keepalives_idle', '30', false), set_config('tcp_keepalives_interval', '10', false),
       set_config('tcp_keepalives_count', '3', false)
 WHERE current_setting('tcp_keepalives_idle')::int > 60

-- name: list_characters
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

-- name: lock_briefly
-- Makes this transaction give up a lock wait before the server looks for a deadlock. No order suits all writers of a busy
-- key: `admit` locks the inbox row and then the lane, whereas the settlement of a retry begins with the lane.
SELECT set_config('lock_timeout', greatest(1, setting::int / 4)::text, true) FROM pg_settings WHERE name = 'deadlock_timeout'

-- name: own_limits
-- The timeouts, in milliseconds, and the isolation level that a session has from its role, its database or the server.
SELECT (extract(epoch FROM current_setting('statement_timeout')::interval) * 1000.0)::int8 AS statement,
       (extract(epoch FROM current_setting('idle_in_transaction_session_timeout')::interval) * 1000.0)::int8 AS idle,
       current_setting('default_transaction_isolation') IN ('repeatable read', 'serializable') AS is_stricter

-- name: read_clock
-- The time by the database's clock.
SELECT malote.clock() AS now

-- name: set_action_plans
-- Planner settings for operator actions. An incident fills tables that the statistics still describe as empty, and a
-- sequential scan in each batch would take quadratic time. The other settings: as in `set_inspect_limits`.
SELECT set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true),
       set_config('max_parallel_workers_per_gather', '0', true)

-- name: set_inspect_limits
-- Settings for inspection queries: index scans whatever the statistics say, and a time limit. Where a sequential scan
-- is the only way, the planner now gives it a huge cost; the server would then JIT-compile the statement each time, for
-- a second, or start parallel workers, which takes longer than most scans.
SELECT set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true),
       set_config('max_parallel_workers_per_gather', '0', true),
       set_config('statement_timeout', '20s', true), set_config('lock_timeout', '2s', true)

-- name: set_scan_plans
-- After `set_inspect_limits`, for a query that has to read a whole table: it may use the server's parallel workers.
SET LOCAL enable_seqscan = on; SET LOCAL max_parallel_workers_per_gather = DEFAULT; SET LOCAL plan_cache_mode = force_custom_plan
