-- Replaces the ring of truncated tables by one table from which rows are deleted. No row is copied.

-- PostgreSQL interrupts an autovacuum only for a lock that has been awaited for deadlock_timeout. This one blocks no reader or writer.
SELECT set_config('lock_timeout', (extract(epoch FROM current_setting('deadlock_timeout')::interval)::int + 2) || 's', true);
LOCK malote.log, malote.topic, malote.partition, malote.segment, malote.batch, malote.consumer_group, malote.member,
     malote.assignment, malote.heartbeat, malote.group_offset, malote.checkpoint IN SHARE UPDATE EXCLUSIVE MODE;

-- Readers and writers queue behind a statement that waits for an exclusive lock.
SET LOCAL lock_timeout = '200ms';

-- Retention and appends first, then the tables in the order in which the other statements lock them.
SELECT pg_advisory_xact_lock('malote.batch'::regclass::oid::integer, id::integer)
  FROM (SELECT 0 UNION SELECT id FROM malote.topic ORDER BY 1) locks (id);
LOCK malote.consumer_group, malote.assignment, malote.topic IN SHARE ROW EXCLUSIVE MODE;
LOCK malote.log, malote.partition_end;

-- The open segment becomes the table. Other segments that have records inherit from it, and retention empties them.
-- An append that began before this migration locks its topics under the ring's OID; without the column, it fails.
ALTER TABLE malote.batch RENAME TO ring;
DO $$
DECLARE
    open_segment integer := (SELECT coalesce(min(number), 0) FROM malote.segment WHERE opened_at IS NOT NULL AND sealed_at IS NULL);
    name text;
    has_records boolean;
BEGIN
    FOR i IN 0..3 LOOP
        name := 'batch_' || (open_segment + i) % 4;
        EXECUTE format('ALTER TABLE malote.ring DETACH PARTITION malote.%1$s; ALTER TABLE malote.%1$s DROP segment', name);
        has_records := pg_relation_size('malote.' || name) > 0;
        EXECUTE format(CASE
            WHEN i = 0 THEN 'ALTER TABLE malote.%1$s RENAME TO batch; ALTER INDEX malote.%1$s_pkey RENAME TO batch_pkey'
            WHEN has_records THEN 'ALTER TABLE malote.%s INHERIT malote.batch'
            ELSE 'DROP TABLE malote.%s'
        END, name);
    END LOOP;
END $$;

-- The table stays, because 0.3.0 reads it for its status.
DELETE FROM malote.segment;

-- The xmin of the last old snapshot under which a compaction has finished.
ALTER TABLE malote.log ADD compacted_under xid;

-- The partitions to which each recent transaction has appended. NULL makes members read all their assignments again.
CREATE TABLE malote.change (
    xid        xid8 PRIMARY KEY,
    partitions bigint[]
);

-- The bound on `next` skips deleted rows that vacuum has not removed.
CREATE OR REPLACE VIEW malote.partition_end WITH (security_invoker) AS
SELECT p.*, greatest(p.first, p.sealed, (SELECT b.next FROM malote.batch b WHERE b.partition = p.id AND b.next > p.first
                                          ORDER BY b.next DESC LIMIT 1)) AS next
  FROM malote.partition p;

CREATE OR REPLACE VIEW malote.record WITH (security_invoker) AS
SELECT t.name AS topic, p.number AS partition, b.first + r.n - 1 AS "offset", b.written_at, r.key, r.headers, r.payload
  FROM malote.batch b JOIN malote.partition p ON p.id = b.partition JOIN malote.topic t ON t.id = p.topic,
       unnest(b.keys, b.headers, b.payloads) WITH ORDINALITY AS r (key, headers, payload, n);

-- Vacuum takes an exclusive lock to shorten a file, and a standby cancels its readers to replay that lock.
DO $$
DECLARE
    name text;
BEGIN
    FOREACH name IN ARRAY '{log, topic, partition, segment, batch, batch_0, batch_1, batch_2, batch_3, change, consumer_group,
                            member, assignment, heartbeat, group_offset, checkpoint}'::text[] LOOP
        CONTINUE WHEN to_regclass('malote.' || name) IS NULL;
        EXECUTE format('ALTER TABLE malote.%s SET (vacuum_truncate = off, toast.vacuum_truncate = off)', name);
    END LOOP;
END $$;

-- Logical replication copies rows, but not sequences. The log's other sequences only order the rows of one membership,
-- epoch or session, and none of these survives a move.
CREATE FUNCTION malote.advance_sequences() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    name regclass;
    used bigint;
BEGIN
    FOR name, used IN VALUES
        ('malote.topic_id_seq'::regclass, (SELECT max(id) FROM malote.topic)),
        ('malote.partition_id_seq', (SELECT max(id) FROM malote.partition)),
        ('malote.consumer_group_id_seq', greatest((SELECT max(id) FROM malote.consumer_group),
                                                  (SELECT max(consumer_group) FROM malote.group_offset)))
    LOOP
        IF used > coalesce(pg_sequence_last_value(name), 0) THEN
            PERFORM pg_advisory_xact_lock('malote.topic'::regclass::oid::integer, 0);
            PERFORM setval(name, used) WHERE used > coalesce(pg_sequence_last_value(name), 0);
        END IF;
    END LOOP;
    RETURN NULL;
END $$;
CREATE TRIGGER advance_sequences BEFORE INSERT ON malote.topic EXECUTE FUNCTION malote.advance_sequences();
CREATE TRIGGER advance_sequences BEFORE INSERT ON malote.consumer_group EXECUTE FUNCTION malote.advance_sequences();
