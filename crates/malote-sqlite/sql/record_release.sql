-- A process of consumer $1 is at work that handles types $3, which $2 names. A release that was forgotten, after $4
-- milliseconds, begins anew. Its former row stays under another id, so that `malote verify` still knows its first start.
INSERT INTO malote_release AS r (consumer, id, types, since, seen_at)
SELECT $1, $2, $3, now, now FROM malote_clock
 UNION ALL
SELECT consumer, id || ' ' || since, types, since, seen_at FROM malote_release, malote_clock
 WHERE consumer = +$1 AND id = +$2 AND seen_at < now - $4
ON CONFLICT (consumer, id) DO UPDATE
   SET since = CASE WHEN r.seen_at < excluded.seen_at - $4 THEN excluded.since ELSE r.since END,
       seen_at = excluded.seen_at
