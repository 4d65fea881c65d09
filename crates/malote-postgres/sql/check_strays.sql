-- Whether a row behind the cursor `r` is younger than its save. A sequence that starts again fills the lowest positions,
-- and one that has passed the cursor has filled the highest, so the two ends are enough.
coalesce(r.saved_high = r.high AND EXISTS (
    SELECT FROM ((SELECT seq, created_at FROM malote.outbox WHERE seq <= r.high ORDER BY seq LIMIT 1)
                 UNION ALL
                 (SELECT seq, created_at FROM malote.outbox WHERE seq <= r.high ORDER BY seq DESC LIMIT 1)) AS o
     WHERE o.created_at > r.saved_at AND o.created_at <= malote.clock() AND NOT r.gaps @> o.seq), false)
