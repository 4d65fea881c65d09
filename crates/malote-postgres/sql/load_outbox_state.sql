-- malote_core::internal::OutboxState. {kept} is check_anchor_row.sql for $1 and $2, {strays} is check_strays.sql.
SELECT pg_postmaster_start_time() AS server, coalesce(r.high, 0) AS high,
       CASE WHEN r.saved_high = r.high AND r.saved_at <= malote.clock() THEN r.saved_at END AS saved_at,
       (SELECT CASE WHEN is_called THEN last_value ELSE 0 END FROM malote.outbox_seq_seq) AS last,
       coalesce((SELECT seq FROM malote.outbox ORDER BY seq DESC LIMIT 1), 0) AS top,
       {strays} AS has_strays,
       EXISTS (SELECT FROM malote.incident WHERE kind = 'outbox-stopped') AS is_stopped,
       NOT {kept} OR EXISTS (SELECT FROM malote.outbox WHERE seq = $1 AND id <> $2) AS lost_anchor
  FROM (SELECT) AS one
  LEFT JOIN (SELECT * FROM malote.relay WHERE name NOT LIKE 'janitor %' ORDER BY high DESC LIMIT 1) AS r ON true
