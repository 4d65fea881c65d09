-- Retention and compaction. Each call deletes a bounded number of rows, in one process at a time.

-- Records written before the result have expired at `moment`. It advances in steps of a hundredth of the retention, so
-- that the rows of `partition`, which every append reads, get few versions.
CREATE OR REPLACE FUNCTION malote.retention_cutoff(moment timestamptz) RETURNS timestamptz LANGUAGE sql STABLE AS $$
    SELECT to_timestamp(greatest(0, floor((extract(epoch FROM moment) - seconds) / step) * step))
      FROM malote.log, extract(epoch FROM retention) seconds, greatest(seconds / 100, 1) step
$$;

-- Deletes expired batches that every group has acknowledged, from the start of each partition. Returns whether there were any.
-- It waits for no console, and deletes a stopped console's group once a new group would start at the same records.
CREATE OR REPLACE FUNCTION malote.retain() RETURNS boolean
LANGUAGE plpgsql SET enable_seqscan = off SET enable_bitmapscan = off SET enable_sort = off SET jit = off
SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    max_rows CONSTANT integer := 10000;
    max_bytes CONSTANT integer := 32 << 20;
    consoles CONSTANT bigint[] := ARRAY(SELECT id FROM malote.consumer_group WHERE name ~ '^malote-console-[0-9a-f]{12}$');
    cutoff timestamptz := malote.retention_cutoff(malote.clock());
    total_rows integer := 0;
    total_bytes bigint := 0;
    due record;
    one record;
    reached bigint;
BEGIN
    IF NOT pg_try_advisory_xact_lock('malote.batch'::regclass::oid::integer, 0) THEN
        RETURN false;
    END IF;
    FOR due IN
        SELECT p.id, p.first, (SELECT min(coalesce(a.next, 0)) FROM malote.consumer_group g, LATERAL (
                   SELECT next FROM malote.assignment_offset WHERE consumer_group = g.id AND partition = p.id OFFSET 0) a
                                WHERE g.id <> ALL (consoles)) AS acknowledged
          FROM malote.partition p
         WHERE (SELECT b.written_at FROM malote.batch b WHERE b.partition = p.id AND b.next > p.first ORDER BY b.next LIMIT 1) < cutoff
    LOOP
        reached := NULL;
        FOR one IN SELECT next, written_at, bytes FROM malote.batch WHERE partition = due.id AND next > due.first ORDER BY next LOOP
            EXIT WHEN one.written_at >= cutoff OR one.next > due.acknowledged OR total_rows >= max_rows OR total_bytes >= max_bytes;
            reached := one.next;
            total_rows := total_rows + 1;
            total_bytes := total_bytes + one.bytes;
        END LOOP;
        CONTINUE WHEN reached IS NULL;
        DELETE FROM malote.batch WHERE partition = due.id AND next > due.first AND next <= reached;
        UPDATE malote.partition SET first = reached WHERE id = due.id;
        DELETE FROM malote.group_offset WHERE consumer_group = ANY (consoles) AND partition = due.id AND next < reached;
        EXIT WHEN total_rows >= max_rows OR total_bytes >= max_bytes;
    END LOOP;
    DELETE FROM malote.consumer_group WHERE id = ANY (ARRAY(
        SELECT g.id FROM malote.consumer_group g
         WHERE g.id = ANY (consoles) AND NOT EXISTS (SELECT FROM malote.member_lease m WHERE m.consumer_group = g.id AND m.is_alive)
           AND NOT EXISTS (SELECT FROM malote.assignment_offset a JOIN malote.partition p ON p.id = a.partition
                            WHERE a.consumer_group = g.id AND a.next > p.first OFFSET 0)
           FOR UPDATE SKIP LOCKED));
    RETURN total_rows > 0;
END $$;

-- Deletes superseded heartbeats, offsets and checkpoints, and old changes. Returns whether more may be left.
-- It gives way to `forget`, which deletes offsets in another order.
CREATE OR REPLACE FUNCTION malote.compact() RETURNS boolean
LANGUAGE plpgsql SET lock_timeout = '50ms' SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off AS $$
DECLARE
    max_rows CONSTANT integer := 50000;
    -- While an old snapshot lasts, deleting frees nothing, and each round would scan more dead rows.
    horizon xid := (
        SELECT held FROM (SELECT coalesce(backend_xmin, backend_xid) FROM pg_stat_activity WHERE datname = current_database() OR datname IS NULL
                           UNION ALL SELECT xmin FROM pg_replication_slots
                           UNION ALL SELECT transaction FROM pg_prepared_xacts) holders (held)
         WHERE age(held) > 100000 ORDER BY age(held) DESC LIMIT 1);
    heartbeats tid[];
    offsets tid[];
    checkpoints tid[];
    changes tid[];
BEGIN
    IF horizon = (SELECT compacted_under FROM malote.log) OR NOT pg_try_advisory_xact_lock('malote.heartbeat'::regclass::oid::integer, 0) THEN
        RETURN false;
    END IF;
    heartbeats := ARRAY(
        SELECT ctid FROM (SELECT ctid, member, lead(true) OVER (PARTITION BY member ORDER BY serial) AS is_superseded FROM malote.heartbeat) h
         WHERE is_superseded OR member NOT IN (SELECT id FROM malote.member) LIMIT max_rows);
    DELETE FROM malote.heartbeat WHERE ctid = ANY (heartbeats);
    offsets := ARRAY(
        SELECT ctid FROM (SELECT ctid, consumer_group, lead(true) OVER (PARTITION BY consumer_group, partition ORDER BY epoch, serial)
                                 AS is_superseded FROM malote.group_offset) o
         WHERE is_superseded OR consumer_group NOT IN (SELECT id FROM malote.consumer_group) LIMIT max_rows);
    DELETE FROM malote.group_offset WHERE ctid = ANY (offsets);
    checkpoints := ARRAY(
        SELECT ctid FROM (SELECT ctid, lead(true) OVER (PARTITION BY outbox ORDER BY session, serial) AS is_superseded FROM malote.checkpoint) c
         WHERE is_superseded LIMIT max_rows);
    DELETE FROM malote.checkpoint WHERE ctid = ANY (checkpoints);
    -- Members may not have seen these, so each of them then needs a complete poll. That is not worth it for a few rows.
    changes := ARRAY(SELECT ctid FROM malote.change LIMIT max_rows);
    IF cardinality(changes) >= 10000 THEN
        DELETE FROM malote.change WHERE ctid = ANY (changes);
        PERFORM malote.record_change(NULL);
    END IF;
    IF max_rows IN (cardinality(heartbeats), cardinality(offsets), cardinality(checkpoints), cardinality(changes)) THEN
        RETURN true;
    END IF;
    UPDATE malote.log SET compacted_under = horizon WHERE horizon IS NOT NULL;
    RETURN false;
EXCEPTION WHEN lock_not_available THEN
    RETURN false;
END $$;
