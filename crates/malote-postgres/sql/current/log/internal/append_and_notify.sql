-- It changes settings only if the session lacks them, as one of a store's pool does: a SET clause costs time at each call, and
-- forbids COMMIT. An assignment to `ignored` starts no executor, unlike PERFORM.

-- Like `append`, which remains for callers within a transaction, but it commits and then notifies. For each batch, `starts`
-- has the index of its first record, and `preceding` the number of records in this call's earlier batches of its partition.
CREATE OR REPLACE PROCEDURE malote.append_and_notify(
    incarnation text, topics bigint[], partitions bigint[], counts integer[], sizes integer[],
    keys bytea[], headers bytea[], payloads bytea[], starts integer[], preceding integer[], channels text[],
    OUT ends bigint[], OUT written_at timestamptz, OUT is_committed boolean
) LANGUAGE plpgsql AS $$
#variable_conflict use_variable
DECLARE
    locked bigint;
    channel text;
    notification text;
    ignored text;
BEGIN
    IF current_setting('enable_bitmapscan') = 'on' OR current_setting('enable_seqscan') = 'on' OR current_setting('jit') = 'on' THEN
        ignored := set_config('enable_seqscan', 'off', true) || set_config('enable_bitmapscan', 'off', true)
                || set_config('jit', 'off', true) || set_config('plan_cache_mode', 'force_generic_plan', true);
    END IF;
    IF current_setting('synchronous_commit') = 'off' THEN
        ignored := set_config('synchronous_commit', 'on', true);
    END IF;
    FOREACH locked IN ARRAY topics LOOP
        ignored := pg_advisory_xact_lock('malote.batch'::regclass::oid::integer, locked::integer);
    END LOOP;
    written_at := malote.clock();
    WITH changed AS (
        INSERT INTO malote.change VALUES (pg_current_xact_id(), partitions) ON CONFLICT (xid) DO UPDATE SET partitions = NULL
    ), appended AS (
        INSERT INTO malote.batch
        SELECT p.id, p.first, p.first + counts[i], written_at, sizes[i], keys[low:high], headers[low:high], payloads[low:high]
          FROM (SELECT generate_subscripts(partitions, 1) AS i) batches,
               LATERAL (SELECT id, next + preceding[i] AS first, starts[i] AS low, starts[i] + counts[i] - 1 AS high
                          FROM malote.partition_end WHERE id = partitions[i] OFFSET 0) p
         WHERE malote.incarnation() = incarnation AND NOT (SELECT is_closed FROM malote.log)
        RETURNING partition, next
    )
    SELECT array_agg(next), string_agg(concat(partition, ':', next), ',') INTO ends, notification FROM appended;
    IF cardinality(ends) IS DISTINCT FROM cardinality(partitions) THEN
        PERFORM malote.require_incarnation(incarnation);
        IF (SELECT is_closed FROM malote.log) THEN
            RAISE SQLSTATE 'ML002' USING MESSAGE = 'the log is closed; change the transport''s URL, or run `malote log open`';
        END IF;
        RAISE SQLSTATE 'ML001' USING MESSAGE = 'a topic of the log was deleted';
    END IF;
    -- Within a statement, the timeout would end the wait for a synchronous standby, and the commit would count as done.
    is_committed := current_setting('statement_timeout') = '0';
    IF NOT is_committed THEN
        RETURN;
    END IF;
    COMMIT;
    -- Each channel gets all end offsets, so a member of several topics reads once. An empty payload asks for a poll.
    BEGIN
        FOREACH channel IN ARRAY channels LOOP
            ignored := pg_notify(channel, CASE WHEN octet_length(notification) <= 7000 / cardinality(channels) THEN notification END);
        END LOOP;
    EXCEPTION WHEN OTHERS OR query_canceled THEN
        RAISE LOG 'malote could not notify consumers, which will find the new records by polling: %', SQLERRM;
    END;
END $$;
