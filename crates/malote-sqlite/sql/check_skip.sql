-- Whether claimed command $1 has had no call, and its compensation is parked in its lane. An incident may be a restore that has
-- lost the trace of a call.
SELECT 1 FROM malote_parked AS p
 WHERE p.n = $1 AND p.uncalled AND p.begun = 1 AND p.history = '[]'
   AND NOT EXISTS (SELECT 1 FROM malote_incident WHERE at >= p.parked_at)
   AND (SELECT value ->> 1 FROM json_each(p.record_headers) WHERE value ->> 0 = 'ce_malotesagaoperation') IN (
        SELECT (SELECT value ->> 1 FROM json_each(q.record_headers) WHERE value ->> 0 = 'ce_malotesagaundoes')
          FROM malote_parked AS q
         WHERE q.consumer = p.consumer AND q.topic = p.topic AND q.key = p.key ORDER BY q.n LIMIT 1000)
