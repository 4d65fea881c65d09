-- Drops the empty partitions of earlier releases, and brings the indexes up to date. It locks outbox and inbox briefly, and
-- returns the statements that remain to be run: in psql, SELECT malote.finish_upgrade() \gexec
CREATE OR REPLACE FUNCTION malote.finish_upgrade() RETURNS SETOF text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET lock_timeout = '200ms' SET enable_seqscan = off SET jit = off AS $$
DECLARE
    old record;
    has_rows boolean;
BEGIN
    -- interrupts autovacuum, and blocks no reader or writer
    PERFORM set_config('lock_timeout', (extract(epoch FROM current_setting('deadlock_timeout')::interval)::int + 2) || 's', true);
    LOCK TABLE malote.outbox, malote.inbox IN SHARE UPDATE EXCLUSIVE MODE;
    SET LOCAL lock_timeout = '200ms';
    LOCK TABLE malote.outbox, malote.inbox IN ACCESS EXCLUSIVE MODE;
    FOR old IN SELECT * FROM malote.list_partitions() WHERE NOT is_fixed LOOP
        has_rows := pg_relation_size(old.part) > 0;
        -- at a stricter level, the snapshot is older than the lock
        IF has_rows AND current_setting('transaction_isolation') = 'read committed' THEN
            EXECUTE format('SELECT true FROM %s ORDER BY %s LIMIT 1', old.part, old.key) INTO has_rows;
        END IF;
        IF has_rows IS NOT TRUE THEN
            EXECUTE format('DROP TABLE %s', old.part);
        END IF;
    END LOOP;
    RETURN QUERY SELECT malote.index_inbox_ages()
                 UNION ALL SELECT malote.replace_primary_key('malote.outbox')
                 UNION ALL SELECT malote.replace_primary_key('malote.inbox');
    IF FOUND THEN
        RETURN NEXT 'SELECT malote.finish_upgrade()';
    END IF;
    PERFORM malote.configure_partition(part) FROM malote.list_partitions();
END $$;
