-- Only release 0.3.0 calls these functions. They run as the owner of the tables, for a role without DDL privileges.
--
-- They take bounds, never names or SQL. A caller needs the privilege to delete from the table, so that they remove nothing that
-- it could not remove itself. They also refuse to remove rows that are unpublished, parked or dead.

-- Fails unless the session's role may delete from the table. Returns whether that role owns it.
CREATE OR REPLACE FUNCTION malote.authorize_maintenance(parent regclass) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    caller name := coalesce(nullif(current_setting('role'), 'none'), session_user);
BEGIN
    IF NOT has_table_privilege(caller, parent, 'DELETE') THEN
        RAISE insufficient_privilege USING MESSAGE = format('permission denied: maintaining %s needs DELETE on it', parent);
    END IF;
    -- an older snapshot would hide rows from the checks
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        RAISE invalid_transaction_state USING MESSAGE = 'partition maintenance needs a READ COMMITTED transaction';
    END IF;
    RETURN (SELECT pg_has_role(caller, relowner, 'USAGE') FROM pg_class WHERE oid = parent);
END $$;

-- Locks the partition with exactly these bounds, and returns it.
CREATE OR REPLACE FUNCTION malote.lock_partition(parent regclass, first text, beyond text) RETURNS regclass
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    part regclass := (SELECT c.oid FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid
                       WHERE i.inhparent = parent
                         AND pg_get_expr(c.relpartbound, c.oid) = format('FOR VALUES FROM (%L) TO (%L)', first, beyond));
BEGIN
    IF part IS NULL THEN
        RAISE undefined_table USING MESSAGE = format('%s has no partition from %s to %s', parent, first, beyond);
    END IF;
    EXECUTE format('LOCK TABLE ONLY %s IN ACCESS EXCLUSIVE MODE', part);
    -- it would run as the owner, whoever has created it
    IF EXISTS (SELECT FROM pg_trigger WHERE tgrelid = part AND tgtype & 32 <> 0) THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = format('%s has a TRUNCATE trigger; drop it', part);
    END IF;
    RETURN part;
END $$;

-- Creates the table apart, then attaches it: CREATE TABLE ... PARTITION OF would lock the whole parent. It is reached only if
-- the setting partitions-frozen is deleted.
CREATE OR REPLACE FUNCTION malote.add_partition(parent regclass, suffix text, first text, beyond text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    part text := (SELECT format('%s.%I', relnamespace::regnamespace, relname || '_' || suffix) FROM pg_class WHERE oid = parent);
BEGIN
    EXECUTE format('CREATE TABLE %s (LIKE %s INCLUDING DEFAULTS INCLUDING CONSTRAINTS INCLUDING INDEXES INCLUDING STORAGE)', part, parent);
    EXECUTE format('ALTER TABLE %s ATTACH PARTITION %s FOR VALUES FROM (%L) TO (%L)', parent, part, first, beyond);
    PERFORM malote.configure_partition(part::regclass), malote.grant_like(part::regclass, parent);
END $$;

-- An insert on its way to DEFAULT would be refused if its own partition were attached meanwhile. So this fails if the
-- positions have come within `margin` of the partition.
CREATE OR REPLACE FUNCTION malote.create_outbox_partition(first bigint, beyond bigint, margin bigint) RETURNS void
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM malote.authorize_maintenance('malote.outbox');
    PERFORM malote.add_partition('malote.outbox', first::text, first::text, beyond::text);
    IF (SELECT is_called AND last_value + greatest(margin, 0) >= first FROM malote.outbox_seq_seq) THEN
        RAISE lock_not_available USING MESSAGE = 'the positions are too close to the new partition';
    END IF;
END $$;

-- Fails if DEFAULT has a row of that day: two partitions for one day would admit an event twice.
CREATE OR REPLACE FUNCTION malote.create_inbox_partition(first date) RETURNS void
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM malote.authorize_maintenance('malote.inbox');
    PERFORM malote.add_partition('malote.inbox', to_char(first, 'YYYYMMDD'), first::text, (first + 1)::text);
END $$;

-- Empties a partition that the stored cursor has passed. The owner could truncate it anyway, and is not checked.
CREATE OR REPLACE FUNCTION malote.empty_outbox_partition(first bigint, beyond bigint) RETURNS void
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT malote.authorize_maintenance('malote.outbox')
       AND NOT EXISTS (SELECT FROM malote.relay WHERE high >= beyond - 1 AND NOT gaps && int8range(first, beyond)) THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'the partition may have unpublished rows';
    END IF;
    EXECUTE format('TRUNCATE TABLE ONLY %s', malote.lock_partition('malote.outbox', first::text, beyond::text));
END $$;

-- Empties a partition that has ended `keep` ago, if all its rows are done and none was handled since.
CREATE OR REPLACE FUNCTION malote.empty_inbox_partition(first date, beyond date, keep interval) RETURNS void
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    cutoff timestamptz := malote.clock() - greatest(keep, interval '0');
    part regclass;
    is_needed boolean;
BEGIN
    PERFORM malote.authorize_maintenance('malote.inbox');
    part := malote.lock_partition('malote.inbox', first::text, beyond::text);
    EXECUTE format($check$SELECT EXISTS (SELECT FROM %1$s WHERE state IN ('parked', 'dead'))
                              OR EXISTS (SELECT FROM %1$s WHERE at > $1)$check$, part) INTO is_needed USING cutoff;
    IF is_needed OR beyond > (cutoff AT TIME ZONE 'UTC')::date THEN
        RAISE lock_not_available USING MESSAGE = 'the partition has rows that are open or recent';
    END IF;
    EXECUTE format('TRUNCATE TABLE ONLY %s', part);
END $$;

-- Drops an empty partition of the outbox or the inbox. The bounds are written as the session writes them.
CREATE OR REPLACE FUNCTION malote.drop_partition(parent regclass, first text, beyond text) RETURNS void
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    part regclass;
BEGIN
    IF parent NOT IN ('malote.outbox'::regclass, 'malote.inbox'::regclass) THEN
        RAISE insufficient_privilege USING MESSAGE = format('permission denied: %s is neither the outbox nor the inbox', parent);
    END IF;
    PERFORM malote.authorize_maintenance(parent);
    EXECUTE format('LOCK TABLE ONLY %s IN ACCESS EXCLUSIVE MODE', parent);
    part := malote.lock_partition(parent, first, beyond);
    IF pg_relation_size(part) > 0 THEN
        RAISE lock_not_available USING MESSAGE = 'the partition is not empty';
    END IF;
    EXECUTE format('DROP TABLE %s', part);
END $$;
