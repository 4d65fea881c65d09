-- Retention and compaction. They need the privilege to TRUNCATE, and no DDL. A table that another transaction has
-- locked, as pg_dump does, is left for the next round.

-- The end of each partition within each sealed segment.
CREATE VIEW malote.segment_end WITH (security_invoker) AS
SELECT s.number AS segment, s.sealed_at, p.id AS partition, b.next
  FROM malote.segment s, malote.partition p,
       LATERAL (SELECT b.next FROM malote.batch b WHERE b.segment = s.number AND b.partition = p.id ORDER BY b.next DESC LIMIT 1) b
 WHERE s.sealed_at IS NOT NULL;

-- The groups that have not acknowledged all records of an expired segment.
CREATE VIEW malote.blocking_group WITH (security_invoker) AS
SELECT DISTINCT e.segment, g.name, t.name AS topic
  FROM malote.segment_end e
  JOIN malote.assignment_offset a ON a.partition = e.partition AND coalesce(a.next, 0) < e.next
  JOIN malote.consumer_group g ON g.id = a.consumer_group
  JOIN malote.partition p ON p.id = a.partition JOIN malote.topic t ON t.id = p.topic
 WHERE e.sealed_at + (SELECT retention FROM malote.log) <= malote.clock();

-- Truncates the oldest segment if it has expired and no group needs it. Opens a free segment after half the retention,
-- so the log holds up to one and a half times the retention. Returns whether it truncated one.
CREATE FUNCTION malote.retain() RETURNS boolean LANGUAGE plpgsql SET lock_timeout = '50ms' SET jit = off AS $$
DECLARE
    keep interval := (SELECT retention FROM malote.log);
    chosen malote.segment;
    truncated boolean := false;
BEGIN
    IF NOT pg_try_advisory_xact_lock('malote.batch'::regclass::oid::integer, 0) THEN
        RETURN false;
    END IF;
    SELECT * INTO chosen FROM malote.segment WHERE sealed_at IS NOT NULL ORDER BY sealed_at LIMIT 1;
    IF chosen.sealed_at + keep <= malote.clock() AND NOT EXISTS (SELECT FROM malote.blocking_group WHERE segment = chosen.number) THEN
        BEGIN
            EXECUTE format('LOCK TABLE malote.batch_%s', chosen.number);
            -- again: an append may have chosen the segment before it was sealed
            IF NOT EXISTS (SELECT FROM malote.blocking_group WHERE segment = chosen.number) THEN
                UPDATE malote.partition p SET first = e.next
                  FROM malote.segment_end e WHERE e.segment = chosen.number AND e.partition = p.id AND e.next > p.first;
                EXECUTE format('TRUNCATE malote.batch_%s', chosen.number);
                UPDATE malote.segment SET opened_at = NULL, sealed_at = NULL WHERE number = chosen.number;
                truncated := true;
            END IF;
        EXCEPTION WHEN lock_not_available THEN
        END;
    END IF;
    SELECT * INTO chosen FROM malote.segment WHERE opened_at IS NULL ORDER BY number LIMIT 1;
    IF FOUND THEN
        UPDATE malote.segment SET sealed_at = malote.clock() WHERE sealed_at IS NULL AND opened_at + keep / 2 <= malote.clock();
        IF FOUND THEN
            UPDATE malote.segment SET opened_at = malote.clock() WHERE number = chosen.number;
            UPDATE malote.partition p SET sealed = e.next FROM malote.partition_end e WHERE e.id = p.id AND e.next > p.sealed;
        END IF;
    END IF;
    RETURN truncated;
END $$;

-- Reduces one of three tables to its current rows, if it is above `min_bytes` and can be locked. Returns whether it did.
CREATE FUNCTION malote.compact(table_name text, min_bytes bigint) RETURNS boolean
LANGUAGE plpgsql SET lock_timeout = '50ms' SET jit = off AS $$
DECLARE
    name regclass := 'malote.' || quote_ident(table_name);
    current_rows text := CASE table_name
        WHEN 'heartbeat' THEN 'SELECT DISTINCT ON (member) * FROM malote.heartbeat WHERE member IN (SELECT id FROM malote.member)
                                ORDER BY member DESC, serial DESC'
        WHEN 'group_offset' THEN 'SELECT DISTINCT ON (consumer_group, partition) * FROM malote.group_offset
                                   WHERE consumer_group IN (SELECT id FROM malote.consumer_group)
                                   ORDER BY consumer_group DESC, partition DESC, epoch DESC, serial DESC'
        WHEN 'checkpoint' THEN 'SELECT DISTINCT ON (outbox) * FROM malote.checkpoint ORDER BY outbox DESC, session DESC, serial DESC'
    END;
    kept json;
BEGIN
    IF current_rows IS NULL OR pg_relation_size(name) <= min_bytes THEN
        RETURN false;
    END IF;
    EXECUTE format('LOCK TABLE %s', name);
    EXECUTE format('SELECT json_agg(r) FROM (%s) r', current_rows) INTO kept;
    EXECUTE format('TRUNCATE %s', name);
    EXECUTE format('INSERT INTO %1$s SELECT * FROM json_populate_recordset(NULL::%1$s, $1)', name) USING kept;
    RETURN true;
EXCEPTION WHEN lock_not_available THEN
    RETURN false;
END $$;

-- Deletes a group, or only its offsets in one topic, unless live members need that. Returns their number, or NULL if there
-- is nothing to delete.
CREATE FUNCTION malote.forget(group_name text, topic_name text) RETURNS bigint LANGUAGE plpgsql AS $$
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
