-- Consumer groups. A process reads a group without a lock, decides, and saves the result unless the group has changed.

-- Adds a member without partitions to a group, which is created if it is new. Returns the group. It may be repeated.
CREATE OR REPLACE FUNCTION malote.join_group(incarnation text, group_name text, member_id bigint, topics bigint[], lease_ms bigint) RETURNS bigint
LANGUAGE plpgsql AS $$
DECLARE
    group_id bigint;
BEGIN
    PERFORM malote.require_incarnation(incarnation);
    -- a step of retention that has not seen the group must not delete the records at which it starts
    PERFORM pg_advisory_xact_lock_shared('malote.batch'::regclass::oid::integer, 0);
    -- the update changes no row, and still locks it
    INSERT INTO malote.consumer_group (name) VALUES (group_name) ON CONFLICT (name) DO UPDATE SET name = excluded.name WHERE false;
    SELECT id INTO group_id FROM malote.consumer_group WHERE name = group_name;
    INSERT INTO malote.assignment (consumer_group, partition)
    SELECT group_id, p.id FROM malote.partition p WHERE p.topic = ANY (topics) ON CONFLICT DO NOTHING;
    INSERT INTO malote.heartbeat (member, expires_at) VALUES (member_id, malote.clock() + lease_ms * interval '1 millisecond');
    INSERT INTO malote.member VALUES (member_id, group_id, topics, malote.clock(), incarnation)
        ON CONFLICT (id) DO UPDATE SET topics = excluded.topics, incarnation = excluded.incarnation;
    RETURN group_id;
END $$;

-- Everything that a decision about a group depends on.
CREATE OR REPLACE FUNCTION malote.group_state(group_id bigint) RETURNS text
LANGUAGE sql SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off AS $$
    SELECT json_build_object(
        'members', ARRAY(SELECT json_build_object('id', id, 'topics', topics, 'is_alive', is_alive)
                           FROM malote.member_lease WHERE consumer_group = group_id ORDER BY joined_at, id),
        'shares', ARRAY(SELECT json_build_array(a.partition, p.topic, a.target, a.owner, a.epoch)
                          FROM malote.assignment a, LATERAL (SELECT * FROM malote.partition WHERE id = a.partition OFFSET 0) p
                         WHERE a.consumer_group = group_id ORDER BY p.topic, p.number))::text
$$;

-- Removes members, stores assignments and wakes the readers of their topics. Returns false, and does nothing, unless the
-- group's state is the expected one.
CREATE OR REPLACE FUNCTION malote.save_group(group_id bigint, expected text, removed bigint[],
                                             partitions bigint[], targets bigint[], owners bigint[], epochs bigint[]) RETURNS boolean
LANGUAGE plpgsql SET jit = off SET plan_cache_mode = force_custom_plan AS $$
BEGIN
    PERFORM FROM malote.consumer_group WHERE id = group_id FOR NO KEY UPDATE;
    IF malote.group_state(group_id) <> expected THEN
        RETURN false;
    END IF;
    DELETE FROM malote.member WHERE id = ANY (removed);
    UPDATE malote.assignment a SET target = new.target, owner = new.owner, epoch = new.epoch
      FROM unnest(partitions, targets, owners, epochs) AS new (partition, target, owner, epoch)
     WHERE a.consumer_group = group_id AND a.partition = new.partition;
    PERFORM pg_notify(t.uid::text, '') FROM malote.topic t
      WHERE t.id IN (SELECT p.topic FROM malote.partition p WHERE p.id = ANY (partitions));
    RETURN true;
END $$;

-- Deletes a group, or only its offsets in one topic, unless live members need that. Returns their number, or NULL if there
-- is nothing to delete.
CREATE OR REPLACE FUNCTION malote.forget(group_name text, topic_name text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    group_id bigint;
    topic_id bigint := (SELECT id FROM malote.topic WHERE name = topic_name);
    members bigint;
BEGIN
    SELECT id INTO group_id FROM malote.consumer_group WHERE name = group_name FOR UPDATE;
    SELECT count(*) INTO members FROM malote.member_lease
     WHERE consumer_group = group_id AND is_alive AND (topic_name IS NULL OR topic_id = ANY (topics));
    IF members > 0 THEN
        RETURN members;
    ELSIF topic_name IS NULL THEN
        DELETE FROM malote.consumer_group WHERE id = group_id;
    ELSE
        DELETE FROM malote.group_offset o USING malote.partition p WHERE o.consumer_group = group_id AND o.partition = p.id AND p.topic = topic_id;
        DELETE FROM malote.assignment a USING malote.partition p WHERE a.consumer_group = group_id AND a.partition = p.id AND p.topic = topic_id;
    END IF;
    RETURN CASE WHEN FOUND THEN 0 END;
END $$;
