-- A process of consumer $1 is at work that handles types $3, which $2 names. A release that was forgotten, after $4
-- microseconds, begins anew. Its former row stays under another id, so that `malote verify` still knows its first start.
-- Only 0.4 and earlier, which store no commands, forget: a rollback must not make an old release the newest.
-- If no release of the consumer has run for $5 microseconds, this ends an outage.
WITH former AS (
    INSERT INTO malote.release (consumer, id, types, since, seen_at)
    SELECT consumer, gen_random_uuid(), types, since, seen_at FROM malote.release
     WHERE consumer = $1 AND id = $2 AND commands IS NULL AND seen_at < malote.clock() - $4 * interval '1 microsecond'
)
INSERT INTO malote.release AS r (consumer, id, types, resumed_at)
SELECT $1, $2, $3, CASE WHEN max(seen_at) < malote.clock() - $5 * interval '1 microsecond' THEN malote.clock() END
  FROM malote.release WHERE consumer = $1
ON CONFLICT (consumer, id) DO UPDATE
   SET since = CASE WHEN r.commands IS NULL AND r.seen_at < malote.clock() - $4 * interval '1 microsecond' THEN excluded.since ELSE r.since END,
       seen_at = excluded.seen_at, resumed_at = coalesce(excluded.resumed_at, r.resumed_at)
