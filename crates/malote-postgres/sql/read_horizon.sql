-- The id below which every transaction of this database has ended. No row unless the server was started at $1.
--
-- The snapshot says what is running. The views only rule out ids that they show in another database, so an id that they
-- miss counts as ours. Every role sees these columns. They hold top-level ids, as the snapshot does, and 32 bits identify a
-- running one. A standby's snapshot lists no ids, so its xmin counts too.
--
-- It needs its own transaction, so that pg_stat_activity is read after the snapshot: the view can pair the database of a
-- session that is ending with an id of its successor, and that id must not be in the snapshot.
SELECT least(pg_snapshot_xmax(snapshot)::text::int8,
             (SELECT min(id::text::int8)
                FROM (SELECT pg_snapshot_xip(snapshot) UNION ALL SELECT pg_snapshot_xmin(snapshot)) AS running (id)
               WHERE (id::xid = ANY (ARRAY(
                          SELECT backend_xid FROM pg_stat_activity
                           WHERE datid <> (SELECT oid FROM pg_database WHERE datname = current_database())
                           UNION ALL
                          SELECT transaction FROM pg_prepared_xacts WHERE database <> current_database()))) IS NOT TRUE))
  FROM pg_current_snapshot() AS snapshot
 WHERE coalesce($1::timestamptz = pg_postmaster_start_time(), true)
