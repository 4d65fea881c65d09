-- Whether claimed command $1 is transactional ($2) or has had no call, and its compensation is parked in its lane. An incident or
-- a restart may be a restore that has lost the trace of a call. coalesce: as in uncount_runs.sql.
SELECT FROM malote.parked p
 WHERE p.n = $1
   AND ($2 OR coalesce(p.uncalled AND p.begun = 1 AND p.history = '[]', false)
          AND coalesce(greatest((SELECT max(at) FROM malote.incident), pg_postmaster_start_time()) < p.parked_at, false))
   AND p.header_values[array_position(p.header_names, 'ce_malotesagaoperation')] IN (
        SELECT q.header_values[array_position(q.header_names, 'ce_malotesagaundoes')] FROM malote.parked q
         WHERE q.consumer = p.consumer AND q.topic = p.topic AND q.key = p.key ORDER BY q.n LIMIT 1000)
