-- Stores the result of an identity check.
INSERT INTO malote.registration (service, consumes, transport_id, transport, problem, summary, earlier, seen_at)
VALUES ($1, $2, coalesce($3, ''), $4, $5, $6, $7, malote.clock())
ON CONFLICT (service, consumes, transport_id) DO UPDATE
   SET withdrawn = false, transport = excluded.transport, problem = excluded.problem,
       summary = excluded.summary, earlier = excluded.earlier, seen_at = excluded.seen_at
