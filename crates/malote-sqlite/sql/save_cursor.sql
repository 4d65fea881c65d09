-- Stores the cursor and renews the lease, in one statement with the fence: whoever lost the lease
-- changes nothing. A relay of an earlier release asks for the lease of its own name only: where one is at work, this one
-- makes way. $1: relay; $2: incarnation; $3: epoch; $4: high; $5: gaps; $6: milliseconds.
-- $7, $8: the anchor, as in load_outbox_state.sql. saved_at is never before the time of a row that was read.
UPDATE malote_relay
SET high = $4, gaps = $5, expires_at = (SELECT now FROM malote_clock) + $6, saved_high = $4,
    saved_at = iif(saved_high = +$4 AND gaps = '[]', saved_at, max(
        coalesce(saved_at, 0), (SELECT now FROM malote_clock),
        coalesce((SELECT created_at FROM malote_outbox WHERE seq = +$4), 0),
        coalesce((SELECT created_at FROM malote_outbox WHERE seq <= +$4 ORDER BY seq LIMIT 1), 0)))
WHERE name = $1 AND incarnation = $2 AND epoch = $3
  AND NOT EXISTS (SELECT 1 FROM malote_relay AS other
                   WHERE other.name <> $1 AND other.name NOT LIKE 'janitor %' AND other.incarnation IS NOT NULL
                     AND other.expires_at > (SELECT now FROM malote_clock))
  AND +$7 <= coalesce((SELECT seq FROM sqlite_sequence WHERE name = 'malote_outbox'), 0)
  AND (+$7 <= high OR EXISTS (SELECT 1 FROM malote_outbox WHERE seq = +$7 AND instr(lower(replace(id, '-', '')), +$8) IS NOT 0))
  AND NOT EXISTS (SELECT 1 FROM malote_cursor WHERE has_strays)
