-- Renews a member's lease unless `lease_ms` is NULL, and commits its offsets where it still owns the partition under that
-- epoch. Returns those of its partitions that have grown since the `snapshot` of an earlier poll or, if `is_complete`, all
-- of them. One row with a NULL partition stands for none. No row means that it is no longer a member.
CREATE OR REPLACE FUNCTION malote.poll_since(since pg_snapshot, incarnation text, member_id bigint, lease_ms bigint,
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
