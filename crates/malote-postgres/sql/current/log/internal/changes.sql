-- The table `change` lets a poll skip the partitions that have not grown.

-- A restore can bring in rows with the transaction IDs of another cluster.
CREATE OR REPLACE FUNCTION malote.record_change(changed bigint[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO malote.change VALUES (pg_current_xact_id(), changed) ON CONFLICT (xid) DO UPDATE SET partitions = NULL;
END $$;

-- The partitions that were appended to between two snapshots, or NULL if anything may have changed.
CREATE OR REPLACE FUNCTION malote.changed_partitions(since pg_snapshot, until pg_snapshot) RETURNS bigint[] LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN (
        SELECT CASE WHEN count(*) = count(id) THEN coalesce(array_agg(DISTINCT id), '{}') END
          FROM (SELECT partitions FROM malote.change WHERE xid >= pg_snapshot_xmax(since) AND xid < pg_snapshot_xmax(until)
                 UNION ALL
                SELECT partitions FROM malote.change WHERE xid = ANY (ARRAY(SELECT pg_snapshot_xip(since)))) changes
          LEFT JOIN unnest(partitions) id ON true);
END $$;

-- A trigger, so that it also sees the updates of 0.3.0.
CREATE OR REPLACE FUNCTION malote.record_reassignment() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM malote.record_change(NULL);
    RETURN NULL;
END $$;
