-- Stores the cursor and renews the lease, if the lease is still held: the fence is in the statement.
-- Its own id is returned: its transaction began after the reads before it, so the id is a bound for
-- every gap that they showed.
-- A relay of an earlier release asks for the lease of its own name only. Where one is at work, this one makes way.
-- {anchor} is check_anchor.sql for $8 to $10, {strays} is check_strays.sql. saved_at is never before the time of a row that
-- was read, even if the clock is set back. It stays while the cursor does. {ends} is read_published_ends.sql for $4 and $11.
UPDATE malote.relay AS r
   SET high = $4, saved_high = $4,
       saved_at = CASE WHEN saved_high = $4 AND isempty(gaps) THEN saved_at
                       ELSE greatest(saved_at, malote.clock(), (SELECT max(created_at) FROM ({ends}) AS o)) END,
       gaps = (SELECT coalesce(range_agg(int8range(gap.first, gap.last, '[]')), '{}')
                 FROM unnest($5::int8[], $6::int8[]) AS gap (first, last)),
       expires_at = malote.clock() + $7 * interval '1 microsecond'
 WHERE name = $1 AND incarnation = $2 AND epoch = $3
   AND NOT EXISTS (SELECT FROM malote.relay o WHERE o.name <> $1 AND o.name NOT LIKE 'janitor %' AND o.expires_at > malote.clock())
   AND {anchor} AND NOT {strays}
RETURNING pg_current_xact_id()::text::int8 AS bound
