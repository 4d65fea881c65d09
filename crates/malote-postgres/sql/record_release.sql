-- The heartbeat of a process of consumer $1 that handles the types $3, which $2 names. After a silence of $4 microseconds, this is
-- the return of its release. If all of the consumer's releases were silent, it also ends an outage.
INSERT INTO malote.release AS r (consumer, id, types, resumed_at)
SELECT $1, $2, $3, CASE WHEN max(seen_at) < malote.clock() - $4 * interval '1 microsecond' THEN malote.clock() END
  FROM malote.release WHERE consumer = $1
ON CONFLICT (consumer, id) DO UPDATE
   SET seen_at = excluded.seen_at, resumed_at = coalesce(excluded.resumed_at, r.resumed_at),
       returned_at = CASE WHEN r.seen_at < excluded.seen_at - $4 * interval '1 microsecond' THEN excluded.seen_at ELSE r.returned_at END
