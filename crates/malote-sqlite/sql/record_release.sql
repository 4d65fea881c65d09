-- The heartbeat of a process of consumer $1 that handles the types $3, which $2 names. After a silence of $4 milliseconds, this is
-- the return of its release. If all of the consumer's releases were silent, it also ends an outage.
INSERT INTO malote_release AS r (consumer, id, types, since, seen_at, resumed_at)
SELECT $1, $2, $3, now, now, CASE WHEN (SELECT max(seen_at) FROM malote_release WHERE consumer = +$1) < now - $4 THEN now END
  FROM malote_clock WHERE true
ON CONFLICT (consumer, id) DO UPDATE
   SET seen_at = excluded.seen_at, resumed_at = coalesce(excluded.resumed_at, r.resumed_at),
       returned_at = CASE WHEN r.seen_at < excluded.seen_at - $4 THEN excluded.seen_at ELSE r.returned_at END
