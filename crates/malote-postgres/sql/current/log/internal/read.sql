-- Returns the batches of each partition from an offset on, until one of the limits is reached.
CREATE OR REPLACE FUNCTION malote.read(incarnation text, partitions bigint[], offsets bigint[], max_records integer, max_bytes integer)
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

-- The offset of the first record in low..high-1 that is no older than `age`, or `high`. There is no index by time.
CREATE OR REPLACE FUNCTION malote.first_recent(partition_id bigint, low bigint, high bigint, age interval) RETURNS bigint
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
