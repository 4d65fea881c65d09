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
