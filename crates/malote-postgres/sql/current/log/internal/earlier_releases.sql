-- This release calls none of these functions; `poll` and `compact` remain for 0.3.0.

-- Renews a member's lease unless `lease_ms` is NULL, and commits its offsets where it still owns the partition under that
-- epoch. Returns its partitions, or one row of NULLs if it has none, or no row if it is no longer a member.
CREATE OR REPLACE FUNCTION malote.poll(incarnation text, member_id bigint, lease_ms bigint,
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

-- As save_anchored_checkpoint, without the anchor.
CREATE OR REPLACE FUNCTION malote.save_checkpoint(incarnation text, outbox_id bigint, session_id bigint, high bigint, gaps bigint[]) RETURNS boolean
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

-- For 0.3.0, which calls it once for each table.
CREATE OR REPLACE FUNCTION malote.compact(table_name text, min_bytes bigint) RETURNS boolean LANGUAGE sql AS $$SELECT malote.compact()$$;
