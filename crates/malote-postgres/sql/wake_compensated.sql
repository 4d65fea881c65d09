-- Makes these lanes of consumer $1 due if their head is an unclaimed command of a type in $4, with its compensation behind it.
-- `asked`: as in pin_lanes.sql. The epoch and the upsert: as in retry_now.sql.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT a.consumer, a.topic, a.key, malote.clock()
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.lane a USING (consumer, topic, key)
 CROSS JOIN LATERAL (SELECT p.type = ANY ($4::text[]) AND p.begun = 0 AND p.class NOT IN ('limited', 'unhandled') AS has_failed,
                            p.header_values[array_position(p.header_names, 'ce_malotesagaoperation')] AS operation
                       FROM malote.parked p WHERE p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key
                      ORDER BY p.n LIMIT 1) AS head
 CROSS JOIN LATERAL (SELECT FROM malote.lane l
                      WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key
                        AND coalesce(head.has_failed AND l.epoch = a.epoch AND l.due_at = a.due_at AND NOT l.held, false)
                        FOR NO KEY UPDATE SKIP LOCKED) AS locked
 WHERE head.operation IN (
        SELECT q.header_values[array_position(q.header_names, 'ce_malotesagaundoes')] FROM malote.parked q
         WHERE q.consumer = a.consumer AND q.topic = a.topic AND q.key = a.key ORDER BY q.n LIMIT 1000)
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at
