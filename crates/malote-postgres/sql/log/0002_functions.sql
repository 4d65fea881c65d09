-- Appending, reading and polling. Frequent functions carry their planner settings, because they run on any connection.

-- A restore can bring in rows with the transaction IDs of another cluster.
CREATE FUNCTION malote.record_change(changed bigint[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO malote.change VALUES (pg_current_xact_id(), changed) ON CONFLICT (xid) DO UPDATE SET partitions = NULL;
END $$;

-- The partitions that were appended to between two snapshots, or NULL if anything may have changed.
CREATE FUNCTION malote.changed_partitions(since pg_snapshot, until pg_snapshot) RETURNS bigint[] LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN (
        SELECT CASE WHEN count(*) = count(id) THEN coalesce(array_agg(DISTINCT id), '{}') END
          FROM (SELECT partitions FROM malote.change WHERE xid >= pg_snapshot_xmax(since) AND xid < pg_snapshot_xmax(until)
                 UNION ALL
                SELECT partitions FROM malote.change WHERE xid = ANY (ARRAY(SELECT pg_snapshot_xip(since)))) changes
          LEFT JOIN unnest(partitions) id ON true);
END $$;

-- Creates the missing topics.
CREATE FUNCTION malote.create_topics(names text[], partitions integer) RETURNS void LANGUAGE sql AS $$
    WITH created AS (
        INSERT INTO malote.topic (name)
        SELECT DISTINCT name FROM unnest(names) AS name WHERE name NOT IN (SELECT t.name FROM malote.topic t) ORDER BY name
        ON CONFLICT DO NOTHING RETURNING id
    )
    INSERT INTO malote.partition (topic, number) SELECT id, generate_series(0, partitions - 1) FROM created
$$;

-- Appends batches, whose records follow each other in the last three arrays. Returns the new end of each batch's partition.
-- A topic's lock lasts until the commit, so offsets are dense and in commit order. `topics` must be sorted.
CREATE OR REPLACE FUNCTION malote.append(incarnation text, topics bigint[], partitions bigint[], counts integer[], sizes integer[],
                                         keys bytea[], headers bytea[], payloads bytea[], OUT ends bigint[], OUT written_at timestamptz)
LANGUAGE plpgsql SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    locked bigint;
    low integer;
    high integer := 0;
    reached bigint;
BEGIN
    PERFORM malote.require_incarnation(incarnation), malote.require_durability();
    PERFORM malote.record_change(partitions);
    FOREACH locked IN ARRAY topics LOOP
        PERFORM pg_advisory_xact_lock('malote.batch'::regclass::oid::integer, locked::integer);
    END LOOP;
    IF (SELECT is_closed FROM malote.log) THEN
        RAISE SQLSTATE 'ML002' USING MESSAGE = 'the log is closed; change the transport''s URL, or run `malote log open`';
    END IF;
    written_at := malote.clock();
    FOR i IN 1..cardinality(partitions) LOOP
        low := high + 1;
        high := high + counts[i];
        INSERT INTO malote.batch
        SELECT p.id, p.next, p.next + counts[i], append.written_at, sizes[i],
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
DROP FUNCTION malote.read;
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
-- epoch. Returns those of its partitions that have grown since the `snapshot` of an earlier poll or, if `is_complete`, all
-- of them. One row with a NULL partition stands for none. No row means that it is no longer a member.
CREATE FUNCTION malote.poll_since(since pg_snapshot, incarnation text, member_id bigint, lease_ms bigint,
                                  partitions bigint[], epochs bigint[], offsets bigint[], tracked boolean)
RETURNS TABLE (snapshot text, is_complete boolean, has_expired_member boolean,
               partition bigint, topic text, number integer, epoch bigint, is_leaving boolean, next bigint, until bigint)
LANGUAGE plpgsql SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    closed boolean := (SELECT is_closed FROM malote.log);
    -- in a closed log, committing an offset also changes the result
    seen pg_snapshot := CASE WHEN NOT closed THEN pg_current_snapshot() END;
    changed bigint[] := malote.changed_partitions(since, seen);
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
    -- OFFSET 0 keeps the planner from joining all of the group's assignments
    IF cardinality(partitions) > 0 THEN
        INSERT INTO malote.group_offset (consumer_group, partition, epoch, next, is_tracked)
        SELECT group_id, new.partition, new.epoch, new.next, tracked
          FROM unnest(partitions, epochs, offsets) AS new (partition, epoch, next)
         WHERE EXISTS (SELECT FROM malote.assignment a
                        WHERE (a.consumer_group, a.partition, a.owner, a.epoch) = (group_id, new.partition, member_id, new.epoch) OFFSET 0);
    END IF;
    -- In a closed log, a drained partition is nobody's: the consumer may be reading its topic on another transport.
    RETURN QUERY
    SELECT seen::text, changed IS NULL, expired, owned.* FROM (SELECT) one LEFT JOIN (
        SELECT p.id, (SELECT t.name FROM malote.topic t WHERE t.id = p.topic), p.number, a.epoch,
               a.target IS DISTINCT FROM member_id, coalesce(a.next, p.first) AS next, p.next AS until
          FROM unnest(coalesce(changed, ARRAY(SELECT a.partition FROM malote.assignment a WHERE a.consumer_group = group_id))) asked,
               LATERAL (SELECT * FROM malote.assignment_offset a
                         WHERE (a.consumer_group, a.partition, a.owner) = (group_id, asked, member_id) OFFSET 0) a,
               LATERAL (SELECT * FROM malote.partition_end p WHERE p.id = a.partition OFFSET 0) p
    ) owned ON NOT closed OR owned.next < owned.until;
END $$;

-- Returns whether the session is the outbox's last one, in this incarnation. If so, stores the cursor unless it is unchanged.
CREATE FUNCTION malote.save_checkpoint(incarnation text, outbox_id bigint, session_id bigint, high bigint, gaps bigint[]) RETURNS boolean
LANGUAGE plpgsql SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    last malote.checkpoint;
BEGIN
    SELECT * INTO last FROM malote.checkpoint WHERE outbox = outbox_id ORDER BY session DESC, serial DESC LIMIT 1;
    IF (last.session, malote.incarnation()) IS DISTINCT FROM (session_id, incarnation) THEN
        RETURN false;
    END IF;
    IF (last.high, last.gaps) IS DISTINCT FROM (high, gaps) THEN
        PERFORM malote.require_durability();
        INSERT INTO malote.checkpoint (outbox, session, high, gaps) VALUES (outbox_id, session_id, high, gaps);
    END IF;
    RETURN true;
END $$;
