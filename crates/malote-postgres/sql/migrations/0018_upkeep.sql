-- Outbox and inbox stop rotating partitions: new rows go to outbox_rest, inbox_rest and inbox_undated, and are deleted in
-- batches. The parents stay partitioned, so no row moves and earlier releases keep working.
-- See docs/decisions/0053-upkeep-takes-no-table-locks.md.

-- PostgreSQL interrupts an autovacuum only for a lock that has been awaited for deadlock_timeout. So the locks that block no
-- reader or writer come first, with that much patience.
SELECT set_config('lock_timeout', (extract(epoch FROM current_setting('deadlock_timeout')::interval)::int + 2) || 's', true);
LOCK TABLE malote.outbox, malote.inbox IN SHARE UPDATE EXCLUSIVE MODE;

-- Vacuum takes an ACCESS EXCLUSIVE lock to shorten a file, and standbys replay that lock.
DO $$
DECLARE
    name text;
BEGIN
    FOREACH name IN ARRAY '{audit, budget, consumer_offset, custody, dead, flow, idempotency, incident, lane, migration, operation,
        parked, pause, recovered, relay, release, run, saga, saga_act, saga_definition, saga_log, scheduled, setting, skipped,
        token_key}'::text[]
    LOOP
        BEGIN
            EXECUTE format('ALTER TABLE malote.%I SET (vacuum_truncate = off, toast.vacuum_truncate = off)', name);
        EXCEPTION WHEN insufficient_privilege THEN
            RAISE WARNING 'the table % belongs to another role, which should set vacuum_truncate = off on it', name;
        END;
    END LOOP;
END $$;

-- Readers and writers queue behind a statement that waits for an exclusive lock.
SET LOCAL lock_timeout = '200ms';
LOCK TABLE malote.outbox, malote.inbox IN ACCESS EXCLUSIVE MODE;

-- The partitions of outbox and inbox. `key_index` is a unique index on the key that belongs to no constraint.
CREATE FUNCTION malote.list_partitions()
RETURNS TABLE (parent regclass, part regclass, name text, is_fixed boolean, is_owned boolean, key text, key_index name, lacks_age_index boolean)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT t.parent, c.oid, c.relname, c.relname IN ('outbox_rest', 'inbox_rest', 'inbox_undated'), pg_has_role(c.relowner, 'USAGE'), t.key,
           (SELECT n.relname FROM pg_index x JOIN pg_class n ON n.oid = x.indexrelid
             WHERE x.indrelid = c.oid AND x.indisunique AND x.indisvalid AND NOT x.indisprimary
               AND pg_get_indexdef(n.oid) LIKE '% USING btree (' || t.key || ')' LIMIT 1),
           c.relname IN ('inbox_rest', 'inbox_undated') AND NOT EXISTS (
               SELECT FROM pg_index x JOIN pg_class n ON n.oid = x.indexrelid
                WHERE x.indrelid = c.oid AND x.indisvalid AND n.relname = c.relname || '_age')
      FROM (VALUES ('malote.outbox'::regclass, 'seq'), ('malote.inbox', 'consumer, event_id, day')) AS t (parent, key)
      JOIN pg_inherits i ON i.inhparent = t.parent JOIN pg_class c ON c.oid = i.inhrelid
$$;

-- Rows die at one end of the indexes, and scans from that end pass their entries until vacuum removes them. So vacuum
-- starts early, and never skips the indexes.
CREATE FUNCTION malote.configure_partition(part regclass) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    key_index name := (SELECT p.key_index FROM malote.list_partitions() p WHERE p.part = $1);
BEGIN
    EXECUTE format('ALTER TABLE %s SET (vacuum_truncate = off, toast.vacuum_truncate = off, vacuum_index_cleanup = on,
                                        autovacuum_vacuum_scale_factor = 0.02)', part);
    IF key_index IS NOT NULL AND (SELECT relreplident = 'd' FROM pg_class WHERE oid = part)
       AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = part AND indisprimary) THEN
        EXECUTE format('ALTER TABLE %s REPLICA IDENTITY USING INDEX %I', part, key_index);
    END IF;
END $$;

-- Only release 0.3.0 calls this, and only if the setting partitions-frozen is deleted.
CREATE OR REPLACE FUNCTION malote.add_partition(parent regclass, suffix text, first text, beyond text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    part text := (SELECT format('%s.%I', relnamespace::regnamespace, relname || '_' || suffix) FROM pg_class WHERE oid = parent);
BEGIN
    EXECUTE format('CREATE TABLE %s (LIKE %s INCLUDING DEFAULTS INCLUDING CONSTRAINTS INCLUDING INDEXES INCLUDING STORAGE)', part, parent);
    EXECUTE format('ALTER TABLE %s ATTACH PARTITION %s FOR VALUES FROM (%L) TO (%L)', parent, part, first, beyond);
    PERFORM malote.configure_partition(part::regclass), malote.grant_like(part::regclass, parent);
END $$;

-- Builds an index if the tables are small. Otherwise it returns the statements that do so without blocking writers.
CREATE FUNCTION malote.build_index(kind text, name text, definition text, bytes numeric) RETURNS SETOF text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- an interrupted concurrent build leaves an invalid index
    IF to_regclass(format('malote.%I', name)) IS NOT NULL THEN
        RETURN NEXT format('DROP INDEX CONCURRENTLY malote.%I', name);
    ELSIF bytes <= pg_size_bytes('32 MB') THEN
        EXECUTE format('CREATE %s %I ON %s', kind, name, definition);
        RETURN;
    END IF;
    RETURN NEXT format('CREATE %s CONCURRENTLY %I ON %s', kind, name, definition);
END $$;

-- The indexes by which the inbox is pruned. They are partial, so that no lookup of an event can choose them.
CREATE FUNCTION malote.index_inbox_ages() RETURNS SETOF text
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT malote.build_index('INDEX', name || '_age',
               format($i$%s (%s) WHERE state IN ('done', 'discarded')$i$, part, CASE name WHEN 'inbox_rest' THEN 'day, at' ELSE 'at' END),
               pg_relation_size(part))
      FROM malote.list_partitions() WHERE lacks_age_index AND is_owned
$$;

-- Replaces a primary key by a unique index: pg_restore --clean cannot drop the primary key of a partition.
CREATE FUNCTION malote.replace_primary_key(parent regclass) RETURNS SETOF text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    primary_key name := (SELECT conname FROM pg_constraint WHERE conrelid = parent AND contype = 'p');
    key_index name := (SELECT relname || '_key' FROM pg_class WHERE oid = parent);
BEGIN
    IF primary_key IS NULL THEN
        RETURN;
    END IF;
    RETURN QUERY SELECT malote.build_index('UNIQUE INDEX', p.name || '_key', format('%s (%s)', p.part, p.key), sum(pg_relation_size(p.part)) OVER ())
                   FROM malote.list_partitions() p WHERE p.parent = $1 AND p.key_index IS NULL;
    IF FOUND THEN
        RETURN;
    END IF;
    EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I', parent, primary_key);
    -- this adopts the partitions' indexes
    EXECUTE format('CREATE UNIQUE INDEX %I ON %s (%s)', key_index, parent, (SELECT min(p.key) FROM malote.list_partitions() p WHERE p.parent = $1));
    IF (SELECT relreplident = 'd' FROM pg_class WHERE oid = parent) THEN
        EXECUTE format('ALTER TABLE %s REPLICA IDENTITY USING INDEX %I', parent, key_index);
    END IF;
END $$;

-- Drops the empty partitions of earlier releases, and brings the indexes up to date. It locks outbox and inbox briefly, and
-- returns the statements that remain to be run: in psql, SELECT malote.finish_upgrade() \gexec
CREATE FUNCTION malote.finish_upgrade() RETURNS SETOF text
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

-- For databases whose default privileges revoke EXECUTE. They all run with the caller's privileges.
GRANT EXECUTE ON FUNCTION malote.list_partitions, malote.configure_partition, malote.build_index, malote.index_inbox_ages,
    malote.replace_primary_key, malote.finish_upgrade TO PUBLIC;

DO $$
BEGIN
    PERFORM malote.configure_partition(part) FROM malote.list_partitions() WHERE is_owned;
    PERFORM malote.index_inbox_ages();
    -- a subscriber needs the same partitions, so the operator chooses the moment
    IF EXISTS (SELECT FROM malote.setting WHERE name = 'partitions-frozen' AND value <> 0)
       OR EXISTS (SELECT FROM pg_subscription_rel s JOIN malote.list_partitions() p ON s.srrelid IN (p.parent, p.part))
       OR EXISTS (SELECT FROM pg_publication b, pg_get_publication_tables(b.pubname::text) t
                    JOIN malote.list_partitions() p ON t.relid IN (p.parent, p.part)
                   WHERE EXISTS (SELECT FROM malote.list_partitions() WHERE NOT is_fixed)) THEN
        RETURN;
    END IF;
    BEGIN
        PERFORM malote.finish_upgrade();
    EXCEPTION WHEN insufficient_privilege OR dependent_objects_still_exist THEN
        RAISE WARNING 'the old partitions remain until finish_upgrade() succeeds: %', SQLERRM;
    END;
END $$;

-- Release 0.3.0 then creates and drops no partitions.
INSERT INTO malote.setting (name, value) VALUES ('partitions-frozen', 1) ON CONFLICT (name) DO UPDATE SET value = 1;
