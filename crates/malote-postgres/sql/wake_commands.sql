-- Makes these lanes of consumer $1 due if their head is an unclaimed command: of a type in $4, with its compensation behind it, or
-- of the consumer's own saga, with a resend behind it. A resend does not end a deferral, which has no such symptom.
-- `asked`: as in pin_lanes.sql. The epoch and the upsert: as in retry_now.sql.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT a.consumer, a.topic, a.key, malote.clock()
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.lane a USING (consumer, topic, key)
 CROSS JOIN LATERAL (SELECT p.n, p.begun = 0 AND p.class NOT IN ('limited', 'unhandled') AS has_failed, p.type = ANY ($4::text[]) AS is_transactional,
                            p.header_values[array_position(p.header_names, 'ce_source')] = convert_to($1, 'UTF8')
                                AND p.history ~ '"symptom":"(error|slow)"' AS is_own,
                            p.header_values[array_position(p.header_names, 'ce_malotesagaoperation')] AS operation
                       FROM malote.parked p WHERE p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key
                      ORDER BY p.n LIMIT 1) AS head
 CROSS JOIN LATERAL (SELECT FROM malote.lane l
                      WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key
                        AND coalesce(head.has_failed AND l.epoch = a.epoch AND l.due_at = a.due_at AND NOT l.held, false)
                        FOR NO KEY UPDATE SKIP LOCKED) AS locked
 WHERE true IN (
        SELECT head.is_transactional AND head.operation = q.header_values[array_position(q.header_names, 'ce_malotesagaundoes')]
               OR head.is_own AND q.n <> head.n AND head.operation = q.header_values[array_position(q.header_names, 'ce_malotesagaoperation')]
          FROM malote.parked q WHERE q.consumer = a.consumer AND q.topic = a.topic AND q.key = a.key ORDER BY q.n LIMIT 1000)
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at
