-- Reads a window of the outbox: rows by position, at most $4. {rows} is read_tail.sql, or read_gaps.sql where there are gaps; with
-- large rows it is that within read_bounded.sql. A payload of more than $5 bytes is left out; its size is known without reading it.
--
-- ONE statement, so one snapshot: with two, a row could commit between them, be too late for the one
-- and hidden from the other, and a gap be closed over it. The same snapshot says below which id every
-- transaction has ended. The LEFT JOIN gives that answer when there are no rows, too. It is NULL unless {anchor} holds,
-- which is check_anchor.sql for $6 to $8.
WITH snapshot AS MATERIALIZED (
    SELECT CASE WHEN {anchor} THEN pg_snapshot_xmin(pg_current_snapshot())::text::int8 END AS ended_below,
           current_database() AS source
)
SELECT s.ended_below, r.bytes, r.seq, r.id, r.type, r.topic, coalesce(nullif(r.key, ''), nullif(r.aggregate_id, '')) AS key,
       r.headers, CASE WHEN octet_length(r.payload) <= $5 THEN r.payload END AS payload, r.created_at, s.source
  FROM snapshot s
  LEFT JOIN LATERAL ({rows}) AS r ON true
