-- malote_core::internal::OutboxState. $1, $2: position and event of an anchor. A row behind the stored cursor may have been
-- removed as published.
SELECT NULL AS server, coalesce(c.high, 0) AS high, iif(c.saved_at <= (SELECT now FROM malote_clock), c.saved_at, NULL) AS saved_at,
       coalesce((SELECT seq FROM sqlite_sequence WHERE name = 'malote_outbox'), 0) AS last,
       (SELECT coalesce(max(seq), 0) FROM malote_outbox) AS top,
       coalesce(c.has_strays, false) AS has_strays,
       EXISTS (SELECT 1 FROM malote_incident WHERE kind = 'outbox-stopped') AS is_stopped,
       coalesce((SELECT instr(lower(replace(id, '-', '')), +$2) IS 0 FROM malote_outbox WHERE seq = +$1),
                +$1 > coalesce(c.high, 0)) AS lost_anchor
  FROM (SELECT 1) LEFT JOIN malote_cursor AS c ON true
