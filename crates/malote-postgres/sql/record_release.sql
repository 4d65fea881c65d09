-- A process of consumer $1 is at work that handles types $3, which $2 names. A release that was forgotten, after $4
-- microseconds, begins anew. Its former row stays under another id, so that `malote verify` still knows its first start.
WITH former AS (
    INSERT INTO malote.release (consumer, id, types, since, seen_at)
    SELECT consumer, gen_random_uuid(), types, since, seen_at FROM malote.release
     WHERE consumer = $1 AND id = $2 AND seen_at < malote.clock() - $4 * interval '1 microsecond'
)
INSERT INTO malote.release AS r (consumer, id, types) VALUES ($1, $2, $3)
ON CONFLICT (consumer, id) DO UPDATE
   SET since = CASE WHEN r.seen_at < malote.clock() - $4 * interval '1 microsecond' THEN excluded.since ELSE r.since END,
       seen_at = excluded.seen_at
