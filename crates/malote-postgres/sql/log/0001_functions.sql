-- The functions of the log. Each is one round trip, and keeps its plans behind a pooler. They are internal.

-- Tests replace it.
CREATE FUNCTION malote.clock() RETURNS timestamptz LANGUAGE sql VOLATILE PARALLEL SAFE AS $$SELECT clock_timestamp()$$;

-- Changes whenever the log may have gone back in time: with a restart, a failover, another database of the same name,
-- or a restore of the tables. pg_restore creates the index after it has loaded the rows.
CREATE FUNCTION malote.incarnation() RETURNS text LANGUAGE sql STABLE AS $$
    SELECT extract(epoch FROM pg_postmaster_start_time())::text || ' ' || pg_relation_filepath('malote.topic_pkey')
$$;

CREATE FUNCTION malote.require_incarnation(expected text) RETURNS void LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF malote.incarnation() IS DISTINCT FROM expected THEN
        RAISE SQLSTATE 'ML001' USING MESSAGE = 'the log''s server has restarted or failed over, or the log was restored';
    END IF;
END $$;

-- With synchronous_commit = off, a crash could lose what was acknowledged and leave the incarnation as it is.
CREATE FUNCTION malote.require_durability() RETURNS void LANGUAGE sql AS $$
    SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off'
$$;

-- `next` is the offset of the next record.
CREATE VIEW malote.partition_end WITH (security_invoker) AS
SELECT p.*, greatest(p.first, p.sealed, (SELECT b.next FROM malote.batch b WHERE b.partition = p.id ORDER BY b.next DESC LIMIT 1)) AS next
  FROM malote.partition p;

-- `next` is NULL if the group has committed no offset.
CREATE VIEW malote.assignment_offset WITH (security_invoker) AS
SELECT a.*, o.next, o.is_tracked
  FROM malote.assignment a
  LEFT JOIN LATERAL (SELECT o.next, o.is_tracked FROM malote.group_offset o
                      WHERE o.consumer_group = a.consumer_group AND o.partition = a.partition
                      ORDER BY o.epoch DESC, o.serial DESC LIMIT 1) o ON true;

CREATE VIEW malote.member_lease WITH (security_invoker) AS
SELECT m.*, coalesce((SELECT h.expires_at FROM malote.heartbeat h WHERE h.member = m.id ORDER BY h.serial DESC LIMIT 1)
                     > malote.clock(), false) AND m.incarnation = malote.incarnation() AS is_alive
  FROM malote.member m;

-- Appends batches, whose records follow each other in the last three arrays. Returns the new end of each batch's partition.
-- A topic's lock lasts until the commit, so offsets are dense and in commit order. `topics` must be sorted.
CREATE FUNCTION malote.append(incarnation text, topics bigint[], partitions bigint[], counts integer[], sizes integer[],
                              keys bytea[], headers bytea[], payloads bytea[], OUT ends bigint[], OUT written_at timestamptz)
LANGUAGE plpgsql SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    open_segment smallint;
    closed boolean;
    locked bigint;
    low integer;
    high integer := 0;
    reached bigint;
BEGIN
    PERFORM malote.require_incarnation(incarnation), malote.require_durability();
    FOREACH locked IN ARRAY topics LOOP
        PERFORM pg_advisory_xact_lock('malote.batch'::regclass::oid::integer, locked::integer);
    END LOOP;
    SELECT s.number, l.is_closed INTO open_segment, closed
      FROM malote.segment s, malote.log l WHERE s.opened_at IS NOT NULL AND s.sealed_at IS NULL;
    IF closed THEN
        RAISE SQLSTATE 'ML002' USING MESSAGE = 'the log is closed; change the transport''s URL, or run `malote log open`';
    END IF;
    written_at := malote.clock();
    FOR i IN 1..cardinality(partitions) LOOP
        low := high + 1;
        high := high + counts[i];
        INSERT INTO malote.batch
        SELECT p.id, p.next, p.next + counts[i], append.written_at, sizes[i], open_segment,
               append.keys[low:high], append.headers[low:high], append.payloads[low:high]
          FROM (SELECT * FROM malote.partition_end WHERE id = partitions[i] OFFSET 0) p
        RETURNING next INTO reached;
        IF NOT FOUND THEN
            RAISE SQLSTATE 'ML001' USING MESSAGE = 'a topic of the log was deleted';
        END IF;
        ends := ends || reached;
    END LOOP;
END $$;

-- Returns the batches of each partition from an offset on, until one of the limits is reached.
CREATE FUNCTION malote.read(incarnation text, partitions bigint[], offsets bigint[], max_records integer, max_bytes integer)
RETURNS SETOF malote.batch
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET enable_bitmapscan = off SET enable_sort = off SET jit = off
SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    one malote.batch;
    total bigint;
BEGIN
    PERFORM malote.require_incarnation(incarnation);
    FOR i IN 1..cardinality(partitions) LOOP
        total := 0;
        FOR one IN SELECT * FROM malote.batch b WHERE b.partition = partitions[i] AND b.next > offsets[i] ORDER BY b.next LOOP
            RETURN NEXT one;
            total := total + one.bytes;
            EXIT WHEN one.next - offsets[i] >= max_records OR total >= max_bytes;
        END LOOP;
    END LOOP;
END $$;

-- Renews a member's lease unless `lease_ms` is NULL, and commits its offsets where it still owns the partition under that
-- epoch. Returns its partitions, or one row of NULLs if it has none, or no row if it is no longer a member.
CREATE FUNCTION malote.poll(incarnation text, member_id bigint, lease_ms bigint,
                            partitions bigint[], epochs bigint[], offsets bigint[], tracked boolean)
RETURNS TABLE (has_expired_member boolean, partition bigint, topic text, number integer, epoch bigint, is_leaving boolean,
               next bigint, until bigint)
LANGUAGE plpgsql SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    group_id bigint;
    expired boolean := false;
BEGIN
    PERFORM malote.require_incarnation(incarnation);
    SELECT m.consumer_group INTO group_id FROM malote.member m WHERE m.id = member_id;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    -- an offset that a crash takes back means duplicates, which the inbox removes
    PERFORM set_config('synchronous_commit', 'off', true);
    IF lease_ms IS NOT NULL THEN
        INSERT INTO malote.heartbeat (member, expires_at) VALUES (member_id, malote.clock() + lease_ms * interval '1 millisecond');
        expired := EXISTS (SELECT FROM malote.member_lease m WHERE m.consumer_group = group_id AND NOT m.is_alive);
    END IF;
    IF cardinality(partitions) > 0 THEN
        INSERT INTO malote.group_offset (consumer_group, partition, epoch, next, is_tracked)
        SELECT group_id, a.partition, a.epoch, new.next, tracked
          FROM unnest(partitions, epochs, offsets) AS new (partition, epoch, next)
          JOIN malote.assignment a ON (a.consumer_group, a.partition, a.owner, a.epoch) = (group_id, new.partition, member_id, new.epoch);
    END IF;
    -- In a closed log, a drained partition is nobody's: the consumer may be reading its topic on another transport.
    RETURN QUERY
    SELECT expired, owned.* FROM malote.log l LEFT JOIN LATERAL (
        SELECT p.id, t.name, p.number, a.epoch, a.target IS DISTINCT FROM member_id, coalesce(a.next, p.first) AS next, p.next AS until
          FROM malote.assignment_offset a JOIN malote.partition_end p ON p.id = a.partition JOIN malote.topic t ON t.id = p.topic
         WHERE a.consumer_group = group_id AND a.owner = member_id OFFSET 0
    ) owned ON NOT l.is_closed OR owned.next < owned.until;
END $$;

-- The offset of the first record in low..high-1 that is no older than `age`, or `high`. There is no index by time.
CREATE FUNCTION malote.first_recent(partition_id bigint, low bigint, high bigint, age interval) RETURNS bigint
LANGUAGE plpgsql SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off AS $$
DECLARE
    middle bigint;
    behind bigint;
BEGIN
    WHILE low < high LOOP
        middle := low + (high - low) / 2;
        SELECT CASE WHEN malote.clock() - b.written_at > age THEN b.next END INTO behind
          FROM malote.batch b WHERE b.partition = partition_id AND b.next > middle ORDER BY b.next LIMIT 1;
        IF behind IS NULL THEN high := middle; ELSE low := least(behind, high); END IF;
    END LOOP;
    RETURN high;
END $$;
