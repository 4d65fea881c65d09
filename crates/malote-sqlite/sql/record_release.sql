-- A process of consumer $1 is at work that handles types $3, which $2 names. A release that was forgotten, after $4
-- milliseconds, begins anew. Its former row stays under another id, so that `malote verify` still knows its first start.
-- Only 0.4 and earlier, which store no commands, forget: a rollback must not make an old release the newest.
-- If no release of the consumer has run for $5 milliseconds, this ends an outage.
INSERT INTO malote_release AS r (consumer, id, types, since, seen_at, resumed_at)
SELECT $1, $2, $3, now, now, CASE WHEN (SELECT max(seen_at) FROM malote_release WHERE consumer = +$1) < now - $5 THEN now END
  FROM malote_clock
 UNION ALL
SELECT consumer, id || ' ' || since, types, since, seen_at, NULL FROM malote_release, malote_clock
 WHERE consumer = +$1 AND id = +$2 AND commands IS NULL AND seen_at < now - $4
ON CONFLICT (consumer, id) DO UPDATE
   SET since = CASE WHEN r.commands IS NULL AND r.seen_at < excluded.seen_at - $4 THEN excluded.since ELSE r.since END,
       seen_at = excluded.seen_at, resumed_at = coalesce(excluded.resumed_at, r.resumed_at)
